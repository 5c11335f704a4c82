#!/bin/sh
# First process of a lab host: gives systemd the writable trees it needs, then becomes systemd.
# Without it (and --cgroupns=private) systemd says "running", but MemoryMax and CPUQuota are silently not enforced.
set -e
mount -o remount,rw /sys
mount -o remount,bind,rw /proc/sys
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
    mount -o remount,bind,rw /sys/fs/cgroup
elif [ "${LAB_CGROUP:-}" = v2 ]; then
    umount -R /sys/fs/cgroup
    mount -t cgroup2 none /sys/fs/cgroup
    # The controllers stay with the machine's v1. The watcher sees no limits of its host, so it reads the load from /proc, which must not be the machine's.
    python3 /usr/local/sbin/lab-cpu-time /dev/lab-stat
    # Not in /etc, where a test looks for what uninstalling has left.
    mkdir -p /usr/local/lib/systemd/system/ringfleet-watcher.service.d
    {
        printf '[Service]\nBindReadOnlyPaths=/dev/lab-stat:/proc/stat\n'
        for each in cpu io memory; do echo "BindReadOnlyPaths=/sys/fs/cgroup/$each.pressure:/proc/pressure/$each"; done
    } > /usr/local/lib/systemd/system/ringfleet-watcher.service.d/lab.conf
else
    for d in /sys/fs/cgroup/*; do
        if [ -d "$d" ]; then mount -o remount,bind,rw "$d" 2>/dev/null || true; fi
    done
    # Docker mounts only the v1 controllers; the pressure files (PSI) are in the unified tree.
    mount -o remount,rw /sys/fs/cgroup
    mkdir -p /sys/fs/cgroup/unified
    mountpoint -q /sys/fs/cgroup/unified || mount -t cgroup2 none /sys/fs/cgroup/unified
fi
# As udev would make it. WireGuard outside of the kernel needs it.
mkdir -p /dev/net
[ -e /dev/net/tun ] || mknod -m 600 /dev/net/tun c 10 200
# As on a real host, so that services see what is mounted later.
mount --make-rshared /
rm -rf /var/run/docker.pid /run/docker/containerd
exec /sbin/init
