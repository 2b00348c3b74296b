"""Imports an app in a child process (:mod:`ftweb.bridge.base.app_process`), and describes it.

Unless it is checked for a native host, the app can import only what tabs have (:mod:`.tabs`), and
use only what their Python has (:mod:`.newer_python`).
"""

from __future__ import annotations

import contextlib
import os
import re
import sys
import traceback
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypedDict

import msgspec
from msgspec import inspect as types

from ftweb.app import Server, load_app
from ftweb.app.api.loader import uses_disk
from ftweb.app.disk.workspace import COPY_PREFIX
from ftweb.app.native_lock import NativeLock
from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.app_process import UnfinishedJobError, run_app_job
from ftweb.bridge.base.escapes import escape_controls
from ftweb.cli.checks import web_project
from ftweb.cli.checks.newer_python import TOO_NEW, refuse_newer_python
from ftweb.cli.checks.notes import collect_notes
from ftweb.cli.checks.read_variables import VariableRecord
from ftweb.cli.checks.tabs import guard, import_as_at_boot
from ftweb.errors import AppLoadError
from ftweb.flyweb.wsgi import kind_of
from ftweb.native.machine_files import MachineFileGuard
from ftweb.tab.patches import Place

if TYPE_CHECKING:
    from ftweb.cli.checks.packages import Packages

IMPORT_SECONDS = 30.0
"""An app that takes longer to import would be too slow to take over in a tab."""

WEB_APP_PATIENCE = 3
"""A web app has that many times as long. Its packages may be large, and are not compiled yet."""

IMPORTS = 8
"""How often a web app is imported at most, to find all the modules that it lacks."""

SHOWN_FRAMES = 4

ONLY_IN_TABS = "Only in a tab"

NATIVE_ADVICE = "`ftweb run --native` runs it in this machine's own Python, without a tab."


class MemberFacts(TypedDict):
    """What a handler asks of one member of its messages."""

    required: bool
    kind: str
    """``text`` or ``number`` if only that fits, null aside."""
    choices: list[str]
    """The only texts that fit, if they are listed."""


@dataclass(frozen=True, kw_only=True, slots=True)
class AppFacts:
    """What the bridge needs to know about an app without importing it."""

    name: str
    state: Any
    """The initial state."""
    version: int
    options: dict[str, str]
    """``on_quorum_loss``, ``hosting``, ``replication``, ``ack``."""
    standbys: int
    """How many devices stand by."""
    sealed: list[str]
    """The types of message that clients seal."""
    messages: str | None
    """The names of the message handlers; None if there are none."""
    serves_http: bool
    packages: tuple[str, ...]
    """The app's dependencies, with versions."""
    databases: list[str]
    folders: list[str]
    unclear_kind: bool
    """The mounted app may be WSGI, and is taken for ASGI."""
    atomic_requests: bool = True
    audits: bool = False
    """It wants the laptop to check its results."""
    requests: dict[str, dict[str, MemberFacts]] = field(default_factory=dict)
    """The members of each type of message that has a handler of its own."""
    takes_any_message: bool = False
    """It has ``on_receive``."""
    notes: list[str] = field(default_factory=list)
    """On its packages and settings."""
    modules: list[str] | None = None
    """For a web app, the paths of those of its files that the import has run."""
    typescript: str = ""
    """The types of its requests, if they were asked for."""
    why_not_in_tabs: str = ""
    """Empty unless only native hosts can run it."""
    variables: dict[str, tuple[str, int]] = field(default_factory=dict)
    """The file and line that reads each environment variable."""


@dataclass(frozen=True, kw_only=True, slots=True)
class _Failure:
    """Why an import has failed."""

    code: str
    message: str
    missing: list[str]
    """The modules that tabs lack, if that is the cause."""
    modules: list[str]
    traceback: str


class ObstaclesError(AppLoadError):
    """A web app cannot be imported. ``modules`` are those of its files that have run."""

    def __init__(self, obstacles: Sequence[str], modules: Sequence[str], code: str) -> None:
        listed = "".join(f"\n  - {text}" for text in obstacles)
        many = f"{len(obstacles)} things keep this app from running in a tab:{listed}\n"
        super().__init__(many if len(obstacles) > 1 else obstacles[0], code=code)
        self.modules = modules


