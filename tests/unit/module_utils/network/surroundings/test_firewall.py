# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real rules in this machine's kernel: what the fleet reads from them, and whether a stranger's packets agree."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.ruleset import HELD
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.dependencies import FIREWALL, Dependency
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall import iptables, nftables
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.protection import Path, fingerprint, protects_alike
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.host import Facts, Host
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.survey import bypassed
from lab.namespaces import Network

HOST, STRANGER, CONTAINER = "10.213.98.1", "10.213.98.9", "172.17.0.2"
PUBLISHED, ON_THE_HOST = Path("15432/tcp", 5432, CONTAINER, "docker0"), Path("9100/tcp")
LISTEN = "import socket, sys, time; server = socket.create_server(('', int(sys.argv[1])), backlog=999); print('ready'); time.sleep(3600)"
DOCKER = f"""nft flush ruleset
iptables -t nat -A PREROUTING -p tcp --dport 15432 -j DNAT --to {CONTAINER}:5432
iptables -P FORWARD DROP; iptables -N DOCKER; iptables -N DOCKER-USER; iptables -A FORWARD -j DOCKER-USER
iptables -A FORWARD -i docker0 -j ACCEPT; iptables -A FORWARD -o docker0 -j DOCKER
iptables -A DOCKER -d {CONTAINER} ! -i docker0 -o docker0 -p tcp --dport 5432 -j ACCEPT; iptables -A DOCKER ! -i docker0 -o docker0 -j DROP
iptables -t raw -A PREROUTING -d {CONTAINER} ! -i docker0 -j DROP
"""
USER = "iptables -A DOCKER-USER"
ONLY_OFFICE = f"{USER} -i eth0 ! -s 192.0.2.0/24 -j DROP"


def nft(rules, hook="forward", more="", priority=-1, policy="accept"):
    return f"nft -f - <<'END'\ntable inet mine {{\n{more}\nchain first {{\ntype filter hook {hook} priority {priority}; policy {policy};\n{rules}\n}}\n}}\nEND"


@pytest.fixture(scope="module")
def network():
    with Network("rflab-firewall", {"host": (f"{HOST}/24",), "stranger": (f"{STRANGER}/24",)}) as made:
        made.attach("host", "docker0", ("172.17.0.1/16",), "db", (f"{CONTAINER}/16",))
        made.start("db", LISTEN, "5432")
        made.start("host", LISTEN, "9100")
        yield made


def fingerprint_of(network, rules, path=PUBLISHED, members=()):
    network.on("host", "sh", "-ec", DOCKER + rules)
    with network.inside("host"):
        host = Host()
        return fingerprint(host.firewall(), path, host.facts().interfaces, members)


def connects(network, path, timeout_s):
    with network.inside("stranger"), socket.socket() as conn:
        conn.settimeout(timeout_s)
        return conn.connect_ex((HOST, int(path.port.partition("/")[0]))) == 0


