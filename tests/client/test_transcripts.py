"""Python's client session behaves like the browser's (``tests/vectors/sessions.json``)."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import msgspec
import pytest

from ftweb.client.events import Event, Outcome, Received, ReplyReceived, StateChanged
from ftweb.client.session import ClientSession
from ftweb.errors import RequestError
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Prover

VECTORS = json.loads(
    (Path(__file__).parents[1] / "vectors" / "sessions.json").read_text(encoding="utf-8")
)
SENT = frames.Hello | frames.OpenSession | frames.Request | frames.Resync
OF_HELLO = ("type", "epoch", "state_index", "message_index")


class Client:
    """A session, and a bridge that answers pings."""

    def __init__(self) -> None:
        self.session = ClientSession(prover=Prover(device_key="2" * 32), token="T")
        self.now = 0.0
        self.asked = 0
        self.serials: dict[int, int] = {}
        """Serial → the request's position, counting refused requests too."""
        self.sent: list[dict[str, Any]] = []
        self.told: list[dict[str, Any]] = []

    def take(self, kind: str, *values: Any) -> None:
        match kind:
            case "join":
                self.take("connect")
                self.take("say", {"type": "status"}, {"type": "session", "session": 7})
                self.sent.clear()
            case "connect":
                self.session.on_open(self.now)
                self.take("say", {"type": "welcome", **(values[0] if values else {})})
            case "lose":
                refusal = frames.Failure(code=values[0], message="?") if values else None
                self.session.on_close(refusal)
            case "say":
                for frame in values:
                    self.say(frame)
            case "ask":
                self.ask(values[0])
            case "pass":
                for _ in range(values[0]):
                    self.now += 1.0
                    self.session.receive(frames.Pong(n=0), self.now)
                    assert self.session.tick(self.now)
                    self.collect()
            case "sends":
                assert self.sent == list(values)
                self.sent.clear()
            case "tells":
                assert self.told == list(values)
                self.told.clear()
            case _:
                raise ValueError(kind)
        self.collect()

    def say(self, frame: dict[str, Any]) -> None:
        text = json.dumps({**VECTORS["frames"].get(frame["type"], {}), **frame})
        self.session.receive(codec.decode(text), self.now)
        self.collect()

    def ask(self, payload: Any) -> None:
        self.asked += 1
        try:
            encoded = msgspec.Raw(json.dumps(payload).encode())  # as a connection keeps it
            self.serials[self.session.request(encoded, self.now)] = self.asked
        except RequestError as error:
            self.told.append({"reply": self.asked, "error": error.code})

    def collect(self) -> None:
        for frame in self.session.frames_to_send():
            if isinstance(frame, SENT):
                said = json.loads(codec.encode(frame))
                if isinstance(frame, frames.Hello):
                    said = {name: said[name] for name in OF_HELLO if name in said}
                said.pop("proof", None)
                self.sent.append(said)
        self.told += [told for event in self.session.events() if (told := self.brief(event))]

    def brief(self, event: Event) -> dict[str, Any] | None:
        match event:
            case ReplyReceived(serial=serial, payload=payload, error=None):
                return {"reply": self.serials[serial], "payload": payload}
            case ReplyReceived(serial=serial, error=frames.Failure(code=code)):
                return {"reply": self.serials[serial], "error": code}
            case Received(payload=payload):
                return {"message": payload}
            case StateChanged(value=value):
                return {"state": value}
            case Outcome():
                codes = [error and error.code for error in (event.error, event.previous_error)]
                return {
                    "request": event.request,
                    "reply": event.reply,
                    "error": codes[0],
                    "before": [event.previous_reply, codes[1]],
                }
        return None


@pytest.mark.parametrize("transcript", VECTORS["transcripts"], ids=lambda each: each["name"])
def test_transcripts(transcript: dict[str, Any]) -> None:
    client = Client()
    for step in transcript["steps"]:
        client.take(*step)
