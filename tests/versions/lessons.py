"""A short lesson for each built-in app, for the baseline and for today's code."""

import asyncio
import contextlib
import hashlib
import json
import re
import signal
import sys
from dataclasses import dataclass
from pathlib import Path

import httpx

import ftweb
from ftweb import files

SECONDS = 60
TEACHER, ADA = "1" * 32, "2" * 32
"""Device keys."""

QUESTION = "Größer als 七?"
KEY = "01:salt"
COMMITMENT = hashlib.sha256(KEY.encode()).hexdigest()
HANDOUT = b"Read chapter 7.\n"
ACCOUNT = {"name": "Ada", "password": "made for this test"}


@dataclass
class Running:
    app: Path
    data: Path
    banner: dict
    process: asyncio.subprocess.Process

    @property
    def origin(self):
        return f"http://127.0.0.1:{self.banner['port']}"

    def teacher(self):
        token = self.banner["presenter_token"]
        return ftweb.connect(self.origin, presenter_token=token, device_key=TEACHER)

    def student(self, device_key=ADA):
        return ftweb.connect(self.origin, token=self.banner["join_token"], device_key=device_key)

    def browser(self):
        return httpx.AsyncClient(
            verify=False, base_url=self.origin, trust_env=False, timeout=SECONDS
        )


@contextlib.asynccontextmanager
async def running(app, data, ftweb=(sys.executable, "-m", "ftweb"), flags=(), **options):
    """Run ``ftweb run`` on this machine only."""
    process = await asyncio.create_subprocess_exec(
        *(*ftweb, "run", app, "--data", data, "--json", "--no-browser", "--no-mdns"),
        *("--host", "127.0.0.1", "--port", "0", *flags),
        stdout=asyncio.subprocess.PIPE,
        **options,
    )
    try:
        async with asyncio.timeout(SECONDS):
            line = await process.stdout.readline()
        assert line, "ftweb run ended at once"
        yield Running(Path(app), data, json.loads(line), process)
    finally:
        with contextlib.suppress(ProcessLookupError):
            process.send_signal(signal.SIGTERM)
        await process.communicate()


async def upload(running):
    """Give the handout to the bridge, and return its manifest."""
    size = files.chunk_bytes_for(len(HANDOUT))
    manifest = files.describe("handout.txt", "text/plain", [HANDOUT], chunk_bytes=size)
    bearer = {"authorization": f"Bearer {running.banner['join_token']}"}
    url = f"{running.origin}/ftweb/files/{manifest.id}"
    async with httpx.AsyncClient(verify=False, headers=bearer, trust_env=False) as http:
        (await http.put(url, json=manifest.to_dict())).raise_for_status()
        (await http.put(f"{url}/chunks/0", content=HANDOUT)).raise_for_status()
    return manifest


async def ask_quiz(teacher):
    """Open a quiz question of the voting app, whose second option is right."""
    key = {"sealed": teacher.seal(KEY), "commitment": COMMITMENT}
    question = {"kind": "single", "question": QUESTION, "options": ["6", "8"], "key": key}
    return (await teacher.send({"type": "create_poll", **question}))["poll_id"]


async def _voting(running, teacher, ada):
    for kind, options, choice in (("text", [], "naïve"), ("single", ["6", "8"], "1")):
        question = {"type": "create_poll", "kind": kind, "question": QUESTION, "options": options}
        poll = await teacher.send(question)
        await ada.send({"type": "vote", **poll, "choice": choice})
    await teacher.send({**question, "open": False})
    await ada.send({"type": "set_name", "name": "Ada"})
    await ada.send({"type": "vote", "poll_id": await ask_quiz(teacher), "choice": "1"})


async def _files(running, teacher, ada):
    manifest = await upload(running)
    added = await ada.send({"type": "add", "manifest": manifest.to_dict()})
    await ada.send({"type": "complete", **added})


async def _poll(running, teacher, ada):
    await teacher.send({"type": "ask", "question": QUESTION, "lines": "6\n8"})
    await ada.send({"type": "vote", "number": 1, "choice": "8"})


async def _quiz(running, teacher, ada):
    questions = [{"question": QUESTION, "options": ["6", "8"]}]
    key = {"commitment": COMMITMENT, "sealed": teacher.seal(KEY)}
    quiz = await teacher.send({"type": "start", "questions": questions, **key})
    await ada.send({"type": "answer", **quiz, "question": 0, "option": 1})


async def _queue(running, teacher, ada):
    await ada.send({"type": "join", "who": ada.seal({"name": "Ada", "topic": QUESTION})})


async def _chat(running, teacher, ada):
    await ada.send({"type": "register", "name": "Ada", "key": ada.sealing_key, "at": 1})
    await ada.send({"type": "post", "nonce": "a", "at": 1, "text": QUESTION})


async def _hands_up(running, teacher, ada):
    await ada.send({"type": "raise", "name": "Ada"})


async def _auction(running, teacher, ada):
    await teacher.send({"type": "offer", "item": QUESTION, "seconds": 3600})
    await ada.send({"type": "bid", "item": QUESTION, "amount": 5})


async def _asgi(running, teacher, ada):
    async with running.browser() as http:
        assert (await http.post("/notes", data={"text": QUESTION})).status_code == 303
        assert QUESTION in (await http.get("/")).text


async def _fastapi(running, teacher, ada):
    async with running.browser() as http:
        assert (await http.post("/suggestions", json={"text": QUESTION})).status_code == 201


async def _flask(running, teacher, ada):
    async with running.browser() as http:
        assert (await http.post("/register", data=ACCOUNT)).status_code == 303
        note = {"data": {"text": QUESTION}, "files": {"file": ("handout.txt", HANDOUT)}}
        assert (await http.post("/notes", **note)).status_code == 303
        assert QUESTION in (await http.get("/")).text


async def _sketch(running, teacher, ada):
    await ada.send({"type": "sit", "name": "Ada", "number": 7})


async def give_lesson(running):
    """Use the app once a tab hosts it. Returns the state that a presenter then sees."""
    lesson = globals()["_" + running.app.name.replace("-", "_")]
    async with asyncio.timeout(SECONDS):
        async with running.teacher() as teacher, running.student() as ada:
            await teacher.wait_for_status(lambda status: status.host_id)
            await lesson(running, teacher, ada)
        async with running.teacher() as teacher:
            return await teacher.wait_for(lambda state: True)


def _list_edits(members):
    """List a lesson's edits by time, without their keys, which are hashes over the times."""
    if "_edits" in members:
        members["_edits"] = sorted(members["_edits"].values(), key=lambda edit: edit["at"])
    return members


def without_chance(state):
    """A state without the ids, sealed values and times, which differ between runs."""
    state = json.loads(json.dumps(state), object_hook=_list_edits)
    text = re.sub(r"[0-9a-f]{32,}", "ID", json.dumps(state))
    text = re.sub(r'(?<="_versions": ")\w+', "ID", text)  # hashes over the times of edits
    return json.loads(re.sub(r"\b\d{10}(\.\d+)?\b", "0", text))
