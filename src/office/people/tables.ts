import * as v from "valibot";
import { many, nested, optional, record, text, uint } from "../../base/bytes/tlv.ts";
import type { Millis } from "../../base/time/time.ts";
import { administrator, linkHolder, linkTable } from "../../feature/writers.ts";
import { singleKey, textKey } from "../../mesh/tables/keys.ts";
import { ownTable } from "../../mesh/tables/own-table.ts";
import { register } from "../../mesh/tables/register.ts";
import { decidesOnVisitors, visitorsMay } from "../settings/tables.ts";
import { personName, phoneCode } from "./schemas.ts";

const lists = ["network", "people"];
const macKey = textKey((mac) => /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/.test(mac));

/** Addresses of one device that a node reports. */
const DEVICE_IPS_MAX = 8;
/** The longest label of a host name (RFC 1035, section 2.3.4). */
const HOSTNAME_BYTES_MAX = 63;

/** 1,000 nodes with one claim a second each would need 30 years to get there. */
export const CLAIM_VERSION_MAX = 2 ** 40;

const deviceRecord = record({
  /** Newest first. */
  ips: many(text(1, 64), DEVICE_IPS_MAX),
  /** Time since the kernel last confirmed the device, at the time of writing. */
  confirmedMs: uint(2),
  /** How long the device had been present without a break. */
  presentMs: optional(uint(3)),
  /** For each address: the age of its confirmation, and the version of the claim (`network.ts`). */
  proofs: optional(
    nested(
      4,
      record({
        agesMs: many(uint(1), DEVICE_IPS_MAX),
        versions: many(uint(2, CLAIM_VERSION_MAX), DEVICE_IPS_MAX),
      }),
    ),
  ),
  /** The host name it gave a DHCP server. */
  hostname: optional(text(5, HOSTNAME_BYTES_MAX)),
  /** 1: several devices use this MAC address, for example behind a Wi-Fi repeater. */
  shared: optional(uint(6, 1)),
});

/** A device in a Pi's neighbour table. */
export const hostTable = ownTable({
  name: "host",
  key: macKey,
  record: deviceRecord,
  aged: agedDevice,
  lists,
  isSavedSeldom: () => true,
});

type DeviceRecord = Parameters<typeof deviceRecord.encode>[0];

/** The same report, whole milliseconds later. */
export function agedDevice(device: DeviceRecord, moreMs: Millis): DeviceRecord {
  const { confirmedMs, proofs } = device;
  return {
    ...device,
    confirmedMs: confirmedMs + moreMs,
    proofs: proofs && { ...proofs, agesMs: proofs.agesMs.map((ageMs) => ageMs + moreMs) },
  };
}

/** The longest IPv6 address with its prefix. */
const LAN_BYTES_MAX = 43;
/** A Pi has two interfaces with a handful of addresses each. A guess. */
const LANS_COUNT_MAX = 16;

/** The subnets in which a Pi probes silent devices, such as `10.0.0.0/24`. */
export const lansTable = ownTable({
  name: "lans",
  key: singleKey,
  record: record({ lans: many(text(1, LAN_BYTES_MAX), LANS_COUNT_MAX) }),
});

/**
 * The owner of each registered device. Readers can't tell whose device a request came from, so only
 * the Pi that takes it checks that (`phones.ts`).
 */
export const phoneTable = register({
  name: "phone",
  key: macKey,
  schema: v.object({ person: personName, code: v.optional(phoneCode) }),
  writers: {
    dependsOn: (entryKey) => linkTable.isChangedBy(entryKey) || decidesOnVisitors(entryKey),
    author: (replica, signer) =>
      administrator(replica, signer) ?? linkHolder(replica, signer, ({ role }) => role === "use"),
    visitor: (replica) => visitorsMay(replica).phones,
  },
  isPrivate: () => true,
  log: "never",
  example: { key: "3c:22:fb:01:02:03", value: { person: "Ana" } },
  lists: [...lists, "rooms"],
});

export const PEOPLE_TABLES = [hostTable, lansTable, phoneTable];
