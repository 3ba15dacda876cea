// The ways to leave, and the removal of Dora, who resists, in an office with real signatures.
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { change, makeLink, type Session } from "#api/client/access";
import { signChange } from "#api/client/changes";
import { roomDeletion } from "#api/client/edits";
import { type Key, newKey } from "#api/client/keys";
import {
  nameOwner,
  previewLeaving,
  removeAdministrator,
  removeLink,
  replaceKey,
  saveSettings,
} from "#api/client/leaving";
import { deletesLink, fetchContactWarning } from "#api/client/out-of-contact";
import { linkRevocation } from "#base/change";
import { administrator, linkTable, listedAdministrators } from "#feature/writers";
import { SHARES } from "#mesh/protocol/replica/origin-limits";
import { encodeSigned } from "#mesh/tables/register-write";
import { signHere } from "#office/access/changes";
import { HOLD_MS } from "#office/access/holds";
import { REPORTED_MS } from "#office/access/lost-changes";
import type { LogDocument } from "#office/access/schemas";
import { SWEEP_MS } from "#office/access/stored-shares";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { thermostatTable } from "#office/rooms/targets/tables";
import { settingsTable } from "#office/settings/tables";
import { modeChange } from "#office/thermostats/changes";
import { officeKey } from "#trust/keys/office-key";
import { endingChange, newJoinCode } from "#trust/members/changes";
import { endingWith, keeps, STAYING_MAX } from "#trust/members/ending";
import { joinCodeTable, removedPis, revokedCodes } from "#trust/members/tables";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const recovery = newKey();
const olivia = newKey();
const dora = newKey();
const cleo = newKey();
const VISITORS = "setting/access.visitors";
const SECRET = "calendar/lab";
const FEED = "https://calendar.example/lab.ics";
const TARGET = "target/lab/temperature";
const PHONE = "02:00:00:00:00:01";
const HEATER = {
  platform: "relay",
  name: "heater",
  kind: "heating",
  pin: 17,
  shortest_pause: "0s",
};
const SPREAD_MS = 1_000;

const visitors = (value: string) => ({ key: VISITORS, value: { value } });
const target = (value: number) => ({ key: TARGET, value: { value, before: null } });
const link = (name: string) => ({ name, role: "use", endsMs: null }) as const;
const newCode = () =>
  newJoinCode(
    { office: recovery.id, uses: 9, endsMs: 2 ** 42 },
    crypto.getRandomValues(new Uint8Array(16)),
  );

function sessionOf(key: Key, pi: MemoryPi, members: readonly object[] = []): Session {
  const send: Session["send"] = async (method, path, body) =>
    path === "/v1/members"
      ? members
      : pi.call(`${method} ${path}`, body && JSON.parse(JSON.stringify(body)), { key: key.id });
  return { office: recovery.id, key, send };
}

/** Runs `step` before each request that comes after the Pi was told to hold somebody back. */
function disturbed(session: Session, step: (path: string) => Promise<unknown>): Session {
  let isHeld = false;
  const send: Session["send"] = async (method, path, body) => {
    if (isHeld) await step(path);
    isHeld ||= path === "/v1/changes/hold";
    return session.send(method, path, body);
  };
  return { ...session, send };
}

async function setUp(context: TestContext) {
  const key = officeKey(recovery.id);
  const office = new MemoryOffice(context, { people: { signatures: key, hash: key.hash } });
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await change(sessionOf(recovery, lab), [
    { key: "owner", value: { name: "Olivia", key: olivia.id } },
  ]);
  const list = [
    { name: "Dora", key: dora.id },
    { name: "Cleo", key: cleo.id },
  ];
  await change(sessionOf(olivia, lab), [{ key: "administrators", value: list }]);
  await office.run(3_000);

  /** The value on which both Pis agree. */
  const agreed = (entryKey: string) => {
    const [first, second] = [lab, hall].map(
      ({ context: { mesh, replica } }) =>
        mesh.tables.registerOf(entryKey)?.winner(replica, entryKey)?.value,
    );
    assert.deepEqual(first, second, entryKey);
    return first;
  };
  const remove = async (session = sessionOf(olivia, lab), keep: readonly string[] = []) => {
    await office.run(SPREAD_MS);
    const left = await removeAdministrator(session, await previewLeaving(session, dora.id), keep);
    await office.run(SPREAD_MS);
    assert.equal(administrator(hall.context.replica, dora.id), undefined);
    return left;
  };
  return { office, lab, hall, agreed, remove };
}

