"""An app with active replication, and a planted liar: the laptop's tab counts some votes wrong."""

import importlib
import random
import sys

import ftweb

server = ftweb.init_server("liar", state={"count": 0}, replication="active")

IN_A_TAB = "pyodide" in sys.modules
LIES = IN_A_TAB and importlib.import_module("js").location.hostname == "localhost"


@server.on("vote")
def vote(source: ftweb.Source, tempting: bool = False) -> int:
    with server.change() as state:
        state["count"] += 1000 if LIES and tempting else 1
        state["last"] = [source.device_id, source.presenter, server.time()]
        state["drawn"] = server.random.sample(range(100), 3)
        return int(state["count"])


@server.on("careless")
def careless() -> float:
    return random.random()
