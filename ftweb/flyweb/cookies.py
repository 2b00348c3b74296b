"""Ends the logins from a history that was given up, in an app with a database or a folder.

A session cookie says "user 7", and in another history that is somebody else. So each cookie that
the app sets gets a companion with the same lifetime and scope, which names the database's last
write. The app never sees companions. It sees a cookie only while its database contains that write
(:mod:`ftweb.app.machine.ancestry`).

Nothing is deleted in the browser, so a login works again if its history returns or is merged later.
A cookie without a companion passes: a script has set it, or an earlier release has.
"""

from __future__ import annotations

import hashlib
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

_PASSWORD_SCHEMES: Final = (b"basic", b"digest", b"negotiate", b"ntlm")


def digest_token(headers: Headers) -> str | None:
    """Return the digest of the ``Authorization`` value. None if there is none, or if it is a
    password, which names its user in any history."""
    for name, value in headers:
        scheme, _, credentials = value.strip().partition(b" ")
        if name == b"authorization" and scheme and scheme.lower() not in _PASSWORD_SCHEMES:
            return hashlib.sha256(credentials.strip() or scheme).hexdigest()[:20]
    return None


def hide_foreign_cookies(scope: Scope, ancestry: Ancestry) -> Scope:
    """Return the scope without companions, and without the cookies of other histories."""
    cookies = [
        (cookie.partition(b"=")[0].strip(), cookie.strip())
        for name, value in scope["headers"]
        if name == b"cookie"
        for cookie in value.split(b";")
    ]
    hidden: set[bytes] = set()
    token = digest_token(scope["headers"])
    logins = [] if token is None else [ancestry.tokens.get(token, ancestry.latest)]
    for name, cookie in cookies:
        if name.startswith(COMPANION):
            hidden.add(name)
            write_id = _read_write_id(cookie.partition(b"=")[2])
            if write_id is None or not ancestry.contains(write_id):
                hidden.add(name.removeprefix(COMPANION))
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


def add_companions(send: Send, read_ancestry: Callable[[], Ancestry]) -> Send:
    """Wrap ``send`` so that each cookie gets its companion. A response is sent only when all that
    it has read is committed, so the ancestry at that moment covers it."""

    async def send_with_companions(message: Message) -> None:
        headers = list(message.get("headers", ()))
        if cookies := [bytes(value) for name, value in headers if name.lower() == b"set-cookie"]:
            write_id = read_ancestry().latest.encode()
            headers += [(b"set-cookie", _make_companion(cookie, write_id)) for cookie in cookies]
        await send({**message, "headers": headers} if headers else message)

    return send_with_companions


def _make_companion(cookie: bytes, write_id: bytes) -> bytes:
    pair, semicolon, attributes = cookie.partition(b";")
    name = pair.partition(b"=")[0].strip()
    return COMPANION + name + b"=" + write_id + semicolon + attributes


def _read_write_id(value: bytes) -> str | None:
    try:
        write_id: str = msgspec.convert(value.decode("latin-1").strip(), WriteId)
    except msgspec.ValidationError:
        return None
    return write_id
