// "npm run tool -- test-wifi": boots a virtual Pi with two simulated radios, NetworkManager and
// hostapd, and runs the tests in test/system/wifi.
import { join } from "node:path";
import type { MachineFiles } from "#test/system/hardware/machine";
import { bootImage, packagesImage, rootImage } from "./images.ts";
import { inOrder, kernel } from "./kernel.ts";
import { orExit, prepare, runTests } from "./tools.ts";

const PACKAGES = ["network-manager", "wpasupplicant", "hostapd", "iw"];
/** WPA2 needs these ciphers, but the radio does not list them as dependencies. */
const CIPHERS = ["ctr", "ccm", "cmac", "gcm", "ghash_generic"];

const { cache, debian, work } = prepare();

function make(): MachineFiles {
  const { image, release, modules } = kernel(cache);
  const radios = inOrder(join(cache, `linux-${release}`), [...CIPHERS, "mac80211_hwsim"]);
  return {
    kernel: image,
    initramfs: bootImage({ cache, work, modules: [...new Set([...modules, ...radios])] }),
    root: rootImage(cache, debian, PACKAGES, "wifi"),
    app: packagesImage(work, ["deploy/deb/root"]),
    work,
  };
}

runTests("wifi", { VIRTUAL_PI_WIFI: JSON.stringify(orExit(make)) });
