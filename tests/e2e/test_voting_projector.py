"""Every kind of question can be read from the last row, and shows no right answer unasked."""

from __future__ import annotations

import hashlib
import json
from contextlib import suppress
from typing import Any

import pytest
from playwright.async_api import Page, ViewportSize, expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import until
from tests.e2e.test_voting_stage import (
    SEAL,
    SOLUTION,
    Hall,
    check_buttons,
    hall,
    send,
    silence_advice,
    vote,
)

__all__ = ["hall"]

pytestmark = pytest.mark.release(part="apps")

OLD_PROJECTOR: ViewportSize = {"width": 1024, "height": 768}
TEXT, QR_IN_LOBBY, QR_OF_TWO, QR_BESIDE_QUESTION = 0.03, 0.40, 0.30, 0.25
"""The least sizes that docs/reference/classroom.md promises, as shares of the screen's height."""

NAMES = [
    f"{first} {last}"
    for last in ("Bell", "Costa", "Adler", "Rao", "Novak")
    for first in ("Nia", "Milo", "Zoë", "Amara", "Jonas", "Lena")
]
WORDS = (
    "stars silence rockets cold vast gravity dark moon orbit planets light vacuum aliens infinite"
    " galaxy comet dust black sun time distance mystery telescope Mars nebula empty wonder ice"
    " satellite future"
)
FORCES = ["The car", "Both feel the same force", "The lorry", "It depends on their speeds"]
PLANETS = ["Earth", "Mercury", "Jupiter", "Venus", "Mars"]
QUESTIONS: dict[str, dict[str, Any]] = {
    "single": {
        "question": "A lorry hits a small car. Which feels the larger force?", "options": FORCES,
        "key": "0100", "seconds": 3600, "explanation": "Forces come in equal and opposite pairs.",
        "ballots": ["1", "0", "1", "2", "3", "0", "2"], "again": True,
    },
    "multiple": {
        "question": "Which of these are vectors?", "key": "10101",
        "options": ["force", "mass", "velocity", "time", "momentum"],
        "ballots": [["0", "2", "4"], ["0", "1"], ["2", "3"], ["0"]],
    },
    "yes-no": {
        "kind": "single", "question": "Shall we go on?", "options": ["Yes", "No"],
        "ballots": ["0", "0", "1"],
    },
    "rating": {
        "question": "How sure are you of your answer?", "options": ["not at all", "certain"],
        "ballots": ["1", "3", "4", "4", "5"],
    },
    "ranking": {
        "question": "Where would you like to go first?", "options": PLANETS,
        "ballots": [list("43210"), list("40123"), list("01234")], "again": True,
    },
    "text": {
        "question": "What did you find hardest today?",
        "ballots": [f"Thinking about {word}" for word in WORDS.split()[:22]],
    },
    "cloud": {
        "question": "What comes to mind when you think of space?",
        "ballots": [[word, WORDS.split()[at % 7 // 2]] for at, word in enumerate(WORDS.split())],
    },
    "questions": {
        "question": "What would you like to ask?",
        "ballots": [[f"Could you explain step {n} of the proof once more?"] for n in range(9)],
    },
    "short": {
        "question": "The capital of Colombia is ___.", "key": ["Bogotá"], "again": True,
        "ballots": ["Bogotá", "Lima", "Bogotá", "Bogotta", "Medellín", "Cali", "Quito"],
    },
    "number": {
        "question": "How fast does a falling stone gain speed?", "key": ["9.81±0.05"],
        "unit": "m/s²", "explanation": "The same for a feather, without air.", "again": True,
        "ballots": ["9.8", "9.81", "9.85", "10", "9.8", "9.7", "9.81", "98", "9.9", "1", "9.82"],
    },
    "whole-number": {
        "kind": "number", "question": "How many planets are there?", "key": ["8"],
        "ballots": ["8", "9", "8", "7", "12", "8", "10"],
    },
    "matching": {
        "question": "Match each country with its capital.", "key": list("2031"),
        "options": ["Peru", "Kenya", "Norway", "Vietnam"], "again": True,
        "targets": ["Nairobi", "Hanoi", "Lima", "Oslo", "Quito"],
        "ballots": [list("2031"), list("4031"), list("2130")],
    },
    "ordering": {
        "question": "Put the planets in order, from the sun outwards.", "options": PLANETS,
        "key": list("13042"), "ballots": [list("13042"), list("31042"), list("13402")],
    },
}  # fmt: skip

PROBLEMS = """async ([text, code]) => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    const found = [], all = selector => [...document.querySelectorAll(selector)];
    const isShown = one => one.checkVisibility({ visibilityProperty: true });
    const overlap = (a, b) =>
        a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    const codes = all("#present .qr").filter(isShown).map(one => one.getBoundingClientRect());
    const smallest = codes.length ? Math.min(...codes.map(box => box.height)) : 0;
    if (smallest < code * innerHeight - 0.5) found.push(`a QR code of ${smallest} px`);

    const forTeacher = ".unseen, .accept, .join-buttons, .unreached, .switch, .plain";
    for (const part of all("#top, #stage, #present .turnout")) {
        const walker = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
        const frame = part.getBoundingClientRect();
        for (let node; (node = walker.nextNode()); ) {
            const parent = node.parentElement, range = new Range();
            if (!node.data.trim() || !isShown(parent) || parent.closest(forTeacher)) continue;
            if (parent.offsetWidth <= 1) continue; // for screen readers
            const size = parseFloat(getComputedStyle(parent).fontSize);
            if (size < text * innerHeight - 0.05) found.push(`${size} px: ${node.data}`);
            // By word, since a space may hang over the end of a line.
            for (const { 0: word, index } of node.data.matchAll(/\\S+/g)) {
                range.setStart(node, index);
                range.setEnd(node, index + word.length);
                const box = range.getBoundingClientRect();
                if (box.left < frame.left - 1 || box.right > frame.right + 1)
                    found.push(`cut off: ${word}`);
                if (codes.some(one => overlap(one, box))) found.push(`covered: ${word}`);
            }
        }
    }
    for (const box of all("#present, #stage, .crowd").filter(isShown))
        if (box.scrollHeight > box.clientHeight || box.scrollWidth > box.clientWidth)
            found.push(`scrolls: ${box.id || box.className}`);
    return found;
}"""


async def check_screen(stage: Page, name: str, qr: float = 0, text: float = TEXT) -> None:
    """Fail if the text or the QR code is below its share of the height, or anything is cut off."""

    async def is_fitted() -> bool:
        return not await stage.evaluate(PROBLEMS, [text, qr])

    for size in (PROJECTOR, OLD_PROJECTOR):
        await stage.set_viewport_size(size)
        await stage.emulate_media(reduced_motion="reduce")
        with suppress(TimeoutError):  # the text is fitted a frame later
            await until(is_fitted, timeout=5)
        assert await stage.evaluate(PROBLEMS, [text, qr]) == [], f"{name} at {size}"
    await check_buttons(stage)
    await check_page(stage, f"projector-{name}", OLD_PROJECTOR)


async def add_question(hall: Hall, stage: Page, name: str) -> str:
    draft = {"kind": name, "open": False} | QUESTIONS[name]
    if right := draft.get("key"):
        key = f"{right if isinstance(right, str) else json.dumps(right)}:salt"
        commitment = hashlib.sha256(key.encode()).hexdigest()
        draft["key"] = {"sealed": await stage.evaluate(SEAL, key), "commitment": commitment}
    if "explanation" in draft:
        draft["explanation"] = await stage.evaluate(SEAL, draft["explanation"])
    members = {key: value for key, value in draft.items() if key not in ("ballots", "again")}
    return (await hall.do("create_poll", **members))["poll_id"]


async def answer(stage: Page, students: list[Any], poll_id: str, ballots: list[Any]) -> None:
    for at, student in enumerate(students):
        await send(student, vote(poll_id, ballots[at % len(ballots)]))
    await expect(stage.get_by_test_id("turnout")).to_contain_text(str(len(students)))


async def reveal(stage: Page) -> None:
    await stage.get_by_test_id("next").dispatch_event("click")
    await expect(stage.locator("#top .qr")).to_be_hidden()
    await expect(stage.locator("#stage [data-covered]")).to_have_count(0)


async def ask(hall: Hall, stage: Page, students: list[Any], name: str) -> None:
    poll_id, question = await add_question(hall, stage, name), QUESTIONS[name]
    solution, cover = stage.locator("#stage").locator(SOLUTION), stage.get_by_test_id("cover")
    await hall.do("open_poll", poll_id=poll_id)
    await expect(stage.get_by_test_id("poll-question")).to_contain_text(question["question"][:20])
    await answer(stage, students, poll_id, question["ballots"])
    await expect(solution).to_have_count(0)
    await check_screen(stage, f"{name}-open", QR_BESIDE_QUESTION)
    await reveal(stage)
    await check_screen(stage, f"{name}-revealed")
    if "key" in question:
        await expect(stage.get_by_test_id("board")).to_be_visible()
        await cover.dispatch_event("click")
        await expect(solution).to_have_count(0)
    if question.get("again"):
        again = (await hall.do("ask_again", poll_id=poll_id))["poll_id"]
        await expect(stage.locator("#top .qr")).to_be_visible()
        await answer(stage, students, again, question["ballots"][:3])
        await cover.dispatch_event("click")  # the votes of both rounds, but not the first's key
        await expect(solution).to_have_count(0)
        await reveal(stage)
        await check_screen(stage, f"{name}-rounds")


@pytest.mark.parametrize("locale", ["en", "ar"])
async def test_every_kind_is_read_from_the_last_row(hall: Hall, locale: str) -> None:
    stage = await hall.open(presenter=True, locale=locale)
    await silence_advice(stage)
    await stage.get_by_test_id("full-screen").click()
    await hall.do("settings", names=True)
    await hall.ask("slide", "Forces\nEvery force has a partner, which acts on the other body.",
                   open=False)  # fmt: skip
    students = [
        await hall.bridge.join(hall.bridge.prover(device_key=f"{at:032x}"))
        for at in range(len(NAMES))
    ]
    for student, name in zip(students, NAMES, strict=True):
        await send(student, {"type": "set_name", "name": name})
    await expect(stage.get_by_test_id("arrivals").locator("li")).to_have_count(len(NAMES))
    await check_screen(stage, "lobby", QR_IN_LOBBY)
    wifi = json.dumps({"name": "School guests", "password": "secret-123"})
    await stage.evaluate("wifi => localStorage.setItem('ftweb.wifi', wifi)", wifi)
    await stage.reload()
    await expect(stage.get_by_test_id("wifi-qr")).to_be_visible()
    await check_screen(stage, "lobby-wifi", QR_OF_TWO)
    await stage.get_by_test_id("next").dispatch_event("click")
    await expect(stage.get_by_test_id("poll-question")).to_contain_text("Forces")
    await check_screen(stage, "slide")
    for name in QUESTIONS:
        await ask(hall, stage, students, name)

    await hall.ask(
        "single", "A very long question. " * 13, *(f"{n}: {WORDS[:70]}" for n in "abcdef")
    )
    await expect(stage.get_by_test_id("tally")).to_have_count(6)
    await check_screen(stage, "long", QR_BESIDE_QUESTION, text=0.025)
    await hall.do("select_poll", poll_id=None)
    await expect(stage.get_by_test_id("board")).to_be_visible()
    await check_screen(stage, "leaders", QR_OF_TWO)
    await hall.do("show_finale")
    await expect(stage.get_by_test_id("podium")).to_contain_text(NAMES[0])
    await check_screen(stage, "podium")
