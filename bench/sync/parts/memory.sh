#!/usr/bin/env bash
# Peak memory with many files, and the growth of the time from a fifth of them to all.
# shellcheck source=bench/sync/common.sh
. "$(dirname "$0")/../common.sh"

count=$(scaled 500000)
source=$(generated many "$count")
mkdir fifth.copy all.copy

for step in first unchanged; do
  timed fifth.$step with_holdfast "$source/0" "$WORK/fifth.copy"
  timed all.$step with_holdfast "$source" "$WORK/all.copy"
done
verify "$source" all.copy

fifth="$((count / 5)) files"
row "First copy of $count files" s "$(median all.first)" "$fifth" "$(median fifth.first)"
row "Rescan of $count files" s "$(median all.unchanged)" "$fifth" "$(median fifth.unchanged)"
cat all.first all.unchanged >all
plain_row "Peak memory with $count files, \`sync run\`" MB "$(highest all 4)"
