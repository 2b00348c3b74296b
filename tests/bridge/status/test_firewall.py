"""Judging the firewalls of Windows and macOS. tests/e2e/test_unreached.py has a real nftables."""

import pytest

from ftweb.bridge.status import firewall
from ftweb.bridge.status.firewall import judge_mac, judge_windows

PYTHON = r"C:\Users\Jürgen M\Python312\python.exe"


def rule(action, *more, protocol=6):
    return "|".join(["v2.30", f"Action={action}", "Dir=In", f"Protocol={protocol}", *more, ""])


APP = f"App={PYTHON.lower()}"
ON = "Active=TRUE"
OWN, GROUP, DEVICE = firewall.OWN_SETTINGS, firewall.GROUP_POLICY, firewall.DEVICE_POLICY
ALLOW = rule("Allow", ON, APP)


def stored(store, *rules):
    return {rf"{store}\FirewallRules": dict(enumerate(rules))}


def public(store, **values):
    return {rf"{store}\PublicProfile": values}


@pytest.fixture
def judge(monkeypatch):
    def judged(registry, networks="Public\r\n"):
        monkeypatch.setattr(firewall, "_ask", lambda *_: networks)
        return judge_windows(8765, PYTHON, lambda path: registry.get(path, {}))

    return judged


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
        ([rule("Allow", ON, "LPort2_10=8000-9000", "RA4=LocalSubnet")], "open"),
        ([rule("Allow", ON, APP, "LPort2_10=80-90")], "unknown"),
        ([rule("Allow", ON, APP, "RA4=192.0.2.1")], "unknown"),
        ([ALLOW, rule("Block", ON)], "unknown"),
    ],
)
def test_windows(judge, rules, state):
    found = judge(stored(OWN, *rules))
    assert found.state == state
    assert ("localport=8765" in found.command) == (state != "open")
    assert (f'delete rule name=all dir=in program="{PYTHON}"' in found.command) == (
        state == "blocks"
    )
    assert judge(stored(OWN, *rules) | public(OWN, EnableFirewall=0)).state == "open"


@pytest.mark.parametrize("store", [GROUP, DEVICE])
def test_a_policy_overrides_the_laptops_own_rules(judge, store):
    own, alone = stored(OWN, ALLOW), public(store, AllowLocalPolicyMerge=0)
    for policy in (
        alone,
        public(store, DoNotAllowExceptions=1, EnableFirewall=1) | public(OWN, EnableFirewall=0),
        stored(store, rule("Block", ON, APP)),
        {rf"{GROUP}\StandardProfile": {"DoNotAllowExceptions": 1}},
    ):
        found = judge(own | policy)
        assert (found.state, found.command) == ("blocks", "")
        assert "whoever manages this laptop to let in TCP port 8765" in found.text
    assert judge(alone | stored(store, ALLOW)).state == "open"
    assert judge(alone | stored(store, rule("Allow", ON, "RA4=192.0.2.1"))).state == "unknown"
    assert judge(own | alone, "Private").state == "open"


def test_blocking_all_connections_overrides_every_rule(judge):
    found = judge(stored(OWN, ALLOW) | public(OWN, DoNotAllowExceptions=1))
    assert found.state == "blocks"
    assert "set publicprofile firewallpolicy blockinbound," in found.command


@pytest.mark.parametrize(
    "networks, state",
    [
        ("Private", "open"),
        ("Public", "blocks"),
        ("DomainAuthenticated", "unknown"),
        ("Private\r\nPublic", "unknown"),
        (None, "unknown"),
    ],
)
def test_the_current_network_counts(judge, networks, state):
    rules = rule("Allow", ON, "Profile=Private", APP), rule("Block", ON, "Profile=Public", APP)
    assert judge(stored(OWN, *rules), networks).state == state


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
