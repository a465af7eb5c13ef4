#!/usr/bin/env bash
# Creates the archive for StoredFilesTests and StoredSiteTests with a released build. Needs root, etcd, PostgreSQL 15,
# qemu with its iSCSI driver, jq and xz. generate-drill.sh creates the report.
#
#   generate-site.sh DIST REPORT.json ARCHIVE.tar.xz
# shellcheck disable=SC2154 # The variables of site.sh.
set -euo pipefail

change_tree() ( # DIRECTORY
  cd "$1"
  echo 'overwritten' | dd of=large bs=1M seek=12 conv=notrunc,fsync
  truncate -s 1500000 nested/numbers
  mv letter nested/renamed
  rm obsolete
  echo 'created' >new
  touch -d 2020-02-02 large nested/numbers nested new
)

write_instant_restore() {
  write_tree original
  seq -f '%01000.0f' 10001 34000 >original/large
  holdfast backup /run/site/original --tag tree
  restore_instantly --hydration-rate 0
  cmp -n 6M original/large files/instant/large
  change_tree files/instant
  change_tree original
  describe_tree original >expected/instant
  holdfast recovery stop instant

  # Some chunks are there, and others are still missing.
  cmp -n 6M original/large files/instant/.holdfast-instant/files/large
  if cmp original/large files/instant/.holdfast-instant/files/large; then exit 1; fi
}

write_overlay() {
  local writes=(-c 'write -P 0x5a 1M 128k' -c 'write -P 0x33 2052k 4k' -c 'write -z 3M 64k' -c 'write -P 0x11 12M 512')
  seq -f '%01000.0f' 4000 >original.img
  truncate -s 16M original.img
  holdfast backup --image /run/site/original.img --tag image
  serve_overlay
  qemu-io -f raw "${writes[@]}" "$overlay_lun"
  qemu-io -f raw "${writes[@]}" original.img
  sha256sum <original.img >expected/overlay
  describe_overlay | same expected/overlay
  holdfast recovery stop overlay
}

write_folder_sync() {
  write_tree files/office
  echo 'draft' | tee files/office/{report,disputed,agenda} >files/office/minutes
  sync_folders --verbose
  echo 'final' >files/office/report
  rm files/office/obsolete
  sync_folders --verbose
  echo 'edited in the office' >files/office/disputed
  echo 'edited on the road' >files/laptop/disputed
  sync_folders --verbose
  ls files/office/disputed.conflict-*
}

create_cluster() {
  create_disk data 16M
  create_disk documents 16M
  truncate -s 1M disks/guest.img
  mkdir files/{east,west}
  power_on a b appliance
  on appliance holdfast cluster create appliance --single-node --profile wan
  on appliance holdfast appliance init office --address 10.77.0.50 --directory /run/site/appliance \
    --password-file /run/site/password
  on appliance holdfast role stop management --wait
  on a holdfast cluster create office --address 10.77.0.11 --profile wan --management-address 10.77.0.10/24
  on b holdfast node join --address 10.77.0.12 --token "$(on a holdfast cluster token --json | jq -r .token)"
  on a holdfast node set a secondAddress=10.78.0.11
  on a holdfast node set b secondAddress=10.78.0.12 jobs=3 'description=rack 4'
  on a holdfast apply -f /run/input/site.yaml
}

write_volume() {
  eventually on a mountpoint /srv/data
  eventually on b mountpoint /srv/data
  on b bash -ec "$(declare -f write_tree); write_tree /srv/data/tree"
  describe_tree_on a /srv/data/tree >expected/volume
  on a holdfast job run data-backup --wait
}

write_database() {
  local standby
  eventually database_replicates
  on a holdfast database credentials orders --password >database.password
  on a holdfast database credentials orders --ca >database.crt
  query 10.77.0.101 "create table orders as select id, 'on the first primary' note from generate_series(1, 100) id"
  standby=$(on a holdfast database status orders --json | jq -r '.primary as $primary | ["a", "b"] - [$primary] | first')
  on a holdfast role move orders --to "$standby" --wait
  eventually database_replicates
  query 10.77.0.101 "update orders set note = 'after the switchover' where id > 90"
  describe_orders 10.77.0.101 >expected/orders
  describe_copies >expected/copies
}

has_sync() { on a holdfast sync show projects --json | jq -e "$1"; } # FILTER

write_cluster_sync() {
  echo 'draft' | tee files/east/{agenda,disputed,minutes} >files/east/report
  eventually diff -r -x .holdfast files/east files/west
  on a holdfast sync pause projects
  eventually has_sync '.sync.state == "paused"'
  echo 'edited in the east' >files/east/disputed
  echo 'edited in the west' >files/west/disputed
  on a holdfast sync resume projects
  eventually compgen -G 'files/west/disputed.conflict-*'
  eventually diff -r -x .holdfast files/east files/west
  eventually has_sync '.sync.state == "idle"'
}

