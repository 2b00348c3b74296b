"""A client session: what only scripts need, and the exactly-once rules under any schedule.

The rules one by one are in ``test_transcripts.py``.
"""

from __future__ import annotations

import contextlib
from collections import Counter

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from ftweb.client.events import (
    Event,
    Outcome,
    Refused,
    ReplyReceived,
    StatusChanged,
    Welcomed,
)
from ftweb.client.session import ClientSession
from ftweb.errors import RequestError
from ftweb.limits import ANSWERS_KEPT
from ftweb.protocol import frames
from ftweb.protocol.proof import Prover

LIMITS = frames.Limits(
    frame_bytes=2**18,
    payload_bytes=2**16,
    json_depth=32,
    json_key_chars=256,
    pending_requests=4,
    ping_seconds=5.0,
    handler_seconds=1.0,
)
PROVER = Prover(device_key="2" * 32)
WELCOME = frames.Welcome(
    version=frames.PROTOCOL_VERSION,
    client_id="c" * 32,
    device_id="d" * 32,
    presenter=False,
    bridge="b" * 32,
    name="vote",
    guid="g" * 32,
    bundle="0" * 64,
    runtime="/ftweb/runtime/0/",
    join_url="",
    local=False,
    limits=LIMITS,
)


def status(host: str | None = "h1", *, term: int = 1, epoch: int = 1, participants: int = 1,
           quorum: bool = True) -> frames.Status:  # fmt: skip
    return frames.Status(
        epoch=epoch,
        term=term,
        host=host,
        successors=[],
        quorum=quorum,
        participants=participants,
    )


def make() -> ClientSession:
    client = ClientSession(prover=PROVER, token="T")
    client.origin = "http://192.0.2.7:8765"
    return client


def joined(*, session: int | None = 7, host: str | None = "h1") -> ClientSession:
    """A client that has joined, with no frames or events pending."""
    client = make()
    client.on_open(0.0)
    client.receive(WELCOME, 0.0)
    client.receive(status(host), 0.0)
    if session is not None:
        client.receive(frames.Session(session=session), 0.0)
    client.frames_to_send()
    client.events()
    return client


# --- joining ------------------------------------------------------------------------------


def test_joining() -> None:
    client = make()
    client.on_open(0.0, "a proof")
    assert client.frames_to_send() == [
        frames.Hello(
            version=frames.PROTOCOL_VERSION,
            proof="a proof",
            token="T",
            client="python",
        )
    ]
    before = client.connected
    client.receive(WELCOME, 0.0)
    assert (before, client.connected) == (False, True)
    assert client.events() == [Welcomed(welcome=WELCOME)]
    assert client.frames_to_send() == []
    client.receive(status(None), 0.0)
    assert client.frames_to_send() == [], "no host: a bridge would drop it"
    client.receive(status("h1"), 0.0)
    assert client.frames_to_send() == [frames.OpenSession()]
    assert client.events() == [
        StatusChanged(status=status(None)),
        StatusChanged(status=status("h1")),
    ]


def test_frames_and_events_are_drained_only_once() -> None:
    client = make()
    client.on_open(0.0)
    client.receive(WELCOME, 0.0)
    assert client.frames_to_send()
    assert client.events()
    assert not client.frames_to_send()
    assert not client.events()


# --- messages, state, status ----------------------------------------------------------------


def test_only_recent_replies_are_kept() -> None:
    client = joined()
    for serial in range(1, ANSWERS_KEPT + 3):
        client.request(serial, 0.0)
        firm = serial == ANSWERS_KEPT + 2
        client.receive(frames.Reply(serial=serial, provisional=not firm), 0.0)
    client.events()
    for index, serial in enumerate((2, 3, ANSWERS_KEPT + 2)):
        client.receive(frames.Outcome(index=9 + index, serial=serial, payload="no"), 0.0)
    changed = [event.request for event in client.events() if isinstance(event, Outcome)]
    assert changed == [3, ANSWERS_KEPT + 2]


def test_an_unchanged_status_raises_no_event() -> None:
    client = joined()
    client.receive(status("h1"), 0.0)
    assert client.events() == []
    client.receive(status("h1", quorum=False), 0.0)
    assert client.events() == [StatusChanged(status=status("h1", quorum=False))]


# --- liveness -------------------------------------------------------------------------------


def test_pings_measure_the_round_trip() -> None:
    client = joined()
    assert client.tick(5.0)
    assert client.frames_to_send() == [frames.Ping(n=1)]
    client.receive(frames.Pong(n=1), 5.25)
    assert client.tick(10.0)
    assert client.frames_to_send() == [frames.Ping(n=2, rtt=250.0)]
    client.receive(frames.Pong(n=1), 10.5)
    client.receive(frames.Ping(n=40), 10.5)
    assert client.frames_to_send() == [frames.Pong(n=40)]
    client.tick(15.0)
    assert client.frames_to_send() == [frames.Ping(n=3, rtt=250.0)], "the late pong was another's"


def test_a_silent_bridge_times_out() -> None:
    client = joined()
    assert client.tick(5.0)
    assert client.tick(10.0)
    assert not client.tick(15.0)
    client.on_open(15.0)
    assert client.tick(20.0)
    assert not client.tick(30.0), "no welcome either"


def test_only_fatal_errors_become_refusals() -> None:
    client = joined()
    client.receive(frames.Error(code="node_id_in_use", message="Not yours.", fatal=False), 0.0)
    client.receive(frames.Error(code="rate_limited", message="Too fast."), 0.0)
    assert client.events() == [Refused(code="rate_limited", message="Too fast.")]


