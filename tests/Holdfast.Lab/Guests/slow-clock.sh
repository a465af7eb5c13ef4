# shellcheck shell=bash

# slow_clock FACTOR: prints the kernel parameters with which a guest's clock runs that many times slower. The first one
# makes the guest overestimate its processor's frequency.
slow_clock() {
  awk -v by="$1" '/^bogomips/ { printf "tsc_early_khz=%d tsc=reliable no_timer_check", $3 * 500 * by; exit }' \
    /proc/cpuinfo
}
