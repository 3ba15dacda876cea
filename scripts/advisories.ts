// Lists the known security faults of the npm packages and the Node.js that we ship. It fails if
// there are any, or if it can't tell. .github/workflows/advisories.yml fetches its three files.
//   node scripts/advisories.ts FOLDER   with audit.json, index.json and schedule.json
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { allBundled } from "./bundle/shipped-packages.ts";

interface Advisory {
  readonly name: string;
  readonly severity: string;
  readonly title: string;
  readonly url: string;
}

interface Vulnerability {
  /** The folders in which the package is installed. */
  readonly nodes: readonly string[];
  readonly via: readonly (Advisory | string)[];
}

/** The output of "npm audit --json", which is either a report or an error. */
type Audit =
  | { readonly auditReportVersion: 2; readonly vulnerabilities: Record<string, Vulnerability> }
  | { readonly auditReportVersion?: never; readonly message: string };

interface NodeRelease {
  readonly version: string;
  readonly security: boolean;
}

/** The last day of support for each line of Node.js, such as "v26". */
type Schedule = Record<string, { readonly end: string }>;

const [folder = "."] = process.argv.slice(2);
const read = <Content>(name: string): Content =>
  JSON.parse(readFileSync(join(folder, name), "utf8"));

/** "npm audit --omit=dev" would miss the bundled packages, which are devDependencies. */
function packageFindings(audit: Audit) {
  if (audit.auditReportVersion !== 2) return [`npm audit gave no report: ${audit.message}`];

  const shipped = new Set(allBundled());
  return (
    Object.values(audit.vulnerabilities)
      .filter(({ nodes }) => nodes.some((node) => shipped.has(node)))
      .flatMap(({ via }) => via)
      // A text in place of an advisory names a dependency, which has an entry of its own.
      .filter((advisory) => typeof advisory === "object")
      .map(({ name, severity, title, url }) => `${name} (${severity}): ${title}, ${url}`)
  );
}

/** `releases` is the list of all releases of Node.js, the newest first. */
function nodeFindings(releases: readonly NodeRelease[], schedule: Schedule) {
  const sums = readFileSync("deploy/deb/node.sha256", "utf8");
  const [, version, major = ""] = / node-((v\d+)\.\d+\.\d+)-linux/.exec(sums) ?? [];
  const line = releases.filter((release) => release.version.startsWith(`${major}.`));
  const newerCount = line.findIndex((release) => release.version === version);
  if (newerCount < 0) return [`Node.js ${version} is not in the list of releases`];

  const findings = line
    .slice(0, newerCount)
    .filter(({ security }) => security)
    .map((release) => `Node.js ${version} lacks the security fixes of ${release.version}`);
  // After its end, a line gets no security releases, so it would look safe for ever.
  const end = schedule[major]?.end;
  if (end === undefined) return [...findings, `Node.js ${major} is not in the release schedule`];
  if (Date.parse(end) < Date.now()) findings.push(`Node.js ${major} has had no fixes since ${end}`);
  return findings;
}

const findings = [
  ...packageFindings(read("audit.json")),
  ...nodeFindings(read("index.json"), read("schedule.json")),
];
console.log(findings.join("\n") || "No advisory concerns what we ship.");
process.exitCode = findings.length === 0 ? 0 : 1;
