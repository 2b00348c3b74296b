"""The course of a rehearsal.

Once the teacher has started it, every wait has an end. A phone fails a trial only if it was awake
throughout, and the trial could have worked. Otherwise nothing is noted, which means "not tried".
"""

from __future__ import annotations

import asyncio
from typing import Final

from ftweb.cli.rehearsal import verdict
from ftweb.cli.rehearsal.record import SEARCH_SECONDS, Phone, Trial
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

ASLEEP_SECONDS: Final = 45.0
"""Channels die within 30 s. A phone counts as having slept after 40 (``pages/sleep.js``)."""

WAKING_SECONDS: Final = 20.0 + SEARCH_SECONDS
"""The teacher unlocks the phones, and they look for their class."""

AWAY: Final = (
    "The laptop has left the class on purpose, for about a minute. Keep this page open, and the"
    " phones unlocked."
)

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
        if not (sleepers := await _lock_all_but_one(room)):
            await _finish(room)
            return
        stages = _plan_sleep(room.record.listener)
        room.begin("sleep", "Now ftweb stops on the laptop for a minute and a half.", away=stages)
        await room.until(lambda: not room.laptop, CUE_SECONDS)
        sleepers = [phone for phone in sleepers if not phone.awake]
    for step, text, seconds in stages:
        room.begin(step, text)
        await asyncio.sleep(seconds)
    async with room.bridge():
        await _hear_sleepers(room, sleepers)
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


async def _settle(room: RehearsalRoom) -> None:
    """Wait until the laptop's page hosts, and the phones have their channels and ways back."""

    def is_settled() -> bool:
        """A phone that has slept may have to start Python again, and to open its channels."""
        wanted = min(len(_able(room)), room.config.settings.max_tabs - 1)
        listeners = sum(phone.facts.listens for phone in room.record.awake())
        return bool(room.laptop.get("hosting")) and all(
            facts.python is not None
            and facts.channels >= wanted
            and facts.ways_back >= listeners - facts.listens
            for facts in (phone.facts for phone in room.record.awake())
        )

    room.begin("settle", "Connecting the phones to each other. Keep them unlocked.")
    await room.until(is_settled, ANSWER_SECONDS)


async def _take_the_host(room: RehearsalRoom) -> None:
    await _settle(room)
    hosted = room.laptop.get("hosting")
    stages = [("away", AWAY, AWAY_SECONDS)]
    room.begin("leave", "Now the laptop's page leaves the class.", away=stages)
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
    def is_back(phone: Phone) -> bool:
        saw_outage = phone.facts.linked is not None
        has_arrived = room.has_arrived("laptop", phone)
        return "back" in phone.facts.answered and (has_arrived or not saw_outage)

    room.begin("back", "The laptop is back, and waits for the phones.")
    await room.until(lambda: all(map(is_back, present)), RETURN_SECONDS)
    for phone in present:
        if is_back(phone) and room.has_arrived("laptop", phone):
            phone.results["back"] = True
        elif phone.awake and phone.facts.linked is not None:
            phone.results["back"] = False


async def _lock_all_but_one(room: RehearsalRoom) -> list[Phone]:
    """Choose the phone that stays awake, and have the others locked. Returns those that are."""
    went_on = [phone for phone in room.record.phones.values() if phone.results.get("laptop")]
    if not went_on:  # what failed while all were awake would fail again
        return []
    await _settle(room)
    listener = next((phone for phone in went_on if phone.awake and phone.facts.listens), None)
    others = [phone for phone in room.record.awake() if phone is not listener]
    if listener is None or not others:
        return []
    room.record.listener = listener
    text = f"Keep phone {listener.number} unlocked. Lock all other phones now."
    room.begin("lock-others", text, buttons=SKIP)
    await room.until(lambda: not any(phone.awake for phone in others), TEACHER_SECONDS)
    return [] if room.pressed else [phone for phone in others if not phone.awake]


def _plan_sleep(listener: Phone | None) -> list[tuple[str, str, float]]:
    """Return the steps without a bridge, their texts and seconds. The laptop's page times them."""
    assert listener is not None
    wait = f"The laptop has left again. Keep phone {listener.number} unlocked, and the rest locked."
    wake = "Now unlock all phones, and keep them unlocked. Do not reload."
    return [("asleep", wait, ASLEEP_SECONDS), ("waking", wake, WAKING_SECONDS)]


async def _hear_sleepers(room: RehearsalRoom, sleepers: list[Phone]) -> None:
    def is_missing(phone: Phone) -> bool:
        return "sleep" in phone.facts.answered and not room.has_arrived("sleep", phone)

    def have_all_reported() -> bool:
        phones = (*sleepers, room.record.listener)
        return all(
            phone and phone.facts.step == "woken" and not is_missing(phone) for phone in phones
        )

    room.begin("woken", "The laptop is back, and waits for the phones.")
    await room.until(have_all_reported, RETURN_SECONDS)
    room.record.judge_sleep(sleepers)
    for phone in sleepers:
        if phone.awake and is_missing(phone):
            phone.results["back"] = False


async def _finish(room: RehearsalRoom) -> None:
    room.record.finished = True
    room.begin("done", "The rehearsal is over.", **verdict.as_screen(room.record))
    # A page leaves when it has heard this.
    await room.until(lambda: not (room.laptop or room.record.awake()), CUE_SECONDS)
