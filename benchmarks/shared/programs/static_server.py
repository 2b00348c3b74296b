"""The baseline of downloads.py: one folder under plain uvicorn.

Usage: static_server.py FOLDER ADDRESS PORT; prints a line when it listens.
"""

from __future__ import annotations

import socket
import sys

import uvicorn
from starlette.applications import Starlette
from starlette.routing import Mount
from starlette.staticfiles import StaticFiles

if __name__ == "__main__":
    listener = socket.create_server((sys.argv[2], int(sys.argv[3])))
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    print("listening", flush=True)
    app = Starlette(routes=[Mount("/", StaticFiles(directory=sys.argv[1]))])
    server = uvicorn.Server(uvicorn.Config(app, log_level="error", http="h11"))
    server.run(sockets=[listener])
