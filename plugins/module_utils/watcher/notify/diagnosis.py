# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the cause of a failed try in send.py. Apprise itself reports only that it has failed."""

from __future__ import annotations

import logging
import smtplib
import socket
import ssl
import sys
from collections.abc import Callable
from traceback import walk_tb

from .result import Fate, SendResult

# These may depend on the content of a message.
_REFUSALS = (400, 403, 406, 413, 414, 415, 422, 431, 451, 500)
_LOGIN = 'Check the login or token in the URL'
_REMEDIES = {401: _LOGIN, 403: _LOGIN, 404: 'Check the path in the URL',
             407: 'Check the login of the proxy', 413: 'Raise the limit of size there',
             429: 'Raise the rate limit there'}
# X509_V_ERR_* of OpenSSL.
_WRONG_TIME, _WRONG_NAME, _UNKNOWN_AUTHORITY = (9, 10), (62, 64), (2, 18, 19, 20, 21)
# Python 3.13 refuses an authority without these extensions.
_LAX_AUTHORITY = (86, 89, 92)
# These functions wait for the answer to a message.
_WAITING = {('http.client', 'getresponse'), ('smtplib', 'data')}


class SendLog(logging.Handler):
    """What happened in one try. ``status``: of the last HTTP answer.

    :param hide: removes secrets from the text of another program.
    """

    def __init__(self, hide: Callable[[str], str]) -> None:
        super().__init__()
        self._hide = hide
        self._warnings: list[logging.LogRecord] = []
        self.error: BaseException | None = None
        self.status = 0
        self.has_used_proxy = False

    def emit(self, record: logging.LogRecord) -> None:
        """Apprise logs while it handles an exception, and then drops the exception."""
        if isinstance(error := sys.exc_info()[1], OSError) and self.status < 400:
            self.error = error
        if record.levelno >= logging.WARNING:
            self._warnings.append(record)

    def failure(self) -> SendResult:
        """The result of a try that has failed."""
        if self.error is not None:
            return self._of_error(self.error)
        if self.status >= 400:
            return SendResult(
                Fate.REFUSED if self.status in _REFUSALS else Fate.UNREACHABLE,
                'it answers with status %d. %s' % (
                    self.status, _REMEDIES.get(self.status, 'See the log of the service')))
        for each in self._warnings:
            # Apprise warns there only if the server has accepted other recipients.
            if (each.module, each.funcName) == ('smtp', 'sendmail'):
                return SendResult(Fate.PARTLY_SENT, 'the mail server refuses some recipients. '
                                                    'Check to, cc and bcc in the URL')
        return SendResult(Fate.REFUSED, self._hide(self._warnings[0].getMessage())
                          if self._warnings else 'Apprise could not send it')

    def _of_error(self, error: BaseException) -> SendResult:
        while cause := error.__cause__ or error.__context__:
            if isinstance(error, (ssl.SSLError, smtplib.SMTPResponseException, socket.timeout)):
                break
            error = cause
        if isinstance(error, socket.timeout) and _has_waited(self.error):
            return SendResult(Fate.UNCONFIRMED, 'it has not answered in time, but may have got '
                                                'the message. Check the load of the service')
        is_refused = isinstance(error, smtplib.SMTPDataError) or not isinstance(error, OSError)
        return SendResult(Fate.REFUSED if is_refused else Fate.UNREACHABLE, self._reason(error))

    def _reason(self, error: BaseException) -> str:
        if isinstance(error, ssl.SSLCertVerificationError):
            return 'its certificate is not trusted (%s). %s' % (
                self._hide(error.verify_message), _certificate_remedy(error.verify_code))
        if isinstance(error, ssl.SSLError):
            return 'TLS has failed (%s). Check that this port offers TLS' % error.reason
        if isinstance(error, smtplib.SMTPException):
            return 'the mail server has not taken it: %s. Check login and addresses in the URL' % (
                self._hide(str(error)))
        if isinstance(error, socket.gaierror):
            return 'the host name cannot be resolved. Check the name, and DNS on this host'
        if isinstance(error, OSError):
            return 'the connection has failed (%s). Check address, port and firewall' % (
                self._hide(error.strerror or str(error)))
        return '%s: %s' % (type(error).__name__, self._hide(str(error)))


def _has_waited(error: BaseException | None) -> bool:
    """Whether the message was written. requests also calls a slow TLS handshake a ReadTimeout."""
    return error is not None and (_has_waited(error.__cause__ or error.__context__) or any(
        (frame.f_globals.get('__name__'), frame.f_code.co_name) in _WAITING
        for frame, _line in walk_tb(error.__traceback__)))


def _certificate_remedy(code: int) -> str:
    if code in _UNKNOWN_AUTHORITY:
        return ('Put its authority into /usr/local/share/ca-certificates on each host, '
                'and run update-ca-certificates')
    if code in _LAX_AUTHORITY:
        return ('Issue the certificate of its authority again, with keyUsage=keyCertSign, '
                'basicConstraints=critical,CA:true and subjectKeyIdentifier=hash')
    if code in _WRONG_NAME:
        return 'Use a name in the URL that the certificate has'
    if code in _WRONG_TIME:
        return 'Renew it, or set the clock of this host'
    return 'Give the service a new certificate'
