// Runs in each test process before its tests, but not in the nodes and commands that they start.
import { enableCompileCache } from "node:module";
import { inRepository } from "../support/repository.ts";

// The cache also keeps each file without its types, which halves the time to load the program.
enableCompileCache(inRepository("node_modules/.cache/node"));

// Coverage would slow down real nodes, and code that the bundler has dropped would count as covered.
delete process.env.NODE_V8_COVERAGE;

// Every process that a test starts would read these certificates, which takes longer than most
// tests. Only the suites in the folders of test/system download packages.
if (!/test\/system\/.+\//.test(process.argv[1] ?? "")) delete process.env.NODE_EXTRA_CA_CERTS;

// The property tests get the same random values in every run. The long tests set SEED.
const { configureGlobal } = await import("fast-check");
configureGlobal({ seed: Number(process.env.SEED ?? 1) });
