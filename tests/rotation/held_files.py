# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries the files of one host of the lab on the services of another."""

from __future__ import annotations

import hmac
import json
import socket
import ssl
import subprocess
from base64 import b64decode

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints import message
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import password_of
from ansible_collections.ringfleet.core.plugins.plugin_utils import trust
from lab import hosts
from lab.shell import run

# Runs on a member, with its own login for the rows and the held secrets on standard input.
_IN_THE_RING = """
import base64, json, sys
from ringfleet import settings
from ringfleet.errors import SealError
from ringfleet.ringadmin import auth, config, session
from ringfleet.store.encryption import unseal
held, own = json.load(sys.stdin), settings.load_secrets('/etc/ringfleet/secret.json')
ring = config.Config(sys.argv[1], '', '')
def opens(*row):
    try:
        return bool(unseal(base64.b64decode(held['seal_key']), *row))
    except SealError:
        return False
with session.connect(ring, own.store_user, own.store_password) as node:
    print(json.dumps(dict(row.values() for row in node.execute(session.certain('SELECT host, started_at FROM ringfleet.heartbeats')))))
    specs = [opens(*row.values()) for row in node.execute(session.certain('SELECT name, hash, sealed FROM ringfleet.specs'))]
    books = {row['key'].split()[-1]: json.loads(row['value']) for row in node.execute(session.certain('SELECT * FROM ringfleet.fleet'))
             if row['key'].startswith('containers on shared')}
print(json.dumps({**{user: any(auth.accepted(config.Config(each, '', ''), user, password) for each in sys.argv[1:])
                     for user, password in held['logins'].items()},
                  'specifications': any(specs),
                  'shared networks': any(opens(host, str(each['number']), base64.b64decode(each['text'])) for host, each in books.items())}))
"""
# Prints the next heartbeat that arrives from an address.
_HEARTBEAT = """
import socket, sys
raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)
raw.settimeout(60)
while True:
    data, (address, _port) = raw.recvfrom(2000)
    if address == sys.argv[1] and data[22:24] == (9043).to_bytes(2, 'big'):
        sys.exit(print(data[28:].hex()))
"""
_PYTHON = "/opt/ringfleet/venv/bin/python"


class HeldFiles:
    """A copy of the keys of h3, also of the one that is only in its memory, and the passwords of its generation."""

    def __init__(self, operator, folder):
        self.operator, self.fleet, self.folder = operator, operator.fleet, folder
        run("docker", "cp", f"{self.fleet[3].name}:/etc/ringfleet", str(folder))
        self.secrets = json.loads((folder / "secret.json").read_text())
        root = trust.for_generation(operator.variables["ringfleet_secret"], self.secrets["generation"])
        self.secrets["logins"] = {self.secrets["store_user"]: self.secrets["store_password"],
                                  **{user: trust.password(root, user) for user in ("ringfleet_admin", "ringfleet_reader")}}
        self.key = b64decode(self.secrets["seal_key"])
        self.tunnel_key = self.fleet[3].sh("wg", "show", "ringfleet-wg", "public-key").strip()
        self.token = hmac.digest(self.key, b"page", "sha256").hex()[:32]
        self.connection = subprocess.Popen(self._ssh("-N"), stdin=subprocess.DEVNULL)

    def opens(self):
        """{service of h1: whether the files open it}"""
        host, password = self.fleet[1], password_of(self.key)
        local = host.sh("sh", "-c", f"RESTIC_PASSWORD={password} /opt/ringfleet/restic/restic --no-cache --no-lock "
                        "-r /var/lib/docker/ringfleet/history/repository cat config", check=False)
        page = host.sh("curl", "-so", "/dev/null", "-w", "%{http_code}", "-H", "Host: elsewhere", f"http://127.0.0.1:9044/?token={self.token}")
        generation = host.call("rotation.info")["generation"]
        addresses = [hosts.address(number + 1) for number in range(len(self.fleet.hosts))]
        started, ring = map(json.loads, host.sh(_PYTHON, "-c", _IN_THE_RING, *addresses, text=json.dumps(self.secrets)).splitlines())
        return {**ring, "open connection": self.connection.poll() is None,
                "authority": self._is_trusted(), "ssh": self._logs_in(), "tunnel": self.tunnel_key in host.sh("wg", "show", "ringfleet-wg", "peers"),
                "heartbeats": self._reads_heartbeats(started), "page": page == "200", "points of a host": bool(local),
                "points outside": bool(self.operator.restic.key_of(self.operator.place(generation, password)))}

    def _is_trusted(self):
        """Whether the ring node names the authority among those that it accepts, or is still signed by it."""
        subject = run("openssl", "x509", "-in", str(self.folder / "tls/ca.pem"), "-noout", "-subject").split()[-1]
        if subject in self.fleet[1].sh("openssl", "s_client", "-connect", f"{hosts.address(1)}:7000", check=False, text=""):
            return True
        with socket.create_connection((hosts.address(1), 9042), 30) as connection:
            try:
                ssl.create_default_context(cafile=self.folder / "tls/ca.pem").wrap_socket(connection, server_hostname="ringfleet-node").close()
            except ssl.SSLCertVerificationError:
                return False
        return True

    def _ssh(self, last):
        (public,) = self.folder.glob("ssh/*.pub")
        return ["ssh", "-F", "none", "-i", str(public.with_suffix("")), "-oIdentitiesOnly=yes", "-oBatchMode=yes", "-oStrictHostKeyChecking=no",
                "-oUserKnownHostsFile=/dev/null", "-oServerAliveInterval=60", f"ringfleet@{hosts.address(1)}", last]

    def _logs_in(self):
        done = subprocess.run(self._ssh("true"), capture_output=True, text=True, check=False)
        assert done.returncode != 255 or "Permission denied" in done.stderr, done.stderr
        return done.returncode != 255

    def _reads_heartbeats(self, started):
        data = bytes.fromhex(self.fleet[1].sh(_PYTHON, "-c", _HEARTBEAT, hosts.address(2)))
        return message.decode(self.key, (self.fleet[2].name, started[self.fleet[2].name], self.fleet[1].name), data) is not None
