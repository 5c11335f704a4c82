---
galaxy_info:
  role_name: rotate
  namespace: ringfleet
  author: The ringfleet.core authors
  description: Changes the keys of a fleet
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions:
        - bookworm
  galaxy_tags:
    - docker
    - containers
    - cassandra
dependencies: []
