---
minor_changes:
  - The command ``ringfleet once`` runs a job from the crontab of all hosts on one of them. Failed, interrupted and overdue jobs are problems.
    ``ringfleet jobs`` lists, clears and forgets jobs.
  - The command ``ringfleet logs -f`` merges all services and replicas, and follows an application through deployments, moves and failovers.
