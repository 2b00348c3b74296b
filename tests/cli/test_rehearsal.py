"""``ftweb doctor --phones`` without browsers. ``tests/e2e/test_rehearsal.py`` has those."""

import contextlib
import itertools
import json
import signal
from pathlib import Path
from types import SimpleNamespace

import pytest
from websockets.exceptions import ConnectionClosedOK
from websockets.sync.client import connect

from ftweb.app import load_app
from ftweb.cli.rehearsal import steps, verdict
from ftweb.cli.rehearsal.command import APP, save
from ftweb.cli.rehearsal.record import MOST_PHONES, Facts, RehearsalRecord
from ftweb.cli.rehearsal.room import RehearsalRoom
from ftweb.limits import LIVE_BYTES
from ftweb.protocol import codec, frames
from ftweb.protocol.proof import Prover
from ftweb.raft import Settings

HERE = ("doctor", "--phones", "--host", "127.0.0.1", "--port")


class Played(RehearsalRoom):
    """A room without a network or a clock, in which the first phone is locked when asked. Later
    all but the listener are.

    A phone is a dict of the facts in which it differs from a good one. Besides, it is gone during
    the steps in ``away``, gets no reply in those in ``fails``, and ``loses`` some answers. It has
    the facts in ``woken`` once the laptop is back from its second absence.
    """

    def __init__(self, phones, buttons, hosting):
        super().__init__(SimpleNamespace(settings=Settings()), print)
        self.connection = SimpleNamespace(state={}, status=SimpleNamespace(host_id="host"))
        self.phones, self.buttons, self.hosting, self.seen = phones, buttons, hosting, set()

    def bridge(self):
        return contextlib.nullcontext()

    async def look_outside(self):
        self.name_url = "name"

    async def until(self, holds, seconds):
        step = self._step
        self.seen |= {step} & {*verdict.TRIALS}
        pressed = self.buttons.get(step, "")
        here = {"step": step, "pressed": pressed, "hosting": self.hosting}
        self.laptop = {} if step in ("leave", "host", "laptop", "sleep") else here
        for number, own in enumerate(self.phones):
            away = own.get("away", () if number else ("please-lock", "locked"))
            facts = {"storage": True, "python": True, "name": True, "step": step, "listens": True}
            facts["linked"] = True if "back" in self.seen else None
            facts["answered"] = self.seen - {*own.get("fails", ())}
            if "back" not in self.seen:
                facts["answered"] -= {"laptop"}
            sleeps = self.record.listener and self.record.listener.number != number + 1
            if sleeps and not own.get("stays"):
                away = (*away, "lock-others", "sleep")
                self.connection.state[f"sleep {number}"] = True
                if "sleep" in own.get("loses", ()):
                    del self.connection.state[f"sleep {number}"]
            if step in ("woken", "done") and "sleep" in self.seen:
                facts |= {"hidden": bool(sleeps), "slept": bool(sleeps), "searched": 30}
                facts |= own.get("woken", {})
            else:
                facts["answered"] -= {"sleep"}
            self.record.hear(None if step in away else facts | own, str(number))
            if step not in (*away, *own.get("loses", ())):
                self.connection.state[f"{step} {number}"] = True
        return bool(holds())


@pytest.fixture
def play(monkeypatch):
    for name in ("AWAY_SECONDS", "ASLEEP_SECONDS", "WAKING_SECONDS"):
        monkeypatch.setattr(steps, name, 0)

    async def run(*phones, button="start", hosting=True, skip=""):
        room = Played(phones, {"join": button, skip: "skip"}, hosting)
        await steps.rehearse(room)
        return room.record

    return run


def amiss(record):
    found = {}
    for trial, finding in verdict.judge_trials(record).items():
        if finding.status != "ok":
            found[finding.status] = f"{found.get(finding.status, '')} {trial}".strip()
    return found


