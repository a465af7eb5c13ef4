#!/usr/bin/env bash
# Process 1 of a host of site.sh. Its /var/lib is /run/site/hosts/NAME, and /run/site is shared by all hosts.
#
#   host.sh NAME
set -euo pipefail
(($$ == 1))
name=$1
run=/run/hosts/$name
echo "$name" >/proc/sys/kernel/hostname
mkdir -p "$run"/{dist,input,site,home,holdfast} "/run/site/hosts/$name/holdfast"
install -d -o postgres -g postgres "/run/site/hosts/$name/postgresql"
cat /proc/sys/kernel/random/uuid >"$run/boot_id"

mount --bind "$run/boot_id" /proc/sys/kernel/random/boot_id
mount --bind "/run/site/hosts/$name" /var/lib
for shared in dist input site; do mount --rbind "/run/$shared" "$run/$shared"; done
mount --rbind "$run" /run
mount -t sysfs sysfs /sys # It also hides the control groups, which would outlive the host.
mount -t tmpfs tmpfs /dev/shm
mount -t tmpfs -o mode=755 tmpfs /srv
mount -t tmpfs -o mode=755 tmpfs /var/cache
# shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/own-root.sh
[[ ! -f /run/site/disks/root-$name.img ]] || . /run/input/own-root.sh "/run/site/disks/root-$name.img"
cd /

holdfast-leash --no-standby-agent --state /var/lib/holdfast --run /run/holdfast -- \
  /run/dist/holdfast agent --state /var/lib/holdfast --run-dir /run/holdfast &
leash=$!
trap 'kill "$leash"; wait "$leash"' TERM
wait "$leash" || true
