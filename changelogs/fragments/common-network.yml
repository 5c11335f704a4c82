---
bugfixes:
  - Moves - two applications with a common network that arrive on a host at the same time no longer keep each other from being created there.
  - Moves - a move is refused if a firewall would cut the application off from the other containers on its shared networks.
  - Shared networks - fixed connections being briefly refused at an application's old address during a move, with Docker older than 28.
minor_changes:
  - Tunnel - received packets are spread over all CPUs, which raises the throughput of connections through another host.
  - Replicas - a new replica behind a reverse proxy no longer waits for the helper containers of its shared network before it starts.
  - Watcher - the output of ``docker version`` and ``docker info`` is cached until Docker restarts, which saves CPU time.
