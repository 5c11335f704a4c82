---
galaxy_info:
  role_name: uninstall
  namespace: ringfleet
  author: The ringfleet.core authors
  description: Removes ringfleet from all hosts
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
