// Asks the user before a device, a Pi or a room is moved, if the move affects anything.
// Giving an actuator another use takes it away from its rules in the same way.

import { failure, lacksPermission, send, type WriteResult } from "../connection/requests.ts";
import { SecondaryButton } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { useTexts } from "../texts/locale.ts";
import { Dependents, isChecking, useDependents } from "./dependents.tsx";
import { useQuestion } from "./use-question.ts";

type Verb = "move" | "change";

interface Move {
  /** The name of the thing that moves. */
  readonly name: string;
  /** The result of `dependentsPath`, or undefined if this edit doesn't move anything. */
  readonly preview: string | undefined;
  /** The verb in the dialog's title and button. The default is "move". */
  readonly verb?: Verb;
}

interface Question {
  readonly name: string;
  readonly preview: string;
  readonly verb: Verb;
  answer(choice: "move" | "back"): void;
}

/**
 * `confirmMove` calls `save` at once if the Pi says that the move affects nothing. Otherwise, it
 * first waits for the user's answer in `moveDialog`, which must be rendered outside the form element.
 */
export function useConfirmMove() {
  const t = useTexts("common");
  const { question, ask } = useQuestion<Omit<Question, "answer">, "move" | "back">();

  async function confirmMove<T>(
    { name, preview, verb = "move" }: Move,
    save: () => Promise<WriteResult<T>>,
  ): Promise<WriteResult<T>> {
    if (preview === undefined) return save();

    const dependents = await send<readonly unknown[]>("GET", preview);
    if (dependents.ok && dependents.document.length === 0) return save();
    // The user has already declined to sign in, so don't ask them anything else.
    if (!dependents.ok && lacksPermission(dependents)) return dependents;

    const choice = await ask({ name, preview, verb });
    return choice === "move" ? save() : failure(t("nothingSaved"));
  }

  return { confirmMove, moveDialog: question && <MoveDialog {...question} /> };
}

function MoveDialog({ name, preview, verb, answer }: Question) {
  const t = useTexts("common");
  const read = useDependents(preview);
  const back = () => answer("back");
  return (
    <Dialog title={t(`dependents.${verb}Title`, { name })} close={back}>
      <div class="fields">
        <Dependents read={read} />
        <p class="actions">
          <button type="button" disabled={isChecking(read)} onClick={() => answer("move")}>
            {t(`dependents.${verb}`)}
          </button>
          <SecondaryButton onClick={back}>{t("editConflict.back")}</SecondaryButton>
        </p>
      </div>
    </Dialog>
  );
}
