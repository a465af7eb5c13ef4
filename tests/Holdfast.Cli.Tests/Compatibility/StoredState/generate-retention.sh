#!/usr/bin/env bash
# Creates the archive for StoredRetentionTests, StoredPolicyTests and StoredVaultTests with a released build. Needs
# root, etcd, PostgreSQL 15, MariaDB 10.11, faketime, gcc, jq and xz.
#
#   generate-retention.sh DIST ARCHIVE.tar.xz
# shellcheck disable=SC2154 # The variables of site.sh, protection.sh and retention.sh.
set -euo pipefail

create_servers() {
  local server
  install -d -o postgres -m 700 servers/{billing,ledger,spool}
  for server in billing ledger; do
    as_postgres initdb --no-locale --no-sync --wal-segsize=1 -D servers/$server
    printf '%s\n' "listen_addresses = ''" 'shared_buffers = 16MB' >>servers/$server/postgresql.conf
  done
  printf '%s\n' 'archive_mode = on' \
    "archive_command = '/run/dist/holdfast-leash archive --spool /run/site/servers/spool %p'" \
    >>servers/billing/postgresql.conf
  mariadb-install-db "${mariadb_options[@]}" --datadir=/run/site/servers/shop --skip-test-db --skip-name-resolve \
    --auth-root-authentication-method=normal
}

create_cluster() {
  local vault
  mkdir fleet staging
  write_tree documents
  create_disk files-role 16M -d documents
  create_disk records 16M -d documents
  truncate -s 1M disks/image.img
  power_on a b laptop
  create_office
  on a holdfast settings set trustedProxies=10.77.0.1
  on a holdfast console password anna@example.org --level admin
  for vault in vault offsite usb; do holdfast vault init --vault $vault; done
  on a holdfast vault set main location=/run/site/vault passwordFile=/run/site/password
  on a holdfast vault set offsite location=/run/site/offsite passwordFile=/run/site/password
}

start_roles() {
  local table='create table orders (id int, note text)'
  on a holdfast apply -f /run/input/retention.yaml
  eventually database_replicates
  on a holdfast database credentials orders --password >database.password
  on a holdfast database credentials orders --ca >database.crt
  query 10.77.0.101 "$table"
  eventually standalone_sql 5433 "$table"
  eventually standalone_sql 5434 "$table"
  eventually shop_sql "create database shop; use shop; $table"
  eventually on b mountpoint /srv/files
  eventually on b mountpoint /srv/records
  eventually on a holdfast fleet list
  on laptop holdfast fleet enroll "$(on a holdfast fleet add laptop --label laptops --json | jq -r .token)"
}

apply_policies() {
  eventually on a holdfast apply -f /run/input/retention-policies.yaml
  on a holdfast apply -f - <<'YAML'
kind: Policy
name: deleted
user: root
items:
  - { directory: /run/site/documents, node: a }
vaults: [main]
schedule: on-demand
retention: { keep: { last: 1 }, when: on-demand }
verification: { check: off }
YAML
}

# Every policy takes one backup. Two log backups follow, which a prune can merge.
write_day() { # NUMBER
  local policy
  echo "day $1" | tee documents/day | dd of=disks/image.img conv=notrunc
  on b sh -c 'tee /day /srv/files/day' <documents/day
  add_orders "${1}0"
  for policy in $(on a holdfast policy list --json | jq -r '.[].name | select(. != "laptops")'); do
    on a holdfast policy run "$policy" --wait
  done
  back_up_laptop
  eventually has_copies "$1"
  add_orders "${1}1"
  store_logs
  newest_snapshot --host billing >"/run/scratch/part-$1"
  shop_sql 'select @@gtid_binlog_pos' >"/run/scratch/gtid-$1"
  add_orders "${1}2"
  store_logs
}

write_history() {
  write_day 1
  on a holdfast database backup ledger --data /run/site/servers/ledger "${site_vault[@]}"
  newest_snapshot --host ledger >expected/manual-backup
  standalone_sql 5434 'select * from orders order by id' >expected/manual-orders
  set_clock '8 days ago'
  write_day 2
  cp /run/scratch/part-2 expected/merged-part
  cp /run/scratch/gtid-2 expected/merged-gtid
  standalone_sql 5433 'select * from orders where id <= 21 order by id' >expected/orders-at-part
  set_clock '4 days ago'
  write_day 3

  # This merges the log so far. The last day's stays as the log jobs wrote it.
  holdfast vault prune
  if holdfast snapshots --json | grep -qF "$(<expected/merged-part)"; then exit 1; fi
  set_clock now
  write_day 4
  describe_orders 10.77.0.101 >expected/orders
  describe_tree documents >expected/documents
}

change_by_hand() {
  holdfast snapshots --json --host "$(job_of deleted backup)" | jq -r '.[].id' >expected/deleted-policy
  on a holdfast policy delete deleted --yes
  edit_job "$(job_of lengthened prune)" 's/last: "1"/last: "3"/'
  on a holdfast role stop "$(job_of stopped prune)" --wait
}