# The role stays stopped, because the kernel's iSCSI initiator does not work in a network namespace. qemu writes instead.
write_stand_in() {
  local loop writes=(-c 'write -P 0x5a 15M 64k')
  write_tree shop
  create_disk shop 15M -d shop
  truncate -s 16M disks/shop.img
  on a holdfast apply -f - <<'YAML'
roles:
  shop:
    desired: offline
    resources:
      disk: { type: disk, device: /run/site/disks/shop.img, target: /srv/shop, fence: lease }
YAML

  # Only the image of a device records the file system's UUID.
  loop=$(losetup --find --show disks/shop.img)
  exec 5<"$loop"
  losetup --detach "$loop" # Takes effect when the descriptor is closed.
  holdfast backup --image "$loop" "${office_vault[@]}"
  exec 5<&-
  on a holdfast job run manifest --wait
  recover appliance storage --volumes shop/disk --yes

  LIBISCSI_CHAP_USERNAME=holdfast LIBISCSI_CHAP_PASSWORD=$(cat appliance/volumes/*/chap.secret) \
    qemu-io -f raw "${writes[@]}" "$(jq -r .url appliance/volumes/*/volume.json)"
  cp disks/shop.img shop.img
  qemu-io -f raw "${writes[@]}" shop.img
  sha256sum <shop.img >expected/shop
}

write_policy() {
  on a holdfast vault set office location=/run/site/appliance/vaults/office passwordFile=/run/site/password
  on a holdfast settings set history.{operations,events,audit,owners,alerts,charts}Days=36500
  on a holdfast apply -f /run/input/site-policies.yaml
}

has_first_step() { jq -e '.plan.steps[0].done' hosts/a/holdfast/recover/current.json; }

# The gate keeps the role from stopping, so the command is killed after its first step and before the write-back.
write_unfinished_recovery() {
  eventually on a mountpoint /srv/documents
  on a bash -ec "$(declare -f write_tree); write_tree /srv/documents/tree"
  describe_tree_on a /srv/documents/tree >expected/documents
  on a holdfast job run documents-backup --wait
  on a holdfast job run manifest --wait
  on a rm -r /srv/documents/tree/nested
  touch gate
  on a sh -c 'echo $$ >/run/recover.pid; exec holdfast recover volume documents --yes "$@"' sh "${office_vault[@]}" &
  eventually has_first_step
  on a kill -KILL "$(</run/hosts/a/recover.pid)"
  rm gate
}

write_reports() {
  describe_cluster expected/cluster
  trim expected/cluster/database.json '{replication, onStandbyLoss, maxLagBytes, readAddresses, parameters, pgHba, promotions}'
  trim expected/cluster/history.json 'map(del(.reason))'
  trim expected/cluster/node.json '{settings} | del(.settings.revision)'
  trim expected/cluster/settings.json 'del(.. | .revision?)'
  describe_plan expected/plan
  trim expected/plan/storage.json '{cluster, clusterId, snapshots, steps: [.steps[] | {id}]}'
  describe_manifest >expected/manifest
}

# Without its indexes, the sync would take the edit for a conflict and bring the deleted file back.
change_endpoints() {
  echo 'edited while the cluster was off' >files/west/agenda
  rm files/east/minutes
  cp -R files/east synced
  cp files/west/agenda synced
  describe_endpoint synced >expected/endpoint
}

generate() { # DIST SCRIPTS REPORT ARCHIVE
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/site.sh
  . "$2/site.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/generating.sh
  . "$2/generating.sh"
  cp -RL "$1" /run/scratch/dist # The inventory records the source of a mount, which would be a path of this machine.
  install_build /run/scratch/dist "$2"
  mkdir -p disks expected/drill
  cp "$3" expected/drill/report.json
  echo 'test password' >password
  holdfast vault init
  create_disk files 96M
  mount_files
  write_instant_restore
  write_overlay
  write_folder_sync

  create_cluster
  write_volume
  write_database
  write_cluster_sync
  write_stand_in
  write_policy
  write_unfinished_recovery
  write_reports
  on a holdfast cluster stop --yes
  power_off a b appliance
  change_endpoints
  umount files

  write_archive "$4" appliance database.* disks expected hosts overlay password vault
}

if (($# != 3)); then
  sed -n '2,5s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
arguments=$(printf '%q ' "$(realpath "$1")" "$here" "$(realpath "$2")" "$(realpath "$3")")
exec "$here/sandbox.sh" "$(declare -f); generate $arguments"
