import { useState } from "preact/hooks";
import { replaceKey } from "#api/client/leaving";
import { keyOfPassword } from "#api/client/passwords";
import { signInRequest } from "../connection/own-key.ts";
import { administer, failure } from "../connection/requests.ts";
import type { User } from "../connection/user.ts";
import { type Fields, Form } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { isGuessable, NameField, NewPassword } from "./password-fields.tsx";
import { RemoveAdministrator } from "./remove-administrator.tsx";

type Person = User["administrators"][number];

/** The open form. "password" without a person adds an administrator. */
type Task =
  { readonly to: "remove"; person: Person } | { readonly to: "password"; person?: Person };

interface Props {
  readonly user: User;
  /** Names the Pis that are out of contact. Empty if there are none. */
  readonly warning: string;
}

/** The list of administrators. The owner can change it. */
export function Administrators({ user: { owner, administrators, you }, warning }: Props) {
  const t = useTexts("access");
  const [task, setTask] = useState<Task>();
  const [message, setMessage] = useState("");
  const close = (text = "") => {
    setTask(undefined);
    setMessage(text);
  };
  const opener = (text: string, next: Task) =>
    you.is_owner && <SmallButton onClick={() => setTask(next)}>{text}</SmallButton>;
  return (
    <>
      <ul class="rows">
        {owner !== null && (
          <li>
            <b>{owner.name}</b> <span class="tag">{t("owner")}</span>
            {you.is_owner && (
              <SmallButton onClick={() => signInRequest.set({ for: "password" })}>
                {t("changePassword")}
              </SmallButton>
            )}
          </li>
        )}
        {administrators.map((person) => (
          <li key={person.key}>
            <b>{person.name}</b>
            {opener(t("newPassword"), { to: "password", person })}
            {opener(t("remove"), { to: "remove", person })}
          </li>
        ))}
      </ul>
      {you.kind === "administrator" && !you.is_owner && <p>{t("askOwner")}</p>}
      {task === undefined && <p role="status">{message}</p>}
      {task === undefined && opener(t("addAdministrator"), { to: "password" })}
      {task?.person && warning && <p class="note poor">{warning}</p>}
      {task?.to === "password" && (
        <PasswordForm key={task.person?.key} person={task.person} close={close} />
      )}
      {task?.to === "remove" && (
        <RemoveAdministrator key={task.person.key} person={task.person} close={close} />
      )}
    </>
  );
}

interface FormProps<P> {
  readonly person: P;
  close(message?: string): void;
}

function PasswordForm({ person, close }: FormProps<Person | undefined>) {
  const t = useTexts("access");
  const submit = async (fields: Fields, onProgress: (done: number) => void) => {
    if (await isGuessable(fields)) return failure(t("weakPassword"));

    const { username = "", password = "" } = fields;
    return administer(async (session, client) => {
      const name = username.trim();
      const key = await keyOfPassword({ office: session.office, name, password }, onProgress);
      if (person === undefined) await client.addAdministrator(session, { name, key: key.id });
      else await replaceKey(session, person.key, key);
      close(t("canSignIn", { name }));
    });
  };
  return (
    <Form button={useLocale().t("save")} submit={submit} cancel={() => close()}>
      <h3>
        {person === undefined ? t("addAdministrator") : `${t("newPassword")}: ${person.name}`}
      </h3>
      <p>{t("passOn")}</p>
      {person === undefined ? (
        <NameField />
      ) : (
        <input name="username" autocomplete="username" value={person.name} hidden />
      )}
      <NewPassword />
    </Form>
  );
}
