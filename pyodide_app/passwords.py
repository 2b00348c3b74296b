"""Gives ``hashlib`` the password hashes of ``static/src/passwords``."""

from __future__ import annotations

import hashlib
import os
import random
from typing import Any

import msgspec
import pyodide_js

from ftweb.app.api import hashing


async def install() -> hashing.Hasher:
    """Add the hashes to ``hashlib``.

    Call this before the app is imported, since it may import the functions by name.
    """
    known: hashing.Hasher | None = getattr(getattr(hashlib, "scrypt", None), "__self__", None)
    if known is not None:
        return known  # `ftweb dev` loads another version
    try:
        script: Any = await pyodide_js.loadPasswords()
    except Exception as error:  # a JavaScript error
        raise OSError(f"The password hashes could not be downloaded: {error}") from error
    in_worker = script.start()

    def here(job: hashing.HashJob) -> bytes:
        return bytes.fromhex(script.derive(msgspec.json.encode(job).decode()))

    async def apart(job: hashing.HashJob) -> bytes:
        return bytes.fromhex(await in_worker(msgspec.json.encode(job).decode()))

    hasher = hashing.Hasher(here, apart)
    vars(hashlib).update(pbkdf2_hmac=hasher.pbkdf2_hmac, scrypt=hasher.scrypt)
    os.urandom = vars(random)["_urandom"] = hashing.urandom
    return hasher
