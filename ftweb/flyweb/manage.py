"""Runs a Django project's ``manage.py`` with the settings that it has under ftweb.

``ftweb database run`` uses this, so that ``--database`` also counts for a management command.
"""

from __future__ import annotations

import runpy
import sys
from pathlib import Path

from ftweb.app.api.django_site import adapt_at_setup
from ftweb.app.api.server import Server
from ftweb.app.web_app import MANAGE, read_web_app


def main() -> None:
    root, server = Path.cwd().resolve(), Server("manage")
    web_app = read_web_app(root)
    server.databases = [] if web_app is None else list(web_app.databases)
    adapt_at_setup(server, root)
    sys.argv[0] = MANAGE
    runpy.run_path(str(root / MANAGE), run_name="__main__")


if __name__ == "__main__":
    main()
