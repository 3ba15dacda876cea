#!/bin/sh
# Installs Watercooler on this machine, as a Debian package.
#
#   sudo sh watercooler/deploy/install.sh                 in a clone: takes the published package,
#                                                         or builds it here if there is none
#   curl -fsSL RELEASE_URL/install.sh | sudo sh           installs the published package
#   sudo sh install.sh                                    installs the newest package in this folder
#   sudo sh install.sh watercooler_VERSION_arm64.deb      installs this package
#   sudo sh install.sh --join CODE [--peer HOST]          joins the office that made this join code
#   sudo sh install.sh --new                              makes an office, even if there is another
#   sudo sh install.sh --replace-key                      trusts a new signing key for the releases
#   sh install.sh --dry-run                               only prints what it would do
#
# It checks the system, enables I2C and 1-Wire, installs the package with apt, waits until the
# service runs, and prints what to do next. Run it again to upgrade, or after an interruption. A file
# "join-code" next to the script works like --join, and is deleted.
set -eu

# The braces make the shell read the whole script before it starts: curl may send only a part of it.
{

WAIT_S=120
# The address and the signing key of the published packages, in apt's format. A release writes them
# into its copy of this script. A clone has them in a file, once its owner has set up releases.
PUBLISHED=
if [ -z "$PUBLISHED" ] && [ -f "$0" ] && [ -f "$(dirname "$0")/watercooler.sources" ]; then
  PUBLISHED=$(cat "$(dirname "$0")/watercooler.sources")
fi
DATA=${WATERCOOLER_DATA:-/var/lib/watercooler}
# A build from a clone has its own user and folder. "apt purge" removes both.
BUILDER=watercooler-build
CACHE=/var/cache/watercooler
SOURCES="LICENSE bin deploy firmware-bridge package.json package-lock.json scripts src systemd tsconfig.json"
# The page shows the command in this file under "Add a Pi".
NEXT_PI=/etc/watercooler/installer

say() { printf '%s\n' "$*"; }

# Prints an error and ends the script.
stop() {
  printf 'install.sh: %s\n' "$*" >&2
  exit 1
}

# Runs a command that changes the machine, or only prints it in a dry run.
run() {
  if [ "$dry" = yes ]; then
    say "would run: $*"
  else
    say "+ $*"
    "$@"
  fi
}

step() {
  steps_done=$((${steps_done:-0} + 1))
  printf '\n[%s/%s] %s\n' "$steps_done" "$steps" "$*"
}

needs_space() {
  free=$(df --block-size=1M --output=avail /var/cache | tail -n 1 | tr -d ' ')
  [ "$free" -ge "$1" ] ||
    stop "the card has $free MB free, and the installation needs $1 MB. Delete something, then try again."
}

# A Pi has no battery for its clock. With a date in the past, it refuses every certificate.
wait_for_clock() {
  for second in $(seq 60); do
    [ "$(timedatectl show -p NTP -p NTPSynchronized --value 2>/dev/null | xargs)" = "yes no" ] || return 0
    [ "$second" -gt 1 ] || say "Waiting up to a minute until the clock is set ..."
    sleep 1
  done
}

check_network() {
  say "Check the network, and the clock: $(date). Then try again. Behind a proxy, name it after" \
    "sudo, which may drop it: sudo http_proxy=URL https_proxy=URL sh ..."
}

# --- apt ---

apt_is_busy() { lslocks --noheadings --notruncate --output PATH | grep -Eq '^/var/(lib|cache)/(apt|dpkg)/'; }

# A new Pi looks for updates right after its start.
wait_for_apt() {
  [ "$dry" = no ] && apt_is_busy || return 0
  say "Waiting for another program that installs packages. If this takes long, see: lslocks"
  while apt_is_busy; do sleep 2; done
}

# Runs dpkg or apt to its end, even after Ctrl-C or a lost connection. Shows its output if it fails.
to_the_end() {
  [ "$dry" = no ] || { run "$@" && return; }
  wait_for_apt
  log=$(mktemp)
  setsid --wait env DEBIAN_FRONTEND=noninteractive "$@" </dev/null >"$log" 2>&1 9>&- &
  wait $! && code=0 || code=$?
  [ "$code" = 0 ] || tail -n 15 "$log" >&2
  rm "$log"
  return "$code"
}

# --force-confold keeps an existing configuration.
apt_install() {
  to_the_end apt-get install --yes --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 \
    -o Dpkg::Options::=--force-confold "$@"
}

# Installs packages of Debian. The lists of a fresh card are old, so it updates them first.
add_packages() {
  say "Installing $* ..."
  wait_for_clock
  # A broken source of another program must not stop the installation.
  to_the_end apt-get update || true
  apt_install "$@"
}

# Prints the package of each PROGRAM:PACKAGE whose program is missing.
missing() { for tool; do command -v "${tool%:*}" >/dev/null || say "${tool#*:}"; done; }

# Prints the packages whose status has these three letters. See "man dpkg-query".
with_status() { dpkg-query --show --showformat '${db:Status-Abbrev} ${Package}\n' | sed -n "s/^$1 //p"; }

# After a power cut in the middle of dpkg, apt refuses to work.
repair_packages() {
  wait_for_apt
  [ -n "$(with_status '.[HUFWt].')$(with_status ..R)$(ls /var/lib/dpkg/updates)" ] || return 0
  say "Finishing an installation that was interrupted ..."
  # apt may have no file to unpack it from again. The data and the configuration stay.
  if with_status ..R | grep -qx watercooler; then
    to_the_end dpkg --remove --force-remove-reinstreq watercooler ||
      stop "dpkg can't remove the half-installed package, see above. Then try again."
  fi
  # This fails if a package waits for one that was not unpacked yet. apt then adds it.
  to_the_end dpkg --force-confold --configure --pending 2>/dev/null || true
  # shellcheck disable=SC2046 # one word for each package
  apt_install --fix-broken --reinstall $(with_status ..R) ||
    stop "apt can't finish it, see above. Try: sudo apt-get update; sudo apt-get install --fix-broken"
}

# --- a clone ---

# git refuses a repository of another user.
git_here() {
  [ -e "$clone/.git" ] && setpriv --reuid "$(stat -c %u "$clone")" env HOME=/ git -C "$clone" "$@" 2>/dev/null
}

# The same sources give the same bytes.
sources() {
  # shellcheck disable=SC2086 # one word for each path
  tar -c -C "$clone" --exclude=node_modules --sort=name --mtime=@0 --owner=0 --group=0 $SOURCES
}

# As for a release: with the time of the last commit, which the files of an archive have too.
version_of_clone() {
  changed=$(git_here log -1 --format=%ct || stat -c %Y "$clone/package.json")
  number=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' "$clone/package.json")
  say "$number+$(date --utc --date "@$changed" +%Y%m%d%H%M)"
}

# The command that installs the same on a fresh Pi, which has no git and no key for SSH.
command_for_next_pi() {
  # Without a user, a password or a token.
  origin=$(git_here config remote.origin.url | sed -E 's,^(https?://).*@,\1,; s,[?#].*,,
    s,^(ssh://)?git@([^:/]+)(:[0-9]+/|[:/]),https://\2/,' | grep -Ex 'https?://[][[:alnum:]:/._~%-]+') || true
  if [ -n "$origin" ]; then
    printf '%s' "sudo apt-get update && sudo apt-get install -y git && git clone $origin watercooler;"
  else
    # An archive has no address, so the next Pi copies the folder of this one.
    from=${SUDO_USER:-$(stat -c %U "$clone")}@$(uname -n).local
    printf '%s' "mkdir -p watercooler && ssh $from \"tar -cC '$clone' .\" | tar -xC watercooler &&"
  fi
  say " sudo sh watercooler/deploy/install.sh"
}

as_builder() {
  setpriv --reuid "$BUILDER" --regid "$BUILDER" --clear-groups --no-new-privs \
    env --chdir="$CACHE/home" -u XDG_CACHE_HOME HOME="$CACHE/home" nice "$@"
}

# Builds $package. Only the downloads outlast an interruption, and they have checksums.
build_package() {
  rm -rf "$CACHE"/*.deb "$CACHE/home/work"
  needs_space 1200
  tools=$(missing curl:curl g++:g++ strip:binutils update-ca-certificates:ca-certificates xz:xz-utils | xargs)
  # shellcheck disable=SC2086 # one word for each package
  [ -z "$tools" ] || add_packages $tools || stop "apt could not install $tools. $(check_network)"
  getent passwd "$BUILDER" >/dev/null ||
    useradd --system --user-group --home-dir "$CACHE/home" --shell /usr/sbin/nologin "$BUILDER"
  install -d -o "$BUILDER" -g "$BUILDER" "$CACHE/home"
  wait_for_clock
  as_builder mkdir work
  sources | as_builder tar -x --touch -C work
  if ! as_builder env --chdir=work sh deploy/deb/from-clone.sh "$arch" "$version" </dev/null; then
    rm -rf "$CACHE/home/work"
    stop "the package could not be built, see above. $(check_network)"
  fi
  as_builder cat "work/watercooler_${version}_$arch.deb" >"$CACHE/new.deb"
  sync "$CACHE/new.deb"
  mv "$CACHE/new.deb" "$package"
  rm -rf "$CACHE/home/work"
}

# --- a published release ---

key_in() { sed -n '/BEGIN PGP/,/END PGP/p'; }
fingerprint_in() { sed -n 's/^# Fingerprint: //p' | grep . || say unknown; }

# Stops if this machine trusts another key than the one in this script.
check_key() {
  eval "$(apt-config shell apt Dir::Etc/d)"
  source=${apt:?}sources.list.d/watercooler.sources
  offered=$(say "$PUBLISHED" | fingerprint_in)
  if [ ! -e "$source" ] || [ "$(key_in <"$source")" = "$(say "$PUBLISHED" | key_in)" ]; then
    say "The releases are signed with the key $offered"
    return
  fi
  say "This Pi trusts the key      $(fingerprint_in <"$source")"
  say "This installer has the key  $offered"
  [ "$other_key" = replace ] ||
    stop "the signing key is different, so nothing was changed. Ask the owner of the releases. If" \
      "the new key is theirs, run this again with --replace-key."
}

# Writes a file for apt from the input. All users can read it, and it is never half written.
write_for_apt() {
  say "+ write $1"
  cat >"$1.dpkg-tmp"
  chmod 644 "$1.dpkg-tmp"
  mv "$1.dpkg-tmp" "$1"
}

# Newer versions then come with "apt upgrade", and with unattended-upgrades if that is installed.
add_repository() {
  url=$(say "$PUBLISHED" | sed -n 's/^URIs: //p')
  [ "$dry" = no ] || { say "would add the apt repository $url" && return; }
  write_for_apt "${apt}preferences.d/watercooler" <<END
Explanation: The repository of Watercooler may deliver only this package.
Package: watercooler
Pin: release c=watercooler
Pin-Priority: 500

Package: *
Pin: release c=watercooler
Pin-Priority: -1
END
  # apt keeps the source only if it works. A broken source of another program does not matter.
  trial=$(mktemp --suffix=.sources)
  say "$PUBLISHED" >"$trial"
  if ! run apt-get update --error-on=any -o "Dir::Etc::sourcelist=$trial" \
    -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0; then
    rm "$trial"
    stop "$url can't be reached, or has no release that is signed with this key. Check the" \
      "network and the date of this Pi, then try again."
  fi
  rm "$trial"
  say "$PUBLISHED" | write_for_apt "$source"
  write_for_apt "${apt}apt.conf.d/51watercooler" <<END
Unattended-Upgrade::Origins-Pattern { "origin=Watercooler,component=watercooler"; };
END
}

# --- the options ---

other_key=refuse
dry=no
package=
join=
peer=
card=$(dirname "$0")/join-code
[ ! -f "$0" ] || [ ! -r "$card" ] || join=$(cat "$card")
while [ $# -gt 0 ]; do
  word=$1
  shift
  case "$word" in
    --dry-run) dry=yes ;;
    --replace-key) other_key=replace ;;
    --new) join=new ;;
    --join | --peer)
      [ $# -gt 0 ] || stop "$word needs a value. To see all options: sh $0 --help"
      if [ "$word" = --join ]; then join=$1; else peer=$1; fi
      shift
      ;;
    -h | --help)
      sed -n '2,/^set/{/^set/!s/^# \{0,1\}//p;}' "$0"
      exit 0
      ;;
    -*) stop "unknown option $word. To see all options: sh $0 --help" ;;
    *)
      [ -z "$package" ] || stop "give only one package"
      package=$word
      ;;
  esac
done

# --- the board ---

# The architecture of the programs, because a 64-bit kernel can run a 32-bit system.
command -v dpkg >/dev/null ||
  stop "this system is not Debian or Raspberry Pi OS. See docs/getting-started.md."
arch=$(dpkg --print-architecture)
model=$(head -n 1 /proc/device-tree/model 2>/dev/null | tr -d '\0')
say "${model:-This machine} with a system for $arch"

case "$arch" in
  arm64 | amd64) ;;
  armhf | armel)
    case "$model" in
      *'Pi Zero 2'* | *'Pi '[345]* | *'Module '[345]*)
        stop "this system is 32-bit. This Pi also runs the 64-bit Raspberry Pi OS: install that, then" \
          "try again."
        ;;
      *)
        stop "this board is 32-bit and can't run Watercooler. It can still send its readings to another" \
          "Pi, over the network (push sensor) or over USB (serial sensor). See docs/getting-started.md."
        ;;
    esac
    ;;
  *) stop "there is no package for $arch, only for arm64 and amd64." ;;
esac

# --- the package ---

clone=
steps=3
if [ -n "$PUBLISHED" ] && [ -z "$package" ]; then
  package=watercooler
  check_key
elif [ -z "$package" ] && [ -f "$0" ] && [ -f "$(dirname "$0")/deb/from-clone.sh" ]; then
  clone=$(cd "$(dirname "$0")/.." && pwd -P)
  steps=4
else
  if [ -z "$package" ]; then
    # "sort -V" sorts by version. Use the newest.
    package=$(find "$(dirname "$0")" -maxdepth 1 -name "watercooler_*_$arch.deb" | sort -V | tail -n 1)
    [ -n "$package" ] ||
      stop "no watercooler_*_$arch.deb next to this script. Copy it there, or give its path."
  fi
  [ -r "$package" ] || stop "$package can't be read. Check the path."
  case "$package" in
    *_"$arch".deb) ;;
    *) stop "$package is for another system. Use the package that ends in _$arch.deb." ;;
  esac
  # apt takes a name without a slash for a package in its lists.
  case "$package" in
    */*) ;;
    *) package=./$package ;;
  esac
fi

if [ "$dry" = no ] && [ "$(id -u)" -ne 0 ]; then
  stop "the installation needs root. Run it with sudo."
fi

trap 'stop "interrupted. Run the same command again to go on."' INT TERM HUP
# "su" without "-" leaves these out, and the builder must be able to enter its folder.
PATH=$PATH:/usr/sbin:/sbin
umask 022

step "Preparing this machine"
repair_packages

# --- I2C, which most sensors use ---

if command -v raspi-config >/dev/null; then
  # 0 means "on".
  if [ "$(raspi-config nonint get_i2c)" = 0 ]; then
    say "I2C is on"
  else
    run raspi-config nonint do_i2c 0
  fi
else
  case "$model" in
    *Raspberry*)
      say "Could not enable I2C, because raspi-config is not installed. If you use I2C sensors, add"
      say "  dtparam=i2c_arm=on"
      say "to /boot/firmware/config.txt and restart the Pi."
      ;;
  esac
fi

member=no
[ ! -e "$DATA/membership.json" ] || member=yes

# --- 1-Wire, for thermometers on a cable ---

# 1-Wire sends pulses on GPIO4. So only on a new Pi without a HAT, and if the pin is free: it has no
# function, or it is an input that nothing pulls low.
if [ "$member" = no ] && [ "$(raspi-config nonint get_onewire 2>/dev/null)" = 1 ]; then
  if [ ! -e /proc/device-tree/hat ] && pinctrl get 4 2>/dev/null | grep -Eq '4: (no |ip .*\| hi)'; then
    run raspi-config nonint do_onewire 0
    run dtoverlay w1-gpio || say "1-Wire works after the next restart of this Pi."
  else
    say "1-Wire stays off, because GPIO4 may be in use. For a DS18B20 thermometer, run"
    say "  sudo raspi-config nonint do_onewire 0"
    say "and restart the Pi."
  fi
fi

# --- building ---

is_current=no
if [ -n "$clone" ]; then
  step "Building the package, which takes some minutes on a Pi"
  package=$CACHE/watercooler.deb
fi
if [ -n "$clone" ] && [ "$dry" = no ]; then
  mkdir -p "$CACHE"
  exec 9>"$CACHE/lock"
  flock --nonblock 9 || { say "Waiting for another run of this installer ..." && flock 9; }
  version=$(version_of_clone)
  build=${version}_$(sources | sha256sum | cut -c -16)
  package=$CACHE/watercooler_$build.deb
  installed=$(dpkg-query --show --showformat '${db:Status-Abbrev}${Version}' watercooler 2>&1) || true
  if [ "$installed" = "ii $version" ] && grep -qsxF "$build" "$CACHE/installed"; then
    is_current=yes
    say "Nothing has changed since the last installation."
  elif [ -e "$package" ]; then
    say "The last run has built it."
  else
    build_package
  fi
fi

# --- the office ---

# The service reads this file at its first start, and deletes it when it has joined.
if [ -n "$join" ] && [ "$member" = no ] && [ "$dry" = no ]; then
  # Written beside the folder, because the service's user can put a link to any file into it.
  (umask 077 && mkdir -p "$DATA" && printf '%s %s\n' "$join" "$peer" >"$DATA.join-code")
  # A service that runs already must be able to read it.
  chown --reference="$DATA" "$DATA.join-code"
  mv --no-target-directory "$DATA.join-code" "$DATA/join-code"
fi
[ ! -f "$0" ] || [ ! -e "$card" ] || run rm "$card"

# --- installing ---

step "Installing Watercooler"
if [ "$package" = watercooler ]; then
  wait_for_clock
  wait_for_apt
  add_repository
fi
if [ "$is_current" = yes ]; then
  systemctl start --no-block watercooler 2>/dev/null || true
else
  needs_space 300
  # A clone may have older sources than the last time, or other sources with the same version.
  apt_install ${clone:+--reinstall --allow-downgrades} "$package" ||
    stop "apt could not install the package, see above. Then try again."
fi
if [ -n "$clone" ] && [ "$dry" = no ]; then
  command_for_next_pi >"$NEXT_PI"
  say "$build" >"$CACHE/installed"
  rm -f "$package"
fi
# Devices that are added later on the page need these. A Pi without Internet works without them.
tools=$(missing bluetoothctl:bluez gpiomon:gpiod ir-ctl:v4l-utils | xargs)
# shellcheck disable=SC2086 # one word for each package
[ -z "$tools" ] || add_packages $tools ||
  say "Could not install $tools. A device that needs one of them will say so on the page."
[ "$dry" = no ] || exit 0

# In a chroot or a container, there is no service to wait for.
if [ ! -d /run/systemd/system ] && [ -z "$(systemctl is-active watercooler 2>/dev/null)" ]; then
  say "Watercooler is installed but not started, because systemd does not run here."
  say "It starts when this system boots with systemd."
  exit 0
fi

if [ "$member" = yes ] && [ -n "$join" ]; then
  say "This Pi is in an office already. To leave that one: sudo watercooler join CODE --leave"
fi

step "Waiting until the service runs"
left=$WAIT_S
# The status has the address of the page, and the link that sets up a new office.
until status=$(watercooler status 2>/dev/null); do
  state=$(systemctl is-active watercooler) || true
  waiting=$(systemctl show --property StatusText --value watercooler) || true
  [ "$state" != failed ] ||
    stop "Watercooler is installed but does not run ($state)." \
      "To see why: sudo journalctl -u watercooler -n 20"
  # An earlier message may still be there in the first seconds.
  case "$waiting" in "this Pi is in no office"*) [ "$left" -gt $((WAIT_S - 3)) ] || left=0 ;; esac
  if [ "$left" -le 0 ]; then
    status="Watercooler is installed, but not ready: $waiting"
    break
  fi
  sleep 1
  left=$((left - 1))
done
say ""
say "$status"

}
