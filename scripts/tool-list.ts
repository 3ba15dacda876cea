import { suiteArgs } from "./testing/test-args.ts";

/**
 * The tools of "npm run tool", each with its description and its arguments for Node.js. A new tool
 * whose name begins with "test-" automatically becomes a step of "test-long".
 */
export const TOOLS: Readonly<Record<string, readonly [about: string, ...args: string[]]>> = {
  "test-long": ["runs all tests that take too long for CI", "scripts/test-long.ts"],
  "test-wifi": ["tests the Wi-Fi settings on a virtual Pi", "scripts/virtual-pi/test-wifi.ts"],
  "test-hardware": ["tests the sensors on a virtual Pi", "scripts/virtual-pi/test-hardware.ts"],
  "test-install": ["tests the package on a virtual Pi", "scripts/virtual-pi/test-install.ts"],
  "test-package": ["installs the tarball and the Git address with npm", ...suiteArgs("package")],
  "test-updates": ["tests updates of Pis in containers", "scripts/containers/test-updates.ts"],
  "test-arm64": ["tests a release on an emulated arm64 Pi", "scripts/virtual-pi/test-arm64.ts"],
  "test-board": ["tests the package on an emulated Pi board", "scripts/virtual-pi/test-board.ts"],
  "test-home-assistant": ["tests with a real Home Assistant", "scripts/home-assistant/test.ts"],
  "test-decoders": ["compares the Bluetooth decoders with others", "scripts/decoders/test.ts"],
  "test-calendars": ["compares our bookings with a Python library", "scripts/calendars/test.ts"],
  "test-esphome": ["tests with real ESPHome firmware", "scripts/esphome/test.ts"],
  "test-zigbee2mqtt": ["tests with a real Zigbee2MQTT", "scripts/zigbee2mqtt/test.ts"],
  "test-zigbee-models": [
    "gives all of Zigbee2MQTT's models to our drivers",
    "scripts/zigbee2mqtt/test-models.ts",
  ],
  "test-mcp": ["tests with the official client of MCP", "scripts/mcp/test.ts"],
  "test-layout": [
    "looks at every page in each size, theme and language",
    "test/dashboard/layout/matrix.long.test.ts",
  ],
  chaos: ["gives random faults to an office of real nodes", "test/system/chaos/chaos.ts"],
  "torture-store": ["kills a store and cuts its power", "test/system/chaos/torture-store.ts"],
  fuzz: ["sends random input to every parser", "test/system/fuzz/fuzz.ts"],
  "measure-growth": ["checks that memory and files stop growing", "test/system/chaos/growth.ts"],
  deb: ["builds the Debian packages in dist/packages", "deploy/deb/build.ts"],
  "set-up-releases": ["fills in your addresses, and creates your key", "deploy/release/set-up.ts"],
  "save-data": ["keeps this version's data and API for tests", "test/system/released/save.ts"],
  scale: ['measures and draws the page "Does it scale?"', "bench/scale/main.ts"],
  pictures: ["takes the screenshots in docs/images", "test/dashboard/pictures/take.ts"],
};
