"""Finds a lost bridge again, over mDNS.

- Anybody can announce anything. So each address is asked for a proof, and the result is the origin
  that the bridge has signed, not the one that was asked (:mod:`ftweb.protocol.whereabouts`).
- Questions are rationed, and go to addresses at random, so that false ones cannot keep the real one
  from its turn.
- Connections to one class share a search, since a script may have hundreds.
"""

from __future__ import annotations

import asyncio
import logging
import random
import secrets
from collections.abc import AsyncGenerator
from contextlib import aclosing, closing
from dataclasses import dataclass
from typing import cast

import msgspec

from ftweb.client.lookup import PROBE_SECONDS, FoundServer
from ftweb.protocol.whereabouts import KEY_CHARS, PROOF_PATH, AddressProof, is_genuine

_LOG = logging.getLogger("ftweb.client")

BEGIN_SECONDS = 1.0
"""Most lost sockets are back by then, at the same address."""

ASK_SECONDS = 0.25
"""Between any two questions."""

AGAIN_SECONDS = 3.0
"""Between two questions to one address."""

LISTEN_SECONDS = 10.0
"""Then listening starts over, since this device may have changed its network too."""

ADDRESSES = 64
"""The most that are remembered."""

ANSWER_BYTES = 8192
"""A proof with its headers takes a tenth of this."""

type Address = tuple[str, int]


@dataclass(frozen=True, kw_only=True, slots=True)
class Wanted:
    """A class, as its welcome describes it. Only the key is proof of anything."""

    name: str
    guid: str
    key: str


_searches: dict[tuple[asyncio.AbstractEventLoop, Wanted], _Search] = {}


async def find_again(wanted: Wanted) -> str:
    """Wait, for as long as it takes, until a bridge has proved its origin, and return that."""
    await asyncio.sleep(BEGIN_SECONDS)
    place = (asyncio.get_running_loop(), wanted)
    if place not in _searches:
        _searches[place] = _Search(wanted)
    search = _searches[place]
    search.users += 1
    try:
        return await asyncio.shield(search.task)
    finally:
        search.users -= 1
        if not search.users:
            del _searches[place]
            search.task.cancel()
            await asyncio.wait({search.task})


class _Search:
    def __init__(self, wanted: Wanted) -> None:
        self._wanted = wanted
        self._due: dict[Address, float] = {}
        """When each address may be asked."""
        self._origin = ""
        self.users = 0
        self.task = asyncio.create_task(self._run(), name="ftweb search")

    async def _run(self) -> str:
        clock = asyncio.get_running_loop().time
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(self._listen())]
            while not self._origin:
                if due := [address for address, at in self._due.items() if at <= clock()]:
                    address = random.choice(due)
                    self._due[address] = clock() + AGAIN_SECONDS
                    tasks = [task for task in tasks if not task.done()]
                    tasks.append(group.create_task(self._ask(address)))
                await asyncio.sleep(ASK_SECONDS)
            for task in tasks:
                task.cancel()
        return self._origin

    async def _listen(self) -> None:
        while True:
            try:
                async with aclosing(announcements()) as services:
                    async for service in services:
                        self._note(service)
            except OSError as error:
                _LOG.debug("mDNS does not work at the moment (%s)", error)
                await asyncio.sleep(AGAIN_SECONDS)

    def _note(self, service: FoundServer) -> None:
        wanted = self._wanted
        if service.guid != wanted.guid and service.name.casefold() != wanted.name.casefold():
            return
        for host in () if service.gone else service.addresses:
            self._due.setdefault((host, service.port), 0.0)
            if len(self._due) > ADDRESSES:
                del self._due[random.choice(list(self._due))]

    async def _ask(self, address: Address) -> None:
        key, nonce = self._wanted.key, secrets.token_hex(16)
        try:
            body = await _get(address, f"{PROOF_PATH}?key={key[:KEY_CHARS]}&nonce={nonce}")
            proof = msgspec.json.decode(body, type=AddressProof)
        except OSError, ValueError, RecursionError, msgspec.DecodeError:
            return
        if is_genuine(proof, key=key, nonce=nonce):
            self._origin = proof.origin


def announcements() -> AsyncGenerator[FoundServer]:
    """Every record, since a false one with a higher epoch would hide the real one."""
    # Imported here: only this needs zeroconf, and most scripts never lose their bridge.
    from ftweb.mdns.browser import browse

    return cast(AsyncGenerator[FoundServer], browse(LISTEN_SECONDS, each=True))


async def _get(address: Address, path: str) -> bytes:
    """Return the body. With ``http.client``, silent addresses would hold the script's threads."""
    host, port = address
    request = f"GET {path} HTTP/1.1\r\nHost: {host}:{port}\r\nConnection: close\r\n\r\n"
    answer = b""
    async with asyncio.timeout(PROBE_SECONDS):
        reader, writer = await asyncio.open_connection(host, port)
        with closing(writer):
            writer.write(request.encode())
            while piece := await reader.read(ANSWER_BYTES - len(answer)):
                answer += piece
    return answer.partition(b"\r\n\r\n")[2]
