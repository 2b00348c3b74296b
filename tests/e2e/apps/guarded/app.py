"""A counter that only trusted devices may host, for tests of the hosting policy."""

from typing import Any

import ftweb

server = ftweb.init_server("guarded", state={"count": 0}, hosting="trusted")


@server.on_receive
def receive(message: Any) -> Any:
    with server.change() as state:
        state["count"] += message["add"]
        return {"count": state["count"]}
