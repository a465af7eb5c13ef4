# shellcheck shell=bash
# A storage server, a one-node cluster and an appliance, side by side in the test VM. StorageRecoveryTests
# sources it. The two agents share the kernel's iSCSI initiator.
set -euo pipefail
site=/mnt/site
product=${HOLDFAST_FOLDER%/tests/*}/dist
san=iqn.2026-01.test.holdfast:san
db_disk=/dev/disk/by-id/wwn-db
vault=(--vault "$site/appliance/data/vaults/office" --password-file "$site/appliance/data/secrets/office.password")
export HOLDFAST_LISTEN=none DOTNET_EnableWriteXorExecute=0

node() { HOLDFAST_RUN=$site/node/run HOLDFAST_STATE=$site/node/state "$product/holdfast" "$@"; }
appliance() { HOLDFAST_RUN=$site/appliance/run HOLDFAST_STATE=$site/appliance/state "$product/holdfast" "$@"; }
recover() { appliance recover "$@" "${vault[@]}"; }
sql() { "$(echo /usr/lib/postgresql/*/bin/psql)" -h /tmp -p 5544 -U postgres -qAtc "$1"; }

eventually() {
  local end=$((SECONDS + 300))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "timed out: $*" >&2; return 1; }
    sleep 0.5
  done
}

# Each machine and the storage server has a control group, by which it is ended.
spawn() {
  mkdir -p "/sys/fs/cgroup/$1"
  (
    echo "$BASHPID" >"/sys/fs/cgroup/$1/cgroup.procs"
    exec "${@:2}"
  ) </dev/null >>"$site/$1.log" 2>&1 &
}

power_off() {
  [[ -d /sys/fs/cgroup/$1 ]] || return 0
  echo 1 >"/sys/fs/cgroup/$1/cgroup.kill"
  eventually grep -qx 'populated 0' "/sys/fs/cgroup/$1/cgroup.events"
}

power_on() {
  local folders=(--state "$site/$1/state")
  mkdir -p "$site/$1/state" "$site/$1/run"
  spawn "$1" "$product/holdfast-leash" "${folders[@]}" --run "$site/$1/run" --no-standby-agent -- \
    "$product/holdfast" agent "${folders[@]}" --run-dir "$site/$1/run"
  eventually test -S "$site/$1/run/agent.sock"
}

start_storage() {
  : >"$site/storage.log"
  spawn storage "$product/holdfast" iscsi serve --image "$site/db.img" --image "$site/files.img" --write-through \
    --state "$site/san" --listen 10.9.0.3:3260 --iqn $san --chap-user node --chap-secret-file "$site/san.secret" \
    --run-dir "$site/san-run"
  eventually grep -q Serving "$site/storage.log"
}

# create_site DB_MIB: the administrator logs in to the first LUN. The second is left to its disk resource.
create_site() {
  modprobe -a iscsi_tcp sd_mod loop ext4 crc32c_generic quota_v2
  mkdir -p $site/appliance/data /run/lock/iscsi /dev/disk/by-id
  chmod 755 $site
  for host in 1 2 3; do ip address add 10.9.0.$host/32 dev lo; done
  cp /etc/iscsi/iscsid.conf $site/iscsid.conf
  printf '%s\n' 'node.session.timeo.replacement_timeout = 20' 'node.conn[0].timeo.noop_out_interval = 0' \
    >>/etc/iscsi/iscsid.conf
  pidof iscsid >/dev/null || iscsid

  mkfs.ext4 -q $site/appliance.img "$((4 * $1 + 256))M" >/dev/null
  mount -o loop $site/appliance.img $site/appliance/data
  install -d -o postgres $site/db
  (cd / && setpriv --reuid postgres --regid postgres --init-groups \
    /usr/lib/postgresql/*/bin/initdb --no-sync --no-locale --wal-segsize=1 -D $site/db/pg >/dev/null 2>&1)
  mkfs.ext4 -q -d $site/db $site/db.img "$1M" >/dev/null
  mkfs.ext4 -q -O quota,project $site/files.img 24M >/dev/null
  rm -r $site/db
  echo storage-secret >$site/san.secret
  start_storage
  iscsiadm -m node -o new -T $san -p 10.9.0.3:3260,1 >/dev/null
  iscsiadm -m node -T $san -o update -n node.session.auth.authmethod -v CHAP \
    -n node.session.auth.username -v node -n node.session.auth.password -v storage-secret
  iscsiadm -m node -T $san --login >/dev/null
  eventually compgen -G '/sys/class/scsi_disk/*:0/device/block/*'
  ln -s "/dev/$(basename /sys/class/scsi_disk/*:0/device/block/*)" $db_disk # As udev would.

  power_on node
  power_on appliance
  node cluster create office --node a --address 10.9.0.1 --profile wan --no-management
  appliance cluster create appliance --node s --single-node --profile wan
  appliance appliance init office --address 10.9.0.2 --directory $site/appliance/data
}

declare_database() {
  cat >$site/db.yaml <<END
roles:
  db:
    resources:
      data: { type: disk, device: $db_disk, target: /srv/db, start-timeout: 3m }
      server:
        type: process
        depends-on: [data]
        user: postgres
        stop-signal: INT
        command: [$(echo /usr/lib/postgresql/*/bin/postgres), -D, /srv/db/pg, -k, /tmp, -p, "5544", -h, "",
          -c, shared_buffers=8MB, -c, autovacuum=off, -c, max_wal_size=8MB]
END
  node apply --wait --timeout 5m -f $site/db.yaml
  eventually sql 'create table rows (id text primary key)'
}

# declare_job NAME KEYS
declare_job() {
  node apply -f - <<END
{ kind: Job, name: $1, schedule: on-demand, user: root, vault: ${vault[1]}, password-file: ${vault[3]}, $2 }
END
}

# An image job cannot read a mounted disk without LVM.
back_up_database() {
  declare_job db-image "run: image, path: $db_disk"
  node recover protect "${vault[@]}"
  node role stop db --wait --timeout 5m
  node job run db-image --wait --timeout 5m
  node role start db --wait --timeout 5m
  eventually sql 'select 1'
}

# Inserts rows until it is ended, and notes each acknowledged one.
start_inserts() {
  # shellcheck disable=SC2016
  spawn client bash -c '. "$1"; n=0; while n=$((n + 1)); sleep 0.25; do
    if sql "insert into rows values ('\''$2-$n'\'')"; then echo "$2-$n" >>$site/acknowledged; fi
  done' client "${BASH_SOURCE[0]}" "$1"
}

show_logs() {
  timeout 60 env HOLDFAST_RUN=$site/node/run "$product/holdfast" events --limit 40 || true
  tail -n 12 $site/{node,appliance,storage}.log $site/*/state/log/* || true
}

remove_site() {
  set +e
  for group in client operator node appliance; do power_off $group; done
  umount /srv/db /srv/files
  iscsiadm -m node --logoutall=all
  iscsiadm -m node -o delete
  power_off storage
  umount $site/appliance/data
  cp $site/iscsid.conf /etc/iscsi/iscsid.conf
  for host in 1 2 3; do ip address delete 10.9.0.$host/32 dev lo; done
  rm -rf $site $db_disk
  set -e
}
