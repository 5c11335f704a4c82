---
minor_changes:
  - Containers - those that use ``/dev/net/tun``, ``/dev/fuse``, ``/dev/kvm``, graphics cards or GPUs of NVIDIA move to hosts that have the device.
    ``ringfleet why`` lists these hosts.
  - Containers - a fixed MAC address, the network of the default route, networks without IPv4 and mounted images survive a move.
bugfixes:
  - Docker 28 - containers on physical Intel machines can move again.
  - Docker 28 and 29 - with the image store of containerd, files that were changed inside a container and its log move too, also to and from hosts with
    the older store.
  - Docker 28 and 29 - after ``docker compose build``, the state of the running application is shown again.
  - Docker 28 and 29 - no registry is asked for images that were built on a host.
  - Docker - ``systemctl stop docker`` is no longer undone by the watcher.
  - Disk space - the disk of containerd counts too.
  - Images - of an image without a tag, only ``latest`` is copied.
  - Compose - projects on external networks can move, and so can services on the network of their host that also list ports.
  - With containerd's image store on a disk of its own, the files of a leftover copy or a replica can be put aside.
