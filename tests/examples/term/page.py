"""The presenter's own modules under Node, connected to the app's real handlers."""

import base64
import json
import os
import re
import subprocess
from contextlib import ExitStack, suppress

from ftweb.errors import RequestError
from ftweb.files import describe
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES, load_voting

VOTING = EXAMPLES / "voting"
VERSION = 9
"""That of the app's state."""


def join_codes(roll):
    """Return a roll's students, each with the personal code that works for her."""
    codes = {
        k: v for k, v in roll.get("_codes", {}).items() if k not in roll.get("_void_codes", ())
    }
    return {
        key: one | {"code": codes[key]} if key in codes else one
        for key, one in roll.get("_students", {}).items()
    }


class Tab:
    """A Node process that runs ``tab.js``, with one page at a time.

    Attributes:
        is_in_call: a call has not returned. After that, nobody knows what is left in the pipes.
    """

    def __init__(self, script, environment):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
        self._node = subprocess.Popen(["node", script], env=environment, **pipes)
        self.environment, self.is_in_call = environment, False

    def write(self, message):
        print(json.dumps(message), file=self._node.stdin, flush=True)

    def read(self):
        """Return the next line, which is empty if the page has failed."""
        return self._node.stdout.readline()

    def close_page(self):
        """Leave the process to the next school, if it is sound."""
        with suppress(BrokenPipeError):
            if not self.is_in_call:
                self.write({"close": True})
                if self.read() == "closed\n":
                    IDLE_TABS.append(self)
                    return
        self.end()

    def end(self):
        with suppress(BrokenPipeError), self._node:
            self._node.kill()


IDLE_TABS: list[Tab] = []


def take_tab(script):
    """Return an idle tab that has the test's variables, such as its time zone, or a new one."""
    environment = os.environ | {"NODE_COMPILE_CACHE": str(script.parent), "PYTEST_CURRENT_TEST": ""}
    for tab in IDLE_TABS:
        if tab.environment == environment:
            IDLE_TABS.remove(tab)
            return tab
    return Tab(script, environment)


def end_idle_tabs():
    while IDLE_TABS:
        IDLE_TABS.pop().end()


