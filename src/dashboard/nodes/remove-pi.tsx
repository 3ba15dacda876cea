import { useState } from "preact/hooks";
import type { DeviceDocument } from "../../office/devices/schemas.ts";
import type { NodeDocument } from "../../office/nodes/schemas.ts";
import type { MemberDocument } from "../../trust/members/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { administer, errorText } from "../connection/requests.ts";
import { Select, submitting } from "../shell/controls.tsx";
import { ADD_PI_HREF } from "../shell/route.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

interface Props {
  readonly office: LiveOffice;
  readonly pi: NodeDocument;
  removed(message: string): void;
}

/** Removes a Pi for good. Another one can take over its name, room and devices. */
export function RemovePi({ office, pi, removed }: Props) {
  const { texts } = useLocale();
  const [successor, setSuccessor] = useState("");
  const [error, setError] = useState("");
  const others = [...office.nodes.values()]
    .filter(({ id, state }) => id !== pi.id && state === "alive")
    .sort((left, right) => left.name.localeCompare(right.name));
  if (office.nodes.size <= 1) return null;
  const isOffline = pi.state !== "alive";
  const remove = async () => {
    const next = office.nodes.get(successor)?.name;
    const question = next ? texts.confirmReplacing(pi.name, next) : texts.confirmRemoval(pi.name);
    if (!confirm(question)) return;

    const result = await administer(async (session, client) => {
      const { removal } = await import("../../trust/members/changes.ts");
      const members = (await session.send("GET", "/v1/members")) as readonly MemberDocument[];
      const { changes, staying } = removal(members, pi.id, {
        signer: session.key.id,
        successor: successor || undefined,
      });
      const admitted = staying.map(({ name }) => name);
      const devices = (await session.send("GET", "/v1/devices")) as readonly DeviceDocument[];
      await client.change(session, changes);
      const moved = devices.filter((one) => one.pi === pi.id).map(({ name }) => `“${name}”`);
      const done = next
        ? texts.piReplaced(pi.name, next, roomName(pi.room), moved.join(", "))
        : texts.piRemoved(pi.name);
      return done + (admitted.length > 0 ? ` ${texts.joinedThrough(admitted.join(", "))}` : "");
    });
    if (result.ok) removed(result.document);
    else setError(errorText(result, texts));
  };
  return (
    <details class="details" open={isOffline}>
      <summary class="small">{texts.removeOrReplace}</summary>
      <form class="panel" onSubmit={submitting(remove)}>
        <p>
          {texts.replaceHelp} <a href={ADD_PI_HREF}>{texts.addPi}</a>
        </p>
        <p class="actions">
          <Select
            aria-label={texts.successor}
            disabled={!isOffline}
            value={successor}
            options={[
              ["", texts.noSuccessor],
              ...others.map(({ id, name }) => [id, name] as const),
            ]}
            choose={setSuccessor}
          />
          <button type="submit">
            {successor === "" ? texts.removePi(pi.name) : texts.replacePi(pi.name)}
          </button>
        </p>
        {error !== "" && <p role="alert">{error}</p>}
      </form>
    </details>
  );
}
