"""Verifies the sender of a second-hand request: one from a log, a journal or another bridge.

1. The host writes the log and could invent requests. So only the sender's own proof counts
   (:mod:`ftweb.protocol.proof`).
2. An HTTP request needs no proof, since its sender has no keys. It speaks for no device or
   presenter, reaches only the app's routes, and anybody on the network could send it. Its source
   address cannot be verified, so the log omits that.
3. Tabs cannot verify proofs. So a bridge checks what they committed without it
   (:mod:`ftweb.relay.proof_filter`).
4. Only presenters decide who may host and who gets in. The host cannot decide for them.
"""

from __future__ import annotations

from typing import Any, Final, Protocol

from ftweb.app import commands
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.machine import door, trust
from ftweb.app.machine.lineage import Replayable
from ftweb.errors import FrameError
from ftweb.protocol.frames import Forward, Source

HTTP_DEVICE: Final = "http"

HTTP_CONTINUED: Final = "continued"
"""The logged reply of an HTTP request's later turns. The replay of its first one repeats them."""

HTTP_TOO_LARGE: Final = "too large"
"""The logged reply of a replayed HTTP request whose body no journal had room for."""


class ProofVerifier(Protocol):
    """A :class:`ftweb.protocol.proof.Verifier`, or a substitute in tabs and the simulator."""

    def request(self, proof: str, *, session: int, serial: int, payload: Any) -> Source:
        """Return the sender of a request.

        Raises:
            FrameError: ``bad_proof`` or ``bad_token``: the proof is invalid.
        """


class SignedRequest(Protocol):
    """A :class:`ftweb.app.machine.lineage.Replayable` or :class:`ftweb.app.commands.Request`."""

    @property
    def client_id(self) -> str: ...
    @property
    def session(self) -> int: ...
    @property
    def serial(self) -> int: ...
    @property
    def request(self) -> Any: ...
    @property
    def proof(self) -> str: ...


def verified_sender(signed: SignedRequest, verifier: ProofVerifier) -> Source | None:
    """Return the sender of a request, or None if it is forged."""
    if signed.client_id.startswith(HTTP_CLIENT):
        if isinstance(signed.request, dict) and signed.request.get("client") is not None:
            return None
        return Source(client_id=signed.client_id, device_id=HTTP_DEVICE)
    try:
        source = verifier.request(
            signed.proof, session=signed.session, serial=signed.serial, payload=signed.request
        )
    except FrameError:
        return None
    return source if source.client_id == signed.client_id else None


def check_forwarded(forward: Forward, verifier: ProofVerifier) -> None:
    """Verify a request from another bridge. Serial 0 only opens a session and needs no proof.

    Raises:
        FrameError: ``bad_proof``: the claimed sender did not sign it.
    """
    signed = Replayable(
        client_id=forward.source.client_id,
        session=forward.session,
        serial=forward.serial,
        request=forward.payload,
        proof=forward.proof,
    )
    if forward.serial and verified_sender(signed, verifier) != forward.source:
        raise FrameError("This request was never made.", code="bad_proof")


def is_backed(command: commands.Request, verifier: ProofVerifier) -> bool:
    """Whether the sender made this request and, if it was granted, was entitled to it."""
    source = verified_sender(command, verifier)
    if source is None or (command.error is None and door.is_refused(command.request, source)):
        return False
    request = trust.read(command.request)
    return request is None or command.error is not None or not trust.refusal(request, {}, source)
