"""Lets pages that have moved here from another address read this bridge's files (CORS)."""

from __future__ import annotations

from collections.abc import MutableMapping
from typing import Any

from starlette.datastructures import MutableHeaders

from ftweb.bridge.access.security import AllowedHosts, App, Receive, Scope, Send


def shared_with_pages(app: App, hosts: AllowedHosts) -> App:
    """Open the answers of ``app`` to the origins of :meth:`AllowedHosts.allows_page`."""

    async def answer(scope: Scope, receive: Receive, send: Send) -> None:
        origins = [value for name, value in scope["headers"] if name == b"origin"]
        allowed = len(origins) == 1 and hosts.allows_page(origins[0])

        async def send_shared(message: MutableMapping[str, Any]) -> None:
            if message["type"] == "http.response.start":
                headers = MutableHeaders(scope=message)
                headers.add_vary_header("origin")
                if allowed:
                    headers["access-control-allow-origin"] = origins[0].decode()
            await send(message)

        await app(scope, receive, send_shared)

    return answer
