"""Two laptops with real bridges and the voting app, over weeks."""

import contextlib
import dataclasses
import hashlib
import time

import ftweb
from ftweb.app import load_app
from ftweb.protocol import frames
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.examples.conftest import EXAMPLES

VOTING = EXAMPLES / "voting"
MINUTE = 60
WEEK = 7 * 24 * 3600
KEY = "01:pepper"
QUESTION = {"type": "create_poll", "kind": "single", "question": "?", "options": ["a", "b"]}


class Laptops:
    """``first`` has the app, and ``second`` only its bundle."""

    def __init__(self, config, monkeypatch):
        server, real = load_app(VOTING), time.time
        config = dataclasses.replace(
            config,
            app_dir=VOTING,
            initial_state=server.initial_state,
            on_quorum_loss="continue",
            version=server.version,
        )
        self.first, self.second = Bridge(config), None
        self._ahead = 0
        monkeypatch.setattr(time, "time", lambda: real() + self._ahead)

    def wait(self, seconds):
        self._ahead += seconds

    async def stop(self):
        for bridge in filter(None, (self.first, self.second)):
            await bridge.stop()

    async def start_second(self, **changes):
        self.second = self.first.another("second", **changes)
        await self.second.start()

    async def share_a_lesson(self, *, phones_leave=False, late_votes=0):
        """The first laptop stops a moment before the second, whose log is therefore longer."""
        await self.first.start()
        await self.start_second()
        tabs = [await self.second.tab(load_app(VOTING)) for _ in range(3)]
        await eventually(lambda: len(tabs[0].replica.status.voters) == 5)
        async with teacher_at(self.first) as teacher:
            vote = {"type": "vote", **await teacher.send(QUESTION), "choice": "1"}
        await (await self.first.join()).request(vote)
        late = [await self.second.join() for _ in range(late_votes)]
        for student in late:
            await student.open_session()
        await self.first.stop()
        watcher = await self.second.join()
        await watcher.open_session()
        for student in late:
            assert (await student.request(vote)).error is None
        if phones_leave:
            for tab in tabs:
                await tab.kill()
            await watcher.wait(frames.Status, lambda status: status.provisional)
        await self.second.stop()

    async def teach(self, bridge):
        """A timed quiz, after which the class is archived."""
        async with hosting(bridge) as teacher:
            commitment = hashlib.sha256(KEY.encode()).hexdigest()
            key = {"sealed": teacher.seal(KEY), "commitment": commitment}
            asked = await teacher.send(QUESTION | {"key": key, "seconds": 60})
            for name in ("Ada", "Ben"):
                student = await bridge.join()
                await student.request({"type": "set_name", "name": name})
                self.wait(10)
                await student.request({"type": "vote", **asked, "choice": "1"})
            await teacher.send({"type": "reveal", **asked, "key": KEY})
            count = len(teacher.state["_archive"])
            await teacher.send({"type": "start_run", "lesson_id": "l0"})
            return await teacher.wait_for(lambda state: len(files_of(state)) > count, PATIENCE)

    async def teach_alone(self, bridge):
        await bridge.start()
        state = await self.teach(bridge)
        await bridge.stop()
        return state


def files_of(state):
    return [item["file"] for item in state["_archive"].values() if "file" in item]


def teacher_at(bridge):
    return ftweb.connect(bridge.origin, presenter_token=bridge.config.identity.presenter_token)


@contextlib.asynccontextmanager
async def hosting(bridge):
    """Opens a tab that hosts, and yields a presenter's connection."""
    await (await bridge.tab(load_app(VOTING))).hosts()
    async with teacher_at(bridge) as teacher:
        yield teacher
