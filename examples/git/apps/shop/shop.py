# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the orders and the uploads."""

import os

import psycopg
from flask import Flask

app = Flask(__name__)


@app.get("/")
def index() -> dict[str, list[str]]:
    """The start page."""
    with psycopg.connect() as db:
        orders = [row[0] for row in db.execute("SELECT item FROM orders ORDER BY id")]
    return {"orders": orders, "uploads": sorted(os.listdir("/uploads"))}