@pytest.mark.parametrize(("rules", "path", "is_protected"), [
    ("", PUBLISHED, False),
    (ONLY_OFFICE, PUBLISHED, True),
    (f"{USER} -i eth+ -p tcp -m conntrack --ctorigdstport 15432 --ctdir ORIGINAL -j DROP", PUBLISHED, True),
    (f"{USER} -p tcp -m multiport --dports 80,5000:6000 -m comment --comment 'no -j ACCEPT' -j REJECT", PUBLISHED, True),
    (f"{USER} -p tcp --dport 15432 -j DROP", PUBLISHED, False),
    (f"{USER} -p udp -j DROP; {USER} -i eth1 -j DROP; {USER} -j LOG; {USER} -m conntrack --ctstate INVALID -j DROP", PUBLISHED, False),
    (f"{USER} -p tcp ! --syn -m state --state NEW -j DROP; {USER} -p tcp --tcp-flags ALL NONE -j DROP", PUBLISHED, False),
    (f"{USER} -m state --state ESTABLISHED -j RETURN; {USER} -s 192.0.2.7 -j RETURN; {USER} -j DROP", PUBLISHED, True),
    (f"{USER} -p tcp --dport 5432 -j RETURN; {USER} -i eth0 -j DROP", PUBLISHED, False),
    (f"{USER} -s 192.168.0.0/16 -j RETURN; {USER} -p tcp --syn -d 172.16.0.0/12 -j DROP", PUBLISHED, True),
    (f"{USER} -d {CONTAINER} -j DROP", PUBLISHED, True),
    ("iptables -I DOCKER -i eth0 ! -s 192.0.2.1 -j DROP", PUBLISHED, True),
    ("iptables -t raw -A PREROUTING -p tcp --dport 15432 ! -s 192.0.2.1 -j DROP", PUBLISHED, True),
    ("iptables -A FORWARD -j REJECT; iptables -P INPUT DROP", PUBLISHED, False),
    ("iptables -P INPUT DROP", ON_THE_HOST, True),
    ("iptables -P INPUT DROP; iptables -A INPUT -p tcp --dport 9100 -j ACCEPT", ON_THE_HOST, False),
    (f"{USER} -s 192.0.2.66 -j DROP", PUBLISHED, False),
    (f"iptables -N DOCKER-MINE; iptables -A DOCKER-MINE -i eth0 -j DROP; {USER} -j DOCKER-MINE", PUBLISHED, True),
    (f"iptables -t mangle -A PREROUTING -p tcp --dport 15432 -j MARK --set-mark 1; {USER} -m mark --mark 1 -j DROP", PUBLISHED, True),
    (f"{USER} -p tcp -m state --state NEW -m tcpmss ! --mss 536:65535 -j DROP", PUBLISHED, False),
    (nft("tcp dport 5432 drop").replace("mine", "filter").replace("first", "FORWARD"), PUBLISHED, True),
    (f"iptables -N f2b-db; iptables -A f2b-db -s 192.0.2.66 -j REJECT; {USER} -p tcp --dport 5432 -j f2b-db", PUBLISHED, False),
    (nft("meta l4proto tcp ct original proto-dst 15432 ip saddr != 192.0.2.0/24 drop"), PUBLISHED, True),
    (nft('iifname "eth*" tcp dport @closed ip saddr != @office drop', more=(
        "set closed { type inet_service; elements = { 5432 }; }\nset office { type ipv4_addr; elements = { 192.0.2.1 }; }")), PUBLISHED, True),
    (nft("ip saddr @banned drop; ip6 saddr != ::1 drop; udp dport 5432 drop", more="set banned { type ipv4_addr; }"), PUBLISHED, False),
    (nft("ct state vmap { established : accept, new : goto other }", more="chain other { tcp dport > 1024 reject; }"), PUBLISHED, True),
    (nft("ct state established,related accept; ct status dnat accept; reject"), PUBLISHED, False),
    (nft("ct state established accept; ip saddr 192.0.2.1 accept", policy="drop"), PUBLISHED, True),
    (nft("tcp dport 15432 drop", "prerouting", priority=-150), PUBLISHED, True),
    (nft("tcp dport 15432 drop", "prerouting", priority=0), PUBLISHED, False),
    (nft("tcp flags & (fin | syn | rst | ack) != syn ct state new drop; tcp flags syn limit rate over 1000/second drop"), PUBLISHED, False),
    (nft("tcp dport { 22, 80-90 } accept", "input", policy="drop"), ON_THE_HOST, True),
])
def test_a_port_is_protected_if_a_stranger_cannot_connect(network, rules, path, is_protected):
    assert bool(fingerprint_of(network, rules, path)) == is_protected
    assert connects(network, path, 0.2 if is_protected else 60) != is_protected


def test_a_ban_that_names_the_port_protects_it(network):
    assert fingerprint_of(network, f"{USER} -s 192.0.2.0/24 -p tcp --dport 5432 -j DROP")


