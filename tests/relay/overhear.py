"""Listens in on a simulated page."""

from __future__ import annotations

from ftweb.simulation.actors.page import SimulatedPage


def overhear(page: SimulatedPage) -> list[str]:
    """A list that gets all that the page receives from now on: by socket, channel or worker."""
    heard: list[str] = []
    deliver = page.net.event

    def note(kind: str, handle: str, text: str = "") -> None:
        if kind == "message":
            heard.append(text)
        deliver(kind, handle, text)

    vars(page.net)["event"] = note
    return heard
