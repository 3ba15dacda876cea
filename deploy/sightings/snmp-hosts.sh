#!/bin/sh
# Lists the hosts in the ARP table of a router with SNMP, as "MAC IP". It needs snmpwalk.
#
# Usage: snmp-hosts.sh PREFIX SNMPWALK_ARGUMENT...
# Example: snmp-hosts.sh 192.168.20. -v2c -c public 192.168.1.1
#
# Only the hosts whose IP address begins with PREFIX are listed.
set -eu
prefix=${1:?Specify the prefix of the IP addresses to list, such as 192.168.20.}
shift

# Prints the column of MAC addresses with the given OID, and fails if it has no IPv4 entry.
# snmpwalk itself succeeds even if the router doesn't have the table.
mac_column() {
  column=$(snmpwalk -Onqx "$@") || return
  echo "$column" | grep -E '\.4\.(22\.1\.2\.[0-9]+|35\.1\.4\.[0-9]+\.1(\.4)?)(\.[0-9]+){4} "?[0-9A-Fa-f]'
}

# Prints "IP STATE TYPE MAC" for each entry. The tables are ipNetToPhysicalTable and the deprecated
# ipNetToMediaTable of RFC 4293, in which each OID ends in the IP address. If the router doesn't have
# a column at all, the state is 6 (unknown) and the type is 3 (dynamic). If only one entry lacks it,
# that entry came or went while the table was being read, and is left out.
arp_table() {
  states=$(snmpwalk -Onqe "$@" .1.3.6.1.2.1.4.35.1.7) || return
  if addresses=$(mac_column "$@" .1.3.6.1.2.1.4.22.1.2); then
    types=$(snmpwalk -Onqe "$@" .1.3.6.1.2.1.4.22.1.4) || return
  elif addresses=$(mac_column "$@" .1.3.6.1.2.1.4.35.1.4); then
    types=$(snmpwalk -Onqe "$@" .1.3.6.1.2.1.4.35.1.6) || return
  else
    echo "Can't read the router's ARP table. Allow this SNMP community to read .1.3.6.1.2.1.4." >&2
    return 1
  fi
  printf '%s\n' "$states" "$types" "$addresses" | tr -d '"' | awk -v prefix="$prefix" '{
    n = split($1, oid, ".")
    ip = oid[n - 3] "." oid[n - 2] "." oid[n - 1] "." oid[n]
    column = oid[9] "." oid[11]
    isIpv4 = oid[9] == 22 || oid[13] == 1
    $1 = ""
    if (n < 16 || !isIpv4 || $2 == "" || $2 == "No" || index(ip, prefix) != 1) next
    if (column == "35.7") { state[ip] = $2; hasStates = 1; next }
    if (column == "22.4" || column == "35.6") { type[ip] = $2; hasTypes = 1; next }
    if ((hasStates && !(ip in state)) || (hasTypes && !(ip in type))) next
    print ip, (hasStates ? state[ip] : 6), (hasTypes ? type[ip] : 3) $0
  }'
}

# An ARP entry can outlast its host by hours. A ping makes the router check it again.
before=$(arp_table "$@")
echo "$before" | awk 'NF && $2 != 1 { print $1 }' | {
  count=0
  while read -r ip; do
    ping -c 1 -W 1 "$ip" >/dev/null 2>&1 &
    count=$((count + 1))
    [ $((count % 50)) -ne 0 ] || wait
  done
  wait
}
sleep "${PROBE_WAIT:-8}"
after=$(arp_table "$@")

# A host only counts if the router has learnt its entry (type 3), and the state is "reachable" (1) or
# "unknown" (6), for routers that don't check their entries. Entries that are invalid (type 2),
# static (4) or the router's own (5) stay in the table whether or not anyone is there.
printf '%s\n%s\n' "$before" "$after" | awk '
  NF && ($2 !~ /^[1-7]$/ || $3 !~ /^[2-5]$/) && !doubted[$1]++ { unclear++ }
  ($2 == 1 || $2 == 6) && $3 == 3 && !seen[$1]++ {
    ip = $1
    $1 = $2 = $3 = ""
    print substr($0, 4), ip
    count++
  }
  END {
    if (count) exit
    # Some routers give their own address the type "other" (1), so one such entry is normal.
    if (unclear > 1) exit 1
    print "no hosts"
  }' || {
  echo "The router's ARP table doesn't say which hosts are connected. Send a list of its Wi-Fi clients instead." >&2
  exit 1
}
