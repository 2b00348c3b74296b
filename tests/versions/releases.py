"""Lists and unpacks the records of releases.

0.1 is commit 6e7b3c5, and 1.0 is 0744fcd. 1.1-final is 5fa39e1, 1.2-final is fef44afe and 1.3-final
is 59c39e3d, which were released as 1.1, 1.2 and 1.3. The records without "-final" are of earlier
commits, 1.3 of 384b024c. 1.3-final has the programs and surface of 1.3, so it holds only data.
The record of 1.4 is of commit 90c8d0d1.

Tests open the data of every record, but run a program only once if several records hold it.
"""

import atexit
import functools
import shutil
import tempfile
import zipfile
from pathlib import Path

HERE = Path(__file__).parent
ROOT = HERE.parents[1]


def list_records(file):
    """Return the records that have a file of this name, the oldest first."""
    return sorted(path.parent.name for path in HERE.glob(f"*/{file}"))


@functools.cache
def read_checksums(release):
    """Return the size and CRC of each file in a ``release.zip``, by its path."""
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        files = [one for one in archive.infolist() if not one.is_dir()]
    return {one.filename: (one.file_size, one.CRC) for one in files}


RELEASES = list_records("release.zip")

APPS = [
    (release, name.split("/")[1])
    for release in RELEASES
    for name in sorted(read_checksums(release))
    if name.startswith("examples/") and name.endswith("/app.py")
]


def group_identical_apps(*ignored):
    """Return the records that hold each distinct app, by the last of them and the app's name.

    Files whose paths within the app begin with one of ``ignored`` may differ.
    """
    groups = {}
    for release, app in APPS:
        folder = f"examples/{app}/"
        content = frozenset(
            (name, checksum)
            for name, checksum in read_checksums(release).items()
            if name.startswith(folder) and not name.removeprefix(folder).startswith(ignored)
        )
        groups.setdefault((app, content), []).append(release)
    return {(releases[-1], app): releases for (app, _), releases in groups.items()}


PROGRAMS = group_identical_apps("README.md")

WITH_TERM = [release for release in RELEASES if "term/state.json" in read_checksums(release)]
"""The records that have a class with a list and an archived lesson (``term.py``)."""

WITH_IMPORTS = list_records("imports.json")
"""The releases whose voting app loads ``/ftweb/questions.js`` (``record_imports.py``)."""


def unpack(release, folder, *parts):
    """Return a folder with the release's ``examples``, ``docs``, ``data`` and ``term``.

    If ``parts`` are given, it has only the paths that begin with one of them.
    """
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        wanted = [name for name in archive.namelist() if name.startswith(parts or "")]
        archive.extractall(folder / release, wanted)
    return folder / release


def unpack_data(release, app, folder):
    """Return a fresh copy of an app's data directory."""
    return unpack(release, folder, f"data/{app}/") / "data" / app


@functools.cache
def unpack_app(release, app):
    """Return the folder of an app's sources. All tests share it, so none may change it."""
    folder = Path(tempfile.mkdtemp(prefix="recorded-app-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return unpack(release, folder, f"examples/{app}/") / "examples" / app


def read_file(release, name):
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        return archive.read(name)


def recorded_surface(release):
    return set((HERE / release / "surface.txt").read_text("utf-8").splitlines())


def read_question_files() -> dict[str, list[int]]:
    """Return the bytes of the files that ``record_imports.py`` reads, in a form for JavaScript."""
    with zipfile.ZipFile(HERE / "question-files.zip") as archive:
        return {name: list(archive.read(name)) for name in archive.namelist()}
