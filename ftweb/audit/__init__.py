"""Checks every result in the log while the class runs, for an app with ``audit=True``.

A host may be a student's phone. So each bridge runs the signed requests again
(:mod:`ftweb.app.host.rerun`), after it has released their replies. ``docs/reference/checking.md``
says what users see.

- :mod:`.trail` collects what the bridge's replica goes through, and fetches from the tabs what it
  has missed. :mod:`.jobs` has the messages in which it passes that on.
- :mod:`.auditor` follows with a state machine of its own, and runs the handlers. Start here.
- :mod:`.route` finds the entries that lead to a state which the replica has got whole.
- :mod:`.parts` divides a state into the *parts* that get a verdict each, such as lessons.
- :mod:`.repeating` finds out whether a handler is to blame for a difference, and not a host.
- :mod:`.ledger` holds the verdicts. It is a file beside the replica, so no host can write it.

Nothing here does I/O. :mod:`ftweb.bridge.auditing` runs the auditor in a process of its own.
"""