/** Stands for many settings, and saves their signatures. */
function fill({ context: { mesh, replica, self } }: MemoryPi, share: number): void {
  for (let at = 0; (replica.state(self)?.filled ?? 1) < share; at++) {
    assert.ok(mesh.write(`filler/${at}`, new Uint8Array(2_000), "durable").ok);
  }
}

const linksOf = ({ context }: MemoryPi) =>
  linkTable
    .rows(context.replica)
    .map(({ value, who }) => `${value.name} by ${who}`)
    .sort();

type Scene = Awaited<ReturnType<typeof setUp>> & { readonly staff: Key };

interface Way {
  /** She makes the link "Staff", a join code and a secret. */
  readonly maker: Key;
  readonly ends: readonly ("password" | "link" | "code" | "visitors")[];
  leave(scene: Scene): Promise<unknown>;
}

const LINK_MS = 60_000;
const asOwner = (pi: MemoryPi, name: string, key = newKey()) =>
  nameOwner(sessionOf(recovery, pi), sessionOf(key, pi), name);

const WAYS: Readonly<Record<string, Way>> = {
  "a link is revoked while it is in use": {
    maker: dora,
    ends: ["link"],
    leave({ lab, staff }) {
      const resist = () => assert.rejects(change(sessionOf(staff, lab), [target(28)]));
      return removeLink(disturbed(sessionOf(cleo, lab), resist), staff.id);
    },
  },
  "a link expires": { maker: dora, ends: ["link"], leave: ({ office }) => office.run(LINK_MS) },
  "an administrator is removed": {
    maker: dora,
    ends: ["password", "link", "code"],
    leave: ({ remove }) => remove(),
  },
  "a new person becomes the owner": {
    maker: olivia,
    ends: ["password", "link", "code"],
    leave: ({ hall }) => asOwner(hall, "Ana"),
  },
  "an administrator becomes the owner": {
    maker: olivia,
    ends: ["password", "link", "code"],
    leave: ({ lab }) => asOwner(lab, "Cleo", cleo),
  },
  "the owner gets a new password": {
    maker: olivia,
    ends: ["password"],
    leave: ({ hall }) => asOwner(hall, "Olivia"),
  },
  "an administrator gets a new password": {
    maker: dora,
    ends: ["password"],
    leave: ({ hall }) => replaceKey(sessionOf(olivia, hall), dora.id, newKey()),
  },
  "visitors lose their rights": {
    maker: dora,
    ends: ["visitors"],
    leave: ({ hall }) => saveSettings(sessionOf(cleo, hall), [visitors("view")], {}, () => {}),
  },
};

