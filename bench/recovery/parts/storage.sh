# shellcheck shell=bash
# Time to service after a lost storage server, and the failback's outage, with one and ten times the data.
# shellcheck source=bench/recovery/common.sh
bench=$(readlink -f "$(dirname "$0")/..")
. "$bench/common.sh"

mib=200
if [[ $SMALL ]]; then mib=8; fi

# The first round is not counted, because the node compiles its code in it. The sizes then alternate.
stages=(lose_storage fail_back_storage)
for ((run = 0; run < RUNS; run++)); do
  for size in $mib $((10 * mib)); do stages+=("renew_storage $size" lose_storage fail_back_storage); done
done
figures=$(NODES=a TMPDIR=$WORK "$bench/../../tests/Holdfast.Lab/Sites/run" "${stages[@]}")

# compare WHAT FIGURE
compare() {
  local small large
  mapfile -t small < <(sed -n "s/^$2=//p" <<<"$figures" | sed -n 2~2p)
  mapfile -t large < <(sed -n "s/^$2=//p" <<<"$figures" | sed -n 3~2p)
  row "$1, $((10 * mib)) MiB" ms "$(median "${large[@]}")" "$mib MiB" "$(median "${small[@]}")"
}
compare "Lost storage, time to service" storageMs
compare "Failback outage" outageMs
