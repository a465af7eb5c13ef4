# shellcheck shell=bash
# Gives a host of host.sh a small root file system, so that a backup of the whole host does not read this machine.
# The host borrows this machine's programs and accounts through /host.
#
#   . own-root.sh IMAGE
mount -o loop,discard "$1" /srv
cd /srv || exit
for directory in dev proc run sys var/cache var/lib; do mount --rbind "/$directory" $directory; done
for directory in etc usr; do mount -o bind,ro "/$directory" host/$directory; done
for directory in srv tmp var/tmp; do mount -t tmpfs tmpfs $directory; done

# The stand-ins come first in every PATH. No agent may load or configure this machine's DRBD module.
mount --bind /run/input/stand-ins host/usr/local/sbin
mount -t tmpfs tmpfs sys/module

pivot_root . .
umount --lazy .
