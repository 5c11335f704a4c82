# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``python -m simulator [--first N] [--seeds N] [--trace]``: runs seeds on all cores. The last line counts the failures."""
from __future__ import annotations

import argparse
import multiprocessing
import os
import sys
from functools import partial

from simulator.seeded.run import simulate

# Lines of the trace that are printed for a seed that fails.
LAST_LINES = 25
# Seeds between two lines of progress.
PROGRESS = 500


def main(argv=None):
    """Returns 0 if no seed failed, otherwise 1."""
    parser = argparse.ArgumentParser(prog='simulator', description=__doc__)
    parser.add_argument('--first', type=int, default=1)
    parser.add_argument('--seeds', type=int, default=100)
    parser.add_argument('--trace', action='store_true', help='print the whole trace of each seed')
    parser.add_argument('--brief', action='store_true', help='print only one line for a seed that fails')
    parser.add_argument('--jobs', type=int, default=os.cpu_count())
    parser.add_argument('--about', nargs='*', default=(), help='kinds of events; with "data", all applications have data')
    options = parser.parse_args(argv)
    failed, sums = 0, {}
    seeds = range(options.first, options.first + options.seeds)
    for done, outcome in enumerate(outcomes(seeds, options.trace, options.jobs, options.about), 1):
        for name, count in outcome.counts:
            sums[name] = sums.get(name, 0) + count
        sums['virtual seconds'] = sums.get('virtual seconds', 0) + int(outcome.seconds)
        if options.trace:
            print('\n'.join(outcome.lines))
        if outcome.problem:
            failed += 1
            if not (options.trace or options.brief):
                print('\n'.join(simulate(outcome.seed, verbose=True, about=options.about).lines[-LAST_LINES:]))
            print('seed %d failed: %s' % (outcome.seed, outcome.problem), flush=True)
        if done % PROGRESS == 0 and done < len(seeds):
            print('up to seed %d: %d failed' % (outcome.seed, failed), flush=True)
    print(', '.join('%d %s' % (count, name) for name, count in sorted(sums.items())))
    print('%d seeds, %d failed' % (options.seeds, failed))
    return 1 if failed else 0


def outcomes(seeds, verbose=False, jobs=1, about=()):
    """Yields the Outcome of each seed, in order."""
    if jobs <= 1 or len(seeds) <= 1:
        yield from (simulate(seed, verbose, about) for seed in seeds)
        return
    with multiprocessing.get_context('spawn').Pool(jobs) as pool:
        yield from pool.imap(partial(simulate, verbose=verbose, about=about), seeds, 4)


if __name__ == '__main__':
    sys.exit(main())
