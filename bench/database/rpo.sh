#!/usr/bin/env bash
# The part rpo of bench/database/run: the time from a commit until a policy with "rpo: 30s" has stored it.
# shellcheck source=bench/database/common.sh
. "$(dirname "$0")/common.sh"

postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1) mysql=/usr/local/lib/holdfast-tests/mysql/bin
export HOLDFAST_RUN=$WORK/node
mount -t tmpfs -o mode=755 tmpfs /run

as_postgres() { setpriv --reuid=postgres --regid=postgres --init-groups "$@"; }
postgresql_sql() { "$postgres/psql" -h "$WORK/postgresql" -U postgres -XAtq -c "$1"; }
mysql_sql() { "$mysql/mysql" --no-defaults --socket="$WORK/mysql/socket" --user=root -BNe "$1"; }

start_servers() {
  local options=(--no-defaults --user=nobody --datadir="$WORK/mysql")
  start_mariadb --innodb-log-file-size=16M
  install -d -m 700 -o postgres postgresql spool
  as_postgres "$postgres/initdb" -D postgresql -A trust --no-locale --no-sync >/dev/null
  as_postgres "$postgres/postgres" -D "$WORK/postgresql" -h '' -k "$WORK/postgresql" -c archive_mode=on \
    -c archive_command="$HOLDFAST_PROGRAM-leash archive --spool $WORK/spool %p" &>postgresql.log &
  "$mysql/mysqld" "${options[@]}" --initialize-insecure &>mysql.log
  "$mysql/mysqld" "${options[@]}" --socket="$WORK/mysql/socket" --skip-networking --mysqlx=off &>mysql.log &
  await test -S mysql/socket
  mysql_sql 'create database bench'
  postgresql_sql 'create schema bench'
  mariadb_sql "create user backup@localhost identified by 'bench';
    grant reload, process, lock tables, binlog monitor on *.* to backup@localhost"
}

start_policy() {
  local node
  echo "$HOLDFAST_PASSWORD" | install -m 600 /dev/stdin password
  holdfast vault init
  holdfast dev --state "$WORK/node" --listen 127.0.0.1:7400 &>node.log &
  await grep -qE '[a-z0-9]{5}(-[a-z0-9]{5}){3}' node.log
  node=$(holdfast cluster status --json | jq -r '.nodes[0].name')
  holdfast vault set bench location="$WORK/vault" passwordFile="$WORK/password"
  holdfast secret set bench <password
  cat >policy.yaml <<END
kind: Policy
name: bench
user: root
vaults: [bench]
rpo: 30s
schedule: { when: "0 3 1 1 *" }
items:
  - { database: postgresql, node: $node, server: { data: $WORK/postgresql, spool: $WORK/spool } }
  - database: mariadb
    node: $node
    server: { engine: mariadb, data: $WORK/mariadb, binary-log: on, user: backup, password-secret: bench }
  - database: mysql
    node: $node
    server: { engine: mysql, data: $WORK/mysql, binary-log: on, programs: $mysql, clone-directory: $WORK }
END
  holdfast apply -f policy.yaml
  holdfast policy run bench --wait
}

# Each commit has its time in its text. It is in the vault once a snapshot whose files contain that text is written.
longest_delay() {
  local id
  holdfast database list "$1" --json | jq -r '.[] | select(.type == "log") | .snapshot' | while read -r id; do
    holdfast dump "$id" / | { grep -aoE 'commit-[0-9]{13}' || true; } |
      sed "s/commit-/$(date -r "vault/snapshots/$id" +%s%3N) /"
  done | awk -v last="$2" '
    !seen[$2]++ && $1 - $2 > longest { longest = $1 - $2 }
    END { if (!seen[last]) exit 1; print longest }'
}

engines=(postgresql mariadb mysql)
start_servers
start_policy >&2
for engine in "${engines[@]}"; do "${engine}_sql" 'create table bench.commits (mark text)'; done
for ((end = SECONDS + RUNS * 20; SECONDS < end; )); do
  last=$(now_ms)
  for engine in "${engines[@]}"; do "${engine}_sql" "insert into bench.commits values ('commit-$last')"; done
  sleep 0.5
done
sleep 30
for engine in "${engines[@]}"; do
  delay=$(longest_delay "$engine" "$last") || { echo "error: the vault lacks the last commit of $engine" >&2; exit 1; }
  row "Longest time from a commit to the vault, $engine" ms "$delay" rpo 30000
done
