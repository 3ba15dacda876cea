#!/bin/sh
# Unpacks the cloud-init of Debian 13 into the cache, for test/deploy/cards.slow.test.ts. It is not
# installed, because it would change this machine at the next start. Debian 12's is too old: it
# accepts unknown keys.
#
# It needs Debian, and these packages:
#   python3-configobj python3-jinja2 python3-jsonpatch python3-jsonschema python3-requests python3-yaml
set -eu

folder="${XDG_CACHE_HOME:-$HOME/.cache}/watercooler-cloud-init"
[ ! -d "$folder" ] || exit 0

mkdir -p "$(dirname "$folder")"
work=$(mktemp -d "$folder.part-XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"

# apt gets lists of its own, from the mirror that this machine uses.
# shellcheck disable=SC2016 # apt fills in this variable.
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m 1 '/debian/$')
keys=/usr/share/keyrings/debian-archive-keyring.gpg
echo "deb [signed-by=$keys target=Packages] $mirror trixie main" >sources.list
mkdir -p lists/partial

own_apt() {
  apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- \
    -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" -o APT::Sandbox::User="$(id -un)" "$@"
}
own_apt update
own_apt download cloud-init
dpkg-deb -x cloud-init_*.deb unpacked
mv unpacked "$folder"
