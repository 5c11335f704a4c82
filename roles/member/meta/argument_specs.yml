---
argument_specs:
  main:
    short_description: Make a Docker host a member of the fleet
    version_added: "1.0.0"
    author: The ringfleet.core authors
    description:
      - Checks the host, installs the program, a node of the fleet's Cassandra ring and the watcher, and starts them.
      - If no host of the play is a member yet, all of them create a new ring together. Otherwise new nodes join the existing ring one after the other.
      - A service is restarted only if its configuration differs from the one with which it was started. Containers are never changed.
      - Use the playbook C(ringfleet.core.join), which sets most of these options from the variables of the fleet.
    options:
      member_hosts:
        description:
          - Names and IP addresses of all hosts of the fleet, including this one, in the order of the inventory. The first three are the seeds of the ring.
        type: dict
        required: true
      member_secret:
        description: The fleet's secret, at least 32 characters. All passwords, keys and certificates are derived from it.
        type: str
        required: true
      member_key_generation:
        description: Generation of the fleet's keys. Only the playbook rotate can raise it.
        type: int
        default: 1
      member_former_secret:
        description: The secret of the generation before, if that was another one.
        type: str
        default: ""
      member_former_offsite:
        description: The repository from which a rotation copies restore points, if not the one that the hosts had.
        type: dict
        default: {}
      member_rotation:
        description: Private to the playbook rotate.
        type: dict
        default: {}
      member_cassandra_archive:
        description:
          - Binary archive of Apache Cassandra 5.0, a path on the controller or a URL. Only hosts that lack this version receive it.
        type: str
        required: true
      member_cassandra_checksum:
        description: Checksum of the archive, such as V(sha256:...).
        type: str
        required: true
      member_reachable:
        description: Names of the members that are known to run. A member that is not listed may be down. By default, all must be reachable.
        type: list
        elements: str
        default: []
      member_ring:
        description: Name of the ring. A host that belongs to another one is refused.
        type: str
        default: ringfleet
      member_datacenter:
        description: Datacenter of the ring.
        type: str
        default: dc1
      member_rack:
        description: Rack of the host. The copies of a row are in different racks, and placement labels can ask for a rack.
        type: str
        default: rack1
      member_facts:
        description:
          - Facts of the host for placement labels, such as C(disk) with the value V(ssd). Names consist of a-z, 0-9 and C(_), except for C(host), C(container),
            C(architecture), C(rack) and C(datacenter). Values have up to 64 characters without commas.
        type: dict
        default: {}
      member_more_addresses:
        description: Further IP addresses of this host at which published ports answer, such as its IPv6 address. The host must forward IPv6 packets.
        type: list
        elements: str
        default: []
      member_virtual_ip:
        description:
          - A free IP address in the network of the hosts, which one of them has at any time (keepalived). Published ports answer there too. Empty for none.
        type: str
        default: ""
      member_virtual_ip_unicast:
        description: Whether keepalived sends to each member, for networks without multicast. It must be the same on all hosts.
        type: bool
        default: false
      member_virtual_ip_command:
        description: A command with its arguments that claims the virtual IP address from a provider. It runs on the master, if that reaches a majority.
        type: list
        elements: str
        default: []
      member_witness:
        description: Whether the host has no Docker. It takes part in the ring and in votes, but runs no applications.
        type: bool
        default: false
      member_ca_certificate:
        description: PEM certificate of your own certificate authority. By default, one is derived from the secret.
        type: str
        default: ""
      member_ca_key:
        description: PEM private key of O(member_ca_certificate).
        type: str
        default: ""
      member_storage_port:
        description: Port between the ring nodes (TLS).
        type: int
        default: 7000
      member_native_port:
        description: Port of the ring nodes for CQL (TLS).
        type: int
        default: 9042
      member_jmx_port:
        description: Port of the ring node for JMX, only on the loopback address.
        type: int
        default: 7199
      member_ssh_port:
        description: Port of the members' SSH servers.
        type: int
        default: 22
      member_guard_port:
        description: Port of the members' guards.
        type: int
        default: 9043
      member_tunnel_port:
        description: UDP port of the tunnel between the members, 0 for none. Through it, applications see the addresses of clients that asked another host.
        type: int
        default: 9045
      member_tunnel_range:
        description: IPv4 range of the addresses that containers on shared networks have in the tunnel.
        type: str
        default: 198.18.0.0/15
      member_tunnel_encryption_port:
        description: UDP port of WireGuard, which encrypts the tunnel, 0 for no encryption.
        type: int
        default: 9046
      member_metrics_address:
        description: Address at which the watcher serves metrics, without a password or TLS.
        type: str
        default: 127.0.0.1
      member_metrics_port:
        description: Port of the watcher's metrics in the format of Prometheus. V(0) turns them off.
        type: int
        default: 9044
      member_tokens:
        description: Number of tokens of the ring node. It cannot be changed after the host has joined.
        type: int
        default: 16
      member_heap:
        description: Largest Java heap of the ring node, such as V(1g). The process needs up to 600 MiB more.
        type: str
        default: 512m
      member_memory_max:
        description: Memory limit of the ring node, as MemoryMax of systemd.
        type: str
        default: 1536M
      member_jvm_options:
        description: Further JVM options.
        type: list
        elements: str
        default: []
      member_cassandra_settings:
        description: Settings of cassandra.yaml that replace those of the role.
        type: dict
        default: {}
      member_repair_calendar:
        description:
          - When the host repairs its ring node, as a calendar event of systemd. By default once a week, at a different time on each host.
        type: str
        default: ""
      member_hook_command:
        description:
          - Command and arguments that the watcher runs when a host fails or returns, and when a container fails over or waits. Starts with the absolute
            path of a
            program on the host.
        type: list
        elements: str
        default: []
      member_fence:
        description: The fence agent with which other hosts switch this one off, as the key C(agent), and its options.
        type: dict
        default: {}
      member_offsite:
        description: The repository of restic outside the fleet, with the keys C(repository), C(environment), C(password) and C(append_only).
        type: dict
        default: {}
      member_notify:
        description: The URLs of Apprise that get notifications.
        type: list
        elements: str
        default: []
      member_ping_url:
        description: A URL that the fleet calls every minute while all is well.
        type: str
        default: ""
      member_notify_packages:
        description: Further Python packages for hosts with O(member_notify).
        type: list
        elements: str
        default:
          - apprise==2.5.1
          - Markdown==3.10.3
          - oauthlib==4.0.1
          - requests-oauthlib==2.0.0
      member_restic_archive:
        description: The program restic, compressed with bzip2, as a path on the controller or a URL. By default that in O(member_restic_releases).
        type: str
        default: ""
      member_restic_checksum:
        description: Its checksum, such as C(sha256:...). Required for a URL.
        type: str
        default: ""
      member_restic_releases:
        description: The archive and checksum of restic for each architecture.
        type: dict
        default:
          x86_64:
            archive: https://github.com/restic/restic/releases/download/v0.18.1/restic_0.18.1_linux_amd64.bz2
            checksum: sha256:680838f19d67151adba227e1570cdd8af12c19cf1735783ed1ba928bc41f363d
          aarch64:
            archive: https://github.com/restic/restic/releases/download/v0.18.1/restic_0.18.1_linux_arm64.bz2
            checksum: sha256:87f53fddde38764095e9c058a3b31834052c37e5826d2acf34e18923c006bd45
      member_watcher_settings:
        description: Further settings of the watcher, which checks them.
        type: dict
        default: {}
      member_watcher_memory_max:
        description: Memory limit of the watcher, as MemoryMax of systemd.
        type: str
        default: "256M"
      member_packages:
        description: Python packages of the program with their exact versions, including all dependencies.
        type: list
        elements: str
        default:
          - cassandra-driver==3.30.1
          - certifi==2026.10.19.post1
          - cffi==2.1.1
          - charset-normalizer==3.5.3
          - click==8.5.1
          - cryptography==51.0.1
          - Deprecated==1.3.1
          - docker==7.2.0
          - geomet==1.1.0
          - idna==3.22
          - prometheus_client==0.27.0
          - pycparser==3.11
          - PyYAML==6.0.5
          - requests==2.34.2
          - urllib3==2.8.1
          - wrapt==2.5.2
      member_wheels:
        description: Folder on the controller with the wheels of these packages, for controllers without a package index.
        type: str
        default: ""
      member_cache:
        description: Folder on the controller for archives, which can be deleted at any time. By default C(~/.cache/ringfleet).
        type: str
        default: ""
      member_start_timeout:
        description: Seconds that the start of a ring node may take, and the creation of a ring.
        type: int
        default: 180
      member_join_timeout:
        description: Seconds that a new ring node may take to receive its data.
        type: int
        default: 1800
      member_max_skew:
        description: Seconds by which the clock of a new member may differ from that of the others.
        type: float
        default: 2.0
      member_min_memory_mb:
        description: MiB of memory that a host must have, as MemTotal shows it. A server with 2 GB has enough, even if it reserves some for a crash kernel.
        type: int
        default: 1500
      member_min_disk_mb:
        description: MiB of disk space that must be free.
        type: int
        default: 4096
      member_busybox:
        description: Whether to install the package busybox-static for drills if the host has no BusyBox.
        type: bool
        default: true
      member_systems:
        description: Supported operating systems, ID and list of VERSION_ID as in C(/etc/os-release). Others get a warning, and must have Java.
        type: dict
        default:
          debian: ["12", "13"]
          ubuntu: ["22.04", "24.04", "26.04"]
