#!/usr/bin/env bash
# The first copy of the mixed tree between two local directories, and a run without changes, beside rsync.
# shellcheck source=bench/sync/common.sh
. "$(dirname "$(readlink -f "$0")")/../common.sh"

tree=$(generated tree "$SCALE")
local_rsync() { rsync --archive --exclude=.holdfast "$1/" "$2/"; }
local_holdfast() { "$HOLDFAST_PROGRAM" sync run "$1" "$2"; }

# seconds FILE COMMAND...
seconds() {
  local start
  sync --file-system .
  start=$EPOCHREALTIME
  "${@:2}" &>"$1.log" || fail "${*:2} failed:"$'\n'"$(tail "$1.log")"
  awk -v start="$start" -v end="$EPOCHREALTIME" 'BEGIN { printf "%.2f\n", end - start }' >>"$1"
}

find "$tree" -type f -exec cat {} + >/dev/null
for ((run = 0; run < RUNS; run++)); do
  for tool in rsync holdfast; do
    mkdir $tool.$run
    seconds first.$tool durably local_$tool "$tree" "$WORK/$tool.$run"
    seconds unchanged.$tool durably local_$tool "$tree" "$WORK/$tool.$run"
  done
  verify "$tree" holdfast.$run
done
row "Local first copy, durable" s "$(median first.holdfast)" rsync "$(median first.rsync)"
row "Local unchanged tree" s "$(median unchanged.holdfast)" rsync "$(median unchanged.rsync)"
