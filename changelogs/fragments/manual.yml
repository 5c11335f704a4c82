---
security_fixes:
  - >-
    The README and the example for AWX install the collection from your clone. They named a repository on GitHub and a collection on Galaxy that do not
    belong to this project. Remove both from your own scripts and ``requirements.yml``.
bugfixes:
  - The playbook ``recover`` accepts ``-e ringfleet_applications=shop,wiki``, also in one command with ``join``.