def test_frames_for_others_are_ignored() -> None:
    client = joined()
    client.receive(frames.Lost(node_id="x"), 0.0)
    assert client.events() == []
    assert client.frames_to_send() == []


def test_leaving_says_bye_only_if_connected() -> None:
    client = joined()
    client.leave()
    assert client.frames_to_send() == [frames.Bye()]
    client.on_close()
    client.leave()
    assert client.frames_to_send() == []


# --- any schedule ---------------------------------------------------------------------------


class ExactlyOnce(RuleBasedStateMachine):
    """A client against a server that keeps its word (one run and one cached reply for each
    session and serial), over a network that loses, repeats and reorders whatever it likes.

    Every request gets exactly one result; a success means that it was run once; nothing is run
    twice; and once the network heals, nothing is left waiting.
    """

    @initialize()
    def start(self) -> None:
        self.client = make()
        self.now = 0.0
        self.term = 1
        self.hosted = False
        self.up = False
        self.index = 10
        self.session: int | None = None
        self.cache: dict[tuple[int, int], frames.Reply] = {}
        self.ran: Counter[str] = Counter()
        self.to_server: list[frames.Frame] = []
        self.to_client: list[frames.Frame] = []
        self.sent: dict[int, str] = {}
        self.results: dict[int, list[ReplyReceived]] = {}

    def pump(self) -> None:
        self.to_server += self.client.frames_to_send()
        for event in self.client.events():
            self.take(event)

    def take(self, event: Event) -> None:
        if isinstance(event, ReplyReceived):
            self.results.setdefault(event.serial, []).append(event)

    def connect(self) -> None:
        self.up = True
        self.to_server, self.to_client = [], []
        self.client.on_open(self.now)
        self.client.frames_to_send()
        self.client.receive(WELCOME, self.now)
        self.tell_status()

    def tell_status(self) -> None:
        host = f"host{self.term}" if self.hosted else None
        self.client.receive(status(host, term=self.term), self.now)
        self.pump()

    def serve(self, frame: frames.Frame) -> None:
        if not self.hosted:
            return
        if isinstance(frame, frames.OpenSession):
            if self.session is None:
                self.index += 1
                self.session = self.index
            self.to_client.append(frames.Session(session=self.session))
        if isinstance(frame, frames.Request):
            key = (frame.session, frame.serial)
            if key not in self.cache:
                if frame.session == self.session:
                    self.ran[frame.payload] += 1
                    self.cache[key] = frames.Reply(serial=frame.serial, payload=frame.payload)
                else:
                    failure = frames.Failure(code="session_expired", message="")
                    self.cache[key] = frames.Reply(serial=frame.serial, error=failure)
            self.to_client.append(self.cache[key])

    def deliver(self, frame: frames.Frame) -> None:
        self.client.receive(frame, self.now)
        self.pump()

    @rule()
    def send(self) -> None:
        payload = f"request {len(self.sent) + 1}"
        with contextlib.suppress(RequestError):  # too many pending
            self.sent[self.client.request(payload, self.now)] = payload
        self.pump()

    @rule(at=st.integers(0, 20), keep=st.booleans())
    @precondition(lambda self: self.up and self.to_server)
    def reach_server(self, at: int, keep: bool) -> None:
        at %= len(self.to_server)
        self.serve(self.to_server[at] if keep else self.to_server.pop(at))

    @rule(at=st.integers(0, 20), keep=st.booleans())
    @precondition(lambda self: self.up and self.to_client)
    def reach_client(self, at: int, keep: bool) -> None:
        at %= len(self.to_client)
        self.deliver(self.to_client[at] if keep else self.to_client.pop(at))

    @rule()
    @precondition(lambda self: self.to_server or self.to_client)
    def lose_everything_on_the_way(self) -> None:
        self.to_server, self.to_client = [], []

    @rule()
    def close_socket(self) -> None:
        self.up = False
        self.client.on_close()
        self.to_server, self.to_client = [], []

    @rule()
    def reconnect(self) -> None:
        self.connect()

    @rule()
    def lose_host(self) -> None:
        self.hosted = False
        if self.up:
            self.tell_status()

    @rule()
    def new_host(self) -> None:
        self.term += 1
        self.hosted = True
        if self.up:
            self.tell_status()

    @rule()
    def expire_session(self) -> None:
        self.session = None

    @rule(seconds=st.floats(0.1, 6.0))
    def time_passes(self, seconds: float) -> None:
        self.now += seconds
        if self.up:
            self.client.receive(frames.Pong(n=0), self.now)
            self.client.tick(self.now)
            self.pump()

    @invariant()
    def one_result_at_most_and_the_right_one(self) -> None:
        for serial, results in getattr(self, "results", {}).items():
            assert len(results) == 1
            if results[0].error is None:
                assert results[0].payload == self.sent[serial]
                assert self.ran[self.sent[serial]] == 1
            else:
                assert results[0].error.code == "session_expired"
        assert all(count == 1 for count in getattr(self, "ran", {}).values())

    def teardown(self) -> None:
        if not hasattr(self, "client"):
            return
        self.hosted = True
        self.connect()
        for _ in range(6):
            self.now += 5.0
            self.client.receive(frames.Pong(n=0), self.now)
            self.client.tick(self.now)
            self.pump()
            while self.to_server or self.to_client:
                while self.to_server:
                    self.serve(self.to_server.pop(0))
                while self.to_client:
                    self.deliver(self.to_client.pop(0))
        assert self.results.keys() == self.sent.keys()
        assert self.client.pending == 0
        self.one_result_at_most_and_the_right_one()


TestExactlyOnce = ExactlyOnce.TestCase
TestExactlyOnce.settings = settings(max_examples=150, stateful_step_count=40, deadline=None)
