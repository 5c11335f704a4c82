---
ancestor: null
releases:
  1.0.0:
    changes:
      known_issues:
        - Cassandra is not released for Java 21, the only version in Debian 13. It
          works there in our tests.
        - Version 1.0.0 ran only one copy of each application. Replicas came with
          1.3.0.
      major_changes:
        - Applications - a Compose project or container with the label ``ringfleet.managed=true``
          moves and restarts as a whole, with its networks and files.
        - Copies of data - with the label ``ringfleet.standby=15m``, a database also
          survives the loss of its host.
        - Data - volumes and data folders move with their application. The old host
          keeps its copy for a week.
        - Exclusive applications - with the label ``ringfleet.exclusive=true``, two
          copies never run at the same time, even if the network fails.
        - Failover - if a host fails, its applications start on other hosts after
          about ten seconds.
        - Fleet - the playbook ``ringfleet.core.join`` makes three or more Docker
          hosts a fleet in about a minute.
        - Forecast - the playbooks ``check`` and ``failover_plan`` show beforehand
          which applications would not survive the loss of a host.
        - Inventory - the plugin ``ringfleet.core.ring`` lists the hosts and what
          each of them runs.
        - Load - an overloaded host moves an application to a host with more room.
        - Maintenance - the playbooks ``drain``, ``reboot``, ``upgrade``, ``exit``
          and ``uninstall`` keep the applications running.
        - Monitoring - metrics for Prometheus, alert rules with remedies, a Grafana
          dashboard, and a hook command.
        - Placement - labels require, prefer or avoid hosts by name, rack or your
          own facts.
        - Ports - a published port answers on every host, also while its application
          moves.
        - Status - the command ``ringfleet`` and a live page on every host show what
          is down and what is being done about it.
      release_summary: The first release. Docker hosts keep their applications running
        without a master. The number 1.0.0 was released twice, first with tables of
        version 6, then with tables of version 10 and the features below. Version
        1.2.0 and newer can upgrade both.
    fragments:
      - 1.0.0.yml
    modules:
      - description: Remove leftover copies of workloads from a host
        name: cleanup
        namespace: ''
      - description: Show why workloads were moved or not
        name: decision_info
        namespace: ''
      - description: Move all managed workloads off a host
        name: drain
        namespace: ''
      - description: Show recent events of a fleet
        name: event_info
        namespace: ''
      - description: Show what would happen if a host failed now
        name: failover_plan
        namespace: ''
      - description: Change settings of the whole fleet
        name: fleet
        namespace: ''
      - description: Wait until a fleet is healthy
        name: fleet_health
        namespace: ''
      - description: Show the settings and the failover status of a fleet
        name: fleet_info
        namespace: ''
      - description: Get the page about a fleet
        name: fleet_page
        namespace: ''
      - description: Check whether a host can be a member of a fleet
        name: host_check
        namespace: ''
      - description: Show the hosts of a fleet and whether they are alive
        name: host_info
        namespace: ''
      - description: Bring the users, files and services of a host to a wanted state
        name: host_state
        namespace: ''
      - description: Make this host a full member of its fleet
        name: join
        namespace: ''
      - description: Remove a drained or dead host from a fleet
        name: leave
        namespace: ''
      - description: Show the load of hosts and workloads
        name: load_info
        namespace: ''
      - description: Move a Compose project or a container to another host of its
          fleet
        name: migrate
        namespace: ''
      - description: Show moves of workloads step by step
        name: move_info
        namespace: ''
      - description: Balance the load across the hosts of a fleet
        name: rebalance
        namespace: ''
      - description: Run an administrative command on the ring
        name: ring_admin
        namespace: ''
      - description: Show the best host for a workload
        name: target_info
        namespace: ''
      - description: Let the fleet manage workloads, or release them
        name: workload
        namespace: ''
      - description: Check what a fleet could do for the applications of a Docker
          host
        name: workload_check
        namespace: ''
      - description: Show the managed workloads of a fleet
        name: workload_info
        namespace: ''
      - description: Lock a workload to its host
        name: workload_lock
        namespace: ''
    objects:
      role:
        - description: Checks the variables of a fleet and finds its members
          name: fleet
          namespace: null
        - description: Drains hosts and removes one from the fleet
          name: leave
          namespace: null
        - description: Upgrades, reboots and balances a running fleet
          name: maintenance
          namespace: null
        - description: Make a Docker host a member of the fleet
          name: member
          namespace: null
        - description: Removes ringfleet from all hosts
          name: uninstall
          namespace: null
    plugins:
      filter:
        - description: Certificate of the fleet's certificate authority
          name: ca_certificate
          namespace: null
        - description: Derive a symmetric key from the fleet's secret
          name: derived_key
          namespace: null
        - description: Derive the password of a ring role from the fleet's secret
          name: derived_password
          namespace: null
        - description: Derive the key and certificate of a host from the fleet's secret
          name: host_certificate
          namespace: null
        - description: Choose the tokens of a host in a new ring
          name: initial_tokens
          namespace: null
        - description: Check the fleet's variables against their argument spec
          name: variable_problems
          namespace: null
      inventory:
        - description: Inventory of the hosts of a fleet
          name: ring
          namespace: null
      lookup:
        - description: Pack the program of this collection for a host
          name: program
          namespace: null
    release_date: '2026-12-22'
  1.1.0:
    changes:
      breaking_changes:
        - Data - the fleet no longer deletes the data of an application by itself.
          ``ringfleet data`` shows what is left with its size, and ``ringfleet delete-data``
          deletes one entry.
        - Deploying again - ``ringfleet.on_conflict=replace`` no longer replaces an
          application that has data.
        - Reboots - applications that ran before a reboot start again, also without
          a restart policy.
        - The command ``ringfleet ps`` exits with status 1 if an application should
          run and does not. An interrupted or unfinished ``ringfleet drain`` counts
          as a failure too.
      bugfixes:
        - Compose - projects on external networks can move, and so can services on
          the network of their host that also list ports.
        - Data - a move and a standby copy notice every change, also if somebody sets
          the clock or starts a container meanwhile.
        - Data - if a volume or folder of an application is gone or new, the application
          no longer starts empty, and its copies on other hosts stay as they are.
        - Deploying again - Compose projects of the same name in different folders
          no longer stop each other.
        - Disk space - the disk of containerd counts too.
        - Docker - ``systemctl stop docker`` is no longer undone by the watcher.
        - Docker 28 - containers on physical Intel machines can move again.
        - Docker 28 and 29 - after ``docker compose build``, the state of the running
          application is shown again.
        - Docker 28 and 29 - no registry is asked for images that were built on a
          host.
        - Docker 28 and 29 - with the image store of containerd, files that were changed
          inside a container and its log move too, also to and from hosts with the
          older store.
        - Images - of an image without a tag, only ``latest`` is copied.
        - Published ports - connections through a host are no longer refused for a
          moment while its watcher starts, for example in an upgrade.
      minor_changes:
        - Containers - a container that uses ``/dev/net/tun``, ``/dev/fuse``, ``/dev/kvm``,
          a graphics card or an NVIDIA GPU moves to hosts that have the device. ``ringfleet
          why`` lists these hosts.
        - Containers - a fixed MAC address, the network of the default route, networks
          without IPv4 and mounted images survive a move.
        - Former names - the modules ``container``, ``container_info``, ``container_hold``
          and ``broadcast_info`` work again, with their options and return values.
          They redirect to ``workload``, ``workload_info``, ``workload_lock`` and
          ``event_info``. The commands ``ringfleet containers`` and ``ringfleet log``
          work again too.
        - Labels - a label with a separator other than a dot, such as ``ringfleet_managed``,
          is reported.
        - Labels - values work as people write them, such as ``"true"`` with the quotes
          that a YAML list keeps, ``15 min``, ``1h30m`` or ``Start_First``.
        - Placement labels - ``container=web-*`` means the same as ``workload=web-*``,
          unless the host has a fact of this name.
        - Settings - numbers may have quotes, and times may have units, such as ``2
          min``.
        - Status - every host shows the problems of all hosts and applications. The
          alerts RingfleetWorkloadTroubled and RingfleetDockerSilent are new.
        - The command ``ringfleet release APPLICATION`` releases an application from
          the fleet, also if its containers are missing.
        - migrate - without ``host``, the module moves the workload to the best host.
      release_summary: Support for Docker 28, and better protection of data. The tables
        keep version 10, so hosts with 1.0.0 and 1.1.0 work together.
      security_fixes:
        - Users who may only read no longer see the commands, health checks and driver
          options of containers, which often contain passwords.
    fragments:
      - 1.1.0.yml
    release_date: '2026-12-22'
  1.10.0:
    changes:
      bugfixes:
        - Playbooks - an invalid ``ringfleet_offsite`` no longer replaces the working
          secrets of a watcher.
      minor_changes:
        - Events - ``restored`` is a new kind.
        - Hook - it also gets the events ``problem_began``, ``problem_ended``, ``failover``
          and ``restored``.
        - Notifications - ``ringfleet_notify`` is a list of Apprise URLs, and ``ringfleet
          notify --test`` tries them. See ``docs/monitor.md``.
        - Notifications - the fleet calls ``ringfleet_ping_url`` every minute while
          all is well.
      release_summary: The fleet tells you about its problems, failovers and rollbacks,
        by mail, chat or push.
    fragments:
      - notify.yml
    release_date: '2026-12-31'
  1.10.1:
    changes:
      bugfixes:
        - Moves - a container that a person stopped within a second of the move's
          own stop could be started on the target.
      release_summary: A move no longer undoes a stop by a person.
    fragments:
      - 1.10.1.yml
    release_date: '2026-12-31'
  1.10.2:
    changes:
      bugfixes:
        - History - ``ringfleet backup`` could wait six hours for a host that had
          missed the copy.
        - History - ``ringfleet status`` shows why SSH cannot connect to an SFTP repository.
        - History - if the copy for ``ringfleet backup`` failed, no point followed.
          The fleet now tries again every minute.
      minor_changes:
        - History - the time to list the points of one application no longer grows
          with the points of others.
        - Standby copies - the pause is half as long if the application has only written
          to existing files.
      release_summary: A requested restore point outlasts a failed copy, and many
        copies pause their application half as long.
    fragments:
      - points.yml
    release_date: '2026-12-31'
  1.11.0:
    changes:
      bugfixes:
        - A move or failover is no longer aborted while its target pulls or loads
          images, or restores a standby copy.
        - A move with several rounds of copying could lose the last writes to a file
          that the application had mapped into memory.
        - A renamed host joined a second time, and its applications ran twice. ``join``
          and ``upgrade`` now refuse renamed members, clones of members, and two names
          for one machine.
        - A standby copy could lack the last writes to a file or folder at the top
          of a volume whose name begins with ``#`` or ``;``, such as the redo log
          of MySQL 8.
        - An application with data keeps the host names of its containers in a move,
          a failover and a restore. RabbitMQ without ``hostname:`` opened an empty
          database. ``ringfleet why`` shows the ``hostname:`` that also survives Compose's
          next recreation.
        - If ring nodes take each other for dead after ``upgrade`` has restarted one,
          it restarts that node again. ``status`` names such a split also while the
          other hosts are older than 1.6.
        - Moves and standby copies to a host with rsync before 3.3, as in Ubuntu 22.04
          and 24.04, kept the old bytes where the end of a file had been overwritten
          with zeros. Once all hosts are upgraded, the next two standby copies compare
          all contents while the application runs, which takes longer and corrects
          them. Existing restore points stay as they are.
        - Saving or loading an image no longer fails after 60 s, and a retry does
          not run beside a request that Docker still works on. The setting ``transfer_s``
          now limits the time without progress.
        - The drill opens new SSH connections, so it notices that sshd has begun to
          refuse the user ``ringfleet``.
        - The firewall of a host is also read if nft has written into the tables of
          iptables, as Tailscale does in its mode for nftables.
        - The holes of sparse files are no longer sent to other hosts.
        - The playbook ``recover`` accepts ``-e ringfleet_applications=shop,wiki``,
          also in one command with ``join``.
        - With containerd's image store, the load of an image that Docker cannot unpack,
          for example on a full disk, no longer counts as a success.
        - '``join`` starts a ring in which several nodes are stopped, as after ``uninstall``
          without ``ringfleet_purge``.'
        - history - a misspelt or missing label ``ringfleet.history`` deletes no restore
          points, and a restore, rollback or recovery does not bring back an old rule.
          A rule ends only when you deploy another valid one. If you have shortened
          a rule before this version, the longer one may apply until your next change.
      minor_changes:
        - The default Cassandra is 5.0.9, which fixes nodes that take each other for
          dead. Inventories with their own archive or checksum keep their version.
      release_summary: Closes access to the ring nodes, keeps secrets out of messages,
        and fixes several ways in which copies, moves and restore points could lose
        data. Upgrade soon. The ring nodes restart, one at a time.
      security_fixes:
        - Docker's error about a failed mount could bring the password of a CIFS volume
          into the log, the page and notifications.
        - Every user of a host could administer its ring node through JMX. After ``upgrade``,
          that needs the password in ``/etc/ringfleet/node/jmx.password``, so run
          ``ringfleet-nodetool`` as root.
        - The README and the example for AWX install the collection from your clone.
          They named a repository on GitHub and a collection on Galaxy that do not
          belong to this project. Remove both from your own scripts and ``requirements.yml``.
        - firewalls - a rule that the fleet does not understand counts as protection,
          and stops no inspection. Other hosts passed a port on that was protected
          by marks, verdict maps, concatenations or queues. Sets are compared by their
          elements, and a dormant table protects nothing.
        - secrets are also masked in errors that escape or cut them. A password with
          a character such as ``/`` in the URL of ``ringfleet_offsite`` reached the
          log, the page and notifications. Change such a password.
        - the output of a failed ``ringfleet.standby.before`` or ``ringfleet.standby.after``
          stays in a file on its host.
    fragments:
      - host-names.yml
      - manual.yml
      - redaction.yml
      - retention-rule.yml
      - ring-nodes.yml
      - shared-firewall-tables.yml
      - summary.yml
      - transfers.yml
      - unknown-firewall-rules.yml
    modules:
      - description: Check that a machine would be a member only once
        name: identity_check
        namespace: ''
    release_date: '2027-01-01'
  1.12.0:
    changes:
      bugfixes:
        - A container that Watchtower updates after a move or a restore stays managed.
        - A point of a stopped application can be restored.
        - A project that cannot move is protected from an empty duplicate on another
          host.
        - A requested restore point no longer waits behind images or other applications.
        - A service that has failed and was pruned is reported, and its project no
          longer fails over without its data.
        - A token in the address of a log driver is masked in the errors of Docker.
        - An application with ``ringfleet.standby`` that gets no points is a problem
          that ``--accept`` does not hide.
        - Applications whose image is named by its digest can be restored, also without
          the registry.
        - Hosts whose repositories this version creates no longer store the same data
          twice in the repository outside.
        - The playbook ``exit`` no longer takes the last copy of a restore point with
          it.
        - The script ``start.sh`` of a restore point restores external and anonymous
          volumes, the files inside containers and host names, also without Compose.
        - The watcher's memory no longer grows with the number of points in a repository
          with ``append_only``.
        - recover - brings configuration that was edited after the last deployment.
        - restore - a wrong clock, the trial of a recovery, or an empty database on
          new hosts no longer becomes ``latest``, and displaces no point.
        - restore - after ``docker compose down``, the question names the present
          data, and that becomes a point.
        - rollback - ``docker rename`` of a service makes no version, so a rollback
          after it undoes the last deployment.
        - rollback - undoes an update under the same tag, a change of a mounted file,
          and a deployment of a second ago. It reported success with another version
          or older data.
      minor_changes:
        - A container that only reads the data of an application no longer prevents
          its restore.
        - A stopped application gets a copy of its final state, and ``ringfleet backup``
          works for it.
        - Applications that cannot move get standby copies, versions and restore points,
          and can be restored and rolled back in place.
        - Restore points, versions and their images are kept on two hosts, and are
          copied again after a host has left or lost its disk.
        - The command ``history`` and the module ``history_info`` say what would be
          lost with all hosts. ``backup`` says where its point is not.
        - Weekly trials read the images, and take turns with the repository outside.
          A twelfth of its data is downloaded and checked each week. Damage is reported,
          and mended from the hosts.
        - history - shows what each deployment has changed, and whether it became
          healthy.
        - password - ``--fleet`` prints the tag that selects the points of this fleet
          in a shared repository.
        - recover - the playbook and the new module give each application a result
          with its own reason, and choose hosts by ports, room and placement labels.
          They fail if an application was deployed without its former data.
        - restore - ``--to copy`` takes the newest standby copy. ``latest`` takes
          it if the data is gone.
        - restore - a time is shown in UTC and in the zone of the host, ``local``
          chooses that zone, and a time in the future is refused.
        - rollback - passes over versions that never became healthy, shows what differs,
          and takes ``--to`` (``to`` in the module).
      release_summary: Rollback, restore and recover bring back the right version
        with the right data, also for applications that cannot move.
    fragments:
      - history-places.yml
      - model.yml
      - protect.yml
      - recover.yml
      - summary.yml
      - versions.yml
    modules:
      - description: Bring back the applications that no host has
        name: recover
        namespace: ''
    release_date: '2027-01-01'
  1.12.1:
    changes:
      bugfixes:
        - A moved application starts when its disk is mounted late, also if its new
          host lost power during the first start.
        - An empty duplicate is also stopped after the clock of the application's
          host was set back.
        - The last copy before a deployment becomes a point also right after a move.
        - The modules ``restore``, ``rollback`` and ``recover`` no longer fail when
          they name a newer copy, other data or a version that they pass over.
        - backup - the point has a file that was just edited.
        - recover - an application that was deployed without its former data is a
          warning. As before 1.12, an application that the fleet has does not fail
          the playbook.
        - recover - fails if no host can read the repository outside, names an application
          that was deployed seconds before, and downloads data once.
        - recover - starts the services that wait for an unhealthy one.
        - restore - brings back missing keys, and folders that only a later version
          writes to. It fills a large read-only mount that is empty, and names other
          ones.
        - restore - the point of the replaced data has the files inside the containers.
        - restore - tolerates failing health checks and crashing clients while a database
          replays its log.
        - rollback - two edits stay two versions if the watcher restarts between them.
        - rollback - works for replicas in the second of their deployment. After an
          edit that made no version, it names the file and needs ``--to``.
      release_summary: Restores and recoveries bring back more, and name what they
        leave.
      security_fixes:
        - restore - ``--into`` makes an existing folder private. Other users of the
          host could read the files of volumes in it.
    fragments:
      - 1.12.1.yml
    release_date: '2027-01-01'
  1.13.0:
    changes:
      bugfixes:
        - A backup survives a restart of the watcher, and ends with the reason if
          its host dies or the application moves. It used to wait for six hours.
        - A container that was only unhealthy, paused or slow to start is not reported
          as crashing, and a crash has its true exit code.
        - A copy that exceeds ``standby_pause_s`` names that setting. One that a deployment
          interrupts is no problem.
        - A restore does not bring back the ``authorized_keys`` of a deleted subfolder.
        - After ``docker compose down -v``, ``status`` reports the lost data once,
          and names the restore.
        - Notifications - a long message is cut to the 4,096 bytes that ntfy takes.
          It says how many lines are missing, and keeps its last line.
        - Notifications - a slow service, a change of the sender, a refused ``cc``
          address or a delay of over an hour no longer repeats a message again and
          again.
        - Notifications - messages and pings use the certificate authorities of the
          host, and the proxy in ``/etc/environment``. Errors name their cause and
          a remedy.
        - Notifications - waiting messages keep their order. They have ``(delayed)``
          in the title, and end with the present state.
        - The result of a restore outlives a restart of the watcher, and a rollback
          of replicas is followed to its end.
        - '``restore --into`` warns if other users can enter the folder.'
        - '``ringfleet copies`` shows the true age of a copy after a restore, and
          why a copy is not usable.'
        - '``rollback --to latest`` notices edited files as ``rollback`` does.'
        - '``status`` and ``why`` show that an exclusive application is down when
          only the watcher of its host has failed.'
        - recover - the message of a failure lists the result of every application.
      minor_changes:
        - A host that is down is notified within a minute. What followed may come
          in a second message.
        - Commands that wait show their step on standard error at least every ten
          seconds, and transfers show their bytes and the time left.
        - Each problem has a stable code and a severity, in ``status``, its JSON (``problem_details``),
          the metric ``ringfleet_problem``, the page, notifications and the hook.
        - The first copy of data or images after a deployment is no problem until
          it fails or is overdue. ``status --wait`` still waits for it.
        - '``ringfleet --help`` groups the commands by task.'
        - '``ringfleet history`` lists a copy once, and calls periodic points ``automatic``.
          Its JSON is unchanged.'
        - '``ringfleet operations`` and the module ``operation_info`` list backups,
          restores, rollbacks, drills, moves, drains and updates of replicas on any
          host. ``--wait`` follows one again, and ``--cancel`` ends it where that
          is safe.'
        - '``ringfleet undrain HOST`` ends a drain, and ``ringfleet unpause`` a pause.
          ``resume`` still does both.'
        - '``ringfleet why`` begins with whether the application runs, where and why.
          Scores, ids and the epoch come with ``-o wide``.'
        - '``status`` shows a dead host as one problem, with its consequences below
          it, and without advice about its ports.'
      release_summary: Problems have codes, and ``status`` shows their causes. Operations
        can be listed, followed and cancelled on any host.
    fragments:
      - notification-delivery.yml
      - operations.yml
      - plain-messages.yml
      - problems.yml
      - restores.yml
    modules:
      - description: Show backups, restores, moves and other operations
        name: operation_info
        namespace: ''
      - description: List the problems of a fleet
        name: problem_info
        namespace: ''
    release_date: '2027-01-01'
  1.14.0:
    changes:
      bugfixes:
        - A crashing container of an exclusive application could be started again
          just as a restore or rollback replaced it.
        - Connections that wait at a published port are no longer delayed by several
          seconds when the watcher renews the rules of the tunnel.
        - No standby copy pauses an application during ``ringfleet compose up -d``,
          and ``ringfleet compose exec`` waits for the end of a pause.
        - The fleet no longer starts the containers of a deployment that Compose has
          given up, neither on their host nor in a failover.
        - The hook ``host_down`` and the events ``down`` and ``expired`` could be
          missing if the ring timed out just after a host had failed.
      minor_changes:
        - The command ``ringfleet logs -f`` merges all services and replicas, and
          follows an application through deployments, moves and failovers.
        - The command ``ringfleet once`` runs a job from the crontab of all hosts
          on one of them. Failed, interrupted and overdue jobs are problems. ``ringfleet
          jobs`` lists, clears and forgets jobs.
        - The examples for Caddy set ``dial_timeout``, so that requests with a body
          also wait for a move or a deployment.
        - 'With ``deploy.update_config.failure_action: rollback``, a bad version takes
          itself back, also after Watchtower or plain Compose, and for replicas. A
          project with data also needs the label ``ringfleet.auto_rollback``.'
        - compose - the module deploys as the command does, and has the option ``copy``.
        - ringfleet compose - ``up -d`` and ``restart`` pull and build first, and
          let new connections wait for the new containers.
        - ringfleet compose - an application with standby copies gets a fresh one
          before a deployment. ``--copy`` forces it, ``--no-copy`` skips it.
        - 'ringfleet compose - with ``deploy.update_config.order: start-first``, a
          twin of the new version serves while the container is replaced.'
      release_summary: Deployments let requests wait, and take bad versions back.
        Jobs run once in the fleet, and logs follow their application.
    fragments:
      - auto-rollback.yml
      - crash-loop.yml
      - deployments.yml
      - held-connections.yml
      - jobs-and-logs.yml
    release_date: '2027-01-02'
  1.15.0:
    changes:
      bugfixes:
        - A power cut of a backup host during one of its first two copies could leave
          old bytes in later copies.
        - A restart of the watcher could wait 30 s for a slow job, which stopped exclusive
          applications.
        - An exclusive application with an invalid label could run twice if its host
          was cut off. It now waits for its host.
      minor_changes:
        - It is a problem in ``ringfleet status`` if several hosts have the virtual
          address.
        - On ext4, XFS and Btrfs, the pause of a standby copy no longer waits until
          the writes of other applications are on the disk.
        - The commands ``status`` and ``copies``, the page and the metrics show what
          the failure of its host would cost each application.
        - The label ``ringfleet.standby.failover`` chooses when an application starts
          from its copy. Its values are ``manual``, ``wait`` (the default), ``fast``
          and ``immediate``.
        - The label ``ringfleet.standby.wal`` streams the log of PostgreSQL 14 to
          18 to both backup hosts, and a failover replays it.
        - The variables ``ringfleet_virtual_ip_unicast`` and ``ringfleet_virtual_ip_command``
          make the virtual address work in clouds.
        - restore - the option ``exact``, and ``ringfleet restore --exact``, restore
          a streamed PostgreSQL to a second.
      release_summary: A failed host can cost a second of writes, and seconds of downtime.
    fragments:
      - fixes.yml
      - r.yml
      - streaming.yml
    release_date: '2027-01-02'
  1.15.1:
    changes:
      bugfixes:
        - A full repository no longer deletes monthly points for the sake of exact
          restores. Nearly empty log segments count at their real size.
        - An application with an invalid label is shown as ``unknown`` instead of
          ``missing``.
        - An exclusive container that Watchtower or a person creates again on a cut-off
          host is stopped, instead of running twice.
        - One stuck connection no longer fails the shared network in a drill.
        - The replay of PostgreSQL's log works with ``volumes_from``, and leaves nothing
          that blocks your own archive.
        - With ``userns-remap``, ``status`` says that the log cannot be streamed,
          instead of reporting protection.
        - '``restore --exact`` no longer ends at an old commit from a clock that was
          ahead.'
        - '``restore --to latest --exact`` warns about branches, and is refused between
          a restore and the next point.'
        - '``status`` and ``rollback --with-data`` point to the log if it has newer
          rows than the copy.'
        - '``use-copy`` works for a ``manual`` application whose host was reinstalled,
          and no longer counts once the host has returned.'
      release_summary: Corrections to failovers and to PostgreSQL's streamed log.
    fragments:
      - 1.15.1.yml
    release_date: '2027-01-02'
  1.15.2:
    changes:
      bugfixes:
        - For ten minutes after a backup host has booted, a failover with ``wait``
          takes longer. The announced downtime now includes that.
        - With ``ringfleet_purge``, ``uninstall`` and ``exit`` no longer fail on the
          SSH sessions that a host has left behind when it lost its power.
      release_summary: The announced downtime is right after a reboot.
    fragments:
      - cost.yml
      - purge.yml
    release_date: '2027-01-03'
  1.16.0:
    changes:
      minor_changes:
        - The playbook ``prune`` removes expired points from an append-only repository,
          from a machine outside the fleet. See docs/backup.md.
        - The playbook ``rotate`` changes all keys, with the same or a new secret,
          while applications keep running. See docs/security.md.
        - With ``append_only``, the fleet tests every day whether the server refuses
          to delete, and reports ``offsite-unprotected`` if not.
      release_summary: The fleet's keys can be changed, and restore points can be
        protected from root on a host.
    fragments:
      - rotation.yml
    modules:
      - description: Remove expired restore points from an append-only repository
        name: prune
        namespace: ''
      - description: Take one step in changing the fleet's keys
        name: rotation
        namespace: ''
    plugins:
      filter:
        - description: Get the secret of a generation of keys
          name: for_generation
          namespace: null
        - description: Open the lineage of a rotated fleet
          name: former_keys
          namespace: null
    release_date: '2027-01-03'
  1.2.0:
    changes:
      breaking_changes:
        - Data - after a move, placeholders stand in the place of the data on the
          old host. Backup jobs and deployments there fail with a message that says
          where the application is. Before, they saved or started something empty.
        - Data - the fleet deletes the data that a move left behind after a week (``data_grace_s``),
          but only if the present host confirms that it has all of it. Version 1.1.0
          kept this data until a person deleted it.
      bugfixes:
        - A folder that containers only read was taken from its host when the workload
          moved. It stays there now.
        - A folder that was deleted under a running workload no longer counts as an
          empty standby copy.
        - A small SQLite database in a bind mount counted as configuration after its
          container was recreated, so a failover could start it with old content.
        - A volume with a disk of its own can be put aside.
        - After an outage of the ring, a failover no longer starts a copy that is
          older than ``ringfleet.standby.max_age`` allows.
        - Failover - files that only the containers of a lost host had are kept when
          these are removed.
        - Local file systems such as mergerfs and tmpfs were taken for network storage
          if their source has a colon, and Ceph for a local disk if its source has
          none.
        - Moves - a host declines a project if the subnet of its network or the address
          of a published port is not available, and if its Docker does not answer.
        - Moves - a new copy that a prune removed while its data arrived was created
          again without the data, and the move went on.
        - Moves - the data is on the disk of the target before the source gives its
          copy up.
        - Moves - the writes of a container that starts and ends during the last copy
          are copied too.
        - Moves and standby copies - a hard link that was replaced between two copies
          changed the content of the other names on the target.
        - Moves and standby copies - files that vanish or shrink while an application
          runs do not end the copy.
        - Projects with symbolic links that are not UTF-8 can be inspected.
        - Standby copies - the longest pause (``standby_pause_s``) includes the search
          for modified files.
        - Standby copies are no longer replaced after the data of a workload was deleted
          inside its volume or folder. ``ringfleet accept-data`` allows it.
        - Standby copies of two folders with long paths could replace each other.
        - upgrade - two runs at the same time, or one of reboot and one of upgrade,
          never restart two hosts at once.
      major_changes:
        - Forecast - while all hosts are healthy, ``ringfleet status``, ``plan`` and
          ``why`` show which applications no other host could start, and what to do
          on each host.
        - Standby copies - if the data of an application disappears from its host,
          for example with a disk, the application starts on a host with a standby
          copy.
      minor_changes:
        - A small folder that containers can write to stays configuration when a person
          edits it. Only writes of containers make it data.
        - An empty volume that no container uses does not keep a workload of the same
          volume name away any more.
        - Docker 29 and Compose 5 are supported. With Docker's firewall ``nftables``,
          single requests can time out during a move.
        - Failover - an application that waits starts within seconds after the reason
          is gone. The reason of each host is named.
        - Failover - bridge networks that are declared as external are created on
          the new host if they are missing there.
        - Failover - each host keeps its own ``.env``. Different content no longer
          keeps a project off a host.
        - Failover - hundreds of applications of one host do not block the watcher,
          also if the ring answers slowly.
        - Metrics - the new metric ``ringfleet_failover_impossible`` and the alert
          RingfleetFailoverImpossible.
        - The command ``ringfleet start APPLICATION --without-ring`` starts an exclusive
          application with the data on its host after the loss of the ring.
        - The command ``ringfleet status`` names the applications that wait for the
          ring after a reboot.
        - The commands ``ringfleet status`` and ``ringfleet why`` report an application
          that cannot move because its image was rebuilt, and name the remedy.
        - upgrade - the playbook also upgrades fleets whose tables have version 6
          (the earlier release of 1.0.0), and keeps their locks. Install the packages
          ``nftables`` and ``conntrack`` first. All hosts are upgraded at once, and
          there is no way back.
        - workload_info - return ``refused``, the hosts that could not start a workload
          and their reasons.
      release_summary: The fleet checks in advance whether each application could
        fail over, and a database survives the loss of its disk. The tables keep version
        10. Placeholders, the deletion of old data and the failover after a lost disk
        need 1.2.0 on the hosts.
    fragments:
      - 1.2.0.yml
    release_date: '2026-12-23'
  1.3.0:
    changes:
      breaking_changes:
        - Compose - root on one host can use Docker on all other hosts. The setting
          ``compose_from`` limits which hosts may use ``ringfleet compose``, but it
          is not a security boundary.
        - Deploying again - with ``ringfleet.on_conflict=replace``, a new version
          replaces an application with data too, and gets its data. ``ringfleet move
          APPLICATION --undo`` undoes that. All hosts need version 1.3.0.
        - Failover - if Docker on a host does not answer for 5 min (``docker_wait_s``),
          the applications that do not run there any more start on other hosts. ``ringfleet
          status`` on every host says when, and how to prevent it.
        - Health checks - an unhealthy container is restarted if its check has passed
          before. Applications with data are restarted only with the label ``ringfleet.restart_unhealthy=true``.
          If a restart does not help, another host is tried once.
        - Tunnel - install the package ``wireguard-tools`` on all hosts before the
          upgrade. Open the ports 9045/udp and 9046/udp between the hosts, or choose
          others with ``ringfleet_tunnel_port`` and ``ringfleet_tunnel_encryption_port``.
          If the ports are closed, connections work as before, and ``ringfleet status``
          reports it.
        - failover_plan - in a plan for all hosts of a fleet with more than 200 hosts,
          ``before`` and ``after`` have only the hosts that would take over workloads.
      bugfixes:
        - A host that waits for an image from another host asks the next one as soon
          as that host is down.
        - After an outage of the ring, ``ringfleet status`` reported the error of
          a rare task for up to five minutes. A task that has failed runs again within
          ten seconds.
        - Data - a clock that was wrong for a moment could end the week for which
          a host keeps the data that a move left behind.
        - Data - a missing folder was forgotten if the application had other data
          too, so the application could start with an empty one.
        - Data - containers that ``docker compose up`` created beside a placeholder
          no longer keep an application from moving back.
        - Failover - a host whose Docker does not answer can coordinate the failover
          of another host.
        - Failover - the coordinator of an earlier failover could act for a living
          host that hands an application over, and start it elsewhere too early.
        - Hosts with hundreds of applications - on a slow ring, systemd could restart
          the watcher again and again while it adopted, stopped or released them,
          while they replaced those of another host, or while their host was down
          and many of them could not move.
        - Moves - an application whose data was gone or replaced, for example because
          its disk was not mounted, could move and start empty on the target. The
          move is now refused.
        - Page and metrics - clients that connected and sent nothing could use up
          the threads and files of the watcher.
        - Ports - while Docker does not answer, its host passes connections on to
          applications that have moved.
        - Standby copies - an application that has come back to a host is copied again.
          Its copies stayed as they were until somebody ran ``ringfleet accept-data``.
        - Standby copies - with Docker 20.10, a database stayed paused for good if
          it was paused for a copy just when its health check started.
      major_changes:
        - Compose - the command ``ringfleet compose`` and the module ``compose`` run
          Docker Compose on the host where a project runs, from any host. Configuration
          files follow.
        - Ports - applications see the real address of a client, whichever host the
          client connected to. For this, the hosts are connected by a tunnel.
        - Replicas - applications without data can run on several hosts, with the
          label ``ringfleet.replicas``, the command ``ringfleet scale`` or the module
          ``scale``. Ports and names lead to all healthy replicas, and a deployment
          replaces one replica after the other.
        - Shared networks - reverse proxies and other containers find an application
          by its labels, names and fixed address, whichever host runs it. An application
          that shares a bridge network with others can now move.
        - Tunnel - WireGuard encrypts the connections that one host passes on to another.
        - Witness - two Docker hosts and a third machine without Docker are enough
          for a fleet that recovers by itself. Set ``ringfleet_witness`` for that
          machine. Upgrade all members before it joins.
      minor_changes:
        - A failover plan for all hosts and ``ringfleet status`` take about a second
          in a fleet of 1,000 hosts with 3,000 workloads, and need few requests to
          the ring.
        - Alerts - the alerts about failovers quote the reason of each host, from
          the new metric ``ringfleet_failover_refused``.
        - Compose - project folders between 4 MiB and 1 GiB move as a whole, so that
          images can be built on the new host.
        - Compose projects - with the new label ``ringfleet.docker=any``, a reverse
          proxy that finds containers through the Docker socket can move.
        - Data - the placeholder of a volume names the command that brings the application
          back.
        - Failover - if Docker on a living host is dead, applications with data but
          without standby copies start on other hosts, too. Their host sends the data.
        - In fleets with more than 50 hosts, the reason why no host can take a workload
          names ten of them.
        - Moves - a Git repository in a project's folder that has changed on the target
          does not prevent a move any more. It stays as it is.
        - Moves - the refusal says so if Docker on the host of the workload does not
          answer, and ``ringfleet why`` shows what the workload waits for.
        - Ports - the published ports of applications on other hosts answer at ``127.0.0.1``,
          too, and containers reach them at the address of their bridge.
        - Standby copies - a host whose Docker has not answered for ``docker_wait_s``
          gets no new copies.
        - Standby copies - they contain project folders of more than 4 MiB and up
          to 1 GiB, too. After a failover, images can be built on the new host.
        - The variable ``ringfleet_tunnel_range`` sets the addresses that containers
          on shared networks have in the tunnel. The playbook ``join`` refuses a host
          with a route into this range.
        - exit - the playbook always deletes the fleet's password, key and certificates
          from the host that leaves.
      release_summary: Replicas, shared networks across hosts, deployments from any
        host, real client addresses, and fleets of two hosts and a witness. The tables
        keep version 10. Most new features start to work when all hosts are upgraded.
        Read the porting guide first.
      security_fixes:
        - exit - a host that has left for good can no longer read or write the ring,
          even if it is lost and still has its files. Each host now has its own password
          for the ring, and the members block the ring node of a host that has left.
          Run the playbook upgrade to give all hosts their own password.
    fragments:
      - 1.3.0.yml
    modules:
      - description: Deploy a Compose project on the host of its fleet where it runs
        name: compose
        namespace: ''
      - description: Run an application on several hosts
        name: scale
        namespace: ''
    release_date: '2026-12-25'
  1.4.0:
    changes:
      breaking_changes:
        - Exclusive applications - they wait for a host in maintenance, once all hosts
          are upgraded. Before, a long planned reboot started a database with an older
          copy.
        - Labels - a volume that several services mount starts empty only if all of
          them have the label ``ringfleet.volumes``.
        - Moves - a move is refused if a second disk is mounted inside the data, or
          if a mounted link leads out of it.
        - Moves - a project is not moved if Compose has built its images from a folder
          that is too large to copy.
        - Moves - a project that builds images does not move if its folder would stay
          behind, or if the target has a checkout with other files.
        - Network storage - a symbolic link to network storage gets no standby copies
          any more. It counted as a local folder, which a move could rename.
        - Network storage - an application stays on its host if the storage is mounted
          inside one of its bind mounts. A move copied the whole storage.
      bugfixes:
        - A container could stay stopped after an aborted move, if Docker's event
          of its earlier start arrived late or was repeated.
        - A container that waits for its start after a boot now runs on the target
          of a move. It stayed stopped there.
        - A container with a health check no longer counts as unhealthy because it
          was paused or stopped. The watcher could start such a container again after
          ``docker stop``, or during the update of a replica.
        - A drain no longer stops an application after the drain was undone, or for
          a target that has entered maintenance or is drained itself.
        - A move is aborted if its data is changed on the target before the application
          starts there.
        - A move is aborted if the new containers are started while data is still
          being copied.
        - A move no longer overwrites the files of a volume that Docker does not know,
          because their disk was mounted after Docker had started.
        - A move no longer undoes a stop, a start or a new restart policy from just
          before or after its planning. It waits 10 s for a recent stop to be confirmed.
        - A move or failover no longer overwrites the data on a disk that is mounted
          on its target while the containers are created there.
        - After a failed start on another host, a database no longer waits for ``standby_delay_s``
          a second time.
        - After a power failure of most hosts, the one that boots last now has ten
          minutes to return with its data. It had less with a short ``standby_delay_s``,
          or if the coordinating host had kept its power. ``ringfleet use-copy`` ends
          this wait.
        - After its clock had been ahead and was corrected, a host learned of changes
          on other hosts up to a minute late.
        - After the loss of the last replica, the new one no longer goes to a host
          that lacks the memory for it.
        - An aborted move restores the restart policy of an application that still
          runs.
        - An application no longer returns to older data if its containers are removed
          right after a move and do not start again.
        - An application that mounts Docker's socket is adopted even if Docker refuses
          ``docker cp`` for it. ``ringfleet status`` reports applications that cannot
          be inspected.
        - An application that started before its disk was mounted can no longer be
          moved, because the move would copy the wrong data.
        - An application that vanished on the target of a move no longer returns to
          a source that has removed its containers.
        - An application with copies waits for a host whose maintenance began after
          its lease had expired.
        - An emptied database no longer overwrites good standby copies. This happened
          with small databases, with a larger second volume, and when the database
          was emptied during a copy.
        - Applications start again after a crash of Docker, or a restart that takes
          over 10 s. They counted as stopped by a person. Check ``ringfleet ps`` for
          such applications.
        - Compose - ``ringfleet compose exec`` and ``run`` lock the replica that they
          use.
        - Compose - a compressed file of 1 to 4 MiB in the project folder no longer
          prevents moves and failovers.
        - Compose - a database in the mounted folder of a replica is no longer sent
          or overwritten like configuration.
        - Compose - a project folder with a data folder in it keeps its owner and
          mode on the new host. New YAML and ``.env`` files in it reach a failover,
          and deleted files do not return.
        - Compose - a returning project no longer deletes the files of another project
          in a subfolder, nor its own source after the failover of a large folder.
        - Copies of data - a database no longer stays frozen if ``docker cp`` begins
          while it is paused for a copy.
        - Data - after a reboot, an application could start in an empty local folder
          because its network storage was not mounted yet. It now waits.
        - Failover - a database waits for a missing disk during maintenance, and for
          at least two minutes after a boot.
        - Failover - a host with a leftover copy of the application puts its data
          aside instead of declining.
        - Failover - a long ``docker cp`` for any container no longer keeps its host
          from taking over applications.
        - Failover - a restart of the watcher no longer makes other hosts forget for
          a moment how much memory an application needs, and why it cannot move.
        - Failover - an application does not start with data that a job has changed
          while its volumes were filled.
        - Failover - an application no longer stays pinned to its host after the obstacle
          has gone, such as a backup container. ``docker compose run`` and temporary
          files of editors do not pin it at all.
        - Failover - with a short ``standby_delay_s``, a database no longer starts
          from its copy after its user has stopped it and deleted its data.
        - Fixed a race that could recreate a removed project if only some of its services
          had the label ``ringfleet.managed``.
        - If a move is aborted because the source data is gone, the target keeps the
          data that it has received.
        - If the watcher restarts while it recreates a missing Compose project, all
          services start and get their restart policies.
        - In a drain, the clients of an application that is ready no longer wait for
          the start of another one.
        - In a failover, applications with a lower priority took the room of an exclusive
          one while that waited for its lease or its host.
        - Moves - a container that mounts ``/var/lib/docker/volumes``, such as Portainer's
          agent, does not count as a user of each volume.
        - Moves - a file may take the place of a folder between two copies.
        - Moves - a host keeps its own ``.env`` when an application returns to it.
        - Moves - a move is aborted if a container starts with the data on the old
          host after the last copy.
        - Moves - a move is aborted if another container uses the incoming data on
          the target host, for example through ``docker compose run``.
        - Moves - a move is refused if a firewall would cut the application off from
          the other containers on its shared networks.
        - Moves - a project could overwrite the data of another application in its
          project folder with an older version.
        - Moves - a service no longer stays stopped if the watcher crashes right after
          an aborted move.
        - Moves - a service that a prune removes on the target before its start is
          created again.
        - Moves - a transfer no longer overwrites files that somebody has put into
          its target folder.
        - Moves - an application no longer starts with the wrong data if a disk is
          mounted over its new copy during the move.
        - Moves - an application starts again on its old host if its data cannot be
          searched for changes.
        - Moves - the last copy compares all data, also if the times of its files
          show no change.
        - Moves and rolling updates no longer wait ten seconds for nginx to stop.
          Unused connections from a reverse proxy delayed its shutdown.
        - Moves and standby copies - a file is copied also if a program has changed
          it and set its time back.
        - Network storage - a move or failover could write old files over network
          storage in a project folder, and damage a database there.
        - Network storage - a server that did not answer blocked the moves of applications
          that do not use it.
        - Network storage - an NFS server that hangs no longer blocks the moves and
          standby copies of local applications, and an idle automount is no longer
          copied like a local folder.
        - Network storage - an application could move from its NFS volume to an empty
          local volume of the same name.
        - Placement - a drain or failover no longer sends all idle applications to
          one host because its load is slightly lower.
        - Replicas - a new version is no longer removed as surplus while it starts.
          One that cannot be copied is reported until the next deployment.
        - Replicas - after the loss of a host, hosts that had refused a replica are
          asked again at once.
        - Replicas - an edited configuration file has to work in one replica before
          it reaches the others.
        - Replicas - an update no longer deletes or overwrites files that only one
          host has, including its ``.env``. An unused file does not stop it.
        - Replicas - an update no longer takes the only remaining replica. It waits
          for another one, or refuses if no host can take one.
        - Replicas - an update puts the files inside the original container aside,
          or logs why it cannot.
        - Replicas - the original container is not removed if its writable layer cannot
          be put aside.
        - Route times no longer include the time that the watcher waits for the CPU.
          A busy host could send all its applications to one target.
        - Shared networks - a request that a lost host had received fails when that
          host is marked down, instead of waiting for the time-out of the proxy.
        - Shared networks - an application does not move to a host that has another
          unmanaged database of the same name as its own.
        - Shared networks - an application finds containers of other hosts from its
          start, also on a host where nothing else uses the network.
        - Shared networks - fixed connections being briefly refused at an application's
          old address during a move, with Docker older than 28.
        - Standby - ``ringfleet use-copy`` also starts an application that was pinned
          when its host failed.
        - Standby copies - a failover no longer undoes a deployment by starting a
          copy of the former version, and no longer starts a copy that somebody has
          changed. ``ringfleet use-copy`` starts either one.
        - Standby copies - data behind a symbolic link had the size 0, so emptied
          data could replace good copies.
        - Standby copies - small data that has lost all its files does not replace
          its copies.
        - Standby copies - the longest pause (``standby_pause_s``) also holds on a
          slow disk.
        - Standby copies - time in failsafe mode counts towards ``max_age`` also after
          a restart of the other watchers.
        - Standby copies are kept after a backup was unpacked into the volume of a
          stopped application, until ``ringfleet accept-data`` is run.
        - The alert RingfleetFailoverImpossible fires when all other Docker hosts
          are drained.
        - The command ``ringfleet accept-data`` now triggers a standby copy, and automatic
          failover no longer uses the older copies.
        - The command ``ringfleet status`` reports standby copies that were modified.
        - The command ``why`` says so if no other host can take an application.
        - The exit of a dead host with ``ringfleet_abandon`` gave up applications
          that only waited for their lease, for ``standby_delay_s`` or for their turn.
          It now refuses until their failover has ended.
        - The first start of an exclusive container after a reboot does not count
          as a crash.
        - The gateways of shared networks keep their packet size while the watcher
          restarts.
        - The hook ``fenced`` runs only once for a container that ignores SIGTERM.
        - The old host keeps its data after a move if the database was emptied and
          reinitialised on the new host.
        - The rules that queue connections during a move are now restored after a
          firewalld reload.
        - The watcher restarts the services of a project in the order of ``depends_on``.
          It started those of an exclusive project all at once.
        - The watcher stops an application that Docker has started at boot with an
          empty folder, and starts it again when its disk is mounted.
        - Two hosts no longer mark a third one down at the same moment, which delayed
          the failover by 1.5 s.
        - While a move copies data, ``ringfleet moves`` shows its progress instead
          of an earlier reason to wait.
        - With containerd's image store on a disk of its own, the files of a leftover
          copy or a replica can be put aside.
        - With containerd's image store, the check of a container's writable layer
          is repeated if a path vanishes during it, instead of refusing the move.
        - reboot - the next host waits until the replicas are healthy again.
      major_changes:
        - Power fencing - with ``ringfleet_fence``, another host switches off a host
          that is down, so that its exclusive applications need not wait for its lease.
          The playbook ``check`` and ``ringfleet status`` test the agent. A host that
          is cut off stops these applications in time even if its agent reports a
          false success.
      minor_changes:
        - A failover is prepared after 1.5 s of silence. Its targets pull images and
          create containers, and remove the containers after a false alarm.
        - Failover - a standby copy fills its volumes faster. On XFS and Btrfs, the
          time no longer grows with the size of the files.
        - Failure detection - hosts send each other heartbeats and hints on UDP port
          9043, so they poll less and notice a failure sooner. Open this port between
          the hosts. Everything works without it too.
        - Gateways and ambassadors name their image by its id, so ``docker ps`` stays
          quick with containerd's image store.
        - Modules and playbooks - options and variables that take seconds also take
          durations such as ``15min``. The filter ``seconds`` converts them.
        - Moves and scaling need fewer requests to the ring, and the command ``ringfleet``
          starts faster.
        - Moves, failovers and drains send fewer requests to the ring and to Docker.
        - Replicas - a new replica behind a reverse proxy no longer waits for the
          helper containers of its shared network before it starts.
        - The command ``ringfleet back HOST`` ends the maintenance of a host that
          will not return.
        - The command ``ringfleet status`` names the applications that wait for a
          host in maintenance.
        - The ring node needs less memory. The upgrade restarts it with the new settings.
        - Tunnel - received packets are spread over all CPUs, which raises the throughput
          of connections through another host.
        - Watcher - a quiet host no longer reloads its packet filter every 20 s. It
          asks the kernel whether another program has changed the filter.
        - Watcher - hosts with many containers send fewer requests to Docker, both
          while quiet and during moves.
        - Watcher - the output of ``docker version`` and ``docker info`` is cached
          until Docker restarts, which saves CPU time.
        - While all hosts are healthy and hear each other over UDP, they read heartbeats
          only every three seconds. ``ringfleet_host_heartbeat_age_seconds`` is then
          up to 4.
        - drain - while the module waits, it no longer reads each move every second.
        - fleet_health - the option ``replicas`` waits for healthy replicas.
      release_summary: Power fencing, faster failovers and drains, and many fixes
        that protect data during moves and failovers. The tables keep version 10.
        The upgrade restarts each ring node.
    fragments:
      - 1.4.0.yml
    modules:
      - description: Test a fence agent without switching anything off
        name: fence_check
        namespace: ''
    plugins:
      filter:
        - description: Convert a duration to seconds
          name: seconds
          namespace: null
    release_date: '2026-12-30'
  1.5.0:
    changes:
      bugfixes:
        - A folder in ``ringfleet_wheels`` is read without pip. A missing wheel is
          reported before Java is installed on the host.
        - A server with 2 GB of memory can join. The default of ``member_min_memory_mb``
          is now 1500, because the kernel reserves a part of the memory.
        - After ``docker compose down``, containers that a failed or stopped deployment
          has left on another host no longer take the application. The fleet then
          stopped the real database as a duplicate. Another host now adopts the application
          only if it runs there, a Compose project only with one of its volumes or
          folders. Until then its status on that host is ``stray copy``.
        - An application moves to a host that lacks an option that only tunes it,
          such as ``mem_swappiness``, and runs there without the option. Limits of
          memory, CPU and processes are never dropped.
        - Every playbook first checks the controller. It names the command to run
          if ansible-core is older than 2.19, or if a download needs pip and there
          is none.
        - Moves, failovers, drains and replicas work on hosts with cgroup v2, and
          between v1 and v2. They failed with ``differs from the original in HostConfig.OomKillDisable``.
        - Other options that Docker fills in or changes no longer stop a move, such
          as the ``log-opts`` of the new host or an image's working folder that ends
          with a slash.
        - The collection can be built with ``make build`` without root, and without
          the packages that the tests need.
        - The controller works with cryptography 43, which Debian 13 has. The certificates
          of existing fleets stay the same.
        - The file ``ringfleet-secret`` is left out when the collection is built or
          installed from a clone.
        - The fleet no longer stops an application on its last host in favour of a
          deployment elsewhere that never got its data. It reports both copies.
      minor_changes:
        - The collection's archive contains the contributors' pages, to which the
          manual links.
      release_summary: Applications move and fail over on hosts with cgroup v2, and
        the collection installs with one command. The tables keep version 10. The
        applications of a host with cgroup v2 can leave it as soon as it is upgraded.
    fragments:
      - installation.yml
      - release.yml
    plugins:
      filter:
        - description: Check the machine that runs Ansible
          name: controller_problems
          namespace: null
    release_date: '2026-12-30'
  1.5.1:
    changes:
      bugfixes:
        - A host that restarted within a few seconds got connections before its replica
          ran, and refused them. It now gets them when its watcher runs.
      release_summary: A host that restarts gets new connections only when its replica
        can run. The tables keep version 10.
    fragments:
      - release.yml
    release_date: '2026-12-30'
  1.6.0:
    changes:
      bugfixes:
        - A copy to a host whose watcher was restarting showed a Python traceback
          as its cause.
        - A host whose clock was more than a second behind lost its contact with the
          ring.
        - A host without a tunnel created gateways for shared networks.
        - A move during a standby copy showed a problem for some seconds.
        - A power failure soon after ``join`` could leave installed files empty.
        - A ring node did not start if its folder was mounted with ``noexec``.
        - A ring node whose disk was full stayed down until a person restarted it.
        - An SSH server that systemd starts through ``ssh.socket`` is restarted instead
          of reloaded, which ended it.
        - Connections between the hosts no longer read ``/etc/ssh/ssh_config`` and
          root's SSH configuration.
        - Containers with systemd inside seemed idle.
        - In languages such as German, a copy of data counted as 0 bytes, so that
          a move stopped its application for longer.
        - No port was passed on where ``ip -d`` crashes, as reported for Ubuntu 24.04
          with kernel 6.14.
        - Published ports answered only on their own host if the chain ``FORWARD``
          ended with a rule that refuses everything.
        - The container of a failed ``pre_start`` hook counted as a service of its
          project.
        - The playbooks restarted a ring node while two others took each other for
          dead, which cost the quorum.
        - The port of a container that started slowly was reported as used by another
          program.
        - With Compose 5.4 or newer and containerd's image store, ``docker compose
          up -d`` recreated all containers after each move.
        - With rsync 3.5, data could not be copied back to a path that leads through
          a user's link.
        - With the coreutils of Ubuntu 26.04, the checks for emptied and restored
          data did not work, and disks were not always flushed.
        - Without a quorum, each ring node wrote hundreds of lines per second to the
          journal.
        - '``ringfleet status`` said that an application was starting on other hosts
          if its host had failed during a move.'
      major_changes:
        - A drill tries moves, published ports, shared networks and a failover with
          an application of the fleet's own. Run ``ringfleet drill``, or the module
          or playbook ``drill``.
        - 'The playbook ``join`` ends with a drill of the new hosts, and fails if
          that fails. ``upgrade`` only warns. Both install ``busybox-static`` if a
          host has no BusyBox. ``ringfleet_drill: false`` turns all that off.'
      minor_changes:
        - A failed repair is repeated every hour, and one that is overdue is a problem
          in ``ringfleet status``.
        - Backup hosts create the containers of each version of an application once,
          so ``ringfleet status`` names what Docker would refuse in a failover.
        - Cassandra is downloaded from Apache's content delivery network if that has
          the version, and a failed download is repeated.
        - Operating systems that are not supported get a warning instead of a refusal,
          if they have Java.
        - Running ring nodes that take each other for dead are a problem in ``ringfleet
          status``, and the fleet restarts one of them if that costs no quorum.
        - The key ``agent_timeout`` of ``ringfleet_fence`` gives a slow fence agent
          more than 60 s.
        - The playbook ``join`` shows the journal of a ring node that fails to start,
          and warns about a kernel without the memory controller.
        - The playbooks ``join`` and ``upgrade`` refuse a host whose SSH server would
          keep the other hosts out, because of another port, a missing ``Include``
          or ``AllowUsers`` in a ``Match`` block. The message has the remedy.
        - The ring remembers deletions for 90 days instead of ten, so that a host
          can be off for weeks.
        - Ubuntu 26.04 is accepted.
        - host_check - new option ``ssh_port`` and return value ``ssh_unit``.
        - host_check - new return value ``busybox``.
        - needrestart does not restart the services of the fleet after unattended
          upgrades.
        - ring_admin - new command ``listens``.
      release_summary: The fleet proves itself on its own hosts, the ring looks after
        itself, and more kinds of servers work. The tables keep version 10. The upgrade
        restarts the ring nodes, one after the other.
    fragments:
      - release.yml
    modules:
      - description: Try moves, ports, shared networks and a failover on the hosts
          of the fleet
        name: drill
        namespace: ''
    release_date: '2026-12-30'
  1.7.0:
    changes:
      bugfixes:
        - Check - the playbook failed on hosts with a Compose project.
        - Command - ``ps`` listed released applications after their removal, and ``status``
          called an application missing right after ``docker compose down``.
        - Compose - ``ringfleet compose`` sent files to a host whose ``compose_from``
          excludes the sender.
        - Images - a move or failover gave the name of its image, such as ``latest``,
          to that image, so ``docker compose up -d`` could downgrade another project.
        - Moves - a refusal could advise removing data that another container uses.
        - Standby copies - containers with a health check were ``unhealthy`` after
          each pause, so Traefik dropped them. They are now frozen in their control
          groups.
      major_changes:
        - Surroundings - an application stays on its host if it uses a program there,
          or if a systemd unit, a cron job or Portainer starts it. No host takes it
          on which its private files would belong to another user. The label ``ringfleet.ignore``
          overrules that. See ``docs/deploy.md``.
      minor_changes:
        - Command - ``move`` says what it does and that it still waits. ``status``
          shows each problem once. ``why`` names the files that a move would lose
          on every host.
        - Command - ``status`` reports files that were renewed on an application's
          old host, and ``ringfleet send-files`` or ``ringfleet compose`` brings them.
        - Command - ``why``, ``status``, ``plan`` and the playbook ``check`` name
          files and addresses that do not move with an application.
        - Command - members of the group in the new setting ``deploy_group`` can run
          ``ringfleet compose`` without root. That makes them root on all hosts.
        - Command - messages and tables say "application" instead of "workload". Keys
          in JSON, metrics and modules keep their names.
        - Module ``workload_check`` - new options ``members``, ``ports`` and ``others``,
          and new return values ``dependencies`` and ``refusals``.
        - Moves - a service that has ended runs again if it has writable volumes and
          all of them start empty.
        - Standby copies - one pause serves both backup hosts.
      release_summary: The fleet finds what an application takes from its host, such
        as firewall rules, a database at ``host.docker.internal`` or a unit that starts
        it, and no longer moves it into harm. Run the playbook ``upgrade`` with ``--check``
        first. It lists the ports and applications that will be held back.
      security_fixes:
        - Ports - a port that firewall rules protect on its host was reachable through
          other hosts, and lost the rules in a move. Now only hosts with the same
          rules pass it on or take the application.
        - Ports - while a container was stopped or deployed again, its clients could
          reach another application with the same port. The port now stays with the
          stopped container, and no other application moves or fails over onto it.
          ``status`` reports two applications with one port.
    fragments:
      - release.yml
    release_date: '2026-12-31'
  1.8.0:
    changes:
      breaking_changes:
        - Compose - ``ringfleet compose`` refuses if the Compose file has been changed
          on the project's host only. Before, it deployed the outdated file.
        - Data - after ``docker compose down``, a deployment on another host is stopped
          if it would start an empty database beside the real one. Run ``ringfleet
          release`` or ``docker compose down -v`` first, or ``ringfleet accept-data``.
      bugfixes:
        - Data - an ended ``docker compose run`` no longer keeps the old volume usable
          after a move.
        - Data - old data is deleted only if the application still has each of its
          volumes and folders.
        - Deployments - an application that crashes or cannot start right after its
          deployment is a problem.
        - Exclusive applications - they do not start while the source of one of their
          mounts is missing.
        - Failover - ``use-copy`` counts for one failover, and also starts an application
          that was stopped.
        - Failover - a host that fails right after a move no longer lets a copy start
          that is too old.
        - Failover - after a deployment with other data, such as the upgrade of a
          database, the former copies need ``use-copy``.
        - Ports - UDP flows follow a move even if one call of ``nft`` fails.
        - Replicas - ``ringfleet compose restart`` no longer removes the application
          if one replica has no container.
        - Replicas - ``status`` reports replicas that write data.
        - Standby copies - ``ringfleet.standby.before`` also runs if no file has changed.
        - Standby copies - ``status`` reports failing copies on every host, and an
          application that has no volume to copy.
        - Standby copies - a copy does not count if the application's volumes changed
          while it was made.
      major_changes:
        - Data - the fleet notices data from the past, such as a host that has returned
          or a virtual machine that was rolled back. It does not start it by itself,
          and ``ringfleet status`` reports it. See ``docs/data.md``.
      minor_changes:
        - Command - ``status`` reports writes that a failover has left behind, until
          you run ``accept-data``.
        - Command - ``use-copy`` also works on a host whose own data is older than
          the copies.
        - The files in ``module_utils`` have moved. The former paths are redirected.
      release_summary: The fleet keeps a ledger of where the newest data of each application
        is. It no longer starts an empty or older database in its place, and older
        data replaces no standby copy.
    fragments:
      - ledger.yml
    release_date: '2026-12-31'
  1.9.0:
    changes:
      major_changes:
        - History - every application with ``ringfleet.standby`` has restore points,
          which restic stores. They begin with the upgrade and take up to a fifth
          of each disk with Docker's volumes. The setting ``history_percent`` changes
          that. See ``docs/backup.md``.
      minor_changes:
        - Command - ``history``, ``backup``, ``restore``, ``rollback`` and ``password``
          are new.
        - History - ``ringfleet_offsite`` names a repository outside the fleet. The
          playbook ``recover`` brings all applications back from it.
        - History - the page has a time line, and there are metrics and an alert for
          the age of the newest point.
        - Manual - it has 15 pages, among them new ones on backups and on security.
        - Standby copies - the shortest period is 10 s, and the default of ``max_age``
          is at least four minutes.
      release_summary: Applications can go back in time. Restore points bring back
        a dropped table, the version before a bad deployment, or everything after
        the loss of all hosts.
      security_fixes:
        - Playbooks - ``join`` and ``upgrade`` wrote a host's password for the ring,
          the key for stored configuration, the options of its fence agent and its
          TLS key to that host's system log. See ``docs/security.md`` for what to
          do.
    modules:
      - description: Make a restore point of an application now.
        name: backup
        namespace: ''
      - description: Decide about the data of an application, or about old data.
        name: data
        namespace: ''
      - description: Show the restore points and deployments of applications.
        name: history_info
        namespace: ''
      - description: Start or end the maintenance of a host.
        name: maintenance
        namespace: ''
      - description: Take an application back to a restore point.
        name: restore
        namespace: ''
      - description: Run the former version of an application again.
        name: rollback
        namespace: ''
    release_date: '2026-12-31'
