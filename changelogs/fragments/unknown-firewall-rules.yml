---
security_fixes:
  - firewalls - a rule that the fleet does not understand counts as protection, and stops no inspection. Other hosts passed a port on that was protected
    by marks, verdict maps, concatenations or queues. Sets are compared by their elements, and a dormant table protects nothing.
