"""The browser tests run even without permission to create network namespaces."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

pytestmark = [pytest.mark.lan, pytest.mark.browser, pytest.mark.release(part="harness")]

NO_RIGHTS = (
    "setpriv",
    "--bounding-set=-sys_admin,-net_admin",
    "--inh-caps=-sys_admin,-net_admin",
)
"""As in an ordinary container, and as a user who is not root."""

CONTAINER = """
ip link set lo up
ip link add eth0 type veth peer name outside && ip link set outside up && ip link set eth0 up
ip addr add 192.0.2.77/24 dev eth0
ip route add default via 192.0.2.254
echo 0 >/proc/sys/user/max_user_namespaces
exec "$@"
"""
"""A network with an address in it, and no further user namespaces."""

PARTITION = "tests/lan/test_lan.py::test_a_partition_keeps_groups_apart"
BROWSERS = "tests/e2e/test_asgi.py"


def run(*command: str) -> str:
    """Run some tests under a wrapper command, and return pytest's summary line."""
    done = subprocess.run(
        [
            *command,
            sys.executable,
            "-m",
            "pytest",
            "-q",
            "-p",
            "no:cacheprovider",
            PARTITION,
            BROWSERS,
        ],
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
        env={**os.environ, "FTWEB_SKIP": ""},
    )
    assert done.returncode == 0, done.stdout
    return done.stdout.splitlines()[-1]


def test_a_user_namespace_gives_the_whole_lan() -> None:
    assert "skipped" not in run(*NO_RIGHTS)


def test_without_namespaces_one_machine_plays_laptop_and_phones() -> None:
    box = ("unshare", "--map-root-user", "--net", "--mount", "sh", "-c", CONTAINER, "sh")
    assert "2 passed, 2 skipped" in run(*box, *NO_RIGHTS)
