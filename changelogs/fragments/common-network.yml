---
bugfixes:
  - Moves - two applications with a common network that arrive on a host at the same time no longer keep each other from being created there.
  - Moves - an application no longer moves to a host from which a firewall blocks the tunnel to the other containers on its shared networks.
  - Shared networks - with Docker before version 28, the former address of a moving application no longer refuses connections for a moment.
minor_changes:
  - Tunnel - received packets are spread over all CPUs, which raises the throughput of connections through another host.
  - Replicas - a new replica behind a reverse proxy starts while its host connects the shared network.
  - Watcher - the answers of ``docker version`` and ``docker info`` are remembered until Docker restarts, which saves CPU time.