def check_app(
    app_dir: Path,
    *,
    timeout: float = IMPORT_SECONDS,
    typescript: bool = False,
    native: bool | None = None,
    is_for_start: bool = False,
) -> AppFacts:
    """Import an app in another process.

    Args:
        native: it is enough if a native host can run it. By default that is so if the last check
            has found that only one can, or has chosen versions for one.
        is_for_start: it must get the variables that it reads (:mod:`.withheld`).

    Raises:
        AppLoadError: ``app_missing``, ``app_broken`` (with file and line) and so on.
    """
    is_web_app = read_web_app(app_dir) is not None
    if not (is_web_app or (app_dir / "app.py").is_file()):
        what = "it has no app.py" if app_dir.is_dir() else "there is no such directory"
        if app_dir.is_file():
            what = "that is a file"
        raise AppLoadError(
            f"There is no app at {app_dir}: {what}. Give the directory that holds app.py or "
            "Django's manage.py, or MODULE:APP as for gunicorn.",
            code="app_missing",
        )
    from ftweb.bridge.base.bundle import note_declared_data  # late: the child must not load it
    from ftweb.cli.checks.full_paths import refuse_full_paths_in_settings
    from ftweb.cli.checks.native_packages import load_native_lock, save_native_lock

    if is_for_start:  # the import would fail with vaguer advice
        refuse_full_paths_in_settings(app_dir, ())
    native = any(load_native_lock(app_dir)) if native is None else native
    job = _CheckJob(typescript=typescript, is_for_start=is_for_start, is_for_native_host=native)
    lock = NativeLock()
    if native:
        found, packages, lock = _check_for_native_host(app_dir, job, timeout)
    else:
        found, packages = _check_for_tabs(app_dir, job, timeout)
    if is_for_start:
        refuse_full_paths_in_settings(app_dir, found["databases"] + found["folders"])
    save_native_lock(app_dir, lock)
    note_declared_data(app_dir, databases=found["databases"], folders=found["folders"])
    found["notes"][:0] = collect_notes(_describe_packages, packages, is_web_app=is_web_app)
    return AppFacts(**found, packages=packages.installed, why_not_in_tabs=lock.reason)


def _check_for_native_host(
    app_dir: Path, job: _CheckJob, timeout: float
) -> tuple[dict[str, Any], Packages, NativeLock]:
    """Import an app as a tab would, or else as a native host would."""
    from ftweb.cli.checks.native_packages import prepare_for_native_host  # late, as above
    from ftweb.cli.checks.withheld import describe_laptop_variables

    packages, lock = prepare_for_native_host(app_dir)
    if not lock.reason:
        if not isinstance(found := _import_app(app_dir, job, timeout), _Failure):
            unlike = describe_laptop_variables(app_dir, found["variables"])
            return found, packages, lock._replace(reason=unlike)
        # The rest is advice, and the path would make bundles differ.
        reason = re.split(
            r"\. (?=[A-Z])", found.message.replace(f"{app_dir.absolute()}{os.sep}", "")
        )
        lock = NativeLock(f"{reason[0].rstrip('.')}.")
    as_native = msgspec.structs.replace(job, place="job")
    if isinstance(found := _import_app(app_dir, as_native, timeout), _Failure):
        trace = f"\n{found.traceback.strip()}\n" if found.traceback else ""
        raise AppLoadError(found.message + trace, code=found.code)
    return found, packages, lock


def _check_for_tabs(
    app_dir: Path, job: _CheckJob, timeout: float
) -> tuple[dict[str, Any], Packages]:
    """Import an app as a tab would, and fetch the packages that the import turns out to need."""
    from ftweb.cli.checks.packages import prepare  # late, as above

    is_web_app = read_web_app(app_dir) is not None
    packages, tried = prepare(app_dir), set[str]()
    while isinstance(found := _import_app(app_dir, job, timeout), _Failure):
        failures = [found]
        while is_web_app and failures[-1].missing and len(failures) < IMPORTS:
            # With stand-ins for what is missing, the import gets to the next obstacle.
            faked = [name for failure in failures for name in failure.missing]
            further = _import_app(app_dir, _CheckJob(faked=faked), timeout)
            if not (isinstance(further, _Failure) and further.missing):
                break  # a stand-in may have caused any other error
            failures.append(further)
        wanted = (packages.find_left_out(name) for one in failures for name in one.missing)
        untried = sorted(set(filter(None, wanted)) - tried) if is_web_app else []
        for package in untried:
            tried.add(package)
            packages = prepare(app_dir, needed=package)
        if all(package in packages.left_out for package in untried):
            raise _explain_failures(failures, packages, is_web_app=is_web_app)
    return found, packages


def _describe_packages(packages: Packages, *, is_web_app: bool) -> Iterator[str]:
    lock = ".ftweb/" * is_web_app + "requirements.lock"
    if packages.left_out:
        yield (
            f"Left out, for want of a wheel for tabs: {', '.join(packages.left_out)}. That matters "
            f"only if the app imports one of them later. {NATIVE_ADVICE}"
        )
    for package, why in packages.left_out.items():
        if "Pyodide has a wheel" in why:
            yield f"As for {package}, {why}. To try again, delete the file {lock}."
    for new, old in packages.replaced.items():
        if "==" in old and new != old:
            yield f"The app gets {new} in place of {old}, since Pyodide has only that version."


