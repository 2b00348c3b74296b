"""Names, and publishing that fails. test_browser.py covers publishing that works."""

from __future__ import annotations

import asyncio
import logging
import re

import pytest
from zeroconf import DNSOutgoing, DNSQuestion

from ftweb.mdns.publisher import (
    DOT,
    FLYWEB,
    HTTP,
    LABEL_BYTES,
    Publisher,
    TxtRecord,
    host_name,
    instance_label,
)
from tests.bridge.conftest import eventually

RECORD = TxtRecord(guid="f" * 32, epoch=1, term=2, node="n" * 32)


async def test_without_multicast_there_is_one_warning(caplog: pytest.LogCaptureFixture) -> None:
    nowhere = Publisher(name="x", port=1, record=RECORD, interfaces=("203.0.113.77",))
    with caplog.at_level(logging.WARNING):
        async with nowhere:
            await eventually(lambda: "cannot be found by name" in caplog.text)
    assert nowhere.published_as is None
    assert caplog.text.count("cannot be found by name") == 1


async def test_leaving_before_anything_was_published() -> None:
    before = asyncio.all_tasks()
    hasty = Publisher(name="hasty", port=1, record=RECORD, interfaces=("127.0.0.1",))
    async with hasty:
        await eventually(lambda: hasty._zeroconf)  # it is probing for its name
        zeroconf = hasty._zeroconf.zeroconf
        assert hasty.published_as is None
    assert hasty.published_as is None
    assert zeroconf.done
    assert asyncio.all_tasks() == before


@pytest.mark.parametrize(
    "name, label, host",
    [
        ("vote", "vote", "vote.local."),
        ("Klasse 7b: Wahl!", "Klasse 7b: Wahl!", "klasse-7b-wahl.local."),
        ("Física y Größe", "Física y Größe", "fisica-y-groe.local."),
        ("Dr. Smith", f"Dr{DOT} Smith", "dr-smith.local."),
        ("  \x00\x1b[31m ", "[31m", "31m.local."),
        ("", "ftweb", "ftweb.local."),
        ("---", "---", "ftweb.local."),
    ],
)
def test_labels_and_host_names_are_sanitised(name: str, label: str, host: str) -> None:
    assert instance_label(name) == label
    assert host_name(name) == host


def test_names_in_other_scripts_get_hosts_of_their_own() -> None:
    names = ["投票", "数学", "Химия 5A", "Физика 5A", "تصويت", "😀", "😎", "ftweb", "5A"]
    hosts = {host_name(name) for name in names}
    assert len(hosts) == len(names)
    assert all(re.fullmatch(r"[a-z0-9-]+\.local\.", host) for host in hosts)


@pytest.mark.parametrize("name", ["Dr. Smith", "Quiz no. 3.", "...", "a..b"])
def test_a_name_with_dots_is_one_label_on_the_wire(name: str) -> None:
    packet = DNSOutgoing(0)
    packet.add_question(DNSQuestion(f"{instance_label(name)}.{FLYWEB}", 33, 1))
    question = packet.packets()[0][12:]
    assert question[1 + question[0] :].startswith(b"\x07_flyweb\x04_tcp\x05local\0")


@pytest.mark.parametrize("name", ["x" * 200, "ä" * 100, "😀" * 40])
def test_long_names_are_cut_at_a_character(name: str) -> None:
    label = instance_label(name)
    assert name.startswith(label)
    assert len(f"{label} (9)".encode()) <= LABEL_BYTES
    assert len(host_name(name, 9).split(".", maxsplit=1)[0]) <= LABEL_BYTES


def test_the_http_service_type_is_the_standard_one() -> None:
    assert HTTP == "_http._tcp.local."
