---
# Specification of all variables of a fleet. Any other variable that starts with ringfleet_ is an error.
fleet_variables:
  ringfleet_hosts:
    type: str
    description: inventory group of the fleet's hosts, set as an extra variable (default ringfleet)
  ringfleet_target:
    type: str
    description: the host that a playbook for a single host acts on
  ringfleet_secret:
    type: str
    no_log: true
    description: "the fleet's secret, at least 32 characters, in a vault (default: created in the file ringfleet-secret beside the inventory)"
  ringfleet_key_generation:
    type: int
    description: number of the fleet's keys; raise it by one and run the playbook rotate to change them (default 1)
  ringfleet_former_secret:
    type: str
    no_log: true
    description: "the secret of the generation before, until the playbook rotate has ended (default: the same secret)"
  ringfleet_former_offsite:
    type: dict
    no_log: true
    description: "the repository from which the playbook rotate copies restore points (default: the one that the hosts had)"
  ringfleet_address:
    type: str
    description: "IP address at which the other members reach this host (default: that of the default route)"
  ringfleet_more_addresses:
    type: list
    description: further IP addresses of this host at which published ports answer, such as its IPv6 address (default none)
  ringfleet_virtual_ip:
    type: str
    description: free IP address that one of the hosts has at any time, and at which published ports answer (default none)
  ringfleet_virtual_ip_unicast:
    type: bool
    description: whether keepalived sends to each member, for networks without multicast (default false)
  ringfleet_virtual_ip_command:
    type: list
    description: command with its arguments that claims the virtual IP address from your provider (default none)
  ringfleet_ring:
    type: str
    description: name of the ring (default ringfleet)
  ringfleet_datacenter:
    type: str
    description: datacenter of the ring (default dc1)
  ringfleet_witness:
    type: bool
    description: whether the host has no Docker and only takes part in votes (default false)
  ringfleet_rack:
    type: str
    description: rack of the host; the copies of a row are in different racks (default rack1)
  ringfleet_facts:
    type: dict
    description: facts of the host for placement labels, as names and texts (default none)
  ringfleet_repair_calendar:
    type: str
    description: "when the host repairs its ring node, in the syntax of systemd's OnCalendar (default: weekly, at a different time on each host)"
  ringfleet_cassandra_archive:
    type: str
    description: "binary archive of Apache Cassandra 5.0, a path on the controller or a URL (default: that of 5.0.9 on the site of Apache)"
  ringfleet_cassandra_checksum:
    type: str
    description: "checksum of that archive, sha256:... or sha512:... (default: that of 5.0.9; of 5.0.8 for your own archive without 5.0.9 in its file name)"
  ringfleet_ca_certificate:
    type: str
    description: "PEM certificate of your own certificate authority (default: derived from the secret)"
  ringfleet_ca_key:
    type: str
    no_log: true
    description: PEM private key of that authority, in a vault
  ringfleet_storage_port:
    type: int
    description: port between the ring nodes (default 7000)
  ringfleet_native_port:
    type: int
    description: port of the ring nodes for CQL (default 9042)
  ringfleet_ssh_port:
    type: int
    description: port of the hosts' SSH servers (default 22)
  ringfleet_guard_port:
    type: int
    description: port of the hosts' guards (default 9043)
  ringfleet_tunnel_port:
    type: int
    description: UDP port of the tunnel between the hosts, 0 for none (default 9045)
  ringfleet_tunnel_range:
    type: str
    description: IPv4 range of the addresses that containers on shared networks have in the tunnel (default 198.18.0.0/15)
  ringfleet_tunnel_encryption_port:
    type: int
    description: UDP port of WireGuard, which encrypts the tunnel, 0 for no encryption (default 9046)
  ringfleet_metrics_address:
    type: str
    description: address at which the watchers serve metrics (default 127.0.0.1)
  ringfleet_metrics_port:
    type: int
    description: port of the watchers' metrics, 0 for none (default 9044)
  ringfleet_hook_command:
    type: list
    description: command that the watchers run when a host fails or returns and when a container fails over or waits (default none)
  ringfleet_fence:
    type: dict
    no_log: true
    description: the fence agent that switches this host off, and its options (default none)
  ringfleet_offsite:
    type: dict
    no_log: true
    description: "a repository of restic outside the fleet for restore points: repository, environment, password, append_only (default none)"
  ringfleet_notify:
    type: list
    no_log: true
    description: URLs of Apprise that get notifications (default none)
  ringfleet_ping_url:
    type: str
    no_log: true
    description: a URL that the fleet calls every minute while all is well (default none)
  ringfleet_restic_archive:
    type: str
    description: "restic, compressed with bzip2, a path on the controller or a URL (default: the release 0.18.1, unless the host has 0.17 or newer)"
  ringfleet_restic_checksum:
    type: str
    description: checksum of that archive, sha256:...; required for a URL
  ringfleet_drill:
    type: bool
    description: whether the playbooks join and upgrade end with a drill (default true)
  ringfleet_drill_port:
    type: int
    description: "port that the application of a drill publishes (default: a free one from 29000 to 29099)"
  ringfleet_uninstall_confirm:
    type: str
    description: the ring's name, which confirms that the fleet should be uninstalled; set as an extra variable
  ringfleet_purge:
    type: bool
    description: whether the playbooks uninstall and exit also delete all data, the configuration and the program (default false); set as an extra variable
  ringfleet_report:
    type: str
    description: file on the controller that the playbook report writes (default ringfleet-report.html in the current folder)
  ringfleet_projects:
    type: dict
    description: the Compose projects that the playbook deploy deploys, each with the options of the module project
  ringfleet_sources:
    type: str
    description: "folder on the controller to which their src is relative (default: that of the inventory)"
  ringfleet_settings:
    type: dict
    description: further settings of the watcher; the error message for an unknown one lists all
  ringfleet_cache:
    type: str
    description: folder on the controller for archives, which can be deleted at any time (default ~/.cache/ringfleet)
  ringfleet_wheels:
    type: str
    description: folder on the controller with the Python wheels, for controllers without a package index
