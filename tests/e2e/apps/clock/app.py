"""Tells the shared time. One request makes its host's clock a year fast for a moment."""

import time

import ftweb

server = ftweb.init_server("clock", state={"asked": 0})
true_time = time.time


@server.on_receive
def receive(message):
    time.time = (lambda: true_time() + 365 * 24 * 3600) if message == "go wrong" else true_time
    with server.change() as state:
        state["asked"] += 1
        return {"time": server.time(), "asked": state["asked"]}
