# shellcheck shell=bash
# The recovery of a site, beside a cold start of the same guests. Each run creates the site anew.
# shellcheck source=bench/recovery/common.sh
bench=$(readlink -f "$(dirname "$0")/..")
. "$bench/common.sh"

colds=() recoveries=()
for ((run = 0; run < RUNS; run++)); do
  figures=$(TMPDIR=$WORK "$bench/../../tests/Holdfast.Lab/Sites/run" cold_start lose_site)
  colds+=("$(sed -n 's/^coldStartMs=//p' <<<"$figures")") recoveries+=("$(sed -n 's/^recoveryMs=//p' <<<"$figures")")
done
row "Lost site, time to service" ms "$(median "${recoveries[@]}")" "cold start" "$(median "${colds[@]}")"
