#!/usr/bin/env bash
# The first copy of the mixed tree, and its update after a mutation, beside rsync over ssh and syncthing.
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=bench/sync/common.sh
. "$here/../common.sh"
# shellcheck source=bench/sync/syncthing.sh
. "$here/../syncthing.sh"

tree=$(generated tree "$SCALE")
cp -a "$tree" source

# Each run has its own destination, and so Holdfast has a new index on both sides.
for ((run = 0; run < RUNS; run++)); do
  for tool in rsync holdfast; do
    mkdir $tool.$run
    timed first.$tool durably with_$tool source "$WORK/$tool.$run"
  done
  verify source holdfast.$run
done
row "First copy, durable" s "$(median first.holdfast)" rsync "$(median first.rsync)"
row "First copy, on the wire" MB "$(median first.holdfast 2)" rsync "$(median first.rsync 2)"
row "First copy, processor time" s "$(median first.holdfast 3)" rsync "$(median first.rsync 3)"

measure mutate source
for ((run = 0; run < RUNS; run++)); do
  for tool in rsync holdfast; do
    timed mutated.$tool durably with_$tool source "$WORK/$tool.$run"
  done
  verify source holdfast.$run
done
verify source rsync.0
row "Mutated tree, durable" s "$(median mutated.holdfast)" rsync "$(median mutated.rsync)"
row "Mutated tree, processor time" s "$(median mutated.holdfast 3)" rsync "$(median mutated.rsync 3)"
row "Mutated tree, on the wire" MB "$(median mutated.holdfast 2)" rsync "$(median mutated.rsync 2)"

[[ $SYNCTHING != none ]] || exit 0
cp -a "$tree" syncthing.near
configure_syncthing
start_syncthing far
wait_until 60 listens 22000
timed_syncthing first.syncthing big/big0.bin
measure mutate syncthing.near
timed_syncthing mutated.syncthing src/new
stop_syncthing far
row "Mutated tree, on the wire" MB "$(median mutated.holdfast 2)" syncthing "$(median mutated.syncthing 2)"
row "Mutated tree, durable" s "$(median mutated.holdfast)" syncthing "$(median mutated.syncthing)"
row "First copy, durable" s "$(median first.holdfast)" syncthing "$(median first.syncthing)"
