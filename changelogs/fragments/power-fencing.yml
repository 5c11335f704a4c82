---
major_changes:
  - Power fencing - with ``ringfleet_fence``, another host switches a lost one off, and its exclusive applications do not wait for its lease.
    The playbook ``check`` and ``ringfleet status`` test the agent.
    A host that is cut off stops these applications in time even if its agent reports a false success.