@pytest.mark.parametrize(("rules", "is_same"), [
    (f"iptables -N mine; iptables -A mine -s 192.0.2.0/24 -j RETURN; iptables -A mine -j REJECT; {USER} -i eth0 -j mine", True),
    (nft("iif eth0 ip saddr != 192.0.2.0/24 drop"), True),
    (f"{USER} -s 198.51.100.66 -j DROP; {ONLY_OFFICE}", True),
    (f"{USER} -s 10.213.98.2 -j RETURN; {ONLY_OFFICE}", True),
    (f"{USER} -s 10.213.98.3 -j RETURN; {ONLY_OFFICE}", False),
    (ONLY_OFFICE.replace("/24", "/23"), False),
    (f"{USER} -i eth0 -j DROP", False),
])
def test_two_hosts_protect_a_port_alike_if_they_admit_the_same_clients(network, rules, is_same):
    assert (fingerprint_of(network, rules, members=["10.213.98.2"]) == fingerprint_of(network, ONLY_OFFICE)) == is_same


def test_a_container_on_the_network_of_its_host_may_use_any_port(network):
    rules = ("", "iptables -A INPUT -p tcp --dport 22 -j ACCEPT", "iptables -A INPUT -p tcp --dport 9100 ! -s 192.0.2.1 -j DROP")
    assert [bool(fingerprint_of(network, each, Path("0/tcp"))) for each in rules] == [False, False, True]


def test_a_host_must_not_have_a_further_kind_of_open_interface(network):
    network.on("host", "sh", "-ec", DOCKER + ONLY_OFFICE)
    with network.inside("host"):
        firewall = Host().firewall()
    one, vpn = (fingerprint(firewall, PUBLISHED, {"eth0": [HOST], **more}) for more in ({}, {"tailscale0": ["100.64.0.1"]}))
    assert [protects_alike(*each) for each in ((one, vpn), (vpn, one), ("", vpn))] == [True, False, False]


def test_long_lists_of_clients_are_compared(network):
    def allowing(count):
        return nft("ip saddr != { %s } drop" % ", ".join(f"192.{number // 250}.{number % 250}.7" for number in range(count)))

    assert len({fingerprint_of(network, allowing(count)) for count in (3000, 3000, 3001)} - {""}) == 2


def test_a_rule_for_one_container_does_not_count_for_a_new_one(network):
    assert not fingerprint_of(network, f"{USER} -d {CONTAINER} -j DROP", Path("15432/tcp", 5432, CONTAINER, "docker0", is_exact=False))


PAIRS = "set no { type inet_proto . inet_service; elements = { tcp . 5432, udp . 80 }; }"
OFFICE = "set office { type ipv4_addr; elements = { 192.0.2.1 }; }"
INLINE = nft("tcp dport 5432 jump { ip saddr 192.0.2.1 accept; counter drop; }")
WEB = Path("8080/tcp", 80, CONTAINER, "docker0")


