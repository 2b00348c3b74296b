"""What a phone downloads, as bytes on the wire."""

from __future__ import annotations

import http.client
from typing import Any
from urllib.parse import urlsplit

from playwright.async_api import Request

from tests.lan.browsers import Device
from tests.lan.lan import Host

STANDBY_LIMIT = 8_000_000
"""Bytes that a standby of the voting app may download in all, its page included."""

AHEAD = (
    "/joined.js",
    "/ftweb/text.js",
    "/ftweb/answers.js",
    "/name.css",
    "/quiz.css",
    "/kinds.css",
    "/verdict.css",
    "/handouts.css",
    "/words/quiz/en.js",
    *(f"/lib/{name}.js" for name in ("name", "codes", "marks", "paced", "unsent")),
    *(f"/lib/name-{name}.js" for name in ("badge", "form")),
    *(f"/lib/{name}.js" for name in ("later", "lists", "more", "more-words", "quiz", "keys")),
    *(f"/lib/{name}.js" for name in ("kinds", "numbers", "handouts", "slide-page")),
    *(f"/lib/{name}.js" for name in ("ranking", "drag", "matching", "overflow")),
    *(f"/lib/{name}.js" for name in ("draft-storage", "pictures", "seen-keys")),
)
"""What every phone loads after joining, in case the laptop goes. No first vote waits for it."""


def fetch(host: Host, url: str, token: str = "") -> dict[str, Any]:
    """One GET from a host of the LAN: bytes on the wire, type, coding. A bundle needs `token`."""
    parts = urlsplit(url)
    assert parts.hostname
    connection = http.client.HTTPConnection(parts.hostname, parts.port)
    connection.sock = host.connect(parts.hostname, parts.port or 80)
    headers = {"Accept-Encoding": "gzip, deflate", "Authorization": f"Bearer {token}"}
    connection.request("GET", parts.path or "/", headers=headers)
    response = connection.getresponse()
    assert response.status != 403, f"{url} was refused, so its weight is unknown"
    body = response.read()
    connection.close()
    return {
        "path": parts.path,
        "status": response.status,
        "bytes": len(body),
        "type": response.headers.get_content_type(),
        "coding": response.headers.get("Content-Encoding", "identity"),
    }


def watch(phone: Device) -> list[str]:
    """Return a list that collects the URLs the phone requests."""
    seen: list[str] = []

    def note(request: Request) -> None:
        if request.url.startswith("http") and request.url not in seen:
            seen.append(request.url)

    phone.context.on("request", note)
    return seen
