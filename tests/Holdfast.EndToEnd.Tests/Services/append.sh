#!/bin/sh
# Appends unique lines to a file for ever, and records each one elsewhere once it is synced. Errors do not stop it.
# Usage: append.sh FILE ACKNOWLEDGED
while :; do
    line="$HOLDFAST_NODE-$(date +%s%N)"
    echo "$line" >>"$1" && sync "$1" && echo "$line" >>"$2"
    sleep 0.02
done
