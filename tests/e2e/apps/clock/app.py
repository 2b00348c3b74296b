"""Tells the shared time. One request makes its host put it a year ahead."""

import ftweb
from ftweb.app import Host

server = ftweb.init_server("clock", state={"asked": 0})
true_now = Host.now


def fast(host):
    host.clock_moved(-365 * 24 * 3600 * 1000)
    Host.now = true_now
    return true_now(host)


@server.on_receive
def receive(message):
    Host.now = fast if message == "go wrong" else true_now
    with server.change() as state:
        state["asked"] += 1
        return {"time": server.time(), "asked": state["asked"]}
