# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds single parts of a watcher for tests."""

from __future__ import annotations

import copy
import inspect
import itertools
import logging
import threading
from types import SimpleNamespace

from ansible_collections.ringfleet.core.plugins.module_utils.data.ledger import Ledger
from ansible_collections.ringfleet.core.plugins.module_utils.data.observer import Observer
from ansible_collections.ringfleet.core.plugins.module_utils.runner.starter import Starter
from ansible_collections.ringfleet.core.plugins.module_utils.runner.stops import Stops


def wired(kind, parts, /, *arguments, **given):
    """An instance of a class, whose other keyword-only arguments are the attributes of ``parts``."""
    names = [name for name, each in inspect.signature(kind).parameters.items() if each.kind is each.KEYWORD_ONLY]
    return kind(*arguments, **{name: getattr(parts, name) for name in names if name not in given}, **given)


def rewired(part, **others):
    """A copy of a part that uses others in place of its own, also in the parts to which it passes data."""
    made = copy.copy(part)
    for name, value in vars(part).items():
        if name.lstrip("_") in others:
            setattr(made, name, others[name.lstrip("_")])
        elif name in ("_received", "_projects", "_reuse"):
            setattr(made, name, rewired(value, **others))
    return made


def ledger_of(host, store, files, workloads, clock, row_of_host=lambda _host: None):
    """The Ledger of a host without a watcher. :param row_of_host: as Membership.of."""
    numbers = itertools.count(1)
    return Ledger(host, store, Observer(files, workloads.data, clock), SimpleNamespace(of=row_of_host),
                  lambda: f"{host}-{clock.wall()}-{next(numbers)}", threading.Lock)


def stops_of(files, clock, fenced=dict):
    """The Stops of a host without a watcher."""
    return Stops(files, clock, fenced, logging.getLogger("stops"))


def starter_of(host, store, engine, workloads, files, ledger, stops, gate=None):
    """Its Starter, which starts one container after the other."""
    return Starter(host, store, engine, workloads, files, ledger, gate, stops, lambda call, items: [call(each) for each in items])
