"""The teacher's remote is the only phone with a copy, and the students are awake but idle."""

import pytest

from ftweb.simulation.actors.page import REMOTE
from ftweb.timing import GROUP_WORKS_MS
from tests.simulation.stage import Stage


@pytest.mark.parametrize("is_unplugged", [False, True])
def test_nobody_waits_for_an_election_that_cannot_take_place(is_unplugged):
    def script(stage):
        remote = stage.join(device=REMOTE)
        stage.pause(9_000)
        laptop = [page for page in stage.pages if page.local]
        if is_unplugged:
            stage.divide(set(laptop))
        stage.bridge.crash()
        for page in laptop:
            page.crash()
        lost = stage.world.now
        stage.send_vote(remote)
        stage.until("she is answered", lambda: not remote.pending)
        assert stage.world.now - lost < GROUP_WORKS_MS

    assert Stage(tabs=1, local=1, clients=3).play(script) is None
