"""An app may use only what the tabs' Python has, though this machine's is newer."""

from __future__ import annotations

import py_compile
from collections.abc import Callable
from pathlib import Path

import pytest

from ftweb.cli.checks.check import check_app
from ftweb.errors import AppLoadError

pytestmark = pytest.mark.usefixtures("forked_children")

SERVER = """
import ftweb
server = ftweb.init_server("vote")
server.on_receive(lambda message: None)
"""

type MakeApp = Callable[[str], Path]


@pytest.mark.parametrize(
    "code,feature",
    [
        ("lazy import json", "lazy imports"),
        ("lazy from json import dumps", "lazy imports"),
        ("flat = [*row for row in []]", "`*` or `**` in a comprehension"),
        ("def total(rows): return sum(*row for row in rows)", "`*` or `**` in a comprehension"),
        ("merged = {**one for one in []}", "`*` or `**` in a comprehension"),
        ("    case +1: pass", "`+` before a number"),
        ("def points(): return frozendict(a=1)", "`frozendict`"),
        ("NOTHING = sentinel('NOTHING')", "`sentinel`"),
    ],
)
def test_what_is_new_is_refused_with_its_line(make_app: MakeApp, code: str, feature: str) -> None:
    before = "match 1:" if "case" in code else ""
    with pytest.raises(AppLoadError) as caught:
        check_app(make_app(f"{before}\n{code}\n{SERVER}"))
    said = caught.value.message
    assert f"app.py:2: SyntaxError: Tabs run Python 3.14, which has no {feature}" in said
    assert "--native" in said


@pytest.mark.parametrize(
    "code",
    [
        "lazy = [[*row] for row in []], {key: +1 for key in []}",
        "sentinel = object()\nprint(sentinel)",
        "def find(sentinel): return sentinel",
        "from types import MappingProxyType as frozendict\nfrozendict({})",
        "class frozendict(dict): pass\nfrozendict()",
    ],
)
def test_what_only_looks_new_passes(make_app: MakeApp, code: str) -> None:
    assert check_app(make_app(f"{code}\n{SERVER}")).name == "vote"


@pytest.mark.parametrize("more", ["", "server.database('notes.db')\n"], ids=["plain", "in a copy"])
def test_a_module_with_byte_code_is_checked_too(make_app: MakeApp, more: str) -> None:
    folder = make_app(f"import helper\n{SERVER}{more}")
    (folder / "helper.py").write_text("lazy import json\n", encoding="utf-8")
    py_compile.compile(str(folder / "helper.py"))
    with pytest.raises(AppLoadError, match=r"helper\.py:1: SyntaxError: Tabs run Python 3\.14"):
        check_app(folder)


def test_a_native_host_runs_it(make_app: MakeApp) -> None:
    facts = check_app(make_app(f"lazy import json\n{SERVER}"), native=True)
    assert "Tabs run Python 3.14" in facts.why_not_in_tabs
