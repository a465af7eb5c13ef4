#!/usr/bin/env bash
# Runs a drill of the lab's site with a released build, and saves its report for generate-site.sh. Needs root.
#
#   generate-drill.sh DIST REPORT.json
set -euo pipefail
if (($# != 2)); then
  sed -n '2,4s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
REPORT=$(realpath "$2")
HOLDFAST_PROGRAM=$(realpath "$1")/holdfast
export REPORT HOLDFAST_PROGRAM

save_report() { cp "$SITE"/appliance/drills/office-*.json "$REPORT"; }
export -f save_report
"$(dirname "$(realpath "$0")")/../../../Holdfast.Lab/Sites/run" --containers run_drill save_report
