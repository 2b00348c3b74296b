"""``GET /ftweb/ready``: tells a proxy whether to send visitors to this bridge.

The answer is 200 with ``ok``, or 503 with the first of these reasons that holds:

===============  ===============================================================================
reason           meaning
===============  ===============================================================================
``stopping``     the bridge has been told to stop
``disk_full``    its disk is nearly full, or the last save has failed
``failed``       its replica has stopped for another reason
``no_quorum``    it reaches too few voters
``catching_up``  it has restarted or is joining another history, and lacks what the others have
``no_host``      nothing runs the app, here or at a linked bridge
===============  ===============================================================================

The last three count only after TAKEOVER_SECONDS. Requests wait that long anyway, and all bridges
lose their host together, so a proxy would be left with none.

It says less than ``/healthz``, so it needs no token either.
"""

from __future__ import annotations

import asyncio
import math
from typing import Final

from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

from ftweb.bridge.http.tabs import Channels
from ftweb.bridge.member import Member
from ftweb.bridge.status.free_space import FreeSpace
from ftweb.rejoin.life import Joining, Listening

TAKEOVER_SECONDS: Final = 2.0
"""Longer than a takeover, and shorter than a request waits for a host."""

LOOK_SECONDS: Final = 0.25


class Readiness:
    """The endpoint ``/ftweb/ready``.

    Attributes:
        is_stopping: set it when the bridge begins to stop.
    """

    def __init__(
        self, member: Member, space: FreeSpace, channels: Channels, serves_http: bool
    ) -> None:
        self._member, self._space, self._channels = member, space, channels
        self._serves_http = serves_http
        self._served_at = -math.inf
        self.is_stopping = False

    async def run(self) -> None:
        """Note when the bridge could last serve, until cancelled. A proxy asks too seldom."""
        while True:
            self.find_obstacle(asyncio.get_running_loop().time())
            await asyncio.sleep(LOOK_SECONDS)

    async def answer(self, request: Request) -> Response:
        obstacle = self.find_obstacle(asyncio.get_running_loop().time())
        return PlainTextResponse(
            f"{obstacle or 'ok'}\n", 503 if obstacle else 200, {"cache-control": "no-store"}
        )

    def find_obstacle(self, now: float) -> str | None:
        """Return why visitors should go elsewhere, or None if they should come."""
        if self.is_stopping:
            return "stopping"
        if self._space.is_full:
            return "disk_full"
        if self._member.replica.status.failed:
            return "failed"
        if (obstacle := self._find_passing_obstacle()) is None:
            self._served_at = now
        return obstacle if now - self._served_at > TAKEOVER_SECONDS else None

    def _find_passing_obstacle(self) -> str | None:
        relay, replica = self._member.relay, self._member.replica
        if not relay.hosting.quorum:
            return "no_quorum"
        if isinstance(relay.life.phase, Listening | Joining):
            return "catching_up"
        if relay.hosting.host is None or not replica.status.quorum:
            return "no_host"
        if not replica.node.is_current:
            return "catching_up"
        if not self._serves_http or relay.reach.find_bridge_of(relay.hosting.host) is not None:
            return None
        return "no_host" if self._channels.find_host_channel() is None else None
