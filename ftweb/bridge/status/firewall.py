"""Reads what this machine's firewall does with a port, and says how to open it. Changes nothing."""

from __future__ import annotations

import contextlib
import itertools
import json
import ntpath
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final, Literal

ASK_SECONDS: Final = 5.0

UFW_SETTINGS: Final = Path("/etc/ufw/ufw.conf")
MAC_FIREWALL: Final = "/usr/libexec/ApplicationFirewall/socketfilterfw"
OWN_SETTINGS: Final = r"SYSTEM\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy"
GROUP_POLICY: Final = r"SOFTWARE\Policies\Microsoft\WindowsFirewall"
DEVICE_POLICY: Final = rf"{OWN_SETTINGS}\Mdm"
"""Where Intune and its like put theirs."""
_PROFILES: Final = {"public": "Public", "private": "Standard", "domain": "Domain"}
"""Windows' kinds of network, with their names in the registry. Most Wi-Fi is public."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Firewall:
    """What a firewall does with the bridge's port, with advice for the user."""

    state: Literal["open", "blocks", "unknown"]
    """``unknown`` also if it is on, and its rules cannot be read or judged."""
    text: str
    command: str = ""
    """What opens the port, if there may be a need."""
    managed: bool = False
    """A policy is in the way, which no command here can change."""


def read_firewall(port: int) -> Firewall:
    """Ask the system. Blocks for up to a few seconds."""
    if sys.platform == "win32":
        return judge_windows(port, _program(), _registry)
    if sys.platform == "darwin":
        asked = ("--getglobalstate",), ("--getblockall",), ("--getappblocked", _program())
        return judge_mac(_program(), *(_ask(MAC_FIREWALL, *words) or "" for words in asked))
    return _linux(port)


def _program() -> str:
    """Return the program that firewalls see. A virtual environment's python only starts it."""
    frozen = getattr(sys, "frozen", False)
    real = Path(sys.executable if frozen else getattr(sys, "_base_executable", sys.executable))
    bundled = Path(sys.base_prefix, "Resources/Python.app/Contents/MacOS/Python")
    return str((bundled if bundled.exists() else real).resolve())


