# shellcheck shell=bash disable=SC2154
# After create_disk and start_writer, each stage starts and ends with a healthy disk and the writer running.

owner() { api a disks/data | jq -r .owner; }
other() { tr ab ba <<<"$1"; }
acknowledged() { wc -l <"$LAB/acknowledged"; }
writer_run() { tail -n 1 "$LAB/acknowledged" | cut -d ' ' -f 1; }
has_more() { (($(acknowledged) > $1)); }
has_restarted() { [[ $(writer_run) != "$1" ]]; }
writes() { eventually has_more $(($(acknowledged) + 5)); }
apply() { holdfast a apply -f - <<<"$1"; }

# copy_is ASKED NODE STATE
copy_is() { eventually answers "$1" disks/data ".copies[] | select(.node == \"$2\").state == \"$3\""; }

healthy() {
  eventually answers a "disks/${1:-data}" '.health == "healthy" and all(.copies[]; .activity.link == "connected")'
}

# has_every_record NODE
has_every_record() {
  sort "$LAB/acknowledged" >"$LAB/expected"
  on "$1" 'cat /srv/data/records' | sort | comm -13 - "$LAB/expected" >"$LAB/lost"
  [[ ! -s $LAB/lost ]] || fail "$(wc -l <"$LAB/lost") acknowledged records are lost"
  echo "$1 has all $(wc -l <"$LAB/expected") acknowledged records" >&2
}

# settled [RUN]: with RUN, the writer must not have been restarted.
settled() {
  healthy
  writes
  if (($#)) && has_restarted "$1"; then fail 'the writer was restarted'; fi
  has_every_record "$(owner)"
  if grep -i 'split.brain' "$LAB"/?/log; then fail 'DRBD saw a split brain'; fi
}

create_disk() {
  refused 'holds data' holdfast a disk create data --on a:/dev/dm-0 --on b:/dev/vdf
  on b 'echo /dev/vdc /mnt ext4 defaults >/etc/fstab'
  refused '/etc/fstab mounts' holdfast a disk create data --on a:/dev/dm-0 --on b:/dev/vdc
  on b ': >/etc/fstab'
  on a 'mount --bind /bin/false /sbin/mkfs.ext4'
  refused "now holds DRBD's metadata" holdfast a disk create data --on a:/dev/dm-0 --on b:/dev/dm-0
  eventually on a '! grep -q cs: /proc/drbd'
  on a 'umount /sbin/mkfs.ext4 && blkdiscard --force --zeroout /dev/dm-0'
  holdfast a disk create data --on a:/dev/dm-0 --on b:/dev/dm-0 --address a:10.9.1.11 --address b:10.9.1.12
  healthy
  holdfast b disk status
}

# start_writer [KEYS OF THE DISK]
start_writer() {
  apply "roles: { writer: { resources: {
    disk: { type: disk, ${1:-device: /dev/drbd/holdfast/data}, target: /srv/data },
    main: { type: process, depends-on: [disk], user: root,
      command: [/usr/bin/perl, $here/writer.pl, /srv/data/records] }
  } } }"
  writes
}

move() {
  local run
  run=$(writer_run)
  holdfast a role move writer --to "$(other "$(owner)")"
  eventually has_restarted "$run"
  settled
}

cut_replication() {
  local primary secondary run
  primary=$(owner) secondary=$(other "$primary") run=$(writer_run)
  unplug a 1
  copy_is a "$secondary" outdated
  writes
  refused 'no current copy' holdfast a role move writer --to "$secondary"
  refused 'has a current copy' holdfast a disk promote data "$secondary" --force
  refused 'no current copy' holdfast a can-i-reboot "$primary"
  refused 'Replicated disk data' holdfast a doctor
  plug a 1
  settled "$run"
}

stall_network() {
  local run before
  run=$(writer_run)
  unplug a 0 1
  unplug b 0 1
  sleep "$slowdown"
  before=$(acknowledged)
  sleep $((9 * slowdown))
  if has_more "$before"; then fail 'a write completed without the peer and the store'; fi
  plug a 0 1
  plug b 0 1
  settled "$run"
}