class School(ExitStack):
    """A teacher's page and its server.

    Attributes:
        key: only a school with the same one opens what this has sealed.
        before_send: called with each message of the page. It may raise a RequestError.
        address: where the page says that phones join. With None, no phone is known anywhere.
        verdicts: what the laptop says of its runs; None if it does not answer.
    """

    def __init__(self, script, state=None, version=VERSION, key=""):
        super().__init__()
        self.key = key
        self._script, self.files, self.uploads = script, {}, {}
        self.before_send = lambda _: None
        self.verdicts, self.address = {}, None
        self._start(state, version)

    def _start(self, state, version):
        self._tab = take_tab(self._script)
        self.callback(self._tab.close_page)
        self._tab.write({"open": self.key})
        self.room = self.enter_context(play(load_voting(), state=state, version=version))
        self.teacher, self._phones = self.room.join("teacher", presenter=True), {}
        self._tab.read()

    def restart(self, state=None):
        """Only the saved state, or the given one, and the archive's files are left."""
        state, now = state or self.room.state, self.do("clock")
        self.files |= self.room.archived
        self.close()
        self._start(state, VERSION)
        self.room.wait(max(0, now - self.do("clock")))

    def do(self, type_, /, **members):
        return self.teacher.send({"type": type_, **members})

    def phone(self, name):
        if name not in self._phones:
            self._phones[name] = self.room.join(name)
        return self._phones[name]

    def tap(self, phone, type_, /, **members):
        return self.phone(phone).send({"type": type_, **members})

    def enrol(self, phone, name, code, **members):
        """Type a name, and send the code that the phone has drawn, as its page does."""
        self.tap(phone, "set_name", name=name, **members)
        if self.sees(phone)["names"].get("code_status", {}).get("mine") == "due":
            self.tap(phone, "set_code", code=code)

    def read_own_code(self, phone):
        """The personal code that a phone's page shows, or None."""
        names = self.sees(phone)["names"]
        return (
            names["codes"]["mine"] if names.get("code_status", {}).get("mine") == "shown" else None
        )

    def sees(self, phone):
        """The current lesson, as a phone has it."""
        state = self.phone(phone).state
        return state["lessons"][state["lesson"]]

    def start(self, name, lesson_id="l0"):
        self.room.wait(60)
        self.do("start_run", lesson_id=lesson_id, name=name)
        self.page("sendList")
        return self.room.state["run"]["id"]

    def code_of(self, group, name):
        return next(one.get("code") for one in self.page("list", group) if one["name"] == name)

    def table(self, *call):
        """A table's rows by their first cell, each with its cells by their headings."""
        header, *rows = self.page(*call)
        assert len({row[0] for row in rows}) == len(rows)
        return {row[0]: dict(zip(header, row, strict=True)) for row in rows}

    def read(self, run_id):
        sha256 = self.room.state["_archive"][run_id]["file"]["sha256"]
        if sha256 in self.uploads:
            return json.loads(bytes.fromhex(self.uploads[sha256].removeprefix(self.key)))
        return (self.files | self.room.archived)[run_id]

    def dump(self):
        """The state with all that is sealed in it, and all the files that it names."""
        text = json.dumps(self.room.state)
        sealed = map(bytes.fromhex, re.findall(f'"{self.key}(7b(?:[0-9a-f]{{2}})*7d)"', text))
        files = [self.read(run_id) for run_id in self.room.state["_archive"]]
        plain = json.dumps([self.room.state, files], ensure_ascii=False)
        return plain + b"".join(sealed).decode(errors="replace")

    def find(self, *secrets):
        text = self.dump().lower()
        return [secret for secret in secrets if secret.lower() in text]

    def page(self, *call):
        """Call a function of ``page.js``, and serve it until it returns."""
        answer = {"value": call}
        self._tab.is_in_call = True
        while True:
            facts = {"state": self.teacher.state, "now": self.room.time, "address": self.address}
            self._tab.write(answer | facts)
            request = json.loads(self._tab.read() or "null")
            assert request, f"The page failed in {call}: see its output."
            if "result" in request:
                self._tab.is_in_call = False
                return request["result"]
            try:
                answer = {"value": self._serve(request)}
            except RequestError as error:
                answer = {"error": error.code}

    def _serve(self, request):
        if "send" in request:
            self.before_send(request["send"])
            return self.teacher.send(request["send"])
        if "verdicts" in request:
            return self.verdicts
        if "share" in request:
            name, text = request["share"]
            manifest = describe(name, "text/plain", [text.encode()], chunk_bytes=1 << 20)
            self.uploads[manifest.sha256] = text
            return manifest.to_dict()
        if "upload" in request:
            name, media_type, text = request["upload"]
            manifest = self.upload(name, media_type, base64.b64decode(text))
            return {"id": manifest.id, "manifest": manifest.to_dict()}
        return self.download(request["file"])

    def upload(self, name, media_type, content):
        """Store a picture, a PDF or a handout. Return its manifest."""
        manifest = describe(name, media_type, [content], chunk_bytes=1 << 20)
        self.uploads[manifest.sha256] = base64.b64encode(content).decode()
        return manifest

    def download(self, file):
        """Return a file as the page gets it: sealed text, or else base 64."""
        if file["sha256"] in self.uploads:
            return self.uploads[file["sha256"]]
        archive = self.room.state["_archive"]
        run_id = next((key for key in archive if archive[key]["file"] == file), None)
        if run_id is None:
            raise RequestError("There is no such file.", code="file_missing")
        return self.key + json.dumps(self.read(run_id)).encode().hex()

    def back_up(self):
        """Return the state and its files, for another school's ``add`` call or ``restore``."""
        state = self.teacher.state
        archive = {
            one["file"]["sha256"]: self.download(one["file"]) for one in state["_archive"].values()
        }
        return {
            "state": state,
            "saved": self.room.state,
            "files": self.uploads | archive,
            "key": self.key,
            "verdicts": self.verdicts,
        }
