import { shortId } from "#base/id";
import type { Dependants } from "#trust/members/changes";
import type { WriteResult } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly dependants: Dependants;
  readonly button: string;
  /** Gets the ids of the Pis that stay. */
  submit(keep: readonly string[]): Promise<WriteResult>;
  cancel(): void;
}

/** Asks which Pis stay when the Pi or the join code ends that let them in. */
export function StayingPis({ dependants, button, submit, cancel }: Props) {
  const { pis, unseen, isSuspect } = dependants;
  const t = useTexts("access");
  return (
    <Form button={button} submit={(fields) => submit(Object.keys(fields))} cancel={cancel}>
      {isSuspect && <p role="alert">{t("overused")}</p>}
      {pis.length > 0 && <p>{t("whichStay")}</p>}
      {pis.map(({ id, name }) => (
        <label key={id} class="tick" title={id}>
          <input type="checkbox" name={id} defaultChecked={!isSuspect} />
          <span>
            {name} <small>{shortId(id)}</small>
          </span>
        </label>
      ))}
      {unseen.length > 0 && (
        <p>{t("unseenGo", { ids: unseen.map(({ id }) => shortId(id)).join(", ") })}</p>
      )}
    </Form>
  );
}
