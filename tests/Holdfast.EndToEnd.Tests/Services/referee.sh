#!/bin/bash
# Runs programs that check a file system themselves, one after the other, until NOTES/stop exists.
# Appends the name of each that passed to NOTES/passed, each committed row to NOTES/committed, and the output of the
# first that failed to NOTES/failed. A power cut may end it at any point.
# Usage: referee.sh VOLUME NOTES REFEREE...
volume=$1 notes=$2 node=$(hostname)
shift 2
work=$volume/work-$node

# Each node verifies what the others wrote. The seed is in the file's name.
check_fio() {
  local image seed=$RANDOM
  job() {
    fio --name=job --filename="$1" --randseed="$2" --size=4M --rw=randwrite --bsrange=4k-64k --ioengine=libaio \
      --iodepth=16 --direct=1 --verify=crc32c --verify_fatal=1 --verify_state_save=0 "${@:3}"
  }
  job "$work/image" $seed --end_fsync=1
  mv "$work/image" "$volume/images/$node.$seed"
  for image in "$volume"/images/[!"$node"].*; do
    if mv "$image" "$work/claimed" 2>/dev/null; then
      job "$work/claimed" "${image##*.}" --verify_only
      echo "$node fio-of-another-node" >>"$notes/passed"
    fi
  done
}

check_stress() {
  local stressor options=()
  for stressor in chmod chown dentry fallocate flock hdd lockf lockofd rename seek xattr; do options+=("--$stressor" 1); done
  stress-ng --temp-path "$work" --verify --timeout 3 --dentries 32 --hdd-bytes 2M --fallocate-bytes 2M --seek-size 2M \
    "${options[@]}" 2>&1 | tee /tmp/stress.log
  ! grep -E 'fail:|error:' /tmp/stress.log
}

check_dbench() {
  dbench --directory "$work" --timelimit 3 --skip-cleanup 1 2>&1 | tee /tmp/dbench.log
  ! grep -iE 'error|failed' /tmp/dbench.log | grep -v 'barrier semaphore'
}

check_sqlite() {
  local row
  row=$(sqlite3 -bail -cmd '.timeout 170000' "$volume/db" 'begin immediate; update counter set n = n + 1;
    insert into log select n, randomblob(3000) from counter; select n from counter; commit')
  echo "$row" >>"$notes/committed"
  sleep 0.5
}

while true; do
  for referee; do
    [[ -e $notes/stop ]] && exit
    (
      set -eo pipefail
      if [[ $referee != sqlite ]]; then rm -rf "$work"; mkdir "$work"; fi
      "check_$referee"
    ) >"/tmp/$referee.out" 2>&1
    status=$?
    if ((status != 0)); then
      { echo "$referee on $node exited with $status:"; tail -30 "/tmp/$referee.out"; } >>"$notes/failed"
      exit 1
    fi
    echo "$node $referee" >>"$notes/passed"
  done
done
