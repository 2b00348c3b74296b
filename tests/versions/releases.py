"""The releases that ``record_release.py`` has recorded: 0.1 is commit 6e7b3c5, 1.0 is 0744fcd.

1.1-final is 5fa39e1 and 1.2-final is fef44afe, which were released as 1.1 and 1.2. The records 1.1
and 1.2 are of earlier commits. 1.3 was recorded at 384b024c.
"""

import zipfile
from pathlib import Path

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
RELEASES = sorted(path.parent.name for path in HERE.glob("*/release.zip"))


def names(release):
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        return archive.namelist()


APPS = [
    (release, name.split("/")[1])
    for release in RELEASES
    for name in sorted(names(release))
    if name.startswith("examples/") and name.endswith("/app.py")
]

WITH_TERM = [release for release in RELEASES if "term/state.json" in names(release)]
"""The records that have a class with a list and an archived lesson (``term.py``)."""

WITH_IMPORTS = [release for release in RELEASES if (HERE / release / "imports.json").exists()]
"""The releases whose voting app loads ``/ftweb/questions.js`` (``record_imports.py``)."""


def unpack(release, folder):
    """Returns a folder with the release's ``examples``, ``docs`` and ``data``."""
    with zipfile.ZipFile(HERE / release / "release.zip") as archive:
        archive.extractall(folder / release)
    return folder / release


def recorded_surface(release):
    return set((HERE / release / "surface.txt").read_text("utf-8").splitlines())


def read_question_files() -> dict[str, list[int]]:
    """Return the bytes of the files that ``record_imports.py`` reads, in a form for JavaScript."""
    with zipfile.ZipFile(HERE / "question-files.zip") as archive:
        return {name: list(archive.read(name)) for name in archive.namelist()}
