import json
import time

import pytest

from ftweb.bridge.notices.moved import AUDIENCE_FILE, SHOWN_SECONDS, Audience, MoveWatch
from ftweb.limits import SETTLE_SECONDS
from ftweb.protocol import frames
from tests.bridge.conftest import eventually

OLD, NEW = "http://192.0.2.1:8765", "http://192.0.2.9:8000"


@pytest.fixture
def watch(tmp_path):
    """A laptop that has lost its 20 phones one by one, and was restarted."""
    before = MoveWatch(tmp_path)
    for at, devices in ((1, 20), (30, 7), (31, 0), (200, 0)):
        assert before.update(Audience(OLD, devices, at)) is None
    return MoveWatch(tmp_path)


def test_the_notice_lasts_while_phones_are_missing(watch):
    assert watch.update(Audience(NEW, 0, 300)) is None
    text = str(watch.update(Audience(NEW, 2, 305)))
    assert "18 of 20" in text
    assert text.endswith(" 192.0.2.9:8000")
    assert [watch.update(Audience(NEW, *now)) for now in ((20, 306), (3, 320))] == [None, None]


@pytest.mark.parametrize("new, scans", [("192.168.1.7", True), ("8.8.4.4", False)])
def test_pages_from_a_public_address_cannot_follow_to_a_private_one(tmp_path, new, scans):
    watch = MoveWatch(tmp_path)
    watch.update(Audience("http://8.8.8.8:8765", 20, 1))
    _, text = (str(watch.update(Audience(f"http://{new}:8765", 0, at))) for at in (2, 9))
    assert ("scan the QR code again" in text, "type this" in text) == (scans, not scans)


def test_the_notice_can_be_dismissed(watch):
    watch.update(Audience(NEW, 0, 300))
    watch.dismiss()
    assert watch.update(Audience(NEW, 0, 305)) is None


@pytest.mark.parametrize("first, after", [(300, SHOWN_SECONDS), (SETTLE_SECONDS + 2, 5)])
def test_a_class_that_has_left_is_not_missed(watch, first, after):
    assert [watch.update(Audience(NEW, 0, at)) for at in (first, first + after)] == [None, None]


async def test_a_device_that_said_goodbye_is_not_missed(bridge):
    data = bridge.config.data_dir
    saved = data / AUDIENCE_FILE
    lost, leaves, _, second_tab = [
        await bridge.join(bridge.prover(device_key=key * 32)) for key in "abcc"
    ]
    await eventually(lambda: saved.exists() and json.loads(saved.read_text())["devices"] == 3)
    await lost.close()
    for client in (second_tab, leaves):
        client.link.send(frames.Bye())
        await client.wait_closed()
    await eventually(lambda: json.loads(saved.read_text())["devices"] < 3)
    watch, now = MoveWatch(data), time.time()
    watch.update(Audience(NEW, 1, now))
    assert "1 of 2 devices" in str(watch.update(Audience(NEW, 1, now + 5)))


def test_reloading_at_the_new_address_hides_nobody(watch):
    watch.update(Audience(NEW, 1, 300))
    assert "19 of 20" in str(watch.update(Audience(NEW, 1, 305), goodbyes=30))


def test_a_damaged_file_means_no_notice(tmp_path):
    (tmp_path / AUDIENCE_FILE).write_bytes(b"\xff{")
    assert MoveWatch(tmp_path).update(Audience(NEW, 0, 1)) is None