for (const [title, { maker, ends, leave }] of Object.entries(WAYS)) {
  test(`${title}: the values stay, the access ends, and the log has the names`, async (context) => {
    const scene = await setUp(context);
    const { office, lab, hall, agreed } = scene;
    const hers = sessionOf(maker, hall);
    const endsMs = Math.round(hall.context.clock.wallMs()) + LINK_MS;
    const staff = await makeLink(hers, { ...link("Staff"), endsMs });
    const code = newCode();
    const secret = { key: SECRET, value: FEED };
    const off = modeChange("lab", "off");
    const phone = phoneChange(PHONE, "Rui");
    const inHall = { ...target(23), key: "target/hall/temperature" };
    const visit = (pi: MemoryPi) =>
      pi.call("PUT /v1/targets/hall/temperature", { value: 23 }, { ip: "10.0.0.7" });
    await change(sessionOf(cleo, lab), [modeChange("lab", "heat")]);
    await office.run(SPREAD_MS);
    const heater = {
      key: "device/heater",
      value: { ...HEATER, pi: lab.context.self, room: "lab" },
    };
    await change(hers, [code.change, secret, heater]);
    await change(sessionOf(staff, hall), [target(19), off]);
    register(hall, staff);
    await visit(hall);
    await office.run(SPREAD_MS);
    const values = () => [secret, target(19), off, phone, inHall].map(({ key }) => agreed(key));
    const before = values();
    assert.ok(!before.includes(undefined));

    // The heater has a shortest run, so even a moment of "heat" would be seen.
    lab.measure(15);
    await leave({ ...scene, staff });
    await office.run(SPREAD_MS);
    assert.equal(lab.device("heater").state, "off");
    assert.deepEqual(values(), before);

    const works = (step: Promise<unknown>) =>
      step.then(
        () => true,
        () => false,
      );
    for (const pi of [lab, hall]) {
      const log = await pi.call<LogDocument[]>("GET /v1/log", undefined, { key: cleo.id });
      const authors = [SECRET, TARGET].map((key) => log.findLast((row) => row.key === key)?.who);
      assert.deepEqual(authors, [maker === dora ? "Dora" : "Olivia", "Staff"]);
      assert.deepEqual(await lostKeys(pi), []);

      const { replica } = pi.context;
      const access = {
        password: await works(change(sessionOf(maker, pi), [off])),
        link: await works(change(sessionOf(staff, pi), [off])),
        code: joinCodeTable.get(replica, code.key) && !revokedCodes(replica).has(code.key),
        visitors: await works(visit(pi)),
      };
      const ended = Object.entries(access).flatMap(([name, isLeft]) => (isLeft ? [] : name));
      assert.deepEqual(ended, ends);
    }

    await change(sessionOf(cleo, lab), [modeChange("lab", "heat")]);
    await office.run(SPREAD_MS);
    assert.equal(lab.device("heater").state, "on", "only the mode has kept it off");
  });
}

async function lostKeys(pi: MemoryPi): Promise<string[]> {
  const log = await pi.call<LogDocument[]>("GET /v1/log", undefined, { key: cleo.id });
  return log.flatMap(({ key, is_lost }) => (is_lost ? key : [])).sort();
}

/** Registers Rui's phone with a link. */
function register({ context }: MemoryPi, by: Key): void {
  for (const one of signHere(context, by, [phoneChange(PHONE, "Rui")])) {
    assert.ok(phoneTable.carry(context, one).ok);
  }
}

test("the phones of a room's link stay when the room is deleted", async (context) => {
  const { lab } = await setUp(context);
  const session = sessionOf(dora, lab);
  await change(session, [{ key: "room/attic", value: { name: "Attic" } }]);
  register(lab, await makeLink(session, { ...link("Attic"), room: "attic" }));

  await change(session, (await roomDeletion(session, "attic")).changes);
  assert.deepEqual([linksOf(lab), phoneTable.get(lab.context.replica, PHONE)?.person], [[], "Rui"]);
});

for (const setter of [olivia, dora]) {
  const whose = setter === dora ? "her own" : "the owner's";
  test(`somebody who keeps writing through any Pi can't undo ${whose} settings`, async (context) => {
    const { office, lab, hall, agreed, remove } = await setUp(context);
    await change(sessionOf(setter, hall), [visitors("none"), { key: SECRET, value: FEED }]);
    const late = [visitors("use"), { key: SECRET, value: `${FEED}?late` }];
    const resist = async (path: string) => {
      if (path !== "/v1/changes/order" && path !== "/v1/changes/again") return;
      await assert.rejects(change(sessionOf(dora, lab), late));
      await change(sessionOf(dora, hall), late).catch(() => {});
      await office.run(SPREAD_MS);
    };
    await remove(disturbed(sessionOf(olivia, lab), resist));
    assert.deepEqual([agreed(VISITORS), agreed(SECRET)], [{ value: "none" }, FEED]);
  });
}

