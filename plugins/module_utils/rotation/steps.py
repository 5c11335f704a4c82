# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the playbook rotate. Each can be repeated. See docs/contributing/secrets.md."""

from __future__ import annotations

import fcntl
from base64 import b64decode, b64encode
from dataclasses import replace
from pathlib import Path

from ..cluster.rotation import COPY, DONE, RETIRE, STEPS, SWITCH, TRUST, Rotation
from ..data.history import lineage
from ..data.history.access import offsite_of, tag_of
from ..data.history.restic import Location, Restic
from ..errors import RotationRefused
from ..ringadmin import access, auth
from ..ringadmin.access import Answer
from ..ringadmin.config import Config
from ..ringadmin.session import ADMIN, UnknownUser, Unreachable, connect
from ..settings import load_secrets
from ..store.encryption import seal, unseal
from . import host, inventory, repositories, ring
from .exposed import exposed
from .request import Request

_OFFSITE = 'offsite'
_LOCK = '/run/lock/ringfleet-rotation'


def check(request: Request) -> Answer:
    """Refuse a wrong inventory. Changes nothing. ``steps``: those that remain.

    ``source``: the id of the repository outside from which this host would copy, or ''.
    """
    login, last, wanted = _planned(request)
    due = {*STEPS[STEPS.index(wanted.step):-1], *_due_again(request, wanted)}
    source = _places(request, wanted)[0] if request.docker_url and COPY in due else None
    if last != wanted:
        _check_beginning(request, login, last, source)
    return {'has_begun': last == wanted, 'has_ended': due <= {COPY} and wanted.step == DONE,
            'steps': sorted(due, key=STEPS.index),
            'source': Restic().identity(source) if source else '',
            'keeps_authority': inventory.keeps_authority(wanted)}


def _check_beginning(request: Request, login: Config, last: Rotation,
                     source: Location | None) -> None:
    host.check_authority(request)
    with connect(login, ADMIN, login.admin_password) as session:
        if strangers := ring.strangers(session):
            raise RotationRefused('The ring node %s belongs to no member' % strangers[0],
                                  'Finish its join or exit with the former inventory first.')
    if source and request.former_offsite and last.lineage and not lineage.find(
            Restic(), source, request.former.lineage, login.ring):
        raise RotationRefused('ringfleet_former_offsite is not the place of generation %d'
                              % last.generation, 'Remove or correct that variable.')
    if request.docker_url and (new := host.outside(request, request.keys.seal, request.offsite)):
        repositories.check_unused(
            Restic(), new, tag_of(inventory.former_keys(request, last)[0], login.ring))


def begin(request: Request) -> Answer:
    """Create the new repository outside, record the rotation, and change the admin's password."""
    login, last, wanted = _planned(request)
    if new := host.outside(request, request.keys.seal, request.offsite):
        repositories.create(Restic(), new)
    with connect(login, ADMIN, login.admin_password) as session:
        changed = ring.change(session, lambda now: wanted if now == last else now)
        # Another run may have been first, with another secret.
        inventory.former_keys(request, ring.read(session))
    return {'changed': auth.change_admin(login, request.keys.admin) or changed}


def turn(request: Request) -> Answer:
    """``is_due``: whether this host must take ``step`` now. ``rotation``: for the role member."""
    with connect(request.config, ADMIN, request.keys.admin) as session:
        # The last host that lacked the step before may have left.
        ring.change(session, lambda last: last.advanced(ring.members(session)))
        last = ring.read(session)
    is_due = last.is_due(request.step, request.config.host)
    return {'is_due': is_due or request.step in _due_again(request, last), 'rotation': {
        'step': request.step, 'lineage': last.lineage, 'authority': last.former_authority}}


def finish(request: Request) -> Answer:
    """Record that this host has taken ``step``."""
    if request.step == SWITCH:
        host.check_certificate(request)
    if request.step in (TRUST, RETIRE):
        # A watcher that restarts while another host changes its key would close their path.
        host.wait_for_tunnel_key(request)
    if request.step == RETIRE:
        host.end_former_connections()
    with connect(request.config, ADMIN, request.keys.admin) as session:
        if request.step in (TRUST, SWITCH) and ring.read(session).step != request.step:
            raise RotationRefused('Another run of the playbook has overtaken this one',
                                  'Run it once more when the other has ended.')
        if request.step == RETIRE and not ring.read(session).is_due(RETIRE, request.config.host):
            # This host had got the former key again, and may have written with it.
            reseal(request)
        return {'changed': ring.change(session, lambda last: last.after(
            request.step, request.config.host).advanced(ring.members(session)))}


