"""How long a class waits when phones sleep or leave together, in real browsers.

The scenes are those of ``tests/e2e/test_sleeping.py``. Each figure is the longest wait of any vote
from a page that stayed, or the time until the class goes on.

Baseline: the longest wait of a vote in the same class when nobody leaves.
"""

from __future__ import annotations

import argparse
import asyncio
import tempfile
from collections import defaultdict
from pathlib import Path
from typing import Any

from shared.results import finish, machine, say, summary

from tests.e2e import sleeping
from tests.e2e.classroom import Classroom, classroom
from tests.e2e.sleeping import awake, ledger_app
from tests.lan.browsers import Device

WARM_UP_SECONDS = 12.0


async def presenter_continues(made: Classroom) -> float:
    """From the presenter's decision until a waiting vote is answered."""
    async with sleeping.out_of_range(await sleeping.leavers(made)) as leave:
        await leave()
        await made.presenter.until("s.state === 'no-quorum'")
        vote = asyncio.create_task(made.presenter.send({"type": "vote", "n": 1, "voter": "kept"}))
        pressed = sleeping.now()
        await made.presenter.evaluate("connection.continueWithoutThem()")
        await vote
        return sleeping.now() - pressed


async def thawed_phone_votes(made: Classroom) -> float:
    """From thawing a page that the class has given up until its vote is answered."""
    phone = made.phone_tabs[0]
    await phone.device.set_lifecycle(phone.page, "frozen")
    await made.presenter.until("s.participants < x", argument=len(made.tabs))
    thawed = sleeping.now()
    await phone.device.set_lifecycle(phone.page, "active")
    assert await phone.send({"type": "vote", "n": 1}) == {"accepted": True}
    return sleeping.now() - thawed


async def measure(runs: int, folder: Path) -> dict[str, Any]:
    Device.reports_network = False
    before = machine()
    waits: defaultdict[str, list[float]] = defaultdict(list)

    def note(scene: str, waited: float | sleeping.Waited) -> None:
        waits[scene].append(waited.milliseconds if isinstance(waited, tuple) else waited)
        say(f"{scene}: {waits[scene][-1]:.0f} ms")

    apps = {mode: ledger_app(folder, mode) for mode in ("continue", "wait")}
    scenes = {
        "nobody leaves": lambda made: sleeping.while_gone(made, [], lambda: asyncio.sleep(0)),
        "4 of 5 close": sleeping.close_together,
        "4 of 5 locked": sleeping.lock_together,
        "4 of 5 locked, one last frame": lambda made: sleeping.lock_together(made, last_frames=1),
    }
    silent = {"continue": sleeping.fall_silent, "wait": presenter_continues}
    for mode, app in apps.items():
        async with classroom(app, phones=5) as made:
            await awake(made)
            # Six browsers optimize their WebAssembly on the same cores while the first votes run.
            await sleeping.while_gone(made, [], lambda: asyncio.sleep(WARM_UP_SECONDS))
            for name, scene in [*scenes.items(), ("4 of 5 silent", silent[mode])] * runs:
                await awake(made)
                note(f"{name}, {mode}", await scene(made))
    async with classroom(apps["continue"]) as made:
        for _ in range(runs):
            for hidden in (2, 3):
                await awake(made)
                waited = await sleeping.laptop_dies_in_a_lull(made, hidden=hidden)
                note(f"laptop dies, {hidden} of 3 hidden", waited)
            await awake(made)
            note("newcomer after a restart", await sleeping.newcomer_after_a_restart(made))
            await awake(made)
            note("a frozen phone thaws", await thawed_phone_votes(made))
    async with classroom(apps["wait"], phones=2) as made:
        for _ in range(runs):
            await made.restore()
            note("one put away, host lost", await sleeping.one_put_away_then_the_host_is_lost(made))
            await made.script({"type": "clear"})
    figures = {scene: summary(each) for scene, each in waits.items()}
    return {"benchmark": "sleeping", "runs": runs, "wait_ms": figures, "machine": before}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=3)
    with tempfile.TemporaryDirectory() as temporary:
        finish(asyncio.run(measure(parser.parse_args().runs, Path(temporary))), ok=True)
