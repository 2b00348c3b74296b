"""The rehearsal's server. It only takes test answers.

All else is a live value, since those also arrive while nobody hosts.
"""

from typing import Literal

import ftweb

# "continue", as in the voting app. The laptop and each of MOST_PHONES get to load Python.
server = ftweb.init_server("ftweb-rehearsal", state={}, on_quorum_loss="continue", standbys=41)
server.live("cue", presenter=True)
server.live("screen", presenter=True)
server.live("laptop", presenter=True)
server.live("phone", to="presenters")


@server.on("answer")
def answer(
    source: ftweb.Source, step: Literal["socket", "lock", "host", "laptop", "back", "sleep"]
) -> None:
    with server.change() as state:
        state[f"{step} {source.device_id}"] = True