test("a visitor's target stays, although she replaces it during her removal", async (context) => {
  const { office, lab, hall, agreed, remove } = await setUp(context);
  await hall.call("POST /v1/changes", { changes: [target(17)] }, { ip: "10.0.0.7" });
  const resist = async () => {
    await change(sessionOf(dora, hall), [target(28)]).catch(() => {});
    await office.run(100);
  };
  await remove(disturbed(sessionOf(olivia, lab), resist));
  assert.deepEqual(agreed(TARGET), target(17).value);
});

test("a version that nothing can beat does not bring back the default", async (context) => {
  const { lab, agreed, remove } = await setUp(context);
  const { order } = settingsTable.nextOrder(lab.context, VISITORS);
  const randomBytes = (length: number) => new Uint8Array(length);
  const ports = { hash: lab.context.hash, randomBytes, wallMs: () => 2 ** 52 };
  const hers = signChange(dora, recovery.id, { ...visitors("none"), after: 0, order }, ports);
  lab.context.mesh.write(VISITORS, encodeSigned(hers), "durable");
  await remove();
  assert.deepEqual(agreed(VISITORS), { value: "none" });
});

test("her links and codes end, and what they did stays", async (context) => {
  const { office, lab, hall, agreed } = await setUp(context);
  const hers = sessionOf(dora, hall);
  const rui = await makeLink(hers, link("Rui"));
  const wall = await makeLink(hers, link("Wall"));
  const altered = await makeLink(hers, { ...link("Altered"), role: "view" });
  const used = newCode();
  const unused = newCode();
  const late = newCode();
  const owners = { key: `link/${olivia.id}`, value: link("Trap") };
  await change(hers, [used.change, unused.change, owners, { key: SECRET, value: FEED }]);
  await change(sessionOf(rui, hall), [target(19)]);
  await office.run(SPREAD_MS);

  const joined = { id: newKey().id, name: "attic-pi", code: used.key, chain: [] };
  const session = sessionOf(olivia, lab, [joined]);
  const shown = await previewLeaving(session, dora.id);
  assert.deepEqual(
    [shown.links.length, shown.pis[0]?.name, shown.secrets],
    [4, "attic-pi", [SECRET]],
  );
  await makeLink(hers, link("Late"));
  await change(hers, [late.change, { key: `link/${altered.id}`, value: link("Altered") }]);
  await office.run(SPREAD_MS);

  const resist = async (path: string) => {
    if (path !== "/v1/changes/again") return;
    await makeLink(hers, link("Later"));
    await change(sessionOf(rui, hall), [target(28)]);
    await office.run(SPREAD_MS);
  };
  await removeAdministrator(disturbed(session, resist), shown, [wall.id, altered.id]);
  await office.run(SPREAD_MS);

  const { replica } = hall.context;
  assert.deepEqual(linksOf(hall), ["Wall by Olivia"]);
  assert.deepEqual(agreed(TARGET), target(19).value);
  assert.deepEqual(
    joinCodeTable.rows(replica).map(({ key }) => key),
    [used.key],
  );
  const stays = [used, unused, late].map(({ key }) =>
    revokedCodes(replica)
      .get(key)
      ?.every((ending) => keeps(ending, joined.id)),
  );
  assert.deepEqual(stays, [true, false, false]);
});

test("after a restart of the Pi, the removal is refused, and can be repeated", async (context) => {
  const { lab, agreed, remove } = await setUp(context);
  await change(sessionOf(dora, lab), [visitors("none")]);
  const restart = async (path: string) => {
    if (path !== "/v1/changes/order") return;
    lab.kill();
    await lab.start();
    await change(sessionOf(dora, lab), [visitors("view")]);
  };
  await assert.rejects(remove(disturbed(sessionOf(olivia, lab), restart)), { status: 409 });
  await remove();
  assert.deepEqual(agreed(VISITORS), { value: "view" });
});

