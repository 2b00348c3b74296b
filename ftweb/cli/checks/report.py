"""``ftweb check``: what is in an app, and likely mistakes."""

from __future__ import annotations

import contextlib
import io
import json
import re
import zipfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any, Final

import click

from ftweb.app.api.loader import SITE
from ftweb.app.web_app import MANAGE, WebApp, read_web_app
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.base.escapes import escape_controls
from ftweb.cli.checks.blocking_views import find_blocking_views
from ftweb.cli.checks.check import NATIVE_ADVICE, AppFacts, ObstaclesError, check_app
from ftweb.cli.checks.data_mistakes import data_mistakes
from ftweb.cli.checks.handler_mistakes import find_handler_mistakes
from ftweb.cli.checks.message_mistakes import find_message_mistakes
from ftweb.cli.checks.notes import collect_notes
from ftweb.cli.checks.page_mistakes import (
    find_display_mistakes,
    find_script_mistakes,
    page_mistakes,
)
from ftweb.cli.checks.page_source import is_html, is_script
from ftweb.cli.checks.python_mistakes import python_mistakes
from ftweb.cli.checks.python_source import parse_python
from ftweb.cli.checks.sent_files import (
    describe_data_files,
    format_file_lists,
    list_sent_files,
    list_staying_files,
)
from ftweb.cli.checks.web_mistakes import find_debug_routes, find_secret_key_mistakes
from ftweb.cli.datadir import label_of
from ftweb.cli.sites import UnclearDataError, find_site, was_native
from ftweb.cli.terminal import quote_path
from ftweb.cli.web_app import format_arguments
from ftweb.errors import AppLoadError
from ftweb.testing.imports import make_missing_module_test

NOTES: Final = 30
"""More would push the address to join off the screen."""

_ABOUT_TABS: Final = re.compile("does not work in a tab|fails in a tab|Tabs have no module")
"""Finds the notes on what a native host can do."""


def report_app(
    app_dir: Path, *, as_json: bool, with_files: bool = False, native: bool | None = False
) -> None:
    """Run the command. If ``native`` is None, the app is checked as it was last run.

    Raises:
        AppLoadError: the app cannot be run.
    """
    is_usually_native = was_native(app_dir, name=None, data=None)
    native = is_usually_native if native is None else native
    flag = " --native" if native else " --no-native" * is_usually_native
    facts = check_app_thoroughly(app_dir, native=native)
    bundle = make_bundle(app_dir.absolute())
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        sizes = [info.file_size for info in archive.infolist()]
    found: dict[str, Any] = {
        "name": facts.name,
        "messages": facts.messages,
        "http": facts.serves_http,
        "on_quorum_loss": facts.options["on_quorum_loss"],
        "hosting": facts.options["hosting"],
        "packages": facts.packages,
        "databases": facts.databases,
        "folders": facts.folders,
        "hidden": hidden_names(app_dir),
        "pages": sorted(bundle.pages),
        "presenter_page": "presenter.html" in bundle.pages,
        "files": len(sizes),
        "bytes": sum(sizes),
        "simulation": (app_dir / "simulation.py").is_file(),
        "runs_in_tabs": not facts.why_not_in_tabs,
        "notes": notes(app_dir, facts, bundle, native=native)
        + collect_notes(describe_native_cover, facts, bundle) * native
        + collect_notes(_describe_unclear_data, app_dir, facts),
    }
    if with_files:
        found |= {"sent": list_sent_files(bundle), "stays": list_staying_files(app_dir, bundle)}
    text = json.dumps(found) if as_json else _for_people(found, app_dir, flag)
    click.echo(escape_controls(text))
    if with_files and not as_json:
        click.echo("\n".join(format_file_lists(found["sent"], found["stays"])))


def check_app_thoroughly(app_dir: Path, *, native: bool = False) -> AppFacts:
    """Check an app. If a web app fails, the error also names what its source shows to be next."""
    try:
        return check_app(app_dir, native=native, is_for_start=True)
    except ObstaclesError as error:
        found = collect_notes(_find_further_obstacles, app_dir, error.modules)
        text = "\nNote: ".join([error.message.rstrip("\n"), *found[:NOTES]])
        raise AppLoadError(text + "\n" * ("\n" in text), code=error.code) from None


