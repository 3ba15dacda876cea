import { useEffect, useState } from "preact/hooks";
import { phoneChange } from "../../office/people/changes.ts";
import type { CallerDocument } from "../../office/people/schemas.ts";
import { Allowed } from "../access/allowed.tsx";
import { change, errorText, resultOf, signedFetch } from "../connection/requests.ts";
import { focusOnOpen, SecondaryButton, submitting } from "../shell/controls.tsx";
import { readStored, store } from "../shell/storage.ts";
import { useLocale } from "../texts/locale.ts";

/** The registration that was made with this browser. */
interface Registration {
  readonly name: string;
  readonly mac: string;
  /** It proves that the name is hers when the phone gets another address. */
  readonly code: string | undefined;
}

/** The device that shows this page, as the node sees it. */
type Lookup =
  | { readonly state: "idle" | "loading" }
  | { readonly state: "found"; readonly device: CallerDocument }
  | { readonly state: "failed"; readonly detail: string };

const IDLE: Lookup = { state: "idle" };
const STORAGE_KEY = "watercooler.me";
export const NAME_LENGTH_MAX = 40;

interface Props {
  /** The names of all registered people. */
  readonly people: readonly string[];
  /** Whether the user came here by the link "Register my phone". */
  readonly isWanted: boolean;
}

/** Registers the device that shows this page. The user does not have to type its address. */
export function MyPhone({ people, isWanted }: Props) {
  const { texts } = useLocale();
  const [lookup, setLookup] = useState<Lookup>({ state: "loading" });
  const [message, setMessage] = useState("");
  const [registration, setRegistration] = useState(loadRegistration());

  const show = (found: Lookup) => {
    setLookup(found);
    const device = found.state === "found" ? found.device : undefined;
    // Somebody may have renamed the person, or registered the phone with another browser.
    if (device?.person === undefined) return;
    store(STORAGE_KEY, { name: device.person, mac: device.mac, code: device.code });
    setRegistration(loadRegistration());
  };
  const findDevice = async () => {
    setLookup({ state: "loading" });
    show(await fetchDevice());
  };
  // The form is there at once. Devices that can't be registered see why only if they ask.
  useEffect(() => {
    void fetchDevice().then((found) => show(found.state === "found" || isWanted ? found : IDLE));
  }, []);

  const update = async (act: () => Promise<string>) => {
    setMessage(await act());
    setRegistration(loadRegistration());
    show(await fetchDevice());
  };
  const register = (name: string, { mac }: CallerDocument, typed = "") =>
    update(async () => {
      const code = typed || (registration?.code ?? newCode());
      const result = await change([phoneChange(mac, name, code)]);
      if (!result.ok) return errorText(result, texts);
      // The phone no longer uses its previous address.
      if (registration?.name === name && registration.mac !== mac) {
        await change([phoneChange(registration.mac)]);
      }
      store(STORAGE_KEY, { name, mac, code });
      return texts.registered(name);
    });
  const remove = (mac: string) =>
    update(async () => {
      const result = await change([phoneChange(mac)]);
      if (!result.ok) return errorText(result, texts);
      store(STORAGE_KEY, undefined);
      return texts.phoneRemoved;
    });

  return (
    <section class="my-phone" aria-labelledby="mine-title">
      <h2 id="mine-title">{registration === undefined ? texts.registerPhone : texts.myPhone}</h2>
      <p class="message state" role="status">
        {message}
      </p>
      {registration === undefined && <p class="muted">{texts.whyRegister}</p>}
      {lookup.state === "idle" && (
        <Allowed to="use">
          <button type="button" onClick={() => void findDevice()}>
            {texts.registerPhone}
          </button>
        </Allowed>
      )}
      {lookup.state === "loading" && <p class="muted">{texts.findingDevice}</p>}
      {lookup.state === "failed" && (
        <>
          <p class="muted">{lookup.detail === "" ? texts.noAnswer : lookup.detail}</p>
          <button type="button" onClick={() => void findDevice()}>
            {texts.tryAgain}
          </button>
        </>
      )}
      {lookup.state === "found" && (
        <Device
          device={lookup.device}
          people={people}
          isWanted={isWanted}
          registration={registration}
          register={register}
          remove={remove}
        />
      )}
    </section>
  );
}

