"""No scene may start while a role or the state is still changing."""

import pytest

from tests.e2e.settling import unsettled

NAMES = ["laptop", "phone1", "phone2"]
GROUP = {"epoch": 7, "term": 3, "quorum": True}
BRIDGE = GROUP | {"host": "laptop", "spare": 1}
PAGE = GROUP | {
    "state": "connected",
    "provisional": False,
    "ready": True,
    "pending": 0,
    "hostId": "laptop",
    "participants": 3,
    "bridges": ["bridge"],
    "successors": [*NAMES, "bridge"],
    "channels": 2,
    "seen": {"votes": 1},
    "subnet": "room",
}
PAGES = {name: PAGE | {"nodeId": name, "hosting": name == "laptop"} for name in NAMES}


@pytest.mark.parametrize(
    "change, said",
    [
        ({"term": 2}, "term is 2, not 3"),
        ({"provisional": True}, "provisional is True, not False"),
        ({"pending": 1}, "pending is 1, not 0"),
        ({"channels": 1}, "channels is 1, not 2"),
        ({"seen": {"votes": 0}}, "has the host's state is False, not True"),
        ({"successors": NAMES}, "members is 3, not 4"),
        ({"successors": [*NAMES, "killed"]}, "members that are gone is 1, not 0"),
    ],
)
def test_a_page_that_lags_is_named(change, said):
    pages = PAGES | {"phone2": PAGES["phone2"] | change}
    assert unsettled(pages, {"laptop": BRIDGE}) == [f"phone2: {said}"]


def test_all_voters_must_have_been_chosen():
    assert unsettled(PAGES, {"laptop": BRIDGE}) == []
    early = BRIDGE | {"spare": 0}
    assert unsettled(PAGES, {"laptop": early}) == ["the bridge on laptop: spare is 0, not 1"]
