#!/usr/bin/env bash
# Runs the Debian hosts a, b and c as containers with systemd as process 1.
#
#   lab.sh run DIRECTORY ROOT PACKAGE    prints "ready", and ends the hosts when its standard input closes
#   lab.sh enter DIRECTORY HOST SCRIPT   runs a script on a host, or on "client"
#
# All hosts see one disk as /dev/sdb.
# Everything is in unnamed namespaces without a route out. reboot(2) ends only its own host, which then boots again.
set -euo pipefail
self=$(readlink -f "$0")
action=$1 directory=$2
shift 2
work=$directory/work

child_of() { pgrep --oldest --parent "$@"; }

run() {
  group=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)/holdfast-hosts-$$
  mkdir "$group" "$work"
  trap remove_group EXIT
  (
    echo 0 >"$group/cgroup.procs"
    echo "$BASHPID" >"$directory/pid"
    exec unshare --cgroup --net --mount --pid --fork --kill-child --mount-proc "$self" serve "$directory" "$@"
  )
}

# After a signal, the hosts may still be running.
remove_group() {
  echo 1 >"$group/cgroup.kill"
  while grep -q 'populated 1' "$group/cgroup.events"; do sleep 0.1; done
  find "$group" -depth -type d -delete
}

serve() {
  local root=$1 package=$2 name number=11
  (($$ == 1)) # The leash can reboot.
  mount -t sysfs sysfs /sys
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  mount -t tmpfs -o mode=755 lab "$work"
  ip link set lo up
  ip link add br0 address 02:00:00:00:00:50 up type bridge
  ip address add 10.0.0.50/24 dev br0
  install_package "$root" "$package" >&2 </dev/null
  truncate --size 1G "$work/disk"
  for name in a b c; do
    attach_disk "$name"
    mount_root "$name" "$work/installed/upper:$root"
    configure "$name" "10.0.0.$((number++))"
    keep_booting "$name" >&2 &
  done
  echo ready
  cat >/dev/null
}

# Each host has its own device for the shared disk, so that they share no page cache.
attach_disk() { # attach_disk NAME
  local device held
  device=$(losetup --find --show "$work/disk")
  # shellcheck disable=SC2034 # It stays open, so the device is detached only when the lab ends.
  exec {held}<"$device"
  losetup --detach "$device"
  echo "$device" >"$work/$1.disk"
}

mount_root() { # mount_root NAME LOWER
  mkdir -p "$work/$1"/{root,upper,work}
  mount -t overlay -o "lowerdir=$2,upperdir=$work/$1/upper,workdir=$work/$1/work" overlay "$work/$1/root"
}

# Once for all hosts. Each test enables the services that it needs.
install_package() {
  local root=$work/installed/root
  mount_root installed "$1"
  mount -t proc proc "$root/proc"
  cp "$2" "$root/root/holdfast.deb"
  with_host_environment chroot "$root" sh -ec '
    dpkg --install /root/holdfast.deb
    systemctl --quiet disable etcd nginx mariadb mariadb.socket redis-server postgresql
    systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer console-getty.service
    systemctl --quiet enable systemd-networkd'
  umount --recursive "$root"
}

configure() { # configure NAME ADDRESS
  local root=$work/$1/root
  echo "$1" | tee "$root/etc/hostname" >"$root/var/www/html/index.html"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  printf '%s\n' '127.0.0.1 localhost' "127.0.1.1 $1" >"$root/etc/hosts"
  printf '%s\n' '[Match]' Name=host0 '[Network]' "Address=$2/24" LinkLocalAddressing=no IPv6AcceptRA=no \
    >"$root/etc/systemd/network/10-host0.network"
}

keep_booting() {
  local rebooted=133 status group
  while true; do
    group=$(mktemp -d "/sys/fs/cgroup/$1-XXXX")
    chmod 755 "$group"
    ip link delete "vb-$1" 2>/dev/null || true
    status=0
    (
      echo 0 >"$group/cgroup.procs"
      echo "$BASHPID" >"$work/$1/pid"
      exec unshare --cgroup --mount --pid --fork --kill-child --mount-proc "$self" boot "$directory" "$1"
    ) || status=$?
    ((status == rebooted)) || return
  done
}

boot() {
  mount -t tmpfs tmpfs /run
  umount /sys/fs/cgroup
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  exec systemd-nspawn --quiet --directory="$work/$1/root" --machine="$1" --register=no --keep-unit \
    --network-bridge=br0 --bind-ro="${self%/tests/*}:/mnt/checkout" --link-journal=no --timezone=off \
    --bind="$(<"$work/$1.disk"):/dev/sdb" --bind="$(<"$work/$1.disk")" --system-call-filter='@keyring bpf' \
    --resolv-conf=off --capability=CAP_IPC_LOCK --console=passive --boot systemd.show_status=false
}

enter() {
  local lab
  lab=$(child_of "$(<"$directory/pid")")
  exec nsenter --target "$lab" --net --mount --pid "$self" enter_host "$directory" "$@"
}

enter_host() {
  local nspawn init
  if [[ $1 == client ]]; then
    with_host_environment bash -ec "$2"
    return
  fi
  nspawn=$(child_of "$(<"$work/$1/pid")")
  init=$(child_of "$nspawn" --exact systemd)
  with_host_environment nsenter --target "$init" --net --mount --uts --ipc --pid --cgroup bash -ec "cd; $2"
}

with_host_environment() {
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"
}

"$action" "$@"
