# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the image `rflab-databases:1` with PostgreSQL, MariaDB, Redis and SQLite from Debian's packages, without any registry. See tests/projects."""

from __future__ import annotations

import pathlib

from .. import image

NAME = "rflab-databases:1"
PACKAGES = ("busybox-static", "mariadb-client-core", "mariadb-server-core", "postgresql-15", "redis-server", "sqlite3")
# Documentation, translations, and the compiler that PostgreSQL uses for long queries: half of the size.
UNWANTED = ("usr/share/doc/*", "usr/share/locale/*", "usr/share/man/*", "usr/lib/*/libLLVM*", "usr/lib/*/libz3*", "var/lib/postgresql/15/main/*")


def ensure() -> str:
    """Return the name of the image, and build what Docker does not have from this recipe."""
    return image.from_packages(NAME, pathlib.Path(__file__).parent, PACKAGES, UNWANTED)
