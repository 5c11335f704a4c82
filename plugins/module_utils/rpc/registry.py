# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of API methods. Features register their methods under a name; requests are checked and dispatched here.

Requests from the socket and from other hosts take the same path, so both are checked by the same rules.
"""
from __future__ import annotations

import inspect
from dataclasses import dataclass, replace

from ..errors import NotPermitted, ProtocolError, RingfleetError
from . import envelope


_TYPES = {each.__name__: each for each in (str, int, float, bool, list, dict)}


def method(name):
    """Mark a function of a class as the API method ``name``. Annotations give the types of parameters; those with a default are optional."""
    def mark(function):
        function.method_name = name
        return function
    return mark


def query(name):
    """The same for a method that changes nothing and shows no secret, so that members of the group ``reader_group`` may call it too."""
    def mark(function):
        function.is_query = True
        return method(name)(function)
    return mark


def _refuse(**_params):
    raise NotPermitted('Only root may do this', 'Run it as root, for example with sudo. For "ringfleet compose" and jobs, the setting deploy_group is enough.')


@dataclass(frozen=True)
class Method:
    """A method: its function, the types of its parameters by name, and the names of the optional ones. ``is_query``: whether it only reads."""
    call: object
    params: dict
    optional: frozenset
    is_query: bool = False


class Registry:
    """Methods by name. Filled at start and only read after that.

    :param admit: is called with the name of each method that a request from outside names, unless it only reads. It may raise.
    """

    def __init__(self, admit=lambda name: None):
        self._admit = admit
        self._methods = {}

    def add(self, name, call, params=None, optional=()):
        """Register ``call`` as ``name``. ``params`` maps the name of each parameter to its type."""
        self._methods[name] = Method(call, dict(params or {}), frozenset(optional), getattr(call, 'is_query', False))

    def queries(self, and_also=()):
        """A Registry that refuses all methods but those that only read, and those whose names begin with one of ``and_also``."""
        found = Registry(self._admit)
        found._methods = {name: each if each.is_query or name.startswith(tuple(and_also)) else replace(each, call=_refuse)
                          for name, each in self._methods.items()}
        return found

    def register(self, api):
        """Register all marked methods of an object."""
        for attribute in dir(type(api)):
            name = getattr(getattr(type(api), attribute), 'method_name', None)
            if name is not None:
                parameters = list(inspect.signature(getattr(type(api), attribute)).parameters.values())[1:]
                self.add(name, getattr(api, attribute), {each.name: _TYPES[each.annotation] for each in parameters},
                         [each.name for each in parameters if each.default is not each.empty])

    def names(self):
        """All names, sorted."""
        return sorted(self._methods)

    def call(self, name, /, **params):
        """Check the parameters and call the method.

        :raises ProtocolError: if the method is unknown, or a parameter is unknown, missing or of the wrong type.
        """
        method = self._methods.get(name)
        if method is None:
            raise ProtocolError('No method %r' % name, 'Known methods: %s.' % ', '.join(self.names()),
                                envelope.METHOD_NOT_FOUND)
        wrong = ['%s is unknown' % key for key in sorted(set(params) - set(method.params))]
        for key, kind in method.params.items():
            if key not in params:
                if key not in method.optional:
                    wrong.append('%s is missing' % key)
            elif not isinstance(params[key], kind) or (isinstance(params[key], bool) and kind is not bool):
                wrong.append('%s must be %s' % (key, kind.__name__))
        if wrong:
            raise ProtocolError('Wrong parameters for %s: %s' % (name, '; '.join(wrong)),
                                'Known parameters: %s.' % (', '.join(sorted(method.params)) or 'none'),
                                envelope.INVALID_PARAMS)
        return method.call(**params)

    def answer(self, text, on_bug):
        """The text of the answer to the text of a request. Never raises.

        :param on_bug: called with each unexpected exception. The answer mentions only an internal error.
        """
        ident = envelope.ident_of(text)
        try:
            ident, name, params = envelope.parse_request(text)
            if name in self._methods and not self._methods[name].is_query:
                self._admit(name)
            return envelope.result(ident, self.call(name, **params))
        except RingfleetError as exc:
            return envelope.failure(ident, exc)
        except Exception as exc:  # pylint: disable=broad-except
            # A bug in one method must not stop the watcher from answering others.
            on_bug(exc)
            return envelope.failure(ident, ProtocolError('Internal error: %s' % type(exc).__name__,
                                                         'Run "journalctl -u ringfleet-watcher" on its host for details.', envelope.INTERNAL_ERROR))
