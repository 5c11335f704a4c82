# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what "docker compose config" prints."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable
from subprocess import CompletedProcess
from typing import Any, AnyStr

from ..errors import ConfigError


def printed(run: Callable[[str], CompletedProcess[AnyStr]]) -> CompletedProcess[AnyStr]:
    """The result of "docker compose config". :param run: runs it with an option for the format."""
    done = run('--format=json')
    # Compose cannot print a build.ssh with a path as JSON.
    return run('--format=yaml') if done.returncode and 'MarshalJSON' in str(done.stderr) else done


def parsed(output: str | bytes) -> dict[str, Any]:
    """The project in its output. Compose 2.25.0 prints YAML for any format.

    :raises ConfigError: without the output, which has secrets.
    """
    found = None
    with contextlib.suppress(RecursionError):
        try:
            found = json.loads(output)
        except ValueError:
            found = _from_yaml(output)
    if not isinstance(found, dict):
        raise ConfigError('"docker compose config" prints no project that can be read',
                          'Remove deeply nested keys, or upgrade Compose.')
    return found


def _from_yaml(output: str | bytes) -> object:
    # Few projects need it, and its import would slow down every command.
    import yaml

    class Loader(yaml.SafeLoader):
        """Compose prints dates, "=" and "<<" without quotes, and means texts."""

    for tag in ('timestamp', 'value', 'merge'):
        Loader.add_constructor('tag:yaml.org,2002:' + tag, Loader.construct_yaml_str)
    try:
        return yaml.load(output, Loader)
    except yaml.YAMLError:
        return None
