"""Ends the logins from a history that was given up, in an app with a database or a folder.

A session cookie says "user 7", and in another history that is somebody else. So each cookie that
the app sets gets a companion with the same lifetime and scope, which names the database's last
write. The app never sees companions. It sees a cookie only while its database contains that write
(:mod:`ftweb.app.machine.ancestry`).

A browser keeps only so many cookies of one host. So from the ninth on they share one companion,
which lists *tags*, the checksums of their names. Not all do, since of two simultaneous responses
one would overwrite what the other has added.

Nothing is deleted in the browser, so a login works again if its history returns or is merged later.
A cookie without a companion passes: a page's script sets none.
"""

from __future__ import annotations

import hashlib
import re
import zlib
from collections.abc import Callable
from typing import Final

import msgspec

from ftweb.app.machine.ancestry import Ancestry
from ftweb.flyweb.exchange import Message, Scope, Send
from ftweb.flyweb.wire import Headers
from ftweb.protocol.stamps import WriteId

COMPANION: Final = b"ftweb-history."
"""Begins a companion's name. The name of the app's cookie follows."""

LOGINS: Final = "ftweb.logins"
"""The scope's key for the ids of the writes that the request's credentials depend on."""

_MOST_LOGINS: Final = 32
"""More cookies than any app sets. It bounds what a request can put into the log."""

_OWN_COMPANIONS: Final = 8

_SHARED: Final = COMPANION + b"*"
"""Its value is ``WRITE:TAGS|WRITE:TAGS``."""

_SHARED_BYTES: Final = 2000
"""Room for some 240 tags. Chromium keeps 180 cookies of a host."""

_SHARED_SECONDS: Final = 400 * 24 * 3600
"""The longest that browsers keep a cookie."""

_PASSWORD_SCHEMES: Final = (b"basic", b"digest", b"negotiate", b"ntlm")

type _Cookies = list[tuple[bytes, bytes]]
"""A request's cookies: each name, and its ``NAME=VALUE``."""


def read_token(headers: Headers) -> bytes | None:
    """Return the ``Authorization`` value without its scheme. None if there is none, or if it is a
    password, which names its user in any history."""
    for name, value in headers:
        scheme, _, credentials = value.strip().partition(b" ")
        if name == b"authorization" and scheme and scheme.lower() not in _PASSWORD_SCHEMES:
            return credentials.strip() or scheme
    return None


def digest_token(token: bytes) -> str:
    """Return the digest by which a token is noted."""
    return hashlib.sha256(token).hexdigest()[:20]


def hide_foreign_cookies(scope: Scope, ancestry: Ancestry) -> Scope:
    """Return the scope without companions, and without the cookies of other histories."""
    cookies = _list_cookies(scope)
    hidden = {name for name, _ in cookies if name.startswith(COMPANION)}
    token = read_token(scope["headers"])
    logins = [] if token is None else [ancestry.tokens.get(digest_token(token), ancestry.latest)]
    for name, write_id in _list_dates(cookies):
        if write_id is None or not ancestry.contains(write_id):
            hidden.add(name)
        else:
            logins.append(write_id)
    headers = scope["headers"]
    if hidden:
        shown = b"; ".join(cookie for name, cookie in cookies if name not in hidden)
        headers = [header for header in headers if header[0] != b"cookie"]
        headers += [(b"cookie", shown)] if shown else []
    logins = list(dict.fromkeys(logins))
    return {
        **scope,
        "headers": headers,
        LOGINS: logins if len(logins) <= _MOST_LOGINS else [ancestry.latest],
    }


def add_companions(scope: Scope, send: Send, read_ancestry: Callable[[], Ancestry]) -> Send:
    """Wrap ``send`` so that each cookie gets a companion. ``scope`` is as the browser sent it.

    A response is sent only when all that it has read is committed, so the ancestry at that moment
    covers it.
    """

    async def send_with_companions(message: Message) -> None:
        headers = list(message.get("headers", ()))
        if cookies := [bytes(value) for name, value in headers if name.lower() == b"set-cookie"]:
            companions = _make_companions(cookies, _list_cookies(scope), read_ancestry())
            headers += [(b"set-cookie", companion) for companion in companions]
        await send({**message, "headers": headers} if headers else message)

    return send_with_companions


