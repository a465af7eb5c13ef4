# shellcheck shell=bash
# Nodes a and b in VMs, with their files in $LAB. Network 0 is the cluster's, 1 replicates, and 2 is the test's own.
# To save emulation, the command line and the cluster store, a PostgreSQL server, run on the host.
# With WITNESS=1, the store is etcd, and a third VM, c, is its witness.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
product=$(dirname "$(realpath "${HOLDFAST_PROGRAM:-$here/../../../dist/holdfast}")")
kernel=$(realpath "${HOLDFAST_KERNEL:-$here/../../../artifacts/kernel}")
declare -A host=([a]=11 [b]=12 [c]=13)
nodes=(a b ${WITNESS:+c})
# The guests' clocks run this many times slower, or emulated agents could not keep their leases.
slowdown=${SLOWDOWN:-3}
# shellcheck source=tests/Holdfast.Lab/Guests/slow-clock.sh
source "$here/../../Holdfast.Lab/Guests/slow-clock.sh"
# shellcheck source=tests/Holdfast.Kernel.Tests/ReplicatedDisks/stages.sh
source "$here/stages.sh"
# shellcheck source=tests/Holdfast.Kernel.Tests/ReplicatedDisks/resyncs.sh
source "$here/resyncs.sh"
# shellcheck source=tests/Holdfast.Kernel.Tests/ReplicatedDisks/recoveries.sh
source "$here/recoveries.sh"

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

eventually() {
  local end=$((SECONDS + ${PATIENCE:-400}))
  until "$@" >"$LAB/attempt" 2>&1; do
    ((SECONDS < end)) || fail "timed out: $*: $(<"$LAB/attempt")"
    sleep 1
  done
}

# on NODE SCRIPT
on() {
  local output
  output=$(printf '(set -e; %s\n) </dev/null; echo "exit $?"\n' "$2" |
    socat -t "${PATIENCE:-400}" - "TCP:10.9.2.${host[$1]}:23,connect-timeout=5")
  printf %s "${output%exit *}"
  [[ $output == *'exit 0' ]]
}

# holdfast NODE ARGUMENT…
holdfast() { HOLDFAST_RUN=$LAB/$1 HOLDFAST_STATE=$LAB/state XDG_CACHE_HOME=$LAB/cache "$product/holdfast" "${@:2}"; }

# api NODE PATH [CURL OPTION…]
api() { curl -sS --fail-with-body -m 200 --unix-socket "$LAB/$1/agent.sock" "http://node/v1/$2" "${@:3}"; }

# answers NODE PATH CONDITION
answers() { [[ $(api "$1" "$2" -m 30 | jq "$3") == true ]]; }

# refused TEXT COMMAND…
refused() {
  local output
  if output=$("${@:2}" 2>&1) || [[ $output != *"$1"* ]]; then fail "not refused with '$1': ${*:2}: $output"; fi
}

# unplug NODE NETWORK…: the node's card keeps its link.
unplug() { for network in "${@:2}"; do ip link set "tap$1$network" nomaster; done; }

plug() { for network in "${@:2}"; do ip link set "tap$1$network" master "net$network"; done; }

power_on() {
  local options="-cpu Nehalem -pidfile $LAB/$1/pid -monitor unix:$LAB/$1/monitor,server=on,wait=off" disk network
  local boot="cryptomgr.notests HOST=${host[$1]} PRODUCT=$product"
  for disk in "$1"/vd{a,b,c,d,e} shared; do
    options+=" -drive if=virtio,format=raw,cache=unsafe,file.locking=off,file=$LAB/$disk"
  done
  options+=" -drive if=virtio,format=raw,cache=unsafe,discard=unmap,detect-zeroes=unmap,file=$LAB/$1/vdg"
  for network in 0 1 2; do
    options+=" -netdev tap,id=n$network,ifname=tap$1$network,script=no,downscript=no"
    options+=" -device virtio-net-pci,netdev=n$network,romfile=,addr=1$network,mac=52:54:00:00:0$network:${host[$1]}"
  done
  sleep infinity | TMPDIR=$LAB HOLDFAST_MACHINE_QEMU=$options \
    HOLDFAST_MACHINE_BOOT="$(slow_clock "$slowdown") $boot" \
    sh "$here/../Machine/boot.sh" "$kernel" "${here%/*}" "$here/node.sh" 2>&1 | cat >>"$LAB/$1/log" &
}

power_off() {
  local pid
  pid=$(<"$LAB/$1/pid")
  kill -KILL "$pid"
  eventually test ! -e "/proc/$pid/fd/0"
}

# Gives a node that is off new, blank disks.
install_node() {
  rm -f "$LAB/$1"/vd?
  mkfs.ext4 -q "$LAB/$1"/vda 1G >/dev/null
  truncate -s 48M "$LAB/$1"/vd{b,c}
  truncate -s 32M "$LAB/$1"/vd{d,e}
  truncate -s 5T "$LAB/$1"/vdg
}

create_node() {
  local network
  mkdir "$LAB/$1"
  install_node "$1"
  for network in 0 1 2; do
    ip tuntap add "tap$1$network" mode tap
    ip link set "tap$1$network" up master "net$network"
  done
  power_on "$1"
  socat UNIX-LISTEN:"$LAB/$1"/agent.sock,fork "TCP:10.9.2.${host[$1]}:24,connect-timeout=5" 2>/dev/null &
}

await_agent() { eventually curl -sm 30 --unix-socket "$LAB/$1/agent.sock" http://node/v1/cluster; }

create_lab() {
  local node network postgres=(/usr/lib/postgresql/*/bin) as=(setpriv --reuid postgres --regid postgres --clear-groups)
  cd "$LAB" || exit
  chmod 755 .
  ip link set lo up
  for network in 0 1 2; do
    ip link add "net$network" address "52:54:00:00:0$network:01" up type bridge
    ip address add "10.9.$network.1/24" dev "net$network"
  done
  mkfs.ext4 -q shared 32M >/dev/null
  for node in "${nodes[@]}"; do create_node "$node"; done
  socat -u UDP-RECV:25 OPEN:acknowledged,creat,append &
  [[ ! ${WITNESS:-} ]] || return 0
  install -d -o postgres store
  "${as[@]}" "${postgres[0]}/initdb" --no-sync --no-locale -A trust -D store >/dev/null
  echo 'host all all 10.9.0.0/24 trust' >>store/pg_hba.conf
  "${as[@]}" "${postgres[0]}/postgres" -D store -h 10.9.0.1 -k '' >store.log 2>&1 &
}

# create_cluster [DATABASE]
create_cluster() {
  local node store=(--store "postgres://postgres@10.9.0.1/${1:-postgres}?sslmode=disable")
  [[ ! ${WITNESS:-} ]] || store=()
  for node in "${nodes[@]}"; do await_agent "$node"; done
  holdfast a cluster create office --node a --address 10.9.0.11 --profile wan --no-management "${store[@]}"
  join_node b
  [[ ! ${WITNESS:-} ]] || join_node c --witness
}

# join_node NODE [OPTION…]
join_node() {
  holdfast "$1" node join --node "$1" --address "10.9.0.${host[$1]}" "${@:2}" \
    --token "$(holdfast a cluster token --json | jq -r .token)"
}

diagnose() {
  for node in "${nodes[@]}"; do
    tail -n 50 "$LAB/$node/log"
    PATIENCE=20 on "$node" 'cat /proc/drbd; dmesg | tail -n 25' || true
    api "$node" disks -m 20 || true
  done
}