# Further variables of single playbooks.
fleet_playbook_variables:
  drain: &drain
    ringfleet_target:
      type: list
      elements: str
      required: true
      description: the hosts to drain or remove, separated by commas, or a list
    ringfleet_dead:
      type: bool
      description: the host is down and will never return (default false)
    ringfleet_abandon:
      type: bool
      description: give up the containers that are pinned to a dead host (default false)
    ringfleet_disarm:
      type: bool
      description: accept that failover stops working with fewer than three hosts (default false)
    ringfleet_purge:
      type: bool
      description: whether the playbooks uninstall and exit also delete all data, the configuration and the program (default false); set as an extra variable
    ringfleet_drain_deadline:
      type: int
      description: seconds after which a drain starts no further moves, or a duration such as 15min (default 3600)
    ringfleet_partial:
      type: bool
      description: move only the containers for which the other hosts have room (default false)
  exit: *drain
  deploy:
    ringfleet_only:
      type: list
      elements: str
      description: "the projects to deploy, separated by commas, or a list (default: all)"
    ringfleet_force:
      type: list
      elements: str
      description: projects to deploy even if that undoes a rollback or an edit on their host, or begins with empty data (default none)
    ringfleet_trial:
      type: str
      choices: [required, only, again, if-possible, never, ""]
      description: "whether to deploy to a copy first (default: as the key trial of each project says)"
    ringfleet_refresh:
      type: bool
      description: pull all images again, and build on the newest base images (default false)
  drill:
    ringfleet_target:
      type: list
      elements: str
      description: "the hosts to try, separated by commas, or a list (default: all members)"
  failover_plan:
    ringfleet_target:
      type: list
      elements: str
      description: "the hosts whose failure is planned, separated by commas, or a list (default: all members)"
    ringfleet_accept:
      type: str
      description: containers that may wait for their host, as glob patterns separated by commas (default none)
    ringfleet_fail:
      type: bool
      description: fail if the fleet cannot tolerate the failure of one of the hosts (default true)
  reboot:
    ringfleet_target:
      type: list
      elements: str
      description: "the hosts to reboot, separated by commas, or a list (default: all members)"
    ringfleet_drain:
      type: bool
      description: drain each host before its reboot; otherwise its containers are down during the reboot (default false)
    ringfleet_reboot_timeout:
      type: int
      description: seconds until a host must be a healthy member again, or a duration such as 15min (default 900)
  upgrade:
    ringfleet_target:
      type: list
      elements: str
      description: "the hosts to upgrade, separated by commas, or a list (default: all members)"
    ringfleet_accept:
      type: str
      description: applications whose clients the upgrade may cut off, as glob patterns separated by commas (default none)
  rotate:
    ringfleet_abandon:
      type: bool
      description: go on without the restore points that cannot be read in the former repository outside (default false)
  recover:
    ringfleet_applications:
      type: list
      elements: str
      description: "the applications to bring back, separated by commas, or a list (default: all that nobody had removed)"
    ringfleet_to:
      type: str
      description: the time to which they go back, such as "2 days ago" (default latest)
  prune:
    ringfleet_prune_repository:
      type: str
      no_log: true
      description: "the repository outside, at an address that allows deletions (default: as in ringfleet_offsite)"
    ringfleet_prune_environment:
      type: dict
      no_log: true
      description: "variables for restic with credentials that may delete (default: as in ringfleet_offsite)"
    ringfleet_prune_password:
      type: str
      no_log: true
      description: "the output of ringfleet password --offsite (default: from the inventory)"
    ringfleet_prune_fleet:
      type: str
      description: "the output of ringfleet password --fleet (default: from the inventory)"
    ringfleet_prune_min_age:
      type: str
      description: younger points stay, and displace no others (default 30d)
    ringfleet_prune_read_data:
      type: bool
      description: check all data before anything is removed (default true)
    ringfleet_prune_records:
      type: str
      description: folder on the controller that records when each snapshot arrived (default ~/.local/state/ringfleet)
  rebalance:
    ringfleet_max_moves:
      type: int
      description: highest number of moves (default 5)
    ringfleet_move_timeout:
      type: int
      description: seconds to wait for each move, or a duration such as 15min (default 900)

# The hosts in ringfleet_target, which is a list or a text with commas.
fleet_selected: "{{ fleet_text if fleet_text is not string else fleet_text.split(',') | map('trim') | select | list }}"
fleet_text: "{{ ringfleet_target | default([], true) if fleet_playbook | default('') else [] }}"
fleet_group: "{{ ringfleet_hosts | default('ringfleet') }}"