APART = {"linked": False, "fails": ["laptop"]}
STUCK = {"fails": ["host", "laptop"]}
LATER = ("host", "laptop", "back", "lock-others", "sleep", "woken", "done")
LOST = {"fails": ["sleep"]}
LOCKED = {"away": ("please-lock", "locked", "unlock", "lock", "settle", "leave", *LATER)}
ROOMS = {
    "all is well": ([{}, {}], {}),
    "kept apart": ([APART, APART], {"problem": "channels laptop", "not tried": "sleep"}),
    "no multicast": ([{"name": False}] * 2, {"problem": "name"}),
    "one phone": ([APART], {"not tried": "channels laptop sleep"}),
    "nobody locks": ([{"away": ()}, {}], {"not tried": "lock"}),
    "unlocked at once": ([{"away": ["please-lock"]}, {}], {"not tried": "lock"}),
    "dead after a lock": ([{"fails": ["lock"]}, {}], {"problem": "lock"}),
    "stays locked": (
        [LOCKED, APART],
        {"not tried": "channels lock laptop sleep", "partly tried": "host back"},
    ),
    "one leaves": ([{}, {}, {"away": LATER}], {"partly tried": "channels host laptop back sleep"}),
    "the only able one leaves": (
        [APART | STUCK | {"python": False}, {"away": LATER}],
        {"problem": "python", "not tried": "channels host laptop sleep", "partly tried": "back"},
    ),
    "one is slow": ([{}, {}, {"python": None}], {"partly tried": "python"}),
    "nobody takes over": ([STUCK, STUCK], {"problem": "host laptop", "not tried": "sleep"}),
    "an answer is lost": ([{}, {"loses": ["laptop"]}], {"problem": "back"}),
    "a sleeper stays out": ([{}, {}, LOST], {"problem": "sleep"}),
    "a sleeper's answer is lost": ([{}, {"loses": ["sleep"]}], {"problem": "back"}),
    "nobody sleeps": ([{}, {"stays": True}], {"not tried": "sleep"}),
    "one does not sleep": ([{}, {}, {"stays": True}], {"partly tried": "sleep"}),
    "woken too early": ([{}, LOST | {"woken": {"slept": False}}], {"not tried": "sleep"}),
    "woken too late": ([{}, LOST | {"woken": {"searched": 5}}], {"not tried": "sleep"}),
    "never woken": ([{}, {"away": ["woken", "done"]}], {"not tried": "sleep"}),
    "the listener sleeps too": ([{"woken": {"hidden": True}}, LOST], {"not tried": "sleep"}),
    "the listener is gone": ([{"woken": {"searched": 0}}, LOST], {"not tried": "sleep"}),
    "nobody listens": ([{"listens": False}] * 2, {"not tried": "sleep"}),
}


@pytest.mark.parametrize("phones, expected", ROOMS.values(), ids=ROOMS)
async def test_the_verdict(play, phones, expected):
    record = await play(*phones)
    assert amiss(record) == expected
    assert verdict.is_well(record) == (not expected)
    survives = "A class here would survive losing the laptop." in verdict.summary(record)
    assert survives == ("laptop" not in str(expected))
    for trial in expected.get("problem", "").split():
        assert verdict.TRIALS[trial].remedy in verdict.judge_trials(record)[trial].text


async def test_the_report_says_which_kinds_came_back(play):
    record = await play(
        {"system": "Android", "browser": "Firefox", "listens": False},
        {"system": "Android", "browser": "Chrome"},
        {"system": "iPhone", "browser": "Safari", "woken": {"kept_sockets": False}} | LOST,
        {"system": "Android", "browser": "Chrome", "woken": {"kept_sockets": True}},
    )
    assert verdict.judge_trials(record)["sleep"].text.startswith(
        "Came back: Firefox on Android, Chrome on Android. Did not come back: Safari on iPhone."
        " Worked on phones 1 and 4. Failed on phone 3."
    )
    assert verdict.summary(record)[-1] == (
        "On some phones, a class here would survive losing the laptop while phones are locked."
    )
    assert [
        one.partition("back ok, ")[2] for one in verdict.report(record, "").split("\n")[-5:-1]
    ] == [
        "sleep ok",
        "sleep not tried, listener",
        "sleep failed, sockets closed after sleep",
        "sleep ok, sockets open after sleep",
    ]


async def test_the_long_sleep_can_be_skipped(play):
    assert amiss(await play({}, {}, skip="lock-others")) == {"not tried": "sleep"}


def test_the_remedy_for_joining_names_each_systems_permission():
    remedy = verdict.TRIALS["socket"].remedy
    assert 'On Android, allow the browser "Nearby devices", and on a Mac "Local Network"' in remedy


async def test_a_page_that_did_not_host_proves_no_takeover(play):
    assert amiss(await play({}, {}, hosting=False)) == {"not tried": "host"}