@pytest.mark.parametrize("rules", [
    INLINE,
    nft("meta l4proto . th dport @no drop", more=PAIRS),
    nft("meta l4proto . th dport vmap @m", more="map m { type inet_proto . inet_service : verdict; elements = { tcp . 5432 : drop }; }"),
    nft("meta l4proto . th dport { tcp . 80, udp . 5432 } accept", policy="drop"),
    nft("tcp dport 5432 ip saddr vmap @m", more="map m { type ipv4_addr : verdict; counter; elements = { 192.0.2.1 : accept, * : drop }; }"),
    nft("tcp dport 5432 ip saddr vmap @m", more="map m { type ipv4_addr : verdict; flags interval; elements = { 10.0.0.0/8 : drop }; }"),
    nft("tcp dport 5432 meta mark set 7; meta mark 7 drop"),
    nft("tcp dport 80 ct mark set 7 accept; ct mark 0 drop"),
    nft("tcp dport 5432 ip daddr @office drop", more=OFFICE.replace("192.0.2.1", CONTAINER)),
    nft("tcp dport 5432 tcp flags & ack == 0 drop"),
    nft("tcp dport 5432 ip ttl > 1 drop"),
    nft("fib saddr type local accept; tcp dport 5432 drop"),
    nft("ip dscp != 0 accept; tcp sport != 1024-65535 accept; tcp dport 5432 drop"),
    nft("tcp dport 5432 drop", "postrouting"),
    nft("tcp dport 15432 drop", "prerouting", priority=-110).replace("type filter", "type nat"),
    "iptables -t mangle -A FORWARD -j ACCEPT; nft insert rule ip mangle FORWARD tcp dport { 1, 5432 } ct state new drop",
    "iptables -t mangle -A PREROUTING -p tcp --dport 15432 -j MARK --set-mark 4/4; " + nft("meta mark & 4 != 0 drop"),
    f"iptables -t nat -I PREROUTING -p tcp --dport 15432 -j MARK --set-mark 4/4; {USER} -i eth0 -m mark --mark 4/4 -j DROP",
    f"{USER} -p tcp --dport 5432 --sport 1024: -j DROP",
    f"{USER} -p tcp --dport 5432 -m ttl ! --ttl-eq 64 -j DROP",
    f"{USER} -p tcp --dport 5432 -m ttl --ttl-eq 63 -j DROP",
    f"{USER} -p tcp --dport 5432 -m length --length 0:100 -j DROP",
    f"{USER} -p tcp --dport 5432 -m length ! --length 777 -j DROP",
    f"{USER} -p tcp --dport 5432 -m tcpmss ! --mss 1234 -j DROP",
    nft("tcp dport 5432 tcp option maxseg size > 1300 drop"),
    nft("tcp dport 5432 ip length 60 drop"),
    nft("tcp dport 5432 ip ttl 63 drop"),
    f"{USER} -p tcp --dport 5432 -j NFQUEUE --queue-num 9",
    f"{USER} -p tcp --dport 5432 -d 172.0.0.2/255.0.0.255 -j DROP",
    f"{USER} -p tcp --dport 5432 -m comment --comment \"$(printf 'B\\374ro')\" -j DROP",
])
def test_an_unusual_rule_protects_its_port_and_no_other(network, rules):
    assert not fingerprint_of(network, rules, WEB)
    before = fingerprint_of(network, rules)
    assert before and not connects(network, PUBLISHED, 0.2)
    with network.inside("host"):
        # Its counters have changed.
        assert fingerprint(Host().firewall(), PUBLISHED, {"eth0": [HOST]}) == before


@pytest.mark.parametrize("rules", [
    INLINE,
    nft("ip saddr != @office drop", more=OFFICE),
    nft("ip saddr != @office drop", more=OFFICE.replace("{ 192", "{ %s, 192" % ", ".join(f"10.{n // 250}.{n % 250}.7" for n in range(2000)))),
    nft("tcp dport 5432 jump { ip saddr @office accept; drop; }", more=OFFICE),
    nft("tcp dport 5432 jump { jump other; drop; }", more="chain other { ip saddr 192.0.2.1 accept; }"),
    nft("ip saddr != 192.0.2.1 meta mark set 7; meta mark 7 drop"),
], ids=range(6))
def test_what_a_rule_refers_to_is_compared(network, rules):
    one, same, other = (fingerprint_of(network, each) for each in (rules, rules, rules.replace("192.0.2.1", "192.0.2.2")))
    assert one == same != other


def test_the_elements_of_an_ipset_are_compared():
    text = "*filter\n:INPUT ACCEPT [0:0]\n-A INPUT -m set ! --match-set office src -j DROP\n"
    listings = (f"create office hash:net family inet initval 0x{seed}\nadd office 192.0.2.{last}\n" for seed, last in ((1, 1), (2, 1), (1, 2)))
    one, same, other = (fingerprint(iptables.parse(text, dict.fromkeys(iptables.needed_sets(text), each)), ON_THE_HOST, {"eth0": [HOST]})
                        for each in listings)
    assert one == same != other


def test_a_dormant_table_protects_nothing(network):
    assert not fingerprint_of(network, nft("drop", more="flags dormant;"))
    assert connects(network, PUBLISHED, 60)


