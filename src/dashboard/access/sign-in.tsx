import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { keyOfPassword, PASSWORD_LENGTH_MIN, proposePassword } from "../../api/client/passwords.ts";
import type { DemoDocument } from "../../node/demo/schemas.ts";
import type { AccessDocument } from "../../office/access/schemas.ts";
import { ownKey, refusedKey, signInRequest } from "../connection/own-key.ts";
import {
  ACCESS_PATH,
  change,
  documentOf,
  failure,
  fetchAs,
  NO_ANSWER,
  NOT_ALLOWED,
  resultOf,
  UNKNOWN_KEY,
  type WriteResult,
  withSession,
} from "../connection/requests.ts";
import { piFetch } from "../connection/serving-pi.ts";
import { NAME_LENGTH_MAX } from "../people/name-length.ts";
import { focusOnOpen, SmallButton } from "../shell/controls.tsx";
import { useLocale } from "../texts/locale.ts";
import { type Fields, Form, useAccessTexts } from "./forms.tsx";
import { RETRY_MS, showsFirstSteps, useUser } from "./user.ts";

const ATTEMPTS_MAX = 4;

/** Signs an administrator in. With a setup code, it makes the first one. */
export function SignInDialog({ setupCode }: { readonly setupCode: string | undefined }) {
  const { texts } = useLocale();
  const words = useAccessTexts();
  const user = useUser();
  const dialog = useRef<HTMLDialogElement>(null);
  const [demo, setDemo] = useState<DemoDocument>();
  useLayoutEffect(() => {
    const element = dialog.current;
    // Old browsers have no dialogs, and show the element like any other.
    element?.showModal?.();
    void documentOf<DemoDocument>(piFetch("/v1/demo")).then(setDemo);
    return () => element?.close?.();
  }, []);
  const code = user?.has_owner ? undefined : setupCode;

  const submit = async (
    { username = "", password = "" }: Fields,
    onProgress: (done: number) => void,
  ) => {
    const name = username.trim();
    const office = user?.office ?? "";
    const { secret } = await keyOfPassword({ office, name, password }, onProgress);
    if (code !== undefined) {
      // No Pi knows the key yet, so these requests are not signed.
      const named = await answered(() =>
        withSession(
          (session, client) => client.becomeOwner(session, { name, code }),
          secret,
          (path, options) => fetchAs(undefined, path, options),
        ),
      );
      if (!named.ok) return named.status === NOT_ALLOWED ? failure(words.wrongCode) : named;
    }
    const result = await answered(() => resultOf(fetchAs(secret, ACCESS_PATH, { method: "GET" })));
    if (!result.ok) return result.status === UNKNOWN_KEY ? failure(words.wrongPassword) : result;
    const { you, recovery_key: recoveryKey } = result.document as AccessDocument;
    if (you.is_owner && recoveryKey === "unsaved") showsFirstSteps.set(true);
    ownKey.set({ of: "administrator", secret, office });
    refusedKey.set(undefined);
    if (code !== undefined) await setTimeZone();
    close();
    return result;
  };

  const help =
    code !== undefined ? words.setupHelp : user?.has_owner ? words.signInHelp : words.noOwner;
  return (
    <dialog ref={dialog} class="panel" aria-labelledby="sign-in-title" onClose={close}>
      <h2 id="sign-in-title">{code === undefined ? texts.signIn : words.setupTitle}</h2>
      {user === undefined && <p>{texts.loading}</p>}
      {user !== undefined && (
        <Form
          button={code === undefined ? texts.signIn : words.setUp}
          submit={submit}
          cancel={close}
        >
          <p class="muted">{demo === undefined ? help : words.demoHelp}</p>
          <NameField name={demo?.administrator.name} />
          {code === undefined ? <Password given={demo?.administrator.password} /> : <NewPassword />}
        </Form>
      )}
    </dialog>
  );
}

/** A new office takes the zone of its first administrator. A browser that hides it says UTC. */
async function setTimeZone(): Promise<void> {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const stored = await documentOf<{ values: { office?: object } }>(piFetch("/v1/settings"));
  if (!timeZone.includes("/") || "time_zone" in (stored?.values.office ?? {})) return;
  await change([{ key: "setting/office.time_zone", value: { value: timeZone } }]);
}

/** Repeats a request that got no answer, so that the key need not be computed again. */
async function answered(request: () => Promise<WriteResult>): Promise<WriteResult> {
  for (let left = ATTEMPTS_MAX - 1; ; left--) {
    const result = await request();
    if (result.ok || result.status !== NO_ANSWER || left === 0) return result;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function close(): void {
  signInRequest.value?.done?.();
  signInRequest.set(undefined);
}

export function NameField({ name }: { readonly name?: string | undefined }) {
  return (
    <label>
      {useLocale().texts.name}
      <input
        ref={focusOnOpen}
        name="username"
        autocomplete="username"
        defaultValue={name}
        maxLength={NAME_LENGTH_MAX}
        pattern=".*\S.*"
        required
      />
    </label>
  );
}

function Password({ given }: { readonly given: string | undefined }) {
  return (
    <label>
      {useAccessTexts().password}
      <input
        name="password"
        type="password"
        autocomplete="current-password"
        defaultValue={given}
        required
      />
    </label>
  );
}

/** Proposes six words. The field hides its text, so that password managers save it. */
export function NewPassword() {
  const words = useAccessTexts();
  const [proposed, setProposed] = useState("");
  const [typed, setTyped] = useState<string>();
  const [isShown, setShown] = useState(false);
  useEffect(() => void proposePassword().then(setProposed), []);
  return (
    <>
      <label>
        {words.password}
        <input
          name="password"
          type="password"
          autocomplete="new-password"
          value={typed ?? proposed}
          onInput={(event) => setTyped(event.currentTarget.value)}
          pattern={`\\s*\\S.{${PASSWORD_LENGTH_MIN - 2},}\\S\\s*`}
          title={words.passwordHelp(PASSWORD_LENGTH_MIN)}
          required
        />
      </label>
      {typed === undefined || isShown ? (
        <code class="secret">{typed ?? proposed}</code>
      ) : (
        <SmallButton onClick={() => setShown(true)}>{words.showPassword}</SmallButton>
      )}
      <p class="muted">{words.passwordHelp(PASSWORD_LENGTH_MIN)}</p>
    </>
  );
}
