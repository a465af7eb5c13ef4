# shellcheck shell=bash
# The disasters that 'run' can inflict on a site. Each stage compares the rows and file checksums afterwards.
# shellcheck source=tests/Holdfast.Lab/Sites/site.sh
. "${BASH_SOURCE[0]%/*}/site.sh"
service=db

await_service() { eventually sql 'select 1' || { cli a cluster status; return 1; }; }
try_move() { cli a role list | grep -E "^$service +online +$1 " || cli a role move "$service" --to "$1" --wait --timeout 15m; }
move_service() { eventually try_move "$1"; }
count_lost_rows() { figure rowsLost "$(sql "select 1 - count(*) from rows where id = 'backed-up'")"; }

# check_data ROWS
check_data() {
  local node
  expect "$1" "$(rows)"
  expect "$(<"$SITE/sums")" "$(for node in "${nodes[@]}"; do on "$node" 'if cd /srv/db/files 2>/dev/null; then sha256sum ./*; fi'; done)"
}

# check_service ROWS
check_service() {
  local node
  await_service
  for node in "${nodes[@]}"; do expect "$node" "$(on "$node" 'cat /root/name')"; done
  check_data "$1"
}

# boot_new_disk NODE DISK
boot_new_disk() {
  mv "$2" "$SITE/$1.raw"
  power_on "$1"
  eventually is_up "$1"
}

cold_start() {
  local node started
  say "Cutting the nodes' power, and starting them again…"
  power_off "${nodes[@]}"
  started=$(now)
  for node in "${nodes[@]}"; do power_on "$node"; done
  await_service
  figure coldStartMs $(($(now) - started))
}

# run_drill [ROWS]
run_drill() {
  local before epoch
  say "Running a drill beside production…"
  epochs() { cli a role list --json | grep -o '"epoch": *"[^"]*"'; }
  vault_files() { (cd "${vault[1]}" && find . -type f ! -path "./locks/*" | sort); }
  before=$(vault_files) epoch=$(epochs)
  recover site --drill --memory 1G --cpus 1 --yes
  grep -q '"passed": true' "$SITE"/appliance/drills/office-*.json
  grep -A1 "\"role\": \"$service\"" "$SITE"/appliance/drills/office-*.json | grep -q '"rtoSeconds": [1-9]'
  test ! -e "$SITE/appliance/drills/office.work"
  expect "$before" "$(vault_files)"
  [[ $epoch == "$(epochs)" ]] || cli a events # They say why a role restarted.
  expect "$epoch" "$(epochs)"
  check_service "${1:-backed-up,later}"
}

# Needs SEALED. It reads every file of every snapshot with the password alone.
search_vault() {
  local node id restic=(restic --no-cache --no-lock --repo "${vault[1]}" --password-file "${vault[3]}")
  say "Searching the vault for the nodes' keys…"
  for node in "${nodes[@]}"; do
    on "$node" 'cd /var/lib/holdfast/trust; cat cluster.key; echo; sed -n 3p node.key'
  done >"$SITE/secrets"
  echo recovery-key.pub >>"$SITE/secrets" # Shows that the search reaches the state directory.
  expect recovery-key.pub "$(for id in $("${restic[@]}" list snapshots); do "${restic[@]}" dump "$id" /; done |
    grep -aoFf "$SITE/secrets" | sort -u)"
  HOLDFAST_RECOVERY_KEY_FILE='' refused 'roles are not verified' recover site --drill --yes
}

# Needs SEALED. Afterwards the manifest has the new key, and the machine backups the old one.
replace_recovery_key() {
  say "Replacing the recovery key…"
  holdfast recover key create "$SITE/new.key"
  cli a recover key set "$SITE/new.key" --saved --replace
  on a "holdfast recover protect $remote_vault"
  refused 'The machine backup' recover site --drill --dry-run --recovery-key-file "$SITE/new.key"
  refused 'The cluster manifest' recover site --drill --dry-run
  cat "$SITE/new.key" >>"$HOLDFAST_RECOVERY_KEY_FILE"
}

start_witness_process() {
  local folders=(--state "$SITE/w")
  mkdir "$SITE/w" /run/w
  ip netns add w
  ip link add tapw master br0 up type veth peer name eth0 netns w
  printf '%s\n' 'link set lo up' 'link set eth0 up' 'address add 10.9.0.20/24 dev eth0' | ip -netns w -batch -
  spawn w nsenter --net=/run/netns/w unshare --pid --fork --kill-child --mount-proc "$product-leash" "${folders[@]}" \
    --run /run/w --no-standby-agent -- "$product" agent "${folders[@]}" --run-dir /run/w
  eventually test -S /run/w/agent.sock
}

# start_witness BOOT-FUNCTION: leases need clocks of one speed, so slowed guests get a guest as their witness.
start_witness() {
  if [[ $clock ]]; then
    start_proxy w
    "$1" w
    eventually on w 'test -S /run/holdfast/agent.sock'
  else
    start_witness_process
  fi
  eventually join_witness "$(join_token)"
  eventually is_voter w
}

# A join or eviction that timed out may still have taken effect, and is then refused.
join_witness() { cli w node show w || cli w node join --node w --address 10.9.0.20 --witness --token "$1"; }
evict_witness() { refused '[node.not-found]' cli a node evict w --yes; }

