"""Gives a real bridge of the voting app the lessons that ``tests/examples/year.py`` makes."""

from __future__ import annotations

import asyncio
import json
from itertools import batched
from typing import Any

from tests.e2e.classroom import Classroom, Tab
from tests.examples.year import Teacher

PATIENCE = 120

LOADER = """
@server.on("load", presenter=True)
def load(part: str, members: dict[str, Any]) -> None:
    with server.change() as state:
        state[part].update(members)
"""
"""The handler that the app needs for :func:`load_lessons`."""

CONNECT = """async () => {
    globalThis.connection = await (await import("/ftweb/client.js")).connect();
}"""
LOAD = "async messages => { for (const one of JSON.parse(messages)) await connection.send(one); }"


async def send(tab: Tab, type_: str, **members: Any) -> Any:
    """Send a request that must be accepted, and return its reply."""
    reply = await tab.send({"type": type_, **members})
    assert "error" not in (reply or {}), reply
    return reply


async def load_lessons(made: Classroom, lessons: int) -> dict[str, Any]:
    """Put the lessons' files on the stopped bridge's disk, and send it their part of the state."""
    teacher = Teacher(made.bridge.info["presenter_token"])
    state = await asyncio.to_thread(teacher.build_state, lessons)
    await made.bridge.stop()
    await asyncio.to_thread(teacher.write_files, made.bridge.data / "files")
    await made.bridge.start(PATIENCE)
    tab = await made.open(made.laptop)
    await tab.until("s.hosting && s.ready", PATIENCE)
    messages = [
        {"type": "load", "part": part, "members": dict(members)}
        for part, count in (("_classes", 2), ("_questions", 90), ("lessons", 25), ("_archive", 50))
        for members in batched(state[part].items(), count, strict=False)
    ]
    await tab.evaluate(CONNECT)
    await tab.evaluate(LOAD, json.dumps(messages))
    return {
        "state_bytes": len(json.dumps(state, separators=(",", ":"))),
        "files": len(teacher.files),
    }
