import "./updates.css";
import type { NodeDocument } from "#office/nodes/schemas";
import { restartChange } from "#office/updates/changes";
import type { PiUpdateDocument } from "#office/updates/schemas";
import { change } from "../connection/requests.ts";
import { may, useUser } from "../connection/user.ts";
import { Form } from "../forms/forms.tsx";
import { useUpdates, useUpdatesTexts } from "./use-updates.ts";

/** The section on the page of one Pi. A Pi without an updater has none. */
export function PiUpdate({ pi }: { readonly pi: NodeDocument }) {
  const words = useUpdatesTexts();
  const [updates] = useUpdates();
  const own = updates?.pis.find(({ id }) => id === pi.id);
  if (own === undefined || own.boot === null) return null;

  return (
    <section aria-labelledby="updates-title">
      <h2 id="updates-title">{words.title}</h2>
      <div class="panel updates">
        <p>{words.states[own.state]}</p>
        {own.failure !== null && <Failure failure={own.failure} />}
        {own.stops !== null && <a href="#/pis">{words.stopped(own.stops.version)}</a>}
        {own.needs_restart && <p>{words.needsRestart}</p>}
        {(pi.state === "alive" || own.is_restarting) && <Restart pi={own} />}
      </div>
    </section>
  );
}

/** Why an update failed, with the last lines of the log. */
export function Failure({ failure }: { failure: NonNullable<PiUpdateDocument["failure"]> }) {
  const words = useUpdatesTexts();
  const isAdministrator = may(useUser(), "administer");
  // A Pi with a newer version may give a reason that this page does not know.
  const known = Object.entries(words.reasons).find(([reason]) => reason === failure.reason);
  return (
    <>
      <p>{known?.[1] ?? words.unknownReason}</p>
      {!isAdministrator && <p class="note">{words.logAfterSignIn}</p>}
      {failure.log.length > 0 && (
        <details>
          <summary class="small">{words.log}</summary>
          <pre>{failure.log.join("\n")}</pre>
        </details>
      )}
    </>
  );
}

/** Restarts the machine, not only the service. */
export function Restart({ pi }: { readonly pi: PiUpdateDocument }) {
  const words = useUpdatesTexts();
  const order = restartChange(pi);
  if (pi.is_restarting) return <p role="status">{words.restarting}</p>;
  if (order === undefined) return null;

  const question = words.confirmRestart(pi.name);
  return <Form button={words.restart} question={question} submit={() => change([order])} />;
}
