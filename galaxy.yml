---
namespace: ringfleet
name: core
version: 2.4.0
readme: README.md
authors:
  - the ringfleet.core authors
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
# Galaxy's checks require a URL. The collection has no public repository, and nobody can register a name below .invalid.
repository: https://ringfleet.invalid/
# What makes and checks the collection is not part of it.
build_ignore:
  - .cache
  - .ci
  - .config
  - .ansible
  - .gitignore
  - .hypothesis
  - .pytest_cache
  - .python-version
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
