from ftweb.alarm import Alarm
from ftweb.simulation.world.world import Process, World


def rings(*calls):
    """When an alarm runs out after these calls, in milliseconds."""
    world, times = World(0), []
    alarm = Alarm(Process(world, "it", lambda: None), lambda: times.append(world.now))
    for name, *arguments in calls:
        getattr(alarm, name)(*arguments)
    assert alarm.is_set == (calls[-1][0] != "cancel")
    world.run(10_000)
    assert not alarm.is_set
    return times


def test_the_last_time_that_was_set_counts():
    assert rings(("set", 1), ("set", 3)) == [3000]


def test_set_if_idle_keeps_the_first_time():
    assert rings(("set_if_idle", 2), ("set_if_idle", 1)) == [2000]


def test_set_by_keeps_the_earliest_time():
    assert rings(("set_by", 2), ("set_by", 1), ("set_by", 3)) == [1000]


def test_a_cancelled_alarm_is_silent_until_it_is_set_again():
    assert rings(("set", 1), ("cancel",)) == []
    assert rings(("set", 1), ("cancel",), ("set_if_idle", 2)) == [2000]


def test_a_negative_time_means_now():
    assert rings(("set", -1)) == [0]
