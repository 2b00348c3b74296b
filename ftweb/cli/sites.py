"""Ties a project's folder to its data directories, so that no command starts on other data unasked.

A *site* here is one data directory of an app that is not built in. Two records make the tie:

- The directory's label names the project's path (:mod:`ftweb.bridge.data.label`).
- The project lists its sites in :data:`SITES_FILE`, which moves with it. That has a web app's
  options too. They are not in the data directory, or a backup could choose what the app runs.

So a project that has moved goes on with its data. Where another directory could be meant, as in a
copy of the project, the command is refused until ``--data`` says which.
"""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app.api.loader import KEPT
from ftweb.app.web_app import WebApp, read_web_app
from ftweb.bridge.backups.restore import has_data
from ftweb.bridge.base.private import write_private
from ftweb.bridge.data.label import Label, read_label, save_label
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.cli.datadir import data_dir_of, label_of, user_data_dir
from ftweb.cli.env_files import read_overridden_values
from ftweb.cli.terminal import confirm
from ftweb.errors import AppLoadError, FtwebError

SITES_FILE: Final = f"{KEPT}/sites.json"

_CHOSEN_BY_FTWEB: Final = re.compile(r"(?!.*-rescued-).*-[0-9a-f]{8}")
"""Fits the names of default data directories, and not that of one which the user has put aside."""

type Sites = dict[Path, WebApp | None]
"""A project's data directories with their options. The one that was last run comes last."""


class UnclearDataError(FtwebError):
    """A command could mean more than one data directory."""

    def __init__(self, message: str) -> None:
        super().__init__(message, code="data_unclear")


class _SiteRecord(WebApp, frozen=True, kw_only=True):
    """A web app's entry in :data:`SITES_FILE`."""

    overridden: dict[str, str] = msgspec.field(default_factory=dict)
    """The env file's values that ``--env`` hid at the last start. No host may get them."""


def read_sites(app_dir: Path) -> Sites:
    """Return the sites that a project has listed, or raise ``AppLoadError``."""
    return _read_sites_as(app_dir, WebApp)


def recall_overridden_values(app_dir: Path, data_dir: Path) -> dict[str, str]:
    """Return the env file's values that ``--env`` hid at a site's last start."""
    record = _read_sites_as(app_dir, _SiteRecord).get(data_dir.resolve())
    return {} if record is None else record.overridden


def _read_sites_as[R: WebApp](app_dir: Path, kind: type[R]) -> dict[Path, R | None]:
    path = app_dir / SITES_FILE
    try:
        listed = msgspec.json.decode(path.read_bytes(), type=dict[str, dict[str, object] | None])
        return {
            (app_dir / name).resolve(): None if entry is None else msgspec.convert(entry, kind)
            for name, entry in listed.items()
        }
    except FileNotFoundError, NotADirectoryError:
        return {}
    except (OSError, ValueError) as error:
        raise AppLoadError(f"{path} cannot be read: {error}. Delete it.") from None


def record_site(app_dir: Path, data_dir: Path, label: Label) -> None:
    """Label a data directory, and list it in its project, with the options that the app now has.

    Raises:
        StorageError: the label cannot be written.
    """
    web_app, root, site = read_web_app(app_dir), app_dir.resolve(), data_dir.resolve()
    options = None if web_app is None else list(web_app.list_options())
    save_label(data_dir, msgspec.structs.replace(label, options=options))
    if label.built_in:
        return
    others = {one: got for one, got in _read_sites_as(root, _SiteRecord).items() if read_label(one)}
    others.pop(site, None)
    record = None
    if web_app is not None:
        overridden = read_overridden_values(root, web_app)
        record = _SiteRecord(**msgspec.structs.asdict(web_app), overridden=overridden)
    listed = {
        str(path.relative_to(root) if path.is_relative_to(root) else path): given
        for path, given in (others | {site: record}).items()
    }
    # An app's folder may be read-only. Its labels still tell which data is its own.
    with suppress(OSError, UnicodeError):
        (root / KEPT).mkdir(exist_ok=True)
        (root / KEPT / ".gitignore").write_text("*\n", "utf-8")
        write_private(root / SITES_FILE, msgspec.json.encode(listed))


def find_site(app_dir: Path, name: str, *, is_named: bool) -> Path:
    """Return the data directory for a command without ``--data``. It need not exist.

    Args:
        is_named: the user has given the name, so sites with other names are not meant.

    Raises:
        UnclearDataError: with the options that would choose.
    """
    here = label_of(app_dir, name)
    usual, listed = data_dir_of(here), read_sites(app_dir)
    real, known = usual.resolve(), _list_related(app_dir, name)
    own = [
        path
        for path, label in known.items()
        if label.name == name
        and _is_default(path)
        and (label.app == here.app or (path in listed and _has_moved(label)))
    ]
    if real in own and real in listed:
        return usual
    if found := [path for path in own if path in listed]:
        if not (_has_moved(known[found[-1]]) and has_data(usual)):
            return found[-1]
        raise _make_choice_error(here, {found[-1]: known[found[-1]]}, usual)
    if (label := read_label(usual)) and label.app != here.app and not _has_moved(label):
        raise UnclearDataError(
            f"The data that this path had now belongs to the project in {label.app}. To take it "
            f"back, add: {quote_for_shell('--data', usual)}\nFor a separate site, give this one "
            "another name with --name.\n"
        )
    if has_data(usual):
        return usual
    if own:
        return own[-1]
    if meant := {path: one for path, one in known.items() if not is_named or one.name == name}:
        raise _make_choice_error(here, meant, usual)
    return usual