def _list_cookies(scope: Scope) -> _Cookies:
    return [
        (cookie.partition(b"=")[0].strip(), cookie.strip())
        for name, value in scope["headers"]
        if name == b"cookie"
        for cookie in value.split(b";")
    ]


def _list_dates(cookies: _Cookies) -> list[tuple[bytes, str | None]]:
    """Return the names of cookies with the writes that their companions name; None if damaged."""
    dates = [
        (name.removeprefix(COMPANION), _read_write_id(cookie.partition(b"=")[2]))
        for name, cookie in cookies
        if name.startswith(COMPANION) and name != _SHARED
    ]
    if shared := _read_shared(cookies):
        others = {name for name, _ in cookies}.difference(name for name, _ in dates)
        dates += [
            (name, shared[tag]) for name in sorted(others) if (tag := _tag_name(name)) in shared
        ]
    return dates


def _make_companions(new: list[bytes], sent: _Cookies, ancestry: Ancestry) -> list[bytes]:
    """Return the ``Set-Cookie`` values that date a response's ``new`` cookies."""
    own = {name for name, _ in sent if name.startswith(COMPANION) and name != _SHARED}
    shared = _read_shared(sent)
    companions, sharing = [], []
    for cookie in new:
        pair, semicolon, attributes = cookie.partition(b";")
        name = pair.partition(b"=")[0].strip()
        if len(own) < _OWN_COMPANIONS and _tag_name(name) not in shared:
            own.add(COMPANION + name)
        if COMPANION + name in own:
            write_id = ancestry.latest.encode()
            companions.append(COMPANION + name + b"=" + write_id + semicolon + attributes)
        else:
            sharing.append(_tag_name(name))
    if sharing:
        present = {_tag_name(name) for name, _ in sent}
        dates = dict.fromkeys(sharing, ancestry.latest)
        for tag in sorted(shared, key=lambda tag: tag not in present):
            # One date for all that hold here saves room, and can only end a login sooner.
            dates.setdefault(
                tag, ancestry.latest if ancestry.contains(shared[tag]) else shared[tag]
            )
        companions.append(_make_shared(dates))
    return companions


def _make_shared(dates: dict[bytes, str]) -> bytes:
    """Return the shared companion for as many of the tags as fit, from the first on."""
    groups: dict[str, bytes] = {}
    size = 0
    for tag, write_id in dates.items():
        size += len(tag) + (0 if write_id in groups else len(write_id) + 2)
        if size > _SHARED_BYTES:
            break
        groups[write_id] = groups.get(write_id, b"") + tag
    value = b"|".join(write_id.encode() + b":" + tags for write_id, tags in groups.items())
    return b"%s=%s; Path=/; Max-Age=%d; HttpOnly" % (_SHARED, value, _SHARED_SECONDS)


def _read_shared(cookies: _Cookies) -> dict[bytes, str]:
    """Return the writes that the shared companion names, by tag."""
    dates: dict[bytes, str] = {}
    for group in dict(cookies).get(_SHARED, b"").partition(b"=")[2].split(b"|"):
        named, _, tags = group.partition(b":")
        if tags and (write_id := _read_write_id(named)) is not None:
            dates |= dict.fromkeys(re.findall(rb"[0-9a-f]{8}", tags), write_id)
    return dates


def _tag_name(name: bytes) -> bytes:
    return b"%08x" % zlib.crc32(name)


def _read_write_id(value: bytes) -> str | None:
    try:
        write_id: str = msgspec.convert(value.decode("latin-1").strip(), WriteId)
    except msgspec.ValidationError:
        return None
    return write_id
