// The columns and cells of the table of hosts on the Network page.
//
// A host's `found` field holds a name that was detected automatically. A host is `shared` if
// several machines may be using its address, and `watched` if its absence raises an alert.

import type { HostDocument } from "#office/network/schemas";
import { Status } from "../parts/layout.tsx";
import { makerOf, namesOf } from "../people/hosts.ts";
import type { Column } from "../table/columns.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

const STATE_ORDER = ["here", "unknown", "gone"];

/** Returns all columns except the one for the actions menu. */
export function useHostColumns(hosts: readonly HostDocument[]): readonly Column<HostDocument>[] {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("network");
  const columns: Column<HostDocument>[] = [
    {
      key: "name",
      title: tCommon("name"),
      cell: (host) => <HostName host={host} />,
      sortValue: (host) => namesOf(host, tCommon)[0],
    },
    {
      key: "status",
      title: t("columns.status"),
      cell: (host) => <HostStatus host={host} />,
      sortValue: ({ state }) => STATE_ORDER.indexOf(state),
    },
    {
      key: "ip",
      title: t("columns.ip"),
      cell: (host) => host.ips.length > 0 && <MainAddress host={host} />,
      sortValue: ({ ip }) => ip ?? undefined,
    },
    {
      key: "mac",
      title: t("columns.mac"),
      cell: ({ mac }) => <code class="host-mac muted">{mac}</code>,
      sortValue: ({ mac }) => Number.parseInt(mac.replace(/:/g, ""), 16),
    },
    {
      key: "maker",
      title: t("columns.maker"),
      cell: (host) => {
        const maker = makerOf(host, tCommon);
        return host.private_address ? <span class="muted">{maker}</span> : maker;
      },
      sortValue: (host) => makerOf(host, tCommon) || undefined,
    },
    {
      key: "first-seen",
      title: t("columns.firstSeen"),
      cell: ({ first_seen }) => first_seen && <time>{format.pastTime(first_seen)}</time>,
      sortValue: ({ first_seen }) => (first_seen ? Date.parse(first_seen) : undefined),
      firstOrder: "descending",
      onPhone: "labelled",
    },
  ];

  // Visitors aren't allowed to see the times of most hosts, so hide the column if it's empty.
  const hasTimes = hosts.some(({ first_seen }) => first_seen);
  return columns.filter(({ key }) => key !== "first-seen" || hasTimes);
}

/**
 * Returns where a host's name comes from, or undefined if there is nothing to explain, as with the
 * name of a person or a Pi.
 */
export function nameSource({ name, device, found }: HostDocument) {
  if (name !== undefined) return "administrator";
  return device === undefined ? found?.source : "device";
}

function HostName({ host }: { host: HostDocument }) {
  const tCommon = useTexts("common");
  const t = useTexts("network");
  const [name, ...otherNames] = namesOf(host, tCommon);
  const { found } = host;
  return (
    <div class="host-name">
      <span class={name === undefined ? "unnamed" : undefined}>{name ?? t("unnamed")}</span>{" "}
      {otherNames.length > 0 && <span class="note">{otherNames.join(" · ")} </span>}
      {found && (
        <span class="tag" title={t(`nameSources.${found.source}`)}>
          {t("detectedName")}
        </span>
      )}{" "}
      {host.node !== undefined && <span class="tag">{tCommon("found.pi")}</span>}{" "}
      {host.new && <span class="tag new">{t("isNew")}</span>}{" "}
      {host.watched && <span class="tag">{t("watched")}</span>}
    </div>
  );
}

/** Shows a host's main IP address, and counts the others. The details dialog lists them all. */
function MainAddress({ host: { ip, ips } }: { host: HostDocument }) {
  return (
    <span class="host-ip" title={ips.join("\n")}>
      <code>{ip ?? ips[0]}</code>
      {ips.length > 1 && <span class="muted"> +{ips.length - 1}</span>}
    </span>
  );
}

/** Shows whether a host is on the network and, if it isn't, when it was last seen. */
export function HostStatus({ host }: { host: HostDocument }) {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("network");
  const tPeople = useTexts("people");
  const { state, reason, last_seen: seen, shared, router, watched } = host;
  // A router is only marked as shared to stop people from registering it, so don't mention that.
  // Nor is the note repeated if the status already gives it as its reason.
  const showsShared = shared && !router && reason !== "shared-address";
  return (
    <>
      {state === "here" && <Status tone="good">{t("here")}</Status>}
      {state === "gone" && <Status tone={watched ? "bad" : "neutral"}>{t("gone")}</Status>}
      {state === "unknown" && (
        <Status tone="neutral">
          {reason
            ? tPeople("unknownBecause", { reason: tCommon(`reasons.${reason}`) })
            : tPeople("unknown")}
        </Status>
      )}
      <span class="muted">
        {state !== "here" && seen && ` · ${tPeople("lastSeen", { time: format.pastTime(seen) })}`}
        {showsShared && ` · ${tCommon("reasons.shared-address")}`}
      </span>
    </>
  );
}