def test_a_listing_that_cannot_be_parsed_protects_all_ports():
    for firewall in (iptables.parse("*filter\n:INPUT\n"), nftables.parse([], "table inet mine {"), nftables.parse([{"rule": {}}])):
        assert fingerprint(firewall, WEB, {"eth0": [HOST]})


TS_FORWARD = """iptables -N ts-forward; iptables -I FORWARD -j ts-forward; iptables -A ts-forward -i tailscale0 -j MARK --set-xmark 0x40000/0xff0000
iptables -A ts-forward -m mark --mark 0x40000/0xff0000 -j ACCEPT; iptables -A ts-forward -s 100.64.0.0/10 -o tailscale0 -j DROP
iptables -A INPUT -s 100.64.0.0/10 ! -i tailscale0 -j DROP"""


@pytest.mark.parametrize("rules", [
    "iptables -t mangle -A PREROUTING -m mark --mark 8/8 -m comment --comment ringfleet -j NFQUEUE --queue-num 9",
    TS_FORWARD,
    """iptables -P INPUT DROP; iptables -N ufw-not-local; iptables -A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
    iptables -A ufw-not-local -j DROP; iptables -A INPUT -p icmp --icmp-type 8 -j ACCEPT; iptables -A INPUT -p udp --sport 67 --dport 68 -j ACCEPT
    iptables -A INPUT -j ufw-not-local; iptables -A INPUT -p tcp --dport 9100 -m recent --set
    iptables -A INPUT -p tcp --dport 9100 -m recent --update --seconds 30 --hitcount 6 -j REJECT; iptables -A INPUT -p tcp --dport 9100 -j ACCEPT""",
    nft("meta nfproto ipv6 fib saddr . mark . iif oif missing drop; ct state invalid drop; ct status dnat accept; reject with icmpx admin-prohibited"),
    nft("tcp dport { 5432, 9100 } ip saddr @office reject", more=OFFICE).replace("mine", "f2b-table"),
    nft("fib saddr . iif oif missing drop; ip frag-off & 0x1fff != 0 drop; meta pkttype broadcast drop; tcp flags & (fin | syn) == fin | syn drop;"
        "tcp option maxseg size 1-535 drop; tcp option maxseg size < 536 drop; ip ttl 1 drop; ip length 20 drop;"
        "tcp flags syn tcp option maxseg size set 1300", "prerouting"),
], ids=["ringfleet", "Tailscale", "ufw", "firewalld", "fail2ban", "odd packets"])
def test_ordinary_rules_change_nothing(network, rules):
    assert [fingerprint_of(network, rules, path) for path in (PUBLISHED, ON_THE_HOST)] == ["", ""]
    assert fingerprint_of(network, f"{ONLY_OFFICE}\n{rules}") == fingerprint_of(network, ONLY_OFFICE)


# With nftables, Tailscale writes into the tables of iptables. Then iptables-save fails at the one, and skips the other.
TAILSCALE = """nft 'add chain ip filter ts-forward; insert rule ip filter FORWARD counter jump ts-forward
add rule ip filter ts-forward iifname "tailscale0*" counter meta mark set meta mark & 0xff00ffff ^ 0x40000
add rule ip filter ts-forward meta mark & 0xff0000 == 0x40000 counter accept
insert rule ip mangle PREROUTING ct state established,related meta mark set ct mark & 0xff0000'"""


@pytest.mark.parametrize("native", [
    TAILSCALE,
    "iptables -A INPUT -i lo -j ACCEPT; nft insert rule ip filter INPUT ct state invalid drop",
    "nft insert rule ip mangle PREROUTING ct state invalid drop",
    "nft 'add chain ip filter mine { type filter hook input priority 5; }'",
], ids=["Tailscale", "filter", "mangle", "base chain"])
def test_rules_of_nft_in_the_tables_of_iptables_change_nothing(network, native):
    rules = f"""iptables -I FORWARD 2 -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
    iptables -t mangle -A PREROUTING -m mark --mark {HELD}/{HELD} -m comment --comment ringfleet -j NFQUEUE --queue-num 9
    {native}"""
    assert not fingerprint_of(network, rules) and connects(network, PUBLISHED, 60)
    assert fingerprint_of(network, f"{ONLY_OFFICE}\n{rules}") == fingerprint_of(network, ONLY_OFFICE)
    assert fingerprint_of(network, f"{rules}\nnft add rule ip filter DOCKER-USER ct state new drop")


