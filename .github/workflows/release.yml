# Publishes a release for each tag such as v1.2.0: the packages with their sums and changes as a
# GitHub release, and a signed apt repository on GitHub Pages.
# docs/internals/releases.md says how to set it up.
name: Release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Without an init process, killed processes stay as zombies, and a test fails.
      options: --init
    steps:
      - name: Install the tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates chromium chromium-headless-shell \
            curl dpkg-dev g++ git iproute2 make procps python3 xz-utils
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Compare the tag with the version in package.json
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm test
      # The quick tests do not open the page.
      - run: npm run test:files -- test/dashboard/dashboard.essential.test.ts
      - run: npm run check

  # The tests run the install scripts and the code of many packages. None of that touches this job.
  build:
    needs: test
    runs-on: ubuntu-latest
    # The oldest supported system, because programs need at least the C library they were built with.
    container: debian:bookworm
    steps:
      - name: Install the tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates curl dpkg-dev g++ \
            g++-aarch64-linux-gnu git xz-utils
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - run: node scripts/build.ts --low-memory
      - run: node deploy/deb/build.ts
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: dist/packages
          if-no-files-found: error

  # Nothing is published unless each package installs and starts on its own kind of processor.
  # test/system/updates/readme.test.ts runs these steps too.
  install:
    needs: build
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - name: Give the service a private network, because it scans its subnet
        run: |
          sudo ip netns add office
          sudo ip -netns office -batch - <<END
          link add eth0 type veth peer name switch
          address add 10.78.0.2/24 dev eth0
          link set lo up
          link set eth0 up
          link set switch up
          END
          sudo mkdir -p /etc/systemd/system/watercooler.service.d
          sudo tee /etc/systemd/system/watercooler.service.d/network.conf <<END
          [Service]
          NetworkNamespacePath=/run/netns/office
          END
      - name: Install the package with the installer that it contains
        run: |
          dpkg-deb --extract watercooler_*_"$(dpkg --print-architecture)".deb unpacked
          cp unpacked/usr/share/watercooler/install.sh .
          sudo nsenter --net=/run/netns/office sh install.sh
      - name: Check that the service runs, and serves the dashboard and the manual
        run: |
          sudo systemctl status --no-pager watercooler
          for path in /v1/nodes/self/status / /manual/; do
            sudo nsenter --net=/run/netns/office curl -fsS -o /dev/null "http://10.78.0.2:8080$path"
          done

  # Only this job gets the key. It installs no npm package, and runs no code of a dependency or of
  # the build.
  sign:
    needs: install
    runs-on: ubuntu-latest
    environment: release
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The script is TypeScript, which the runner's own Node.js may be too old for. Other jobs can
      # write to the cache, so this job doesn't read it.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: dist/packages
      - run: node deploy/release/sign.ts --keep-published
        env:
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: dist/release
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist/release

  packages:
    needs: sign
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: release
      - name: Create the GitHub release
        run: |
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag \
            --notes-file release/CHANGES.md release/pool/*_"${GITHUB_REF_NAME#v}"+*.deb release/SHA256SUMS release/install.sh
        env:
          GH_TOKEN: ${{ github.token }}

  repository:
    needs: sign
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
