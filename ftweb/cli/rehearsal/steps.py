"""The course of a rehearsal.

Once the teacher has started it, every wait has an end. A phone fails a trial only if it was awake
throughout, and the trial could have worked. Otherwise nothing is noted, which means "not tried".
"""

from __future__ import annotations

import asyncio
from typing import Final

from ftweb.cli.rehearsal import verdict
from ftweb.cli.rehearsal.record import Phone, Trial
from ftweb.cli.rehearsal.room import RehearsalRoom

LOADING_SECONDS: Final = 120.0
TEACHER_SECONDS: Final = 60.0
LOCKED_SECONDS: Final = 10.0
ANSWER_SECONDS: Final = 15.0
CUE_SECONDS: Final = 5.0
RETURN_SECONDS: Final = 45.0

AWAY_SECONDS: Final = ANSWER_SECONDS + 2 * CUE_SECONDS
"""How long the bridge stays away. So does the laptop's page, which cannot be told when to return:
by then the bridge has gone too, and the page waits for that."""

SKIP: Final = {"skip": "Skip this step"}


async def rehearse(room: RehearsalRoom) -> None:
    async with room.bridge():
        await _gather(room)
        if not room.record.awake():
            await _finish(room)
            return
        await _try_phones(room)
        await _lock_a_phone(room)
        await _take_the_host(room)
        room.begin("laptop", "Now ftweb stops on the laptop for half a minute.")
        await room.until(room.all_know, CUE_SECONDS)
        present, able, page_left = room.record.awake(), _able(room), not room.laptop
    await asyncio.sleep(AWAY_SECONDS)
    async with room.bridge():
        await _come_back(room, present)
        if page_left:
            room.record.judge_outage(able)
        await room.until(lambda: room.laptop, ANSWER_SECONDS)
        await _finish(room)


def _able(room: RehearsalRoom) -> list[Phone]:
    return [phone for phone in room.record.awake() if phone.facts.python]


async def _gather(room: RehearsalRoom) -> None:
    # The first host declares the topics of live values.
    while not await room.until(lambda: room.connection.status.host_id, 1.0):
        await room.look_outside()
    room.begin(
        "join",
        "Scan the code with two phones or more, and keep them unlocked.",
        buttons={"start": "Start: all phones are listed", "shut-out": "Go on: a phone cannot join"},
    )
    while not await room.until(lambda: room.pressed, 1.0):
        await room.look_outside()
    room.record.begun = True
    room.record.shut_out = room.pressed == "shut-out"
    await room.look_outside()
    phones = room.record.phones.values()
    if not all(phone.awake for phone in phones):
        room.begin("wake", "Unlock all phones, and show the rehearsal's page.", buttons=SKIP)
        await room.until(lambda: all(phone.awake for phone in phones), TEACHER_SECONDS)


async def _try_phones(room: RehearsalRoom) -> None:
    def is_tried(phone: Phone) -> bool:
        facts = phone.facts
        return None not in (facts.storage, facts.python, facts.name if room.name_url else False)

    room.begin("load", "Trying each phone. A slow one may take two minutes.", buttons=SKIP)
    await room.until(lambda: all(map(is_tried, room.record.awake())), LOADING_SECONDS)
    await _ask(room, "socket", room.record.awake())


async def _ask(room: RehearsalRoom, trial: Trial, phones: list[Phone]) -> None:
    """Have these phones send a test answer."""
    naps = {phone: phone.naps for phone in phones}
    room.begin(trial)
    await room.until(lambda: all(trial in one.facts.answered for one in phones), ANSWER_SECONDS)
    for phone in phones:
        answered = trial in phone.facts.answered
        if answered or phone.naps == naps[phone]:
            phone.results[trial] = answered


async def _lock_a_phone(room: RehearsalRoom) -> None:
    phones = room.record.awake()
    room.begin("please-lock", "Lock one phone now, with its side button.", buttons=SKIP)
    if not await room.until(lambda: not all(one.awake for one in phones), TEACHER_SECONDS):
        return
    room.begin("locked", "Leave it locked for ten seconds.")
    await room.until(lambda: all(one.awake for one in phones), LOCKED_SECONDS)
    if not (locked := [phone for phone in phones if not phone.awake]):
        return
    room.begin("unlock", "Now unlock it, and keep all phones unlocked.", buttons=SKIP)
    await room.until(lambda: all(one.awake for one in locked), TEACHER_SECONDS)
    await _ask(room, "lock", [phone for phone in locked if phone.awake])


async def _take_the_host(room: RehearsalRoom) -> None:
    def is_settled() -> bool:
        """A phone that has slept may have to start Python again, and to open its channels."""
        wanted = min(len(_able(room)), room.config.settings.max_tabs - 1)
        return bool(room.laptop.get("hosting")) and all(
            phone.facts.python is not None and phone.facts.channels >= wanted
            for phone in room.record.awake()
        )

    room.begin("settle", "Connecting the phones to each other. Keep them unlocked.")
    await room.until(is_settled, ANSWER_SECONDS)
    hosted = room.laptop.get("hosting")
    room.begin("leave", "Now the laptop's page leaves the class.", away=AWAY_SECONDS)
    left = await room.until(lambda: not room.laptop, CUE_SECONDS)
    able = {phone: phone.naps for phone in _able(room)}
    if not (hosted and left and able):
        return
    await _ask(room, "host", room.record.awake())
    if all(phone.naps > naps for phone, naps in able.items()):  # nobody was left to take over
        for phone in room.record.phones.values():
            if phone.results.get("host") is False:
                del phone.results["host"]


async def _come_back(room: RehearsalRoom, present: list[Phone]) -> None:
    devices = {phone: device for device, phone in room.record.phones.items()}

    def has_arrived(step: Trial, phone: Phone) -> bool:
        state = room.connection.state
        return isinstance(state, dict) and f"{step} {devices[phone]}" in state

    def is_back(phone: Phone) -> bool:
        saw_outage = phone.facts.linked is not None
        return "back" in phone.facts.answered and (has_arrived("laptop", phone) or not saw_outage)

    room.begin("back", "The laptop is back, and waits for the phones.")
    await room.until(lambda: all(map(is_back, present)), RETURN_SECONDS)
    for phone in present:
        if is_back(phone) and has_arrived("laptop", phone):
            phone.results["back"] = True
        elif phone.awake and phone.facts.linked is not None:
            phone.results["back"] = False


async def _finish(room: RehearsalRoom) -> None:
    room.record.finished = True
    room.begin("done", "The rehearsal is over.", **verdict.as_screen(room.record))
    # A page leaves when it has heard this.
    await room.until(lambda: not (room.laptop or room.record.awake()), CUE_SECONDS)
