"""Starts a class, which archives the one before it (``runs.py``)."""

from __future__ import annotations

import privacy
import runs
from people import classes
from serving import Tag, Title, server

from ftweb import Refusal

# The presenter's pages agree on a class that has yet to start (typed-elsewhere.tsx).
server.live("typed_class", presenter=True, to="presenters")
server.live("overruled_class", presenter=True, to="presenters")


@server.on("start_run", presenter=True, sealed=True)
def start_run(
    lesson_id: str,
    name: Title = "",
    tag: Tag | None = None,
    run: str | None = None,
    waiting: bool = False,
) -> None:
    """Archive the results so far, and give a lesson to a new class.

    If it is ``waiting``, the phones are not yet that class's, and get neither its name nor the
    lesson's handouts.
    """
    with server.change() as state:
        if state["polls"]:  # another run may give way while it has been asked nothing
            runs.check_current(state, run)
    runs.finish(server)
    runs.resume(server, lesson_id, name, tag)
    with server.change() as state:
        if not waiting:
            privacy.share_handouts(state)
        elif name:
            privacy.hide_run_name(state)


@server.on("admit_class", presenter=True)
@server.on("automatic:admit_class", presenter=True)
def admit_class(run: str) -> None:
    """End the wait of a run that was started as ``waiting``."""
    with server.change() as state:
        if state["run"]["id"] == run:
            privacy.share_handouts(state)


@server.on("restart_lesson", presenter=True, sealed=True)
def restart_lesson(lesson_id: str, name: Title = "", tag: Tag | None = None) -> None:
    """Start a new class as ``start_run`` does, if a name or a tag shows that this is meant."""
    if not (name or tag):
        raise Refusal(
            "bad_message",
            "Send start_run to give a lesson afresh. It archives the results of all lessons first.",
        )
    start_run(lesson_id, name, tag)


@server.on("end_idle_run", presenter=True)
@server.on("automatic:end_idle_run", presenter=True)
def end_idle_run() -> None:
    """Archive a class that was left open, before the phones of the next one get its names."""
    with server.change() as state:
        lesson_id, is_idle = state["lesson"], classes.is_idle(state, server.accepted_at())
    if is_idle:
        start_run(lesson_id, waiting=True)
