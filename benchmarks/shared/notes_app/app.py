import importlib
import os
import sys

from website import app

import ftweb

server = ftweb.init_server("notes", hosting="anyone")
server.database("notes.db")
server.mount(app)


@app.get("/where")
def where():
    if sys.platform != "emscripten":
        return [os.getpid()]
    return [importlib.import_module("js").navigator.userAgent]
