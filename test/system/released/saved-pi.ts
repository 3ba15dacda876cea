import type { Millis } from "#base/time/time";
import { freePorts, NodeProcess } from "../../support/node-process.ts";
import { inRepository } from "../../support/repository.ts";
import { RUNTIME_ENV } from "../../support/service-unit.ts";

/**
 * The folder with one data folder for each release. "0.8.0-after-0.7.0" was saved by 0.7.0, and
 * then started once with 0.8.0.
 */
export const RELEASES = inRepository("test/system/released/fixtures");
/** The folder with the compressed OpenAPI document of each release from 0.8.0 on. */
export const RELEASED_APIS = inRepository("test/system/released/openapi");
/** The document that this version serves at /openapi.json. */
export const BUILT_API = inRepository("dist/app/openapi.json");

export const ADMINISTRATOR = { name: "Ana", password: "walnut lantern orbit" };

/** The Pi measured in the hour that begins here. The test's clock stays near it for ever. */
export const HOUR_START_MS = Date.parse("2026-12-29T04:00:00Z");

/** The Pi with this data folder, not started. Its wall clock begins at `wallMs`. */
export async function savedPi(data: string, wallMs: Millis): Promise<NodeProcess> {
  const [meshPort = 0] = await freePorts(1);
  const clock = `const{now}=Date;Date.now=()=>now()+${wallMs - Date.now()}`;
  const prefix = [
    "env",
    `NODE_OPTIONS=${RUNTIME_ENV.NODE_OPTIONS} --import=data:text/javascript,${clock}`,
  ];
  return new NodeProcess({ name: "lab-pi", data, meshPort, peerPorts: [], sensors: [], prefix });
}
