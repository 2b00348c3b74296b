"""Answers pages that have lost their bridge and look for it at a new address.

Such a page comes from an origin that may be unknown here. It takes two steps:

1. ``GET /ftweb/proof``: the bridge proves that it is at this address
   (:mod:`ftweb.protocol.whereabouts`). It answers only those who know the class's key, so another
   website learns no address.
2. ``POST /ftweb/voucher``: the page shows its voucher, and its origin is accepted from then on. If
   the bridge is collecting replicas (:mod:`.collector`), the body is a copy of the tab's. The
   answer is 204 if the page may join, and 202 if it has to wait.
"""

from __future__ import annotations

import asyncio
import contextlib
import re
from typing import Final

import msgspec
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.routing import Route

from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.access.vouchers import Voucher, Vouchers
from ftweb.bridge.base.proxy import PROXIED
from ftweb.bridge.finding.collector import ReplicaCollector
from ftweb.errors import FrameError, LimitError
from ftweb.limits import COPIES_AT_ONCE, COPY_BYTES
from ftweb.mdns.addresses import is_loopback, shown_addresses, url
from ftweb.protocol.whereabouts import PROOF_PATH, VOUCHER_PATH, AddressProver
from ftweb.timing import COPY_MS

_NONCE: Final = re.compile("[0-9a-f]{32}")
_HEADERS: Final = {"access-control-allow-origin": "*", "cache-control": "no-store"}


class FindEndpoint:
    """Serves ``/ftweb/proof`` and ``/ftweb/voucher``.

    Args:
        host: the address that the bridge listens on.

    Attributes:
        other_class_asked: a page has asked for another presenter's bridge.
        neighbours: the keys of servers whose pages do not count for that.
    """

    def __init__(
        self, presenter_token: str, hosts: AllowedHosts, host: str, collector: ReplicaCollector
    ) -> None:
        self._prover = AddressProver(presenter_token)
        self._vouchers = Vouchers(presenter_token)
        self._hosts = hosts
        self._host = host
        self._collector = collector
        self._sending: set[str] = set()
        """The addresses from which a copy is on its way."""
        self.other_class_asked = False
        self.neighbours: set[str] = set()

    def routes(self) -> list[Route]:
        return [
            Route(PROOF_PATH, self._prove, methods=["GET"]),
            Route(VOUCHER_PATH, self._admit, methods=["POST"]),
        ]

    async def _prove(self, request: Request) -> Response:
        nonce = request.query_params.get("nonce", "")
        if not _NONCE.fullmatch(nonce):
            return _answer(400, "The nonce must be 32 hex digits.")
        if (key := request.query_params.get("key")) != self._prover.key:
            self.other_class_asked |= key not in self.neighbours
            return _answer(403, "This bridge belongs to another class.")
        collects = self._collector.find_nonce(_get_address(request)) or ""
        proof = self._prover.prove(nonce, await self._origin(request), collects)
        return Response(msgspec.json.encode(proof), 200, _HEADERS, "application/json")

    async def _origin(self, request: Request) -> str:
        """Return the origin that the bridge signs as its own.

        It is an IP address, since anybody can answer for a host name. Only TLS or a proxy makes a
        name worth signing.
        """
        if PROXIED in request.scope and self._hosts.proxy is not None:
            return self._hosts.proxy.origin
        if request.scope["scheme"] == "https":
            return f"https://{request.headers['host'].lower()}"
        address = request.scope["server"][0].removeprefix("::ffff:")
        if is_loopback(address):  # the laptop's own page passes the address on to phones
            address = (await asyncio.to_thread(shown_addresses, self._host))[0]
        return url(address, self._hosts.port, "")

    async def _admit(self, request: Request) -> Response:
        """Accept a page's voucher, and its copy if the bridge is collecting."""
        voucher = self._vouchers.open(request.query_params.get("voucher", ""))
        if voucher is None:
            return _answer(403, "No bridge of this class has given that voucher.")
        if voucher.page:
            self._hosts.allow_former_origins([voucher.page])
        sender = _get_address(request)
        if self._collector.find_nonce(sender) and "proof" in request.query_params:
            has_room = await self._collector.make_room(voucher)
            if not has_room or sender in self._sending or len(self._sending) >= COPIES_AT_ONCE:
                return _answer(429, "Other copies are on their way. Try again.")
            self._sending.add(sender)
            try:
                await self._collect(request, voucher)
            except FrameError as error:
                return _answer(400, error.message)
            finally:
                self._sending.discard(sender)
        return _answer(204 if await self._collector.may_join(voucher.device_id) else 202)

    async def _collect(self, request: Request, voucher: Voucher) -> None:
        """Read the copy in a request's body, and pass it to the collector."""
        body = bytearray()
        # What is cut short does not match its proof.
        with contextlib.suppress(ClientDisconnect, TimeoutError):
            async with asyncio.timeout(COPY_MS / 1000):
                async for part in request.stream():
                    body += part
                    if len(body) > COPY_BYTES:
                        raise LimitError(f"A copy may have {COPY_BYTES // 2**20} MiB.")
        self._collector.add(
            voucher,
            body.decode(errors="replace"),
            proof=request.query_params["proof"],
            host=request.headers["host"].lower(),
            address=_get_address(request),
        )


def _get_address(request: Request) -> str:
    return request.client.host if request.client else ""


def _answer(status: int, text: str = "") -> Response:
    return Response(text, status, _HEADERS, "text/plain")
