"""Gives tabs ``hashlib.scrypt`` and ``hashlib.pbkdf2_hmac`` in a way that does not block the host.

A password's hash takes seconds on a phone, and the function that asks for it cannot wait. So:

1. The call raises :class:`HashWanted`. What the request has done is undone, whatever it catches.
2. Another worker computes the hash. Senders take turns there, so a flood delays only its own.
3. The request runs again, and the call returns at once.

A new salt would make a new hash. So each place in the code gets the same bytes from ``os.urandom``
in every attempt. No other place gets them: one attempt's secret cannot become the next one's salt.
"""

from __future__ import annotations

import asyncio
import hashlib
import operator
import os
import re
import sys
from collections import Counter
from collections.abc import Awaitable, Buffer, Callable, Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from itertools import islice
from traceback import walk_stack
from typing import Final
from weakref import WeakValueDictionary

import msgspec

from ftweb.errors import FtwebError
from ftweb.limits import HASHES_WAITING, HASHES_WAITING_PER_SENDER

WANTED: Final = re.compile(r"pbkdf2_hmac|scrypt")
"""An app gets a :class:`Hasher` if its source matches this, or if it has packages."""

DIGESTS: Final = ("md5", "sha1", "sha224", "sha256", "sha384", "sha512")

QUICK_ROUNDS: Final = 2048
"""Up to so many rounds take less time than running a request again."""

SCRYPT_BYTES: Final = 32 * 2**20
"""OpenSSL's default for ``maxmem``."""

WASTED_HASHES: Final = 3
"""A request fails once it ignores so many of the hashes it asked for: it would never end."""

CALLERS: Final = 12
"""So many stack frames identify the place in the code that calls ``os.urandom``."""

_URANDOM: Final = os.urandom


class HashJob(msgspec.Struct, frozen=True, kw_only=True):
    """A hash to compute: ``scrypt``, or PBKDF2 with ``n`` rounds of a digest. Bytes are in hex."""

    name: str
    password: str
    salt: str
    length: int
    n: int
    r: int = 1
    p: int = 1


class HashWanted(BaseException):
    """Ends an attempt that lacks a hash. It is no ``Exception``, so that frameworks let it pass."""


class Hasher:
    """Provides the hash functions. ``here`` computes in this thread, ``apart`` in another."""

    def __init__(
        self, here: Callable[[HashJob], bytes], apart: Callable[[HashJob], Awaitable[bytes]]
    ) -> None:
        self._may_block = False
        self._here = here
        self._apart = apart
        self._worker = asyncio.Lock()
        self._sender_locks: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self._waiting: list[str] = []

    @contextmanager
    def allow_blocking(self) -> Iterator[None]:
        """Compute hashes in this thread during the block: for the import, when nobody waits."""
        self._may_block = True
        try:
            yield
        finally:
            self._may_block = False

    def pbkdf2_hmac(
        self,
        hash_name: str,
        password: Buffer,
        salt: Buffer,
        iterations: int,
        dklen: int | None = None,
    ) -> bytes:
        """Stands in for ``hashlib.pbkdf2_hmac``."""
        name = hash_name.lower().replace("-", "")
        if name not in DIGESTS:
            raise ValueError(f"Tabs have PBKDF2 with {', '.join(DIGESTS)}, not {hash_name!r}.")
        length = hashlib.new(name).digest_size if dklen is None else dklen
        return self._derive_key(name, password, salt, length=length, n=iterations)

    def scrypt(
        self,
        password: Buffer,
        *,
        salt: Buffer,
        n: int,
        r: int,
        p: int,
        maxmem: int = 0,
        dklen: int = 64,
    ) -> bytes:
        """Stands in for ``hashlib.scrypt``."""
        if n < 2 or n & (n - 1):
            raise ValueError("n must be a power of 2.")
        if 128 * r * (n + p + 2) > (maxmem or SCRYPT_BYTES):
            raise ValueError("scrypt would need more memory than maxmem allows.")
        return self._derive_key("scrypt", password, salt, length=dklen, n=n, r=r, p=p)

    def _derive_key(self, name: str, password: Buffer, salt: Buffer, **numbers: int) -> bytes:
        if not all(0 < operator.index(number) < 2**31 for number in numbers.values()):
            raise ValueError("A hash's length and costs must be between 1 and 2**31 - 1.")
        secret, salted = memoryview(password).hex(), memoryview(salt).hex()
        job = HashJob(name=name, password=secret, salt=salted, **numbers)
        if self._may_block or job.n * job.r * job.p <= QUICK_ROUNDS:
            return self._here(job)
        if (attempts := _ATTEMPTS.get()) is None or attempts.is_last:
            raise RuntimeError(
                "A tab hashes a password by running the request again, which is impossible here. "
                "Do it in a handler, in a job, or in a route before its response begins."
            )
        return attempts.result(job)

    async def compute(self, job: HashJob, sender: str) -> bytes:
        """Compute a hash in its sender's turn.

        Raises:
            FtwebError: ``too_many_pending``.
        """
        own = self._waiting.count(sender)
        # A sender's first is always taken: otherwise a few could lock everybody out.
        if own >= HASHES_WAITING_PER_SENDER or (own and len(self._waiting) >= HASHES_WAITING):
            text = "Too many passwords are waiting to be checked. Try again in a moment."
            raise FtwebError(text, code="too_many_pending")
        self._waiting.append(sender)
        try:
            async with self._sender_locks.setdefault(sender, asyncio.Lock()):
                await self._worker.acquire()
                work = asyncio.ensure_future(self._apart(job))
                work.add_done_callback(lambda _: self._worker.release())
                return await asyncio.shield(work)  # the worker cannot be interrupted
        finally:
            self._waiting.remove(sender)


