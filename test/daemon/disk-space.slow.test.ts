import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import test from "node:test";
import { mountsMissing } from "../mesh/store/store-own-mounts.ts";

test("a disk that is nearly full is reported before it is full", { skip: mountsMissing() }, () => {
  const module = new URL("../../src/daemon/disk-space.ts", import.meta.url).href;
  const print = `import("${module}").then((it) => console.log(it.diskFaults("/mnt")[0]?.type ?? "none"))`;
  const faultAfterFilling = (size: string) => {
    const fill = `mount -t tmpfs -o size=100m none /mnt && head -c ${size} /dev/zero >/mnt/file`;
    const script = `${fill} && "${process.execPath}" -e '${print}'`;
    return spawnSync("unshare", ["-m", "sh", "-c", script], { encoding: "utf8" }).stdout.trim();
  };
  assert.deepEqual([faultAfterFilling("80M"), faultAfterFilling("97M")], ["none", "disk-low"]);
});
