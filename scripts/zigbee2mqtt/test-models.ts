// "npm run tool -- test-zigbee-models": installs Zigbee2MQTT, and runs `check-models.ts` with it.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { installZigbee2mqtt } from "./install.ts";

const CONFIGURATION = {
  homeassistant: { enabled: true },
  advanced: { log_level: "error", log_output: ["console"] },
};

const folder = installZigbee2mqtt();
const data = mkdtempSync(join(tmpdir(), "watercooler-zigbee-models-"));
writeFileSync(join(data, "configuration.yaml"), JSON.stringify(CONFIGURATION));

// The checker imports our drivers, so it needs our Node.js instead of the one for Zigbee2MQTT.
const checker = fileURLToPath(new URL("check-models.ts", import.meta.url));
const { status } = spawnSync(process.execPath, [checker], {
  cwd: folder,
  stdio: "inherit",
  env: { ...process.env, ZIGBEE2MQTT_DATA: data },
});
rmSync(data, { recursive: true, force: true });
process.exit(status ?? 1);
