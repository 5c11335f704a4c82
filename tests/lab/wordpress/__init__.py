# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the image `rflab-wordpress:1` with WordPress, Apache and MariaDB from Debian's packages, without any registry."""

from __future__ import annotations

import pathlib

from .. import image

NAME = "rflab-wordpress:1"
PACKAGES = ("apache2", "curl", "libapache2-mod-php", "mariadb-client-core", "mariadb-server-core", "php-mysql", "wordpress")
UNWANTED = ("usr/share/doc/*", "usr/share/locale/*", "usr/share/man/*")


def ensure() -> str:
    """Return the name of the image, and build what Docker does not have from this recipe."""
    return image.from_packages(NAME, pathlib.Path(__file__).parent, PACKAGES, UNWANTED)