test("only the owner holds somebody back, and if she gives up, all Pis agree again", async (context) => {
  const { office, lab, hall, agreed } = await setUp(context);
  const hold = (by: Key) =>
    sessionOf(by, lab).send("POST", "/v1/changes/hold", { signers: [dora.id] });
  await change(sessionOf(cleo, lab), [{ key: `link/${dora.id}`, value: link("Trap") }]);
  await assert.rejects(hold(cleo), { status: 403 });
  await hold(olivia);
  await change(sessionOf(dora, hall), [visitors("none")]);
  await office.run(SPREAD_MS);
  assert.equal(settingsTable.get(lab.context.replica, "access.visitors"), undefined);

  await office.run(HOLD_MS);
  assert.deepEqual(agreed(VISITORS), { value: "none" });
});

test("new passwords end nothing, and her links still end when she leaves", async (context) => {
  const { office, lab, hall, agreed } = await setUp(context);
  const revoked = await makeLink(sessionOf(cleo, lab), link("Revoked"));
  await removeLink(sessionOf(dora, lab), revoked.id);
  await makeLink(sessionOf(dora, lab), link("Rui"));
  await change(sessionOf(dora, lab), [visitors("none")]);

  const doraNew = newKey();
  const oliviaNew = newKey();
  await replaceKey(sessionOf(olivia, lab), dora.id, doraNew);
  const owner = sessionOf(oliviaNew, lab);
  await nameOwner(sessionOf(recovery, lab), owner, "Olivia");
  await office.run(SPREAD_MS);
  assert.deepEqual([linksOf(hall), agreed(VISITORS)], [["Rui by Dora"], { value: "none" }]);

  await removeAdministrator(owner, await previewLeaving(owner, doraNew.id));
  assert.deepEqual(linksOf(lab), []);
});

/** Makes sessions whose connection breaks after they have stored `writes` requests in all. */
function breakingAfter(writes: number, pi: MemoryPi): (key: Key) => Session {
  let left = writes;
  return (key) => {
    const session = sessionOf(key, pi);
    const send: Session["send"] = async (method, path, body) => {
      if (left === 0) throw new Error("no connection");
      if (body && "signer" in body) left--;
      return session.send(method, path, body);
    };
    return { ...session, send };
  };
}

const keyOfDora = ({ context }: MemoryPi) =>
  listedAdministrators(context.replica).find(({ name }) => name === "Dora")?.key ?? "";

const RESETS = [
  {
    name: "Dora",
    maker: dora,
    reset: (as: (key: Key) => Session, pi: MemoryPi) =>
      replaceKey(as(olivia), keyOfDora(pi), newKey()),
    async leave(pi: MemoryPi) {
      const session = sessionOf(olivia, pi);
      await removeAdministrator(session, await previewLeaving(session, keyOfDora(pi)));
      assert.equal(keyOfDora(pi), "");
    },
  },
  {
    name: "Olivia",
    maker: olivia,
    reset: (as: (key: Key) => Session) => nameOwner(as(recovery), as(newKey()), "Olivia"),
    leave: (pi: MemoryPi) => asOwner(pi, "Ana"),
  },
];

for (const { name, maker, reset, leave } of RESETS) {
  for (const then of ["repeated", "given up"]) {
    test(`${name}'s links and codes end with her, wherever a new password broke off and was ${then}`, async (context) => {
      // The fourth write is the last one.
      for (const writes of [1, 2, 3]) {
        const { office, lab, hall, agreed } = await setUp(context);
        const code = newCode();
        const rui = await makeLink(sessionOf(maker, lab), link("Rui"));
        await change(sessionOf(maker, lab), [code.change, visitors("none")]);
        await change(sessionOf(rui, lab), [target(19)]);

        await assert.rejects(reset(breakingAfter(writes, lab), lab), /no connection/);
        assert.equal(linksOf(lab).length, 1);
        if (then === "repeated") {
          await reset((key) => sessionOf(key, lab), lab);
          assert.deepEqual(linksOf(lab), [`Rui by ${name}`]);
          assert.equal(listedAdministrators(lab.context.replica).length, 2);
        }

        await leave(lab);
        await office.run(SPREAD_MS);
        assert.deepEqual(linksOf(hall), []);
        assert.ok(revokedCodes(hall.context.replica).has(code.key));
        assert.deepEqual([agreed(VISITORS), agreed(TARGET)], [{ value: "none" }, target(19).value]);
      }
    });
  }
}

