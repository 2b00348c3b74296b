"""The bridge's own journal of HTTP requests, and how long it lasts."""

from __future__ import annotations

import asyncio
import os
from types import SimpleNamespace

import pytest

from ftweb.bridge.http import journal as module
from ftweb.bridge.http.journal import JOURNAL_FILE, HttpJournal
from ftweb.bridge.http.provisional import Provisional
from ftweb.errors import FrameError
from ftweb.flyweb.wire import Withheld
from ftweb.limits import PAYLOAD_BYTES
from ftweb.protocol.frames import RequestId

NAME = {"method": "POST", "path": "/"}


def add(journal, serial, body=""):
    named = RequestId(client_id="http-tab", session=5, serial=serial)
    journal.add(Withheld(id=named, request=NAME | {"body": body}))
    journal.save()


def test_it_is_private_and_outlives_a_crash_within_a_write(tmp_path):
    path = tmp_path / JOURNAL_FILE
    for serial in (1, 2):
        add(HttpJournal(tmp_path), serial)
    os.truncate(path, path.stat().st_size - 5)
    add(HttpJournal(tmp_path), 3)
    assert [serial for *_, serial in HttpJournal(tmp_path).requests] == [1, 3]
    assert os.name == "nt" or path.stat().st_mode & 0o777 == 0o600


def test_a_full_one_keeps_names_and_then_nothing(tmp_path, monkeypatch, caplog):
    monkeypatch.setattr(module, "REQUESTS_BYTES", 100)
    monkeypatch.setattr(module, "JOURNAL_BYTES", 250)
    journal = HttpJournal(tmp_path)
    for serial in range(1, 9):
        add(journal, serial, "x" * 100)
    assert list(HttpJournal(tmp_path).requests.values()) == [NAME | {"body": "x" * 100}, NAME]
    assert caplog.text.count("is full") == 1


def test_without_a_disk_it_warns_and_keeps_requests_in_memory(tmp_path, caplog):
    add(journal := HttpJournal(tmp_path / "gone"), 1)
    assert journal.requests
    assert "cannot be used" in caplog.text


@pytest.mark.parametrize("body", [b"", float("nan"), "x" * PAYLOAD_BYTES], ids=type)
def test_it_refuses_what_no_host_could_be_sent(tmp_path, body):
    with pytest.raises(FrameError):
        add(HttpJournal(tmp_path), 1, body)


def bridge_with(journal, app=None, *, provisional=False, replaying=False):
    machine = SimpleNamespace(guid="g", lineage=SimpleNamespace(provisional=provisional))
    life = SimpleNamespace(saves=True, replaying=replaying)
    relay = SimpleNamespace(life=life, others=list)
    return Provisional(app, SimpleNamespace(machine=machine, epoch=1), relay, journal), life


@pytest.mark.parametrize("need", [{}, {"provisional": True}, {"replaying": True}])
def test_a_start_deletes_it_unless_it_is_needed(tmp_path, need):
    add(HttpJournal(tmp_path), 1)
    bridge_with(HttpJournal(tmp_path), **need)
    assert (tmp_path / JOURNAL_FILE).exists() is bool(need)


async def test_a_write_or_a_login_waits_for_a_replay_and_a_read_does_not(tmp_path):
    passed = []

    async def app(scope, receive, send):
        passed.append(scope["method"])
        life.replaying = False

    front, life = bridge_with(HttpJournal(tmp_path), app, replaying=True)
    cookies = {"PUT": b"", "HEAD": b"id=7; ftweb-history.id=0.0", "GET": b"theme=dark"}
    scopes = [{"method": one, "headers": [(b"cookie", text)]} for one, text in cookies.items()]
    await asyncio.gather(*(front(scope, None, None) for scope in scopes))
    assert passed == ["GET", "PUT", "HEAD"]
