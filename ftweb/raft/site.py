"""Chooses the voters of a *site*: several bridges of an app that waits for a quorum.

Phones leave for good, so ordinary upkeep drops the voters that have gone. Machines come back, with
their disks. So a site follows plain Raft:

- Only *durable* nodes vote: bridges that keep their node id, log and vote over a restart. What is
  committed is then on a majority of disks, whoever hosts.
- A voter that has gone keeps its place, unless another machine takes it or three others remain. So
  two machines confirm nothing while either is off.
- The voters stay as they are while a bridge holds the lead, since it may be taking them away.
- A group becomes a site with the entry that leaves only such voters, and enough of them: two if the
  app may have a database or a folder, as every existing web app does, and else three.
- It ceases to be one when no voter is durable any more: the app has stopped waiting, or its
  history has forgotten the machines that a person went on without.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet

from ftweb.limits import SITE_MACHINES, SITE_VOTERS
from ftweb.raft import quorum
from ftweb.raft.types import Configuration, NodeId, PeerInfo


def is_site(
    old: Configuration, voters: Sequence[NodeId], infos: Mapping[NodeId, PeerInfo], *, fewest: int
) -> bool:
    """Return whether the configuration that follows ``old``, with these voters, is a site's.

    Args:
        fewest: the number of machines that make a site.
    """
    if old.site:
        listed = [infos[voter] for voter in old.voters if voter in infos]
        return not listed or any(info.durable for info in listed)
    are_durable = all(voter in infos and infos[voter].durable for voter in voters)
    return are_durable and len(voters) >= fewest


def choose_site_voters(
    old: Configuration,
    machines: Sequence[NodeId],
    alive: AbstractSet[NodeId],
    *,
    most: int,
) -> tuple[NodeId, ...]:
    """Return the voters after adding or removing at most one.

    Args:
        machines: the durable nodes that can vote now, the present voters first.
        alive: the members that answer.
        most: the largest number of voters.
    """
    voters, size = old.voters, min(len(machines), most)
    has_third = size >= SITE_VOTERS or (old.site and len(voters) >= SITE_VOTERS)
    size = max(SITE_VOTERS, size - (size % 2 == 0)) if has_third else SITE_MACHINES
    wanted = machines[:size]
    choices = [(*voters, node) for node in wanted if node not in voters and node in alive]
    if len(voters) > size:
        spare = sorted((node for node in voters if node not in wanted), key=alive.__contains__)
        choices += [tuple(voter for voter in voters if voter != node) for node in spare]
    return next((choice for choice in choices if quorum.holds(choice, alive)), voters)
