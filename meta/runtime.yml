---
# What the gates run with, and nothing older.
requires_ansible: ">=2.19.0"
plugin_routing:
  modules:
    # Former names, which playbooks still use.
    broadcast_info:
      redirect: ringfleet.core.event_info
    container:
      redirect: ringfleet.core.workload
    container_hold:
      redirect: ringfleet.core.workload_lock
    container_info:
      redirect: ringfleet.core.workload_info
  module_utils:
    # The paths before version 1.8, for modules of other collections. Ansible makes up the folders by itself.
    balance.api: {redirect: ringfleet.core.moves.balance.api}
    balance.candidate: {redirect: ringfleet.core.moves.balance.candidate}
    balance.controller: {redirect: ringfleet.core.moves.balance.controller}
    balance.feature: {redirect: ringfleet.core.watcher.wiring}
    balance.offload: {redirect: ringfleet.core.moves.balance.offload}
    balance.rebalance: {redirect: ringfleet.core.moves.balance.rebalance}
    cluster.feature: {redirect: ringfleet.core.watcher.wiring}
    compose.api: {redirect: ringfleet.core.watcher.compose.api}
    compose.feature: {redirect: ringfleet.core.watcher.wiring}
    compose.files: {redirect: ringfleet.core.watcher.compose.files}
    compose.merge: {redirect: ringfleet.core.watcher.compose.merge}
    compose.renewed: {redirect: ringfleet.core.watcher.compose.renewed}
    detector.backup_hosts: {redirect: ringfleet.core.cluster.detector.backup_hosts}
    detector.calm: {redirect: ringfleet.core.cluster.detector.calm}
    detector.clock_skew: {redirect: ringfleet.core.cluster.detector.clock_skew}
    detector.controller: {redirect: ringfleet.core.cluster.detector.controller}
    detector.detector: {redirect: ringfleet.core.cluster.detector.detector}
    detector.fault_tolerance: {redirect: ringfleet.core.cluster.detector.fault_tolerance}
    detector.feature: {redirect: ringfleet.core.watcher.wiring}
    detector.heartbeats: {redirect: ringfleet.core.cluster.detector.heartbeats}
    detector.liveness: {redirect: ringfleet.core.cluster.detector.liveness}
    detector.loss_vote: {redirect: ringfleet.core.cluster.detector.loss_vote}
    detector.outage: {redirect: ringfleet.core.cluster.detector.outage}
    detector.probes: {redirect: ringfleet.core.cluster.detector.probes}
    detector.range_quorum: {redirect: ringfleet.core.cluster.detector.range_quorum}
    devices.names: {redirect: ringfleet.core.engine.devices.names}
    devices.shared: {redirect: ringfleet.core.engine.devices.shared}
    drain.api: {redirect: ringfleet.core.moves.drain.api}
    drain.controller: {redirect: ringfleet.core.moves.drain.controller}
    drain.feature: {redirect: ringfleet.core.watcher.wiring}
    drill.application: {redirect: ringfleet.core.failover.drill.application}
    drill.busybox: {redirect: ringfleet.core.failover.drill.busybox}
    drill.controller: {redirect: ringfleet.core.failover.drill.controller}
    drill.feature: {redirect: ringfleet.core.watcher.wiring}
    drill.http_client: {redirect: ringfleet.core.failover.drill.http_client}
    drill.participant: {redirect: ringfleet.core.failover.drill.participant}
    drill.ports: {redirect: ringfleet.core.failover.drill.ports}
    drill.result: {redirect: ringfleet.core.failover.drill.result}
    drill.route: {redirect: ringfleet.core.failover.drill.route}
    drill.script: {redirect: ringfleet.core.failover.drill.script}
    drill.texts: {redirect: ringfleet.core.failover.drill.texts}
    drill.tour: {redirect: ringfleet.core.failover.drill.tour}
    drill.traces: {redirect: ringfleet.core.failover.drill.traces}
    drill.waiting: {redirect: ringfleet.core.operations.waiting}
    failover.drill.waiting: {redirect: ringfleet.core.operations.waiting}
    runner.restore.operations: {redirect: ringfleet.core.operations.runner}
    cli.move_progress: {redirect: ringfleet.core.cli.progress}
    engine.last_run: {redirect: ringfleet.core.runner.stops}
    exit.api: {redirect: ringfleet.core.moves.exit.api}
    exit.blocked_nodes: {redirect: ringfleet.core.moves.exit.blocked_nodes}
    exit.feature: {redirect: ringfleet.core.watcher.wiring}
    failover.feature: {redirect: ringfleet.core.watcher.wiring}
    files.archive: {redirect: ringfleet.core.lib.files.archive}
    files.changes: {redirect: ringfleet.core.lib.files.changes}
    files.container_view: {redirect: ringfleet.core.lib.files.container_view}
    files.creation: {redirect: ringfleet.core.lib.files.creation}
    files.data_files: {redirect: ringfleet.core.lib.files.data_files}
    files.databases: {redirect: ringfleet.core.lib.files.databases}
    files.deletion: {redirect: ringfleet.core.lib.files.deletion}
    files.disk: {redirect: ringfleet.core.lib.files.disk}
    files.folders: {redirect: ringfleet.core.lib.files.folders}
    files.identity: {redirect: ringfleet.core.lib.files.identity}
    files.mount_table: {redirect: ringfleet.core.lib.files.mount_table}
    files.moved_note: {redirect: ringfleet.core.lib.files.moved_note}
    files.record: {redirect: ringfleet.core.lib.files.record}
    files.source_digest: {redirect: ringfleet.core.lib.files.source_digest}
    files.text: {redirect: ringfleet.core.lib.files.text}
    files.write_watch: {redirect: ringfleet.core.lib.files.write_watch}
    hints.exchange: {redirect: ringfleet.core.cluster.hints.exchange}
    hints.message: {redirect: ringfleet.core.cluster.hints.message}
    hints.notice: {redirect: ringfleet.core.cluster.hints.notice}
    hints.store: {redirect: ringfleet.core.cluster.hints.store}
    hints.udp: {redirect: ringfleet.core.cluster.hints.udp}
    images.controller: {redirect: ringfleet.core.moves.images.controller}
    images.feature: {redirect: ringfleet.core.watcher.wiring}
    images.peer_pull: {redirect: ringfleet.core.moves.images.peer_pull}
    images.prefetch_protocol: {redirect: ringfleet.core.moves.images.prefetch_protocol}
    images.prefetch_receiver: {redirect: ringfleet.core.moves.images.prefetch_receiver}
    images.prefetch_sender: {redirect: ringfleet.core.moves.images.prefetch_sender}
    leases.controller: {redirect: ringfleet.core.runner.exclusive}
    leases.expiry_watch: {redirect: ringfleet.core.cluster.leases.expiry_watch}
    leases.failsafe: {redirect: ringfleet.core.cluster.leases.failsafe}
    leases.failsafe_time: {redirect: ringfleet.core.cluster.leases.failsafe_time}
    leases.feature: {redirect: ringfleet.core.watcher.wiring}
    leases.fencing: {redirect: ringfleet.core.cluster.leases.fencing}
    leases.giving_away: {redirect: ringfleet.core.moves.giving_away}
    leases.lease: {redirect: ringfleet.core.cluster.leases.lease}
    leases.lease_rules: {redirect: ringfleet.core.cluster.leases.lease_rules}
    leases.ordered_starts: {redirect: ringfleet.core.runner.controller}
    leases.own_stops: {redirect: ringfleet.core.runner.stops}
    leases.start_alone: {redirect: ringfleet.core.runner.start_alone}
    leases.start_gate: {redirect: ringfleet.core.cluster.leases.start_gate}
    leases.without_docker: {redirect: ringfleet.core.cluster.leases.without_docker}
    locks.api: {redirect: ringfleet.core.cluster.locks.api}
    locks.feature: {redirect: ringfleet.core.watcher.wiring}
    locks.lock: {redirect: ringfleet.core.cluster.locks.lock}
    mesh.api: {redirect: ringfleet.core.network.mesh.api}
    mesh.claims: {redirect: ringfleet.core.network.mesh.claims}
    mesh.controller: {redirect: ringfleet.core.network.mesh.controller}
    mesh.feature: {redirect: ringfleet.core.watcher.wiring}
    mesh.held_packets: {redirect: ringfleet.core.network.mesh.held_packets}
    mesh.localhost: {redirect: ringfleet.core.network.mesh.localhost}
    mesh.netfilter: {redirect: ringfleet.core.network.mesh.netfilter}
    mesh.node_filter: {redirect: ringfleet.core.network.mesh.node_filter}
    mesh.port_users: {redirect: ringfleet.core.network.mesh.port_users}
    mesh.routes: {redirect: ringfleet.core.network.mesh.routes}
    mesh.ruleset: {redirect: ringfleet.core.network.mesh.ruleset}
    migration.aborts.deadlines: {redirect: ringfleet.core.moves.migration.aborts.deadlines}
    migration.aborts.late_changes: {redirect: ringfleet.core.moves.migration.aborts.late_changes}
    migration.admission: {redirect: ringfleet.core.moves.migration.admission}
    migration.api: {redirect: ringfleet.core.moves.migration.api}
    migration.cluster_snapshot: {redirect: ringfleet.core.moves.migration.cluster_snapshot}
    migration.context: {redirect: ringfleet.core.moves.migration.context}
    migration.controller: {redirect: ringfleet.core.moves.migration.controller}
    migration.copy_data: {redirect: ringfleet.core.moves.migration.copy_data}
    migration.data.arriving: {redirect: ringfleet.core.moves.migration.data.arriving}
    migration.data.creation: {redirect: ringfleet.core.moves.migration.data.creation}
    migration.data.last_copy: {redirect: ringfleet.core.moves.migration.data.last_copy}
    migration.data.project_folder: {redirect: ringfleet.core.moves.migration.data.project_folder}
    migration.data.reserved: {redirect: ringfleet.core.moves.migration.data.reserved}
    migration.feature: {redirect: ringfleet.core.watcher.wiring}
    migration.planner: {redirect: ringfleet.core.moves.migration.planner}
    migration.request: {redirect: ringfleet.core.moves.migration.request}
    migration.source: {redirect: ringfleet.core.moves.migration.source}
    migration.standby_data: {redirect: ringfleet.core.data.standby.received}
    migration.state_machine: {redirect: ringfleet.core.moves.migration.state_machine}
    migration.target: {redirect: ringfleet.core.moves.migration.target}
    migration.target_backoff: {redirect: ringfleet.core.moves.migration.target_backoff}
    migration.unreported_stops: {redirect: ringfleet.core.moves.migration.unreported_stops}
    monitoring.anomaly: {redirect: ringfleet.core.cluster.load.anomaly}
    monitoring.applications: {redirect: ringfleet.core.cluster.load.applications}
    monitoring.cgroup: {redirect: ringfleet.core.cluster.load.cgroup}
    monitoring.condition: {redirect: ringfleet.core.cluster.load.condition}
    monitoring.controller: {redirect: ringfleet.core.cluster.load.controller}
    monitoring.engine_watch: {redirect: ringfleet.core.cluster.load.engine_watch}
    monitoring.feature: {redirect: ringfleet.core.watcher.wiring}
    monitoring.history: {redirect: ringfleet.core.cluster.load.history}
    monitoring.host: {redirect: ringfleet.core.cluster.load.host}
    monitoring.inhibition: {redirect: ringfleet.core.cluster.load.inhibition}
    monitoring.load_report: {redirect: ringfleet.core.cluster.load.load_report}
    monitoring.logs: {redirect: ringfleet.core.cluster.load.logs}
    monitoring.pressure: {redirect: ringfleet.core.cluster.load.pressure}
    monitoring.sampler: {redirect: ringfleet.core.cluster.load.sampler}
    monitoring.waiting_starts: {redirect: ringfleet.core.runner.waiting_starts}
    networking.commands: {redirect: ringfleet.core.network.kernel.commands}
    networking.filter_cache: {redirect: ringfleet.core.network.kernel.filter_cache}
    networking.iproute: {redirect: ringfleet.core.network.kernel.iproute}
    networking.nftables: {redirect: ringfleet.core.network.kernel.nftables}
    networking.traffic: {redirect: ringfleet.core.network.kernel.traffic}
    observability.hooks: {redirect: ringfleet.core.lib.observability.hooks}
    observability.own_problems: {redirect: ringfleet.core.lib.observability.own_problems}
    observability.prometheus: {redirect: ringfleet.core.lib.observability.prometheus}
    old_data.ages: {redirect: ringfleet.core.data.old.ages}
    old_data.ancestry: {redirect: ringfleet.core.data.holdings}
    old_data.placeholders: {redirect: ringfleet.core.workloads.placeholders}
    old_data.restores: {redirect: ringfleet.core.data.restores}
    old_data.seals: {redirect: ringfleet.core.moves.migration.data.seals}
    power.agent: {redirect: ringfleet.core.failover.power.agent}
    power.agents: {redirect: ringfleet.core.failover.power.agents}
    power.controller: {redirect: ringfleet.core.failover.power.controller}
    power.feature: {redirect: ringfleet.core.watcher.wiring}
    power.ledger: {redirect: ringfleet.core.failover.power.ledger}
    power.silence: {redirect: ringfleet.core.failover.power.silence}
    reconcile.adopt_release: {redirect: ringfleet.core.runner.reconcile.adopt_release}
    reconcile.adoption: {redirect: ringfleet.core.runner.reconcile.adoption}
    reconcile.api: {redirect: ringfleet.core.runner.reconcile.api}
    reconcile.controller: {redirect: ringfleet.core.runner.reconcile.controller}
    reconcile.duplicates: {redirect: ringfleet.core.runner.reconcile.duplicates}
    reconcile.feature: {redirect: ringfleet.core.watcher.wiring}
    reconcile.garbage_collector: {redirect: ringfleet.core.runner.reconcile.garbage_collector}
    reconcile.inspector: {redirect: ringfleet.core.runner.reconcile.inspector}
    reconcile.pending_removals: {redirect: ringfleet.core.runner.reconcile.pending_removals}
    reconcile.recreate_missing: {redirect: ringfleet.core.runner.reconcile.recreate_missing}
    reconcile.renames: {redirect: ringfleet.core.runner.reconcile.renames}
    reconcile.replica_check: {redirect: ringfleet.core.cluster.owner_check}
    reconcile.restart_failed: {redirect: ringfleet.core.runner.controller}
    reconcile.snapshot: {redirect: ringfleet.core.cluster.snapshot}
    reconcile.takeover: {redirect: ringfleet.core.runner.reconcile.takeover}
    rehearsal.check: {redirect: ringfleet.core.failover.rehearsal.check}
    rehearsal.controller: {redirect: ringfleet.core.failover.rehearsal.controller}
    rehearsal.creation: {redirect: ringfleet.core.failover.rehearsal.creation}
    rehearsal.feature: {redirect: ringfleet.core.watcher.wiring}
    rehearsal.refusals: {redirect: ringfleet.core.failover.rehearsal.refusals}
    rehearsal.remembering: {redirect: ringfleet.core.failover.rehearsal.remembering}
    replacement.controller: {redirect: ringfleet.core.moves.replacement.controller}
    replacement.feature: {redirect: ringfleet.core.watcher.wiring}
    replacement.new_version: {redirect: ringfleet.core.moves.replacement.new_version}
    replicas.feature: {redirect: ringfleet.core.watcher.wiring}
    restarts.feature: {redirect: ringfleet.core.watcher.wiring}
    restarts.unhealthy: {redirect: ringfleet.core.runner.unhealthy}
    ring.feature: {redirect: ringfleet.core.watcher.wiring}
    ring.monitor: {redirect: ringfleet.core.cluster.ring.monitor}
    ring.node: {redirect: ringfleet.core.cluster.ring.node}
    ring.own_view: {redirect: ringfleet.core.cluster.ring.own_view}
    ring.peers: {redirect: ringfleet.core.cluster.ring.peers}
    ring.splits: {redirect: ringfleet.core.cluster.ring.splits}
    ring.view: {redirect: ringfleet.core.cluster.ring.view}
    scheduler.constraints: {redirect: ringfleet.core.cluster.scheduler.constraints}
    scheduler.cooldown: {redirect: ringfleet.core.cluster.scheduler.cooldown}
    scheduler.decision_log: {redirect: ringfleet.core.cluster.scheduler.decision_log}
    scheduler.evacuate: {redirect: ringfleet.core.cluster.scheduler.evacuate}
    scheduler.host_view: {redirect: ringfleet.core.cluster.scheduler.host_view}
    scheduler.placement_labels: {redirect: ringfleet.core.cluster.scheduler.placement_labels}
    scheduler.ranking: {redirect: ringfleet.core.cluster.scheduler.ranking}
    scheduler.rehearse: {redirect: ringfleet.core.cluster.scheduler.rehearse}
    scheduler.score: {redirect: ringfleet.core.cluster.scheduler.score}
    scheduler.select_host: {redirect: ringfleet.core.cluster.scheduler.select_host}
    shared_networks.arrangement: {redirect: ringfleet.core.network.shared.arrangement}
    shared_networks.bookkeeper: {redirect: ringfleet.core.network.shared.bookkeeper}
    shared_networks.controller: {redirect: ringfleet.core.network.shared.controller}
    shared_networks.endpoints: {redirect: ringfleet.core.network.shared.endpoints}
    shared_networks.feature: {redirect: ringfleet.core.watcher.wiring}
    shared_networks.helpers: {redirect: ringfleet.core.network.shared.helpers}
    shared_networks.image: {redirect: ringfleet.core.network.shared.image}
    shared_networks.layout: {redirect: ringfleet.core.network.shared.layout}
    shared_networks.memory: {redirect: ringfleet.core.network.shared.memory}
    shared_networks.namespaces: {redirect: ringfleet.core.network.shared.namespaces}
    shared_networks.plan: {redirect: ringfleet.core.network.shared.plan}
    shared_networks.tickle: {redirect: ringfleet.core.network.shared.tickle}
    shared_networks.unused: {redirect: ringfleet.core.network.shared.unused}
    shared_networks.way: {redirect: ringfleet.core.network.shared.way}
    standby.api: {redirect: ringfleet.core.data.standby.api}
    standby.changed_copies: {redirect: ringfleet.core.data.standby.changed_copies}
    standby.controller: {redirect: ringfleet.core.data.standby.controller}
    standby.data_api: {redirect: ringfleet.core.data.api}
    standby.empty_starts: {redirect: ringfleet.core.runner.empty_starts}
    standby.feature: {redirect: ringfleet.core.watcher.wiring}
    standby.full_disks: {redirect: ringfleet.core.data.full_disks}
    standby.moved_data: {redirect: ringfleet.core.data.old.moved_data}
    standby.proven_deletion: {redirect: ringfleet.core.data.old.proven_deletion}
    standby.quiesce: {redirect: ringfleet.core.data.standby.quiesce}
    status.api: {redirect: ringfleet.core.watcher.status.api}
    status.connections: {redirect: ringfleet.core.watcher.status.connections}
    status.devices: {redirect: ringfleet.core.watcher.status.devices}
    status.feature: {redirect: ringfleet.core.watcher.wiring}
    status.fleet_api: {redirect: ringfleet.core.watcher.status.fleet_api}
    status.logs: {redirect: ringfleet.core.watcher.status.logs}
    status.losses: {redirect: ringfleet.core.watcher.status.losses}
    status.page: {redirect: ringfleet.core.watcher.status.page}
    status.problems: {redirect: ringfleet.core.watcher.status.problems}
    status.server: {redirect: ringfleet.core.watcher.status.server}
    status.task_failures: {redirect: ringfleet.core.watcher.status.task_failures}
    status.workload_states: {redirect: ringfleet.core.watcher.status.workload_states}
    surroundings.addresses: {redirect: ringfleet.core.network.surroundings.addresses}
    surroundings.check: {redirect: ringfleet.core.network.surroundings.check}
    surroundings.compose_inputs: {redirect: ringfleet.core.network.surroundings.compose_inputs}
    surroundings.controller: {redirect: ringfleet.core.network.surroundings.controller}
    surroundings.dependencies: {redirect: ringfleet.core.network.surroundings.dependencies}
    surroundings.feature: {redirect: ringfleet.core.watcher.wiring}
    surroundings.firewall.iptables: {redirect: ringfleet.core.network.surroundings.firewall.iptables}
    surroundings.firewall.nftables: {redirect: ringfleet.core.network.surroundings.firewall.nftables}
    surroundings.firewall.protection: {redirect: ringfleet.core.network.surroundings.firewall.protection}
    surroundings.firewall.rules: {redirect: ringfleet.core.network.surroundings.firewall.rules}
    surroundings.host: {redirect: ringfleet.core.network.surroundings.host}
    surroundings.starters: {redirect: ringfleet.core.network.surroundings.starters}
    surroundings.survey: {redirect: ringfleet.core.network.surroundings.survey}
    transfer.data_server: {redirect: ringfleet.core.data.transfer.data_server}
    transfer.forced_command: {redirect: ringfleet.core.data.transfer.forced_command}
    transfer.prefill: {redirect: ringfleet.core.data.transfer.prefill}
    transfer.ssh: {redirect: ringfleet.core.data.transfer.ssh}
    tunnel.changes: {redirect: ringfleet.core.network.tunnel.changes}
    tunnel.controller: {redirect: ringfleet.core.network.tunnel.controller}
    tunnel.device: {redirect: ringfleet.core.network.tunnel.device}
    tunnel.encryption: {redirect: ringfleet.core.network.tunnel.encryption}
    tunnel.feature: {redirect: ringfleet.core.watcher.wiring}
    tunnel.paths: {redirect: ringfleet.core.network.tunnel.paths}
    tunnel.peers: {redirect: ringfleet.core.network.tunnel.peers}
    tunnel.pings: {redirect: ringfleet.core.network.tunnel.pings}
    tunnel.ruleset: {redirect: ringfleet.core.network.tunnel.ruleset}
    tunnel.steering: {redirect: ringfleet.core.network.tunnel.steering}
    watcher.core: {redirect: ringfleet.core.watcher.outside}
    watcher.features: {redirect: ringfleet.core.watcher.wiring}
    workloads.tracking.contents: {redirect: ringfleet.core.data.contents}
    workloads.tracking.places: {redirect: ringfleet.core.data.holdings}