def has_site_named(app_dir: Path, name: str) -> bool:
    """Return whether a project has data under a name, or had before it moved."""
    here = str(app_dir.resolve())
    labels = _list_related(app_dir, name).values()
    return any(one.name == name and (one.app == here or _has_moved(one)) for one in labels)


def was_native(app_dir: Path, *, name: str | None, data: Path | None) -> bool:
    """Return whether the site that a command means was last run with ``--native``.

    The name of an app with an ``app.py`` is unknown before its import, so without ``name`` and
    ``data`` its latest site counts.
    """
    if label_of(app_dir, "").built_in:
        return False
    web_app = read_web_app(app_dir)
    if data is None and (known := name or (web_app and web_app.name)):
        with suppress(UnclearDataError):
            data = find_site(app_dir, known, is_named=name is not None)
    elif data is None:
        data = next(reversed(_list_related(app_dir, "")), None)
    return data is not None and (label := read_label(data)) is not None and label.native


def check_data_is_here(app_dir: Path, data_dir: Path, *, is_chosen: bool) -> None:
    """Ask before a project starts anew whose data is gone, as on a disk that is not mounted.

    Args:
        is_chosen: the command names its data, so the project's other directories are not meant.

    Raises:
        UnclearDataError: the user does not agree, or cannot be asked.
    """
    site = data_dir.resolve()
    meant = (one for one in reversed(read_sites(app_dir)) if one == site or not is_chosen)
    if has_data(site) or (gone := next((one for one in meant if not has_data(one)), None)) is None:
        return
    found = f"This project's data was in {gone}, which is empty or gone."
    if not confirm(f"{found} Start on its first content?"):
        raise UnclearDataError(
            f"{found} If that is on a disk, mount it. If you have moved it, give its place with "
            "--data. Otherwise use `ftweb restore`, or join the site's other machines with `ftweb "
            "bridge`. To start on the project's first content, add --start-empty."
        )


def describe_other_data(app_dir: Path, data_dir: Path) -> list[str]:
    """Say which data a project has besides this directory, and where it had some before."""
    here, site = str(app_dir.resolve()), data_dir.resolve()
    label, listed = read_label(site), read_sites(app_dir)
    if label is not None and label.app != here and not label.built_in:
        return [f"This goes on with the data of {label.app}, in {data_dir}."]
    gone = [one for one in listed if one != site and not read_label(one)]
    if gone and not has_data(site):
        return [
            f"This starts on new data. The project's earlier data was in {gone[-1]}, which is not "
            "here. `ftweb restore` brings it from a backup."
        ]
    last = next(reversed(listed), site)
    if last != site and (other := read_label(last)) and other.app == here:
        return [f"This is other data than last time. That was: {_format_choice(last, other, here)}"]
    return []


def _list_related(app_dir: Path, name: str) -> dict[Path, Label]:
    """Return the sites that are, or may be, a project's. Those that it lists come last.

    One of this name whose project is gone may be its own, if it has lost its list on the way.
    """
    here, listed = str(app_dir.resolve()), read_sites(app_dir)
    beside = filter(_is_default, sorted((user_data_dir() / "ftweb").resolve().glob("*")))
    return {
        path: label
        for path in (*(one for one in beside if one not in listed), *listed)
        if (label := read_label(path)) is not None
        and not label.built_in
        and (path in listed or label.app == here or (label.name == name and _has_moved(label)))
    }


def _is_default(data_dir: Path) -> bool:
    is_beside = data_dir.parent == (user_data_dir() / "ftweb").resolve()
    return is_beside and _CHOSEN_BY_FTWEB.fullmatch(data_dir.name) is not None


def _has_moved(label: Label) -> bool:
    return not Path(label.app).is_dir()


def _format_choice(data_dir: Path, label: Label, here: str) -> str:
    if _is_default(data_dir) and label.app == here:
        return quote_for_shell("--name", label.name)
    return quote_for_shell("--data", data_dir)


def _make_choice_error(here: Label, meant: dict[Path, Label], usual: Path) -> UnclearDataError:
    lines = ["This command could mean other data than it would find. Add one of these:"]
    for path, label in reversed(meant.items()):
        whose = "this project's data" if label.app == here.app else f"the data of {label.app}"
        lines.append(f"  {_format_choice(path, label, here.app)}\n      to go on with {whose}")
    what = "go on with the data of this path" if has_data(usual) else "start on new data"
    lines.append(f"  {quote_for_shell('--data', usual)}\n      to {what}; once is enough\n")
    return UnclearDataError("\n".join(lines))
