import { isPrivateMac } from "#base/mac";
import { setNewest } from "#base/set-newest";
import { runTool } from "../run-tool.ts";

/** The IEEE gives out blocks with a prefix of 24 bits, and divides some into those of 36. */
const LARGE_BLOCK_DIGITS = 6;
const SMALL_BLOCK_DIGITS = 9;
const DIVIDED = "IEEE Registration Authority";
const REMEMBERED_MAX = 1_024;

/**
 * Returns a function that names the maker of a MAC address, from the hardware database of udev. It
 * gives undefined for a private or unknown address, and where the database is missing.
 */
export function createMakers(): (mac: string) => Promise<string | undefined> {
  const known = new Map<string, string | undefined>();
  const lookUp = async (digits: string) => {
    if (!known.has(digits)) setNewest(known, digits, await query(digits), REMEMBERED_MAX);
    return known.get(digits);
  };

  return async (mac) => {
    if (isPrivateMac(mac)) return undefined;

    const digits = mac.replaceAll(":", "").toUpperCase();
    const large = await lookUp(digits.slice(0, LARGE_BLOCK_DIGITS));
    const maker = large === DIVIDED ? await lookUp(digits.slice(0, SMALL_BLOCK_DIGITS)) : large;
    return maker === DIVIDED ? undefined : maker;
  };
}

async function query(digits: string): Promise<string | undefined> {
  const answer = await runTool("systemd-hwdb", ["query", `OUI:${digits}`], "").catch(() => "");
  return /^ID_OUI_FROM_DATABASE=(.+)$/m.exec(answer)?.[1];
}
