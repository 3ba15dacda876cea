import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { keyOfPassword } from "#api/client/passwords";
import type { DemoDocument } from "#demo/schemas";
import type { AccessDocument } from "#office/access/schemas";
import { ownKey, refusedKey, signInRequest } from "../connection/own-key.ts";
import {
  ACCESS_PATH,
  change,
  documentOf,
  failure,
  fetchAs,
  fetchDocument,
  NO_ANSWER,
  NOT_ALLOWED,
  resultOf,
  UNKNOWN_KEY,
  type WriteResult,
  withSession,
} from "../connection/requests.ts";
import { piFetch } from "../connection/serving-pi.ts";
import { RETRY_MS, showsFirstSteps, useUser } from "../connection/user.ts";
import { type Fields, Form } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";
import { OwnerPassword } from "./owner-password.tsx";
import { isGuessable, NameField, NewPassword } from "./password-fields.tsx";

const ATTEMPTS_MAX = 4;

/**
 * Signs an administrator in. With a setup code, it makes the first one. It also gives the owner a
 * new password, and tells the others how to get one.
 */
export function SignInDialog({ setupCode }: { readonly setupCode: string | undefined }) {
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const user = useUser();
  const dialog = useRef<HTMLDialogElement>(null);
  const [demo, setDemo] = useState<DemoDocument>();
  const [wantsNewPassword, setWantsNewPassword] = useState(signInRequest.value?.for === "password");
  useLayoutEffect(() => {
    const element = dialog.current;
    // Old browsers have no dialogs, and show the element like any other.
    element?.showModal?.();
    void documentOf<DemoDocument>(piFetch("/v1/demo")).then(setDemo);
    return () => element?.close?.();
  }, []);
  const code = user?.has_owner ? undefined : setupCode;

  const submit = async (fields: Fields, onProgress: (done: number) => void) => {
    if (code !== undefined && (await isGuessable(fields))) return failure(t("weakPassword"));

    const { username = "", password = "" } = fields;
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
      if (!named.ok) return named.status === NOT_ALLOWED ? failure(t("wrongCode")) : named;
    }
    const result = await answered(() => resultOf(fetchAs(secret, ACCESS_PATH, { method: "GET" })));
    if (!result.ok) return result.status === UNKNOWN_KEY ? failure(t("wrongPassword")) : result;
    const { you, recovery_key: recoveryKey } = result.document as AccessDocument;
    if (you.is_owner && recoveryKey === "unsaved") showsFirstSteps.set(true);
    ownKey.set({ of: "administrator", secret, office });
    refusedKey.set(undefined);
    if (code !== undefined) await setTimeZone();
    close();
    return result;
  };

  const title = code === undefined ? tCommon("signIn") : t("setupTitle");
  const help =
    code !== undefined ? t("setupHelp") : user?.has_owner ? t("signInHelp") : t("noOwner");
  return (
    <dialog ref={dialog} class="panel" aria-labelledby="sign-in-title" onClose={close}>
      <h2 id="sign-in-title">{wantsNewPassword ? t("getNewPassword") : title}</h2>
      {user === undefined && <p>{tCommon("loading")}</p>}
      {user !== undefined && wantsNewPassword && <OwnerPassword user={user} close={close} />}
      {user !== undefined && !wantsNewPassword && (
        <Form
          button={code === undefined ? tCommon("signIn") : t("setUp")}
          submit={submit}
          cancel={close}
        >
          <p class="muted">{demo === undefined ? help : t("demoHelp")}</p>
          <NameField name={demo?.administrator.name} />
          {code === undefined ? <Password given={demo?.administrator.password} /> : <NewPassword />}
          {user.has_owner && (
            <p>
              <SmallButton onClick={() => setWantsNewPassword(true)}>{t("forgot")}</SmallButton>
            </p>
          )}
        </Form>
      )}
    </dialog>
  );
}

/** A new office takes the zone of its first administrator. A browser that hides it says UTC. */
async function setTimeZone(): Promise<void> {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const stored = await fetchDocument<{ values: { office?: object } }>("/v1/settings");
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

function Password({ given }: { readonly given: string | undefined }) {
  const t = useTexts("access");
  return (
    <label>
      {t("password")}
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
