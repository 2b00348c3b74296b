"""Starts new epochs when a group splits, and merges them when it reunites.

::

    life         a bridge's state machine: when it begins an epoch, or joins another
    restart      prepares a bridge's storage for its start
    genesis      builds the first entries of a history, or of a new epoch
    departures      tracks the nodes that have left an epoch
    resignation  decides whether those prove that the epoch is over
    tab_epochs   lets tabs begin an epoch when no bridge is left
    recall       recovers requests that only tabs have
    replay       runs the requests of another epoch again
    references   finds the new rows that such requests refer to
    backlog      holds the requests that await replay
"""
