# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells other hosts which restore points this one knows."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ...rpc.registry import method
from ...settings import Settings
from .access import Access
from .auditor import Auditor
from .catalogue import LIST, Listing, Trial
from .keeper import Keeper
from .offsite import OffsiteCopier
from .repository import Repository


class Shelf:
    """Reads only memory. :param trials: returns the last Trial of each application here."""

    def __init__(self, *, access: Access, auditor: Auditor, keeper: Keeper,
                 offsite: OffsiteCopier, settings: Settings,
                 trials: Callable[[], Mapping[str, Trial]]) -> None:
        self._access = access
        self._auditor = auditor
        self._keeper = keeper
        self._offsite = offsite
        self._settings = settings
        self._trials = trials

    @method(LIST)
    def list(self, name: str) -> dict[str, object]:
        """The Listing for an application, or for all with '', as a dictionary."""
        keeper, offsite = self._keeper, self._offsite
        if not self._settings.docker_url or not self._settings.history_percent:
            return vars(Listing())
        is_unread = self._access.offsite is not None and offsite.age_s() < 0
        problem = keeper.problem() or (
            'it cannot read the repository outside the fleet: %s' % offsite.failure
            if is_unread and offsite.failure else '')
        is_busy = is_unread or keeper.is_storing(name) or not keeper.repository.is_listed
        return vars(Listing(
            *_content(keeper.repository, name), *_content(offsite.repository, name),
            offsite_age_s=offsite.age_s(), problem=problem, keeps_none=keeper.keeps_none,
            room=keeper.room, coming=tuple(sorted(keeper.coming())), failure=keeper.failure(name),
            image_sizes={**offsite.repository.image_sizes(), **keeper.repository.image_sizes()},
            has_offsite=self._access.offsite is not None, unlisted=offsite.repository.unlisted,
            damaged=self._auditor.damaged(), offsite_doubt=(
                'is damaged' if self._auditor.is_damaged() else
                'cannot be read' if offsite.failure else ''),
            trials={each: trial.to_dict() for each, trial in self._trials().items()
                    if name in ('', each)},
            is_pending=not problem and is_busy))


def _content(repository: Repository,
             name: str) -> tuple[tuple[dict[str, object], ...], tuple[str, ...]]:
    return tuple(map(vars, repository.points(name))), tuple(sorted(repository.images()))
