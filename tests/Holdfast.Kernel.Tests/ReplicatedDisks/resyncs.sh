# shellcheck shell=bash disable=SC2154
# Copies that return changed, and resyncs that fail. Each stage has a disk of its own, on a part of the nodes' vdg.

by_id=/dev/disk/by-id/dm-uuid-LVM

# map_at_boot NODE NAME START SIZE: from the next boot on, these MiB of vdg are a device that looks like an LV.
map_at_boot() {
  on "$1" "cat >/var/lib/holdfast/lab/$2.sh <<'END'
dmsetup --noudevsync create $2 --table '0 $(($4 << 11)) linear /dev/vdg $(($3 << 11))'
ln -s /dev/\$(dmsetup info -c --noheadings -o blkdevname $2) $by_id-$2
END
sync -f /var/lib/holdfast"
}

# map NAME START SIZE
map() {
  local node
  for node in a b; do
    map_at_boot $node "$@"
    on $node "sh /var/lib/holdfast/lab/$1.sh"
  done
}

# remap NODE NAME TABLE: the lines of the table are separated by semicolons.
remap() { on "$1" "tr ';' '\n' <<<'$3' | dmsetup load $2; dmsetup --noudevsync resume --nolockfs $2"; }

# create_mapped NAME [OPTION…]
create_mapped() {
  holdfast a disk create "$1" --on "a:$by_id-$1" --on "b:$by_id-$1" --address a:10.9.1.11 --address b:10.9.1.12 "${@:2}"
}

has_mounted() { on "$1" "mountpoint -q /srv/$2"; }
has_problem() { answers a "disks/$1" "any(.problems[]; contains(\"$2\"))"; }

mount_on_a() {
  healthy "$1"
  apply "roles: { $1: { preferred-owners: [a], failback: never, resources: {
    disk: { type: disk, device: /dev/drbd/holdfast/$1, target: /srv/$1 } } } }"
  eventually has_mounted a "$1"
}

# stamp NAME WORD: overwrites a file in place, as a database does, and then commits the journal.
stamp() {
  on a "yes $2 2>/dev/null | dd of=/srv/$1/pages bs=1M count=2 iflag=fullblock conv=notrunc,fsync status=none
    touch /srv/$1/$2; sync -f /srv/$1"
}

# both_have NAME WORD: a healthy disk must have the stamp on each node, and no differing block.
both_have() {
  local node
  healthy "$1"
  verify "$1"
  answers a "disks/$1" '.differingBytes == 0' || fail "the copies of $1 differ"
  for node in a b; do
    answers a "disks/$1" ".owner == \"$node\"" || holdfast a role move "$1" --to $node
    eventually has_mounted $node "$1"
    on $node "yes $2 2>/dev/null | cmp -n 2M - /srv/$1/pages"
  done
}

retire() {
  holdfast a role delete "$1"
  eventually answers a "disks/$1" '.role == null'
  holdfast a disk delete "$1"
}

# One power cut of both nodes, during which three disks change.
return_changed() {
  local name
  map enlarged 0 32
  map blanked 200 32
  map blanked-meta 240 4
  create_mapped enlarged
  on a "mkfs.ext4 -q -b 4096 $by_id-blanked"
  holdfast a disk create blanked --adopt --on "a:$by_id-blanked" --on "b:$by_id-blanked" \
    --metadata "a:$by_id-blanked-meta" --metadata "b:$by_id-blanked-meta"
  holdfast a disk create renamed --on a:/dev/vdd --on b:/dev/vdd
  for name in enlarged blanked renamed; do mount_on_a $name; done
  stamp enlarged early
  unplug b 1
  for name in enlarged blanked renamed; do stamp $name late; done
  holdfast a role stop enlarged --wait --timeout 10m

  # The bitmap gains a block for each 128 MiB, and drbdmeta then shifts it.
  map_at_boot a enlarged 0 160
  map_at_boot b enlarged 0 160
  power_off a
  power_off b
  fallocate --punch-hole --offset 200M --length 32M "$LAB/a/vdg"
  mv "$LAB/b/vdd" "$LAB/b/vde"
  mkfs.ext4 -q "$LAB/b/vdd" 32M
  cp "$LAB/b/vdd" "$LAB/stranger"
  plug b 1
  power_on a
  power_on b
  eventually answers a cluster 'all(.nodes[]; .state == "up")'
  holdfast a role start enlarged
  for name in enlarged blanked renamed; do
    both_have $name late
    retire $name
  done
  cmp "$LAB/stranger" "$LAB/b/vdd"
}

