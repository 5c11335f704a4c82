---
minor_changes:
  - Moves and scaling need fewer requests to the ring, and the command ``ringfleet`` starts faster.
bugfixes:
  - Replicas - an update no longer deletes or overwrites files that only one host has, including its ``.env``. An unused file does not stop it.
  - Replicas - an update puts the files inside the original container aside, or logs why it cannot.
  - Replicas - an edited configuration file has to work in one replica before it reaches the others.
  - Replicas - a new version is no longer removed as surplus while it starts. One that cannot be copied is reported until the next deployment.
  - Replicas - an update no longer takes the only remaining replica. It waits for another one, or refuses if no host can take one.
  - Compose - ``ringfleet compose exec`` and ``run`` lock the replica that they use.
  - Compose - a database in the mounted folder of a replica is no longer sent or overwritten like configuration.
  - Moves - a host keeps its own ``.env`` when an application returns to it.
  - Failover - a host with a leftover copy of the application puts its data aside instead of declining.
