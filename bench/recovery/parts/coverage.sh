# shellcheck shell=bash
# holdfast coverage on a development cluster: one job and 100 snapshots for each of 500 directories.
program=$PWD/bench/vault/measure/bin/Release/net10.0/bench-vault.dll
[[ -f $program ]] || ./build --project bench/vault/measure >&2
clone=("$(./build --sdk)" "$program" clone-snapshot)
. bench/recovery/common.sh

items=500 each=100
[[ -z $SMALL ]] || items=20
export HOLDFAST_VAULT=/dev/shm/vault HOLDFAST_RUN=$WORK/state
echo "$HOLDFAST_PASSWORD" >key
holdfast vault init >/dev/null
holdfast backup "$WORK/key" >/dev/null
"${clone[@]}" "$HOLDFAST_VAULT" key "$items" "$each"

holdfast dev --state "$HOLDFAST_RUN" >dev.log 2>&1 &
until holdfast vault set bench location="$HOLDFAST_VAULT" passwordFile="$WORK/key" >/dev/null 2>&1; do
  kill -0 $!
  sleep 1
done
for ((item = 1; item <= items; item++)); do
  printf -- '---\n{ kind: Job, name: job-%s, run: backup, schedule: on-demand, vault: %s, password-file: %s, paths: [/items/%s] }\n' \
    "$item" "$HOLDFAST_VAULT" "$WORK/key" "$item" >>"jobs-$((item / 50)).yaml"
done
for file in jobs-*.yaml; do holdfast apply -f "$file" >/dev/null; done

# The vault is on the only node, so every item has a gap and the exit code is 4.
coverage() { holdfast coverage >report || (($? == 4)); }
until coverage && (($(grep -c '^directory:.* no  .*gap$' report) == items)); do
  ((SECONDS < 300)) || { tail report dev.log >&2; exit 1; }
  sleep 2
done

times=()
for ((run = 0; run < RUNS; run++)); do
  begun=$(now_ms)
  coverage
  times+=($(($(now_ms) - begun)))
done
echo "| Coverage of $items items with $((items * each)) snapshots | $(median "${times[@]}") ms | | |"
