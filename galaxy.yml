---
namespace: ringfleet
name: core
version: 1.10.2
readme: README.md
authors:
  - the ringfleet.core authors (https://github.com/ringfleet)
description: >-
  Docker hosts that share load, move containers away from trouble and survive
  the loss of any host by themselves, over a Cassandra ring, with no master.
license:
  - GPL-3.0-or-later
tags:
  - application
  - cloud
  - docker
  - containers
  - cassandra
  - infrastructure
dependencies: {}
repository: https://github.com/ringfleet/ringfleet.core
documentation: https://github.com/ringfleet/ringfleet.core/blob/main/README.md
homepage: https://github.com/ringfleet/ringfleet.core
issues: https://github.com/ringfleet/ringfleet.core/issues
# What makes and checks the collection is not part of it.
build_ignore:
  - .cache
  - .ci
  - .config
  - .ansible-lint
  - .ansible
  - .gitignore
  - .hypothesis
  - .pytest_cache
  - .yamllint
  - Makefile
  - changelogs/.plugin-cache.yaml
  - dist
  # A project to copy from the repository: its wrappers name this collection's playbooks, which no importer can look up.
  - examples/awx
  - molecule
  - pyproject.toml
  # The quick start creates it beside the inventory, which may be in a clone.
  - ringfleet-secret
  - "*/ringfleet-secret"
  - tests
  - "*.tar.gz"
  - "*.pyc"
  - __pycache__
