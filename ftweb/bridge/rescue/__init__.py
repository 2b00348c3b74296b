"""Takes a lesson over from the phones that offer it (:mod:`ftweb.bridge.finding`).

- :mod:`.rescue` does so before a bridge starts, and :mod:`.takeover` puts the class in its place.
- :mod:`.catch_up` does so in a running bridge with old data. If that goes on with its own history,
  :mod:`.saver` saves the phones' class.
- :mod:`.outdated_pages` gets the requests of pages that an upgrade of ftweb has left behind.
- :mod:`.histories` compares histories for these, and sets one aside.
"""