def reseal(request: Request) -> Answer:
    """Drop the former roles of the watchers, and seal all rows with the new key."""
    with connect(request.config, ADMIN, request.keys.admin) as session:
        access.drop_former(request.config, session, request.generation)
        ring.reseal(session, inventory.former_keys(request, ring.read(session))[-1],
                    request.keys.seal)
    return {'changed': True}


def copy(request: Request) -> Answer:
    """Copy the points outside to their new place. The former one is only read."""
    if offsite_of(load_secrets(request.secret_file).offsite) != request.offsite:
        raise RotationRefused('The hosts have another ringfleet_offsite than the inventory',
                              'Run the playbook ringfleet.core.join, and then this again.')
    last, restic = _planned(request)[1], Restic()
    source, new = _places(request, last)
    fleet = tag_of(inventory.former_keys(request, last)[0], request.config.ring)
    if new is not None and not lineage.find(restic, new, request.keys.lineage, request.config.ring):
        lineage.store(restic, new, fleet, last.lineage)
    if source is None or new is None:
        return {'abandoned': ['all'] if last.former_offsite or request.former_offsite else []}
    with open(_LOCK, 'w', encoding='ascii') as lock:
        # The command of an interrupted playbook goes on.
        fcntl.flock(lock, fcntl.LOCK_EX)
        sent, abandoned = repositories.copy(restic, source, new, fleet, request.abandon)
    place = repositories.name_of(source.repository)
    with connect(request.config, ADMIN, request.keys.admin) as session:
        changed = ring.change(session, lambda now: now if abandoned else now.with_copy(place))
    return {'changed': changed or sent > 0, 'abandoned': abandoned}


def report(request: Request) -> Answer:
    """What only a person can change. ``applications``: {name: as exposed()}. ``roles``: foreign."""
    with connect(request.config, ADMIN, request.keys.admin) as session:
        if (last := ring.read(session)).step != DONE:
            raise RotationRefused('The rotation has stopped at the step %s' % last.step,
                                  'Run this again, with all members.')
        specs = ring.specs(session, request.keys.seal)
        return {'applications': {name: found for name, spec in specs if (found := exposed(spec))},
                'roles': access.foreign_roles(session),
                'keeps_authority': inventory.keeps_authority(last),
                'copied': last.copied, 'uncopied': last.uncopied}


def _due_again(request: Request, rotation: Rotation) -> list[str]:
    """The steps that have ended, but left something undone."""
    found = []
    if rotation.step in (RETIRE, COPY, DONE) and host.has_former_keys(request):
        found.append(RETIRE)
    if rotation.step == DONE and request.former_offsite:
        found.append(COPY)
    return found


def _planned(request: Request) -> tuple[Config, Rotation, Rotation]:
    """(what lets the administrator in now, the last rotation, the wanted one)."""
    secrets = load_secrets(request.secret_file)
    inventory.check_against_host(request, secrets.generation, secrets.seal_key)
    login = auth.with_valid_admin(replace(request.config, former_password=request.former.admin))
    try:
        with connect(login, ADMIN, login.admin_password) as session:
            last = ring.read(session)
    except UnknownUser as exc:
        raise inventory.refusal_of_the_ring(request, secrets.seal_key) from exc
    except Unreachable as exc:
        raise Unreachable('%s. Start ringfleet-node there, or remove the host with the playbook '
                          'ringfleet.core.exit' % exc) from exc
    keys = inventory.former_keys(request, last)
    if last.generation == request.generation:
        return login, last, last
    offsite = seal(request.keys.lineage, _OFFSITE, '', secrets.offsite) if secrets.offsite else b''
    present = offsite_of(secrets.offsite)
    owed = (*last.uncopied, repositories.name_of(present.repository)) if present else last.uncopied
    return login, last, Rotation(
        request.generation, TRUST, (), lineage.sealed(request.keys.lineage, login.ring, keys),
        request.authority, Path(login.ca_file).read_text('utf-8'), b64encode(offsite).decode(),
        uncopied=owed)


def _places(request: Request, rotation: Rotation) -> tuple[Location | None, Location | None]:
    """(the repository outside from which to copy, the new one), both checked."""
    recorded = None
    if rotation.former_offsite:
        recorded = offsite_of(unseal(request.keys.lineage, _OFFSITE, '',
                                     b64decode(rotation.former_offsite)))
    offsite = request.former_offsite or recorded
    keys = inventory.former_keys(request, rotation)
    former = host.outside(request, keys[-1], offsite)
    if rotation.step == DONE:
        # A missed copy may be several rotations ago.
        places = (host.outside(request, each, offsite) for each in reversed(keys))
        former = next((each for each in places if each and Restic().key_of(each)), former)
    new = host.outside(request, request.keys.seal, request.offsite)
    repositories.check_apart(host.outside(request, keys[-1], recorded), new)
    return repositories.source_of(Restic(), former, new, request.abandon), new
