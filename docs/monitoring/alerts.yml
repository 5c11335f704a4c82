---
# Prometheus alert rules for the metrics of ringfleet's watchers; see ../monitor.md. Every host reports on every other host. Most expressions
# aggregate these reports, so that an alert about the fleet fires once and not once for each host.
groups:
  - name: ringfleet
    rules:
      - alert: RingfleetHostLost
        expr: max by (host) (ringfleet_host_state{state="down"}) == 1
        labels:
          severity: critical
        annotations:
          summary: Host {{ $labels.host }} is down. Its applications are rescheduled to other hosts.
          description: >-
            Check the host. Its applications start on other hosts automatically; the alert RingfleetFailoverPending names those that
            cannot. See docs/troubleshooting.md#a-host-is-lost.

      - alert: RingfleetTwoHostsSuspected
        expr: count(count by (host) (ringfleet_host_suspected == 1)) >= 2
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} hosts are suspected at the same time."
          description: >-
            Check the network and the power first. Without a majority of hosts there is no failover. See
            docs/troubleshooting.md#two-hosts-are-suspected.

      - alert: RingfleetFailoverPending
        expr: max by (workload) (ringfleet_failover_pending{kind!~"its host|stopped"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Workload {{ $labels.workload }} has been down for 5 minutes: its host is down and its failover is pending."
          description: >-
            {{ range printf "ringfleet_failover_refused{workload=%q}" $labels.workload | query | sortByLabel "target" -}}
            {{ .Labels.target }}: {{ .Labels.reason }}. {{ end -}}
            Run `ringfleet status` on any host for details. Then make room, provide the image, end the pause, or start the host again.
            See docs/troubleshooting.md#a-failover-is-pending.

      - alert: RingfleetWaitsForItsHost
        expr: max by (workload) (ringfleet_failover_pending{kind="its host"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Workload {{ $labels.workload }} is down: its host is down, and it cannot run on another one."
          description: >-
            Start the host again, or remove the application from the fleet. See
            docs/troubleshooting.md#an-application-waits-for-its-host.

      - alert: RingfleetFailoverImpossible
        expr: max by (workload) (ringfleet_failover_impossible) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Workload {{ $labels.workload }} would stay down if its host failed: no other host can start it."
          description: >-
            {{ range printf "ringfleet_failover_refused{workload=%q}" $labels.workload | query | sortByLabel "target" -}}
            {{ .Labels.target }}: {{ .Labels.reason }}. {{ end -}}
            Run `ringfleet why {{ $labels.workload }}` for details. See
            docs/troubleshooting.md#a-failover-is-pending.

      - alert: RingfleetWatcherDown
        expr: max by (host) (ringfleet_host_liveness{status=~".*watcher down.*"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The watcher of host {{ $labels.host }} has been down for 5 minutes; the host itself is up.
          description: >-
            Its applications keep running, except for exclusive ones, and none of them can move. Check the service ringfleet-watcher on
            that host. See docs/troubleshooting.md#a-watcher-is-down.

      - alert: RingfleetRingNodeDown
        expr: max by (host) (ringfleet_host_liveness{status=~".*ring node down.*"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The ring node of host {{ $labels.host }} has been down for 5 minutes; the host itself is up.
          description: >-
            If another ring node fails, the ring may lose its quorum. Check the service ringfleet-node on that host. See
            docs/troubleshooting.md#a-ring-node-is-down.

      - alert: RingfleetGuardUnreachable
        expr: max by (host) (ringfleet_host_liveness{status=~".*unreachable.*"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The guard of host {{ $labels.host }} has been unreachable from another host for 5 minutes.
          description: >-
            Without the guard no exclusive application starts on its host, and the route to the host is not measured. Check the service
            ringfleet-guard there and the network between the hosts. See docs/troubleshooting.md#a-guard-is-unreachable.

      - alert: RingfleetWorkloadMissing
        expr: ringfleet_workload_missing == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Workload {{ $labels.workload }} has been missing on its owner {{ $labels.instance }} for 5 minutes.
          description: >-
            A missing application is normally recreated after 30 s. Run `ringfleet status` on that host for the reason why this one is not.
            See docs/troubleshooting.md#an-application-is-missing.

      - alert: RingfleetWorkloadTroubled
        expr: ringfleet_workload_troubled{state!="missing"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Workload {{ $labels.workload }} on {{ $labels.instance }} should run and is {{ $labels.state }}.
          description: >-
            Run `ringfleet status` on any host for what is wrong, and `ringfleet logs {{ $labels.workload }}` for its log. See
            docs/troubleshooting.md#an-application-does-not-run.

      - alert: RingfleetDockerSilent
        expr: ringfleet_docker_silent_seconds > 60
        labels:
          severity: critical
        annotations:
          summary: Docker on {{ $labels.instance }} does not answer. Its applications may be down.
          description: >-
            Run `systemctl status docker` on that host. See docs/troubleshooting.md#docker-does-not-answer.

      - alert: RingfleetDutyTroubled
        expr: ringfleet_task_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The task {{ $labels.task }} of the watcher at {{ $labels.instance }} has been failing for 5 minutes.
          description: >-
            Run `ringfleet status` on that host for the reason. See docs/troubleshooting.md#a-task-is-troubled.

      - alert: RingfleetScrapeFailed
        # Matches every target that served watcher metrics within the last day, whatever the name of the scrape job.
        expr: up == 0 and on (job, instance) count_over_time(ringfleet_watcher_info[1d])
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has failed to scrape the watcher at {{ $labels.instance }} for 5 minutes.
          description: >-
            The watcher or its host is down, the port is closed, or the host was removed on purpose. See
            docs/troubleshooting.md#a-scrape-fails.

      - alert: RingfleetLeaseExpired
        expr: max by (host) (ringfleet_host_lease_expired) == 1
        labels:
          severity: critical
        annotations:
          summary: The lease of host {{ $labels.host }} expired. Its exclusive applications are stopped there and start on other hosts.
          description: >-
            Either the host is down, which has an alert of its own, or its watcher could not reach the ring for 20 s. See
            docs/troubleshooting.md#a-lease-ran-out.

      - alert: RingfleetNoTolerance
        expr: min(ringfleet_failover_tolerance) == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The fleet cannot tolerate the loss of another host.
          description: >-
            With one host less the ring would lose its quorum or the fleet its majority. Run `ringfleet status` for details. See
            docs/troubleshooting.md#no-further-host-may-be-lost.

      - alert: RingfleetNotArmed
        expr: min(ringfleet_failover_armed) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Failover is not armed. Containers of a failed host would stay down.
          description: >-
            The fleet is paused or has fewer than three hosts. The module fleet_info has the reason. See
            docs/troubleshooting.md#not-armed.

      - alert: RingfleetStoreOutOfReach
        expr: ringfleet_store_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The watcher at {{ $labels.instance }} has not reached the ring for a minute.
          description: >-
            Its applications keep running, but none of them can move. Start ring nodes until a majority is up. See
            docs/troubleshooting.md#the-store-is-out-of-reach.

      - alert: RingfleetLoopOverruns
        expr: increase(ringfleet_loop_overruns_total[10m]) > 3
        labels:
          severity: warning
        annotations:
          summary: The loop of the watcher at {{ $labels.instance }} took over 2 s several times in 10 minutes.
          description: >-
            Each time its failure detector is suspended for some seconds. Check for a slow disk, a slow ring node or a lack of CPU. See
            docs/troubleshooting.md#the-loop-overruns.

      - alert: RingfleetPausedForLong
        expr: max(ringfleet_fleet_pause_age_seconds) > 4 * 3600
        labels:
          severity: warning
        annotations:
          summary: The fleet has been paused for {{ $value | humanizeDuration }}.
          description: >-
            There are no automatic moves and no failover during the pause. The module fleet_info shows who paused the fleet and why. See
            docs/troubleshooting.md#the-fleet-is-paused-for-long.

      - alert: RingfleetMoveOpenForLong
        expr: max(ringfleet_moves_open_oldest_age_seconds) > 1800
        labels:
          severity: warning
        annotations:
          summary: A move has been open for {{ $value | humanizeDuration }}.
          description: >-
            Run `ringfleet moves` to see what the move waits for. See docs/troubleshooting.md#a-move-is-open-for-long.

      - alert: RingfleetClockOff
        # At least half of the hosts must agree: a host whose own clock is off reports all others. Each host reports 0 for itself.
        expr: avg by (host) (abs(ringfleet_host_clock_ahead_seconds) > bool 2) >= 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clock of host {{ $labels.host }} differs from the others by over 2 s.
          description: >-
            Timestamps in its logs and the ends of its locks and maintenance are wrong, and a join would refuse it. Check chrony or ntp
            there. See docs/troubleshooting.md#a-clock-is-off.

      - alert: RingfleetRepairOverdue
        expr: max by (host) (ringfleet_host_repair_age_seconds) > 9 * 86400
        labels:
          severity: warning
        annotations:
          summary: The ring node of {{ $labels.host }} was last repaired {{ $value | humanizeDuration }} ago.
          description: >-
            Without repairs, deleted rows may reappear. See docs/troubleshooting.md#a-repair-is-overdue.

      - alert: RingfleetRestorePointOld
        expr: min by (workload) (ringfleet_restore_point_age_seconds) > 26 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The newest restore point of workload {{ $labels.workload }} is more than a day old.
          description: >-
            What it has written since cannot be restored. See docs/troubleshooting.md#there-is-no-new-restore-point.

      - alert: RingfleetCopyFailed
        expr: max by (workload) (ringfleet_standby_copy_failed) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The data of workload {{ $labels.workload }} could not be copied to another host for an hour.
          description: >-
            If its host fails, the application starts with older data or waits for its host. See
            docs/troubleshooting.md#data-is-not-copied.
