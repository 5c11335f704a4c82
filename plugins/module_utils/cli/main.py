# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command ``ringfleet``: shows and controls the fleet through the watcher of this host.

Exit status: 0 all is well, 1 problems found and shown, 2 invalid request, 3 the watcher does not answer, 130 interrupted by Ctrl-C.
"""
from __future__ import annotations

import argparse
import contextlib
import io
import json
import os
import sys
import textwrap
import time

from ..errors import RingfleetError, WatcherUnavailable
from ..notation import duration_s, no_duration
from ..rpc.client import SOCKET, Client, deploying
from ..version import VERSION
from . import act, data, destroy, history, jobs, notify, operations, show, status
from .completion import SCRIPT, words
from .progress import ProgressDisplay

HEALTHY, UNHEALTHY, INVALID, NO_ANSWER, INTERRUPTED = 0, 1, 2, 3, 130
_WATCH_S = 2.0
_CLEAR = '\033[H\033[2J'
_COMPOSE = 'compose'
# The commands that wait for an operation, and those that pass on the output of other programs.
_OPERATING = ('backup', 'restore', 'rollback', 'move', 'drill', 'scale', 'drain', 'operations')
_PASSING_ON = (_COMPOSE, 'once')


def seconds(text):
    """Converts a duration such as 90, 90s, 10m or 1h30m to seconds.

    :raises argparse.ArgumentTypeError: for any other text.
    """
    found_s = int(text) if text.strip().isdecimal() and len(text) < 10 else duration_s(text)
    if not found_s:
        raise argparse.ArgumentTypeError(no_duration(text))
    return found_s


def number(text):
    """A number of lines. 0 would mean the default."""
    return max(1, int(text))


def compose(client, arguments):
    """Run any command of Docker Compose on the host where the project of this folder runs."""
    # Its imports would make the start of all other commands take 60 % longer.
    from . import compose as command
    return command.compose(deploying(client), arguments)


def _option(*names, **settings):
    return names, settings


_NAME = _option('name', metavar='APPLICATION')
_COPY = _option('copy', metavar='COPY', help='its id, as "ringfleet data" shows it')
_FROM_WHEN = _option('--since', default='', metavar='WHEN', help='a time such as 2h, 1d or "yesterday 14:00 UTC"')
_YES = _option('--yes', action='store_true', help='do not ask')
_DRY_RUN = _option('--dry-run', action='store_true', help='only show what would happen')
# {command: (its function, its options)}
COMMANDS = {
    'status': (status.status, [
        _option('--accept', action='append', default=[], metavar='GLOB',
                help='applications that may stay down while their host is down, such as those pinned to it; may be repeated'),
        _option('--wait', type=seconds, default=0, metavar='TIME', help='wait this long for the end of all problems')]),
    'ps': (show.ps, [_option('-a', '--all', action='store_true', help='show applications that were removed, too')]),
    'hosts': (show.hosts, []),
    'top': (show.top, []),
    'why': (show.why, [_NAME]),
    'logs': (show.logs, [_NAME, _option('services', nargs='*', metavar='SERVICE', help='default: all'), _FROM_WHEN,
                         _option('--until', default='', metavar='WHEN', help='only up to this time'),
                         _option('-n', '--lines', '--tail', type=number, default=0, help='number of last lines; default: 100, or 10000 with --since'),
                         _option('-f', '--follow', action='store_true', help='go on and print new lines, also after a deployment, move or failover')]),
    'once': (jobs.once, [
        _option('job', metavar='JOB', help='a name that is the same on all hosts'),
        _option('--window', type=seconds, default=30, metavar='TIME', help='skip it for this long after the start of a run; default: 30s'),
        _option('--every', type=seconds, default=0, metavar='TIME', help='how often it is expected; a job that is overdue is a problem'),
        _option('--lease', type=seconds, default=120, metavar='TIME',
                help='how long a run blocks the next after its host is down; without the fleet, it is stopped after 3/4 of that; default: 2m'),
        _option('-v', '--verbose', action='store_true', help='say why this host skips it')]),
    'jobs': (jobs.jobs, [
        _option('job', nargs='?', default='', metavar='JOB'),
        _option('--clear', action='store_true', help='confirm that its last run has ended, and end the problem about that run'),
        _option('--forget', action='store_true', help='remove a job that is no longer scheduled'),
        _option('--force', action='store_true', help='clear or forget it even if it still runs')]),
    'events': (show.events, [_option('name', nargs='?', default='', metavar='APPLICATION'), _FROM_WHEN,
                             _option('-f', '--follow', action='store_true', help='go on and print new events')]),
    'plan': (show.plan, [_option('hosts', nargs='*', metavar='HOST')]),
    'moves': (show.moves, [_option('-a', '--all', action='store_true', help='show moves that have ended, too')]),
    'operations': (operations.operations, [
        _option('operation', nargs='?', default='', metavar='OPERATION', help='its id, or the application or host that it works on'),
        _option('-a', '--all', action='store_true', help='show operations that have ended, too'),
        _option('--wait', action='store_true', help='wait for the end of the operation'),
        _option('--cancel', action='store_true', help='end the operation, if that is safe')]),
    'ports': (show.ports, []),
    'copies': (show.copies, []),
    'history': (history.history, [_option('name', nargs='?', default='', metavar='APPLICATION')]),
    'backup': (history.backup, [_NAME]),
    'restore': (history.restore, [
        _NAME, _YES, _DRY_RUN,
        _option('--to', nargs='+', default=[], metavar='WHEN', help='a point, "latest", "copy", or a time such as "2 hours ago" or "14:00 UTC"'),
        _option('--exact', action='store_true', help='replay the streamed log of its PostgreSQL up to that second'),
        _option('--as', dest='copy', default='', metavar='NAME', help='start it on this host beside the application, cut off from everything'),
        _option('--for', dest='for_s', type=seconds, default=0, metavar='TIME', help='with --as: remove the copy after this time, such as 2d'),
        _option('--open', dest='way_in', default='', metavar='SERVICE:PORT', help='with --as: let a port of this host\'s loopback address lead there'),
        _option('--from', dest='source', default='', metavar='FOLDER', help='with --as: deploy the Compose project of this folder to the copy'),
        _option('--image', dest='images', action='append', default=[], metavar='SERVICE=IMAGE', help='with --as: another image; may be repeated'),
        _option('--env', dest='variables', action='append', default=[], metavar='SERVICE:NAME=VALUE', help='with --as: another variable; may be repeated'),
        _option('--only', action='append', default=[], metavar='SERVICE', help='take back only its data, and keep the version; may be repeated'),
        _option('--force', action='store_true', help='with --only: also data that is shared, or from before the present version'),
        _option('--into', default='', metavar='FOLDER', help='only write its files into a new folder of this host'),
        _option('--try', dest='is_trial', action='store_true', help='start it cut off, wait until it is healthy, and remove it')]),
    'rollback': (history.rollback, [
        _NAME, _YES, _DRY_RUN, _option('--with-data', action='store_true', help='also go back to the data before the deployment'),
        _option('--to', nargs='+', default=[], metavar='VERSION', help='a point, a commit, an image or a time; default: the last healthy version')]),
    'password': (history.password, [_option('--offsite', action='store_true', help='that of the repository outside the fleet'),
                                    _option('--fleet', action='store_true', help='print the tag that the snapshots of this fleet have instead')]),
    'notify': (notify.notify, [_option('--test', action='store_true', help='send a message to each URL from every host')]),
    'data': (data.data, []),
    'delete-data': (data.delete_data, [_COPY, _YES]),
    'accept-data': (data.accept_data, [_NAME, _YES]),
    'compose': (compose, []),
    'send-files': (act.send_files, [_NAME, _DRY_RUN]),
    'page': (show.page, [_option('--html', action='store_true', help='print the page itself, to save it as a file')]),
    'move': (act.move, [_NAME, _option('host', nargs='?', default='', metavar='HOST'), _DRY_RUN,
                        _option('--undo', action='store_true', help='run the version again that the present one has replaced, on its host and with the data')]),
    'drill': (act.drill, [_option('hosts', nargs='*', metavar='HOST', help='default: all'),
                          _option('--port', type=int, default=0, help='the port that its application publishes; default: a free one')]),
    'scale': (act.scale, [_NAME, _option('replicas', metavar='NUMBER', help='"all" for one on every host'), _DRY_RUN]),
    'drain': (act.drain, [_option('host', metavar='HOST'), _DRY_RUN,
                          _option('--partial', action='store_true', help='move only what the other hosts have room for')]),
    'resume': (act.resume, [_option('host', nargs='?', default='', metavar='HOST')]),
    'undrain': (act.undrain, [_option('host', metavar='HOST')]),
    'unpause': (act.unpause, []),
    'pause': (act.pause, [_option('reason', metavar='REASON')]),
    'lock': (act.lock, [_NAME, _option('reason', metavar='REASON'),
                        _option('--for', dest='seconds', type=seconds, default=3600, metavar='TIME', help='duration, such as 10m or 2h; default: 1h')]),
    'unlock': (act.unlock, [_NAME, _option('--force', action='store_true', help='also if somebody else has locked it')]),
    'release': (act.release, [_NAME]),
    'destroy': (destroy.destroy, [
        _NAME, _DRY_RUN, _option('--confirm', default='', metavar='APPLICATION', help='its name again; do not ask'),
        _option('--outside', action='store_true', help='also delete its restore points outside the fleet')]),
    'use-copy': (act.use_copy, [_NAME]),
    'start': (data.start, [_NAME, _YES, _option('--without-ring', action='store_true', required=True, help='nobody can tell whether it runs elsewhere')]),
    'take-back': (act.take_back, [_COPY]),
    'away': (act.away, [_option('--for', dest='seconds', type=seconds, metavar='TIME',
                                help="duration, such as 10m or 2h; default: the watcher's setting maintenance_s")]),
    'back': (act.back, [_option('host', nargs='?', default='', metavar='HOST')]),
    'join': (act.join, []),
}
# {former name: command}
ALIASES = {'containers': 'ps', 'log': 'events'}
# {title in the help: its commands}
GROUPS = {
    'See what is going on': ('status', 'ps', 'hosts', 'why', 'logs', 'top', 'ports', 'events', 'operations', 'moves', 'page'),
    'Deploy and place applications': ('compose', 'rollback', 'send-files', 'scale', 'move', 'lock', 'unlock', 'release', 'destroy'),
    'Back up and restore': ('backup', 'history', 'restore', 'copies', 'password'),
    'Run scheduled jobs': ('once', 'jobs'),
    'Maintain hosts': ('drain', 'undrain', 'away', 'back', 'pause', 'unpause', 'resume', 'join'),
    'Prepare for a failure': ('plan', 'drill', 'notify'),
    'Sort out data after a failure': ('data', 'use-copy', 'accept-data', 'take-back', 'delete-data', 'start'),
}


def _overview():
    """The commands by task, for the help."""
    lines = ['Show and control the fleet through the watcher of this host.']
    for title, names in GROUPS.items():
        lines += ['', title + ':']
        lines += [textwrap.fill(' '.join(COMMANDS[name][0].__doc__.split()), 79, initial_indent='  %-13s' % name, subsequent_indent=' ' * 15)
                  for name in names]
    return '\n'.join(lines)


def _parser(first=''):
    """:param first: the first argument. If it is a command, the others are left out for a faster start."""
    parser = argparse.ArgumentParser(prog='ringfleet', description=None if first in COMMANDS else _overview(),
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog='For completion in bash, add this line to ~/.bashrc:\n  source <(ringfleet --completion)')
    parser.add_argument('--version', action='version', version=VERSION)
    common = argparse.ArgumentParser(add_help=False)
    # Both before and after the command. SUPPRESS keeps the second place from resetting the first one.
    for target, default in ((parser, {'output': 'text', 'watch': False, 'socket': SOCKET}), (common, {})):
        target.add_argument('-o', '--output', type=str.lower, choices=['text', 'wide', 'json'], default=default.get('output', argparse.SUPPRESS),
                            help='wide shows all columns and figures, json the answer of the watcher')
        target.add_argument('--json', dest='output', action='store_const', const='json', default=default.get('output', argparse.SUPPRESS),
                            help='the same as -o json')
        target.add_argument('--watch', action='store_true', default=default.get('watch', argparse.SUPPRESS), help='show it again every 2 s')
        target.add_argument('--socket', default=default.get('socket', argparse.SUPPRESS), help=argparse.SUPPRESS)
    commands = parser.add_subparsers(dest='command', required=True, metavar='COMMAND', help='"ringfleet COMMAND --help" shows its options')
    for name, (call, options) in COMMANDS.items():
        if first in COMMANDS and name != first:
            continue
        former = [old for old, new in ALIASES.items() if new == name]
        one = commands.add_parser(name, aliases=former, description=call.__doc__, parents=[common])
        for names, settings in options:
            one.add_argument(*names, **settings)
    return parser


def _text(answer, shown, output):
    """What is printed."""
    if output == 'json':
        return json.dumps(answer, indent=2)
    return shown if isinstance(shown, str) else shown.text(output == 'wide')


def _waiting(arguments):
    """The context in which a command shows signs of life. Scripts may read both streams of a command that only prints JSON."""
    is_quiet = arguments.output == 'json' or arguments.command in _PASSING_ON or getattr(arguments, 'follow', False)
    if arguments.command in _OPERATING or not is_quiet:
        return arguments.progress.waiting('the end of all problems' if arguments.command == 'status' and arguments.wait else 'the hosts')
    return contextlib.nullcontext()


def main(argv=None, out=sys.stdout, err=sys.stderr):
    """Entry point. Returns the exit status."""
    argv = sys.argv[1:] if argv is None else argv
    # Python has no stream for a standard error that is closed.
    err = err or io.StringIO()
    if argv[:1] in (['--completion'], ['--words']):
        out.write('%s\n' % (SCRIPT if argv[0] == '--completion' else ' '.join(words(Client(), argv[1:], COMMANDS, ALIASES))))
        return HEALTHY
    if argv == ['--deliver']:
        # Only the module "project" calls it.
        from .delivery import main as delivery
        return delivery.main()
    # All that follows is for Docker Compose.
    end = argv.index(_COMPOSE) + 1 if _COMPOSE in argv and not {*COMMANDS, *ALIASES}.intersection(argv[:argv.index(_COMPOSE)]) else len(argv)
    own, passed = argv[:end], argv[end:]
    if '--' in own and next((each for each in own if each in COMMANDS), '') == 'once':
        own, passed = argv[:argv.index('--')], argv[argv.index('--') + 1:]
    parser = _parser(*argv[:1])
    arguments, rest = parser.parse_known_args(own)
    # Before Python 3.12, argparse finds no service after an option.
    if rest and (arguments.command != 'logs' or any(each.startswith('-') for each in rest)):
        parser.error('unrecognized arguments: %s' % ' '.join(rest))
    arguments.services = getattr(arguments, 'services', []) + rest
    arguments.words, arguments.out = passed, out
    arguments.progress = ProgressDisplay(err)
    arguments.say = arguments.progress.say
    arguments.show = arguments.say if arguments.output == 'json' else lambda text: arguments.say(text, out)
    client = Client(arguments.socket)
    try:
        while True:
            with _waiting(arguments):
                answer, shown, well = COMMANDS[ALIASES.get(arguments.command, arguments.command)][0](client, arguments)
            out.write('%s%s\n' % (_CLEAR * arguments.watch, _text(answer, shown, arguments.output)))
            out.flush()
            if not arguments.watch:
                return HEALTHY if well else UNHEALTHY
            time.sleep(_WATCH_S)
    except KeyboardInterrupt:
        # Ctrl-C is the usual end of a command that only shows something again and again. "ringfleet drain h2 && ..." must not go on.
        return HEALTHY if arguments.watch or getattr(arguments, 'follow', False) else INTERRUPTED
    except BrokenPipeError:
        # As after "| head". Python would complain about the rest of the buffer at its exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), out.fileno())
        return HEALTHY if arguments.command == 'logs' else UNHEALTHY
    except WatcherUnavailable as exc:
        err.write('%s\n' % exc)
        return NO_ANSWER
    except RingfleetError as exc:
        err.write('%s\n' % exc)
        return INVALID


if __name__ == '__main__':
    raise SystemExit(main())
