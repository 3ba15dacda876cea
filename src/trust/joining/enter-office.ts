// Gets a Pi into an office. At startup, a Pi loads its saved membership, joins an office with a
// join code, or creates a new office if it can't find one. `watercooler join` uses the same code.
// `docs/internals/trust.md` describes how joining works.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { splitAddress } from "#base/id";
import type { Log } from "#base/log";
import { err, ok, type Result } from "#base/result";
import { asSentence } from "#base/text/as-sentence";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { NetworkWatch } from "#mesh/discovery/interfaces";
import { readIfThere } from "../keys/identity.ts";
import { newOfficeKey } from "../keys/office-key.ts";
import { createSetupCode, setupCodeFile } from "../keys/setup-code-file.ts";
import { firstCredential } from "../members/credential.ts";
import { type Membership, readMembership, writeMembership } from "../members/membership-file.ts";
import { otherPeers } from "./other-peers.ts";
import {
  type Entering,
  type JoinIntent,
  namesOf,
  OfficeSeeker,
  readJoinIntent,
} from "./seek-office.ts";
import { endWaiting, noteWaiting } from "./waiting-file.ts";

/** The file in the data folder to which installers write "CODE", "CODE ADDRESS" or "new". */
export const JOIN_FILE = "join-code";
/**
 * How long to look for an office before creating one, depending on the state of the network:
 * - "old": on an established network, other Pis respond within a second.
 * - "new": a network that has only just come up may need 30 s before it carries packets.
 * - "none": someone may be about to connect a cable or the Wi-Fi.
 */
const LOOK_AROUND_MS = { old: 5 * SECOND_MS, new: 45 * SECOND_MS, none: 3 * MINUTE_MS };
/** Someone who is only trying Watercooler waits this long, which is enough for two mDNS queries. */
const TRIAL_LOOK_AROUND_MS = 2 * SECOND_MS;
const POLL_MS = 100;
/** `watercooler join` gives up after this time. A new network may need 30 s to carry packets. */
const JOIN_MS_MAX = 40 * SECOND_MS;
/** How long the command keeps trying after a refusal, because another member may accept. */
const REFUSED_MS = SECOND_MS;
/** An unknown code gets more time, because it may not have reached all members yet. */
const UNKNOWN_MS = 8 * SECOND_MS;
/** After this time, a waiting Pi explains why it hasn't joined yet. */
const EXPLAIN_MS = 15 * SECOND_MS;
/** `install.sh` looks for this prefix, which tells it that a person has to intervene. */
const NEEDS_PERSON = "This Pi has not joined an office yet";
const NONE_FOUND =
  "No Pi from that office was found. Pis only discover each other within one subnet, with " +
  '"client isolation" turned off. From another subnet or over a VPN, add the address of a Pi, ' +
  'as in "watercooler join CODE HOST".';

export interface EnterPorts {
  readonly clock: Clock;
  readonly log: Log;
  /** Aborted when the user gives up. */
  readonly signal: AbortSignal;
  /** Called if this Pi's data is too old. Restarting won't help until someone intervenes. */
  refused?(): void;
  /** Called with one line that says what the Pi is waiting for. */
  waiting?(text: string): void;
}

/**
 * Returns this Pi's membership, and obtains one first if necessary. If `JOIN_FILE` contains a code,
 * the Pi joins with it. Without a code, it looks for an office. If there is one, it waits for a
 * person to supply a code, and otherwise it creates a new office. Fails if it is aborted, or if the
 * data folder can't be read or written.
 */
export async function enterOffice(
  entering: Entering,
  ports: EnterPorts,
): Promise<Result<Membership>> {
  const { dataDir } = entering.config;
  const path = join(dataDir, JOIN_FILE);
  try {
    while (!ports.signal.aborted) {
      const saved = readMembership(dataDir);
      if (!saved.ok) return saved;

      const joinFileText = readIfThere(path);
      if (saved.value !== undefined) {
        if (joinFileText !== undefined) rmSync(path);
        return ok(saved.value);
      }

      // Someone may run the installer or `watercooler join` while we are searching.
      const haveFilesChanged = () => {
        const now = readMembership(dataDir);
        return !now.ok || now.value !== undefined || readIfThere(path) !== joinFileText;
      };

      // The first word is a join code, or "new" to create an office without searching for one.
      const [word = "", host] = (joinFileText ?? "").trim().split(/\s+/);
      const intent = word === "" || word === "new" ? ok(undefined) : readJoinIntent(word, host);
      const found =
        word === "new" ? "none" : await search(entering, intent, { ...ports, haveFilesChanged });
      // Both cases save a membership, which the next pass of the loop reads and returns.
      if (found === "none") makeOffice(entering, ports.log);
      else if (found !== undefined) saveMembership(dataDir, found, ports.log);
    }
    return err("Watercooler was stopped before it joined an office.");
  } catch (error) {
    return err(`Can't write to ${dataDir}: ${(error as Error).message}`);
  }
}

/**
 * Searches for an office, and joins it if there is a code. Returns "none" if there is neither an
 * office nor a code, and undefined if the search was interrupted.
 */
