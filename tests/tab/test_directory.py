"""What a tab's node knows of the others, once the source of its directory has gone."""

from types import SimpleNamespace

import pytest

from ftweb.protocol import frames
from ftweb.tab.directory import NOBODY, MergedDirectory


def describe_tab(node_id, visible):
    return frames.NodeInfo(
        node_id=node_id, device_id=node_id, kind="tab", local=False, visible=visible, since=0, rtt=0
    )


def lose_bridge(merged, directory):
    merged.of_bridge(directory)
    merged.of_bridge(NOBODY)


def close_relay(merged, directory):
    merged.settled = True
    merged.of_relay(directory)
    merged.forget_relay()


@pytest.mark.parametrize("end_source", [lose_bridge, close_relay])
@pytest.mark.parametrize("is_visible, known", [(True, ["own", "other"]), (False, ["other"])])
def test_a_node_does_not_go_on_taking_its_tab_for_hidden(end_source, is_visible, known):
    """It would hand the lead on at once, and a remote would be given it back every few seconds."""
    told = []
    replica = SimpleNamespace(node_id="own", receive=told.append, set_guests=lambda _: None)
    nodes = [describe_tab("own", is_visible), describe_tab("other", False)]
    end_source(MergedDirectory(replica), frames.Directory(nodes=nodes))
    assert [info.node_id for info in told[-1].nodes] == known
