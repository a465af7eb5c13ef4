#!/usr/bin/env bash
# Runs a bash script in /run/site, in private namespaces, with the functions below. Needs root.
#
#   sandbox.sh SCRIPT
#
# Stored jobs and channels name absolute paths and addresses. Here they reach neither the host's /run nor its network,
# and every process ends with the script.
set -euo pipefail
if (($$ != 1)); then
  exec unshare --mount --net --uts --ipc --pid --fork --kill-child --mount-proc "$0" "$@"
fi
mount -t tmpfs -o mode=755 tmpfs /run
ip link set lo up
echo alpha >/proc/sys/kernel/hostname
mkdir /run/site /run/home /run/scratch
cd /run/site
export HOME=/run/home LC_ALL=C TZ=UTC HOLDFAST_RUN=/run/site/node
export HOLDFAST_VAULT=/run/site/vault HOLDFAST_PASSWORD_FILE=/run/site/password
postgres_programs=/usr/lib/postgresql/15/bin

eventually() {
  local deadline=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > deadline)); then
      tail -n 30 /run/scratch/*.log node/dev.log >&2 || true
      "$@"
      return
    fi
    sleep 0.2
  done
}

start_node() {
  holdfast dev --state node >/run/scratch/dev.log 2>&1 &
  node_process=$!
  eventually curl -sSf http://127.0.0.1:7400/health/service
}

stop_node() {
  kill "$node_process"
  wait "$node_process"
}

api() { # METHOD PATH [JSON]
  curl -sS --fail-with-body -X "$1" "http://127.0.0.1:7400/api/v1/$2" \
    -H "Authorization: Bearer ${token:-$(<admin.token)}" -H 'Content-Type: application/json' ${3:+-d "$3"}
}

sign_in() { # NAME PASSWORD
  api POST session "{\"name\": \"$1\", \"password\": \"$2\"}"
}

describe_node() { # DIRECTORY
  local path
  mkdir -p "$1"
  eventually api GET operations
  for path in roles roles/{ticker,shop,everywhere} jobs jobs/{files,failing,nightly} calendars \
    nodes/alpha/settings access people tokens settings vaults policies alert-rules channels \
    {operations,events,history/audit,history/placements,alerts,snapshots}\?limit=500; do
    api GET "$path" >"$1/$(tr / - <<<"${path%\?*}").json"
  done
}

describe_vault() { # DIRECTORY
  mkdir -p "$1"
  holdfast snapshots --json >"$1/snapshots.json"
  holdfast vault key list --json >"$1/keys.json"
  holdfast database list --json >"$1/databases.json"
}

describe_tree() ( # DIRECTORY
  cd "$1"
  find . -mindepth 1 -printf '%p %y %m %U:%G %T@ %l' \( -type f -printf ' %n' -o -true \) -printf '\n' | sort
  find . -type f -exec sha256sum {} + | sort
)

as_postgres() { # PROGRAM ARGUMENT...
  setpriv --reuid postgres --regid postgres --init-groups "$postgres_programs/$1" "${@:2}"
}

sql() { as_postgres psql -XqAt -v ON_ERROR_STOP=1 -h /run/postgresql -c "$1"; }

is_primary() { [[ $(sql 'select pg_is_in_recovery()') == f ]]; }

start_postgres() { # DIRECTORY
  install -d -o postgres /run/postgresql
  as_postgres pg_ctl start -D "$1" -t 180 -o '-k /run/postgresql'
  eventually is_primary
}

describe_database() { sql 'select * from orders order by id'; }

set -x
eval "$1"