def _describe_unclear_data(app_dir: Path, facts: AppFacts) -> Iterator[str]:
    """Yield what ``ftweb run`` would ask for, if it could not tell which data is meant."""
    try:
        if not label_of(app_dir, facts.name).built_in:
            find_site(app_dir, facts.name, is_named=False)
    except UnclearDataError as error:
        yield " ".join(error.message.replace("This command", "`ftweb run`").split())


def _find_further_obstacles(app_dir: Path, modules: Iterable[str]) -> Iterator[str]:
    web_app = read_web_app(app_dir)
    for name in modules:
        with contextlib.suppress(OSError):
            source = (app_dir / name).read_bytes()
            mistakes = _find_code_mistakes(source, lambda _: False, web_app, atomic=False)
            yield from (f"{name}:{line}: {text}" for line, text in mistakes)


def describe_native_cover(facts: AppFacts, bundle: Bundle) -> list[str]:
    """Say what an app with a native host would survive."""
    machines = (
        "It outlives this machine only with `ftweb bridge --native` on others: with two more by "
        "itself, with one more after `ftweb continue`."
    )
    restarts = "If the app's process fails, it starts again and nothing is lost."
    if facts.why_not_in_tabs:
        return [f"Tabs cannot stand by. {facts.why_not_in_tabs}", f"{restarts} {machines}"]
    if facts.serves_http and not bundle.pages:
        return [f"{restarts} A tab at the Presenter address can answer meanwhile. {machines}"]
    return [f"{restarts} Tabs stand by as usual, and take over if it or this machine is lost."]


def hidden_names(app_dir: Path) -> list[str]:
    """Find the string literals in the app's source that look like hidden state keys."""
    sources = (path.read_text("utf-8", errors="replace") for path in app_dir.glob("*.py"))
    return sorted({name for text in sources for name in re.findall(r"[\"'](_[a-z]\w*)[\"']", text)})


def notes(app_dir: Path, facts: AppFacts, bundle: Bundle, *, native: bool = False) -> list[str]:
    """Warnings about probable mistakes that do not keep an app from starting."""
    found = collect_notes(_surroundings, facts)
    found += collect_notes(_mistakes, app_dir.absolute(), facts, bundle)
    if not native and any(map(_ABOUT_TABS.search, found)):
        found.append(NATIVE_ADVICE)
    found += collect_notes(_find_idle_code, facts, bundle)
    if len(found) > NOTES:
        found[NOTES:] = [f"And {len(found) - NOTES} more. Fix those above to see them."]
    if not (facts.serves_http or (app_dir / "pages" / "index.html").is_file()):
        found.append(
            "There is no pages/index.html, so phones that open the address get a page that only "
            "stands by as host. Put there what everybody is to see."
        )
    return [*facts.notes, *collect_notes(describe_data_files, bundle, facts.databases), *found]


def _surroundings(facts: AppFacts) -> Iterator[str]:
    """What a web app may take for granted."""
    if facts.unclear_kind:
        yield (
            "The mounted app is taken for ASGI, but its signature does not tell. Say which it is: "
            'server.mount(app, kind="wsgi") or kind="asgi".'
        )
    packages = {package.partition("==")[0] for package in facts.packages}
    if facts.why_not_in_tabs:
        packages = set()
    if "django" in packages and "tzdata" not in packages:
        yield "Django needs time zones, which tabs lack. Add tzdata to requirements.txt."
    if "aiosqlite" in packages:
        yield (
            "aiosqlite needs a thread, and tabs have none. Use sqlite3, a sqlite:/// address, or "
            "--native."
        )


def _mistakes(app_dir: Path, facts: AppFacts, bundle: Bundle) -> Iterator[str]:
    """In the app's own files that go to tabs and phones."""
    lacks, web_app = make_missing_module_test(app_dir), read_web_app(app_dir)
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        for name in sorted(archive.namelist()):
            found = []
            if name.startswith("pages/") and name.removeprefix("pages/") in bundle.pages:
                found = page_mistakes(name, archive.read(name))
            elif _is_running_code(name, facts):
                source, is_web_app = archive.read(name), web_app is not None
                found = _find_code_mistakes(
                    source, lacks, web_app, atomic=facts.atomic_requests, audits=facts.audits
                )
                if facts.why_not_in_tabs:
                    found = [one for one in found if not _ABOUT_TABS.search(one[1])]
                found += data_mistakes(
                    source, facts.databases, facts.folders, is_web_app=is_web_app
                )
            yield from (f"{name}:{line}: {text}" for line, text in found)