class Attempts:
    """Tracks the attempts to run one request, with the hashes and random bytes that they share.

    An attempt is *void* if it has asked for a hash that is not computed yet. It must have no
    effect.

    Attributes:
        wanted: the hash that the current attempt lacks, if it is void.
        is_last: the request cannot run again.
    """

    def __init__(self, hasher: Hasher, sender: str) -> None:
        self.wanted: HashJob | None = None
        self.is_last = False
        self._hasher = hasher
        self._sender = sender
        self._results: dict[HashJob, bytes | Exception] = {}
        self._used: set[HashJob] = set()
        self._random: dict[Hashable, bytes] = {}
        self._draws: Counter[Hashable] = Counter()

    @property
    def has_password(self) -> bool:
        """Whether the request has asked for a hash."""
        return bool(self._results)

    @contextmanager
    def attempt(self) -> Iterator[None]:
        """Run the request in this block. If a hash is :attr:`wanted` then, its error is dropped."""
        self._used.clear()
        self._draws.clear()
        token = _ATTEMPTS.set(self)
        try:
            with suppress_void_errors():
                yield
        finally:
            _ATTEMPTS.reset(token)
            if self.wanted is None:
                self.is_last = True  # for tasks that it has left behind

    async def fetch(self) -> None:
        """Compute the wanted hash. If the worker fails, the next attempt gets the error.

        Raises:
            FtwebError: ``too_many_pending``.
        """
        assert self.wanted is not None
        try:
            self._results[self.wanted] = await self._hasher.compute(self.wanted, self._sender)
        except FtwebError:
            raise
        except Exception as error:
            self._results[self.wanted] = RuntimeError(f"A password was not hashed: {error}")
        self.wanted = None

    def result(self, job: HashJob) -> bytes:
        """Return a hash if it has been computed. Otherwise end the attempt, so that it can be."""
        known = self._results.get(job)
        if isinstance(known, Exception):
            raise known
        if known is not None:
            self._used.add(job)
            return known
        if len(self._results) - len(self._used) >= WASTED_HASHES:
            raise RuntimeError(
                "This request hashes something else each time it runs. Take the salt from "
                "secrets or os.urandom, which repeat themselves for it."
            )
        self.wanted = self.wanted or job
        raise HashWanted

    def random(self, place: Hashable, size: int) -> bytes:
        """Return random bytes that are the same for this place in the code in every attempt."""
        self._draws[place] += 1
        return self._random.setdefault((place, self._draws[place], size), _URANDOM(size))


_ATTEMPTS: Final[ContextVar[Attempts | None]] = ContextVar("attempts", default=None)


def current() -> Attempts | None:
    """The attempts of the request that runs in this context."""
    return _ATTEMPTS.get()


def is_void() -> bool:
    """Whether the attempt in this context must have no effect."""
    return (attempts := _ATTEMPTS.get()) is not None and attempts.wanted is not None


@contextmanager
def suppress_void_errors() -> Iterator[None]:
    """Drop a void attempt's error, in whatever a framework has wrapped it."""
    try:
        yield
    except Exception, HashWanted, BaseExceptionGroup:
        if not is_void():
            raise


def urandom(size: int, /) -> bytes:
    """Stands in for ``os.urandom``."""
    if (attempts := _ATTEMPTS.get()) is None or attempts.is_last:
        return _URANDOM(size)
    stack = list(islice(walk_stack(sys._getframe(1)), CALLERS))
    place = []
    for frame, line in stack:
        module = frame.f_globals.get("__name__", "")
        if module.startswith(("ftweb.", "asyncio.")):
            break  # how the request was reached may differ between attempts
        if module not in ("random", "secrets"):
            place.append((frame.f_code.co_filename, line))
    return attempts.random(tuple(place), size) if place else _URANDOM(size)
