#!/usr/bin/env bash
# Creates the archive for StoredProtectionTests with a released build. Needs root, etcd, PostgreSQL 15, qemu, jq and xz.
#
#   generate-protection.sh DIST ARCHIVE.tar.xz
# shellcheck disable=SC2154 # The variables of site.sh and protection.sh.
set -euo pipefail

create_cluster() {
  mkdir fleet guest
  qemu-img create -q -f qcow2 guest/disk.qcow2 16M
  qemu-io -c 'write -P 0x11 1M 2M' guest/disk.qcow2
  write_tree documents
  create_disk documents 16M -d documents
  power_on a b laptop
  on a holdfast cluster create office --address 10.77.0.11 --profile wan --management-address 10.77.0.10/24
  on b holdfast node join --address 10.77.0.12 --token "$(on a holdfast cluster token --json | jq -r .token)"
  on a holdfast apply -f /run/input/protection.yaml
  eventually on a holdfast settings set history.{operations,events,audit,owners,alerts,charts}Days=36500
}

write_second_factor() {
  local password
  password=$(on a holdfast console password anna --level admin --json | jq -r .oneTimePassword)
  console POST session "{\"name\": \"anna\", \"password\": \"$password\", \"newPassword\": \"password of anna\"}"
  console POST session/second-factor '{"name": "anna", "password": "password of anna"}' | jq -j .key >anna.totp
  sign_in_anna "\"newCode\": \"$(next_code)\"" | jq -r '.recoveryCodes[]' >anna.codes
  sign_in_anna "\"code\": \"$(head -n 1 anna.codes)\""
  on a holdfast console second-factor set required
}

apply_talker() { # SECRET
  on a holdfast apply --wait -f - <<YAML
roles:
  talker:
    possible-owners: [a]
    resources:
      main: { type: process, command: [sh, -c, 'echo "it is \$WORD"; exec sleep infinity'], environment: { WORD: $1 } }
YAML
}

# Only the masks know the first value, because the role no longer has it.
write_log_masks() {
  apply_talker first-secret-4711
  eventually sh -c 'grep -r first-secret-4711 hosts/a/holdfast/log'
  on a holdfast logs talker
  apply_talker second-secret-4712
}

write_fleet() {
  holdfast vault init --vault offsite
  on a holdfast vault set offsite location=/run/site/offsite passwordFile=/run/site/password
  on a holdfast apply -f /run/input/protection-policies.yaml
  eventually on a holdfast fleet list
  on laptop holdfast fleet enroll "$(on a holdfast fleet add laptop --label laptops --quota 1G --json | jq -r .token)"
  on a holdfast fleet add pending --lifetime 7d
  on laptop cp -a /run/site/documents /srv
  describe_tree_on laptop /srv/documents >expected/laptop
  back_up_laptop
  eventually has_copies 1
}

write_wal_chain() {
  local standby
  eventually database_replicates
  on a holdfast database credentials orders --password >database.password
  on a holdfast database credentials orders --ca >database.crt
  query 10.77.0.101 "create table orders as select id, 'in the base backup' note from generate_series(1, 100) id"
  on a holdfast job run orders-base --wait
  query 10.77.0.101 "update orders set note = 'on the first timeline' where id > 80"
  query 10.77.0.101 'select pg_current_wal_lsn()' >expected/lsn
  describe_orders 10.77.0.101 >expected/orders-at-lsn
  store_wal
  standby=$(on a holdfast database status orders --json | jq -r '["a", "b"] - [.primary] | first')
  on a holdfast role move orders --to "$standby" --wait
  eventually database_replicates
  query 10.77.0.101 "update orders set note = 'on the second timeline' where id > 90"
  describe_orders 10.77.0.101 >expected/orders
  store_wal
}

# qemu-io keeps a file's bitmaps up to date, as a guest's qemu does.
write_while_stopped() { # COMMAND
  on a holdfast role stop guest --wait
  qemu-io -c "$1" guest/disk.qcow2
}

