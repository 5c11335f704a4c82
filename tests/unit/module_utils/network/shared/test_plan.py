# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A name on a shared network never leads to another application than before."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.endpoints import (
    Endpoint,
)
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.plan import (
    Book,
    ambassadors,
    conflicts,
    numbered,
)

TRAEFIK = {"traefik.enable": "true"}


def endpoint(application, *names, **options):
    known = {"managed": True, "running": True, "number": 1, **options}
    return Endpoint("proxy", f"{application}-1", application, names=(f"{application}-1", *names), **known)


def labelled(application, service):
    return endpoint(
        application, service, labels={**TRAEFIK, "com.docker.compose.service": service}
    )


def leading(books, host="h1", owners=None):
    """{application: (its host, the names that lead to it on a host)}."""
    owners = owners or {}
    found = ambassadors(host, books, owners.get)
    return {each.endpoint.application: (each.host, set(each.names)) for each in found}


def test_a_host_gets_ambassadors_for_the_containers_of_others():
    books = {
        "h1": Book(endpoints=(endpoint("traefik", managed=False),)),
        "h2": Book(endpoints=(endpoint("wiki", "docs"), endpoint("stranger", managed=False))),
    }
    assert leading(books) == {"wiki": ("h2", {"wiki-1", "docs"})}
    assert leading({**books, "h1": Book()}) == {}


def test_a_name_that_two_applications_have_leads_to_neither():
    books = {
        "h1": Book(endpoints=(endpoint("traefik"),)),
        "h2": Book(endpoints=(endpoint("wiki", "db"),)),
        "h3": Book(endpoints=(endpoint("shop", "db"),)),
    }
    assert leading(books) == {"wiki": ("h2", {"wiki-1"}), "shop": ("h3", {"shop-1"})}
    # But it led to the wiki before that moved away.
    guests = replace(books["h1"], guests={"proxy": ("wiki",)})
    assert leading({**books, "h1": guests})["wiki"] == ("h2", {"wiki-1", "db"})
    # A container of the host itself has its names alone.
    local = Book(endpoints=(endpoint("crm", "db"),), guests={"proxy": ("wiki",)})
    assert leading({**books, "h1": local})["wiki"] == ("h2", {"wiki-1"})


def test_an_application_still_reaches_the_unmanaged_database_on_its_old_host():
    books = {
        "h1": Book(endpoints=(endpoint("db", managed=False),)),
        "h2": Book(endpoints=(endpoint("wiki"),)),
    }
    assert leading(books, "h2") == {}
    books["h1"] = replace(books["h1"], guests={"proxy": ("wiki",)})
    assert leading(books, "h2") == {"db": ("h1", {"db-1"})}


def test_during_a_move_the_ambassador_leads_to_the_owner():
    books = {
        "h1": Book(endpoints=(endpoint("traefik"),)),
        "h2": Book(endpoints=(endpoint("wiki"),)),
        "h3": Book(endpoints=(endpoint("wiki"),)),
    }
    assert leading(books, owners={"wiki": "h3"})["wiki"][0] == "h3"
    assert leading(books, owners={"wiki": "h2"})["wiki"][0] == "h2"
    # A local copy that runs needs none, a stopped one does.
    for running in (True, False):
        local = Book(endpoints=(endpoint("traefik"), endpoint("wiki", running=running)))
        assert ("wiki" in leading({**books, "h1": local})) is not running


@pytest.mark.parametrize(
    ("moving", "there", "allowed"),
    [
        (endpoint("wiki", "db"), endpoint("shop", "db"), False),
        (labelled("wiki", "web"), labelled("shop", "web"), True),
        (labelled("wiki", "web"), endpoint("shop", "web"), False),
        (endpoint("wiki", "web"), labelled("shop", "web"), False),
        (endpoint("wiki"), endpoint("shop", "web"), True),
    ],
)
def test_an_application_does_not_move_where_its_names_are_taken(moving, there, allowed):
    books = {"h1": Book(endpoints=(moving,)), "h2": Book(endpoints=(there,))}
    assert (conflicts("wiki", "h1", "h2", books) == []) is allowed


def test_an_application_does_not_move_where_it_would_reach_another_database():
    books = {
        "h1": Book(endpoints=(endpoint("wiki"), endpoint("data", "postgres"))),
        "h2": Book(endpoints=(endpoint("crm", "postgres"),)),
    }
    (reason,) = conflicts("wiki", "h1", "h2", books)
    assert reason == "name postgres on network proxy belongs to container crm-1 there"
    assert conflicts("wiki", "h1", "h3", books) == []


def test_a_fixed_address_is_like_a_name():
    dns = endpoint("dns", fixed="10.9.0.53")
    books = {
        "h1": Book(endpoints=(endpoint("traefik"),)),
        "h2": Book(endpoints=(dns,)),
        "h3": Book(endpoints=(endpoint("nas", fixed="10.9.0.53"),)),
    }
    assert [each.fixed for each in ambassadors("h1", books, {}.get)] == ["", ""]
    (reason,) = conflicts("dns", "h2", "h3", books)
    assert reason == "address 10.9.0.53 on network proxy belongs to container nas-1 there"
    # On each host, other containers of the network may have other addresses.
    books["h2"] = Book(endpoints=(endpoint("wiki"), dns))
    assert conflicts("wiki", "h2", "h3", books) == []
    del books["h3"]
    assert [each.fixed for each in ambassadors("h1", books, {}.get)] == ["", "10.9.0.53"]


def test_an_address_is_used_again_as_late_as_possible():
    first, second, third = (endpoint(name, number=0) for name in ("a", "b", "c"))
    made, last = numbered([first, second], Book(), 3)
    assert ([each.number for each in made], last) == ([1, 2], 2)
    book = Book(endpoints=tuple(made), last=last)
    made, last = numbered([second, third], book, 3)
    assert ([each.number for each in made], last) == ([2, 3], 3)
    made, last = numbered([second, third, first], Book(endpoints=tuple(made), last=last), 3)
    assert ([each.number for each in made], last) == ([2, 3, 1], 1)
    # None is left.
    made, _last = numbered([second, third, first, endpoint("d")], Book(endpoints=tuple(made), last=last), 3)
    assert [each.number for each in made] == [2, 3, 1, 0]
