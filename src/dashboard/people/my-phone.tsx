import { useEffect, useState } from "preact/hooks";
import { phoneChange } from "#office/people/changes";
import type { CallerDocument } from "#office/people/schemas";
import { useShared } from "../browser/shared.ts";
import type { LiveOffice } from "../connection/office.ts";
import {
  change,
  errorText,
  type FailedRequest,
  send,
  type WriteResult,
} from "../connection/requests.ts";
import { Allowed } from "../forms/allowed.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { focusOnOpen, SecondaryButton, submitting } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";
import { ownDevice } from "./own-device.ts";
import { usePeopleTexts } from "./people-texts.ts";
import { CONFLICT, findOwnDevice, knownName, newCode, registerAgain } from "./registration.ts";

/** The statuses with which a Pi says why it can't register a device. */
const PROBLEMS: Readonly<Record<number, "tooFar" | "notSeen" | "shared" | "noPi">> = {
  403: "tooFar",
  404: "notSeen",
  409: "shared",
  422: "noPi",
};

interface Props {
  readonly office: LiveOffice;
  /** Whether the user came here by the link "Register my phone". */
  readonly isWanted: boolean;
}

/** Registers the device that shows this page. The user does not have to type its address. */
export function MyPhone({ office, isWanted }: Props) {
  const { texts } = useLocale();
  const words = usePeopleTexts();
  const found = useShared(ownDevice);
  const [message, setMessage] = useState("");
  const [hasAsked, setAsked] = useState(false);
  const device = found?.ok ? found.document : undefined;
  const owner = [...office.people.values()].find(({ devices }) =>
    devices.some(({ mac }) => mac === device?.mac),
  );
  // An administrator may give this device a name, change it, or remove it.
  useEffect(() => void findOwnDevice(), [owner?.person]);

  const ask = () => {
    setAsked(true);
    ownDevice.set(undefined);
    void findOwnDevice();
  };
  const report = async (request: Promise<WriteResult>, success: string, conflict?: string) => {
    const result = await request;
    await findOwnDevice();
    if (result.ok) setMessage(success);
    else setMessage((result.status === CONFLICT && conflict) || errorText(result, texts));
  };
  const problemOf = (failed: FailedRequest) => {
    const problem = PROBLEMS[failed.status];
    return problem === undefined ? errorText(failed, texts) : words.deviceProblems[problem];
  };

  const isRegistered = device?.person !== undefined;
  // The form is there at once. Devices that can't be registered see why only if they ask.
  const showsProblem = isWanted || hasAsked;
  return (
    <section class="my-phone" aria-labelledby="mine-title">
      <h2 id="mine-title">{isRegistered ? words.myPhone : texts.registerPhone}</h2>
      <p class="message state" role="status">
        {message}
      </p>
      {!isRegistered && <p class="muted">{words.whyRegister}</p>}
      {found === undefined && <p class="muted">{words.findingDevice}</p>}
      {found?.ok === false && !showsProblem && (
        <Allowed to="use">
          <button type="button" onClick={ask}>
            {texts.registerPhone}
          </button>
        </Allowed>
      )}
      {found?.ok === false && showsProblem && (
        <>
          <p role="alert">{problemOf(found)}</p>
          <button type="button" onClick={ask}>
            {words.tryAgain}
          </button>
        </>
      )}
      {device !== undefined && (
        <p>
          {words.thisDevice} <code>{device.mac}</code>
          {device.person !== undefined && ` · ${words.registeredTo(device.person)}`}
        </p>
      )}
      {device !== undefined && device.person === undefined && (
        <Allowed to="use">
          <NewDevice device={device} office={office} isWanted={isWanted} report={report} />
        </Allowed>
      )}
      {device?.person !== undefined && (
        <RegisteredDevice device={device} person={device.person} report={report} />
      )}
    </section>
  );
}

interface DeviceProps {
  readonly device: CallerDocument;
  /** Shows how a request has ended. `conflict` is the text for a name that is taken. */
  report(request: Promise<WriteResult>, success: string, conflict?: string): Promise<void>;
}

function NewDevice({ device, office, isWanted, report }: Props & DeviceProps) {
  const words = usePeopleTexts();
  const [typedName, setName] = useState("");
  const [typedCode, setCode] = useState("");
  const { mac, former } = device;
  const known = knownName(typedName, [...office.people.keys()]);
  const name = known ?? typedName.trim();
  const requested = office.network.get(mac)?.requested_for;

  const register = () => {
    const code = known === undefined ? newCode() : typedCode.replace(/\s/g, "");
    const conflict = known && words.wrongCode(known);
    return report(change([phoneChange(mac, name, code)]), words.registered(name), conflict);
  };
  const request = () => report(send("POST", "/v1/me/request", { person: name }), "");
  return (
    <>
      {former !== undefined && (
        <p>
          {former.mac === undefined
            ? words.areYou(former.person)
            : words.addressChanged(former.person)}{" "}
          <button
            type="button"
            onClick={() =>
              void report(
                registerAgain(device, former),
                words.registered(former.person),
                words.wrongCode(former.person),
              )
            }
          >
            {words.stillMe(former.person)}
          </button>
        </p>
      )}
      <form onSubmit={submitting(() => name !== "" && register())}>
        <label for="my-name">{words.yourName}</label>
        <input
          id="my-name"
          ref={isWanted ? focusOnOpen : null}
          value={typedName}
          maxLength={NAME_LENGTH_MAX}
          autocomplete="name"
          onInput={(event) => setName(event.currentTarget.value)}
        />
        {known !== undefined && (
          <>
            <p class="note">{words.nameKnown(known)}</p>
            <label for="my-code">{words.deviceCode}</label>
            <input
              id="my-code"
              value={typedCode}
              inputMode="numeric"
              autocomplete="off"
              pattern="\s*(\d\s*){8}"
              title={words.codeHelp}
              required
              onInput={(event) => setCode(event.currentTarget.value)}
            />
          </>
        )}
        <button type="submit">{words.register}</button>
        {known !== undefined && known !== requested && (
          <SecondaryButton onClick={() => void request()}>{words.askAdministrator}</SecondaryButton>
        )}
      </form>
      <p class="message state" role="status">
        {requested !== undefined && words.waiting(requested)}
      </p>
    </>
  );
}

function RegisteredDevice({ device, person, report }: DeviceProps & { readonly person: string }) {
  const words = usePeopleTexts();
  const { mac, code } = device;
  const remove = () => report(change([phoneChange(mac)]), words.phoneRemoved);
  // A device that a command has registered gets its code when its owner asks for it.
  const ensureCode = () =>
    code === undefined && report(change([phoneChange(mac, person, newCode())]), "");
  return (
    <>
      <SecondaryButton onClick={() => void remove()}>{words.removePhone}</SecondaryButton>
      <details onToggle={ensureCode}>
        <summary>{words.anotherDevice}</summary>
        {code !== undefined && <p>{words.enterCode(code)}</p>}
      </details>
      {device.private_address && <PrivateAddress />}
    </>
  );
}

/** Explains private Wi-Fi addresses, and how to switch them off. */
function PrivateAddress() {
  const words = usePeopleTexts();
  return (
    <details>
      <summary>{words.staysRegistered}</summary>
      <p>{words.privateAddress}</p>
      <dl>
        <dt>iPhone, iPad</dt>
        <dd>{words.iphone}</dd>
        <dt>Android</dt>
        <dd>{words.android}</dd>
      </dl>
    </details>
  );
}
