import { useState } from "preact/hooks";
import type { DeviceDocument } from "#office/devices/schemas";
import type { NodeDocument } from "#office/nodes/schemas";
import type { Dependants } from "#trust/members/changes";
import type { MemberDocument, SignedEntryDocument } from "#trust/members/schemas";
import { StayingPis } from "../access/staying-pis.tsx";
import { ADD_PI_HREF } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { administer, errorText } from "../connection/requests.ts";
import { Select, submitting } from "../parts/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly office: LiveOffice;
  readonly pi: NodeDocument;
  removed(message: string): void;
}

/** Removes a Pi for good. Another one can take over its name, room and devices. */
export function RemovePi({ office, pi, removed }: Props) {
  const t = useTexts("common");
  const [successor, setSuccessor] = useState("");
  const [error, setError] = useState("");
  const [asked, setAsked] = useState<{ members: readonly MemberDocument[]; of: Dependants }>();
  const others = [...office.nodes.values()]
    .filter(({ id, state }) => id !== pi.id && state === "alive")
    .sort((left, right) => left.name.localeCompare(right.name));
  // New cards often share a name, such as "raspberrypi".
  const labelOf = ({ id, name, addresses }: NodeDocument) =>
    others.some((one) => one.name === name && one.id !== id)
      ? `${name} (${addresses[0] ?? id})`
      : name;
  if (office.nodes.size <= 1) return null;
  const isOffline = pi.state !== "alive";
  const next = office.nodes.get(successor)?.name;
  const button =
    successor === "" ? t("removePi", { name: pi.name }) : t("replacePi", { name: pi.name });

  const remove = (members: readonly MemberDocument[], keep: readonly string[]) =>
    administer(async (session, client) => {
      const { lastHistoryChange, removal, removeLeftOut } = await import("#trust/members/changes");
      const choice = { signer: session.key.id, keep, successor: successor || undefined };
      // The successor gets the name and the room that the person sees.
      const { name, room } = pi;
      const shown = members.map((one) => (one.id === pi.id ? { ...one, name, room } : one));
      const { changes, leftOut } = removal(shown, pi.id, choice);
      const entries = await session.send("GET", `/v1/members/${pi.id}/history`);
      const history = lastHistoryChange(session.office, pi.id, entries as SignedEntryDocument[]);
      const devices = (await session.send("GET", "/v1/devices")) as readonly DeviceDocument[];
      await client.change(session, [history, ...changes]);
      const remaining = await removeLeftOut(leftOut, (part) => client.change(session, part));
      if (remaining.length > 0) alert(t("leftOutRemain"));

      const moved = devices.filter((one) => one.pi === pi.id).map(({ name }) => `“${name}”`);
      removed(
        next
          ? t(moved.length > 0 ? "piReplacedWithDevices" : "piReplaced", {
              name: pi.name,
              next,
              room: roomName(pi.room),
              devices: moved.join(", "),
            })
          : t("piRemoved", { name: pi.name }),
      );
    });

  const begin = async () => {
    const question = next
      ? t("confirmReplacing", { name: pi.name, next })
      : t("confirmRemoval", { name: pi.name });
    if (!confirm(question)) return;

    const found = await administer(async ({ send }) => {
      const { dependantsOf } = await import("#trust/members/changes");
      const listed = (await send("GET", "/v1/members")) as readonly MemberDocument[];
      // A successor gets the name and the room that the person sees.
      const { name, room } = pi;
      const members = listed.map((one) => (one.id === pi.id ? { ...one, name, room } : one));
      const all = dependantsOf(members, pi.id);
      return { members, of: { ...all, pis: all.pis.filter(({ id }) => id !== successor) } };
    });
    if (found.ok) {
      const { pis, unseen } = found.document.of;
      if (pis.length + unseen.length > 0) return setAsked(found.document);
    }

    const result = found.ok ? await remove(found.document.members, []) : found;
    if (!result.ok) setError(errorText(result, t));
  };

  if (asked !== undefined) {
    return (
      <div class="panel">
        <StayingPis
          dependants={asked.of}
          button={button}
          submit={(keep) => remove(asked.members, keep)}
          cancel={() => setAsked(undefined)}
        />
      </div>
    );
  }
  return (
    <details class="details" open={isOffline}>
      <summary class="small">{t("removeOrReplace")}</summary>
      <form class="panel" onSubmit={submitting(begin)}>
        <p>
          {t("replaceHelp")} <a href={ADD_PI_HREF}>{t("addPi")}</a>
        </p>
        <p class="actions">
          <Select
            aria-label={t("successor")}
            disabled={!isOffline}
            value={successor}
            options={[
              ["", t("noSuccessor")],
              ...others.map((one) => [one.id, labelOf(one)] as const),
            ]}
            choose={setSuccessor}
          />
          <button type="submit">{button}</button>
        </p>
        {error !== "" && <p role="alert">{error}</p>}
      </form>
    </details>
  );
}