revert_standby() {
  map reverted 300 304
  create_mapped reverted --filesystem xfs
  mount_on_a reverted
  stamp reverted early
  dd if="$LAB/b/vdg" of="$LAB/snapshot" bs=1M skip=300 count=304 conv=sparse status=none
  stamp reverted late
  power_off b
  eventually answers a disks/reverted '.copies[] | select(.node == "b").state == "outdated"'
  dd if="$LAB/snapshot" of="$LAB/b/vdg" bs=1M seek=300 conv=notrunc status=none
  power_on b
  eventually has_problem reverted 'is older than when it left'
  PATIENCE=900 both_have reverted late
  retire reverted
}

# A clone has the copy's ID, but may be somebody's snapshot.
replace_in_place() {
  map reused 700 32
  map clone 740 32
  create_mapped reused
  mount_on_a reused
  stamp reused only
  on b "dd if=$by_id-reused of=$by_id-clone bs=1M iflag=direct oflag=direct status=none"
  remap b reused '0 65536 error'
  stamp reused failed
  eventually has_problem reused 'has failed'
  remap b reused "0 65536 linear /dev/vdg $((700 << 11))"
  refused 'holds data' holdfast a disk replace reused b --on "b:$by_id-clone"
  eventually holdfast a disk replace reused b --on "b:$by_id-reused"
  both_have reused failed
  retire reused
}

# The bad sector is in free space, and so only the resync reads it.
meet_bad_sector() {
  local start=$((800 << 11)) epoch
  map aged 800 32
  map spare 840 32
  create_mapped aged
  mount_on_a aged
  epoch=$(api a roles/aged | jq -e .summary.epoch)
  remap a aged "0 61440 linear /dev/vdg $start;61440 8 error;61448 4088 linear /dev/vdg $((start + 61448))"
  holdfast a disk replace aged b --on "b:$by_id-spare"
  eventually has_problem aged 'has unreadable blocks'
  stamp aged served
  answers a roles/aged ".summary.epoch == $epoch" || fail 'the resync restarted the role'
  remap a aged "0 65536 linear /dev/vdg $start"
  holdfast a disk resume aged
  both_have aged served
}

# After meet_bad_sector. The source passes the error on, and only the kernel's log tells the next agent.
fail_write_without_agent() {
  local start=$((800 << 11)) device
  holdfast a role move aged --to a --wait --timeout 10m
  holdfast a disk rate aged 1MiB
  map second-spare 880 32
  device=drbd$(api a disks/aged | jq .port)
  remap a aged "0 61440 linear /dev/vdg $start;61440 8 error;61448 4088 linear /dev/vdg $((start + 61448))"
  holdfast a disk replace aged b --on "b:$by_id-second-spare"
  eventually on a "grep -q '${device#drbd}: cs:SyncSource' /proc/drbd"
  on a "xargs pgrep -f 'holdfast agent' -P </run/leash.pid | xargs kill -KILL
    dd if=/dev/zero of=/dev/$device bs=4k seek=7680 count=1 oflag=direct status=none || true
    dmesg | grep '$device: local WRITE IO error'"
  eventually answers a disks/aged '.health == "unavailable" and any(.copies[]; .state == "failed")'
  remap a aged "0 65536 linear /dev/vdg $start"
  holdfast a disk rate aged default
  refused 'writes that failed on its device' holdfast a disk promote aged a
  holdfast a disk promote aged a --force
  holdfast a role start aged
  both_have aged served
  retire aged
}

# After create_disk and start_writer. Pings still pass, so only the write timeout ends the connection.
drop_large_packets() {
  local run
  run=$(writer_run)
  on a 'ip link set eth1 gso_max_segs 1'
  on b 'ip link set eth1 gso_max_segs 1'
  ip link set "tap$(other "$(owner)")1" mtu 1400
  eventually has_problem data 'compare the MTU'
  writes
  eventually has_problem data 'lost its connection 2 times'
  writes
  ip link set tapa1 mtu 1500
  ip link set tapb1 mtu 1500
  holdfast a disk resume data
  settled "$run"
}

# After create_disk and start_writer.
pause_resync() {
  local secondary run
  secondary=$(other "$(owner)") run=$(writer_run)
  unplug a 1
  copy_is a "$secondary" outdated
  holdfast a disk pause data
  plug a 1
  sleep $((10 * slowdown))
  has_problem data 'is paused' || fail 'the pause did not last'
  answers a disks/data ".copies[] | select(.node == \"$secondary\").state == \"outdated\"" || fail 'it resynchronized'
  holdfast a disk resume data
  settled "$run"
}

create_terabytes() {
  local before
  before=$(du -m "$LAB/b/vdg" | cut -f 1)
  map huge 1024 $((4 << 20))
  create_mapped huge
  mount_on_a huge
  stamp huge sparse
  holdfast a role move huge --to b --wait --timeout 10m
  on b 'yes sparse 2>/dev/null | cmp -n 2M - /srv/huge/pages'
  (($(du -m "$LAB/b/vdg" | cut -f 1) < before + 1024)) || fail 'unused space was copied'
}
