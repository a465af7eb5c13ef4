# shellcheck shell=bash
# Prints the rows of the table.
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# median FILE [COLUMN] and highest FILE [COLUMN] read a file with one line per run.
median() { cut -d' ' -f"${2:-1}" "$1" | sort -g | sed -n "$((($(wc -l <"$1") + 1) / 2))p"; }
highest() { cut -d' ' -f"${2:-1}" "$1" | sort -g | tail -1; }

# row WHAT UNIT OURS PEER_NAME PEER_VALUE
row() {
  awk -v what="$1" -v unit="$2" -v ours="$3" -v name="$4" -v peer="$5" \
    'BEGIN { printf "| %s | %s %s | %s: %s %s | %.2f |\n", what, ours, unit, name, peer, unit, ours / peer }'
}

# plain_row WHAT UNIT OURS [COMPARISON]
plain_row() { echo "| $1 | $3 $2 | ${4:+$4 }| |"; }
