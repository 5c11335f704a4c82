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
        - An application no longer starts empty if its volume or folder is gone. Moves
          and copies notice changes also after the clock was set.
        - Moves work with Docker 28 and 29, containerd's image store and external
          networks.
        - Projects of one name in different folders no longer stop each other, and
          the watcher no longer undoes ``systemctl stop docker``.
      minor_changes:
        - Containers that use ``/dev/net/tun``, ``/dev/fuse``, ``/dev/kvm`` or a GPU
          move to hosts that have the device.
        - Labels and settings accept quotes and units, such as ``15 min``.
        - New are ``ringfleet release``, the condition ``container=``, ``migrate``
          without ``host``, and the alerts RingfleetWorkloadTroubled and RingfleetDockerSilent.
        - The former names of modules (``container``, ``container_info``, ``container_hold``,
          ``broadcast_info``) and commands (``containers``, ``log``) work again.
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
        - A misspelt or missing ``ringfleet.history`` deletes no points. If you have
          shortened a rule before this version, the longer one may apply until your
          next change.
        - Applications with data keep their host names. RabbitMQ without ``hostname:``
          opened an empty database after a move.
        - Large images and copies no longer abort a move or failover. ``transfer_s``
          now limits the time without progress.
        - Moves and copies could lose the last writes to files that are mapped into
          memory, or whose names begin with ``#`` or ``;``, such as the redo log of
          MySQL 8.
        - With rsync before 3.3 (Ubuntu 22.04 and 24.04), a target kept old bytes
          where the end of a file had been overwritten with zeros. Once all hosts
          are upgraded, the next two standby copies take longer and correct that.
          Existing restore points stay as they are.
        - '``join`` and ``upgrade`` refuse renamed and cloned members, whose applications
          ran twice.'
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
        - A container that Watchtower updates after a move stays managed.
        - A token in the address of a log driver is masked in errors.
        - '``exit`` no longer takes the last copy of a point, and a project with a
          pruned service no longer fails over without its data.'
        - '``start.sh`` restores all volumes and the files inside containers, also
          without Compose.'
        - restore - a wrong clock, the trial of a recovery or an empty database no
          longer becomes ``latest``.
        - rollback - undoes an update under the same tag, an edit of a mounted file,
          and a deployment of a second ago. It reported success with another version
          or older data.
      minor_changes:
        - Applications that are stopped or cannot move get standby copies and restore
          points.
        - New are ``restore --to copy``, times with ``local``, ``rollback --to`` and
          ``password --fleet``. A rollback passes over versions that never became
          healthy.
        - Points and their images are kept on two hosts. The repository outside is
          checked weekly, which downloads a twelfth of it, and is mended from the
          hosts.
        - recover - gives each application a result, and chooses hosts by ports, room
          and placement labels.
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
        - A backup, and the result of a restore, survive a restart of the watcher.
        - A restore does not bring back the ``authorized_keys`` of a deleted subfolder.
        - Notifications keep their order, fit into ntfy's limit and no longer repeat
          endlessly. They use the host's certificate authorities and proxy.
        - '``status`` no longer calls a slow container crashing, and shows an exclusive
          application as down if its watcher has failed.'
      minor_changes:
        - Each problem has a stable code and a severity, in ``status``, its JSON (``problem_details``),
          the metric ``ringfleet_problem``, the page, notifications and the hook.
        - The first copy after a deployment is no problem until it fails or is overdue.
          ``status --wait`` still waits for it.
        - '``ringfleet operations`` lists, follows and cancels operations. Commands
          that wait show their progress on standard error.'
        - '``ringfleet undrain`` ends a drain, and ``ringfleet unpause`` a pause.
          ``resume`` still does both.'
        - '``ringfleet why`` shows scores and ids only with ``-o wide``. ``history``
          lists each copy once; its JSON is unchanged.'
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
      bugfixes:
        - After its folder was moved or deleted, a project moved without its Compose
          file. ``ringfleet move`` now refuses until the file is back, unless the
          project has the label ``ringfleet.ignore=files``. Drains and failovers go
          on.
        - The forecast no longer promises a failover to a host that lacks the log
          collector, or whose Docker refuses a sysctl or ulimit at the start.
        - The playbook ``exit`` failed if the host stored a restore point while its
          ring node was removed. It now waits until another host has that point.
      minor_changes:
        - A tutorial leads from three empty servers to a database that survives its
          host. See docs/tutorial.md.
        - The live page shows each host with its applications, copies and moves. Each
          application has a view of its own, and each problem a command to copy.
        - The playbook ``prune`` removes expired points from an append-only repository,
          from a machine outside the fleet. See docs/backup.md.
        - The playbook ``rotate`` changes all keys, with the same or a new secret,
          while applications keep running. See docs/security.md.
        - With ``append_only``, the fleet tests every day whether the server refuses
          to delete, and reports ``offsite-unprotected`` if not.
      release_summary: The fleet's keys can be changed, and restore points can be
        protected from root on a host.
    fragments:
      - exit.yml
      - page.yml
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
  1.16.1:
    changes:
      bugfixes:
        - A move or drain no longer stops an application for a host that lacks its
          log collector, or whose Docker has refused its options.
        - A project of which Compose had recreated only some services in a moved folder
          could not be deployed after a move.
        - A project whose Compose file was gone deleted the files of its folder on
          a host to which it returned. Balancing no longer moves such a project.
        - After ``down`` and a move of the folder, ``ringfleet compose up`` started
          a project without the data that another host had. It now refuses.
        - After a move, ``ringfleet backup`` said that the point is missing on the
          application's own host.
        - Right after the first deployment of an application, ``ringfleet status --wait``
          reported that all is well without knowing it. It now waits (``adoption-under-way``).
        - The forecast notices a lost log collector within two minutes, also on hosts
          without the image. A failover goes first to a host that has the collector.
        - '``ringfleet page`` names the address of the host in its SSH command.'
      minor_changes:
        - Hosts compare their restore points after the moves of a drain or failover,
          so that applications start sooner.
        - '``ringfleet history`` and the page tell versions with the same image names
          apart. ``history_info`` returns that as ``version_label``.'
      release_summary: Moves stop no application for a host that would not start it,
        and moved project folders lose no files.
    fragments:
      - drain.yml
      - summary.yml
      - surroundings.yml
      - tutorial.yml
    release_date: '2027-01-03'
  1.16.2:
    changes:
      bugfixes:
        - Failover - if a project's folder was moved or deleted, a restart of the
          watcher removed its files from the fleet's database. The project then failed
          over without its Compose file.
        - Moves - ``ringfleet move`` and balancing refused a project after an override
          file was deleted, or ``docker-compose.yml`` was renamed to ``compose.yaml``.
      release_summary: Fixes for projects whose Compose files were moved, renamed
        or deleted.
    fragments:
      - folder.yml
    release_date: '2027-01-04'
  1.16.3:
    changes:
      bugfixes:
        - Streaming - if PostgreSQL started twice within one second, the log of the
          second run was added to the stream of the first.
      release_summary: A fix for the streaming of PostgreSQL's log.
    fragments:
      - same-second.yml
    release_date: '2027-01-04'
  1.16.4:
    changes:
      bugfixes:
        - Commands - ``ringfleet why`` no longer advises putting back a deleted override
          file, and ``ringfleet compose`` finds override files under all four names.
        - Failover - a restart of the watcher still dropped the stored files of a
          lost folder that was reached through a symlink.
        - Failover - while a project's folder was gone, new permissions of files that
          it mounts from elsewhere were ignored.
        - Moves - a project moved without a file that was named with ``-f`` if its
          folder had another Compose file. A former host could lose its copy of that
          file.
        - Moves - after ``docker-compose.yml`` was renamed to ``compose.yaml``, deleted
          files came back on a former host.
      release_summary: More fixes for projects whose Compose files were moved, renamed
        or deleted.
    fragments:
      - 1.16.4.yml
    release_date: '2027-01-04'
  1.16.5:
    changes:
      bugfixes:
        - Failover - if a host failed seconds after a restore, another host could
          start the data that the restore had replaced.
        - Status - right after a restore, a first deployment or a move, ``ringfleet
          status --wait`` could end before another host had a usable copy.
      release_summary: Fixes for the first seconds after a restore, a deployment or
        a move.
    fragments:
      - restore.yml
    release_date: '2027-01-04'
  1.17.0:
    changes:
      breaking_changes:
        - A failover whose replay of PostgreSQL's log fails no longer starts the plain
          copy. The application waits, and ``ringfleet status`` says what the copy
          lacks. Run ``ringfleet use-copy`` to accept that, and alert on applications
          that wait for their failover.
        - A firewall rule for IPv6 alone protects a port. A host with an IPv6 address
          that lacks the rule neither passes the port on nor takes the application.
          Before the upgrade, give all hosts the same rules, or set the label ``ringfleet.ignore=firewall``.
        - All hosts get the Python package PyYAML. If you set ``ringfleet_wheels``
          or ``member_packages``, add it there before you upgrade.
        - An exact restore deletes logical replication slots, whose clients would
          skip new rows. Create them again after the restore.
        - An exact restore refuses times at which the clock of the database's host
          differed from those of both backup hosts by more than 5 s. Keep the clocks
          synchronised. ``--to latest`` needs no clock.
        - By default, restore points take more than a fifth of a disk while a quarter
          of it, and room for a restore, stay free. For a fixed limit, set ``history_percent``
          below 20.
        - Hosts no longer pass connections on outside of the tunnel. Before the upgrade,
          mend what ``ringfleet status`` says about the tunnel, or set ``ringfleet_tunnel_port``
          to 0 to keep the former forwarding. Connections of hosts and containers
          now reach the application's host through the interface ``ringfleet``, so
          repeat firewall rules that name an interface for it.
        - On a host that is not on UTC, a time or day without a zone is refused. Add
          ``UTC`` in your scripts to keep its meaning, or ``local``.
        - Options, variables and settings refuse a duration such as ``1M``, which
          could be a month. Write ``1min`` or ``30d`` before you upgrade. In a label
          it is reported. It means months in ``ringfleet.standby.wal.keep``, and still
          minutes in the others.
        - Other hosts pass on the port of a known database server only for members
          and private addresses, including 100.64.0.0/10. Before the upgrade, give
          the service the label ``ringfleet.mesh.clients=all`` if it has public clients.
          Otherwise set ``ringfleet.mesh.clients=private``, or name the application
          in ``ringfleet_accept``.
        - The live page needs its token on loopback too. Replace bookmarks with the
          address that ``ringfleet page`` prints, and let a reverse proxy pass the
          token on. The metrics need none.
        - The playbooks ``join`` and ``upgrade`` refuse a host without WireGuard,
          and a host that loses it closes its part of the tunnel. Install the kernel
          module or ``wireguard-go``, or set ``ringfleet_tunnel_encryption_port``
          to 0 for all hosts.
        - '``failure_action: Rollback`` now goes back, as ``rollback`` does. ``ringfleet
          compose up -d`` refuses an unknown action, which used to mean ``pause``.
          Write ``pause`` to keep that.'
        - '``recover`` fails while an application runs without its former data. Restore
          a point or run ``ringfleet accept-data``, and run the playbook again.'
        - 'restart policies - under a lease, the fleet follows the ``restart:`` policy
          of each service. ``"no"`` now means no, unless the application has ``ringfleet.exclusive=true``,
          and a service whose end others wait for is repeated only if its own policy
          says so. Before the upgrade, replace ``restart: "no"`` by ``restart: unless-stopped``
          in services with ``ringfleet.standby`` that must be restarted.'
      bugfixes:
        - A host that is rolled back to a snapshot counts as older if only the streamed
          log has its later commits.
        - A job whose host is silent but not marked down, as in a paused fleet, is
          a problem instead of being skipped in silence.
        - A long replay in the image of Supabase no longer counts as stalled, and
          the log records of ParadeDB 0.24 no longer fail a replay.
        - A run of ``ringfleet once`` without ``--every`` no longer ends the check
          for an overdue job.
        - A run of a job without ``--every`` is overdue after a day.
        - A service with a ulimit of 0 starts first. One with a secret from the ``.env``
          of an included file stops first instead of failing.
        - A systemd timer that fires late, or makes up for a time with ``Persistent=true``,
          does not repeat the run of another host.
        - An exact restore no longer delivers another second than it announces after
          a clock was wrong.
        - Empty anonymous volumes of a PostgreSQL, as in the images of version 18
          and of Bitnami, no longer prevent its stream. The message about a missing
          ``PGDATA`` advises to set it.
        - Exact restores and failovers begin a timeline that the database has never
          had. Before, its own archive could refuse the new segments, and ``pg_wal``
          filled the disk.
        - Other hosts copy the streamed logs of a drained host, and ``exit`` waits
          for that. They also replace those of a dead host after its exit.
        - Requests, settings and durations past a limit of size or nesting are refused
          at once.
        - Services whose labels differ only in letter case no longer pin their application.
        - The ``update_config`` in a Compose file over 4 MiB is followed.
        - The bucket lock of Cloudflare R2 counts as a refusal for ``append_only``.
        - The playbook ``join`` refuses a Python without ``os.pidfd_open``, ``os.memfd_create``
          or ``signal.pidfd_send_signal``. The guard could not stop a container with
          it.
        - The point of data that does not change stays as long as any rule wants it,
          also if ``ringfleet backup`` or a deployment has made it.
        - The virtual address goes to the interface whose subnet contains it. On that
          of ``ringfleet_address``, the router missed a takeover.
        - '``ringfleet compose`` and the watch of deployments work with a path in
          ``build.ssh``, and with Compose 2.25.0.'
        - '``ringfleet status`` reports the label ``ringfleet.standby.wal.keep`` on
          a service that does not stream.'
        - '``ringfleet status`` reports unknown values of the labels ``ringfleet.auto_rollback``,
          ``ringfleet.mesh``, ``ringfleet.volumes``, ``ringfleet.docker``, ``ringfleet.standby.max_age``
          and of ``update_config``, and placement terms that are probably misspelt.'
        - '``start.sh`` in a new point refuses data that the application has begun
          without its former data, and names the point that has that. ``--accept-data``
          starts it all the same.'
        - restart policies - a move, or the deployment of another service, no longer
          repeats a one-time service under a lease. ``docker kill`` is not undone.
        - restart policies - a service that has failed and stays down under a lease
          is a problem. Docker gets the policies back when a lease ends, and from
          the ``start.sh`` of a new point.
        - restart policies - under a lease, a container could stay down for a minute
          after its end, because Docker still listed it as running.
        - 'restart policies - with standby copies, a service with ``restart: always``
          that ended with status 0 stayed down, and a failed migration was run again
          and again. The upgrade reads lost policies from the Compose file. To start
          a service that is down already, run ``ringfleet compose up -d``.'
        - standby copies - ``ringfleet backup`` asks Redis to save first, or says
          that the point lacks its latest writes. Without ``appendonly``, the cost
          of a failure counts from its last save.
        - standby copies - other containers that mount the data writable, such as
          those of ``docker compose run``, are paused with the application.
      minor_changes:
        - A host whose tunnel is closed gives up the virtual address if another host
          reaches more published ports. keepalived restarts once for this during the
          upgrade, which moves the address.
        - The label ``ringfleet.mesh.clients`` chooses whether other hosts pass on
          the ports of a service for ``all`` clients or for ``private`` addresses.
        - The manual shows the mount of PostgreSQL 18.
        - The playbook ``upgrade`` refuses beforehand if it would cut clients off,
          and names each application with its label or variable. ``ringfleet_accept``
          names applications to upgrade as they are.
        - The problem ``repair-needed`` names the logical slots, and the indexes of
          pgvecto.rs and of ParadeDB before 0.24, that a replay leaves outdated.
      release_summary: Safe defaults. The fleet follows each service's restart policy,
        pauses all writers for a copy, passes connections on only encrypted, keeps
        the promises of history, and refuses unclear input. Read the porting guide
        before you upgrade. The tables keep version 10.
      security_fixes:
        - Connections of hosts and containers to published ports, and those that a
          host passes on again after a move, are encrypted.
        - The members end the open SSH sessions of a host that ``exit`` has removed.
        - The playbook ``join`` refuses an inventory whose keys a rotation has replaced,
          if a member, the disk of a host or the repository outside knows of it.
    fragments:
      - inputs.yml
      - more.yml
      - net.yml
      - pg.yml
      - restarts.yml
    plugins:
      filter:
        - description: Say which clients an upgrade would cut off
          name: cut_clients
          namespace: null
    release_date: '2027-01-05'
  1.17.1:
    changes:
      breaking_changes:
        - A protected port comes through the tunnel only if the firewall, also that
          of nftables, treats the interface ``ringfleet`` like the host's own. Repeat
          rules that name an interface. An upgrade from before 1.17 refuses beforehand,
          and names the applications.
        - The problems ``tunnel-failed``, ``tunnel-blocked`` and ``not-encrypted``
          are critical, because clients are cut off. Adjust alerts that select by
          severity.
      bugfixes:
        - A log of PostgreSQL that is shortened to make room is a problem.
        - A service that had failed since the last copy stayed down after a failover,
          and no problem said so.
        - After the exit of a dead host, a part of PostgreSQL's log could stay on
          one host only.
        - An invalid label was not reported if another service of the project had
          a valid value.
        - An invalid value of ``ringfleet.standby``, ``ringfleet.exclusive`` or ``ringfleet.managed``
          took an application out of the fleet, with its lease, copies and restarts.
          Such a value is now a problem, and counts as ``true``.
        - Moves and restores overlooked a container that used an anonymous volume
          by ``--volumes-from``.
        - On a busy host, the output of a command in a container could get lost. A
          drill then reported that its application had started without its data.
        - Under a lease, a container that was started by hand and ended at once did
          not follow its restart policy.
      release_summary: More safe defaults. The tables of the ring get a column.
    fragments:
      - drill.yml
      - safe.yml
    release_date: '2027-01-05'
  1.18.0:
    changes:
      bugfixes:
        - A firewall rule for one interface did not close the tunnel for its port
          if it named the container's address, subnet or bridge.
        - A restore of a removed application could leave a service down that had failed
          at the time of the point, and report no problem.
        - An invalid label turned off the valid label ``ringfleet.require`` for ``use-copy``
          and restores.
        - An invalid value of ``ringfleet.exclusive`` ended the lease if another service
          of the project said ``false``.
        - On a fleet with Tailscale's addresses, the tunnel could close for a protected
          port although its rules applied.
        - Other hosts passed on a port whose firewall rule named a bridge with a name
          of the user's choice.
        - The fleet could fail to change the restart policy of a container that ended
          at that moment.
        - The playbook ``upgrade`` overlooked a firewall rule that names the interface
          of an IPv4 address in ``ringfleet_more_addresses``. The port then closed
          for clients of other hosts. It now refuses beforehand.
        - '``ringfleet_purge`` failed halfway if ``/var/lib/ringfleet``, or a folder
          in it, was a disk of its own. A mount point now stays, empty.'
      minor_changes:
        - workload_check - the option ``more_addresses`` names further addresses of
          the host, whose firewall rules must hold for the tunnel too.
      release_summary: The upgrade checks the firewall rules of all addresses of a
        host.
      removed_features:
        - The import paths that ``plugins/module_utils`` had before version 1.8 are
          gone. Use the modules or the command; import paths are private.
    fragments:
      - bridge.yml
      - ending.yml
      - further.yml
      - purge.yml
      - redirects.yml
      - review.yml
    release_date: '2027-01-06'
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
        - A failover could start a small SQLite database with old content, or a copy
          beyond ``ringfleet.standby.max_age``.
        - Emptied data no longer replaces standby copies until you run ``ringfleet
          accept-data``.
        - Moves could lose data after a prune, a power cut, a replaced hard link,
          or a write during the last copy.
        - Two runs of ``upgrade`` or ``reboot`` never restart two hosts at once.
      major_changes:
        - Forecast - while all hosts are healthy, ``ringfleet status``, ``plan`` and
          ``why`` show which applications no other host could start, and what to do
          on each host.
        - Standby copies - if the data of an application disappears from its host,
          for example with a disk, the application starts on a host with a standby
          copy.
      minor_changes:
        - A failover creates missing external bridge networks. Each host keeps its
          own ``.env``.
        - Docker 29 and Compose 5 are supported. With Docker's firewall ``nftables``,
          single requests can time out during a move.
        - New are ``ringfleet start --without-ring``, the metric ``ringfleet_failover_impossible``
          with its alert, and ``refused`` in ``workload_info``.
        - upgrade - also works for tables of version 6 (the earlier release of 1.0.0).
          Install ``nftables`` and ``conntrack`` first. All hosts are upgraded at
          once, and there is no way back.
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
        - A failover could start an application too early while its host handed it
          over.
        - An application whose data was missing could move or start empty, and a wrong
          clock could delete old data early.
        - Hundreds of applications on a slow ring, or idle clients of the page, could
          bring the watcher down.
        - Standby copies stopped after an application had returned to a host. With
          Docker 20.10, a copy could leave a database paused.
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
        - Alerts quote the reason of each host, from the new metric ``ringfleet_failover_refused``.
        - Ports of other hosts also answer at ``127.0.0.1``.
        - Project folders of up to 1 GiB move and are in standby copies, so images
          can be built on the new host.
        - With the label ``ringfleet.docker=any``, a proxy that reads Docker's socket
          can move.
        - '``ringfleet_tunnel_range`` sets the addresses of the tunnel. ``join`` refuses
          a host with a route into this range.'
        - exit - always deletes the fleet's password, key and certificates from the
          host.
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
        - A failover no longer starts a copy of a former version, or one that somebody
          has changed. ``ringfleet use-copy`` starts either.
        - A move no longer undoes a stop or a start, and an aborted move leaves no
          service stopped.
        - A move or failover could write old files over network storage, or start
          an application without it. A hanging NFS server no longer blocks other applications.
        - After a power failure of most hosts, the last one has ten minutes to return
          with its data.
        - Applications start again after a crash or a slow restart of Docker. They
          counted as stopped by a person, so check ``ringfleet ps`` for such applications.
        - Emptied or restored data no longer replaces good standby copies until you
          run ``ringfleet accept-data``.
        - Moves and failovers could overwrite data or start with the wrong data if
          a disk was mounted late, another container used the data, or a file's time
          was set back.
        - Moves and updates of replicas no longer overwrite a host's own ``.env``
          or the files of another project. An update never takes the last replica.
        - '``docker cp`` no longer blocks failovers or leaves a database frozen.'
        - exit - ``ringfleet_abandon`` no longer gives up applications that only wait
          for their failover.
      major_changes:
        - Power fencing - with ``ringfleet_fence``, another host switches off a host
          that is down, so that its exclusive applications need not wait for its lease.
          The playbook ``check`` and ``ringfleet status`` test the agent. A host that
          is cut off stops these applications in time even if its agent reports a
          false success.
      minor_changes:
        - Failovers, moves, drains and the tunnel are faster. The watcher needs less
          CPU time, and the ring node less memory.
        - Open UDP port 9043 between the hosts, so that they notice a failure sooner.
          Everything works without it too.
        - Options and variables in seconds also take durations such as ``15min``.
        - '``ringfleet back HOST`` ends the maintenance of a host that will not return.'
        - '``ringfleet_host_heartbeat_age_seconds`` can reach 4 in a healthy fleet.'
        - fleet_health - the option ``replicas`` waits for healthy replicas, as the
          playbook ``reboot`` now does.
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
        - Connections between the hosts no longer read ``/etc/ssh/ssh_config`` and
          root's SSH configuration.
        - Fixes for Compose 5.4, rsync 3.5, ``ssh.socket``, the coreutils of Ubuntu
          26.04, and hosts in other languages.
        - Ports are passed on also if the chain ``FORWARD`` ends with a refusal, or
          if ``ip -d`` crashes.
        - The ring copes with a full disk, ``noexec`` and a clock that is behind.
          A power failure after ``join`` leaves no empty files.
      major_changes:
        - A drill tries moves, published ports, shared networks and a failover with
          an application of the fleet's own. Run ``ringfleet drill``, or the module
          or playbook ``drill``.
        - 'The playbook ``join`` ends with a drill of the new hosts, and fails if
          that fails. ``upgrade`` only warns. Both install ``busybox-static`` if a
          host has no BusyBox. ``ringfleet_drill: false`` turns all that off.'
      minor_changes:
        - New are ``agent_timeout`` in ``ringfleet_fence``, ``ssh_port``, ``ssh_unit``
          and ``busybox`` in ``host_check``, and ``listens`` in ``ring_admin``.
        - The fleet repeats failed repairs, and restarts ring nodes that take each
          other for dead. A host can be off for 90 days instead of ten.
        - Ubuntu 26.04 is accepted, and unsupported systems with Java get only a warning.
          needrestart leaves the fleet's services alone.
        - '``join`` and ``upgrade`` refuse a host whose SSH server would keep the
          other hosts out.'
        - '``ringfleet status`` names what Docker would refuse in a failover.'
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
        - A move could take over a tag such as ``latest``, and so downgrade another
          project.
        - The pause of a copy no longer makes containers unhealthy.
        - The playbook ``check`` works on hosts with Compose projects, and ``compose_from``
          also applies to sending files.
      major_changes:
        - Surroundings - an application stays on its host if it uses a program there,
          or if a systemd unit, a cron job or Portainer starts it. No host takes it
          on which its private files would belong to another user. The label ``ringfleet.ignore``
          overrules that. See ``docs/deploy.md``.
      minor_changes:
        - After a move, a service that has ended runs again if all its writable volumes
          start empty.
        - Members of the setting ``deploy_group`` can run ``ringfleet compose``. That
          makes them root on all hosts.
        - Messages say "application" instead of "workload". JSON, metrics and modules
          keep their names.
        - '``ringfleet send-files`` brings files that were renewed on an application''s
          old host.'
        - workload_check - new options ``members``, ``ports`` and ``others``, and
          return values ``dependencies`` and ``refusals``.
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
  2.0.0:
    changes:
      breaking_changes:
        - A failover puts differing files of the project's folder aside, where it
          used to wait.
        - A move or drain is refused while a volume of the project has content and
          no container. Run ``docker compose create SERVICE``, or remove the volume.
        - A repository that a host has created before 1.12 splits large files differently,
          so its data takes room of its own outside the fleet.
        - After an upgrade from before 1.13, notifications report each open problem
          once as over and once as new.
        - From before 1.10, the hook gets four more kinds of events.
        - From before 1.12, stopped applications and those that cannot move get copies
          if they have ``ringfleet.standby``.
        - Modules need a watcher of the same major version. To make a backup before
          the upgrade, run ``ringfleet backup`` on a host.
        - Restore points from before 1.12 have a script that runs Compose, and that
          restores neither external volumes nor the files inside containers. A rollback
          to such a point takes back only Compose files. Run ``ringfleet backup``
          after the upgrade.
        - The controller needs ansible-core 2.22, and so Python 3.13 or newer. Run
          ``pipx install --force 'ansible-core>=2.22'``. Hosts keep their Python.
        - The file ``.env`` follows its application. A differing one on the new host
          is renamed to ``..env.ringfleet-ID``, and ``ringfleet compose`` refuses
          an older one, or another one on a host that has never had the fleet's. ``RINGFLEET_OVERWRITE=1``
          overrules that. Set variables that must differ between hosts in their shells
          instead.
        - The hosts get newer Python packages. With ``ringfleet_wheels``, download
          those that the playbook names.
        - Versions before 1.9 wrote a host's keys to its system log, in lines of ``ansible-ringfleet.core.host_state``.
          Delete those logs. If others could read them, for example in a central log
          service, change the keys with the playbook ``rotate``.
        - join - refuses a fleet with another protocol. Run ``upgrade`` first.
        - upgrade - needs all members. Bring back a host that is down, or remove it
          with ``exit`` first. ``ringfleet_target`` and ``--limit`` work only between
          releases with the same protocol, so not from 1.x.
      bugfixes:
        - A deployment or restore waits up to 20 s for the ring and Docker to record
          its version, and reports it if that fails.
        - A failed deployment reports it if the containers that Compose has only created
          cannot be kept stopped.
        - A failover of a version that cannot start ends after five minutes, so that
          a rollback is possible.
        - A failover or rollback no longer runs a finished job again.
        - A first write to a mounted folder that a failover has left behind is reported,
          and its containers stay.
        - A removed service no longer counts as missing because another key of the
          Compose file, such as a volume, has its name.
        - A rollback and the automatic rollback no longer replace containers at the
          same time.
        - A rollback refuses if it would leave the large mounted code of the newer
          version.
        - A twin that Compose creates after the end of its deployment is removed.
        - After a full disk, the watcher writes its records of deployments and versions
          again without waiting for the next change.
        - An application stays down if its host fails or reboots right after ``docker
          compose down``.
        - Each of several ``ringfleet compose`` commands keeps the application on
          its host.
        - '``ringfleet compose up`` fails if the application has failed over meanwhile.'
      major_changes:
        - A failover starts the version that was deployed last, or waits and says
          for what. It no longer opens a closed port again, starts data that a restore
          has replaced, or starts a former version on a migrated log. ``ringfleet
          status --wait`` succeeds only when a failover would start what you have
          deployed.
        - upgrade - switches the whole fleet after open deployments and restores have
          ended, and waits until streamed logs have caught up. It can be interrupted
          at any step and run again. Meanwhile ``ringfleet status`` has the problem
          ``upgrade-open``.
      minor_changes:
        - Backup hosts get the images of a new version within seconds.
        - Compose files are read with PyYAML, so anchors, merge keys and flow style
          count. ``ringfleet why`` names a Compose file that is not valid YAML, and
          the fleet assumes that it still has all services.
        - The last copy before each deployment becomes a restore point, also if the
          version stays the same or its twin fails.
        - '``ringfleet compose run`` with a version that is not deployed yet keeps
          the present data as a point, which ``rollback --with-data`` takes.'
        - '``rollback`` and ``restore`` work while the application''s host is down.'
        - host_info - returns the ``protocol`` of the fleet.
        - upgrade - also works for fleets of one or two hosts.
        - workload_check - warns if the Python of the host lacks PyYAML, because it
          then cannot name the files outside a project that Compose reads.
      release_summary: A fleet runs one version. The playbook ``upgrade`` tries the
        new program on each host, switches all hosts within seconds, and takes them
        back if a new watcher does not come up. It upgrades fleets of all earlier
        releases directly. A failover no longer undoes a deployment or a restore.
      removed_features:
        - The former module names ``broadcast_info``, ``container``, ``container_hold``
          and ``container_info`` are gone, with the former keys of their results.
          Use ``event_info``, ``workload``, ``workload_lock`` and ``workload_info``.
    fragments:
      - one-version-debt.yml
      - one-version.yml
      - plumbing.yml
      - record.yml
    modules:
      - description: Run a step of an upgrade
        name: upgrade_step
        namespace: ''
    plugins:
      filter:
        - description: Decide what an upgrade may do
          name: upgrade_plan
          namespace: null
    release_date: '2027-01-07'
  2.1.0:
    changes:
      breaking_changes:
        - A move is refused if a service with data has a tag without a version, and
          another application uses that tag for another image on the new host. Give
          it a tag with a version.
        - An application with a database in no volume waits for its host instead of
          failing over empty. Move the database into a volume, or set the label ``ringfleet.volumes=empty``.
        - The volume of a service in a profile is data, also without a container.
          Without ``ringfleet.standby``, its application waits for a failed host.
          If it is only a cache, give that service the label ``ringfleet.volumes=empty``.
        - '``ringfleet compose`` refuses to build an older source than the last one.
          Update the checkout, or set ``RINGFLEET_OVERWRITE=1``.'
        - '``rollback`` refuses if a read-only mount of over 1 GiB in the project''s
          folder has changed. Mount media from another folder, or use ``restore``.'
      bugfixes:
        - A checkout of large mounted code no longer keeps a failover from its host.
          It is put aside.
        - A data folder that is a symbolic link stays one after a move back.
        - A host without the group of ``deploy_group`` reports that, and its other
          problems.
        - A move no longer undoes a slow ``docker stop``, a stop on the new host,
          or a late start.
        - A project whose ``docker compose up`` was interrupted is restarted and copied
          again. After a reboot it used to stay down, without a problem in ``status``.
        - A restore left data as it was if that was inside a large read-only mount.
          Such a folder is now restored and moved as a whole.
        - A rollback ran a finished job again if its container had been removed.
        - An application stays down if its host fails seconds after ``docker stop``
          or ``docker rm -f``.
        - Docker no longer starts an application at boot while the disk with its data
          is missing.
        - The automatic rollback no longer starts a service that a person has stopped
          during the deployment.
        - The automatic rollback passes over a version that has crashed in its first
          minute. It knows the last good version after a move or failover too.
        - '``status`` was well although the only host with a new copy lacked the image.'
      minor_changes:
        - Rollbacks and restores take back mounted code of up to 1 GiB in the project's
          folder.
        - The problem ``volume-left-out`` names a volume that failovers and restore
          points lack.
        - '``rollback --with-data`` also undoes a migration by plain ``docker compose
          run``.'
      release_summary: The fleet recovers from an interrupted Compose, keeps the data
        from before any ``compose run`` that may migrate it, and starts no database
        without its data.
    fragments:
      - 2.1.0.yml
    release_date: '2027-01-08'
  2.2.0:
    changes:
      bugfixes:
        - A move that a restart of the watcher had interrupted could miss a write
          through mmap.
        - A restart of the watcher during the copy before ``ringfleet compose run``
          was reported as an internal error.
        - A rollback, also the automatic one, could give up with "changed by another
          writer" while the new version kept crashing.
        - A service that Watchtower has removed and not created again is reported,
          and a missing service stays a problem after a move.
        - An application whose pause cannot end within ``standby_pause_s`` was frozen
          for that long every minute, and got no copy. The pause is now tried out
          while it runs, and ``status`` says how long it would take.
        - An interrupted deployment of a project that was removed since ends.
        - If the clock was set back while no backup host answered, the stream of PostgreSQL's
          log looked current.
        - Inline secrets and configs could be missing after a failover if ``ringfleet
          compose`` had run on a host whose clock was up to 2 s behind, if the container
          had written over 50 files, or after a recovery by ``start.sh``.
      minor_changes:
        - A failover renames the files of a large copy instead of copying them, if
          the other backup host has the same. A move to a backup host sends only what
          its older copy lacks.
        - Deployments of large images are faster. The watcher runs ``docker diff``
          only for containers into which files were copied.
        - On ext4, copies and moves read and send only the changed blocks of large
          files. ``ringfleet copies`` names the way of each application. The protocol
          is new, so upgrade all hosts together.
        - PostgreSQL's log is sent when it is written, not every 0.1 s.
        - The copy before a deployment is no longer skipped for the size of such data.
        - The pauses of periodic copies take at most 2 % of the time, with any period.
          ``status`` shows a stretched period, and the default ``ringfleet.standby.max_age``
          follows it. To keep a short period despite long pauses, set that label.
        - '``history`` is faster with thousands of deployments.'
        - '``ringfleet move`` and the module ``migrate`` say beforehand how long an
          application with standby copies will be down.'
      release_summary: On ext4, the pause of a copy and the downtime of a move follow
        what was written.
    fragments:
      - 2.2.0.yml
    release_date: '2027-01-08'
  2.3.0:
    changes:
      bugfixes:
        - A failover that went on with an interrupted renaming could replace a file
          that somebody had written meanwhile.
        - A change of mounted code could be missed if it came within milliseconds of
          a scan.
        - Copies of large files could raise the watcher's memory to its limit.
        - Deleting standby copies with ``delete-data`` could leave a partial first copy
          or restore point that counted as complete.
        - If a renamed folder had replaced another, a copy or a move kept former files
          with the same size and time.
        - '``docker compose stop`` just after a reboot also keeps down the services
          of an exclusive application that had not started yet.'
        - If a bad version had moved before its watch ended, a finished job counted as
          failed, and a rollback ran it again.
        - A large copy within one host, as in a failover, could make the ring time out.
          After a brief fault, a copy with a short period waited for a minute.
      major_changes:
        - The playbook ``deploy`` and the module ``project`` deploy Compose projects from
          the controller, with images that need no registry and secrets from variables.
      minor_changes:
        - The label ``ringfleet.share_volumes=true`` lets a service with uploads start
          first. With ``start-first``, migrations also run first if the service itself
          must stop first. One that writes to a mount of a replaced service without
          that label runs after the stop.
        - '``history``, ``events`` and the page say who has deployed which commit, and
          ``rollback --to`` takes a commit.'
        - '``ringfleet destroy`` deletes an application for good, on all hosts.'
        - A changed block is read once for both backup hosts.
        - An hourly restore point of large data reads only the changed files.
          Each backup host keeps one more copy for that, if it
          has room.
        - Small changes wait in memory until the pause of a copy has ended.
      release_summary: Applications can be deployed from Git. Copies seldom wait for
        the network in their pause, and need less memory.
    fragments:
      - 2.3.0.yml
    modules:
      - description: Deploy a Compose project from a folder of the controller.
        name: project
        namespace: ''
    plugins:
      filter:
        - description: Check the names and keys in ringfleet_projects.
          name: project_problems
          namespace: null
    release_date: '2027-01-09'
  2.4.0:
    changes:
      bugfixes:
        - A large patch of a standby copy was flushed at once, and held up the commits
          of other databases on the backup host.
        - The page and ``status`` said that all is well while Docker was stopped, a container
          had failed or the watcher hung. They announced the end of a failover before
          the application was healthy.
        - The wait before a copy starts did not count down on other hosts.
        - '``copies`` called a copy on a dead host usable, and a saved page lacked its
          history.'
        - A container whose start failed in ``docker restart`` counted as stopped on purpose.
        - '``data`` names the stopped containers that a failover has left behind.'
      breaking_changes:
        - '``ps`` shows ``down`` or ``failing over`` for the applications of a failed
          host. Let scripts read ``state`` in ``ps -o json``, which is unchanged.'
      minor_changes:
        - '``logs`` has ``--since``, ``--until`` and services, and includes earlier hosts
          and replaced containers. For that, hosts keep the last lines of stopped containers
          for a week. The module ``log_info`` returns the same.'
        - '``events APPLICATION`` shows deployments, rollbacks, restores, moves, failovers
          and crashes of the last 30 days.'
        - '``status`` names its problems in the headline, and exits with 1 as soon as
          an application is not up.'
        - '``restore --only SERVICE`` takes back the data of some services, and keeps
          the version and all other data.'
        - '``restore --as`` has the options ``--from``, ``--image``, ``--env``, ``--open``
          and ``--for``. ``ps``, ``logs``, ``compose exec`` and ``destroy`` know such
          copies on any host.'
        - '``ringfleet compose up -d --try`` deploys to a copy of the data first. The
          modules ``compose`` and ``project`` and the playbook ``deploy`` have the option
          ``trial``.'
        - Copies have a lower share of the CPU than applications, and are stopped before
          they fill the disk or the memory.
      release_summary: Updates can be tried on a copy first, and logs and events reach
        into the past. Run the playbook ``upgrade``.
      security_fixes:
        - With Docker before 25.0.5 and a resolver on the host's loopback address, a
          copy of ``restore --as`` or of a weekly trial could look up names outside.
    modules:
      - description: Show the log of an application.
        name: log_info
        namespace: ''
    release_date: '2027-01-10'
