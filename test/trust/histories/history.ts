// Plays a history with the steps of the real client. Olivia, the owner, removes people through the
// first Pi, which nobody removes: an administrator who wants to can wreck the office anyway.
import assert from "node:assert/strict";
import { mock } from "node:test";
import fc from "fast-check";
import {
  AccessError,
  addAdministrator,
  change,
  changesBy,
  makeLink,
  type Session,
} from "#api/client/access";
import { sendChanges } from "#api/client/changes";
import type { Key } from "#api/client/keys";
import {
  nameOwner,
  previewLeaving,
  removeAdministrator,
  removeLink,
  replaceKey,
  saveSettings,
} from "#api/client/leaving";
import { AHEAD_MS_MAX, type SignedChange } from "#base/change";
import { DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import { Refused } from "#feature/operation";
import { administrator, ownerTable } from "#feature/writers";
import { ONLY } from "#mesh/tables/keys";
import { encodeSigned } from "#mesh/tables/register-write";
import { signHere } from "#office/access/changes";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { codeRevocation, type LeftOut, newJoinCode, removal } from "#trust/members/changes";
import { firstCredential, signPermit } from "#trust/members/credential";
import { decodeJoinCode, seedOf } from "#trust/members/join-code";
import { DOUBT_MS } from "#trust/members/members";
import type { MemberDocument } from "#trust/members/schemas";
import { HistoryOffice, type HistoryPi, keyOf } from "./office.ts";
import {
  codeSubject,
  linkSubject,
  type Moment,
  Promises,
  piSubject,
  type Subject,
  smuggledSubject,
} from "./promises.ts";
import {
  type Deed,
  type Dismissal,
  histories,
  SETTINGS,
  type Step,
  type Trouble,
  type Visit,
} from "./steps.ts";

const NAMES = ["Olivia", "Bea", "Carl"];
const PEOPLE = NAMES.map((_, at) => keyOf(new Uint8Array(32).fill(at + 1)));
const OLIVIA = among(PEOPLE, 0);
const ROOT = keyOf(new Uint8Array(32).fill(8));
const PIS_MAX = 6;
const LINK = { name: "Wall", role: "use", endsMs: null } as const;
const PHONE = "02:00:00:00:00:01";
const AGREE_MS_MAX = 5 * MINUTE_MS;

/** A signed change as the client sends it. */
type Sent = Pick<SignedChange, "key" | "json" | "version"> &
  Readonly<Record<"order" | "salt" | "signature", string>>;

function among<T>(list: readonly T[], pick: number): T {
  return list[pick % list.length] ?? assert.fail("an empty list");
}

/** Plays random histories. Returns how many people they removed, and how many other subjects. */
export async function playHistories(numRuns: number) {
  const counts = { people: 0, subjects: 0 };
  const property = fc.asyncProperty(histories, async (history) => {
    const { people, subjects } = await playHistory(history);
    counts.people += people;
    counts.subjects += subjects;
  });
  await fc.assert(property, { numRuns, unbiased: true, includeErrorInReport: true });
  return counts;
}

/** Throws if a promise is broken. */
export async function playHistory({ seed, steps }: { seed: number; steps: readonly Step[] }) {
  const office = new HistoryOffice(ROOT.id, seed);
  // The client takes these from its computer.
  mock.method(Date, "now", () => Math.floor(office.clock.wallMs()));
  mock.method(crypto, "getRandomValues", ({ length }: Uint8Array) => office.randomBytes(length));
  try {
    const history = await History.begin(office);
    for (const step of steps) await history.play(step);
    return { subjects: history.end(), people: history.promises.dismissed.size };
  } finally {
    mock.reset();
  }
}

class History {
  readonly promises: Promises;
  /** The first is the present owner. */
  private readonly people = [...PEOPLE];
  private readonly links: (Subject & { readonly key: Key })[] = [];
  private readonly codes: (Subject & { readonly key: Key })[] = [];
  /** The hacked Pi overhears all changes, also those that were refused. */
  private readonly overheard: SignedChange[] = [];
  private readonly cuts: (() => void)[] = [];

  private constructor(
    private readonly office: HistoryOffice,
    private readonly home: HistoryPi,
  ) {
    this.promises = new Promises(home);
  }

  /** Three Pis and three administrators. Bea has made a link, and the code of the third Pi. */
  static async begin(office: HistoryOffice): Promise<History> {
    const key = keyOf(office.randomBytes(32));
    const home = await office.add("home", key, firstCredential(ROOT, key.id));
    const history = new History(office, home);
    const [owner, ...others] = PEOPLE.map(({ id }, at) => ({ name: NAMES[at], key: id }));
    await change(home.sessionOf(ROOT), [{ key: "owner", value: owner }]);
    await change(home.sessionOf(OLIVIA), [{ key: "administrators", value: others }]);

    for (const by of [0, 1] as const) {
      for (const type of ["make link", "make code", "join"] as const) {
        await history.act({ type, by, via: 0, pick: by, pauseMs: 0 });
      }
    }
    history.run(3 * SECOND_MS);
    return history;
  }

  async play(step: Step): Promise<void> {
    if ("meanwhile" in step) await this.dismiss(step);
    else if ("host" in step) await this.visit(step).catch(ignoreRefusal);
    else if (step.type === "appoint") await this.appoint(step.person);
    else if ("by" in step) await this.act(step).catch(ignoreRefusal);
    else await this.disturb(step);
    this.run(step.pauseMs);
  }

  /** Heals the network, and checks the promises. Returns the number of removed subjects. */
  end(): number {
    for (const heal of this.cuts) heal();
    this.run(DOUBT_MS + 5 * SECOND_MS);

    // A Pi that has obeyed its own removal stays out, even if that does not count any more.
    const honest = () =>
      this.office.pis.filter(
        (pi) => pi !== this.hacked && this.home.admits(pi) && !pi.context.mesh.isForgotten,
      );
    const agree = () => this.promises.disagreement(honest()) === undefined;
    this.office.world.runUntil(agree, AGREE_MS_MAX, 5 * SECOND_MS);
    this.promises.look();
    return this.promises.check(honest());
  }

  private get hacked(): HistoryPi {
    return this.office.pis[1] ?? this.home;
  }

  private run(spanMs: Millis): void {
    this.promises.look();
    this.office.world.run(spanMs);
    this.promises.look();
  }

  private async act({ type, by, via, pick }: Deed): Promise<void> {
    const pi = among(this.office.pis, via);
    const session = this.sessionAt(pi, by);
    const signer = session.key.id;
    const setting = among(SETTINGS, pick);
    const key = `setting/${setting}`;
    const value = { value: settingValue(setting, this.overheard.length) };
    switch (type) {
      case "set":
        return change(session, [{ key, value }]);
      case "unset":
        return change(session, [{ key }]);
      case "set far ahead": {
        // Only the hacked Pi takes a version that no honest client can beat.
        const aheadMs = pick < 4 ? DAY_MS : 2 * AHEAD_MS_MAX;
        return sendChanges(session.key, ROOT.id, [{ key, value }], {
          post: (path, body) => session.send("POST", path, body as object),
          hash: pi.context.hash,
          randomBytes: (length) => this.office.randomBytes(length),
          wallMs: () => Date.now() + aheadMs,
        });
      }
      case "make link": {
        const made = await makeLink(session, LINK);
        this.links.push({ ...linkSubject(`link ${this.links.length}`, made.id), key: made });
        return this.promises.noteGrant(among(this.links, this.links.length - 1), signer);
      }
      case "make code":
        return this.makeCode(session, pi);
      case "join":
        return this.join(pick, (node, code) => {
          const admitted = pi.context.members.admit(node, signPermit(ROOT.id, code, node, []));
          return admitted.ok ? admitted.value : undefined;
        });
      case "grant again": {
        const subject = among([...this.links, ...this.codes], pick);
        const grant = this.links.includes(subject)
          ? { key: `link/${subject.id}`, value: LINK }
          : { key: `join-code/${subject.id}`, value: { uses: 9, endsMs: Date.now() + DAY_MS } };
        this.promises.noteGrant(subject, signer);
        return change(session, [grant]);
      }
      case "undo removal": {
        if (this.promises.removals.length === 0) return;
        const { key: row } = among(this.promises.removals, pick >> 1);
        const json = this.overheard.find((one) => one.key === row)?.json;
        return change(session, [
          { key: row, value: pick % 2 ? json && JSON.parse(json) : undefined },
        ]);
      }
      case "list herself":
        return change(session, [
          { key: `removed-key/${signer}` },
          { key: "administrators", value: [{ name: "Back", key: signer }] },
        ]);
      default:
        return this.takeAway(type, session, pi, pick);
    }
  }

  private async takeAway(type: Deed["type"], session: Session, pi: HistoryPi, pick: number) {
    const signer = session.key.id;
    const note = (subjects: readonly Subject[]) => {
      const key = this.overheard.at(-1)?.key ?? "";
      const carrier = pi === this.hacked ? undefined : pi;
      this.promises.removals.push({ signer, key, subjects, carrier });
    };
    if (type === "revoke link") {
      const link = among(this.links, pick);
      const phone = signHere(pi.context, link.key, [phoneChange(PHONE, link.name)]);
      for (const one of phone) phoneTable.carry(pi.context, one);
      const before = phoneTable.get(pi.replica, PHONE);

      await removeLink(session, link.id);
      assert.deepEqual(phoneTable.get(pi.replica, PHONE), before);
      return note([link]);
    }

    const members = (await session.send("GET", "/v1/members")) as MemberDocument[];
    const choice = { signer, keep: pick < 6 ? undefined : [] };
    const pisOf = (leaving: readonly { readonly id: string }[]) =>
      this.office.pis.filter(({ id }) => leaving.some((one) => one.id === id)).map(piSubject);
    const keysOf = ({ id }: { readonly id: string }) =>
      this.office.pis
        .filter((one) => one.id === id)
        .flatMap((one) => this.codes.map(({ key }) => smuggledSubject(one, key)));
    const removeEach = async (leftOut: readonly LeftOut[]) => {
      for (const one of leftOut) {
        await change(session, [one.change]);
        note([...pisOf([one]), ...keysOf(one)]);
      }
    };
    if (type === "revoke code") {
      const code = among(this.codes, pick);
      const { changes, leaving, leftOut } = codeRevocation(members, code.id, choice);
      await change(session, changes);
      note([code, ...pisOf(leaving.filter((one) => one.code === code.id))]);
      return removeEach(leftOut);
    }

    const old = members.find(({ id }) => id === among(this.office.pis.slice(1), pick).id);
    if (old === undefined) return;
    const { changes, leaving, leftOut } = removal(members, old.id, choice);
    await change(session, changes);
    const atOnce = leaving.filter(({ code, chain }) => code === old.code || chain.includes(old.id));
    note([...pisOf([old, ...atOnce]), ...keysOf(old)]);
    await removeEach(leftOut);
  }

  private async makeCode(session: Session, pi: HistoryPi): Promise<void> {
    const terms = { office: ROOT.id, uses: 2, endsMs: Date.now() + DAY_MS };
    const made = newJoinCode(terms, this.office.randomBytes(16));
    await change(session, [made.change]);

    const decoded = decodeJoinCode(made.code);
    assert.ok(decoded.ok);
    const key = keyOf(seedOf(decoded.value));
    const code = { ...codeSubject(`code ${this.codes.length}`, key, pi), key };
    this.codes.push(code);
    this.promises.noteGrant(code, session.key.id);
  }

  private async join(
    pick: number,
    admit: (node: Key["id"], code: Key) => Uint8Array | undefined,
  ): Promise<void> {
    const { office } = this;
    if (office.pis.length === PIS_MAX) return;

    const key = keyOf(office.randomBytes(32));
    const name = `pi-${office.pis.length}`;
    const credential = admit(key.id, among(this.codes, pick).key);
    if (credential !== undefined) await office.add(name, key, credential);
  }

  private async disturb({ type, pick }: Trouble): Promise<void> {
    const { hacked, office } = this;
    const pi = among(office.pis, pick);
    switch (type) {
      case "replay":
        return this.plant(among(this.overheard.toReversed(), pick));
      case "withdraw": {
        const keys = [...(hacked.replica.state(hacked.id)?.held.keys() ?? [])];
        for (const key of keys.filter((one) => tables.registerOf(one))) {
          hacked.context.mesh.write(key, undefined, "durable");
        }
        return;
      }
      case "withhold":
        hacked.isWithholding = !hacked.isWithholding;
        return;
      case "smuggle":
        return this.join(pick, (node, code) => hacked.smuggle(node, code));
      case "cut": {
        // Half of the cuts leave a way through the hacked Pi.
        const others = office.pis.filter((one) => one !== pi && (pick < 15 || one !== hacked));
        const { network } = office.world;
        for (const { name } of others) {
          this.cuts.push(network.block(pi.name, name), network.block(name, pi.name));
        }
        return;
      }
      case "heal":
        for (const heal of this.cuts.splice(0)) heal();
        return;
      case "restart":
        // A Pi has a withdrawn change only in its memory, until it has made a copy.
        this.run(SECOND_MS);
        return pi.restart();
    }
  }

  private async visit({ type, host }: Visit): Promise<void> {
    const { promises, home } = this;
    const session = this.sessionAt(home, host);
    const mac = `02:00:00:00:01:${(16 + promises.phones.length).toString(16)}`;
    const person = `Guest ${promises.phones.length}`;

    if (type === "link expires") {
      const link = await makeLink(session, { ...LINK, endsMs: Date.now() + SECOND_MS });
      for (const one of signHere(home.context, link, [phoneChange(mac, person)])) {
        assert.ok(phoneTable.carry(home.context, one).ok);
      }
      promises.expired.push(linkSubject(`the link of ${person}`, link.id));
    } else {
      const visitors = (value: string) => [{ key: "setting/access.visitors", value: { value } }];
      const register = () => phoneTable.setAsVisitor(home.context, mac, { person }).ok;
      await change(session, visitors("use"));
      assert.ok(register());
      await saveSettings(session, visitors("view"), {}, () => {}).catch((error) =>
        assert.fail(`${error}`),
      );
      assert.ok(!register());
    }
    promises.phones.push(mac);
  }

  private async dismiss({
    type,
    person,
    keepsLink,
    writesVia,
    meanwhile,
  }: Dismissal): Promise<void> {
    const { promises, home } = this;
    const { id } = among(this.people, person);
    if (promises.dismissed.has(id)) return;

    const events = [...meanwhile];
    const heir = keyOf(this.office.randomBytes(32));
    const direct = person === 0 ? home.sessionOf(ROOT) : this.sessionAt(home, 0);
    let moment: Moment | undefined;
    const send: Session["send"] = async (method, path, body) => {
      const event = events.shift();
      if (event !== undefined) await this.play(event);
      if (writesVia !== null) {
        const pick = this.overheard.length;
        await this.play({ type: "set", by: person, via: writesVia, pick, pauseMs: 300 });
      }

      const answer = await direct.send(method, path, body);
      if (path === "/v1/changes/hold") moment ??= promises.now();
      const isNews = !promises.dismissed.has(id) && !administrator(home.replica, id);
      if (isNews) promises.noteDismissal(id, moment ?? assert.fail("nothing was held back"));
      return answer;
    };
    const remove = async () => {
      moment = undefined;
      const session = { ...direct, send };
      if (type === "new password") {
        const name = ownerTable.get(home.replica, ONLY)?.name ?? "";
        return person === 0
          ? nameOwner(session, home.sessionOf(heir), name)
          : replaceKey(session, id, heir);
      }

      const preview = await previewLeaving(session, id);
      const keep = keepsLink ? preview.links.slice(0, 1).map(({ key }) => key) : [];
      for (const link of this.links.filter((one) => keep.includes(one.id))) {
        promises.noteGrant(link, session.key.id);
      }
      if (person !== 0) return removeAdministrator(session, preview, keep);
      return nameOwner(session, home.sessionOf(heir), heir.id.slice(-12), { ...preview, keep });
    };
    // Only a restart of her own Pi may make the owner start again.
    const { transport } = home;
    await remove().catch(async (error) => {
      if (home.transport === transport) throw error;
      events.length = 0;
      if (!promises.dismissed.has(id)) await remove();
    });
    assert.ok(promises.dismissed.has(id));
    if (person === 0 || type === "new password") this.people[person] = heir;
    if (type === "new password") {
      const hers = await changesBy(home.sessionOf(heir), heir.id);
      promises.noteNewKey(id, heir.id, (one) => hers.some(({ key }) => key.endsWith(one.id)));
    }
    promises.checkSettings();
  }

  private async appoint(person: number): Promise<void> {
    const { id } = among(this.people, person);
    if (!this.promises.dismissed.has(id)) return;

    await addAdministrator(this.sessionAt(this.home, 0), { name: among(NAMES, person), key: id });
    this.promises.noteReturn(id);
  }

  /** The hacked Pi answers everybody, and stores all changes unchecked. */
  private sessionAt(pi: HistoryPi, person: number): Session {
    const key = among(this.people, person);
    const isHacked = pi === this.hacked && pi !== this.home;
    const session = pi.sessionOf(isHacked ? ROOT : key);
    const send: Session["send"] = async (method, path, body) => {
      if (method === "GET" || path !== "/v1/changes") return session.send(method, path, body);

      const changes = (body as { changes: Sent[] }).changes.map((one) => {
        const shown = `${one.json ?? "deleted"} of ${NAMES[person]}`;
        const isTooFarAhead = one.version > Date.now() + AHEAD_MS_MAX;
        this.promises.noteWrite(one.salt, { signer: key.id, shown, isTooFarAhead });
        const bytes = (text: string) => new Uint8Array(Buffer.from(text, "base64url"));
        const { order, salt, signature } = one;
        const signed = { order: bytes(order), salt: bytes(salt), signature: bytes(signature) };
        return { ...one, ...signed, signer: key.id };
      });
      this.overheard.push(...changes);
      if (!isHacked) return session.send(method, path, body);
      for (const one of changes) this.plant(one);
      return undefined;
    };
    return { ...session, key, send };
  }

  private plant(signed: SignedChange): void {
    this.hacked.context.mesh.write(signed.key, encodeSigned(signed), "durable");
  }
}

function settingValue(setting: (typeof SETTINGS)[number], count: number): string {
  if (setting === "access.visitors") return among(["use", "view", "none"], count);
  return setting === "mqtt.url" ? `mqtt://broker-${count}` : `${10 + count}min`;
}

/** The client throws a plain error if a Pi asks for a version that is too far ahead. */
function ignoreRefusal(error: unknown): void {
  const isRefusal = error instanceof Refused || error instanceof AccessError;
  if (!isRefusal && Object(error).constructor !== Error) throw error;
}
