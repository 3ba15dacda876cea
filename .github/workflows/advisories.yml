# Fails when an npm package that we ship, or our Node.js, has a known security fault. Debian's updates
# fix neither, so the Pis need a new release then.
name: Advisories
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - name: Fetch the advisories and the releases of Node.js
        run: |
          # It also fails for the tools that we don't ship. The next step checks its answer.
          npm audit --json > "$RUNNER_TEMP/audit.json" || true
          curl --fail --silent --show-error --retry 3 --output-dir "$RUNNER_TEMP" --remote-name-all \
            https://nodejs.org/dist/index.json \
            https://raw.githubusercontent.com/nodejs/Release/main/schedule.json
      - run: node scripts/advisories.ts "$RUNNER_TEMP"
