"""Serves the Flask app of ``board.py`` from whichever tab hosts, and keeps its data."""

from board import DATABASE, UPLOADS, app

import ftweb

# If the network splits, only the larger part goes on: two databases cannot always be merged.
server = ftweb.init_server("pinboard", on_quorum_loss="wait")
server.database(DATABASE, atomic_requests=False)  # what it commits stays, as under gunicorn
server.folder(UPLOADS)
server.mount(app)