# The same for their other plugins.
import_redirection:
  ansible_collections.ringfleet.core.plugins.module_utils.balance:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance
  ansible_collections.ringfleet.core.plugins.module_utils.balance.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.api
  ansible_collections.ringfleet.core.plugins.module_utils.balance.candidate:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.candidate
  ansible_collections.ringfleet.core.plugins.module_utils.balance.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.controller
  ansible_collections.ringfleet.core.plugins.module_utils.balance.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.balance.offload:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.offload
  ansible_collections.ringfleet.core.plugins.module_utils.balance.rebalance:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.rebalance
  ansible_collections.ringfleet.core.plugins.module_utils.cluster.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.compose:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose
  ansible_collections.ringfleet.core.plugins.module_utils.compose.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose.api
  ansible_collections.ringfleet.core.plugins.module_utils.compose.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.compose.files:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose.files
  ansible_collections.ringfleet.core.plugins.module_utils.compose.merge:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose.merge
  ansible_collections.ringfleet.core.plugins.module_utils.compose.renewed:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose.renewed
  ansible_collections.ringfleet.core.plugins.module_utils.detector:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector
  ansible_collections.ringfleet.core.plugins.module_utils.detector.backup_hosts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.backup_hosts
  ansible_collections.ringfleet.core.plugins.module_utils.detector.calm:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.calm
  ansible_collections.ringfleet.core.plugins.module_utils.detector.clock_skew:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.clock_skew
  ansible_collections.ringfleet.core.plugins.module_utils.detector.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.controller
  ansible_collections.ringfleet.core.plugins.module_utils.detector.detector:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.detector
  ansible_collections.ringfleet.core.plugins.module_utils.detector.fault_tolerance:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.fault_tolerance
  ansible_collections.ringfleet.core.plugins.module_utils.detector.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.detector.heartbeats:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.heartbeats
  ansible_collections.ringfleet.core.plugins.module_utils.detector.liveness:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.liveness
  ansible_collections.ringfleet.core.plugins.module_utils.detector.loss_vote:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.loss_vote
  ansible_collections.ringfleet.core.plugins.module_utils.detector.outage:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.outage
  ansible_collections.ringfleet.core.plugins.module_utils.detector.probes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes
  ansible_collections.ringfleet.core.plugins.module_utils.detector.range_quorum:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.range_quorum
  ansible_collections.ringfleet.core.plugins.module_utils.devices:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.engine.devices
  ansible_collections.ringfleet.core.plugins.module_utils.devices.names:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.engine.devices.names
  ansible_collections.ringfleet.core.plugins.module_utils.devices.shared:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.engine.devices.shared
  ansible_collections.ringfleet.core.plugins.module_utils.drain:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.drain
  ansible_collections.ringfleet.core.plugins.module_utils.drain.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.drain.api
  ansible_collections.ringfleet.core.plugins.module_utils.drain.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.drain.controller
  ansible_collections.ringfleet.core.plugins.module_utils.drain.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.drill:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill
  ansible_collections.ringfleet.core.plugins.module_utils.drill.application:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.application
  ansible_collections.ringfleet.core.plugins.module_utils.drill.busybox:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.busybox
  ansible_collections.ringfleet.core.plugins.module_utils.drill.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.controller
  ansible_collections.ringfleet.core.plugins.module_utils.drill.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.drill.http_client:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.http_client
  ansible_collections.ringfleet.core.plugins.module_utils.drill.participant:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.participant
  ansible_collections.ringfleet.core.plugins.module_utils.drill.ports:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.ports
  ansible_collections.ringfleet.core.plugins.module_utils.drill.result:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.result
  ansible_collections.ringfleet.core.plugins.module_utils.drill.route:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.route
  ansible_collections.ringfleet.core.plugins.module_utils.drill.script:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.script
  ansible_collections.ringfleet.core.plugins.module_utils.drill.texts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.texts
  ansible_collections.ringfleet.core.plugins.module_utils.drill.tour:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.tour
  ansible_collections.ringfleet.core.plugins.module_utils.drill.traces:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.traces
  ansible_collections.ringfleet.core.plugins.module_utils.drill.waiting:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.operations.waiting
  ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.waiting:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.operations.waiting
  ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.operations:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.operations.runner
  ansible_collections.ringfleet.core.plugins.module_utils.cli.move_progress:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cli.progress
  ansible_collections.ringfleet.core.plugins.module_utils.engine.last_run:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.stops
  ansible_collections.ringfleet.core.plugins.module_utils.exit:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.exit
  ansible_collections.ringfleet.core.plugins.module_utils.exit.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.exit.api
  ansible_collections.ringfleet.core.plugins.module_utils.exit.blocked_nodes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.exit.blocked_nodes
  ansible_collections.ringfleet.core.plugins.module_utils.exit.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.failover.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.files:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files
  ansible_collections.ringfleet.core.plugins.module_utils.files.archive:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.archive
  ansible_collections.ringfleet.core.plugins.module_utils.files.changes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.changes
  ansible_collections.ringfleet.core.plugins.module_utils.files.container_view:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.container_view
  ansible_collections.ringfleet.core.plugins.module_utils.files.creation:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.creation
  ansible_collections.ringfleet.core.plugins.module_utils.files.data_files:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.data_files
  ansible_collections.ringfleet.core.plugins.module_utils.files.databases:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases
  ansible_collections.ringfleet.core.plugins.module_utils.files.deletion:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.deletion
  ansible_collections.ringfleet.core.plugins.module_utils.files.disk:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk
  ansible_collections.ringfleet.core.plugins.module_utils.files.folders:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.folders
  ansible_collections.ringfleet.core.plugins.module_utils.files.identity:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.identity
  ansible_collections.ringfleet.core.plugins.module_utils.files.mount_table:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.mount_table
  ansible_collections.ringfleet.core.plugins.module_utils.files.moved_note:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note
  ansible_collections.ringfleet.core.plugins.module_utils.files.record:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.record
  ansible_collections.ringfleet.core.plugins.module_utils.files.source_digest:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.source_digest
  ansible_collections.ringfleet.core.plugins.module_utils.files.text:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.text
  ansible_collections.ringfleet.core.plugins.module_utils.files.write_watch:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.files.write_watch
  ansible_collections.ringfleet.core.plugins.module_utils.hints:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints
  ansible_collections.ringfleet.core.plugins.module_utils.hints.exchange:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.exchange
  ansible_collections.ringfleet.core.plugins.module_utils.hints.message:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.message
  ansible_collections.ringfleet.core.plugins.module_utils.hints.notice:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.notice
  ansible_collections.ringfleet.core.plugins.module_utils.hints.store:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.store
  ansible_collections.ringfleet.core.plugins.module_utils.hints.udp:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.udp
  ansible_collections.ringfleet.core.plugins.module_utils.images:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images
  ansible_collections.ringfleet.core.plugins.module_utils.images.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images.controller
  ansible_collections.ringfleet.core.plugins.module_utils.images.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.images.peer_pull:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images.peer_pull
  ansible_collections.ringfleet.core.plugins.module_utils.images.prefetch_protocol:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images.prefetch_protocol
  ansible_collections.ringfleet.core.plugins.module_utils.images.prefetch_receiver:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images.prefetch_receiver
  ansible_collections.ringfleet.core.plugins.module_utils.images.prefetch_sender:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.images.prefetch_sender
  ansible_collections.ringfleet.core.plugins.module_utils.leases:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases
  ansible_collections.ringfleet.core.plugins.module_utils.leases.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.exclusive
  ansible_collections.ringfleet.core.plugins.module_utils.leases.expiry_watch:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.expiry_watch
  ansible_collections.ringfleet.core.plugins.module_utils.leases.failsafe:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.failsafe
  ansible_collections.ringfleet.core.plugins.module_utils.leases.failsafe_time:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.failsafe_time
  ansible_collections.ringfleet.core.plugins.module_utils.leases.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.leases.fencing:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.fencing
  ansible_collections.ringfleet.core.plugins.module_utils.leases.giving_away:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.giving_away
  ansible_collections.ringfleet.core.plugins.module_utils.leases.lease:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.lease
  ansible_collections.ringfleet.core.plugins.module_utils.leases.lease_rules:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.lease_rules
  ansible_collections.ringfleet.core.plugins.module_utils.leases.ordered_starts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.controller
  ansible_collections.ringfleet.core.plugins.module_utils.leases.own_stops:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.stops
  ansible_collections.ringfleet.core.plugins.module_utils.leases.start_alone:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.start_alone
  ansible_collections.ringfleet.core.plugins.module_utils.leases.start_gate:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.start_gate
  ansible_collections.ringfleet.core.plugins.module_utils.leases.without_docker:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.without_docker
  ansible_collections.ringfleet.core.plugins.module_utils.locks:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.locks
  ansible_collections.ringfleet.core.plugins.module_utils.locks.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.locks.api
  ansible_collections.ringfleet.core.plugins.module_utils.locks.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.locks.lock:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.locks.lock
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.api
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.claims:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.claims
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.controller
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.held_packets:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.held_packets
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.localhost:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.localhost
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.netfilter:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.netfilter
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.node_filter:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.node_filter
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.port_users:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.port_users
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.routes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes
  ansible_collections.ringfleet.core.plugins.module_utils.mesh.ruleset:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.ruleset
  ansible_collections.ringfleet.core.plugins.module_utils.migration:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration
  ansible_collections.ringfleet.core.plugins.module_utils.migration.aborts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.aborts
  ansible_collections.ringfleet.core.plugins.module_utils.migration.aborts.deadlines:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.aborts.deadlines
  ansible_collections.ringfleet.core.plugins.module_utils.migration.aborts.late_changes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.aborts.late_changes
  ansible_collections.ringfleet.core.plugins.module_utils.migration.admission:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.admission
  ansible_collections.ringfleet.core.plugins.module_utils.migration.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.api
  ansible_collections.ringfleet.core.plugins.module_utils.migration.cluster_snapshot:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.cluster_snapshot
  ansible_collections.ringfleet.core.plugins.module_utils.migration.context:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.context
  ansible_collections.ringfleet.core.plugins.module_utils.migration.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.controller
  ansible_collections.ringfleet.core.plugins.module_utils.migration.copy_data:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.copy_data
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data.arriving:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.arriving
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data.creation:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.creation
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data.last_copy:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.last_copy
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data.project_folder:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.project_folder
  ansible_collections.ringfleet.core.plugins.module_utils.migration.data.reserved:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.reserved
  ansible_collections.ringfleet.core.plugins.module_utils.migration.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.migration.planner:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.planner
  ansible_collections.ringfleet.core.plugins.module_utils.migration.request:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request
  ansible_collections.ringfleet.core.plugins.module_utils.migration.source:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source
  ansible_collections.ringfleet.core.plugins.module_utils.migration.standby_data:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby.received
  ansible_collections.ringfleet.core.plugins.module_utils.migration.state_machine:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine
  ansible_collections.ringfleet.core.plugins.module_utils.migration.target:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.target
  ansible_collections.ringfleet.core.plugins.module_utils.migration.target_backoff:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.target_backoff
  ansible_collections.ringfleet.core.plugins.module_utils.migration.unreported_stops:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.unreported_stops
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.anomaly:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.anomaly
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.applications:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.applications
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.cgroup:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.cgroup
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.condition:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.condition
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.controller
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.engine_watch:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.engine_watch
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.history:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.history
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.host:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.host
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.inhibition:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.inhibition
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.load_report:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.load_report
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.logs:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.logs
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.pressure:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.pressure
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.sampler:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.sampler
  ansible_collections.ringfleet.core.plugins.module_utils.monitoring.waiting_starts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.waiting_starts
  ansible_collections.ringfleet.core.plugins.module_utils.networking:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel
  ansible_collections.ringfleet.core.plugins.module_utils.networking.commands:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.commands
  ansible_collections.ringfleet.core.plugins.module_utils.networking.filter_cache:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.filter_cache
  ansible_collections.ringfleet.core.plugins.module_utils.networking.iproute:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.iproute
  ansible_collections.ringfleet.core.plugins.module_utils.networking.nftables:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.nftables
  ansible_collections.ringfleet.core.plugins.module_utils.networking.traffic:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.traffic
  ansible_collections.ringfleet.core.plugins.module_utils.observability:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.observability
  ansible_collections.ringfleet.core.plugins.module_utils.observability.hooks:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.hooks
  ansible_collections.ringfleet.core.plugins.module_utils.observability.own_problems:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.own_problems
  ansible_collections.ringfleet.core.plugins.module_utils.observability.prometheus:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.prometheus
  ansible_collections.ringfleet.core.plugins.module_utils.old_data:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.old
  ansible_collections.ringfleet.core.plugins.module_utils.old_data.ages:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.old.ages
  ansible_collections.ringfleet.core.plugins.module_utils.old_data.ancestry:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.holdings
  ansible_collections.ringfleet.core.plugins.module_utils.old_data.placeholders:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.workloads.placeholders
  ansible_collections.ringfleet.core.plugins.module_utils.old_data.restores:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.restores
  ansible_collections.ringfleet.core.plugins.module_utils.old_data.seals:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.seals
  ansible_collections.ringfleet.core.plugins.module_utils.power:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power
  ansible_collections.ringfleet.core.plugins.module_utils.power.agent:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power.agent
  ansible_collections.ringfleet.core.plugins.module_utils.power.agents:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power.agents
  ansible_collections.ringfleet.core.plugins.module_utils.power.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power.controller
  ansible_collections.ringfleet.core.plugins.module_utils.power.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.power.ledger:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power.ledger
  ansible_collections.ringfleet.core.plugins.module_utils.power.silence:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.power.silence
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.adopt_release:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.adopt_release
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.adoption:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.adoption
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.api
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.controller
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.duplicates:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.duplicates
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.garbage_collector:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.garbage_collector
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.inspector:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.inspector
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.pending_removals:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.pending_removals
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.recreate_missing:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.recreate_missing
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.renames:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.renames
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.replica_check:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.owner_check
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.restart_failed:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.controller
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.snapshot:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.snapshot
  ansible_collections.ringfleet.core.plugins.module_utils.reconcile.takeover:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.takeover
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.check:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.check
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.controller
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.creation:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.creation
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.refusals:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.refusals
  ansible_collections.ringfleet.core.plugins.module_utils.rehearsal.remembering:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.remembering
  ansible_collections.ringfleet.core.plugins.module_utils.replacement:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.replacement
  ansible_collections.ringfleet.core.plugins.module_utils.replacement.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.replacement.controller
  ansible_collections.ringfleet.core.plugins.module_utils.replacement.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.replacement.new_version:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.moves.replacement.new_version
  ansible_collections.ringfleet.core.plugins.module_utils.replicas.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.restarts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner
  ansible_collections.ringfleet.core.plugins.module_utils.restarts.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.restarts.unhealthy:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.unhealthy
  ansible_collections.ringfleet.core.plugins.module_utils.ring:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring
  ansible_collections.ringfleet.core.plugins.module_utils.ring.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.ring.monitor:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.monitor
  ansible_collections.ringfleet.core.plugins.module_utils.ring.node:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.node
  ansible_collections.ringfleet.core.plugins.module_utils.ring.own_view:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.own_view
  ansible_collections.ringfleet.core.plugins.module_utils.ring.peers:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.peers
  ansible_collections.ringfleet.core.plugins.module_utils.ring.splits:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.splits
  ansible_collections.ringfleet.core.plugins.module_utils.ring.view:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.view
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.constraints:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.cooldown:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.cooldown
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.decision_log:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.decision_log
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.evacuate:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.evacuate
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.host_view:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.placement_labels:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.placement_labels
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.ranking:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.ranking
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.rehearse:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.rehearse
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.score:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score
  ansible_collections.ringfleet.core.plugins.module_utils.scheduler.select_host:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.select_host
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.arrangement:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.arrangement
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.bookkeeper:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.bookkeeper
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.controller
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.endpoints:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.endpoints
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.helpers:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.helpers
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.image:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.image
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.layout:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.layout
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.memory:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.memory
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.namespaces:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.namespaces
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.plan:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.plan
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.tickle:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.tickle
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.unused:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.unused
  ansible_collections.ringfleet.core.plugins.module_utils.shared_networks.way:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.shared.way
  ansible_collections.ringfleet.core.plugins.module_utils.standby:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby
  ansible_collections.ringfleet.core.plugins.module_utils.standby.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby.api
  ansible_collections.ringfleet.core.plugins.module_utils.standby.changed_copies:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby.changed_copies
  ansible_collections.ringfleet.core.plugins.module_utils.standby.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby.controller
  ansible_collections.ringfleet.core.plugins.module_utils.standby.data_api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.api
  ansible_collections.ringfleet.core.plugins.module_utils.standby.empty_starts:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.runner.empty_starts
  ansible_collections.ringfleet.core.plugins.module_utils.standby.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.standby.full_disks:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.full_disks
  ansible_collections.ringfleet.core.plugins.module_utils.standby.moved_data:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.old.moved_data
  ansible_collections.ringfleet.core.plugins.module_utils.standby.proven_deletion:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.old.proven_deletion
  ansible_collections.ringfleet.core.plugins.module_utils.standby.quiesce:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.standby.quiesce
  ansible_collections.ringfleet.core.plugins.module_utils.status:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status
  ansible_collections.ringfleet.core.plugins.module_utils.status.api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.api
  ansible_collections.ringfleet.core.plugins.module_utils.status.connections:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.connections
  ansible_collections.ringfleet.core.plugins.module_utils.status.devices:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.devices
  ansible_collections.ringfleet.core.plugins.module_utils.status.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.status.fleet_api:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.fleet_api
  ansible_collections.ringfleet.core.plugins.module_utils.status.logs:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.logs
  ansible_collections.ringfleet.core.plugins.module_utils.status.losses:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.losses
  ansible_collections.ringfleet.core.plugins.module_utils.status.page:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.page
  ansible_collections.ringfleet.core.plugins.module_utils.status.problems:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.problems
  ansible_collections.ringfleet.core.plugins.module_utils.status.server:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server
  ansible_collections.ringfleet.core.plugins.module_utils.status.task_failures:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.task_failures
  ansible_collections.ringfleet.core.plugins.module_utils.status.workload_states:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.workload_states
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.addresses:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.addresses
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.check:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.check
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.compose_inputs:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.compose_inputs
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.controller
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.dependencies:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.dependencies
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.firewall:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.firewall.iptables:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.iptables
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.firewall.nftables:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.nftables
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.firewall.protection:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.protection
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.firewall.rules:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.rules
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.host:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.host
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.starters:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.starters
  ansible_collections.ringfleet.core.plugins.module_utils.surroundings.survey:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.survey
  ansible_collections.ringfleet.core.plugins.module_utils.transfer.data_server:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server
  ansible_collections.ringfleet.core.plugins.module_utils.transfer.forced_command:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.forced_command
  ansible_collections.ringfleet.core.plugins.module_utils.transfer.prefill:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.prefill
  ansible_collections.ringfleet.core.plugins.module_utils.transfer.ssh:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.changes:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.changes
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.controller:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.controller
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.device:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.encryption:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.encryption
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.feature:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.paths:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.paths
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.peers:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.pings:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.pings
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.ruleset:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset
  ansible_collections.ringfleet.core.plugins.module_utils.tunnel.steering:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.steering
  ansible_collections.ringfleet.core.plugins.module_utils.watcher.core:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.outside
  ansible_collections.ringfleet.core.plugins.module_utils.watcher.features:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring
  ansible_collections.ringfleet.core.plugins.module_utils.workloads.tracking.contents:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.contents
  ansible_collections.ringfleet.core.plugins.module_utils.workloads.tracking.places:
    redirect: ansible_collections.ringfleet.core.plugins.module_utils.data.holdings
action_groups:
  ringfleet:
    - event_info
    - backup
    - cleanup
    - compose
    - data
    - decision_info
    - drain
    - drill
    - failover_plan
    - fleet
    - fleet_health
    - fleet_info
    - fleet_page
    - history_info
    - host_info
    - join
    - leave
    - load_info
    - maintenance
    - migrate
    - move_info
    - operation_info
    - problem_info
    - rebalance
    - recover
    - restore
    - rollback
    - scale
    - target_info
    - workload
    - workload_info
    - workload_lock