@pytest.mark.parametrize("family", ["ip", "ip6"])
def test_the_tunnel_finds_filtered_interfaces_beside_rules_of_nft(network, family):
    network.on("host", "sh", "-ec", DOCKER + f"""{USER} -i eth0 -j DROP; ip6tables -A FORWARD -i eth1 -j REJECT
    iptables -A INPUT -i eth2 -j DROP; {family}tables -t mangle -A PREROUTING -j ACCEPT
    {TAILSCALE.replace(" ip ", f" {family} ")}
    nft 'add rule {family} filter ts-forward iifname "ens*" drop'""")
    with network.inside("host"):
        assert bypassed_in(Host().firewall()) == ("eth0",)


def bypassed_in(firewall, own="10.0.0.1"):
    protected = Dependency(FIREWALL, "port", PUBLISHED.port, PUBLISHED.inner, PUBLISHED.address, PUBLISHED.out)
    interfaces = {"eth0": ("10.0.0.1",), "eth1": ("10.1.0.1",), **({"tailscale0": (own,)} if own.startswith("100.") else {})}
    return bypassed(protected, Facts(interfaces, (), (), ()), firewall, (), [own])


STRANGERS = "ip saddr != 192.0.2.0/24 drop"
REPEATED = ONLY_OFFICE + "\n" + ONLY_OFFICE.replace("eth0", "ringfleet")


@pytest.mark.parametrize(("rules", "own", "expected"), [
    (ONLY_OFFICE, "10.0.0.1", ("eth0",)), (ONLY_OFFICE, "10.1.0.1", ()), (REPEATED, "10.0.0.1", ()), (REPEATED, "10.1.0.1", ()),
    (f"{USER} ! -i eth1 -j DROP", "10.1.0.1", ()), (f"{USER} -i eth+ -j RETURN; {USER} -j DROP", "10.0.0.1", ("eth0",)),
    (f"iptables -A INPUT -i eth0 -j DROP; {USER} -i eth0 -j MARK --set-mark 1; {USER} -o eth0 -j DROP", "10.0.0.1", ()),
    (nft(f'iifname "eth0" {STRANGERS}'), "10.0.0.1", ("eth0",)),
    (nft(f'iifname {{ "eth0", "ringfleet" }} {STRANGERS}'), "10.0.0.1", ()),
    (nft('iifname "eth0" drop', hook="input"), "10.0.0.1", ()),
    # A rule for the tunnel in another table repeats nothing, and a table that refuses nothing needs none.
    (ONLY_OFFICE + "\n" + nft('iifname "ringfleet" accept'), "10.0.0.1", ("eth0",)),
    (ONLY_OFFICE.replace("-i eth0 ", "") + "\n" + nft('iifname "eth0" accept'), "10.0.0.1", ()),
    # Tailscale accepts all that comes through it, but another table may still refuse it.
    (ONLY_OFFICE.replace("-i eth0 ", "") + "\n" + TS_FORWARD, "100.64.0.1", ()), (f"{REPEATED}\n{TS_FORWARD}", "100.64.0.1", ()),
    (nft(f'iifname "tailscale0" {STRANGERS}') + "\n" + TS_FORWARD, "100.64.0.1", ("tailscale0",)),
    (f"{ONLY_OFFICE}\n{TS_FORWARD}", "10.0.0.1", ("eth0",)),
    # The zones of firewalld.
    (nft('iifname "eth0" goto public\ngoto public', more=f"chain public {{\n{STRANGERS}\n}}"), "10.0.0.1", ())])