def _find_idle_code(facts: AppFacts, bundle: Bundle) -> Iterator[str]:
    """Find what handlers and pages do in vain. A web app has neither of ftweb's kind."""
    if facts.modules is not None:
        return
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        for name in sorted(archive.namelist()):
            if _is_running_code(name, facts):
                found = find_handler_mistakes(archive.read(name))
                yield from (f"{name}:{line}: {text}" for line, text in found)
    pages = {
        name: content.decode("utf-8-sig", errors="replace")
        for name, content in sorted(bundle.pages.items())
        if is_html(name) or is_script(name)
    }
    for name, page in pages.items():
        found = [*find_script_mistakes(name, pages), *find_message_mistakes(name, pages, facts)]
        found += find_display_mistakes(name, page, bundle.pages, has_routes=facts.serves_http)
        yield from (f"pages/{name}:{line}: {text}" for line, text in sorted(found))


def _is_running_code(name: str, facts: AppFacts) -> bool:
    """A web app's project also has scripts and tests, which no tab runs."""
    if facts.modules is not None:
        return name in facts.modules
    return name.endswith(".py") and not name.startswith(f"{SITE}/")


def _find_code_mistakes(
    source: bytes,
    lacks: Callable[[str], bool],
    web_app: WebApp | None,
    *,
    atomic: bool,
    audits: bool = False,
) -> list[tuple[int, str]]:
    found = python_mistakes(source, lacks, atomic=atomic, audits=audits)
    given = () if web_app is None else web_app.environment
    if (tree := parse_python(source)) is None:
        return found
    with contextlib.suppress(ValueError, RecursionError):
        found += find_secret_key_mistakes(tree, given)
        found += find_debug_routes(tree)
        is_wsgi = web_app is not None and (web_app.target == MANAGE or "wsgi:" in web_app.target)
        found += find_blocking_views(tree, is_wsgi=is_wsgi)
    return found


_HOSTS: Final = {
    "anyone": "any device that joins",
    "trusted": "the presenter's devices, and phones that the presenter lets in",
}


def _describe_web_app(found: dict[str, Any], arguments: str, kept: str) -> str:
    return "\n".join(
        [
            f"{found['name']} can be run: ftweb run {arguments}",
            f"  packages         {', '.join(found['packages']) or 'none'}",
            f"  keeps            {kept or 'nothing, so a request that writes a file fails'}",
            f"  a host loads     {found['files']} files, {found['bytes'] / 1000:,.1f} kB",
            *(f"Note: {note}" for note in found["notes"]),
        ]
    )


def _for_people(found: dict[str, Any], app_dir: Path, flag: str) -> str:
    pages = [name for name in found["pages"] if name.endswith(".html")]
    own = "" if found["presenter_page"] or not pages else " (the presenter opens it, too)"
    kept = ", ".join([*found["databases"], *found["folders"]])
    typed = quote_path(app_dir)
    if (web_app := read_web_app(app_dir)) is not None:
        return _describe_web_app(found, format_arguments(web_app, app_dir) + flag, kept)
    lines = {
        "messages": found["messages"] or "none",
        "HTTP": "a web application" if found["http"] else "none",
        "pages": f"{', '.join(pages)}{own}" if pages else "none",
        "packages": ", ".join(found["packages"]) or "none",
        **({"keeps": kept} if kept else {}),
        "hidden state": ", ".join(found["hidden"]) or "none: every page gets all of it",
        "too few left": found["on_quorum_loss"],
        "can take over": _HOSTS[found["hosting"]] if found["runs_in_tabs"] else "no tab",
        "a host loads": f"{found['files']} files, {found['bytes'] / 1000:,.1f} kB",
        "simulation": f"ftweb simulate --app {typed}" if found["simulation"] else "none",
    }
    return "\n".join(
        [
            f"{found['name']} can be run: ftweb run {typed}{flag}",
            *(f"  {name:<16} {value}" for name, value in lines.items()),
            *(f"Note: {note}" for note in found["notes"]),
        ]
    )
