"""Reads what this machine's firewall does with a port, and says how to open it. Changes nothing."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final, Literal

ASK_SECONDS: Final = 5.0

UFW_SETTINGS: Final = Path("/etc/ufw/ufw.conf")
MAC_FIREWALL: Final = "/usr/libexec/ApplicationFirewall/socketfilterfw"
_WINDOWS_POLICY: Final = r"SYSTEM\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy"


@dataclass(frozen=True, kw_only=True, slots=True)
class Firewall:
    state: Literal["open", "blocks", "unknown"]
    """``unknown`` also if it is on, and its rules cannot be read or judged."""
    text: str
    command: str = ""
    """What opens the port, if there may be a need."""


def read_firewall(port: int) -> Firewall:
    """Ask the system. Blocks for up to a few seconds."""
    if sys.platform == "win32":
        return judge_windows(port, _program(), *_windows_settings())
    if sys.platform == "darwin":
        asked = ("--getglobalstate",), ("--getblockall",), ("--getappblocked", _program())
        return judge_mac(_program(), *(_ask(MAC_FIREWALL, *words) or "" for words in asked))
    return _linux(port)


def _program() -> str:
    """The file that firewalls see. A virtual environment's python only starts the real one."""
    frozen = getattr(sys, "frozen", False)
    real = Path(sys.executable if frozen else getattr(sys, "_base_executable", sys.executable))
    bundled = Path(sys.base_prefix, "Resources/Python.app/Contents/MacOS/Python")
    return str((bundled if bundled.exists() else real).resolve())


def _ask(program: str, *arguments: str) -> str | None:
    """A program's output; None if it is missing or fails."""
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
    except (OSError, subprocess.SubprocessError):
        return None
    return done.stdout.decode(errors="replace")


# --- Windows ----------------------------------------------------------------------------------


def _windows_settings() -> tuple[bool, list[str]]:
    """Whether it is on for any kind of network, and its rules. Any user may read the registry, and
    unlike ``netsh`` it is not translated."""
    on: list[bool] = []
    rules: list[str] = []
    if sys.platform == "win32":
        import winreg

        machine = winreg.HKEY_LOCAL_MACHINE
        for profile in ("Domain", "Standard", "Public"):
            try:
                with winreg.OpenKey(machine, rf"{_WINDOWS_POLICY}\{profile}Profile") as key:
                    on.append(bool(winreg.QueryValueEx(key, "EnableFirewall")[0]))
            except OSError:
                on.append(True)
        path = rf"{_WINDOWS_POLICY}\FirewallRules"
        with contextlib.suppress(OSError), winreg.OpenKey(machine, path) as key:
            for number in itertools.count():  # ends with an OSError
                rules.append(str(winreg.EnumValue(key, number)[1]))
    return any(on), rules


def judge_windows(port: int, program: str, on: bool, rules: Iterable[str]) -> Firewall:
    """Judge rules as the registry has them: ``v2.30|Action=Block|Active=TRUE|Dir=In|App=…|``."""
    if not on:
        return Firewall(state="open", text="Windows' firewall is off.")
    actions: dict[str, set[str]] = {"allow": set(), "block": set()}
    for rule in rules:
        fields: dict[str, set[str]] = {}
        for name, _, value in (part.partition("=") for part in rule.lower().split("|")):
            fields.setdefault(name, set()).add(value)
        wanted = {"active": "true", "dir": "in", "protocol": "6", "app": program.lower()}
        wanted["lport"] = str(port)
        fits = all(value in fields.get(name, {value}) for name, value in wanted.items())
        if fits and fields.keys() & {"app", "lport"}:
            for action in fields.get("action", set()) & actions.keys():
                actions[action] |= fields.get("profile", {"domain", "private", "public"})
    netsh = "netsh advfirewall firewall"
    command = f"{netsh} add rule name=ftweb dir=in action=allow protocol=TCP localport={port}"
    where = "In a command prompt that is run as administrator"
    if actions["block"]:
        return Firewall(
            state="blocks",
            text=f"Windows' firewall blocks {program} on {_networks(actions['block'])}. {where}:",
            command=f'{netsh} delete rule name=all dir=in program="{program}" & {command}',
        )
    if "public" in actions["allow"]:
        return Firewall(state="open", text="Windows' firewall lets ftweb in on public networks.")
    return Firewall(
        state="unknown",
        text="Windows' firewall is on, and no rule lets ftweb in on public networks, as most Wi-Fi"
        f" is. {where}:",
        command=command,
    )


def _networks(profiles: set[str]) -> str:
    return f"{' and '.join(sorted(profiles))} networks"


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
    except (ValueError, LookupError, TypeError):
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
