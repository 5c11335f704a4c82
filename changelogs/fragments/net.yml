---
minor_changes:
  - The label ``ringfleet.mesh.clients`` chooses whether other hosts pass on the ports of a service for ``all`` clients or for ``private`` addresses.
  - A host whose tunnel is closed gives up the virtual address if another host reaches more published ports. keepalived restarts once for this during the
    upgrade, which moves the address.
  - The playbook ``upgrade`` refuses beforehand if it would cut clients off, and names each application with its label or variable. ``ringfleet_accept`` names
    applications to upgrade as they are.
breaking_changes:
  - Other hosts pass on the port of a known database server only for members and private addresses, including 100.64.0.0/10. Before the upgrade, give the
    service the label ``ringfleet.mesh.clients=all`` if it has public clients. Otherwise set ``ringfleet.mesh.clients=private``, or name the application in
    ``ringfleet_accept``.
  - Hosts no longer pass connections on outside of the tunnel. Before the upgrade, mend what ``ringfleet status`` says about the tunnel, or set
    ``ringfleet_tunnel_port`` to 0 to keep the former forwarding. Connections of hosts and containers now reach the application's host through the
    interface ``ringfleet``, so repeat firewall rules that name an interface for it.
  - A firewall rule for IPv6 alone protects a port. A host with an IPv6 address that lacks the rule neither passes the port on nor takes the application.
    Before the upgrade, give all hosts the same rules, or set the label ``ringfleet.ignore=firewall``.
  - The playbooks ``join`` and ``upgrade`` refuse a host without WireGuard, and a host that loses it closes its part of the tunnel. Install the kernel module or
    ``wireguard-go``, or set ``ringfleet_tunnel_encryption_port`` to 0 for all hosts.
  - The live page needs its token on loopback too. Replace bookmarks with the address that ``ringfleet page`` prints, and let a reverse proxy pass the token
    on. The metrics need none.
security_fixes:
  - Connections of hosts and containers to published ports, and those that a host passes on again after a move, are encrypted.
  - The members end the open SSH sessions of a host that ``exit`` has removed.
  - The playbook ``join`` refuses an inventory whose keys a rotation has replaced, if a member, the disk of a host or the repository outside knows of it.
bugfixes:
  - The playbook ``join`` refuses a Python without ``os.pidfd_open``, ``os.memfd_create`` or ``signal.pidfd_send_signal``. The guard could not stop a container
    with it.
  - The virtual address goes to the interface whose subnet contains it. On that of ``ringfleet_address``, the router missed a takeover.
