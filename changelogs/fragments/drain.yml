minor_changes:
  - Hosts compare their restore points after the moves of a drain or failover, so that applications start sooner.
