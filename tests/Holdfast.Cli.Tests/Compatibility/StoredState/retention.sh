# shellcheck shell=bash
# What generate-retention.sh and its tests share: the nodes a and b, the fleet machine laptop, and the node branch of
# another cluster. It follows site.sh and protection.sh.
# shellcheck disable=SC2034,SC2154 # The variables of site.sh, and those for the callers.
host_numbers+=([branch]=70)
mariadb_options=(--no-defaults --user=nobody --innodb-log-file-size=4M --innodb-buffer-pool-size=16M)

install_inputs() { # SCRIPTS
  cp "$1"/{own-root.sh,retention*.yaml} /run/input
  mkdir /run/input/stand-ins
  install_stand_in modprobe <<<'exit 1'
  install_stand_in drbdsetup <<<'exit 1'
  install_stand_in drbdmeta <<<'exit 0'

  # Each run takes a full backup, which supersedes the others. The input lists the files that earlier runs verified.
  install_stand_in sqlcmd <<'END'
while [ "$1" != -i ]; do shift; done
cp "$2" /run/sqlcmd.input
name=holdfast-$(date -u +%FT%H%M%SZ)-$(printf %08X $$).bak
cp /run/site/documents/day "/run/site/staging/$name"
printf '%s\n' "restore -- $name" "keep $name" 'staged yes'
END
}

install_stand_in() { install -m 755 <(echo '#!/bin/sh -e' && cat) "/run/input/stand-ins/$1"; } # NAME

start_nodes() {
  power_on a b
  eventually all_nodes_are_up
  on a holdfast cluster start
  eventually on a holdfast policy list
}

start_cluster() {
  start_nodes
  eventually on a holdfast fleet list
}

# Prints the names of the policies' jobs of one kind. FILTER is a further condition.
policy_jobs() { # KIND [FILTER]
  on a holdfast job list --json | jq -r ".[] | select(.policy and .kind == \"$1\" and ${2:-true}) | .name"
}

job_of() { policy_jobs "$2" ".policy == \"$1\" and ${3:-true}"; } # POLICY KIND [FILTER]

run_job() { on a holdfast job run "$1" --wait --yes --timeout 5m; } # JOB

standalone_sql() { # PORT SQL
  on a psql -XqAt -v ON_ERROR_STOP=1 -h /tmp -p "$1" -U postgres -c "$2"
}

shop_sql() { on a mariadb --no-defaults -S /tmp/shop.sock -u root -Ne "$1"; } # SQL

# Prints the orders of a PostgreSQL server that is restored from a vault.
recover_postgres() { # DATABASE OPTION...
  local copy
  copy=$(mktemp -u "/run/site/$1-XXXXXX")
  {
    holdfast database restore "$1" --target "$copy" "${@:2}"
    start_postgres "$copy"
  } >&2
  describe_database
  as_postgres pg_ctl stop -D "$copy" >&2
}

recover_shop() { # OPTION...
  local copy
  copy=$(mktemp -u /run/site/shop-XXXXXX)
  holdfast database restore shop --target "$copy" "$@" >&2
  mariadbd "${mariadb_options[@]}" --datadir="$copy" --socket="$copy/socket" --skip-networking >&2 &
  eventually test -S "$copy/socket"
  mariadb --no-defaults -S "$copy/socket" -u root -Ne 'select * from shop.orders order by id; shutdown'
  wait $!
}

rebuild_branch() {
  on branch holdfast recover cluster --yes --vault /run/site/branch/vault --password-file /run/site/password \
    --devices invoices/disk=/run/site/disks/invoices-new.img
}

add_orders() { # ID
  local insert="insert into orders values ($1, 'order $1')"
  query 10.77.0.101 "$insert"
  standalone_sql 5433 "$insert"
  standalone_sql 5434 "$insert"
  shop_sql "use shop; $insert"
}

store_logs() {
  local job
  eventually has_archived "$(query 10.77.0.101 'select pg_walfile_name(pg_switch_wal())')"
  for job in $(policy_jobs database '(.name | endswith("-log"))'); do run_job "$job"; done
}

fleet_snapshots() { # [FILTER]
  on a holdfast fleet snapshots laptop --json | jq -r ".snapshots[] | select(${1:-true}) | .id"
}

# A stopped or paused job is skipped. If a build starts it again, it runs here, and expires what the release kept.
run_prune_jobs() {
  local job
  for job in $(policy_jobs prune '.status != "disabled" and .status != "paused"'); do run_job "$job"; done
}

prune_by_policies() {
  run_prune_jobs
  on a holdfast fleet prune laptop --yes
  eventually has_copies "$(fleet_snapshots | wc -l)"
}

# Prints a line for each snapshot that has not expired. Only the fleet lists its trash by default. A merge gives log
# snapshots new IDs, so there is a line for each file of those.
describe_points() {
  local vault id host
  {
    fleet_snapshots '.deleteAfter == null' | sed 's/^/snapshot fleet /'
    for vault in vault offsite offsite/fleet/laptop; do
      holdfast snapshots --vault $vault --json |
        jq -r "map(select(.databaseBackup != \"log\"))[] | \"snapshot $vault \(.hostname) \(.time) \(.id)\""
    done
    holdfast snapshots --json | jq -r 'map(select(.databaseBackup == "log"))[] | "\(.id) \(.hostname)"' |
      while read -r id host; do holdfast ls "$id" | sed -nE "s,^/(wal|binlog)/,log $host ,p"; done
  } | sort -u
}

describe_records() { # DIRECTORY
  mkdir -p "$1"
  on a holdfast policy list --json >"$1/policies.json"
  on a holdfast disk status --json >"$1/disks.json"
  on a holdfast settings show --json >"$1/settings.json"
  on a holdfast job show "$(job_of lengthened prune)" --json >"$1/lengthened.json"
  on a holdfast job list --json >"$1/jobs.json"
}

with_cache() { XDG_CACHE_HOME=/run/site/aged/cache holdfast "$@" --vault /run/site/aged/vault; }

largest_pack() { find "$1/data" -type f -printf '%s %p\n' | sort -n | tail -n 1 | cut -d ' ' -f 2; } # VAULT

# Overwrites some bytes, and keeps the length.
corrupt() { echo corrupted | dd of="$1" bs=1 seek=40 conv=notrunc status=none; } # FILE
