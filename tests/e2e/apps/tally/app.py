"""Counts the votes of each client. Only the presenter sees these counts; all see the total."""

from typing import Any

import ftweb

server = ftweb.init_server("tally", state={"_counts": {}, "total": 0})


@server.on_receive
def receive(message: Any, source: Any) -> Any:
    with server.change() as state:
        count = state["_counts"].get(source.client_id, 0) + 1
        state["_counts"][source.client_id] = count
        if message["public"]:
            state["total"] += 1
    return count
