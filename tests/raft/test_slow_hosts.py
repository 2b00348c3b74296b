from ftweb.raft.slow_hosts import FORGOTTEN_AFTER, HOLDS, SlowHosts


def test_holds_grow_with_each_relapse_and_are_forgotten():
    hosts, now = SlowHosts(), 0.0
    for hold in (*HOLDS, HOLDS[-1], None):
        if hold is None:
            now, hold = now + FORGOTTEN_AFTER, HOLDS[0]
        hosts.note(["a", "a", "stranger"], {"a"}, now)
        now += hold
        assert (hosts.list_held(now - 1), hosts.list_held(now)) == (["a"], [])


def test_a_recovery_ends_the_first_hold_only():
    hosts = SlowHosts()
    for now, held in ((0.0, []), (10.0, ["a"])):
        hosts.note(["a"], {"a"}, now)
        hosts.end_hold("a", now + 1)
        assert hosts.list_held(now + 2) == held