def _explain_failures(
    failures: list[_Failure], packages: Packages, *, is_web_app: bool
) -> AppLoadError:
    obstacles, code = [], failures[0].code
    for failure in failures:
        left_out = dict.fromkeys(filter(None, map(packages.find_left_out, failure.missing)))
        if not left_out:
            obstacles.append(failure.message)
        for package in left_out:
            code, place = "packages_failed", failure.message.partition(": ")[0]
            obstacles.append(
                f"Tabs cannot run {package}: {packages.left_out[package]}. {place} needs it. Take "
                "another package or another version, or let the app do without it."
            )
        others = [name for name in failure.missing if not packages.find_left_out(name)]
        if left_out and others:
            obstacles.append(f"Tabs have no module {', '.join(map(repr, others))} either.")
    if code == "packages_failed" or any(map(_is_only_in_tabs, failures)):
        obstacles[-1] = f"{obstacles[-1].rstrip('.')}.\n{NATIVE_ADVICE}"
    if not is_web_app:
        return AppLoadError(" ".join(obstacles), code=code)
    if failures[0].traceback and not failures[0].missing:
        obstacles[0] += f"\n{failures[0].traceback}\n"
    return ObstaclesError(obstacles, failures[-1].modules, code)


def _is_only_in_tabs(failure: _Failure) -> bool:
    """Return whether an import has failed for want of something that any other Python has."""
    modules = (name.partition(".")[0] for name in failure.missing)
    signs = rf"\ba thread|\bthreads\b|{TOO_NEW}|^{ONLY_IN_TABS}"
    return bool(re.search(signs, failure.message)) or any(
        name in sys.stdlib_module_names for name in modules
    )


def _import_app(app_dir: Path, job: _CheckJob, timeout: float) -> dict[str, Any] | _Failure:
    """Have a child import the app, and return its facts or why that has failed."""
    from ftweb.bridge.base.absent import find_absent_files  # late, as above
    from ftweb.bridge.pages.assets import find_runtime
    from ftweb.cli.checks.requirements import find_requirements
    from ftweb.cli.checks.withheld import refuse_withheld_variables

    absent = map(os.fsencode, find_absent_files(app_dir.absolute()))
    job = msgspec.structs.replace(job, absent=list(absent))
    with contextlib.suppress(AppLoadError):  # a missing runtime is reported when serving
        job = msgspec.structs.replace(job, runtime=os.fsencode(find_runtime()))
    web_app = read_web_app(app_dir)
    name = app_dir / "app.py" if web_app is None else web_app.target
    seconds = timeout if web_app is None else WEB_APP_PATIENCE * timeout
    try:
        facts, failure = run_app_job(app_dir, job, timeout=seconds)
    except UnfinishedJobError as error:
        if error.status is None:
            raise AppLoadError(
                f"{name} was not imported within {seconds:g} s. Does it wait for "
                "something, or loop, at its top level?"
            ) from None
        raise AppLoadError(
            f"{name} ended Python while it was imported (status "
            f"{error.status}){f': {error.last_words}' if error.last_words else '.'}"
        ) from None
    if failure and failure.missing and web_app and find_requirements(app_dir) is None:
        failure = _advise_requirements(failure)
    if job.is_for_start and not (failure and failure.missing):
        refuse_withheld_variables(app_dir, facts["variables"], native=job.is_for_native_host)
    if failure is None and job.judges_django_errors:
        failure = _compare_django_errors(app_dir, facts, timeout)
    return failure or facts


def _advise_requirements(failure: _Failure) -> _Failure:
    """Say how to name packages, for a web app that lacks one and has no list of them."""
    is_standard = failure.missing[0].partition(".")[0] in sys.stdlib_module_names
    if is_standard or "--requirements" in failure.message:
        return failure
    advice = (
        "The project's folder has no requirements.txt or pyproject.toml. If its packages are "
        "listed elsewhere, add: --requirements FILE"
    )
    return replace(failure, message=f"{failure.message.rstrip('.?')}. {advice}")


def _compare_django_errors(app_dir: Path, facts: dict[str, Any], timeout: float) -> _Failure | None:
    """Return a failure if Django's system check has errors only within the limits of a tab."""
    errors = [note for note in facts["notes"] if note.startswith(web_project.DJANGO_SAYS)]
    if not errors:
        return None
    unlimited = _import_app(app_dir, _CheckJob(place="job"), timeout)
    if isinstance(unlimited, _Failure):
        return None
    if not (errors := [note for note in errors if note not in unlimited["notes"]]):
        return None
    message = f"{ONLY_IN_TABS}, {' '.join(errors)}"
    return _Failure(
        code="app_broken", message=message, missing=[], modules=facts["modules"], traceback=""
    )


