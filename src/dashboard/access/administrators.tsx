import { useEffect, useState } from "preact/hooks";
import type { ChangeInForce } from "../../api/client/access.ts";
import { keyOfPassword } from "../../api/client/passwords.ts";
import type { LiveOffice } from "../connection/office.ts";
import { signInRequest } from "../connection/own-key.ts";
import { administer, errorText, failure, type WriteResult } from "../connection/requests.ts";
import { SmallButton } from "../shell/controls.tsx";
import { useLocale } from "../texts/locale.ts";
import { type Fields, Form, useAccessTexts } from "./forms.tsx";
import { useSentences } from "./log.tsx";
import { isGuessable, NameField, NewPassword } from "./password-fields.tsx";
import type { User } from "./user.ts";

type Person = User["administrators"][number];

/** The open form. "password" without a person adds an administrator. */
type Task =
  | { readonly to: "remove"; person: Person }
  | { readonly to: "password"; person?: Person };

interface Props {
  readonly office: LiveOffice;
  readonly user: User;
}

/** The list of administrators. The owner can change it. */
export function Administrators({ office, user: { owner, administrators, you } }: Props) {
  const words = useAccessTexts();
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
            <b>{owner.name}</b> <span class="tag">{words.owner}</span>
            {you.is_owner && (
              <SmallButton onClick={() => signInRequest.set({ for: "password" })}>
                {words.changePassword}
              </SmallButton>
            )}
          </li>
        )}
        {administrators.map((person) => (
          <li key={person.key}>
            <b>{person.name}</b>
            {opener(words.newPassword, { to: "password", person })}
            {opener(words.remove, { to: "remove", person })}
          </li>
        ))}
      </ul>
      {you.kind === "administrator" && !you.is_owner && <p>{words.askOwner}</p>}
      {task === undefined && <p role="status">{message}</p>}
      {task === undefined && opener(words.addAdministrator, { to: "password" })}
      {task?.to === "password" && (
        <PasswordForm key={task.person?.key} person={task.person} close={close} />
      )}
      {task?.to === "remove" && (
        <RemoveForm key={task.person.key} person={task.person} office={office} close={close} />
      )}
    </>
  );
}

interface FormProps<P> {
  readonly person: P;
  close(message?: string): void;
}

function PasswordForm({ person, close }: FormProps<Person | undefined>) {
  const words = useAccessTexts();
  const submit = async (fields: Fields, onProgress: (done: number) => void) => {
    if (await isGuessable(fields)) return failure(words.weakPassword);

    const { username = "", password = "" } = fields;
    return administer(async (session, client) => {
      const name = username.trim();
      const { id } = await keyOfPassword({ office: session.office, name, password }, onProgress);
      if (person === undefined) await client.addAdministrator(session, { name, key: id });
      else if (id !== person.key) await client.replaceKey(session, person.key, id);
      close(words.canSignIn(name));
    });
  };
  return (
    <Form button={useLocale().texts.save} submit={submit} cancel={() => close()}>
      <h3>
        {person === undefined ? words.addAdministrator : `${words.newPassword}: ${person.name}`}
      </h3>
      <p>{words.passOn}</p>
      {person === undefined ? (
        <NameField />
      ) : (
        <input name="username" autocomplete="username" value={person.name} hidden />
      )}
      <NewPassword />
    </Form>
  );
}

function RemoveForm({
  person,
  office,
  close,
}: FormProps<Person> & { readonly office: LiveOffice }) {
  const { texts } = useLocale();
  const words = useAccessTexts();
  const [found, setFound] = useState<WriteResult<readonly ChangeInForce[]>>();
  useEffect(() => {
    void administer((session, client) => client.changesBy(session, person.key)).then(setFound);
  }, [person.key]);
  const author = { kind: "administrator", who: person.name, is_verified: true } as const;
  const all = found?.ok ? found.document.map((one) => ({ ...one, ...author })) : [];
  const changes = useSentences(all, office);
  if (found?.ok === false) return <p role="status">{errorText(found, texts)}</p>;
  if (found === undefined || changes === undefined) return <p role="status">{texts.loading}</p>;

  const isAsked = (key: string) => changes.some((one) => one.key === key);
  const submit = (kept: Fields) =>
    administer(async (session, client) => {
      const staying = found.document.filter(
        (one) => one.stays || !isAsked(one.key) || one.key in kept,
      );
      await client.removeAdministrator(session, person.key, staying);
      close(words.isRemoved(person.name));
    });
  return (
    <Form button={`${words.remove} ${person.name}`} submit={submit} cancel={() => close()}>
      {changes.length > 0 && <p>{words.chooseWhatStays(person.name)}</p>}
      {changes.map((one) => (
        <label key={one.key} class="tick">
          <input type="checkbox" name={one.key} defaultChecked disabled={one.stays} />
          <span>
            {one.sentence}
            {one.key.startsWith("join-code/") && ` ${words.pisDropOut}`}
          </span>
        </label>
      ))}
    </Form>
  );
}
