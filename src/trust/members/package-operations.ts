// The API operations with which a new Pi is installed from an existing one. An administrator asks
// for the download sources, and the new Pi then fetches the package by its hash.
//
// `keptPackage` is this Pi's copy of the Debian package that it is running.

import * as v from "valibot";
import { textOrEmpty } from "#base/optional-file";
import { readInParts } from "#base/read-in-parts";
import { optionalField, textParameter } from "#feature/fields";
import { Encoded, type Operation, operation, Refused } from "#feature/operation";
import { ONLY } from "#mesh/tables/keys";
import { nodesFeature } from "#office/nodes/feature";
import { knownNode, NO_SUCH_NODE } from "#office/nodes/operations";
import { installerDocument } from "./installer.ts";
import type { KeptPackage } from "./kept-package.ts";
import { installerSchema, sha256Text } from "./schemas.ts";
import { packageTable } from "./tables.ts";

/** The package only installs this file if releases have been set up. */
const APT_SOURCE = "/etc/apt/sources.list.d/watercooler.sources";
const PACKAGE_TYPE = "application/vnd.debian.binary-package";

export const packageOperations: readonly Operation<{ keptPackage: KeptPackage }>[] = [
  operation({
    at: "GET /v1/installer",
    summary: "Get the sources from which a new Pi can install Watercooler",
    needs: "admin",
    query: v.strictObject({
      node: optionalField(
        textParameter("meeting-room-pi"),
        "The ID or name of the Pi whose package you want. The default is the Pi that receives " +
          "the request.",
      ),
    }),
    returns: installerSchema,
    answers: {
      200: "The address of the published releases, and details of a Pi's package.",
      404: NO_SUCH_NODE,
    },
    run: async ({ query, headers, context }, { keptPackage }) => {
      const { replica, self } = context;
      const { id, name, api } = knownNode(query.node ?? "self", context.use(nodesFeature));
      return installerDocument({
        pi: id,
        piName: name,
        aptSource: textOrEmpty(APT_SOURCE),
        file: id === self ? await keptPackage.find() : packageTable.get(replica, id, ONLY),
        urls: id === self ? context.urls() : api,
        host: String(headers.host),
      });
    },
  }),
  operation({
    at: "GET /v1/packages/{sha256}",
    summary: "Download the package that this Pi is running, identified by its hash",
    // A new Pi has no credentials yet, and this must work even if the office is closed to visitors.
    // The hash acts as the secret, because only administrators are told it.
    needs: "nothing",
    params: v.object({ sha256: v.pipe(sha256Text, v.examples(["0".repeat(64)])) }),
    returns: PACKAGE_TYPE,
    answers: {
      200: "The package file.",
      404: "This Pi has no package with this hash.",
      429: "This address has downloaded the package too many times.",
    },
    run: async ({ params, caller }, { keptPackage }) => {
      const file = await keptPackage.find();
      if (file?.sha256 !== params.sha256) {
        throw new Refused(
          404,
          'This Pi has no package with this hash. Use "Add a Pi" to get a new install command.',
        );
      }
      // Counting the download returns false if this client has exceeded its rate limit.
      if (!keptPackage.countDownload(caller.clientKey ?? "")) {
        throw new Refused(
          429,
          "There have been too many downloads from this address. Try again in a minute.",
        );
      }
      // The body is empty, because the file is streamed in its place.
      const openFile = async () => ({ length: file.length, content: readInParts(file.path) });
      return new Encoded(PACKAGE_TYPE, "", { openFile });
    },
  }),
];