# The former primary is frozen with writes of its own, and must rejoin without a reset.
isolate_primary() {
  local primary run
  primary=$(owner) run=$(writer_run)
  unplug "$primary" 0 1
  eventually has_restarted "$run"
  writes
  run=$(writer_run)
  plug "$primary" 0 1
  settled "$run"
}

# The agent kills the leash and ends with it, so their sweeps must fail the frozen writes.
hang_leash() {
  local primary run
  primary=$(owner) run=$(writer_run)
  on "$primary" 'xargs kill -STOP </run/leash.pid'
  unplug "$primary" 1
  eventually has_restarted "$run"
  plug "$primary" 1
  eventually answers "$primary" cluster 'all(.nodes[]; .state == "up")'
  settled
}

# The takeover needs DRBD's helper, which must not be in a directory that a hardened host mounts with noexec.
cut_primary_power() {
  local primary run
  primary=$(owner) run=$(writer_run)
  on "$(other "$primary")" 'mount -o remount,bind,noexec /var/lib/holdfast; mount -o remount,noexec /run'
  power_off "$primary"
  power_on "$primary"
  eventually has_restarted "$run"
  settled
}

# The secondary first returns with a device that has another UUID in DRBD's metadata.
cut_secondary_power() {
  local primary secondary run uuid=$((32 * 1024 * 1024 - 4096 + 40)) copy=(dd bs=1 count=8 conv=notrunc status=none)
  primary=$(owner) secondary=$(other "$primary") run=$(writer_run)
  power_off "$secondary"
  "${copy[@]}" if="$LAB/$secondary/vdb" skip=$uuid of="$LAB/uuid"
  "${copy[@]}" if=/dev/urandom of="$LAB/$secondary/vdb" seek=$uuid
  power_on "$secondary"
  copy_is "$primary" "$secondary" outdated
  writes
  eventually answers "$primary" disks/data 'any(.problems[]; contains("belongs to another DRBD device"))'
  "${copy[@]}" if="$LAB/uuid" of="$LAB/$secondary/vdb" seek=$uuid
  settled "$run"
}

# The outdated copy must not take over, and the current one must start without it.
restart_only_copy() {
  local primary run
  primary=$(owner) run=$(writer_run)
  unplug a 1
  copy_is a "$(other "$primary")" outdated
  writes
  power_off "$primary"
  power_on "$primary"
  eventually has_restarted "$run"
  has_every_record "$primary"
  plug a 1
  settled
}

cut_all_power() {
  power_off a
  power_off b
  power_on a
  power_on b
  settled
}

set_table() { on "$1" "dmsetup load data --table '$2'; dmsetup --noudevsync resume --nolockfs data"; }

fail_primary_disk() {
  local primary run
  primary=$(owner) run=$(writer_run)
  set_table "$primary" '0 65536 error'
  copy_is a "$primary" failed
  writes
  if has_restarted "$run"; then fail 'a failed disk restarted the writer'; fi
  refused 'only current copy' holdfast a can-i-reboot "$(other "$primary")"
  holdfast a role move writer
  eventually has_restarted "$run"
  holdfast a disk replace data "$primary" --on "$primary:/dev/vdc"
  settled
}

# verify DISK
verify() {
  local before
  before=$(api a "disks/$1" | jq .verifiedAt)
  holdfast a disk verify "$1"
  eventually answers a "disks/$1" ".verifiedAt != $before"
}

repair() {
  local secondary run
  secondary=$(other "$(owner)") run=$(writer_run)
  dd if=/dev/urandom of="$LAB/$secondary/vdb" bs=4k seek=7000 count=1 conv=notrunc status=none
  verify data
  answers a disks/data '.differingBytes == 4096 and .health == "degraded"' || fail 'not exactly one block differs'
  holdfast a disk repair data "$secondary"
  settled "$run"
}

grow() {
  local run
  run=$(writer_run)
  set_table a '0 98304 linear /dev/vdb 0'
  set_table b '0 98304 linear /dev/vdb 0'
  holdfast a disk grow data
  (($(on "$(owner)" 'df --output=size /srv/data | tail -n 1') > 36000)) || fail 'the file system did not grow'
  healthy
  refused 'did not grow' holdfast a disk grow data
  settled "$run"
}

