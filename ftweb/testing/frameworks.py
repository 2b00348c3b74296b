"""Makes web frameworks behave in a test's process as they do in a tab."""

from __future__ import annotations

import hashlib
import importlib
import os
import random
import sys
from collections.abc import Callable, Iterator
from importlib.machinery import EXTENSION_SUFFIXES
from pathlib import Path
from typing import Any, Final

from ftweb.app.api import hashing
from ftweb.app.api.loader import KEPT, packages_of
from ftweb.app.api.threadless import call_in_place

_PBKDF2: Final = hashlib.pbkdf2_hmac
_SCRYPT: Final = hashlib.scrypt


def forget_models() -> None:
    """Django and SQLModel remember an app's models, and Django its paths. So they are imported
    afresh with the app. Any package may extend Django, but compiled ones cannot be loaded twice."""
    files = {name: str(getattr(one, "__file__", "")) for name, one in list(sys.modules.items())}
    brought = {name: file for name, file in files.items() if f"{os.sep}{KEPT}{os.sep}" in file}
    suffixes = tuple(EXTENSION_SUFFIXES)
    compiled = {name.partition(".")[0] for name in brought if brought[name].endswith(suffixes)}
    gone = brought.keys() - compiled if "django" in brought else brought.keys() & {"sqlmodel"}
    for name in files:
        if name.partition(".")[0] in gone:
            del sys.modules[name]


def hasher_for(folder: Path) -> hashing.Hasher | None:
    """Return a hasher if the app may hash passwords.

    With one, a request that hashes a password runs twice, and the hash's time does not count.
    """
    sources = (path.read_text("utf-8", "replace") for path in folder.glob("*.py"))
    if not (packages_of(folder) or any(map(hashing.WANTED.search, sources))):
        return None

    async def apart(job: hashing.HashJob) -> bytes:
        return _derive(job)

    return hashing.Hasher(_derive, apart)


def _derive(job: hashing.HashJob) -> bytes:
    password, salt = bytes.fromhex(job.password), bytes.fromhex(job.salt)
    if job.name != "scrypt":
        return _PBKDF2(job.name, password, salt, job.n, job.length)
    return _SCRYPT(password, salt=salt, n=job.n, r=job.r, p=job.p, maxmem=2**30, dklen=job.length)


def stand_ins(hasher: hashing.Hasher | None, *, web: bool) -> Iterator[tuple[Any, str, Any]]:
    """What to replace while the app runs: each object, its attribute, and the new value."""
    if hasher is not None:
        yield hashlib, "pbkdf2_hmac", _in_requests(hasher.pbkdf2_hmac, _PBKDF2)
        yield hashlib, "scrypt", _in_requests(hasher.scrypt, _SCRYPT)
        yield os, "urandom", hashing.urandom
        yield random, "_urandom", hashing.urandom
    if web and "anyio" in sys.modules:
        backend = importlib.import_module("anyio._backends._asyncio").AsyncIOBackend
        yield backend, "run_sync_in_worker_thread", staticmethod(call_in_place)


def _in_requests(ours: Callable[..., bytes], real: Callable[..., bytes]) -> Callable[..., bytes]:
    return lambda *given, **named: (ours if hashing.current() else real)(*given, **named)