def _ask(program: str, *arguments: str) -> str | None:
    """Run a program and return its output, or None if it is missing or fails."""
    found = shutil.which(program, path=f"{os.environ.get('PATH', '')}{os.pathsep}/usr/sbin")
    if found is None:
        return None
    try:
        done = subprocess.run(
            [found, *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=ASK_SECONDS,
            check=True,
        )
    except OSError, subprocess.SubprocessError:
        return None
    return done.stdout.decode(errors="replace")


# --- Windows ----------------------------------------------------------------------------------


type Registry = Callable[[str], dict[str, Any]]
"""Gives the values of a key under HKEY_LOCAL_MACHINE."""


def _registry(path: str) -> dict[str, Any]:
    """Return the values of a key. Any user may read them, and ``netsh`` would translate them."""
    values: dict[str, Any] = {}
    if sys.platform == "win32":
        import winreg

        with contextlib.suppress(OSError), winreg.OpenKey(winreg.HKEY_LOCAL_MACHINE, path) as key:
            for number in itertools.count():  # ends with an OSError
                name, value, _ = winreg.EnumValue(key, number)
                values[name] = value
    return values


def judge_windows(port: int, program: str, read: Registry) -> Firewall:
    """Judge the kinds of network that the laptop is on, or all kinds if Windows does not say."""
    found = {name: _judge_profile(port, program, read, name) for name in _PROFILES}
    if len(set(found.values())) > 1:  # PowerShell takes a second to start
        asked = "-NoProfile", "-Command", "(Get-NetConnectionProfile).NetworkCategory"
        active = (_ask("powershell", *asked) or "").lower()
        found = {name: one for name, one in found.items() if name in active} or found
    worst = min(found.values(), key=lambda one: ("blocks", "unknown", "open").index(one.state))
    certain = all(one.state == worst.state for one in found.values())
    names = [name for name, one in found.items() if one == worst]
    where = "all" if len(names) == len(_PROFILES) else " and ".join(names)
    text = f"On {where} networks, Windows' firewall {worst.text}."
    if worst.managed:
        text += f" Ask whoever manages this laptop to let in TCP port {port}."
    elif worst.command:
        text += " In a command prompt that is run as administrator:"
    return replace(worst, state=worst.state if certain else "unknown", text=text)


def _judge_profile(port: int, program: str, read: Registry, profile: str) -> Firewall:
    """Judge the firewall for one kind of network.

    A policy's settings win over the laptop's own, and rules that block win over those that allow.
    """
    key = f"{_PROFILES[profile]}Profile"
    group = read(rf"{GROUP_POLICY}\{profile.title()}Profile")
    if not group and profile != "domain":
        group = read(rf"{GROUP_POLICY}\StandardProfile")  # older policies have one for both
    own, policy = read(rf"{OWN_SETTINGS}\{key}"), read(rf"{DEVICE_POLICY}\{key}") | group
    if (own | policy).get("EnableFirewall") == 0:
        return Firewall(state="open", text="is off")

    def actions(store: str) -> set[str]:
        rules = read(rf"{store}\FirewallRules").values()
        return {_action(str(rule), port, program, profile) for rule in rules}

    ruled = actions(GROUP_POLICY) | actions(DEVICE_POLICY)
    merges = policy.get("AllowLocalPolicyMerge") != 0
    if policy.get("DoNotAllowExceptions") or "block" in ruled:
        return Firewall(state="blocks", text="blocks ftweb by a policy", managed=True)
    if own.get("DoNotAllowExceptions"):
        lift = f"netsh advfirewall set {profile}profile firewallpolicy blockinbound,allowoutbound"
        return Firewall(state="blocks", text="blocks all incoming connections", command=lift)
    if merges:
        ruled |= actions(OWN_SETTINGS)
    netsh = "netsh advfirewall firewall"
    command = f"{netsh} add rule name=ftweb dir=in action=allow protocol=TCP localport={port}"
    if "block" in ruled:
        command = f'{netsh} delete rule name=all dir=in program="{program}" & {command}'
        return Firewall(state="blocks", text=f"blocks {program}", command=command)
    allowed = "allow" in ruled or (own | policy).get("DefaultInboundAction") == 0
    if allowed and "may block" not in ruled:
        return Firewall(state="open", text="lets ftweb in")
    if merges:
        return Firewall(state="unknown", text="is on, and may not let ftweb in", command=command)
    return Firewall(
        state="unknown" if allowed or "may allow" in ruled else "blocks",
        text="follows a policy, and ignores this laptop's own rules",
        managed=True,
    )


def _action(rule: str, port: int, program: str, profile: str) -> str:
    """Return what a rule like ``v2.30|Action=Block|Dir=In|App=…|`` does to phones.

    The result is "allow" or "block", with "may " in front if that is uncertain, or "" if the rule
    does not apply.
    """
    fields: dict[str, set[str]] = {}
    for name, _, value in (part.partition("=") for part in rule.lower().split("|")):
        meant = ntpath.expandvars(value).lower()
        if (span := re.fullmatch(r"(\d+)-(\d+)", value)) and int(span[1]) <= port <= int(span[2]):
            meant = str(port)
        fields.setdefault("lport" if name.startswith("lport") else name, set()).add(meant)
    wanted = {"active": "true", "dir": "in", "protocol": "6", "app": program.lower()}
    wanted |= {"lport": str(port), "profile": profile}
    fits = all(value in fields.get(name, {value}) for name, value in wanted.items())
    if not fits or fields.keys() & {"svc", "apppkgid", "pfn"}:  # for a service or a Store app
        return ""
    everybody = "localsubnet" in fields.get("ra4", {"localsubnet"})
    narrowed = fields.keys() & {"la4", "if", "iftype", "security"}
    certain = fields.keys() & {"app", "lport"} and everybody and not narrowed
    return ("" if certain else "may ") + min(fields.get("action", {""}))


# --- macOS ------------------------------------------------------------------------------------


def judge_mac(program: str, state: str, block_all: str, app: str) -> Firewall:
    """Judge what ``socketfilterfw`` says."""
    if "disabled" in state.lower():
        return Firewall(state="open", text="The Mac's firewall is off.")
    if "State = 2" in state or re.search(r"set to (enabled|block all)", block_all, re.IGNORECASE):
        return Firewall(
            state="blocks",
            text="The Mac's firewall blocks all incoming connections. In a terminal:",
            command=f"sudo {MAC_FIREWALL} --setblockall off",
        )
    blocked = "is blocked" in app
    quoted = shlex.quote(program)
    return Firewall(
        state="blocks" if blocked else "unknown",
        text=f"The Mac's firewall {'blocks' if blocked else 'may block'} ftweb. In a terminal:",
        command=f"sudo {MAC_FIREWALL} --add {quoted} --unblockapp {quoted}",
    )


# --- Linux ------------------------------------------------------------------------------------


def _linux(port: int) -> Firewall:
    with contextlib.suppress(OSError):
        if "ENABLED=yes" in UFW_SETTINGS.read_text("utf-8", "replace"):
            if re.search(rf"^{port}(/tcp)? +ALLOW", _ask("ufw", "status") or "", re.MULTILINE):
                return Firewall(state="open", text=f"The firewall ufw allows port {port}.")
            text = f"The firewall ufw is on, and may block port {port}. In a terminal:"
            return Firewall(state="unknown", text=text, command=f"sudo ufw allow {port}/tcp")
    if _ask("firewall-cmd", "--state") is not None:
        if _ask("firewall-cmd", f"--query-port={port}/tcp") is not None:
            return Firewall(state="open", text=f"firewalld allows port {port}.")
        text = f"firewalld is on, and may block port {port}. In a terminal:"
        command = f"sudo firewall-cmd --add-port={port}/tcp"
        return Firewall(state="unknown", text=text, command=command)
    try:
        return judge_nftables(
            port, json.loads(_ask("nft", "-j", "list", "ruleset") or "")["nftables"]
        )
    except ValueError, LookupError, TypeError:
        text = "Neither ufw nor firewalld is on. Rules of nftables or iptables could not be read."
        return Firewall(state="unknown", text=text)


def judge_nftables(port: int, ruleset: list[dict[str, Any]]) -> Firewall:
    """Find an input chain that drops packets before any rule has accepted this port."""
    accepts = [{"protocol": "tcp", "field": "dport"}, port]
    for chain in (
        item["chain"] for item in ruleset if item.get("chain", {}).get("hook") == "input"
    ):
        place = [chain["family"], chain["table"], chain["name"]]
        drops = chain.get("policy") == "drop"
        for rule in (item["rule"] for item in ruleset if "rule" in item):
            if [rule["family"], rule["table"], rule["chain"]] != place:
                continue
            verdicts = {name for step in rule["expr"] for name in step}
            matches = [step["match"] for step in rule["expr"] if "match" in step]
            if verdicts & {"drop", "reject"}:
                drops = True
                break
            ours = [[one["left"].get("payload"), one["right"]] for one in matches] == [accepts]
            if "accept" in verdicts and ours and matches[0]["op"] == "==":
                drops = False
                break
        if drops:
            return Firewall(
                state="unknown",
                text=f"A firewall rule of nftables may block port {port}. In a terminal:",
                command=f"sudo nft insert rule {shlex.join(place)} tcp dport {port} accept",
            )
    return Firewall(state="open", text=f"No rule of nftables blocks port {port}.")
