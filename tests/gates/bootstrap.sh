#!/bin/sh
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Prepares a bare Debian: installs missing system packages, creates the virtual environment, links the collection into
# Ansible's path and unpacks the vendored collections. If nothing is missing, it ends after a tenth of a second.
# With the argument "lab", it builds the images of the lab meanwhile.
# With "demo", it leaves out the packages that only tests need, and builds the one image that the demo needs.
set -eu
cd "$(dirname "$0")/../.."
mkdir -p .cache
exec 9> .cache/bootstrap.lock
flock 9

say() { echo "bootstrap: $*" >&2; }

apt_install() {
    say "installing $*"
    if [ "$(id -u)" != 0 ]; then
        say "Packages are missing and this is not root. Run 'apt-get install $*' as root and try again."
        exit 1
    fi
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "$@" > .cache/apt.log 2>&1 ||
        { tail -n 20 .cache/apt.log >&2; exit 1; }
}

# The Cassandra driver has no build for a newer Python. A version manager may have shims for versions that are not installed.
series=$(cat .python-version)
python=${PYTHON:-python$series}
"$python" -c "import sys; sys.exit(not sys.version.startswith('$series.'))" 2> /dev/null ||
    { say "Python $series was not found. Install it, for example with 'uv python install $series', or set PYTHON to its path."; exit 1; }

purpose=${1:-tests}
programs="git:git rsync:rsync mmdebstrap:mmdebstrap ssh-keygen:openssh-client java:default-jdk-headless mvn:maven"
[ "$purpose" = demo ] || programs="$programs chromium-headless-shell:chromium-headless-shell mkfs.xfs:xfsprogs mkfs.ext4:e2fsprogs fence_dummy:fence-agents
    nft:nftables conntrack:conntrack wg:wireguard-tools wireguard-go:wireguard-go coreutils:rust-coreutils faketime:faketime"
missing=""
for pair in $programs; do
    command -v "${pair%%:*}" > /dev/null || missing="$missing ${pair#*:}"
done
# shellcheck disable=SC2086 # a list of packages
[ -z "$missing" ] || apt_install $missing
"$python" -c 'import ensurepip, venv' 2> /dev/null || apt_install "python$series-venv"

# A test that needs an image waits for its lock, and builds the image again if this build has failed.
case $purpose in
    demo) PYTHONPATH=tests env --default-signal=INT "$python" -m lab image 9>&- & ;;
    lab) PYTHONPATH=tests env --default-signal=INT "$python" -m lab images > .cache/images.log 2>&1 9>&- & ;;
esac

want=$({ "$python" --version; cat tests/requirements.txt tests/constraints.txt; } | sha256sum | cut -c1-16)
if [ "$(cat .cache/venv/made-from 2> /dev/null)" != "$want" ]; then
    say "creating .cache/venv with $("$python" --version)"
    rm -rf .cache/venv
    "$python" -m venv .cache/venv
    .cache/venv/bin/python -m pip install -q --disable-pip-version-check -r tests/requirements.txt -c tests/constraints.txt
    echo "$want" > .cache/venv/made-from
fi

site=.cache/venv/lib/python$series/site-packages
cmp -s tests/gates/linux_calls.py "$site/linux_calls.py" || { cp tests/gates/linux_calls.py "$site"; echo "import linux_calls" > "$site/linux_calls.pth"; }
mkdir -p .cache/ansible_collections/ringfleet .cache/logs
ln -sfn ../../.. .cache/ansible_collections/ringfleet/core
PYTHONPATH=tests .cache/venv/bin/python -m gates.vendor
