"""Work takes time on a slow device, in the order of a browser's worker."""

import pytest

from ftweb.simulation.world import processor
from ftweb.simulation.world.processor import Processor
from ftweb.simulation.world.world import Process, World


@pytest.fixture(autouse=True)
def free_events(monkeypatch):
    """Keep the sums round."""
    monkeypatch.setattr(processor, "EVENT", 0.0)


class Device:
    def __init__(self, slowness):
        self.world = World(0)
        self.process = Process(self.world, "phone", lambda: None)
        self.thread = Processor(self.process, slowness)
        self.left = []

    def work(self, name, cost, *then):
        """Work, say so, and leave more work to the event loop."""
        self.thread.charge(cost)
        self.thread.post(lambda: self.left.append((name, round(self.world.now, 2))))
        if then:
            self.thread.add_callback(self.work, *then)

    def send(self, at, *work):
        self.world.at(at, self.thread.deliver, self.work, *work)

    def run(self):
        self.world.run(1_000.0)
        return self.left


@pytest.mark.parametrize("slowness, first, second", [(0, 0, 1), (1, 2, 5), (10, 20, 50)])
def test_messages_wait_their_turn_and_answers_leave_when_the_work_is_done(slowness, first, second):
    device = Device(slowness)
    device.send(0.0, "first", 2.0)
    device.send(1.0, "second", 3.0)
    assert device.run() == [("first", first), ("second", second)]


def test_code_sees_the_time_that_it_has_spent_and_another_thread_goes_on():
    device = Device(10)
    device.thread.charge(3.0)
    assert device.thread.monotonic() == 30.0
    assert Processor(device.process, 10).monotonic() == 0.0


def test_an_idle_thread_runs_a_messages_callbacks_at_once_and_a_busy_one_takes_messages_first():
    device = Device(1)
    device.send(0.0, "a", 1.0, "a's turn", 1.0)
    device.send(0.5, "b", 1.0, "b's turn", 1.0)
    device.send(0.6, "c", 1.0)
    assert [name for name, _ in device.run()] == ["a", "a's turn", "b", "c", "b's turn"]


def test_a_slow_thread_does_not_notice_that_messages_have_waited(monkeypatch):
    monkeypatch.setattr(processor, "EVENT", processor.QUEUED / 2)
    device = Device(10)
    device.send(0.0, "a", 1.0)
    device.send(0.5, "b", 1.0, "b's turn", 1.0)
    device.send(0.6, "c", 1.0)
    assert [name for name, _ in device.run()] == ["a", "b", "b's turn", "c"]


def test_callbacks_let_messages_in_after_a_slice():
    device = Device(1)
    most = 0.6 * processor.SLICE
    device.send(0.0, "a", 0.0, "one", most, "two", most, "three", most)
    device.send(1.0, "b", 0.0)
    assert [name for name, _ in device.run()] == ["a", "one", "two", "b", "three"]


def test_a_timer_waits_behind_the_messages_that_came_while_the_thread_was_busy():
    device = Device(1)
    device.send(0.0, "a", 10.0)
    device.world.at(1.0, device.thread.add_callback, device.work, "timer", 1.0)
    device.send(2.0, "b", 10.0)
    device.send(11.0, "c", 10.0)
    assert device.run() == [("a", 10), ("b", 20), ("timer", 21), ("c", 31)]


def test_a_device_that_ends_at_work_has_said_nothing():
    device = Device(1)
    device.send(0.0, "a", 10.0)
    device.world.at(9.0, device.process.end)
    assert device.run() == []


def test_work_goes_on_after_a_sleep():
    device = Device(1)
    device.send(0.0, "a", 10.0)
    device.world.at(4.0, device.process.freeze)
    device.world.at(104.0, lambda: device.process.thaw(slept=100.0))
    assert device.run() == [("a", 110)]
