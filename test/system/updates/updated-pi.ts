// Talks to the updater in a container, in the way that the service does.
import * as v from "valibot";
import {
  type UpdaterStatus,
  updaterStatusSchema,
} from "../../../src/office/updates/updater-status.ts";
import { until } from "../hardware/watching.ts";
import { type Container, WAIT_MS_MAX } from "./container.ts";

export const STATE = "/var/lib/watercooler-update";
export const ORDER = "/var/lib/watercooler/update-order";

type OrderResult = NonNullable<UpdaterStatus["result"]>;

/** Runs a script with the rights of the service's user. */
export function asService(pi: Container, script: string): Promise<string> {
  return pi.shell(`cd /; runuser -u watercooler -- sh -e <<'END'\n${script}\nEND`);
}

/** Sets the time of a trial. Only root can do that. */
export async function setTrial(pi: Container, seconds: number): Promise<void> {
  pi.write(
    "/etc/systemd/system/watercooler-update.service.d/short.conf",
    `[Service]\nEnvironment=WATERCOOLER_TRIAL_S=${seconds}\n`,
  );
  await pi.shell("systemctl daemon-reload");
}

/** Waits until `look` finds something. An error contains the journal. */
export async function waitFor<T>(
  pi: Container,
  what: string,
  look: () => Promise<T | undefined | false>,
): Promise<T> {
  const slowly = async () =>
    (await look()) || new Promise<false>((resolve) => setTimeout(resolve, 500, false));
  try {
    return await until(slowly, WAIT_MS_MAX, () => what);
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${await pi.journal()}`);
  }
}

/** Waits until a script succeeds. */
export async function holds(pi: Container, script: string): Promise<void> {
  await waitFor(pi, script, async () => (await pi.attempt(script)).code === 0);
}

export async function statusOf(pi: Container): Promise<UpdaterStatus> {
  await holds(pi, `test -e ${STATE}/status.json`);
  return v.parse(updaterStatusSchema, JSON.parse(await asService(pi, `cat ${STATE}/status.json`)));
}

/** Orders an update, runs `meanwhile`, and returns the next result. */
export async function update(
  pi: Container,
  version: string,
  meanwhile?: () => Promise<unknown>,
): Promise<OrderResult> {
  const before = (await statusOf(pi)).result?.number;
  await asService(pi, `echo 'update ${version}' >${ORDER}.test; mv ${ORDER}.test ${ORDER}`);
  await meanwhile?.();

  return waitFor(pi, `the result of ${version}`, async () => {
    const { result, trial } = await statusOf(pi);
    return trial === null && result !== null && result.number !== before && result;
  });
}
