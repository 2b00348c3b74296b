"""One device of ``lesson.py``: it does the script's steps, and records its votes."""

from __future__ import annotations

import asyncio
import itertools
import json
import math
import re
import time
from collections.abc import Sequence
from dataclasses import dataclass, field

from playwright.async_api import ConsoleMessage

from tests.e2e import sleep
from tests.e2e.classroom import Classroom, Tab, until
from tests.e2e.ledger import Acknowledged, Report
from tests.lan.browsers import Device

PLAIN_PORT = 8766
BOOT_SECONDS = 120.0
SAMPLE_SECONDS = 0.5

PAGE = f"""
import {{ connect }} from "/ftweb/client.js";
import {{ connect as connectPlain }} from "/plain.js";

// Nothing is awaited here: a tap that has to wait for the connection is a wait like any other.
const ftweb = connect();
const servers = {{ ftweb }};

globalThis.introduce = (voter) => {{
  servers.plain = connectPlain(`${{location.hostname}}:{PLAIN_PORT}`, voter);
}};
globalThis.tap = (vote) => {{
  const tapped = Date.now();
  for (const [system, connection] of Object.entries(servers)) {{
    const report = (refusal) =>
      console.debug("answer " + JSON.stringify([system, vote.n, Date.now() / 1000, refusal]));
    Promise.resolve(connection)
      .then((connected) => connected.send(vote))
      .then(() => report(null), (error) => report(error.code ?? String(error)));
  }}
  return tapped / 1000;
}};
"""

PLAIN_SOCKET_FAILED = re.compile(rf"^WebSocket connection to 'ws://[^/']*:{PLAIN_PORT}/")


@dataclass
class Vote:
    """One tap's vote at one server. Times are in seconds since 1970."""

    number: int
    tapped: float
    ended: float = math.inf
    result: str = "unanswered"
    """Or "acknowledged", "abandoned", or the code of a refusal."""


@dataclass
class Seat:
    """One device, and the record of its votes over all its pages."""

    made: Classroom
    device: Device
    systems: Sequence[str]
    """The servers that each tap goes to: "ftweb", and perhaps "plain"."""
    sleeps_deeply: bool
    """A stopped phone is also cut off, and its sockets are closed."""
    votes: dict[str, list[Vote]] = field(init=False)
    away: set[str] = field(default_factory=set)
    """Why its waits do not count now: "locked", "out of range"."""
    spells: list[list[float]] = field(default_factory=lambda: [[0, math.inf]])
    """The periods in which they count."""
    is_cut_off: bool = False

    def __post_init__(self) -> None:
        self.votes = {name: [] for name in self.systems}

    @property
    def name(self) -> str:
        return self.device.name

    @property
    def tab(self) -> Tab:
        return self.made.tabs[self.name]

    @property
    def is_open(self) -> bool:
        return self.name in self.made.tabs

    async def boot(self) -> None:
        """Start the browser if it is down, open the page, and wait until it takes part."""
        if not self.device.running:
            await self.device.stop()
            await self.device.start(self.made.playwright)
            self.device.expected = (*Device.expected, PLAIN_SOCKET_FAILED)
            self.device.context.on("console", self._hear)
        await self.do("open")

        async def booted() -> bool:
            status = await self.tab.status()
            uninvited = status.get("standby") == "waiting" and status["channels"] > 0
            return bool((status.get("ready") or uninvited) and status["hostId"])

        await until(booted, BOOT_SECONDS, SAMPLE_SECONDS)

    async def do(self, action: str, seconds: float = 0.0) -> None:
        match action:
            case "tap":
                await self._tap()
            case "roam":
                self.device.host.stand_still(seconds)
            case "hide":
                self._leave("locked")
                await sleep.hide([self.tab])
            case "hide and stop":
                self._leave("locked")
                await sleep.hide_and_stop([self.tab])
                await self._cut_off()
            case "stop":
                self._leave("locked")
                sleep.stop([self.tab])
                await self._cut_off()
            case "wake":
                if self.is_cut_off and "out of range" not in self.away:
                    await asyncio.to_thread(self.device.host.plug)
                self.is_cut_off = False
                sleep.resume([self.tab])
                self._return("locked")
                await sleep.show([self.tab])
            case "out of range":
                self._leave("out of range")
                await asyncio.to_thread(self.device.host.unplug)
            case "in range":
                if not self.is_cut_off:
                    await asyncio.to_thread(self.device.host.plug)
                self._return("out of range")
            case "close":
                self.abandon_votes(await self.made.close_tab(self.tab) / 1000)
            case "open":
                await self._open()

    async def _open(self) -> None:
        made = self.made
        url = made.bridge.remote_url if self.name == "remote" else made.url_for(self.device)
        made.tabs[self.name] = Tab(self.device, await self.device.open(url))
        if "plain" in self.systems:
            await self.tab.evaluate("voter => introduce(voter)", self.name)

    async def _cut_off(self) -> None:
        if self.sleeps_deeply:
            self.is_cut_off = True
            await asyncio.to_thread(self.device.host.unplug)
            await asyncio.to_thread(self.device.host.close_sockets)

    def abandon_votes(self, closed: float) -> None:
        for vote in self.open_votes():
            vote.ended, vote.result = closed, "abandoned"

    async def _tap(self) -> None:
        number = len(self.votes["ftweb"]) + 1
        pair = [Vote(number, time.time()) for _ in self.systems]
        for system, vote in zip(self.systems, pair, strict=True):
            self.votes[system].append(vote)  # first, since an answer may overtake the call
        message = {"type": "vote", "voter": self.name, "n": number}
        tapped = await self.tab.evaluate("vote => tap(vote)", message)
        for vote in pair:
            vote.tapped = tapped

    def _hear(self, message: ConsoleMessage) -> None:
        if message.text.startswith("answer "):
            system, number, ended, refusal = json.loads(message.text.removeprefix("answer "))
            vote = self.votes[system][number - 1]
            vote.ended, vote.result = ended, refusal or "acknowledged"

    def _leave(self, reason: str) -> None:
        if not self.away:
            self.spells[-1][1] = time.time()
        self.away.add(reason)

    def _return(self, reason: str) -> None:
        if self.away == {reason}:
            self.spells.append([time.time(), math.inf])
        self.away.discard(reason)

    def open_votes(self) -> list[Vote]:
        return [vote for vote in itertools.chain(*self.votes.values()) if vote.ended == math.inf]

    def wait(self, vote: Vote) -> float:
        """The milliseconds of a vote's wait in which the phone was awake and in range."""
        parts = (min(end, vote.ended) - max(begin, vote.tapped) for begin, end in self.spells)
        return 1000 * sum(part for part in parts if part > 0)

    def report(self, system: str) -> Report:
        acknowledged = [
            Acknowledged(vote.number, vote.tapped * 1000, vote.ended * 1000, term=0)
            for vote in self.votes[system]
            if vote.result == "acknowledged"
        ]
        cast = len(self.votes[system])
        return Report(client_id=self.name, cast=cast, acknowledged=acknowledged, refused=[])
