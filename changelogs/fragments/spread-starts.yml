---
bugfixes:
  - Placement - a drain or failover no longer sends all idle applications to one host because its load is slightly lower.
