# What systemd does for the product: Restart=always, RestartSec=0, ExecStopPost=holdfast-leash --sweep.
#
# The leash may call reboot(2). Only inside the PID namespace of a lab host does that spare the real machine.
# LAB_OUTER_PIDS is the namespace of the lab itself; 4026531836 is the kernel's fixed number for the initial one.
case $(readlink /proc/self/ns/pid) in
    '' | 'pid:[4026531836]' | "${LAB_OUTER_PIDS:?}")
        echo "lab: refusing to start the leash outside the PID namespace of a lab host"
        exit 1
        ;;
esac

while [ ! -e /run/lab/stop ]; do
    "$@" &
    leash=$!
    echo "$leash" >/run/lab/leash.pid
    code=0
    wait "$leash" || code=$?
    echo "lab: the leash ended with code $code"
    holdfast-leash --sweep || echo "lab: the sweep ended with code $?"
    case $code in 126 | 127) sleep 1 ;; esac
done
rm -f /run/lab/stop