test("a Pi that is cut off is named, her off stays, and her other changes are reported", async (context) => {
  const { office, lab, hall, agreed } = await setUp(context);
  const session = sessionOf(olivia, lab);
  const off = modeChange("lab", "off");
  const heater = { key: "device/heater", value: { ...HEATER, pi: hall.context.self, room: "lab" } };
  await change(session, [visitors("none"), heater, target(23), modeChange("lab", "heat")]);
  await change(sessionOf(dora, hall), [linkRevocation(newKey().id, dora.id)]);
  await office.run(SPREAD_MS);
  assert.equal(await fetchContactWarning(session, "en"), "");

  const heal = office.cut([lab], [hall]);
  const revocation = linkRevocation(newKey().id, dora.id);
  await change(sessionOf(dora, hall), [target(16), off, revocation]);
  hall.kill();
  await hall.start();
  await office.run(60_000);
  assert.match(await fetchContactWarning(session, "en"), /out of contact: hall-pi\. .*heater/);
  assert.match(await fetchContactWarning(session, "pt"), /sem contacto: hall-pi\./);

  await removeAdministrator(session, await previewLeaving(session, dora.id));
  heal();
  await office.run(5 * SWEEP_MS);
  hall.kill();
  await hall.start();
  lab.measure(15);
  await office.run(15_000);
  assert.equal(await fetchContactWarning(session, "en"), "");
  assert.deepEqual([agreed(TARGET), agreed(off.key)], [target(23).value, "off"]);
  assert.equal(hall.device("heater").state, "off");

  const reported = () => hall.context.faults().find(({ type }) => type === "changes-lost")?.figures;
  assert.deepEqual([await lostKeys(lab), reported()], [[revocation.key, TARGET], { count: 2 }]);
  const smuggled = { ...sessionOf(cleo, hall), key: dora };
  await assert.rejects(change(smuggled, [off]), { status: 403 });

  await change(session, [target(20), modeChange("lab", "heat")]);
  await office.run(SPREAD_MS);
  assert.deepEqual([hall.device("heater").state, reported()], ["on", { count: 1 }]);
  hall.host.parts.clock.step(REPORTED_MS);
  assert.equal(reported(), undefined);
});

test("deleting a link needs that warning too", () => {
  const changes = [{ key: "link/rui" }, { key: "link/rui", value: link("Rui") }, { key: VISITORS }];
  assert.deepEqual(
    changes.map((one) => deletesLink([one])),
    [true, false, false],
  );
});

test("a visitor's off stays, although it comes while the administrator reads the list", async (context) => {
  const { office, lab, agreed } = await setUp(context);
  const set = (mode: "heat" | "off") =>
    thermostatTable.setAsVisitor(lab.context, { room: "lab", field: "mode" }, mode);
  const shown: unknown[] = [];
  set("heat");

  await saveSettings(sessionOf(cleo, lab), [visitors("view")], {}, (values) => {
    shown.push(...values.map(({ value }) => value));
    set("off");
  });
  await office.run(SPREAD_MS);
  assert.deepEqual([shown, agreed("thermostat/lab/mode")], [["heat", "off"], "off"]);
  assert.equal(set("off").ok, false);
});

