#!/bin/sh
# sh node.sh ARCH FOLDER: unpacks the official Node.js for amd64 or arm64 into a folder, if the
# download has the checksum in node.sha256. The download is kept for the next time.
# It exits with 69 if the download fails.
set -eu

cache=${XDG_CACHE_HOME:-$HOME/.cache}/watercooler-node
case "$1" in amd64) processor=x64 ;; *) processor=$1 ;; esac
pinned=$(grep "^[0-9a-f].*-linux-$processor\.tar\.xz$" "$(dirname "$0")/node.sha256")
file=${pinned##* }
version=$(echo "$file" | cut -d - -f 2)
url=https://nodejs.org/dist/$version/$file

is_pinned() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "${pinned%% *}  -" ]; }

if ! is_pinned "$cache/$file"; then
  mkdir -p "$cache"
  rm -f "$cache/"*"-$processor.tar.xz"*
  echo "Downloading $url"
  # A download that stands still for a minute starts again.
  curl --fail --location --silent --show-error --retry 3 --retry-all-errors --speed-time 60 \
    --output "$cache/$file" "$url" || {
    echo "Node.js could not be downloaded. If this computer can't reach nodejs.org, download the" \
      "file on another computer, and pass it to install.sh with --node." >&2
    exit 69
  }
  is_pinned "$cache/$file" || {
    echo "The download from $url was rejected, because it doesn't match the checksum in" \
      "node.sha256. Something on this network may be changing downloads, so try another network." >&2
    exit 1
  }
fi
mkdir -p "$2"
# The headers of OpenSSL for all processors are a quarter of the files' size, and not needed.
tar -xJf "$cache/$file" -C "$2" --strip-components=1 --no-same-owner --exclude='*/include/node/openssl'
