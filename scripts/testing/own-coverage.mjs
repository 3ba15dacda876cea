// Loaded into test processes during "npm run coverage". Node.js would otherwise record coverage in
// every real node that a test starts. That slows those nodes enough to fail tests of timing, and
// the report can't use it: code that the bundler has dropped would count as covered.
delete process.env.NODE_V8_COVERAGE;