interface DeviceProps extends Props {
  readonly device: CallerDocument;
  readonly registration: Registration | undefined;
  register(name: string, device: CallerDocument, code?: string): Promise<void>;
  remove(mac: string): Promise<void>;
}

function Device({ device, people, isWanted, registration, register, remove }: DeviceProps) {
  const { texts } = useLocale();
  const [name, setName] = useState(registration?.name ?? "");
  const [code, setCode] = useState("");
  const { person, mac } = device;
  const typed = name.trim().toLowerCase();
  const known = people.find((one) => one.toLowerCase() === typed);
  return (
    <>
      <p>
        {texts.thisDevice} <code>{mac}</code>
        {person !== undefined && ` · ${texts.registeredTo(person)}`}
      </p>
      {person === undefined && registration !== undefined && registration.mac !== mac && (
        <p>
          {texts.addressChanged(registration.name)}{" "}
          <button type="button" onClick={() => void register(registration.name, device)}>
            {texts.stillMe(registration.name)}
          </button>
        </p>
      )}
      {person === undefined && (
        <Allowed to="use">
          <form
            onSubmit={submitting(
              () => name.trim() !== "" && register(name.trim(), device, code.trim()),
            )}
          >
            <label for="my-name">{texts.yourName}</label>
            <input
              id="my-name"
              ref={isWanted ? focusOnOpen : null}
              value={name}
              maxLength={NAME_LENGTH_MAX}
              autocomplete="name"
              onInput={(event) => setName(event.currentTarget.value)}
            />
            {known !== undefined && (
              <>
                <p class="note">{texts.nameKnown(known)}</p>
                <label for="my-code">{texts.deviceCode}</label>
                <input
                  id="my-code"
                  value={code}
                  inputMode="numeric"
                  autocomplete="off"
                  onInput={(event) => setCode(event.currentTarget.value)}
                />
              </>
            )}
            <button type="submit">{texts.register}</button>
          </form>
        </Allowed>
      )}
      {person !== undefined && (
        <SecondaryButton onClick={() => void remove(mac)}>{texts.removePhone}</SecondaryButton>
      )}
      {person !== undefined && (
        // A device that an administrator registered gets its code when its owner asks for it.
        <details onToggle={() => device.code === undefined && register(person, device)}>
          <summary>{texts.anotherDevice}</summary>
          {device.code !== undefined && <p>{texts.enterCode(device.code)}</p>}
        </details>
      )}
      {person !== undefined && device.private_address && <PrivateAddress />}
    </>
  );
}

/** Explains private Wi-Fi addresses, and how to switch them off. */
function PrivateAddress() {
  const { texts } = useLocale();
  return (
    <details>
      <summary>{texts.staysRegistered}</summary>
      <p>{texts.privateAddress}</p>
      <dl>
        <dt>iPhone, iPad</dt>
        <dd>{texts.iphone}</dd>
        <dt>Android</dt>
        <dd>{texts.android}</dd>
      </dl>
    </details>
  );
}

async function fetchDevice(): Promise<Lookup> {
  const result = await resultOf(signedFetch("/v1/me"));
  if (!result.ok) return { state: "failed", detail: result.detail };
  return { state: "found", device: result.document as CallerDocument };
}

function newCode(): string {
  return [...crypto.getRandomValues(new Uint32Array(8))].map((one) => one % 10).join("");
}

/** The phone that was registered with this browser. */
export function loadRegistration(): Registration | undefined {
  const { name, mac, code }: Record<string, unknown> = Object(readStored(STORAGE_KEY));
  if (typeof name !== "string" || typeof mac !== "string") return undefined;
  return { name, mac, code: typeof code === "string" ? code : undefined };
}
