#!/usr/bin/env bash
# Creates a fixture for StoredStateTests with a released build. Needs root, PostgreSQL 15, curl, jq and sqlite3.
#
#   generate.sh DIST FIXTURE.tar.gz
set -euo pipefail

write_files() {
  mkdir -p tree/{empty,nested/deeper} documents
  echo 'first version' | tee tree/changed tree/removed tree/$'caf\xe9' 'tree/nested/grüße & spaces' >documents/letter
  seq -f '%01000.0f' 12000 >tree/nested/deeper/large
  truncate -s 5M tree/sparse
  touch -d '2001-02-03 04:05:06.123456789' tree/nothing
  ln tree/changed tree/hardlink
  ln -s nested/deeper tree/symlink
  mkfifo tree/fifo
  chown 1234:5678 tree/nothing
  chmod 4750 tree/nothing
  holdfast backup /run/site/tree --tag tree-1
  describe_tree tree >expected/tree-1
  echo 'second version' >tree/changed
  rm tree/removed
  holdfast backup /run/site/tree --tag tree-2
  describe_tree tree >expected/tree-2
}

write_image() {
  local version
  truncate -s $((300 * 1024 * 1024 + 512)) disk.img # Two segments and a partial block.
  for version in 1 2; do
    seq -f "$version%0500.0f" 1000 | dd of=disk.img bs=1M seek=$((version * 140)) conv=notrunc
    holdfast backup --image /run/site/disk.img --tag "image-$version"
    sha256sum <disk.img >"expected/image-$version"
  done
}

is_archived() { [[ -f spool/$1 ]]; }

back_up_wal() {
  eventually is_archived "$(sql 'select pg_walfile_name(pg_switch_wal())')"
  holdfast database log orders --spool /run/site/spool
}

write_database() {
  install -d -o postgres -m 700 pgdata spool
  as_postgres initdb -D pgdata --locale=C -E UTF8 --wal-segsize=1
  cat >>pgdata/postgresql.conf <<'SETTINGS'
archive_mode = on
archive_command = '/run/dist/holdfast database archive --spool /run/site/spool "%p"'
SETTINGS
  start_postgres pgdata
  sql "create table orders as select id, 'in the full backup' note from generate_series(1, 100) id"
  holdfast database backup orders --data /run/site/pgdata --type full
  sql "insert into orders values (101, 'in the first WAL backup')"
  sql 'select pg_current_wal_lsn()' >expected/lsn
  describe_database >expected/rows-at-lsn
  back_up_wal
  sql "update orders set note = 'in the incremental backup' where id < 10"
  holdfast database backup orders --data /run/site/pgdata
  sql 'delete from orders where id between 50 and 60'
  describe_database >expected/rows
  back_up_wal
  as_postgres pg_ctl stop -D pgdata
}

write_users() {
  local password expires
  password=$(holdfast console password admin | grep -oE '[a-z0-9]{5}(-[a-z0-9]{5}){3}')
  csrf=$(session POST session "{\"name\": \"admin\", \"password\": \"$password\", \"newPassword\": \"password of admin\"}" | jq -r .csrf)
  expires=$(date -d '+1 year' +%FT00:00:00Z)
  session POST tokens "{\"name\": \"automation\", \"level\": \"admin\", \"expires\": \"$expires\"}" | jq -r .token >admin.token
  session POST tokens "{\"name\": \"monitor\", \"level\": \"viewer\", \"areas\": [\"jobs\"], \"expires\": \"$expires\"}" | jq -r .token >jobs.token
  api PUT people/approver '{"level": "admin", "password": "password of approver"}'
  api PUT people/operator '{"level": "operator", "password": "password of operator"}'
  api PUT people/disabled '{"level": "viewer", "password": "password of disabled", "disabled": true}'
  holdfast access grant user:nobody viewer
}

session() { # METHOD PATH JSON
  curl -sS --fail-with-body -b /run/scratch/cookies -c /run/scratch/cookies -H "Holdfast-Csrf: ${csrf:-}" \
    -H 'Content-Type: application/json' -X "$1" "http://127.0.0.1:7400/api/v1/$2" -d "$3"
}

