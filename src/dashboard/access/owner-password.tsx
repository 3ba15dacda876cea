import { keyOfSeed } from "#api/client/keys";
import { fetchContactWarning } from "#api/client/out-of-contact";
import { keyOfPassword } from "#api/client/passwords";
import type { AccessDocument } from "#office/access/schemas";
import { recoverySeed } from "#office/access/shared/recovery-key";
import { personKey } from "#office/network/shared/person-name";
import { ownKey, refusedKey } from "../connection/own-key.ts";
import {
  ACCESS_PATH,
  administer,
  type Fetcher,
  failure,
  fetchAs,
  senderOf,
  withSession,
} from "../connection/requests.ts";
import type { User } from "../connection/user.ts";
import { type Fields, Form } from "../forms/forms.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { isGuessable, NameField, NewPassword } from "./password-fields.tsx";

/** A running Pi answers sooner. */
const ANSWER_MS_MAX = 60_000;

interface Props {
  readonly user: User;
  close(): void;
}

/**
 * Gives the owner a new password, and signs her in with it. It takes the recovery key: if her
 * password were enough, its thief could lock her out.
 */
export function OwnerPassword({ user, close }: Props) {
  const { settings } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const canFetchKey = user.you.is_owner && user.recovery_key === "unsaved";

  const submit = async (fields: Fields, onProgress: (done: number) => void) => {
    const { username = "", password = "", recovery: typed } = fields;
    const text =
      typed === undefined
        ? await administer((session, client) => client.fetchRecoveryKey(session))
        : ({ ok: true, document: typed } as const);
    if (!text.ok) return text;

    const seed = recoverySeed(text.document);
    if (!seed.ok) return failure(t("keyHasTypo"));
    const recovery = keyOfSeed(seed.value);
    if (recovery.id !== user.office) return failure(t("keyOfOtherOffice"));
    if (await isGuessable(fields)) return failure(t("weakPassword"));

    const office = recovery.id;
    const name = username.trim();
    const key = await keyOfPassword({ office, name, password }, onProgress);
    const result = await withSession(
      async ({ send }) => {
        // A typo in the name must not hand the office to somebody else.
        const { owner } = (await send("GET", ACCESS_PATH)) as AccessDocument;
        if (owner !== null && personKey(owner.name) !== personKey(name)) {
          throw new Error(t("ownerIsCalled", { name: owner.name }));
        }

        const warning = await fetchContactWarning({ send }, settings.language);
        if (warning !== "" && !confirm(warning)) throw new Error(warning);

        const asOwner = {
          office,
          key,
          send: senderOf(fetcherOf(key.secret)),
        };
        const { nameOwner } = await import("#api/client/leaving");
        await nameOwner({ office, key: recovery, send }, asOwner, name);
      },
      recovery.secret,
      fetcherOf(recovery.secret),
    );
    if (!result.ok) return result;

    ownKey.set({ of: "administrator", secret: key.secret, office });
    refusedKey.set(undefined);
    close();
    return result;
  };

  return (
    <Form button={tCommon("save")} submit={submit} cancel={close}>
      {!user.you.is_owner && <p>{t("askOwner")}</p>}
      <p>{canFetchKey ? t("allStays") : `${t("ownerNeedsKey")} ${t("allStays")}`}</p>
      {!canFetchKey && !isSecureContext && (
        <>
          <p>{t("keyWarning")}</p>
          <p class="copyable">
            <code>{t("keyCommand")}</code>
          </p>
        </>
      )}
      <NameField name={user.owner?.name} />
      {!canFetchKey && (
        <>
          <label>
            {t("titles.recovery-key")}
            <input name="recovery" autocomplete="off" spellcheck={false} required />
          </label>
          {user.recovery_key === "unsaved" && <p>{t("keyIsOnPi")}</p>}
        </>
      )}
      <NewPassword />
    </Form>
  );
}

/** The Pi closes the old password's live socket halfway, and that must not end these requests. */
function fetcherOf(secret: string): Fetcher {
  return (path, options) => {
    const request = new AbortController();
    setTimeout(() => request.abort(), ANSWER_MS_MAX);
    return fetchAs(secret, path, { ...options, signal: request.signal });
  };
}