# The tests give both other data before they start again, so that only the release's records can tell.
write_data_records() {
  run_job usb
  on a holdfast role stop records --wait
  blkid -p -s UUID -o value disks/records.img >expected/records-uuid
}

write_damage_record() {
  mkdir -p damaged/source
  head -c 20000 /dev/urandom >damaged/source/random
  holdfast vault init --vault damaged/vault
  holdfast backup /run/site/damaged/source --vault damaged/vault
  cp -a damaged/vault damaged/copy
  corrupt "$(largest_pack damaged/vault)"
  if holdfast vault check --read-data --vault damaged/vault; then exit 1; fi
}

# An index of 128 files gets a table if the vault's cache directory exists, and so do 256 snapshots.
write_caches() {
  local number
  mkdir -p aged/source
  holdfast vault init --vault aged/vault
  for number in {1..260}; do
    ((number > 130)) || echo "$number" >aged/source/number
    holdfast backup /run/site/aged/source --vault aged/vault --no-cache >/dev/null
  done
  mkdir -p "aged/cache/holdfast/index-v1/$(holdfast vault cat config --vault aged/vault | jq -r .id)"
  with_cache snapshots --json | jq -r '.[].id' >expected/aged-snapshots
  with_cache dump latest /run/site/aged/source/number >expected/aged-number
  find aged/cache -type f -size +0 | grep -F index-v1
}

# The rebuild of another cluster stops at a file that is in its way, after it has restored the configuration.
write_unfinished_rebuild() {
  mkdir branch
  write_tree branch/letters
  describe_tree branch/letters >expected/branch
  create_disk invoices 16M -d branch/letters
  holdfast vault init --vault branch/vault
  power_on branch
  on branch holdfast cluster create branch --single-node --profile wan
  eventually on branch holdfast vault set branch location=/run/site/branch/vault passwordFile=/run/site/password
  on branch holdfast apply --wait -f - <<'YAML'
roles:
  invoices:
    resources:
      disk: { type: disk, device: /run/site/disks/invoices.img, target: /srv/invoices, fence: lease }
YAML
  eventually on branch holdfast apply -f /run/input/retention-branch.yaml
  on branch holdfast policy run branch --wait
  on branch holdfast policy run branch --wait # This manifest knows the first backups.
  power_off branch

  rm -r hosts/branch disks/invoices.img branch/letters/*
  echo 'in the way' >branch/letters/letter
  truncate -s 16M disks/invoices-new.img
  power_on branch
  on branch holdfast cluster create branch --single-node --profile wan
  if rebuild_branch; then exit 1; fi
  jq -e '.plan.steps[0].done and .plan.parameters.rebuild' hosts/branch/holdfast/recover/current.json
  power_off branch
}

write_reports() {
  describe_records expected/cluster
  trim expected/cluster/disks.json 'del(.disks[] | .problems, .copies[].promotionLoss)'
  trim expected/cluster/settings.json 'del(.. | .revision?)'
  trim expected/cluster/lengthened.json '{declaration}'
  trim expected/cluster/jobs.json 'map({name, kind, policy, item} + if .status == "disabled" then {status} else {} end)'
  describe_vault expected/vault
  describe_points >expected/points
}

# The prune jobs change the state, so they run after it has been copied. A log job may add files meanwhile.
write_kept_points() { # FILE
  start_cluster
  prune_by_policies
  describe_points | comm -12 expected/points - >"$1"
  on a holdfast cluster stop --yes
  power_off a b
}

generate() { # DIST SCRIPTS ARCHIVE
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/site.sh
  . "$2/site.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/protection.sh
  . "$2/protection.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/retention.sh
  . "$2/retention.sh"
  # shellcheck source=tests/Holdfast.Cli.Tests/Compatibility/StoredState/generating.sh
  . "$2/generating.sh"
  cp -RL "$1" /run/scratch/dist # The inventory records the source of a mount, which would be a path of this machine.
  install_build /run/scratch/dist "$2"
  install_inputs "$2"
  mkdir disks expected
  echo 'test password' >password
  create_roots a b laptop branch
  create_servers
  write_damage_record
  write_caches
  write_unfinished_rebuild

  install_clock
  set_clock '12 days ago'
  create_cluster
  write_replicated_disk
  start_roles
  apply_policies
  write_history
  change_by_hand
  write_data_records
  write_reports
  on a holdfast cluster stop --yes
  power_off a b laptop
  rm /run/input/ld.so.preload

  cp -a --sparse=always . /run/scratch/stored
  write_kept_points /run/scratch/stored/expected/kept
  cd /run/scratch/stored
  write_archive "$3" ./*
}

if (($# != 2)); then
  sed -n '2,5s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
arguments=$(printf '%q ' "$(realpath "$1")" "$here" "$(realpath "$2")")
exec "$here/sandbox.sh" "$(declare -f); generate $arguments"