has() { api GET "$1" | jq -e "$2"; } # PATH FILTER

write_node() {
  local job
  start_node
  write_users
  api PUT channels/hook '{"name": "hook", "webhook": {"url": "http://127.0.0.1:8081/alerts", "secretFile": "/run/site/password", "timeoutSeconds": 7}}'
  api PUT channels/mail '{"name": "mail", "mail": {"host": "127.0.0.1", "port": 2525, "user": "holdfast", "passwordFile": "/run/site/password", "from": "holdfast@example.org", "to": ["ops@example.org"]}}'
  api PUT channels/admins '{"name": "admins", "command": {"command": ["/bin/true"], "user": "root"}}'
  api PUT alert-rules/disks '{"name": "disks", "trigger": "disk-low", "severity": "critical", "disabled": true, "subjects": ["node:*"], "threshold": 12.5, "forSeconds": 300, "count": 2, "withinSeconds": 7200, "escalation": [{"afterSeconds": 0, "channels": ["hook"]}, {"afterSeconds": 900, "channels": ["mail"]}]}'
  api PUT vaults/office '{"location": "/run/site/vault", "passwordFile": "/run/site/password"}'
  api PUT vaults/far '{"location": "rest:http://127.0.0.1:8082/far", "passwordFile": "/run/site/password", "login": {"user": "alpha", "password": "login of alpha"}}'
  holdfast node set alpha jobs=2 bandwidth=10M diskFreePercent=1 'description=rack 4'
  mkfs.ext4 -q shop.img 1M
  holdfast apply -f /run/input/declarations.yaml
  holdfast apply -f /run/input/policies.yaml
  holdfast job pause nightly --reason 'paused before the upgrade'
  for job in files files proof "$(api GET jobs | grep -oE 'gold-[a-z0-9-]+' | sed -n 1p)"; do
    holdfast job run "$job" --wait
  done
  holdfast job run failing --wait || true
  eventually has operations '.items | map(select(.ended)) | length == 5'
  eventually has alerts '.items | any(.subject == "job:failing")'
  api POST "alerts/$(has alerts '.items[] | select(.subject == "job:failing") | .id' | tr -d '"')/acknowledge" '{"comment": "known"}'
  api POST vaults/office/catalogue
  api PUT settings '{"consoleAddress": "https://holdfast.example.org:7400", "requestsPerSecond": 500, "secondPerson": {"all": true}, "sessions": {"hours": 8},
    "history": {"operationsDays": 36500, "eventsDays": 36500, "auditDays": 36500, "ownersDays": 36500, "alertsDays": 36500, "chartsDays": 36500}}'
  stop_node

  # The API allows ten years at most, and the fixture must not expire.
  edit_store "$(date -d '+1 year' +%FT00:00:00)" 2999-01-01T00:00:00
  start_node
  describe_node expected/node
  holdfast cluster backup cluster.backup
  stop_node
  # As after a reboot, also on the machine that generated the fixture.
  edit_store "$(</proc/sys/kernel/random/boot_id)" 00000000-0000-4000-8000-000000000000
}

edit_store() { # OLD NEW
  local edit="set value = cast(replace(cast(value as text), '$1', '$2') as blob)"
  sqlite3 node/store.db "update records $edit; update changes $edit; vacuum"
}

generate() { # DIST INPUT FIXTURE
  mkdir /run/input expected
  cp -RL "$1" /run/dist # Keeps the paths of this machine out of the fixture.
  cp "$2"/*.yaml /run/input
  PATH=/run/dist:$PATH
  echo 'first test password' >password
  echo 'second test password' >second-password
  holdfast vault init
  holdfast vault key add --new-password-file second-password
  write_files
  write_image
  write_database
  write_node
  describe_vault expected/vault
  tar -czf "$3" --numeric-owner --sort=name node cluster.backup vault documents shop.img expected password second-password ./*.token
}

if (($# != 2)); then
  sed -n '2,4s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
exec "$here/sandbox.sh" "$(declare -f); generate $(printf '%q ' "$(realpath "$1")" "$here" "$(realpath "$2")")"
