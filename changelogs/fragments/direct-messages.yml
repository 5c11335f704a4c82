---
minor_changes:
  - Hosts send each other heartbeats and hints at UDP port 9043, so they poll less and notice a failure sooner. Everything works without that port.
bugfixes:
  - Shared networks - an application finds containers of other hosts from its start, also on a host where nothing else uses the network.
  - Shared networks - a request that a lost host had received fails when that host is marked down, instead of waiting for the time-out of the proxy.
  - Replicas - the original container is not removed if its writable layer cannot be put aside.
  - Replicas - after the loss of a host, hosts that had refused a replica are asked again at once.
  - An application that mounts Docker's socket is adopted even if Docker refuses ``docker cp`` for it.
    ``ringfleet status`` reports applications that cannot be inspected.
