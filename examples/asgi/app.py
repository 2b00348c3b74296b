"""Serves the notice board of ``board.py`` from whichever tab hosts, and keeps its notes."""

from board import KEPT, Board, app

import ftweb

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "notice-board", state={"count": 0, "notes": []}, on_quorum_loss="continue"
)


class KeptBoard(Board):
    """Keeps the notes in the replicated state, so the next host has them too."""

    def read(self):
        state = server.get_state()
        return state["count"], state["notes"]

    def pin(self, text):
        with server.change() as state:
            state["count"] += 1
            state["notes"].append(text)
            del state["notes"][:-KEPT]

    async def changed(self):
        await server.changed()


app.state.board = KeptBoard()
server.mount(app)
