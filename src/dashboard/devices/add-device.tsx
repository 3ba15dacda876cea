import "./add-device.css";
import { addDeviceHref, setupHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { Allowed } from "../forms/allowed.tsx";
import { focusOnOpen } from "../parts/controls.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { DeviceForm } from "./device-form.tsx";
import { DEVICE_KINDS, firstSettings, type Way } from "./device-kinds.ts";
import { FoundDevices } from "./found-devices.tsx";
import { useAddTexts, useDeviceTexts } from "./use-devices.ts";

type KindName = keyof typeof DEVICE_KINDS;
const KIND_NAMES = Object.keys(DEVICE_KINDS) as readonly KindName[];

interface Props {
  readonly office: LiveOffice;
  /** The answers so far, from the address. "" or an unknown word: not answered yet. */
  readonly kind: string;
  readonly way: string;
  readonly room: string;
}

/** Shows what the Pis have found. For anything else, it asks what it is and how it connects. */
export function AddDevice({ office, ...answers }: Props) {
  const words = useAddTexts();
  const { addDevice, allDevices } = useDeviceTexts();
  const room = office.rooms.get(answers.room)?.room;
  const kind = KIND_NAMES.find((one) => one === answers.kind);
  if (kind === undefined) {
    const kinds = KIND_NAMES.map((one) => ({
      href: addDeviceHref({ kind: one, room }),
      text: words.kinds[one],
      icon: DEVICE_KINDS[one].icon,
    }));
    return (
      <div class="add-device">
        <Title text={addDevice} back={allDevices} href="#/devices" />
        <FoundDevices office={office} room={room} />
        <Choices question={words.whichKind} choices={kinds} />
      </div>
    );
  }

  const { ways, ifNotFound = [] } = DEVICE_KINDS[kind];
  const [title = ""] = words.kinds[kind];
  const href = addDeviceHref({ kind, room });
  const hasChoice = ways.length > 1;
  const way = hasChoice ? [...ways, ...ifNotFound].find((one) => one === answers.way) : ways[0];
  const choiceOf = (one: Way) => ({
    href: addDeviceHref({ kind, way: one, room }),
    text: words.ways[one],
  });
  const byHand = <Choices question={words.ifNotFound} choices={ifNotFound.map(choiceOf)} />;
  return (
    <div class="add-device">
      {way !== undefined && hasChoice ? (
        <Title text={words.ways[way][0] ?? ""} back={title} href={href} />
      ) : (
        <Title text={title} back={addDevice} href={addDeviceHref({ room })} />
      )}
      {way === undefined ? (
        <>
          <Choices question={words.whichWay} choices={ways.map(choiceOf)} />
          {ifNotFound.length > 0 && byHand}
        </>
      ) : (
        <Connect office={office} way={way} room={room} />
      )}
    </div>
  );
}

function Title({ text, back, href }: { text: string; back: string; href: string }) {
  return (
    <div class="step-title">
      <a href={href}>‹ {back}</a>
      <h2 tabindex={-1} ref={focusOnOpen}>
        {text}
      </h2>
    </div>
  );
}

interface Choice {
  readonly href: string;
  /** A title, and a line about it. */
  readonly text: readonly string[];
  readonly icon?: IconName;
}

function Choices({ question, choices }: { question: string; choices: readonly Choice[] }) {
  return (
    <section aria-label={question}>
      <h2>{question}</h2>
      <ul class="panel device-choices">
        {choices.map(({ href, text: [title, line], icon }) => (
          <li key={href}>
            <a href={href}>
              {icon && <Icon name={icon} />}
              <span>
                <b>{title}</b> <span class="muted">{line}</span>
              </span>
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface ConnectProps {
  readonly office: LiveOffice;
  readonly way: Way;
  readonly room: string | undefined;
}

/** The steps after which the Pis find a device, or the form for one that they can't find. */
function Connect({ office, way, room }: ConnectProps) {
  const words = useAddTexts();
  const steps = words.steps[way];
  if (steps === undefined) {
    return (
      <Allowed to="administer">
        <div class="panel">
          <p class="muted">{words.ways[way][1]}</p>
          <DeviceForm office={office} settings={firstSettings(way)} room={room} />
        </div>
      </Allowed>
    );
  }
  return (
    <>
      <section class="panel">
        <ol>
          {steps.map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        {way === "zigbee" && <a href={setupHref("connections", "mqtt")}>{words.enterBroker}</a>}
      </section>
      <FoundDevices office={office} room={room} />
    </>
  );
}
