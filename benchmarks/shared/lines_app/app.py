"""A chat of numbered lines, for the experiments of the Raft over WebRTC paper.

Raft's timing is not an option of ftweb. But each tab imports the app before it makes its replica,
so a benchmark can append a call of ``use_timeout`` to a copy of this file.
"""

import ftweb
from ftweb.raft import Node, Settings, replication
from ftweb.replica import replica

server = ftweb.init_server("lines", state={"lines": []}, on_quorum_loss="continue")


@server.on("say")
def say(line: int) -> None:
    with server.change() as state:
        state["lines"].append(line)


@server.on("clear")
def clear() -> None:
    with server.change() as state:
        state["lines"] = []


def use_timeout(milliseconds: int, *, adaptive: bool) -> None:
    """Set the election timeout, and scale the waits that a node scales when it adapts it."""
    usual = Settings()
    scale = milliseconds / usual.election_timeout
    settings = Settings(
        election_timeout=float(milliseconds),
        heartbeat=min(usual.heartbeat, milliseconds / 5),  # a fifth is the paper's
        stagger=usual.stagger * scale,
        silence=usual.silence * scale,
    )
    vars(replica)["Node"] = lambda **given: Node(**given | {"settings": settings})
    if not adaptive:
        replication._timeout = lambda progress: 0.0
