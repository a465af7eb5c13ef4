#!/bin/sh
# A job with a side effect that counts: FILE has each run once, however many attempts it took. FILE.attempts says who tried, FILE.overlaps who found
# another at work.
# Usage: effect.sh FILE
attempt="$HOLDFAST_RUN $HOLDFAST_ATTEMPT $HOLDFAST_NODE"
echo "$attempt" >>"$1.attempts"
# A lock would not do: a suspended attempt keeps it although it never runs again.
for _ in $(seq 15); do
    sleep 0.1
    [ "$(tail -n 1 "$1.attempts")" = "$attempt" ] || { echo "$HOLDFAST_RUN" >>"$1.overlaps"; exit 75; }
done
grep -qsx "$HOLDFAST_RUN" "$1" || echo "$HOLDFAST_RUN" >>"$1"
