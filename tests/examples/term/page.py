"""The presenter's own modules under Node, connected to the app's real handlers."""

import json
import subprocess
import zlib
from contextlib import ExitStack

from ftweb.errors import RequestError
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES

VOTING = EXAMPLES / "voting"


class School(ExitStack):
    def __init__(self, script, state=None, version=6):
        super().__init__()
        self._script, self.files = script, {}
        self._start(state, version)

    def _start(self, state, version):
        self.room = self.enter_context(play(VOTING, state=state, version=version))
        self.teacher, self._phones = self.room.join("teacher", presenter=True), {}
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
        self._node = self.enter_context(subprocess.Popen(["node", self._script], **pipes))
        self.callback(self._node.kill)
        self._node.stdout.readline()

    def restart(self):
        """Only the saved state and the archive's files are left."""
        state, now = self.room.state, self.do("clock")
        self.files |= self.room.archived
        self.close()
        self._start(state, 6)
        self.room.wait(max(0, now - self.do("clock")))

    def do(self, type_, /, **members):
        return self.teacher.send({"type": type_, **members})

    def phone(self, name):
        if name not in self._phones:
            self._phones[name] = self.room.join(name)
        return self._phones[name]

    def tap(self, phone, type_, /, **members):
        return self.phone(phone).send({"type": type_, **members})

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

    def page(self, *call):
        """Call a function of ``page.js``, and serve it until it returns."""
        answer = {"value": call}
        while True:
            self.files |= self.room.archived
            state = self.teacher.state
            for key, item in state["_archive"].items():
                item["file"] = [key, zlib.crc32(json.dumps(self.files[key]).encode())]
            print(json.dumps(answer | {"state": state}), file=self._node.stdin, flush=True)
            match json.loads(self._node.stdout.readline() or "null"):
                case {"result": result}:
                    return result
                case {"file": [key, _]}:
                    answer = {"value": json.dumps(self.files[key]).encode().hex()}
                case {"send": message}:
                    try:
                        answer = {"value": self.teacher.send(message)}
                    except RequestError as error:
                        answer = {"error": f"{message}: {error}"}
                case _:
                    raise AssertionError(f"The page failed in {call}: see its output.")
