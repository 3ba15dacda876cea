# Runs the tests that take too long for CI. GitHub stops a job after six hours, so each step of
# "npm run tool -- test-long" gets its own job.
name: Long tests
on:
  schedule:
    - cron: "23 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - id: list
        shell: bash
        run: |
          names=$(node scripts/test-long.ts --list --json | jq -c '[.steps[].name]')
          echo "names=$names" >> "$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.name }}
    needs: list
    strategy:
      fail-fast: false
      # This leaves runners for the other workflows.
      max-parallel: 8
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-latest
    # The tests need Debian's packages, and root's rights for network namespaces and loop devices.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /dev:/dev
    env:
      STEP: ${{ matrix.name }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0
      # .ci/run builds actionlint and oasdiff with it.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Home Assistant and ESPHome need a newer Python than Debian's.
      - if: startsWith(matrix.name, 'tools/')
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: endsWith(matrix.name, '/victoria-metrics')
        run: apt-get update -q && apt-get install -qy victoria-metrics
      - name: Build the latest release, if there is one
        if: matrix.name == 'long/system/upgrade'
        run: |
          tag=$(git describe --tags --abbrev=0 --match 'v*') || exit 0
          git worktree add "$RUNNER_TEMP/old" "$tag"
          npm --prefix "$RUNNER_TEMP/old" run build
          echo "WATERCOOLER_OLD=$RUNNER_TEMP/old" >> "$GITHUB_ENV"
      - run: bash .ci/run long "$STEP"
      - name: Show the step's output, and add its result to the summary
        if: always()
        run: |
          cat "dist/test-long/$STEP.log"
          node scripts/test-long.ts --list "$STEP" | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY"
