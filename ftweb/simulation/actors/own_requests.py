"""What the person at a page has sent, been answered and seen."""

from __future__ import annotations

from typing import Any

import msgspec

from ftweb.client.events import ReplyReceived
from ftweb.protocol.frames import Failure
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.checks.history import Request
from ftweb.simulation.checks.invariants import Violation


class PageRequests:
    """One page's requests.

    Attributes:
        waiting: the unanswered ones, by serial.
    """

    def __init__(self, setting: Environment, client_id: str, device: str) -> None:
        self.waiting: dict[int, Request] = {}
        self._setting = setting
        self._client_id = client_id
        self._device = device
        self._serial = 0
        self._acknowledged: list[Request] = []
        """Without those whose answer has changed."""

    def add(self, payload: Any) -> Request:
        self._serial += 1
        request = self.waiting[self._serial] = Request(
            client=self._client_id,
            device=self._device,
            serial=self._serial,
            payload=payload,
            asked_at=self._setting.world.now,
        )
        self._setting.history.ask(request)
        return request

    @property
    def span(self) -> int:
        """How many serials lie between the oldest unanswered request and the next one."""
        return self._serial + 1 - next(iter(self.waiting), self._serial + 1)

    def on_answer(self, serial: int, payload: Any, failure: Any) -> Request:
        world, request = self._setting.world, self.waiting.pop(serial)
        error = None if failure is None else msgspec.convert(failure, Failure)
        request.answered_at = world.now
        request.watched_until = min(request.watched_until, world.now)
        request.reply, request.error = payload, error
        reply = ReplyReceived(serial=serial, payload=payload, error=error)
        self._setting.checks.check_reply(self._client_id, reply)
        if error is None:
            self._acknowledged.append(request)
        if world.narrate is not None:
            answer = error.code if error else payload
            world.say(f"{self._client_id} sent {request.payload}, was answered {answer}")
        return request

    def on_outcome(self, outcome: dict[str, Any]) -> None:
        """``onOutcome`` has been called."""
        payload, error = outcome["request"], outcome["error"]
        if error is not None or outcome.get("outOfReach"):
            what = "out of reach" if error is None else error["code"]
            self._setting.world.counts[f"outcome: {what}"] += 1
            self._setting.world.say(f"{self._client_id} is told {what} of {payload}")
            self._acknowledged = [one for one in self._acknowledged if one.payload != payload]

    def on_whole_state(self, before: Any, after: Any) -> None:
        """The page has been given a whole state.

        Raises:
            Violation: ``own requests stay``.
        """
        shows = self._setting.app.shows
        for request in self._acknowledged if before is not None else ():
            if shows(before, request.payload) and not shows(after, request.payload):
                what = f"{self._client_id} saw its request {request.serial} vanish"
                raise Violation("own requests stay", what)

    def stop_watching(self) -> None:
        for request in self.waiting.values():
            request.watched_until = min(request.watched_until, self._setting.world.now)
