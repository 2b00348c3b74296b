"""Lets only devices that may host download the app's bundle, which has its source and settings.

A request shows up to two words: the join token or a ticket (:mod:`ftweb.bridge.access.gate`), and
the proof of a hello, made for the nonce :data:`PROOF_NONCE`, which opens nothing else.

- A presenter's proof is enough. Other bridges show one too.
- Where any device may host, so is the token or a ticket.
- Otherwise the proof must be that of a device which may host (:mod:`ftweb.relay.trust`). A ticket
  would not do, since it has only the start of a device's id.
- If tabs cannot run the app, only presenters get it.

The words are in a header, so that no log of addresses has them, and so that a browser's cached
copy outlasts a class's tickets. Pages use ``Ftweb-Token``, because a browser would drop the
password of a proxy with Basic authentication from a request that has its own ``Authorization``.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse, Response

from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import BUNDLE_PATH, App, Receive, Scope, Send
from ftweb.errors import FrameError
from ftweb.protocol.proof import Verifier
from ftweb.protocol.types import Source
from ftweb.relay.bridge_relay import BridgeRelay

PROOF_NONCE: Final = "bundle"
"""No challenge can equal it, so such a proof is useless on a socket."""

PREFLIGHT: Final = {
    "access-control-allow-headers": "authorization, ftweb-token",
    "access-control-max-age": "7200",
}


def guard_bundle(app: App, gate: Gate, verifier: Verifier, relay: BridgeRelay) -> App:
    """Wrap ``app``, so that it gets only admitted requests for a bundle."""

    async def answer(scope: Scope, receive: Receive, send: Send) -> None:
        handler: App | Response = app
        if scope["type"] == "http" and scope["path"].startswith(BUNDLE_PATH):
            if scope["method"] == "OPTIONS":  # from a page that has moved here
                handler = Response(status_code=204, headers=PREFLIGHT)
            else:
                try:
                    _admit(Headers(scope=scope), gate, verifier, relay)
                except FrameError as error:
                    text = f"{error.code}: {error.message}\n"
                    handler = PlainTextResponse(text, 403, {"cache-control": "no-store"})
        await handler(scope, receive, send)

    return answer


def _admit(headers: Headers, gate: Gate, verifier: Verifier, relay: BridgeRelay) -> None:
    """Raise FrameError unless the request may have the bundle."""
    scheme, _, credentials = headers.get("authorization", "").partition(" ")
    bearer = credentials if scheme.lower() == "bearer" else ""
    shown = headers.get("ftweb-token", bearer).split()[:2]
    sender = _find_sender(shown, headers.get("host", ""), verifier)
    if sender is not None and sender.presenter:
        return
    device_id = sender.device_id if sender else ""
    gate.admit(shown, device_id)
    if not (relay.info.runs_in_tabs and relay.trust.admits_device(device_id)):
        raise FrameError("Only a device that may host gets the app's files.", code="not_trusted")


def _find_sender(shown: list[str], host: str, verifier: Verifier) -> Source | None:
    """Return who has signed one of the words as a proof for this address; None if nobody has."""
    for word in shown:
        with suppress(FrameError):
            return verifier.hello(word, "http", host.lower(), PROOF_NONCE)
    return None
