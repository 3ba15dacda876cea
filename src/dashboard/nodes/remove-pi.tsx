// The dialog that permanently removes a Pi from the office. If the Pi is offline, another Pi (its
// "successor") can take over its name, room and devices.

import { useState } from "preact/hooks";
import type { DeviceDocument } from "#office/devices/schemas";
import type { NodeDocument } from "#office/nodes/schemas";
import { removePiWithTicked } from "../access/end-ticked.ts";
import { FullAccessList, useFullAccess } from "../access/full-access.tsx";
import { ADD_PI_HREF } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { fetchDocument } from "../connection/requests.ts";
import { Dependents, dependentsPath, isChecking, useDependents } from "../forms/dependents.tsx";
import { Choice, type Fields, Form } from "../forms/forms.tsx";
import { RadioButtons } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly office: LiveOffice;
  readonly pi: NodeDocument;
  /** Called after the removal, with a summary to show to the user. */
  removed(message: string): void;
  close(): void;
}

export function RemovePi({ office, pi, removed, close }: Props) {
  const t = useTexts("common");
  const [successor, setSuccessor] = useState("");

  const others = [...office.nodes.values()]
    .filter(({ id, state }) => id !== pi.id && state === "online")
    .sort((left, right) => left.name.localeCompare(right.name));
  // New Pis often have the same name, such as "raspberrypi", so add an address to tell them apart.
  const labelOf = ({ id, name, addresses }: NodeDocument) =>
    others.some((other) => other.name === name && other.id !== id)
      ? `${name} (${addresses[0] ?? id})`
      : name;
  const isOffline = pi.state !== "online";
  const title = t(successor === "" ? "removePi" : "replacePi", { name: pi.name });

  return (
    <Dialog title={title} close={close}>
      <div class="fields">
        <Choice
          label={t("successor")}
          disabled={!isOffline}
          value={successor}
          options={[
            ["", t("noSuccessor")],
            ...others.map((other) => [other.id, labelOf(other)] as const),
          ]}
          choose={setSuccessor}
        />
        <p class="note">
          {t("replaceHelp")} <a href={ADD_PI_HREF}>{t("addPi")}</a>
        </p>
      </div>
      <RemovalForm
        pi={pi}
        successor={office.nodes.get(successor)}
        button={title}
        removed={removed}
        close={close}
      />
    </Dialog>
  );
}

interface FormProps extends Omit<Props, "office"> {
  readonly successor: NodeDocument | undefined;
  readonly button: string;
}

/** Confirms the removal, asks whether the Pi was stolen, and offers to revoke related access. */
function RemovalForm({ pi, successor, button, removed, close }: FormProps) {
  const t = useTexts("access");
  const [isStolen, setStolen] = useState(false);
  const lost = isStolen ? "yes" : "no";
  // Load everything that has full access to the office, so that the user can tick what to revoke.
  const accessList = useFullAccess(`?node=${pi.id}&lost=${lost}`);
  const dependents = useDependents(
    dependentsPath(`/v1/nodes/${pi.id}`, { successor: successor?.id }),
  );
  const names = { name: pi.name, next: successor?.name ?? "" };

  const submit = async (ticked: Fields) => {
    // Fetch the devices now, while they still belong to this Pi, to name them in the summary.
    const devices = (await fetchDocument<DeviceDocument[]>("/v1/devices")) ?? [];
    const removal = { id: pi.id, lost, successor: successor?.id } as const;
    const result = await removePiWithTicked(accessList, ticked, removal);
    if (!result.ok) return result;

    const moved = devices.filter((device) => device.node === pi.id).map(({ name }) => `“${name}”`);
    const sentences = [
      successor ? t("piReplaced", { ...names, room: roomName(pi.room) }) : t("piRemoved", names),
      successor && moved.length > 0 && t("devicesMoved", { devices: moved.join(", ") }),
      isStolen && t("changeSecrets"),
      isStolen && t("review.again"),
    ];
    removed(sentences.filter(Boolean).join(" "));
    return result;
  };

  return (
    <Form button={button} isDisabled={isChecking(dependents)} submit={submit} cancel={close}>
      <p class="note poor">{t(successor ? "replacePiHelp" : "removePiHelp", names)}</p>
      <Dependents read={dependents} />
      <RadioButtons
        title={t("wasStolen")}
        options={[
          ["no", t("no")],
          ["yes", t("yes")],
        ]}
        selected={lost}
        onSelect={(answer) => setStolen(answer === "yes")}
      />
      {isStolen && (
        <>
          <p>
            {t("revokesCodes")} {t("changeSecrets")}
          </p>
          <p>{t("replacesCertificate")}</p>
        </>
      )}
      <FullAccessList list={accessList} removing={pi.name} successor={successor?.id} />
    </Form>
  );
}
