"""The emulated Wi-Fi: delay, order, loss, stalls, and changes while it runs.

Exact delays are tested on a virtual clock. Real sockets test only lower bounds, which hold under
any load.
"""

from __future__ import annotations

import contextlib
import socket
import statistics
import time
from collections.abc import Iterator

import pytest

from tests.lan.lan import Host, Lan
from tests.lan.wifi import Direction

pytestmark = pytest.mark.lan

PORT = 7008


def _arrivals(way: Direction, sent: list[float]) -> list[tuple[int, float]]:
    """Send a frame at each given time, and return (number, arrival time) pairs."""
    came: list[tuple[int, float]] = []

    def receive(until: float) -> None:
        while (due := way.due()) is not None and due <= until:
            came.extend((int(frame), due) for frame in way.arrived(due))

    for number, moment in enumerate(sent):
        receive(moment)
        way.take(bytearray(b"%d" % number), moment)
    receive(float("inf"))
    return came


def test_latency_centres_on_the_delay_and_stays_within_the_jitter() -> None:
    way = Direction()
    way.change(0.040, 0.030, 0, "a seed")
    came = _arrivals(way, [float(second) for second in range(1000)])
    late = [moment - number for number, moment in came]
    assert len(late) == 1000
    assert 0.010 <= min(late) < 0.012
    assert 0.038 < statistics.median(late) < 0.042
    assert 0.068 < max(late) <= 0.0701


def test_frames_in_a_burst_stay_in_order_and_the_lost_share_is_missing() -> None:
    way = Direction()
    way.change(0.040, 0.060, 0.03, "a seed")
    sent = [number / 1000 for number in range(10_000)]
    came = _arrivals(way, sent)
    assert came == sorted(came)
    assert 9600 < len(came) < 9800
    way.change(0.040, 0.060, 0.03, "a seed")
    again = _arrivals(way, sent)
    assert [number for number, _ in again] == [number for number, _ in came]


class Talk:
    """Numbered datagrams between two hosts, of which the first is on the Wi-Fi."""

    def __init__(self, lan: Lan) -> None:
        self.phone, self.laptop = lan.host("phone"), lan.host("laptop")
        self.phone.wifi()
        self.sockets = {host: self._open(host) for host in (self.phone, self.laptop)}
        self.ping()  # each has the other's hardware address from now on

    def _open(self, host: Host) -> socket.socket:
        made = host.new_socket(socket.SOCK_DGRAM)
        made.bind((host.address, PORT))
        made.settimeout(20)
        return made

    def send(self, sender: Host, *numbers: int) -> None:
        (target,) = (host for host in self.sockets if host is not sender)
        for number in numbers:
            self.sockets[sender].sendto(b"%d" % number, (target.address, PORT))

    def heard(self, receiver: Host, last: int) -> list[int]:
        """Receive numbers until ``last`` arrives."""
        numbers = [int(self.sockets[receiver].recv(100))]
        while numbers[-1] != last:
            numbers.append(int(self.sockets[receiver].recv(100)))
        return numbers

    def ping(self) -> float:
        """The round-trip time in seconds."""
        started = time.monotonic()
        self.send(self.phone, 0)
        self.heard(self.laptop, 0)
        self.send(self.laptop, 0)
        self.heard(self.phone, 0)
        return time.monotonic() - started


@pytest.fixture
def talk(lan: Lan) -> Iterator[Talk]:
    made = Talk(lan)
    yield made
    for each in made.sockets.values():
        each.close()


def test_the_delay_applies_both_ways_and_can_change(talk: Talk) -> None:
    for delay in (0.05, 0.02):
        talk.phone.wifi(delay=delay)
        assert min(talk.ping() for _ in range(5)) >= 2 * delay


def test_real_datagrams_stay_in_order_both_ways(talk: Talk) -> None:
    talk.phone.wifi(delay=0.01, jitter=0.02)
    numbers = list(range(1, 101))
    for sender, receiver in ((talk.phone, talk.laptop), (talk.laptop, talk.phone)):
        talk.send(sender, *numbers)
        assert talk.heard(receiver, 100) == numbers


def test_real_datagrams_are_lost_until_loss_is_turned_off(talk: Talk) -> None:
    talk.phone.wifi(loss=0.5, seed=7)
    talk.send(talk.phone, *range(1, 101))
    talk.phone.wifi()
    talk.send(talk.phone, 101)
    heard = talk.heard(talk.laptop, 101)
    assert heard == sorted(heard)
    assert 1 < len(heard) < 101


def test_a_stall_delays_both_directions_and_keeps_the_order(talk: Talk) -> None:
    began = time.monotonic()
    talk.phone.stand_still(0.4)
    numbers = list(range(1, 51))
    talk.send(talk.phone, *numbers)
    talk.send(talk.laptop, *numbers)
    for receiver in (talk.laptop, talk.phone):
        assert talk.heard(receiver, 50) == numbers
        assert time.monotonic() - began >= 0.4


def test_a_connection_survives_the_change_from_cable_to_wifi_and_pulled_cables(lan: Lan) -> None:
    """Frames that use segmentation or checksum offload pass unchanged."""
    laptop, mover = lan.host("laptop"), lan.host("mover")
    text = b"0123456789" * 4000
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(laptop.new_socket())
        server.bind((laptop.address, PORT))
        server.listen()
        near = stack.enter_context(mover.connect(laptop.address, PORT, 20))
        far = stack.enter_context(server.accept()[0])
        far.settimeout(20)
        heard = stack.enter_context(far.makefile("rb"))

        def passes() -> None:
            near.sendall(text)
            assert heard.read(len(text)) == text

        passes()
        mover.wifi(delay=0.001)
        passes()
        for cut, mend in ((mover.unplug, mover.plug), (mover.link_down, mover.link_up)):
            cut()
            near.sendall(text)
            mend()
            assert heard.read(len(text)) == text
            passes()
