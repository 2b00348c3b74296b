"""Starts a new epoch when a group splits, and merges the epochs when it reunites.

Raft stops without a majority of the voters. ftweb then goes on in a new *epoch*, which starts from
one replica (:mod:`ftweb.epochs`). If the old group went on too, there are two *branches*. When they
meet, one survives, and the other's requests are *replayed*: they run through the app's handlers
again. ``docs/internals/epochs.md`` tells the story. Read ``life`` first, which drives the rest.

Beginning an epoch::

    life         a bridge's state machine: when it begins an epoch, or joins another
    restart      prepares a bridge's storage for its start
    genesis      builds the first entries of a history, or of a new epoch
    departures   tracks the nodes that have left an epoch
    resignation  decides whether those prove that the epoch is over
    tab_epochs   lets tabs begin an epoch when no bridge is left
    tab_copy     writes and checks a copy of a tab's replica, for a laptop that has none

Merging two epochs::

    history      describes this replica's history to others
    survivor     decides which of two histories survives
    recall       recovers requests that only tabs have
    backlog      holds the requests that await replay
    replay       runs the requests of another epoch again
    references   finds the new database rows that such requests refer to
    withheld     completes HTTP requests whose content is not in the log
    set_aside    the interface for saving what a merge leaves out
"""