async function search(
  entering: Entering,
  intent: Result<JoinIntent | undefined>,
  ports: EnterPorts & { haveFilesChanged(): boolean },
): Promise<Membership | "none" | undefined> {
  const { mesh, isInstalled, isAdHoc } = entering.config;
  const { clock, log, signal } = ports;
  // `intent` is the parsed join code. An invalid one counts too, so a typo doesn't create an
  // office.
  const hasCode = !intent.ok || intent.value !== undefined;
  if (!hasCode && mesh.discovery === "off" && mesh.peers.length === 0) return "none";

  const seeker = new OfficeSeeker(entering, intent.ok ? intent.value : undefined, ports);
  // Only an installed service starts during boot, when the network may still be coming up.
  const watch = isInstalled ? new NetworkWatch(clock) : undefined;
  await seeker.start();

  const startedMs = clock.monotonicMs();
  let lastMessage = { text: "", ms: 0 };
  try {
    while (!signal.aborted && !ports.haveFilesChanged() && seeker.membership === undefined) {
      seeker.poll();
      const nowMs = clock.monotonicMs();
      const { network, sinceMs } = watch?.state() ?? { network: "old", sinceMs: Infinity };

      // `isAdHoc` means that someone is only trying Watercooler, and `hasHints` that we know an
      // address at which a Pi might be. `sinceMs` is the time since the network last changed, so
      // the wait starts again after every change.
      const waitMsMax =
        isAdHoc && !seeker.hasHints ? TRIAL_LOOK_AROUND_MS : LOOK_AROUND_MS[network];
      const isAlone = !hasCode && seeker.seen === undefined;
      if (isAlone && Math.min(nowMs - startedMs, sinceMs) > waitMsMax) {
        const unansweredPeers = otherPeers(mesh).join(", ");
        const fix = "Check the address, and make sure that the Pi at that address is running.";
        if (unansweredPeers !== "")
          log.write(
            "warn",
            `There was no response from ${unansweredPeers} (in mesh.peers). ${fix}`,
          );
        return "none";
      }

      const { level, text } = explainWaiting(seeker, intent, network, nowMs - startedMs);
      if (text !== lastMessage.text || nowMs - lastMessage.ms > MINUTE_MS) {
        lastMessage = { text, ms: nowMs };
        log.write(level, text);
        noteWaiting(entering.config.dataDir, text);
        ports.waiting?.(text);
      }
      await pause(POLL_MS);
    }
    return seeker.membership;
  } finally {
    await seeker.stop();
    endWaiting(entering.config.dataDir);
  }
}

function explainWaiting(
  { seen, refusal, problem }: OfficeSeeker,
  intent: Result<JoinIntent | undefined>,
  network: keyof typeof LOOK_AROUND_MS,
  waitedMs: Millis,
): { readonly level: "info" | "warn"; readonly text: string } {
  const info = (text: string) => ({ level: "info", text }) as const;
  const warn = (text: string) => ({ level: "warn", text }) as const;

  const join = 'run "sudo watercooler join CODE"';
  const mistake = intent.ok ? refusal?.text : intent.error;
  if (mistake !== undefined) return warn(`${NEEDS_PERSON}. ${asSentence(mistake)} Then ${join}.`);
  if (intent.ok && intent.value !== undefined) {
    const looking = "Looking for the office that issued the join code";
    return waitedMs < EXPLAIN_MS ? info(looking) : warn(`${looking}. ${problem ?? NONE_FOUND}`);
  }
  if (seen !== undefined) {
    return warn(
      `${NEEDS_PERSON}. To join the office at ${splitAddress(seen)?.host}, choose "Add a Pi" ` +
        `on its dashboard, then ${join}. To create a separate office, run "sudo watercooler join ` +
        '--new".',
    );
  }
  if (network !== "none") return info("Looking for an office on this network");
  return warn(
    'Waiting for a network connection. To start without one, run "sudo watercooler join --new".',
  );
}

/**
 * Obtains a membership for a join code without saving it. A person is waiting for the result, so
 * this gives up after 40 s, with an error message for them.
 */
export async function askToJoin(
  entering: Entering,
  intent: JoinIntent,
  ports: EnterPorts,
): Promise<Result<Membership>> {
  const { clock, signal } = ports;
  const seeker = new OfficeSeeker(entering, intent, ports);
  await seeker.start();

  const endMs = clock.monotonicMs() + JOIN_MS_MAX;
  let refusedMs: Millis | undefined;
  try {
    for (; clock.monotonicMs() < endMs; await pause(POLL_MS)) {
      if (signal.aborted) return err("The command was interrupted.");

      const { membership, refusal, isWrongAddress, problem } = seeker;
      if (membership !== undefined) return ok(membership);
      if (isWrongAddress) return err(`Couldn't join the office. ${problem}`);

      seeker.poll();
      if (refusal === undefined) continue;
      refusedMs ??= clock.monotonicMs();
      const waitMsMax = refusal.isUnknown ? UNKNOWN_MS : REFUSED_MS;
      if (clock.monotonicMs() - refusedMs > waitMsMax) return err(refusal.text);
    }

    return err(`Couldn't join the office. ${seeker.problem ?? NONE_FOUND}`);
  } finally {
    await seeker.stop();
  }
}

/** Saves a membership, and deletes the join code from the SD card. Throws if it can't write. */
export function saveMembership(dataDir: string, membership: Membership, log: Log): Membership {
  // An interrupted attempt to create an office may have left a setup code behind.
  setupCodeFile(dataDir).delete();
  writeMembership(dataDir, membership);
  rmSync(join(dataDir, JOIN_FILE), { force: true });
  log.write("info", "This Pi has joined the office.");
  return membership;
}

/** Creates an office with this Pi as its first member. Throws if it can't write. */
export function makeOffice({ config, identity }: Entering, log: Log): Membership {
  const office = newOfficeKey();
  const credential = firstCredential(office, identity.id, namesOf(config));
  const membership = { mesh: office.id, credential, contacts: [] };

  // The code is saved first, so that a power cut can't leave a new office without its setup link.
  createSetupCode(config.dataDir);
  writeMembership(config.dataDir, membership);
  log.write("info", "This Pi has created a new office.");
  return membership;
}
