"""Tells the shared time. One request makes its host put it a year ahead."""

import ftweb

server = ftweb.init_server("clock", state={"asked": 0})


@server.on_receive
def receive(message):
    if message == "go wrong":
        host = server._clock.__self__
        host.clock_moved(-365 * 24 * 3600 * 1000)
    with server.change() as state:
        state["asked"] += 1
        return {"time": server.time(), "asked": state["asked"]}
