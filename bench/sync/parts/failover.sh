#!/usr/bin/env bash
# Resume after a file server's failover, as the demo measures it. The demo fails if the copy differs.
# shellcheck source=bench/sync/table.sh
. "$(dirname "$0")/../table.sh"

result=$WORK/result.json
./demo --scenario sync-failover --json >"$result" 2>"$WORK/demo.log" ||
  fail "the demo failed:"$'\n'"$(tail "$WORK/demo.log" "$result")"
seconds=$(tail -1 "$result" | jq '.resumeMs / 10 | round / 100')
mib=$(tail -1 "$result" | jq '.resentBytes / 1048576 | ceil')
plain_row "Resume after failover" s "$seconds"
plain_row "Sent again after failover" MiB "$mib"
