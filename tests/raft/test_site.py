"""The voters of a site: machines that come back."""

import pytest

from ftweb.raft import Configuration, NodeKind, PeerInfo, Settings
from ftweb.raft.upkeep import Situation, next_configuration


def describe(node, *, durable=True):
    """Capitals are bridges, and small letters the hosts on their machines."""
    return PeerInfo(
        node_id=node,
        device_id=node.upper(),
        kind=NodeKind.BRIDGE if node.isupper() else NodeKind.TAB,
        local=True,
        visible=True,
        since=0.0,
        native=node.islower(),
        durable=durable and node.isupper(),
    )


def list_steps(voters, here, *, site, durable=True, machines=3):
    """Return the configurations that upkeep goes through, with these nodes present."""
    steps = [Configuration(voters=tuple(voters), site=site)]
    while True:
        situation = Situation(
            configuration=steps[-1],
            leader="a",
            infos={node: describe(node, durable=durable) for node in here},
            dead=set(steps[-1].members) - set(here),
            shunned=set(),
            caught_up=set(here),
            alive=set(here),
            settings=Settings(),
            site_machines=machines,
        )
        if (new := next_configuration(situation)) is None:
            return steps
        assert len(set(new.voters) ^ set(steps[-1].voters)) <= 1
        assert len(steps) < 20
        steps.append(new)


@pytest.mark.parametrize(
    "voters, site, here, expected",
    [
        ("Aab", False, "AaBbCc", "ABC"),
        ("ABC", True, "AaBb", "ABC"),
        ("ABC", True, "AaBbdef", "ABC"),
        ("ABC", True, "AaBbDd", "ABD"),
        ("ABC", True, "AaBCD", "ABC"),
        ("ABC", True, "AaBCDEF", "ABCDE"),
        ("ABCDE", True, "AaBC", "ABC"),
        ("ABC", True, "AaDd", "ABC"),
        ("A", True, "AaBb", "AB"),
        ("AB", True, "AaBbCc", "ABC"),
    ],
    ids=[
        "a third machine makes a site",
        "a lost machine keeps its vote",
        "tabs never take it",
        "another machine does",
        "four have three voters",
        "six have five",
        "three of five are left",
        "a minority changes nothing",
        "a second returns after continue",
        "the third returns",
    ],
)
def test_only_machines_vote_and_never_fewer_than_three_remain(voters, site, here, expected):
    last = list_steps(voters, here, site=site)[-1]
    assert ("".join(sorted(last.voters)), last.site) == (expected, True)


@pytest.mark.parametrize(
    "voters, site, here, expected",
    [
        ("A", False, "AaBb", "AB"),
        ("Aab", False, "AaBbcd", "AB"),
        ("AB", True, "Aacd", "AB"),
        ("ABC", True, "AaBb", "ABC"),
    ],
    ids=[
        "a second machine makes a site",
        "tabs give up their votes",
        "neither goes on alone",
        "three do not shrink to two",
    ],
)
def test_an_app_with_a_database_is_a_site_on_two_machines(voters, site, here, expected):
    last = list_steps(voters, here, site=site, machines=2)[-1]
    assert ("".join(sorted(last.voters)), last.site) == (expected, True)


def test_a_group_is_a_site_only_once_no_tab_votes():
    steps = list_steps("Aab", "AaBbCc", site=False)
    assert {"".join(sorted(step.voters)) for step in steps if step.site} == {"ABC"}


@pytest.mark.parametrize("here, durable", [("AaBb", True), ("AaBbCc", False)])
def test_two_laptops_of_a_class_or_an_app_that_continues_make_no_site(here, durable):
    last = list_steps("A", here, site=False, durable=durable)[-1]
    assert (last.site, "a" in last.voters) == (False, True)


def test_a_site_ends_when_its_voters_are_no_longer_durable():
    last = list_steps("A", "Aabc", site=True, durable=False)[-1]
    assert (last.site, len(last.voters)) == (False, 3)
