"""What an app may import: what tabs have, not what this machine has."""

from __future__ import annotations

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
    "line,module",
    [
        ("import click", "click"),  # installed here, and already imported
        ("import click.testing", "click.testing"),
        ("from click import echo", "click"),
        ("import no_such_module", "no_such_module"),
        ("import imaplib", "imaplib"),  # in the standard library, but not shipped to tabs
        ("import http.server", "http.server"),
        ("from http import server", "http.server"),
        ("import logging.config", "logging.config"),  # shipped, but needs a module that is not
        ("import ftweb.client", "ftweb.client"),  # ftweb's own, for the laptop
    ],
)
def test_what_tabs_do_not_have_cannot_be_imported(
    make_app: MakeApp, line: str, module: str
) -> None:
    with pytest.raises(AppLoadError, match=r"app\.py:1: ModuleNotFoundError: Tabs") as caught:
        check_app(make_app(f"{line}\n{SERVER}"))
    assert f"{module!r}. An app can import its own files, Starlette" in caught.value.message
    assert caught.value.code == "app_broken"


@pytest.mark.parametrize(
    "line",
    [
        "import csv, json, math, random, asyncio, urllib.parse, xml.etree.ElementTree, ssl",
        "from concurrent.futures import ThreadPoolExecutor",
        "from os import path",
        "import os.path, collections.abc",  # modules without a file
        "from collections.abc import Iterator",
        "import xml.parsers.expat.errors",
        "from http import HTTPStatus",
        "from starlette.applications import Starlette",
        "from starlette import routing",
        "import anyio, typing_extensions, msgspec",
        "from ftweb import Refusal, flyweb",
    ],
)
def test_what_tabs_have_can_be_imported(make_app: MakeApp, line: str) -> None:
    assert check_app(make_app(f"{line}\n{SERVER}")).name == "vote"


def test_an_app_can_catch_the_import_error(make_app: MakeApp) -> None:
    careful = (
        "try:\n    import click\nexcept ImportError:\n    click = None\nassert click is None\n"
    )
    assert check_app(make_app(careful + SERVER)).name == "vote"


def test_the_apps_own_modules_are_importable_and_checked(make_app: MakeApp) -> None:
    folder = make_app(f"import helper, parts.one\nfrom parts import one\n{SERVER}")
    (folder / "parts").mkdir()
    (folder / "parts" / "one.py").write_text("", encoding="utf-8")
    (folder / "helper.py").write_text("import json\n", encoding="utf-8")
    assert check_app(folder).name == "vote"
    (folder / "helper.py").write_text("import json\nimport click\n", encoding="utf-8")
    with pytest.raises(AppLoadError, match=r"helper\.py:2: ModuleNotFoundError: Tabs"):
        check_app(folder)


def test_a_local_copy_replaces_a_module_that_tabs_lack(make_app: MakeApp) -> None:
    own = "import click\nfrom wsgiref.types import own\nassert click.own and own\n"
    folder = make_app(own + SERVER)
    (folder / "wsgiref").mkdir()
    for copy in ("click.py", "wsgiref/types.py"):
        (folder / copy).write_text("own = True\n", encoding="utf-8")
    assert check_app(folder).name == "vote"


def test_all_missing_modules_of_a_file_are_reported_together(make_app: MakeApp) -> None:
    lines = (
        "import json, imaplib\nfrom click import echo\ntry:\n    import rich\nfinally:\n    pass\n"
    )
    with pytest.raises(AppLoadError, match=r"Tabs have no module 'click', 'imaplib'\. An app"):
        check_app(make_app(lines + SERVER))


def test_threads_cannot_be_started(make_app: MakeApp) -> None:
    threads = "import threading\nthreading.Thread(target=print).start()\n"
    with pytest.raises(AppLoadError, match=r"app\.py:2: RuntimeError: Tabs cannot start threads"):
        check_app(make_app(threads + SERVER))


def test_a_part_of_starlette_names_the_package_that_it_needs(make_app: MakeApp) -> None:
    with pytest.raises(AppLoadError, match=r"itsdangerous.*requirements\.txt"):
        check_app(make_app(f"import starlette.middleware.sessions\n{SERVER}"))
