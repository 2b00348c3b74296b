"""Lists and unpacks the recorded data of every release, and the programs of the baseline.

0.1 is commit 6e7b3c5, and 1.0 is 0744fcd. 1.1-final is 5fa39e1, 1.2-final is fef44afe and 1.3-final
is 59c39e3d, which were released as 1.1, 1.2 and 1.3. The records without "-final" are of earlier
commits, 1.3 of 384b024c. 0.1-early is 0ce230b, and 0.1-late is 69efdb5. The data of 1.4 is of
90c8d0d1, which saves the same as its release, c51cdfef.

``parted.zip`` has the data of two laptops that shared a lesson and then parted, as in
``tests/bridge/laptops.py``. In that of 1.1, the first laptop has since taught two classes alone.

The baseline is the last release: its examples, the code in its docs, and its public surface.
"""

import atexit
import functools
import gzip
import json
import shutil
import tempfile
import zipfile
from pathlib import Path
from typing import Any, NamedTuple

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
BASELINE = HERE / "baseline"


def list_records(file):
    """Return the records that have a file of this name, the oldest first."""
    return sorted(path.parent.name for path in HERE.glob(f"*/{file}"))


@functools.cache
def list_members(path):
    with zipfile.ZipFile(path) as archive:
        return sorted(archive.namelist())


def extract(path, folder, *parts):
    """Extract the members of a zip file whose paths begin with one of ``parts``, or else all."""
    with zipfile.ZipFile(path) as archive:
        wanted = [name for name in archive.namelist() if name.startswith(parts or "")]
        archive.extractall(folder, wanted)
    return folder


RELEASES = list_records("release.zip")

APPS = [
    (release, Path(name).stem)
    for release in RELEASES
    for name in list_members(HERE / release / "release.zip")
    if Path(name).parent == Path("data") and name.endswith(".json")
]
"""Each release with each app whose data it has."""

WITH_TERM = [
    one for one in RELEASES if "term/state.json" in list_members(HERE / one / "release.zip")
]
"""The records that have a class with a list and an archived lesson (``term.py``)."""

PROGRAM_FILES = list_members(BASELINE / "programs.zip")

PROGRAMS = [
    Path(name).parent.name for name in PROGRAM_FILES if Path(name).match("examples/*/app.py")
]
"""The names of the baseline's example apps."""


def unpack(release, folder, *parts):
    """Return a folder with the release's ``data`` and ``term``.

    If ``parts`` are given, it has only the paths that begin with one of them.
    """
    return extract(HERE / release / "release.zip", folder / release, *parts)


def unpack_data(release, app, folder):
    """Return a fresh copy of an app's data directory."""
    return unpack(release, folder, f"data/{app}/") / "data" / app


def unpack_programs(folder, *parts):
    """Return a folder with the baseline's ``examples`` and ``docs``, or with these parts."""
    return extract(BASELINE / "programs.zip", folder / "baseline", *parts)


@functools.cache
def unpack_app(app):
    """Return the folder of an app of the baseline. All tests share it, so none may change it."""
    folder = Path(tempfile.mkdtemp(prefix="recorded-app-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return unpack_programs(folder, f"examples/{app}/") / "examples" / app


def read_file(release, name):
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        return archive.read(name)


class SavedScene(NamedTuple):
    """What a release's voting app has saved in a scene of ``scenes.py``."""

    version: int
    state: dict[str, Any]
    files: dict[str, Any]
    """The archived runs, by id."""
    result: Any
    """What the scene returned."""


def read_scene(release, name):
    scenes = json.loads(gzip.decompress((HERE / release / "scenes.json.gz").read_bytes()))
    return SavedScene(**scenes[name])


def read_baseline_surface():
    return set((BASELINE / "surface.txt").read_text("utf-8").splitlines())


def read_removals():
    """Return the beginnings of the baseline's lines that the next release gives up on purpose."""
    return (BASELINE / "removed.txt").read_text("utf-8").splitlines()


def read_question_files() -> dict[str, list[int]]:
    """Return the bytes of the files that ``record_imports.py`` reads, in a form for JavaScript."""
    with zipfile.ZipFile(HERE / "question-files.zip") as archive:
        return {name: list(archive.read(name)) for name in archive.namelist()}
