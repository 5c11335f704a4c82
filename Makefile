# Every task of a developer. Each target but "build" installs what it needs; root on a fresh Debian is enough.
ROOT := $(CURDIR)
export ANSIBLE_COLLECTIONS_PATH := $(ROOT)/.cache:$(ROOT)/.cache/vendor
export ANSIBLE_HOME := $(ROOT)/.cache/ansible
export PYTHONPATH := $(ROOT)/tests
export PATH := $(ROOT)/.cache/venv/bin:$(PATH)
export PYTHONDONTWRITEBYTECODE := 1
PY := $(ROOT)/.cache/venv/bin/python
HOSTS ?= 3
# Parts of "make test" to run, for example PARTS="lint units"; the usual ones if empty. "make parts" lists them.
PARTS ?=
# "make simulate" runs SEEDS seeds, starting with FIRST. TRACE=1 prints every step.
SEEDS ?= 1000
FIRST ?= 1
TRACE ?=
# Kinds of events in these seeds. ABOUT=data: databases, and what people do to them.
ABOUT ?=
# Benchmarks to run, for example BENCH="score move"; all if empty.
BENCH ?=
# Commit of a released version that the benchmarks on the lab measure instead, for example RELEASE=f63470f.
RELEASE ?=
# Faults that "make chaos" injects, for example FAULTS="killed cut"; all if empty.
FAULTS ?=

.DEFAULT_GOAL := help
.PHONY: help bootstrap test test-changed test-share test-all fast parts simulate lab demo picture molecule bench chaos endure mutants clean distclean fmt shell build constraints

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

bootstrap: ## create .cache/venv, install missing system packages and vendored collections
	@PYTHONPATH= $(ROOT)/tests/gates/bootstrap.sh

test: ## run the tests for every change and print a summary (PARTS="a b": only these; KEEP=1: leave the lab running)
	@PYTHONPATH= $(ROOT)/tests/gates/bootstrap.sh $(if $(PARTS),,lab)
	@$(PY) -m gates $(PARTS) $(if $(IN_CI),--in-ci)

test-changed: bootstrap ## run the slow parts that the changes since the last release touch
	@$(PY) -m gates --changed $(if $(SPENT),--spent $(SPENT))

test-share: bootstrap ## run one share of the slow parts (SHARE=1 to 14)
	@$(PY) -m gates --share $(SHARE)

test-all: bootstrap ## run make test and all shares (five to ten hours)
	@$(PY) -m gates --all

fast: bootstrap ## run the quick checks, the unit tests and a sample of the simulator
	@$(PY) -m gates --fast

parts: bootstrap ## list all parts of the tests
	@$(PY) -m gates --list

simulate: bootstrap ## run the simulator on all cores (SEEDS=10000 FIRST=1; SEEDS=1 FIRST=4711 TRACE=1: trace one seed)
	@$(PY) -m simulator --seeds $(SEEDS) --first $(FIRST) $(if $(TRACE),--trace) $(if $(BRIEF),--brief) --about $(ABOUT)

lab: bootstrap ## start the lab (HOSTS=3)
	@$(PY) -m lab up --hosts $(HOSTS)

demo: ## show ringfleet on this machine: a shop with a database moves, and survives the power failure of its host
	@PYTHONPATH= $(ROOT)/tests/gates/bootstrap.sh demo
	@$(PY) -m demo

picture: bootstrap ## make the pictures of the live page in docs/images from a simulated fleet (install fonts-inter first)
	@$(PY) -m page

molecule: bootstrap ## run all Molecule scenarios, from create to destroy
	@molecule test --all

bench: bootstrap ## run and print benchmarks (BENCH="score balance": only these, which need no lab)
	@$(PY) -m bench $(BENCH) $(if $(RELEASE),--release $(RELEASE))

chaos: bootstrap ## inject faults on real hosts and check the fleet after each one (FAULTS="killed cut": only these)
	@$(PY) -m chaos $(FAULTS)

endure: bootstrap ## disturb databases on real hosts for half an hour, and look for every row (MINUTES=30 SEED=1)
	@$(PY) -m endure --minutes $(or $(MINUTES),30) $(if $(SEED),--seed $(SEED))

mutants: bootstrap ## plant errors and show which of them the tests notice (SEED=1 COUNT=20)
	@$(PY) -m mutants $(if $(SEED),--seed $(SEED)) --count $(or $(COUNT),10)

clean: bootstrap ## remove the lab
	@$(PY) -m lab down

distclean: clean ## remove the lab and every cache
	rm -rf $(ROOT)/.cache $(ROOT)/dist

fmt: bootstrap ## format the Python files
	@black -q plugins tests molecule

# Without ANSIBLE_HOME, because .cache belongs to root after the tests.
build: ## build the collection's archive in dist/; needs only Ansible, and no root
	@env -u ANSIBLE_HOME ansible-galaxy collection build --force --output-path dist .

constraints: bootstrap ## update tests/constraints.txt from the current environment
	@{ sed -n '/^#/p' tests/constraints.txt; $(PY) -m pip freeze; } > .cache/constraints.txt && mv .cache/constraints.txt tests/constraints.txt

shell: bootstrap ## open a shell with this environment
	@$${SHELL:-/bin/sh}
