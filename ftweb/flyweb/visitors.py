"""Decides whose a reply is that the log keeps for an ``Idempotency-Key``.

A key is unique only for its client, and only the app knows who that is. So ftweb compares the
cookies, headers and query parameters of two requests that have the same key:

- With the same values it is a repeat, and gets the reply. So is a request that differs only by the
  cookies which that reply has set.
- With other *credentials* it is another visitor's, and runs by itself. But a random key has one
  owner, whose credentials may have been renewed, so its request never runs twice.
- Any other is in doubt: it gets no reply of the app's, and does not run.
- Without credentials or a random key, a repeat must also come from the same address and program.
  A cookie then goes only to the connection that asked first, since many may share an address.

A reply has only digests of all that, salted with the key.
"""

from __future__ import annotations

import hashlib
import json
import re
import secrets
from collections.abc import Container
from typing import Any, Final
from urllib.parse import parse_qsl

from ftweb.flyweb.exchange import Scope

VISITOR: Final = "visitor"
"""The member of a recorded request, and of its reply, that describes who sent it."""

_RANDOM_KEY: Final = re.compile(
    r'(?i)"?[0-9a-f]{8}-?[0-9a-f]{4}-?[47][0-9a-f]{3}-?[89ab][0-9a-f]{3}-?[0-9a-f]{12}"?'
)
"""A random UUID, such as ``crypto.randomUUID()`` gives. A hash of the order would not do."""

_TRANSPORT_HEADER: Final = re.compile(
    r"(accept|content|if|sec|upgrade)(-.*)?|x-forwarded-(for|host|port|proto)|x-real-ip|x-b3-.*"
    r"|baggage|cache-control|connection|cookie|date|dnt|expect|forwarded|host|idempotency-key"
    r"|keep-alive|origin|pragma|priority|referer|te|transfer-encoding|user-agent|via"
    r"|.*(attempt|correlation-id|csrf|request-id|retry|timeout|trace|xsrf).*"
)
"""A header that may change between tries and names nobody, such as ``X-Request-Id``."""

_CREDENTIAL: Final = re.compile(
    r"(?i)access|account|auth|client.?id|credential|customer|device|jwt|key|login|pass|remember"
    r"|secret|sess|tenant|token|user|visitor|sid$|^u?id$"
)
"""The name of a value by which an app tells who asks, such as ``X-Api-Key`` or ``sessionid``."""

type _Request = dict[str, Any]
type _Value = tuple[str, str, str]
"""Where in a request it is, its name, and the value."""


def describe_visitor(request: _Request, scope: Scope) -> dict[str, Any]:
    """Return the digests by which a later request is compared with this one."""
    address, port = scope.get("client") or ("", 0)
    return {
        "values": _digest_values(request),
        "device": _digest(request, [address, _get_header(request, "user-agent")]),
        # A proxy does not tell the port.
        "connection": _digest(request, [address, port or secrets.token_hex(8)]),
    }


def describe_owner(request: _Request, headers: list[list[str]]) -> dict[str, Any]:
    """Return a reply's :data:`VISITOR`, given the headers of its response."""
    return {**request[VISITOR], "unchanged": _digest_values(request, _read_new_cookies(headers))}


def make_key_suffix(request: _Request) -> str:
    """Return what sets a request apart from those of other visitors with the same key."""
    return "" if _has_random_key(request) else f"-{request[VISITOR]['values'][0]}"


def is_owner(request: _Request, reply: Any) -> bool:
    """Return whether a request comes from the visitor for whom a reply was stored.

    A reply that names no visitor is nobody's.
    """
    if (owner := reply.get(VISITOR)) is None:
        return False
    cookies = _read_new_cookies(reply["response"]["headers"])
    sent = _read_cookies(request, cookies)
    # A cookie that was deleted leaves nothing to show, and any stranger lacks it too.
    has_cookies = all(cookies.values()) and sent == set(cookies.items())
    visitor = request[VISITOR]
    is_updated = has_cookies and _digest_values(request, cookies) == owner["unchanged"]
    if not (is_updated or visitor["values"] == owner["values"]):
        return False
    if _has_random_key(request) or _select_credentials(_list_values(request)):
        return True
    place = "device" if is_updated else "connection"
    return bool(visitor[place] == owner[place])


def may_be_owner(request: _Request, reply: Any) -> bool:
    """Return whether a reply for other credentials may have changed them to this request's."""
    if (owner := reply.get(VISITOR)) is None:
        return True
    cookies = _read_new_cookies(reply["response"]["headers"])
    logins = {name: value for name, value in cookies.items() if _CREDENTIAL.search(name)}
    sent = _read_cookies(request, logins)
    has_logins = sent <= set(logins.items()) and bool(sent or not all(logins.values()))
    return has_logins and _digest_values(request, cookies)[0] == owner["unchanged"][0]


def _has_random_key(request: _Request) -> bool:
    return _RANDOM_KEY.fullmatch(_get_header(request, "idempotency-key")) is not None


def _get_header(request: _Request, wanted: str) -> str:
    return next((value for name, value in request["headers"] if name == wanted and value), "")


def _list_values(request: _Request) -> list[_Value]:
    query = parse_qsl(request["query"], keep_blank_values=True, encoding="latin-1")
    values = [("query", name, value) for name, value in query]
    for name, value in request["headers"]:
        if name == "cookie":
            values += [("cookie", *_split_cookie(one)) for one in value.split(";") if one.strip()]
        elif not _TRANSPORT_HEADER.fullmatch(name):
            values.append(("header", name, value))
    return sorted(values, key=lambda value: value[:2])  # the order within one name may count


def _select_credentials(values: list[_Value]) -> list[_Value]:
    return [value for value in values if value[2] and _CREDENTIAL.search(value[1])]


def _digest_values(request: _Request, skipped_cookies: Container[str] = ()) -> list[str]:
    """Return the digest of a request's credentials, and that of all its values."""
    values = [
        (place, name, value)
        for place, name, value in _list_values(request)
        if not (place == "cookie" and name in skipped_cookies)
    ]
    return [_digest(request, _select_credentials(values)), _digest(request, values)]


def _digest(request: _Request, value: object) -> str:
    salted = json.dumps([_get_header(request, "idempotency-key"), value])
    return hashlib.sha256(salted.encode()).hexdigest()[:20]


def _read_cookies(request: _Request, names: Container[str]) -> set[tuple[str, str]]:
    values = _list_values(request)
    return {(name, value) for place, name, value in values if place == "cookie" and name in names}


def _read_new_cookies(headers: list[list[str]]) -> dict[str, str]:
    """Return the cookies that a response sets. One that it deletes has an empty value."""
    cookies = {}
    for header, text in headers:
        if header.lower() == "set-cookie":
            pair, _, attributes = text.partition(";")
            name, value = _split_cookie(pair)
            is_deleted = re.search(r"(?i)max-age=(0|-)|expires=[^;]* 1970 ", attributes)
            cookies[name] = "" if is_deleted else value
    return cookies


def _split_cookie(pair: str) -> tuple[str, str]:
    name, _, value = pair.partition("=")
    return name.strip(), value.strip().strip('"')
