---
galaxy_info:
  role_name: fleet
  namespace: ringfleet
  author: The ringfleet.core authors
  description: Checks the variables of a fleet and finds its members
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
