"""Writes down each run of a job, and each coming and going."""

import ftweb

server = ftweb.init_server(
    "timers", state={"ran": {}, "turns": {}}, on_quorum_loss="continue", leave_after=8
)


@server.job
def ring(name: str):
    while name == "hangs":
        pass
    with server.change() as state:
        state["ran"].setdefault(name, []).append(server.time())


@server.on("set")
def set_alarm(name: str, seconds: float):
    server.after(seconds, ring, name=name)
    return server.time() + seconds


@server.on("nothing")
def nothing():
    pass


@server.on_join
def join(source):
    with server.change() as state:
        state["turns"][source.device_id] = state["turns"].get(source.device_id, "") + "+"


@server.on_leave
def leave(source):
    with server.change() as state:
        state["turns"][source.device_id] += "-"
