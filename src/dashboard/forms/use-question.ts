// Lets an action wait for the user's answer in a dialog.

import { useLayoutEffect, useState } from "preact/hooks";

type Asked<Question, Answer> = Question & { answer(given: Answer): void };

/**
 * Returns the open question, and a function that asks one. If the user has left the view, `ask`
 * resolves to undefined, so that the action ends and can report that nothing was saved.
 */
export function useQuestion<Question, Answer>() {
  const [question, setQuestion] = useState<Asked<Question, Answer>>();
  const [view] = useState(() => new AbortController());
  useLayoutEffect(() => () => view.abort(), []);

  const ask = async (asked: Question) => {
    if (view.signal.aborted) return undefined;

    const given = await new Promise<Answer | undefined>((answer) => {
      view.signal.addEventListener("abort", () => answer(undefined));
      setQuestion({ ...asked, answer });
    });
    setQuestion(undefined);
    return given;
  };
  return { question, ask };
}