# A witness keeps the quorum meanwhile.
replace_node() {
  say "Node b is lost, and restored to a new disk…"
  start_witness power_on
  power_off b
  eventually recover node b --file "$SITE/replaced.raw" --dry-run
  recover node b --file "$SITE/replaced.raw" --yes
  boot_new_disk b "$SITE/replaced.raw"
  eventually is_voter b
  [[ ${SEALED:-} ]] || on b 'test -d /var/lib/holdfast/etcd.before-recovery/member'
  eventually evict_witness
  power_off w
  move_service b
  check_service backed-up,later
}

is_voter() { cli a cluster status | grep -E "^$1( \(witness\))? +up +(votes|leads)"; }

# Of two voters, one is too many to lose.
lose_node() {
  say "Node b is lost, and with it the quorum…"
  refused 'A machine responds at 10.9.0.12' recover nodes --nodes b --yes
  power_off b
  recover nodes --memory 1G --cpus 1 --yes
  check_service backed-up,later
  move_service b
  check_service backed-up,later
  [[ $(cli b node show b --json) =~ \"jobs\":\ *3 ]]
}

lose_node_of_stopped_cluster() {
  cli a cluster stop --yes
  power_off b
  refused recover.cluster-stopped recover nodes --memory 1G --cpus 1 --yes
  cli a cluster start
  recover nodes --memory 1G --cpus 1 --yes
  check_service backed-up,later
}

# The target disappears while the node shuts down.
lose_failback_target() {
  local target=$SITE/vanishing.raw
  say "Node b moves to a disk that is lost after the switch…"
  truncate -s 3G "$target"
  (
    until compgen -G "$SITE/appliance/nodes/node-b-*/state/recovery-data/*.moved.json" >/dev/null; do sleep 0.02; done
    rm "$target"
  ) &
  refused 'The appliance keeps its copy' recover failback --node b --to "$target" --yes
  recover cancel --yes
  eventually is_up b
  check_service backed-up,later
}

# The repaired machine is a guest again, on a disk that the failback has written.
fail_back_node() {
  local failback written
  say "Node b moves to a repaired machine while it writes…"
  truncate -s 1G "$SITE/repaired.raw"
  refused 'too small' recover failback --node b --to "$SITE/repaired.raw" --yes
  truncate -s 3G "$SITE/repaired.raw"
  refused 'the appliance manages' recover failback --node b \
    --to "$(echo "$SITE"/appliance/nodes/node-b-*)/new.raw" --yes
  recover failback --node b --to "$SITE/repaired.raw" --yes &
  failback=$!
  while kill -0 $failback 2>/dev/null; do
    written=$(now)
    if on b "echo $written >>/root/written; sync /root/written" 20 >/dev/null 2>&1; then echo "$written" >>"$SITE/written"; fi
    sleep 0.5
  done
  wait $failback
  expect '' "$(compgen -G "$SITE/appliance/nodes/node-b-*")"
  boot_new_disk b "$SITE/repaired.raw"
  test -s "$SITE/written"
  expect '' "$(comm -23 "$SITE/written" <(on b 'cat /root/written'))"
  check_service backed-up,later
}

lose_site() {
  local node started
  say "The site is lost…"
  refused 'Node a is running' recover site --yes
  power_off storage "${nodes[@]}"
  started=$(now)
  recover site --memory 1G --cpus 1 --yes
  await_service
  figure recoveryMs $(($(now) - started))
  figure owners "$(for node in "${nodes[@]}"; do on "$node" 'ip address'; done | grep -c 10.9.0.100/)"
  count_lost_rows
  check_service backed-up
}

# The recovery starts when the role has lost its disk, so the initiator's timeout is not measured.
lose_storage() {
  local node started
  say "The storage server is lost…"
  refused 'is still online' recover storage --yes
  power_off storage
  for node in "${nodes[@]}"; do eventually on "$node" '! grep /srv/db /proc/mounts'; done
  started=$(now)
  recover storage --volumes db/data --yes
  await_service
  figure storageMs $(($(now) - started))
  for node in "${nodes[@]}"; do
    move_service "$node"
    check_service backed-up
  done
}

# Prints the time of each row that it has committed.
write_rows() {
  local time
  while sleep 0.25; do
    time=$(now)
    if sql "insert into writes values ($time)" 2>/dev/null; then echo "$time"; fi
  done
}

has_written_since() { (($(tail -n 1 "$SITE/acknowledged") > $1)); }

fail_back_storage() {
  local writer
  say "The volume moves to new storage while a client writes…"
  sql 'create table writes (time bigint)'
  write_rows >"$SITE/acknowledged" &
  writer=$!
  eventually test -s "$SITE/acknowledged"
  with_device "$SITE/new-storage.img" recover failback --device /dev/vdb --overwrite --yes --to
  eventually has_written_since "$(now)"
  kill $writer
  figure outageMs "$(awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most }' "$SITE/acknowledged")"
  expect '' "$(comm -23 "$SITE/acknowledged" <(sql 'select time from writes order by 1'))"
  expect '' "$(ls "$SITE/appliance/volumes")"
  check_service backed-up
}

# renew_storage MIB: a new database on a new storage server, after a failback.
renew_storage() {
  eventually cli a role stop db --wait
  eventually cli a role delete db --yes # The old role would refuse the new file system.
  create_database "$1"
}