# Stops the writer, and compares the two images without DRBD.
compare_copies() {
  local images
  holdfast a role stop writer
  eventually answers a disks/data 'all(.copies[]; .activity.isPrimary == false)'
  mapfile -t images < <(api a disks/data |
    jq -r '.copies[] | .node + (.device | ltrimstr("/dev") | sub("dm-0"; "vdb"))')
  cmp -n "$(api a disks/data | jq '.copies[0].activity.bytes')" "$LAB/${images[0]}" "$LAB/${images[1]}"
  e2fsck -fn "$LAB/${images[0]}"
}

adopt() {
  mkdir -p "$LAB/old/public"
  echo adopted >"$LAB/old/public/file"
  mkfs.ext4 -q -d "$LAB/old" "$LAB/a/vdd"
  holdfast b disk create old --adopt --on a:/dev/vdd --on b:/dev/vdd --metadata a:/dev/vde --metadata b:/dev/vde
  healthy old
  # As 'recover volume' does while the role is offline.
  api b nodes/b/inspect-disk --json '{"device": "/dev/drbd/holdfast/old"}' |
    jq -e '.content == "ext4" and (.isReadOnly | not)'
}

is_shared() { [[ $(smbclient -N //10.9.0.45/public -E -c 'get file -') == *adopted* ]]; }

# After adopt.
share_files() {
  apply 'roles: { files: { preferred-owners: [b], resources: {
    disk: { type: disk, device: /dev/drbd/holdfast/old, target: /srv/files },
    address: { type: ip-address, address: 10.9.0.45/24 },
    public: { type: file-share, depends-on: [disk, address], protocol: smb, path: /srv/files/public,
      state: /srv/files/.samba, no-auth: yes }
  } } }'
  eventually is_shared
  refused 'uses disk old' holdfast a disk delete old
  holdfast a role move files --to a
  eventually answers a disks/old '.owner == "a"'
  eventually is_shared
}

# After share_files.
recover_volume() {
  create_vault
  back_up files /srv/files
  on a 'rm /srv/files/public/file'
  holdfast a recover volume files "${vault[@]}" --no-safety-copy --yes
  eventually is_shared
  healthy old
  holdfast a role delete files-backup
  holdfast a role delete files
  eventually answers a disks/old '.role == null'
}

# After adopt.
share_volume() {
  holdfast a volume create old --device /dev/drbd/holdfast/old --path /srv/old
  eventually on a 'grep adopted /srv/old/public/file'
  eventually on b 'grep adopted /srv/old/public/file; echo new >/srv/old/new; sync /srv/old/new'
  holdfast a volume move old --wait --timeout 5m
  on a 'grep new /srv/old/new'
  holdfast a role delete old
  eventually answers a disks/old '.role == null'
}

delete_adopted() {
  holdfast a disk delete old
  eventually on a 'test ! -e /dev/drbd7901'
  eventually on b 'test ! -e /dev/drbd7901'
  cmp "$LAB"/{a,b}/vdd
}

# The only stage that loses records, on request.
force_promotion() {
  local primary secondary run
  primary=$(owner) secondary=$(other "$primary") run=$(writer_run)
  cp "$LAB/acknowledged" "$LAB/mirrored"
  unplug "$primary" 1
  copy_is a "$secondary" outdated
  writes
  unplug "$primary" 0
  eventually answers "$secondary" disks/data '.health == "unavailable"'
  refused 'are lost' holdfast "$secondary" disk promote data "$secondary"
  holdfast "$secondary" disk promote data "$secondary" --force --dry-run
  if has_restarted "$run"; then fail 'an outdated copy took over'; fi
  cat "$LAB/mirrored" >"$LAB/acknowledged"
  holdfast "$secondary" disk promote data "$secondary" --force
  eventually has_restarted "$run"
  plug "$primary" 0 1
  healthy
  has_every_record "$secondary"
}
