# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times, the label and the variable, as people write them."""

from __future__ import annotations

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import offsite_of
from ansible_collections.ringfleet.core.plugins.module_utils.engine.history_label import USUAL, policy_of, text_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, HistoryError, LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.host_zone import host_zone
from ansible_collections.ringfleet.core.plugins.module_utils.lib.moments import meaning_of, moment_of


def at(text):
    return round(datetime.fromisoformat(text + "+00:00").timestamp() * 1000)


# A Wednesday.
NOW = at("2026-12-30 10:15:30")
BERLIN = ZoneInfo("Europe/Berlin")


@pytest.mark.parametrize("texts, moment", [
    (["2 hours ago", "2h", "-2h", " 2 Hours  Ago ", "'120 min ago'", "1h60m ago"], "2026-12-30 08:15:30"),
    (["an hour ago"], "2026-12-30 09:15:30"),
    (["yesterday", "Tuesday", "last tuesday", "2026-12-29", "2026/12/29", "29.12.2026", "29.12.", "12/29/2026", "29/12/2026", "Dec 29", "29 December 2026",
      "December 29th, 2026"], "2026-12-29 23:59:59.999"),
    (["yesterday 14:00", "yesterday at 2pm", "14:00", "2:00 PM", "2026-12-29 14:00", "2026-12-29T14:00Z", "2026-12-29 15:00 +01:00", "2026-12-29 14:00 UTC",
      "2026-12-29T08:30-0530", "29.12.2026, 14:00", "2026-12-29\u00a014:00"], "2026-12-29 14:00:59.999"),
    (["9:30:05", "today 09:30:05", "2026-12-30T09:30:05.123Z"], "2026-12-30 09:30:05.999"),
    (["12am"], "2026-12-30 00:00:59.999"), (["wednesday"], "2026-12-23 23:59:59.999"), (["Dec 31"], "2025-12-31 23:59:59.999")])
def test_moments(texts, moment):
    assert {text: moment_of(text, NOW) for text in texts} == dict.fromkeys(texts, at(moment))


@pytest.mark.parametrize("text", ["soon", "03/04/2026", "29.12.26", "2026-13-01", "25:00", "13pm", "2 months ago", "12", "²h", "2026-12-29 14:00 CET",
                                  "9" * 5000,
                                  "14:00 +99:00", "99999-01-01", "local", "9:00 UTC local", "9:00 +01:00 local", "999999 days ago"])
def test_what_is_no_clear_moment_is_refused(text):
    with pytest.raises(HistoryError, match="such as"):
        moment_of(text, NOW)


@pytest.mark.parametrize("text, moment", [
    ("9:00 utc", "2026-12-30 09:00"), ("11:00 local", "2026-12-30 10:00"), ("12:00 Local Time", "2026-12-29 11:00"), ("11:00 UTC", "2026-12-29 11:00"),
    ("2026-07-01 12:00 local", "2026-07-01 10:00"), ("2026-10-25 local", "2026-10-25 22:59"), ("2026-10-25 01:59 local", "2026-10-24 23:59"),
    ("today UTC", "2026-12-30 23:59"), ("today 10:15Z", "2026-12-30 10:15")])
def test_a_time_names_its_zone(text, moment):
    assert moment_of(text, NOW, BERLIN) == at(f"{moment}:59.999")


@pytest.mark.parametrize("text", ["2026-12-30 11:10:00 UTC", "today 11:20 local", "2026-12-31 UTC", "2026-12-30 10:00 -01:00"])
def test_a_time_in_the_future_is_refused(text):
    with pytest.raises(HistoryError, match='in the future.*10:15:30 UTC.*11:15:30 CET'):
        moment_of(text, NOW, BERLIN)


@pytest.mark.parametrize("text", ["9:00", "11:10", "yesterday", "2026-12-24 18:30", "2026-12-30 11:10:00"])
def test_a_time_without_a_zone_is_refused_on_a_host_that_is_not_on_utc(text):
    with pytest.raises(HistoryError, match=f'"{text} local" or "{text} UTC"'):
        moment_of(text, NOW, BERLIN)


def test_a_zone_matters_only_where_it_changes_the_moment():
    london = ZoneInfo("Europe/London")
    assert (moment_of("9:00:00", NOW, london), moment_of("2 hours ago", NOW, BERLIN)) == (at("2026-12-30 09:00:00.999"), at("2026-12-30 08:15:30"))
    with pytest.raises(HistoryError, match="no time zone"):
        moment_of("2026-07-01 12:00", NOW, london)


@pytest.mark.parametrize("text", ["1M ago", "-1M", "1 M Ago", "1M ago Local"])
def test_a_capital_m_may_be_a_month(text):
    with pytest.raises(HistoryError, match="1min.*30d"):
        moment_of(text, NOW)


@pytest.mark.parametrize("day", ["2026-03-29", "2026-10-25"])
def test_a_local_time_that_was_skipped_or_repeated_is_refused(day):
    with pytest.raises(HistoryError, match=r"clocks were changed.*\+0200"):
        moment_of(f"{day} 02:30 local", NOW, BERLIN)


def test_a_time_is_shown_in_both_zones():
    assert [meaning_of(text, NOW, BERLIN) for text in ("9:00:00Z", "latest", "", "123d")] == [
        '"9:00:00Z" means up to 2026-12-30 09:00:00 UTC (2026-12-30 10:00:00 CET on this host).', "", "", ""]


@pytest.mark.parametrize("path, name", [("/usr/share/zoneinfo/Europe/Berlin", "CEST"), ("/dev/null", "UTC"), ("/missing", "UTC")])
def test_the_zone_of_the_host(path, name):
    assert datetime(2026, 7, 1, tzinfo=host_zone(path)).tzname() == name


@pytest.mark.parametrize("texts, policy", [
    (["", "true", '"On"'], USUAL), (["off", "False", "0", "0 daily"], {}),
    (["48 hourly, 12 monthly", "hourly=48 monthly=12", "48h, 12 months", "12 Monthly and 48 hourly", "--keep-hourly 48 --keep-monthly 12"],
     {"hourly": 48, "monthly": 12})])
def test_labels(texts, policy):
    assert [policy_of({"ringfleet.history": text}) for text in (*texts, text_of(policy))] == [policy] * (len(texts) + 1)


@pytest.mark.parametrize("text", ["24", "daily", "15m", "7 daily 3 daily", "-1 daily", "1.5 days", "1001 hourly"])
def test_invalid_labels(text):
    with pytest.raises(LabelError, match="such as"):
        policy_of({"ringfleet.history": text})


@pytest.mark.parametrize("variable", [{"repo": "s3:secret"}, {"repository": "secret"}, {"repository": "/a", "environment": ["A=secret"]},
                                      {"repository": "/a", "append_only": "secret"}])
def test_an_invalid_variable_is_refused_without_its_values(variable):
    with pytest.raises(ConfigError, match="ringfleet_offsite") as raised:
        offsite_of(variable)
    assert "secret" not in str(raised.value)
