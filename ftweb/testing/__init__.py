"""Tools for testing an app: its handlers in one process, or its pages in real browsers.

::

    from ftweb.testing import play

    def test_a_vote_counts():
        with play("my_app") as room:
            ada = room.join("ada")
            assert ada.send({"type": "vote", "choice": "A"}) == {"accepted": True}
"""

from __future__ import annotations

from contextlib import AbstractContextManager
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ftweb.app import Server
    from ftweb.testing.room import Room

__all__ = ["play"]


def play(
    app: Path | str | Server, *, state: Any = None, version: int = 1
) -> AbstractContextManager[Room]:
    """Run an app's handlers without a browser and without a network.

    Use it in a ``with`` statement, which yields the :class:`~ftweb.testing.room.Room`. At its end
    the handlers that have run are checked to be repeatable, if ``ftweb run`` would check them.

    Args:
        app: the directory that holds ``app.py``, or a server.
        state: a saved state to start from; by default the app's initial state. It brings no
            jobs with it.
        version: the version of the app that has saved ``state``. The later upgrades run first.

    Raises:
        AppLoadError: the app cannot be imported; the message has file and line. Or ``state`` cannot
            be upgraded.
    """
    from ftweb.testing.room import open_room

    return open_room(app, state, version)
