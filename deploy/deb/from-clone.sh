#!/bin/sh
# sh from-clone.sh ARCH VERSION: builds the package on a Pi, for install.sh. It runs without root,
# in a copy of the sources that is deleted afterwards. Every step must fit a Pi with 1 GB.
# It exits with 69 if a download has failed, so that the installer can give the right advice.
set -eu

# /tmp is in memory since Debian 13.
export TMPDIR="$PWD/tmp" PATH="$PWD/node/bin:$PATH"
# Some offices have their own certificate authority, which only the system knows.
export NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
# Node.js and esbuild collect their garbage early.
export NODE_OPTIONS="--max-old-space-size=256 --max-semi-space-size=2" GOMEMLIMIT=120MiB
mkdir -p "$TMPDIR"

echo "Setting up Node.js..."
sh deploy/deb/node.sh "$1" node

echo "Downloading the npm packages..."
export npm_config_update_notifier=false npm_config_logs_max=0
node deploy/deb/trim-packages.ts "$(npm config get registry)"
npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error --maxsockets=4 ||
  case $? in
    # npm ran out of memory (SIGABRT or SIGKILL) or out of space (-ENOSPC).
    134 | 137 | 228) exit 1 ;;
    *) exit 69 ;;
  esac

echo "Building the program and the dashboard..."
node scripts/build.ts --low-memory

echo "Creating the Debian package..."
# Other Pis fetch this file. zstd makes it a third in seconds, where xz needs minutes and more memory.
node deploy/deb/build.ts --arch "$1" --version "$2" --node node --compression zstd --out .
