# shellcheck shell=bash disable=SC2154
# Backups and recoveries of a replicated disk. The stages run in this order, and the first starts the writer.

vault=(--vault rest:http://10.9.2.1:8000/office/ --password-file "$LAB/password")

give_password() { on "$1" "mkdir -p $LAB; echo password-of-the-lab >$LAB/password"; }

create_vault() {
  echo password-of-the-lab >"$LAB/password"
  give_password a
  give_password b
  mkdir -p "$LAB/vaults"
  holdfast a vault-server --data "$LAB/vaults" --listen 10.9.2.1:8000 --no-auth >&2 &
  eventually holdfast a vault init "${vault[@]}"
}

# back_up ROLE PATH [MORE KEYS]
back_up() {
  apply "{ kind: Job, name: $1-backup, run: backup, schedule: '0 2 29 2 *', user: root, paths: [$2],
    vault: '${vault[1]}', password-file: $LAB/password, placement: { with: $1 }${3:+, $3} }"
  holdfast a job run "$1-backup" --wait --timeout 10m
}

# A recovery returns to the last backup, so the records after it no longer count.
back_up_writer() {
  cp "$LAB/acknowledged" "$LAB/backed-up"
  back_up writer /srv/data 'source: snapshot, consistency: crash'
  holdfast a recover protect "${vault[@]}"
}

forget_later_records() { cat "$LAB/backed-up" >"$LAB/acknowledged"; }

create_on_lvm() {
  local node
  for node in a b; do
    on $node 'export LVM_SUPPRESS_FD_WARNINGS=1; modprobe dm-snapshot; vgcreate -q vg /dev/vdg
      lvcreate -q -Zn -L 32M -n data vg; lvcreate -q -Zn -L 304M -n xfs vg'
  done
  holdfast a disk create data --on a:/dev/vg/data --on b:/dev/vg/data --address a:10.9.1.11 --address b:10.9.1.12
  holdfast a disk create xfs --on a:/dev/vg/xfs --on b:/dev/vg/xfs --filesystem xfs
  holdfast a disk verify data --every 7d
  healthy
  start_writer
  create_vault
}

# The snapshot is taken below DRBD, without a freeze, so its journal must be replayed.
back_up_snapshots() {
  local run
  run=$(writer_run)
  back_up_writer
  holdfast a restore "${vault[@]}" latest --path /srv/data --target "$LAB/restored"
  sort "$LAB/restored/srv/data/records" | comm -13 - <(sort "$LAB/backed-up") | cmp - /dev/null
  on "$(owner)" '! lvs --noheadings -o origin 2>/dev/null | grep data'
  settled "$run"

  mount_on_a xfs
  on a 'echo unflushed >/srv/xfs/file'
  back_up xfs /srv/xfs 'source: snapshot, consistency: crash'
  holdfast a restore "${vault[@]}" latest --path /srv/xfs --target "$LAB/restored"
  grep unflushed "$LAB/restored/srv/xfs/file"
  holdfast a role delete xfs-backup
  retire xfs
}

on_appliance() { PATIENCE=1500 on c "$product/holdfast $* ${vault[*]}"; }
has_device() { answers a roles/writer ".declaration | test(\"device: .?$1\")"; }

create_appliance() {
  local node
  create_node c
  await_agent c
  for node in a b c; do
    on $node "modprobe -a iscsi_tcp sd_mod loop crc32c_generic; mkdir -p /run/lock/iscsi /etc/iscsi
      echo InitiatorName=iqn.2026-01.test.holdfast:$node >/etc/iscsi/initiatorname.iscsi
      echo 'node.conn[0].timeo.noop_out_interval = 0' >>/etc/iscsi/iscsid.conf; iscsid >/dev/null 2>&1"
  done
  give_password c
  holdfast c cluster create appliance --node c --single-node --profile wan
  on c "$product/holdfast appliance init office --address 10.9.0.13 --directory /var/lib/holdfast/appliance"
  holdfast c role stop management # The console is not needed, and slow to emulate.
}

stand_in() {
  back_up_writer
  holdfast a role stop writer --wait --timeout 10m
  forget_later_records
  on_appliance recover storage --yes
  holdfast a role start writer
  writes
  has_device iscsi:// || fail 'the role does not use the appliance'
}

# The copies are back with their old content, which the failback must not use.
fail_back() {
  refused 'There is no replicated disk' on_appliance recover failback --to /dev/drbd/holdfast/none --dry-run
  refused 'add --overwrite' on_appliance recover failback --yes
  on_appliance recover failback --overwrite --yes
  has_device /dev/drbd/holdfast/data || fail 'the role does not use the replicated disk'
  answers a roles 'all(.[]; .name | endswith("-failback") | not)' || fail 'the temporary role is left'
  settled
  power_off c
  verify data
  answers a disks/data '.differingBytes == 0' || fail 'the copies differ'
  move
}

rebuild() {
  local node devices=(--devices writer/disk=a:/dev/dm-0+b:/dev/dm-0)
  back_up_writer
  for node in a b; do
    power_off $node
    install_node $node
    power_on $node
  done
  forget_later_records
  psql -h 10.9.0.1 -U postgres -qc 'create database rebuilt'
  create_cluster rebuilt
  give_password a
  give_password b
  refused 'data for writer/disk cannot be created' holdfast a recover cluster "${vault[@]}" --yes
  refused 'holds data' holdfast a recover cluster "${vault[@]}" --yes --devices writer/disk=a:/dev/dm-0+b:/dev/vdf
  holdfast a recover cluster "${vault[@]}" "${devices[@]}" --dry-run
  answers a disks '.disks == []' || fail 'a plan created a disk'
  holdfast a recover cluster "${vault[@]}" "${devices[@]}" --yes
  settled
  answers a disks/data '[.copies[].address] | sort == ["10.9.1.11", "10.9.1.12"]' || fail 'the addresses changed'
  move
}
