# shellcheck shell=bash
# Shared by the parts. Each runs as process 1 of its own namespaces, in the empty directory WORK.
set -euo pipefail
ip link set lo up
cd "$WORK"
export HOLDFAST_VAULT=$WORK/vault HOLDFAST_PASSWORD=bench HOLDFAST_RUN=/dev/shm/run HOLDFAST_KEY_CACHE=off
export RESTIC_REPOSITORY=$WORK/vault RESTIC_PASSWORD=bench XDG_CACHE_HOME=$WORK/cache
mount -t tmpfs tmpfs /dev/shm

holdfast() { "$HOLDFAST_PROGRAM" "$@"; }
now_ms() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }
median() { printf '%s\n' "$@" | sort -g | sed -n "$((($# + 1) / 2))p"; }

# row WHAT UNIT OURS [PEER_NAME PEER_VALUE]
row() {
  if (($# == 3)); then echo "| $1 | $3 $2 | | |"; return; fi
  awk -v what="$1" -v unit="$2" -v ours="$3" -v name="$4" -v peer="$5" \
    'BEGIN { printf "| %s | %s %s | %s: %s %s | %.2f |\n", what, ours, unit, name, peer, unit, ours / peer }'
}
