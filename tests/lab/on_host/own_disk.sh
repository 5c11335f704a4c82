#!/bin/sh
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Puts the data of a lab host on the disk in its volume, then boots it. The mounts end with the host, so each boot replays the journal.
set -eu
[ -e /dev/loop-control ] || mknod /dev/loop-control c 10 237
for number in $(seq 0 63); do
    [ -e "/dev/loop$number" ] || mknod "/dev/loop$number" b 7 "$number"
done
device=$(losetup --find --show /lab-disk/image)
mount --mkdir "$device" /lab-disk/root
# The kernel frees the device after its last mount.
losetup --detach "$device"
for folder in /var/lib/docker /var/lib/containerd /var/lib/ringfleet /srv; do
    mkdir -p "/lab-disk/root$folder"
    mount --mkdir --bind "/lab-disk/root$folder" "$folder"
done
# A real host has it from systemd. The watcher traces the writes to this disk with it.
if grep -q tracefs /proc/filesystems; then mount -t tracefs tracefs /sys/kernel/tracing; fi
exec /usr/local/sbin/lab-entry
