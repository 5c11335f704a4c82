bugfixes:
  - A move or drain no longer stops an application for a host that lacks its log collector, or whose Docker has refused its options.
  - The forecast notices a lost log collector within two minutes, also on hosts without the image. A failover goes first to a host that has the collector.
  - A project whose Compose file was gone deleted the files of its folder on a host to which it returned. Balancing no longer moves such a project.
  - After ``down`` and a move of the folder, ``ringfleet compose up`` started a project without the data that another host had. It now refuses.
  - A project of which Compose had recreated only some services in a moved folder could not be deployed after a move.
