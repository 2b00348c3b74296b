"""Judging the firewalls of Windows and macOS. tests/e2e/test_unreached.py has a real nftables."""

import pytest

from ftweb.bridge.base import firewall
from ftweb.bridge.base.firewall import judge_mac, judge_windows

PYTHON = r"C:\Users\Jürgen M\Python312\python.exe"


def rule(action, *more, protocol=6):
    return "|".join(["v2.30", f"Action={action}", "Dir=In", f"Protocol={protocol}", *more, ""])


APP = f"App={PYTHON.lower()}"
ON = "Active=TRUE"


@pytest.mark.parametrize(
    "rules, state",
    [
        ([], "unknown"),
        ([rule("Allow", ON, "Profile=Private", APP)], "unknown"),
        ([rule("Allow", ON, "Profile=Private", "Profile=Public", APP)], "open"),
        ([rule("Allow", ON, "LPort=8765")], "open"),
        ([rule("Allow", ON, "LPort=80"), rule("Allow", ON, r"App=C:\other.exe")], "unknown"),
        ([rule("Allow", ON, "LPort=8765"), rule("Block", ON, "Profile=Public", APP)], "blocks"),
        ([rule("Block", "Active=FALSE", APP), rule("Block", ON, APP, protocol=17)], "unknown"),
    ],
)
def test_windows(rules, state):
    found = judge_windows(8765, PYTHON, True, rules)
    assert found.state == state
    assert ("localport=8765" in found.command) == (state != "open")
    assert (f'delete rule name=all dir=in program="{PYTHON}"' in found.command) == (
        state == "blocks"
    )
    assert judge_windows(8765, PYTHON, False, rules).state == "open"


@pytest.mark.parametrize(
    "state, block_all, app, verdict, command",
    [
        ("Firewall is disabled. (State = 0)", "", "", "open", ""),
        ("Firewall is enabled. (State = 2)", "", "", "blocks", "--setblockall off"),
        ("(State = 1)", "Firewall has block all state set to enabled.", "", "blocks", "off"),
        ("(State = 1)", "state set to disabled.", "python is blocked.", "blocks", "'/a b/python'"),
        ("", "", "", "unknown", "--unblockapp '/a b/python'"),
    ],
)
def test_macos(state, block_all, app, verdict, command):
    found = judge_mac("/a b/python", state, block_all, app)
    assert found.state == verdict
    assert found.command.endswith(command)


def test_ufw(tmp_path, monkeypatch):
    monkeypatch.setattr(firewall, "UFW_SETTINGS", tmp_path / "ufw.conf")
    monkeypatch.setattr(firewall, "_ask", lambda *_: "Status: active\n8000/tcp   ALLOW   Anywhere")
    firewall.UFW_SETTINGS.write_text("ENABLED=yes\n")
    assert firewall.read_firewall(8765).command == "sudo ufw allow 8765/tcp"
    assert firewall.read_firewall(8000).state == "open"
