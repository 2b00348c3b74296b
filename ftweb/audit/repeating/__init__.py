"""Finds out whether a handler is repeatable, by running it several times on the laptop.

Only the laptop's own runs are compared with each other, never with a host's. So no phone can make
a repeatable handler look otherwise, and neither can a test's mocks.

- :mod:`.trials` runs the handlers of a log, and names the cause of a difference. Start here.
- :mod:`.variation` changes what may differ between two devices, such as the order of a set.
- :mod:`.app_copy` is one import of the app, with its global variables.
- :mod:`.entropy` seeds the random numbers of an import.
- :mod:`.seal` keeps the app from writing files or connecting once more.
- :mod:`.messages` has the request for trials, and the finding with its wording.
- :mod:`.blame` asks for trials before a host is blamed for a result.

The first five change their whole process. They run in a child (:mod:`ftweb.bridge.base.repeater`).
"""
