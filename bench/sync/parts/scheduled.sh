#!/usr/bin/env bash
# A scheduled run after 100 changes among many files, on a single-node cluster, beside rsync over ssh.
# shellcheck source=bench/sync/common.sh
. "$(dirname "$0")/../common.sh"

count=$(scaled 500000)
source=$(generated many "$count")
mkdir holdfast.copy
cp -a "$source" rsync.copy

export HOLDFAST_RUN=$WORK/state
holdfast() { "$HOLDFAST_PROGRAM" "$@"; }
"$HOLDFAST_PROGRAM" dev --state state --listen none &>dev.log &
is_up() { holdfast cluster status &>status.log; }
POLL=0.5 wait_until 60 is_up
node=$(holdfast cluster status --json | jq --raw-output '.nodes[0].name')

# The schedule never comes due here. `sync start` begins the same run as the schedule would.
cat >sync.yaml <<END
kind: Sync
name: many
rule: mirror
source: from
user: root
schedule: "0 0 29 2 *"
endpoints:
  from: { node: $node, path: "$source" }
  to: { node: $node, path: "$WORK/holdfast.copy" }
END
holdfast apply -f sync.yaml >apply.log

last_run() { holdfast sync show many --json | jq --compact-output .sync.lastRun; }
has_ended_after() { last_run | tee run.log | jq --exit-status --arg id "$1" '.id != $id and .ended' >/dev/null; }

# run_sync POLL_SECONDS prints the time from the request to the recorded end of the run.
run_sync() {
  local previous start
  previous=$(last_run | jq --raw-output .id)
  sync --file-system .
  holdfast sync start many >start.log
  sleep "$1" # Polling would compete with a short run.
  POLL=$1 wait_until 900 has_ended_after "$previous"
  [[ $(jq --raw-output .state run.log) == completed ]] || fail "the run failed: $(<run.log)"
  start=$(date +%s.%N --date "$(jq --raw-output .due run.log)")
  date +%s.%N --date "$(jq --raw-output .ended run.log)" | awk -v start="$start" '{ printf "%.2f\n", $1 - start }'
}

run_sync 3 >first
for ((run = 0; run < RUNS; run++)); do
  measure edit "$source" "$count" 100
  timed rsync durably with_rsync "$source" "$WORK/rsync.copy"
  run_sync 2 >>holdfast
done
for process in /proc/[0-9]*; do
  if grep -qs sync-endpoint "$process/cmdline"; then
    awk '/VmHWM/ { printf "%.0f\n", $2 * 1024 / 1e6 }' "$process/status"
  fi
done >memory
[[ -s memory ]] || fail "no endpoint worker is running."
verify "$source" holdfast.copy

row "Scheduled run, 100 changes among $count files" s "$(median holdfast)" rsync "$(median rsync)"
plain_row "Peak memory with $count files, endpoint worker" MB "$(highest memory)"
