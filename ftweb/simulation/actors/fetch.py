"""A page's HTTP request while it looks for a bridge, answered like
:mod:`ftweb.bridge.finding.endpoint` does. Signatures and vouchers have their own tests."""

from __future__ import annotations

import msgspec

from ftweb.rejoin.tab_copy import read_copy
from ftweb.simulation.actors.bridge import KEY, Bridge
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.browser.net_worker import NetWorker
from ftweb.simulation.world.network import NetworkPath


class SimulatedFetch(msgspec.Struct, frozen=True):
    url: str
    patience: float
    body: str | None = None

    def send(self, net: NetWorker, handle: str, link: NetworkPath, bridge: Bridge | None) -> None:
        delay, answer = self.patience, (0, "")
        if bridge is not None and link.connects and _listens(bridge):
            delay, answer = 4 * link.network.delay(link, link.up), self._answer(bridge)
        text = msgspec.json.encode(answer).decode()
        net.process.world.after(delay, net.event, "message", handle, text)

    def _answer(self, bridge: Bridge) -> tuple[int, str]:
        collected, origin = bridge.collected, f"http://{bridge.address}"
        if self.body is None:
            proof = {
                "origin": origin,
                "signature": f"{KEY} {self.url.rpartition('=')[2]} {origin}",
                "collects": "" if collected is None else "nonce",
            }
            return 200, msgspec.json.encode(proof).decode()
        if collected is None:
            return 204, ""
        if self.body:
            verifier = ChecksumVerifier(lies=False)
            collected.append(read_copy(self.body, "guid", verifier, upgrade=lambda saved: saved))
        return 202, ""


def _listens(bridge: Bridge) -> bool:
    return bridge.collected is not None or (bridge.process.alive and not bridge.process.frozen)
