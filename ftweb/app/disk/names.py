"""Says which file names every machine's disk can hold.

Any machine may host next. Windows forbids some characters and names. It and macOS take two names
for one if they differ only in case, and macOS also if they differ only in how an accent is encoded.
Such names are *twins*.
"""

from __future__ import annotations

import ntpath
import os
import re
import unicodedata
from collections.abc import Container, Iterable
from itertools import accumulate
from pathlib import Path
from typing import Final

from ftweb.errors import LimitError

PART_BYTES: Final = 255
"""The longest name of one file or folder on Linux. Others allow at least as much."""

_SHORT_NAME: Final = re.compile(r"(?=[^.]{3,8}(\.|$))[^.]+~\d+(\.[^.]{1,3})?")
"""Windows gives each long name a second one of this form, such as ``HOLIDA~1.JPG``."""


def fold_name(name: str) -> str:
    """Return a form of a name that its twins share. A folder's slash is dropped."""
    decomposed = unicodedata.normalize("NFD", name.removesuffix("/"))
    return unicodedata.normalize("NFD", decomposed.upper().casefold())


def last_part(name: str) -> str:
    return name.removesuffix("/").rpartition("/")[2]


def is_refused_by_windows(part: str) -> bool:
    """Return whether Windows refuses this name of one file or folder, or takes it for another."""
    return ntpath.isreserved(f"folder/{part}") or _SHORT_NAME.fullmatch(part) is not None


def check_new_names(new: Iterable[str], remaining: Iterable[str]) -> None:
    """Check that every disk can hold these files and folders, beside those that exist already.

    Raises:
        LimitError: one cannot.
    """
    taken = set(map(fold_name, remaining))
    for name in new:
        why, part = "", last_part(name)
        if (folded := fold_name(name)) in taken:
            # The twin is not named: it may be another visitor's.
            why = "Windows or macOS would take it for another file's, which differs only in case"
            why += " or in how an accent is encoded"
        elif is_refused_by_windows(part):
            why = (
                'Windows allows none of < > : " | ? *, no dot or space at the end, and no name '
                "such as CON, NUL, COM1 or PHOTO~1"
            )
        elif len(part.encode()) > PART_BYTES:
            why = f"Linux allows only {PART_BYTES} bytes"
        if why:
            raise LimitError(
                f"The file name {name!a:.80} cannot be kept: {why}. Nothing was changed. "
                "Give the file another name."
            )
        taken.add(folded)


def leads_to_twin(root: Path, name: str, known: Container[str] = ()) -> bool:
    """Return whether this disk takes a path, or a folder above it, for one that is spelt otherwise.

    ``known`` has names that are sure to be spelt rightly. They spare a look into their folders.
    """
    for step in accumulate(name.removesuffix("/").split("/"), "{}/{}".format):
        if step in known or f"{step}/" in known:
            continue
        try:
            (path := root / step).lstat()
            if path.name not in os.listdir(path.parent):  # noqa: PTH208 (only the names matter)
                return True
        except OSError, ValueError:
            return False
    return False