# The second backup is incremental, and the last write is only in the disk and its bitmap.
write_guest_backups() {
  on a holdfast role start guest --wait
  on a holdfast job run guest-backup --wait
  write_while_stopped 'write -P 0x22 2M 64k'
  describe_disk guest/disk.qcow2 >expected/guest
  on a holdfast role start guest --wait
  on a holdfast job run guest-backup --wait
  write_while_stopped 'write -P 0x33 8M 64k'
  qemu-img info --output json guest/disk.qcow2 | jq -e '[..| .bitmaps? // empty | .[].flags] | unique == [["auto"]]'
}

write_sealed_manifest() {
  local loop
  holdfast recover key create recovery.key
  on a holdfast recover key set /run/site/recovery.key --saved

  # Only the image of a device records the file system's UUID.
  loop=$(losetup --find --show disks/documents.img)
  exec 5<"$loop"
  losetup --detach "$loop" # Takes effect when the descriptor is closed.
  holdfast backup --image "$loop" --tag documents
  exec 5<&-
  describe_tree documents >expected/documents
  eventually test -s hosts/b/holdfast/recovery-key.pub
  on a holdfast recover protect "${site_vault[@]}"
}

# A machine that has only the state of node b and a stand-in kernel. It borrows this machine's programs.
write_sealed_machine() {
  mkdir -p machine/{boot,dev,etc,proc,run,sys,tmp,var/lib,host/usr,host/dist,host/site}
  cp -a hosts/b/holdfast machine/var/lib
  rm -r machine/var/lib/holdfast/{etcd,log} -f
  ln -s host/usr machine/usr
  ln -s usr/{bin,sbin,lib,lib64} machine
  echo kernel >machine/boot/vmlinuz-6.1.0-9
  echo initrd >machine/boot/initrd.img-6.1.0-9
  echo '/dev/old / ext4 defaults 0 1' >machine/etc/fstab
  echo 'root:x:0:0::/:/bin/sh' >machine/etc/passwd
  describe_tree machine/var/lib/holdfast/trust >expected/trust
  mkfs.ext4 -q -d machine machine.img 64M
  # shellcheck disable=SC2016 # The inner shell expands them.
  unshare --mount bash -ec '
    mount -o loop machine.img machine
    cd machine
    for directory in dev run; do mount -t tmpfs tmpfs $directory; done
    mount -t proc proc proc
    mount -t sysfs sysfs sys
    mount -o bind,ro /usr host/usr
    mount -o bind,ro /run/dist host/dist
    mount -o bind /run/site host/site
    cp -a /dev/null /dev/urandom "$(findmnt -no SOURCE .)" dev
    chroot . env XDG_CACHE_HOME=/run/cache /host/dist/holdfast backup --machine --exclude /host \
      --vault /host/site/vault --password-file /host/site/password'
}

write_reports() {
  describe_protection expected/cluster
  trim expected/cluster/database.json '{replication, onStandbyLoss, parameters, promotions}'
  trim expected/cluster/laptop.json '.machine |= {name, settings, hostname, os, client, enrolled}'
}

generate() { # DIST SCRIPTS ARCHIVE
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/site.sh
  . "$2/site.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/protection.sh
  . "$2/protection.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/generating.sh
  . "$2/generating.sh"
  cp -RL "$1" /run/scratch/dist # The inventory records the source of a mount, which would be a path of this machine.
  install_build /run/scratch/dist "$2"
  install_declarations "$2"
  mkdir disks expected
  echo 'test password' >password
  holdfast vault init

  create_cluster
  write_second_factor
  write_log_masks
  write_fleet
  write_wal_chain
  write_guest_backups
  write_sealed_manifest
  write_reports
  on a holdfast cluster stop --yes
  power_off a b laptop
  write_sealed_machine
  describe_vault expected/vault
  write_archive "$3" anna.* database.* disks expected fleet guest hosts offsite password recovery.key vault
}

if (($# != 2)); then
  sed -n '2,4s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
arguments=$(printf '%q ' "$(realpath "$1")" "$here" "$(realpath "$2")")
exec "$here/sandbox.sh" "$(declare -f); generate $arguments"
