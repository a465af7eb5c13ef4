#!/usr/bin/env bash
# The time from one small write until it is visible at the destination: `sync run --watch` beside lsyncd.
# shellcheck source=bench/sync/common.sh
. "$(dirname "$0")/../common.sh"

# The small files of the mixed tree. The large ones would only lengthen the preparation.
tree=$(generated tree "$SCALE")
for directory in holdfast.source lsyncd.source lsyncd.copy; do
  cp -a "$tree/src" $directory
done
mkdir holdfast.copy
changes=$(scaled 1000) peer_changes=$(scaled 200)

# sample TOOL COUNT prints the median and the 99th percentile in ms, and the number of lost changes.
sample() {
  echo started >"$1.source/started"
  wait_until 120 test -e "$1.copy/started"
  sync --file-system .
  sleep 2
  measure latency "$1.source" "$1.copy" "$2"
}

timed first with_holdfast holdfast.source "$WORK/holdfast.copy"
"$HOLDFAST_PROGRAM" sync run --delete --watch --rsh "$SSH" --remote-program "$HOLDFAST_PROGRAM" \
  holdfast.source "$FAR:$WORK/holdfast.copy" &>holdfast.log &
watcher=$!
sample holdfast "$changes" >holdfast.figures
kill $watcher
wait $watcher || true

# lsyncd at its fastest: no delay, and an rsync daemon in place of an ssh login for each change.
cat >rsyncd.conf <<END
address = $FAR
reverse lookup = no
log file = $WORK/rsyncd.log
[copy]
path = $WORK/lsyncd.copy
read only = no
uid = 0
gid = 0
END
cat >lsyncd.lua <<END
sync {
  default.rsync, source = "$WORK/lsyncd.source", target = "rsync://$FAR/copy", delay = 0,
  rsync = { archive = true, _extra = { "--fsync" } }
}
END
far rsync --daemon --config=rsyncd.conf </dev/null
wait_until 10 listens 873
lsyncd -nodaemon lsyncd.lua &>lsyncd.log &
sample lsyncd "$peer_changes" >lsyncd.figures

read -r p50 p99 lost <holdfast.figures
read -r peer_p50 peer_p99 peer_lost <lsyncd.figures
row "One small change, p50" ms "$p50" lsyncd "$peer_p50"
row "One small change, p99" ms "$p99" lsyncd "$peer_p99"
plain_row "Of $changes small changes" lost "$lost" "lsyncd: $peer_lost of $peer_changes"
verify holdfast.source holdfast.copy
