---
bugfixes:
  - The firewall of a host is also read if nft has written into the tables of iptables, as Tailscale does in its mode for nftables.