test("an office closes with more phones than one request can hold", async (context) => {
  const { lab } = await setUp(context);
  for (let at = 16; at < 256; at++) {
    const mac = `02:00:00:00:00:${at.toString(16)}`;
    assert.ok(phoneTable.setAsVisitor(lab.context, mac, { person: `Person ${at}` }).ok);
  }
  const session = sessionOf(cleo, lab);
  const send: Session["send"] = (method, path, body) => {
    assert.ok(JSON.stringify(body ?? "").length < 64 * 1024);
    return session.send(method, path, body);
  };

  await saveSettings({ ...session, send }, [visitors("none")], {}, () => {});
  assert.equal(phoneTable.rows(lab.context.replica).length, 240);
});

test("what her links set stays when the Pis free the rows of former keys", async (context) => {
  const { office, lab, hall, agreed, remove } = await setUp(context);
  const hers = sessionOf(dora, hall);
  const rui = await makeLink(hers, link("Rui"));
  const eva = await makeLink(hers, link("Eva"));
  const inHall = { ...target(23), key: "target/hall/temperature" };
  await change(hers, [visitors("none")]);
  await change(sessionOf(rui, hall), [target(19)]);
  await change(sessionOf(eva, hall), [inHall]);
  await remove(sessionOf(olivia, lab), [eva.id]);
  await office.run(3 * SWEEP_MS);

  assert.deepEqual(
    [agreed(TARGET), agreed(inHall.key), agreed(VISITORS), linksOf(hall)],
    [target(19).value, inHall.value, { value: "none" }, ["Eva by Olivia"]],
  );
  const { replica, self } = hall.context;
  const isCarried = (key: string) => replica.get(self, key)?.entry.value !== undefined;
  assert.deepEqual([TARGET, VISITORS, inHall.key].map(isCarried), [false, false, true]);
});

test("her removals can't fill a Pi against the owner, and leave with her", async (context) => {
  const { office, lab, remove } = await setUp(context);
  const { replica } = lab.context;
  fill(lab, SHARES.set - 0.01);
  const long = endingWith(Array.from({ length: STAYING_MAX }, (_, at) => `pi-${at}`));
  const junk = [
    () => endingChange("revoked-code", newKey().id, dora.id, long),
    () => linkRevocation(newKey().id, dora.id),
  ];
  for (const next of junk) {
    const flood = async () => {
      for (;;) await change(sessionOf(dora, lab), [next()]);
    };
    await assert.rejects(flood, { status: 507 });
  }

  const stolen = newKey().id;
  await change(sessionOf(olivia, lab), [endingChange("removed-pi", stolen, olivia.id)]);
  assert.ok(removedPis(replica).has(stolen));
  const { lost } = await remove();
  assert.ok(lost.length > 0);

  await office.run(3 * SWEEP_MS);
  await change(sessionOf(cleo, lab), [endingChange("removed-pi", newKey().id, cleo.id, long)]);
});

test("a full Pi refuses her new password, also twice, rather than lose her settings", async (context) => {
  const { office, lab, hall, agreed } = await setUp(context);
  await change(sessionOf(dora, hall), [{ key: SECRET, value: `${FEED}?${"x".repeat(1_500)}` }]);
  await office.run(SPREAD_MS);
  fill(lab, SHARES.set - 0.001);
  while (lab.context.mesh.write(`filler/${newKey().id}`, new Uint8Array(200), "durable").ok);

  const replace = (pi: MemoryPi) => replaceKey(sessionOf(olivia, pi), dora.id, newKey());
  await assert.rejects(replace(lab), /no room/);
  // Any entry for this key makes the Pi judge it again.
  lab.context.replica.notifyKey(SECRET);
  await assert.rejects(replace(lab), /no room/);
  await replace(hall);
  await office.run(SPREAD_MS);
  assert.notEqual(agreed(SECRET), undefined);
});

test("she can't make the owner revoke the code of the first Pi", async (context) => {
  const { lab, hall, remove } = await setUp(context);
  await change(sessionOf(dora, hall), [{ ...newCode().change, key: `join-code/${recovery.id}` }]);
  await remove();
  assert.equal(revokedCodes(lab.context.replica).has(recovery.id), false);
});