async def test_phones_that_cannot_join(play):
    assert amiss(await play({}, {}, button="shut-out")) == {"problem": "socket"}
    record = await play(button="shut-out")
    assert amiss(record) == {"problem": "socket", "not tried": " ".join([*verdict.TRIALS][1:])}
    assert "firewall" in verdict.judge_trials(record)["socket"].text
    record.reached = True
    assert "content blocker" in verdict.judge_trials(record)["socket"].text


def test_nothing_that_a_phone_writes_is_shown():
    record, rude = RehearsalRecord(), "\x1b[2J rude"
    record.hear({"system": "iPhone", "browser": "Safari", "version": 17, "step": rude}, rude)
    for value in (rude, [], {"browser": rude}, {"system": rude}, {"version": 5551234}):
        record.hear(value, rude)
        record.hear(value, "another")
    report = verdict.report(record, "open")
    assert "rude" not in report
    assert report.splitlines()[-1].startswith("Phone 1 (iPhone, Safari 17): socket not tried")


def test_a_crowd_fits_into_live_values():
    room, sent = RehearsalRoom(None, print), []
    room.connection = SimpleNamespace(live=lambda _, value: sent.append(json.dumps(value)))
    longest = {"browser": "Samsung Internet", "version": 999, "python": False}
    for number in range(100):
        room.record.hear(longest, f"{number:032}")
    phones = [*room.record.phones.values()]
    assert len(phones) == MOST_PHONES == load_app(APP).standbys - 1
    kinds = itertools.product(
        ("other device", "iPad or Mac"), ("Samsung Internet", "Firefox", "browser")
    )
    for phone, (system, browser) in zip(
        phones[-2 * verdict.NAMED :], itertools.cycle([*kinds][:5])
    ):
        phone.facts = Facts(system=system, browser=browser)
        phone.results = dict.fromkeys(verdict.TRIALS, phone.number % 2 == 0)
    for screen in ({}, verdict.as_screen(room.record)):
        room.begin("step", "x" * 200, **screen)
        room._tell_pages()
    assert max(map(len, sent)) < LIVE_BYTES


def test_a_report_replaces_no_file_and_is_never_lost(tmp_path):
    for text in ("first", "second"):
        save(text, tmp_path)
    assert [path.read_text() for path in sorted(tmp_path.iterdir())] == ["first", "second"]
    assert save("third", tmp_path / "missing").endswith("third")


def knock(port, epoch):
    """The error for a page with a class's join code. With an epoch, it has been in that class."""
    address = f"127.0.0.1:{port}"
    with connect(f"ws://{address}/ftweb/socket", proxy=None) as socket:
        nonce = json.loads(socket.recv())["nonce"]
        proof = Prover(device_key="d" * 32).hello("socket", address, nonce)
        hello = frames.Hello(version=frames.PROTOCOL_VERSION, proof=proof, token="x", epoch=epoch)
        socket.send(codec.encode(hello), text=True)
        with contextlib.suppress(ConnectionClosedOK):
            return json.loads(socket.recv())["code"]


def test_it_ends_no_page_of_a_class_and_ctrl_c_leaves_only_a_report(ftweb):
    process = ftweb.start(*HERE, "0", "--json")
    started = ftweb.first_line(process)
    assert knock(started["port"], epoch=0) == "bad_token"
    assert knock(started["port"], epoch=1) is None
    status, out, err = ftweb.stop(process, signal.SIGINT)
    found = json.loads(out)
    assert (status, err, found["ok"]) == (1, "", False)
    assert {found[trial]["status"] for trial in verdict.TRIALS} == {"not tried"}
    assert "stopped early" in found["report"]
    for private in ("/", "127.0", "local", started["join_token"], started["presenter_token"]):
        assert private not in found["report"]
    assert not Path(started["data"]).exists()
    assert list(ftweb.home.iterdir()) == []


def test_it_keeps_away_from_a_running_class_and_saved_data(ftweb, app):
    running = ftweb.start("run", app, *HERE[2:], "0", "--no-mdns", "--json")
    port = str(ftweb.first_line(running)["port"])
    assert f"classroom vote is using port {port}" in ftweb(*HERE, port).stderr
    assert "Leave out --data" in ftweb(*HERE, port, "--data", "saved").stderr
    assert running.poll() is None
