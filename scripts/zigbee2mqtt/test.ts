// "npm run tool -- test-zigbee2mqtt": installs Zigbee2MQTT, then runs the tests in
// test/system/zigbee2mqtt. The first run downloads it; later runs use the cache.
import { spawnSync } from "node:child_process";
import { suiteArgs } from "../testing/test-args.ts";
import { installZigbee2mqtt } from "./install.ts";

const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
const env = { ...process.env, PATH, ZIGBEE2MQTT_FOLDER: installZigbee2mqtt() };

// Zigbee2MQTT looks for firmware on the internet. In a network namespace it has only loopback.
const isolated = ["--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
const command = [process.execPath, ...suiteArgs("zigbee2mqtt")];
process.exit(
  spawnSync("unshare", [...isolated, ...command], { stdio: "inherit", env }).status ?? 1,
);