class _CheckJob(msgspec.Struct, frozen=True, kw_only=True):
    """Asks for the fields of :class:`AppFacts` that an import shows."""

    place: Place = "check"
    """For a native host it is "job", and the app can import anything."""
    runtime: bytes = b""
    """The directory of the browser runtime."""
    faked: list[str] = []
    """Missing modules, for which the child is to have stand-ins."""
    absent: list[bytes] = []
    """Files and folders that tabs lack."""
    typescript: bool = False
    is_for_start: bool = False
    is_for_native_host: bool = False

    @property
    def judges_django_errors(self) -> bool:
        """Whether an error of Django's system check that only tabs have makes the import fail.

        Work on the data, such as a backup, does not need the app to serve.
        """
        return self.place == "check" and (self.is_for_start or self.is_for_native_host)

    def run(self, folder: Path) -> tuple[dict[str, Any], _Failure | None]:
        sys.dont_write_bytecode = True  # also for what is imported after the app
        if self.typescript:
            from ftweb.cli.checks.declarations import declarations  # before the guard: tabs lack it
        absent = [os.fsdecode(name) for name in self.absent]
        record = None if read_web_app(folder) is None else web_project.ImportRecord()
        variables = VariableRecord(folder)
        if self.is_for_start:
            MachineFileGuard(None if uses_disk(folder) else folder, is_web_app=record is not None)
        if self.place == "check" and self.runtime:
            refuse_newer_python(folder)
            guard(folder, Path(os.fsdecode(self.runtime)), self.faked)
        try:
            if self.place == "check":
                import_as_at_boot(folder)
            server = load_app(folder, outlined=True, absent=absent)
            facts = _list_facts(server)
            if record is not None:
                web_project.import_django_views(server, folder)
                record.check_databases(server)
                facts["modules"] = list(record.modules)
            facts["notes"] = web_project.describe_settings(
                server, is_web_app=record is not None, needs_modules=self.judges_django_errors
            )
            if self.typescript:
                facts["typescript"] = declarations(server)
        except AppLoadError as error:
            failure = _describe_failure(error, folder, list(record.modules if record else ()))
            return {"variables": variables.list_places()}, failure
        return facts | {"variables": variables.list_places()}, None


def _list_facts(server: Server) -> dict[str, Any]:
    return {
        "name": server.name,
        "state": server.initial_state,
        "version": server.version,
        "standbys": server.standbys,
        "sealed": server.sealed_types,
        "options": {
            "on_quorum_loss": server.on_quorum_loss,
            "hosting": server.hosting,
            "replication": server.replication,
            "ack": server.ack,
        },
        "messages": ", ".join(server.handler_names) or None,
        "serves_http": server.web is not None,
        "databases": server.databases,
        "folders": server.folders,
        "unclear_kind": server.web is not None and not (server.web_kind or kind_of(server.web)),
        "atomic_requests": server.atomic_requests,
        "audits": server.audit,
        "requests": {
            message_type: {one.name: _describe_member(one) for one in handler.fields}
            for message_type, handler in server.message_handlers.items()
        },
        "takes_any_message": server.handler is not None,
    }


def _describe_member(member: types.Field) -> MemberFacts:
    wanted = member.type
    if isinstance(wanted, types.UnionType):
        others = [one for one in wanted.types if not isinstance(one, types.NoneType)]
        wanted = others[0] if len(others) == 1 else wanted
    if isinstance(wanted, types.Metadata):
        wanted = wanted.type
    values = wanted.values if isinstance(wanted, types.LiteralType) else ()
    choices = [value for value in values if isinstance(value, str)]
    kind = "number" if isinstance(wanted, types.IntType | types.FloatType) else ""
    if isinstance(wanted, types.StrType):
        kind = "text"
    return {"required": member.required, "kind": kind, "choices": choices}


def _describe_failure(error: AppLoadError, folder: Path, modules: list[str]) -> _Failure:
    missing: list[str] = []
    cause = link = error.__cause__
    while link is not None and not missing:  # a framework may have wrapped it
        if isinstance(link, ModuleNotFoundError):
            missing = getattr(link, "names", list(filter(None, [link.name])))
        link = link.__cause__ or link.__context__
    frames = traceback.extract_tb(None if cause is None else cause.__traceback__)
    last = [one for one in frames if not re.search(r"^<|ftweb[/\\](app|cli)\b", one.filename)]
    shown = [(one.filename, one.lineno or 0, one.name, one.line) for one in last[-SHOWN_FRAMES:]]
    text = "".join(traceback.format_list(shown)).rstrip()
    text = re.sub(
        rf'(?<=File ")[^"]*{COPY_PREFIX}\w+.{re.escape(folder.resolve().name)}',
        lambda _: str(folder),
        text,
    )
    return _Failure(
        code=error.code,
        message=escape_controls(error.message),
        missing=missing,
        modules=modules,
        traceback=escape_controls(text),
    )