def test_the_tunnel_must_have_the_rules_of_the_interface_that_it_uses(network, rules, own, expected):
    network.on("host", "sh", "-ec", DOCKER + rules)
    with network.inside("host"):
        assert bypassed_in(Host().firewall(), own) == expected


HOST_V6, STRANGER_V6, CONTAINER_V6 = "fd98::1", "fd98::9", "fd17::2"
FORWARDED_V6, PROXIED_V6 = Path("15432/tcp", 5432, CONTAINER_V6, "docker0", version=6), Path("9100/tcp", version=6)
DOCKER_V6 = f"""nft flush ruleset
ip6tables -t nat -A PREROUTING -p tcp --dport 15432 -j DNAT --to [{CONTAINER_V6}]:5432
ip6tables -N DOCKER-USER; ip6tables -A FORWARD -j DOCKER-USER
"""
USER_V6 = "ip6tables -A DOCKER-USER"


@pytest.fixture(scope="module")
def network_v6():
    with Network("rflab-firewall6", {"host": (f"{HOST_V6}/64",), "stranger": (f"{STRANGER_V6}/64",)}) as made:
        made.attach("host", "docker0", ("fd17::1/64",), "db", (f"{CONTAINER_V6}/64",))
        for where, port in (("db", "5432"), ("host", "9100")):
            made.start(where, LISTEN.replace("backlog", "family=socket.AF_INET6, backlog"), port)
        yield made


def fingerprint_v6(network, rules, path=FORWARDED_V6):
    network.on("host", "sh", "-ec", DOCKER_V6 + rules)
    with network.inside("host"):
        host = Host()
        return fingerprint(host.firewall().ipv6, path, host.facts().ipv6)


@pytest.mark.parametrize(("rules", "path", "is_protected"), [
    ("", FORWARDED_V6, False), ("", PROXIED_V6, False),
    (f"{USER_V6} -i eth0 ! -s 2001:db8::/32 -j DROP", FORWARDED_V6, True),
    (f"{USER_V6} -d fd17::/64 -p tcp --dport 5000:6000 -j DROP", FORWARDED_V6, True),
    (f"{USER_V6} -d fd18::/64 -j DROP; {USER_V6} -m rt --rt-type 0 -j DROP; {USER_V6} -s 2001:db8::66 -j DROP", FORWARDED_V6, False),
    ("ip6tables -A INPUT -p tcp --dport 9100 ! -s 2001:db8::1 -j DROP", PROXIED_V6, True),
    ("iptables -A FORWARD -j DROP", FORWARDED_V6, False),
    (nft("tcp dport 5432 ip6 saddr != 2001:db8::/32 drop"), FORWARDED_V6, True),
    (nft("tcp dport 5432 drop").replace("inet", "ip6"), FORWARDED_V6, True),
    (nft("tcp dport 5432 drop").replace("inet", "ip"), FORWARDED_V6, False),
    (nft("tcp dport 5432 ip saddr != 192.0.2.0/24 drop"), FORWARDED_V6, False),
])
def test_a_port_is_protected_for_ipv6_if_a_stranger_cannot_connect(network_v6, rules, path, is_protected):
    assert bool(fingerprint_v6(network_v6, rules, path)) == is_protected
    with network_v6.inside("stranger"), socket.socket(socket.AF_INET6) as conn:
        conn.settimeout(0.2 if is_protected else 60)
        assert (conn.connect_ex((HOST_V6, int(path.port.partition("/")[0]))) == 0) != is_protected


def test_the_clients_that_rules_for_ipv6_admit_are_compared(network_v6):
    office = "set office { type ipv6_addr; flags interval; elements = { %s }; }"
    found = [fingerprint_v6(network_v6, rules) for rules in (
        f"{USER_V6} ! -s 2001:db8:1::/48 -j DROP", *(nft("ip6 saddr != @office drop", more=office % each) for each in ("2001:db8:1::/48", "2001:db8:2::/48")))]
    assert found[0] == found[1] != found[2]
