import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { tables } from "#daemon/features";
import { KeyListeners } from "#mesh/protocol/replica/key-listeners";

const name = fc.oneof(fc.constantFrom(...tables.all.map((table) => table.name)), fc.string());
const rest = fc.constantFrom("", "/", "/lab", "/rules.stuffy", "/access.visitors", "/a/b");
const key = fc.tuple(name, rest).map((parts) => parts.join(""));

test("a listener hears exactly the keys that change its table, also if it comes late", async () => {
  await fc.assert(
    fc.property(fc.array(key, { minLength: 1 }), (keys) => {
      const listeners = new KeyListeners();
      for (const one of keys) listeners.notify(one);
      const heard: string[] = [];
      for (const table of tables.all) {
        listeners.add([table], (one) => heard.push(`${table.name} ${one}`));
      }

      for (const one of keys) listeners.notify(one);
      const expected = keys.flatMap((one) =>
        tables.all.filter((table) => table.isChangedBy(one)).map(({ name }) => `${name} ${one}`),
      );
      assert.deepEqual(heard, expected);
    }),
    { numRuns: 300 },
  );
});
