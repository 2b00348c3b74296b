"""Reads the value of ``--nats``. Credentials are split off here, and no message repeats them."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from typing import Final, Literal
from urllib.parse import unquote, urlsplit

NATS_PORT: Final = 4222

EMBEDDED_PORT: Final = 4223
"""Not the usual port: a system package of nats-server starts a service on that one."""


@dataclass(frozen=True, kw_only=True, slots=True)
class NatsAddress:
    """One NATS server."""

    scheme: str
    host: str
    port: int
    user: str = field(default="", repr=False)
    """A token, if there is no password."""
    password: str = field(default="", repr=False)

    @property
    def embedded(self) -> bool:
        """Whether this bridge runs the server."""
        return self.host == "embedded"

    def url(self, here: str) -> str:
        """The URL without credentials. ``here`` is the address of this machine."""
        host = here if self.embedded else self.host
        return f"{self.scheme}://{f'[{host}]' if ':' in host else host}:{self.port}"


def parse(given: str) -> list[NatsAddress]:
    """The servers in a comma-separated list.

    Raises:
        ValueError: one of them is not an address.
    """
    try:
        return [_parse_one(each.strip()) for each in given.split(",")] if given else []
    except ValueError:
        raise ValueError(
            "Give nats://HOST[:PORT], tls://HOST[:PORT] or embedded[:PORT], separated by commas."
            " Put USER:PASSWORD@ or TOKEN@ before the host, with punctuation percent-encoded."
        ) from None


def _parse_one(given: str) -> NatsAddress:
    embedded = given.partition(":")[0] == "embedded"
    parts = urlsplit(f"nats://{given}" if embedded else given)
    rest = parts.path.strip("/") + parts.query + parts.fragment
    if parts.scheme not in ("nats", "tls") or not parts.hostname or rest:
        raise ValueError
    return NatsAddress(
        scheme=parts.scheme,
        host=parts.hostname,
        port=parts.port or (EMBEDDED_PORT if embedded else NATS_PORT),
        user=unquote(parts.username or ""),
        password=unquote(parts.password or ""),
    )


def derive(what: Literal["subject", "key", "login"], presenter_token: str) -> bytes:
    """32 bytes that all bridges of a server know. They reveal neither the token nor each other."""
    return hashlib.sha512(f"ftweb nats {what}\0{presenter_token}".encode()).digest()[:32]
