"""Starts new epochs when a group splits, and merges them when it reunites.

In the order in which they are used::

    genesis      starts a history, or a new epoch from saved data
    quorum_loss  continues when most voters are gone for good
    restart      checks whether the group continued while the bridge was down
    leavers      tracks the nodes that have left an epoch
    meeting      moves a bridge to another epoch
    recall       recovers requests that only tabs have
    backlog      holds the requests that await replay
"""
