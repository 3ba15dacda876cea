// Builds the response to `GET /v1/installer`, which tells an administrator where a new Pi can
// download Watercooler. `shared/install-line.ts` turns that response into a shell command.

import * as v from "valibot";
import type { NodeId } from "#base/id";
import { isTailnetHost } from "#base/network/private-networks";
import type { PackageFile } from "./kept-package.ts";
import { type InstallerDocument, installerSchema } from "./schemas.ts";

/** Matches URLs such as `http://127.0.0.1` and `http://[::1]`. */
const LOOPBACK = /\/\/(?:127\.|\[::1\])/;

interface InstallerFacts {
  readonly pi: NodeId;
  readonly piName: string;
  /** The contents of Watercooler's apt source file. It is empty if there are no releases. */
  readonly aptSource: string;
  /** The Watercooler package that `pi` can serve, if it has one. */
  readonly file: Pick<PackageFile, "name" | "sha256"> | undefined;
  /** The URLs of that Pi's API, with the HTTP ones first. */
  readonly urls: readonly string[];
  /** The request's `Host` header. */
  readonly host: string;
}

/** Returns the download sources. A source is null if it's missing or unsafe in a shell command. */
export function installerDocument(facts: InstallerFacts): InstallerDocument {
  // These are the schemas of the response's fields. They reject text that is unsafe in a shell.
  const { entries } = installerSchema;

  // The source file has a line such as `URIs: https://example.com/releases`.
  const release = /^URIs: (\S+)$/m.exec(facts.aptSource)?.[1];
  const { name, sha256 } = facts.file ?? {};
  const file = { name, sha256, origin: originFor(facts) };

  return {
    node: facts.pi,
    node_name: facts.piName,
    release: v.is(entries.release, release) ? release : null,
    file: v.is(entries.file, file) ? file : null,
  };
}

/**
 * Chooses the URL from which a new Pi downloads. A Pi can be on several networks, and the new Pi
 * is most likely on the same one as the administrator.
 */
function originFor({ urls, host }: InstallerFacts): string | undefined {
  const external = urls.filter((url) => !LOOPBACK.test(url));

  // For the host 10.0.0.7:8080, this is "10.0.0.".
  const network = /^(?:\d+\.){3}/.exec(host)?.[0];

  // Prefer the address that the administrator used, then one that begins like it, then a Tailscale
  // address if they came through Tailscale, and then one that isn't IPv6 (which has brackets).
  return (
    external.find((url) => url.endsWith(`//${host}`)) ??
    external.find((url) => network !== undefined && url.includes(`//${network}`)) ??
    external.find((url) => isInTailnet(`http://${host}`) && isInTailnet(url)) ??
    external.find((url) => !url.includes("[")) ??
    external[0] ??
    urls[0]
  );
}

function isInTailnet(url: string): boolean {
  return URL.canParse(url) && isTailnetHost(new URL(url).hostname);
}
