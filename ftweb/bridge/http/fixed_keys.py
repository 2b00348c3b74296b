"""Recognises the values of ``Authorization`` that an app looks up, such as its API keys.

Such a key does not say "user 7". The app finds out whose it is in its code, its settings or the
database that it has now, so the key may outlive the history in which it was first used.
"""

from __future__ import annotations

import hashlib
import io
import re
import zipfile
from typing import Final

from ftweb.app.api.loader import SITE
from ftweb.app.disk.image import DiskImage
from ftweb.bridge.base.bundle import Bundle

_PLAIN_ID: Final = re.compile(rb"[0-9]{1,7}")
"""A token that may be a user's id and nothing else, such as ``7``. Any source has such numbers."""

_STORED_KEY: Final = re.compile(rb"[^.]{16,}|(?=.{16})[^.]*\.[^.]*")
"""Too long to be in a database by chance, and without the two dots of a JWT, which has an id."""


def is_in_code(token: bytes, bundle: Bundle) -> bool:
    """Return whether the app's own files or its settings have a token, or its hash, as a word."""
    if _PLAIN_ID.fullmatch(token):
        return False
    forms = _list_forms(token)
    word = re.compile(rb"(?<![\w-])(?:%s)(?![\w-])" % b"|".join(map(re.escape, forms)))
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        own = (archive.read(name) for name in archive.namelist() if not name.startswith(f"{SITE}/"))
        return any(word.search(text) for text in own if any(form in text for form in forms))


def is_in_database(token: bytes, disk: DiskImage) -> bool:
    """Return whether one of the app's databases has a token, or its hash.

    Ask only before the token may have ended: later its holder could write it into any row.
    """
    if not _STORED_KEY.fullmatch(token):
        return False
    forms = _list_forms(token)
    databases = (disk.read(name) for name in disk.databases if name in disk.files)
    return any(form in database for database in databases for form in forms)


def _list_forms(token: bytes) -> list[bytes]:
    return [
        token,
        *(hashlib.new(name, token).hexdigest().encode() for name in ("sha256", "sha512")),
    ]
