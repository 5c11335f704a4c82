# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The message format: JSON-RPC 2.0 with an additional member ``ringfleet``, the version of the protocol.

A message is one line of JSON. The watcher's socket and the table ``moves``, through which hosts send each other requests, both use it.
"""
from __future__ import annotations

import itertools
import json
import math
import re

from ..errors import ProtocolError, from_data

VERSION = 1
# Enough for the largest answers: a sealed spec has at most 1 MiB, and a report on 50 hosts with 100 workloads each is well below the limit.
MAX_BYTES = 16 << 20
# Of a request. A value takes many times its bytes in memory, and code that follows the nesting needs the stack.
MAX_VALUES, MAX_DEPTH = 500_000, 64
_TOKEN = re.compile(r'"[^"]*"|[\[\]{},]')

PARSE_ERROR = -32700
INVALID_REQUEST = -32600
METHOD_NOT_FOUND = -32601
INVALID_PARAMS = -32602
INTERNAL_ERROR = -32603
UNKNOWN_VERSION = -32001
REFUSED = -32000


def request(method, params=None, ident=1):
    """The text of a request."""
    return json.dumps({'jsonrpc': '2.0', 'ringfleet': VERSION, 'id': ident, 'method': method, 'params': params or {}})


def result(ident, value):
    """The text of a successful answer. Converts the rows of model.py in it to plain objects."""
    return json.dumps({'jsonrpc': '2.0', 'ringfleet': VERSION, 'id': ident, 'result': value},
                      default=lambda row: row.to_dict())


def failure(ident, error):
    """The text of an answer with a RingfleetError."""
    code = getattr(error, 'code', REFUSED)
    return json.dumps({'jsonrpc': '2.0', 'ringfleet': VERSION, 'id': ident,
                       'error': {'code': code, 'message': str(error), 'data': error.to_data()}})


def _past(limit):
    return ProtocolError('The request is past a limit', 'It may have %s.' % limit, PARSE_ERROR)


def _integer(text):
    if len(text) > 21 or abs(int(text)) >> 64:
        raise _past('numbers of 64 bits')
    return int(text)


def _finite(text):
    if not math.isfinite(float(text)):
        raise _past('only finite numbers')
    return float(text)


def _bounded(text):
    """As json.loads. :raises ProtocolError: the text is past a limit."""
    depth = values = 0
    # Without escapes, each quote begins or ends a string. Valid JSON has at most four tokens for each value.
    for token in itertools.islice(_TOKEN.finditer(text.replace('\\\\', '').replace('\\"', '')), 4 * MAX_VALUES + 4):
        first = token.string[token.start()]
        depth, values = depth + (first in '[{') - (first in ']}'), values + (first in '[{,')
        if depth > MAX_DEPTH or values > MAX_VALUES:
            raise _past('%d values on %d levels' % (MAX_VALUES, MAX_DEPTH))
    return json.loads(text, parse_int=_integer, parse_float=_finite, parse_constant=_finite)


def _object(text, loads=json.loads):
    try:
        data = loads(text)
    except (ValueError, UnicodeDecodeError, RecursionError) as exc:
        raise ProtocolError('The message is not valid JSON: %s' % exc, 'Send one JSON object on one line.', PARSE_ERROR) from exc
    if not isinstance(data, dict) or data.get('jsonrpc') != '2.0':
        raise ProtocolError('The message is not a JSON-RPC 2.0 object', 'Add "jsonrpc": "2.0".', INVALID_REQUEST)
    if data.get('ringfleet', VERSION) != VERSION:
        raise ProtocolError('Version %r of the protocol is not supported' % (data.get('ringfleet'),),
                            'This side uses version %d. Install the same release on both.' % VERSION, UNKNOWN_VERSION)
    return data


def ident_of(text):
    """The id of a message that may be malformed; None if there is none to repeat in the answer."""
    try:
        ident = _bounded(text).get('id')
    except (ValueError, AttributeError, ProtocolError):
        return None
    return ident if isinstance(ident, (str, int)) else None


def parse_request(text):
    """(id, method, params) of a request.

    :raises ProtocolError: with the JSON-RPC code of the problem.
    """
    data = _object(text, _bounded)
    method, params = data.get('method'), data.get('params', {})
    if not isinstance(method, str) or not method:
        raise ProtocolError('The request has no method', 'Add the name of one as "method".', INVALID_REQUEST)
    if not isinstance(params, dict):
        raise ProtocolError('The parameters of %s are not an object' % method, 'Pass them by name.', INVALID_PARAMS)
    return data.get('id'), method, params


def parse_answer(text):
    """The result in an answer.

    :raises RingfleetError: the error in the answer, as the class that the other side raised.
    """
    data = _object(text)
    if 'error' in data:
        error = data['error'] if isinstance(data['error'], dict) else {}
        detail = error.get('data')
        if isinstance(detail, dict) and detail.get('kind') == 'ProtocolError':
            raise ProtocolError(detail.get('message', ''), detail.get('remedy', ''), error.get('code', INVALID_REQUEST))
        raise from_data(detail, error.get('message', 'The other side returned an error without a message'))
    if 'result' not in data:
        raise ProtocolError('The answer has neither a result nor an error', '', INVALID_REQUEST)
    return data['result']
