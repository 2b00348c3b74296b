"""Imports a web app (:mod:`ftweb.app.web_app`) as gunicorn would, and makes a server for it.

Flask-SQLAlchemy's databases are found here, and Flask-Migrate's migrations are run. Django has
:mod:`ftweb.app.api.django_site`.
"""

from __future__ import annotations

import ast
import importlib
import importlib.util
import os
import sys
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from ftweb.app.api import django_site
from ftweb.app.api.server import Server
from ftweb.app.disk.paths import find_database_file
from ftweb.app.web_app import MANAGE, WebApp, is_in_memory
from ftweb.errors import AppLoadError


def mount_web_app(web_app: WebApp, root: Path, *, migrates: bool) -> Server:
    """Import the project in ``root``, which is the working directory, and return its server.

    Args:
        migrates: the databases have their rows, so the framework's migrations are to run.

    Raises:
        AppLoadError: the target or the settings name nothing that tabs could use.
        Exception: whatever the project's own code raises.
    """
    _apply_environment(web_app, root)
    server = Server(web_app.name, hosting="trusted")  # standbys are given its settings
    server.atomic_requests = False
    for path in web_app.databases:
        server.database(path)
    for path in web_app.folders:
        server.folder(path)
    is_managed = web_app.target == MANAGE
    if is_managed or importlib.util.find_spec("django"):
        django_site.adapt_at_setup(server, root)
    app = django_site.load_by_manage_py() if is_managed else _find_target(web_app.target, root)
    if django_site.is_set_up():
        django_site.finish(migrates=migrates)
    _adapt_flask(app, server, root, migrates=migrates)
    server.mount(app, kind="wsgi" if is_managed else None)
    return server


def _apply_environment(web_app: WebApp, root: Path) -> None:
    os.environ.update(web_app.environment)
    if "TZ" in web_app.environment and hasattr(time, "tzset"):
        time.tzset()
    # As under gunicorn the project comes before packages. But it cannot replace the standard
    # library, which ftweb uses too.
    listed = web_app.environment.get("PYTHONPATH", "").replace(";", ":").split(":")
    own = list(dict.fromkeys(str(root / name) for name in ("", *listed)))
    others = [path for path in sys.path if path not in own]
    first = next((i for i, path in enumerate(others) if path.endswith("-packages")), len(others))
    sys.path[:] = [*others[:first], *own, *others[first:]]


def _find_target(target: str, root: Path) -> Any:
    """Return the application that ``module:app`` names, or that ``module:factory()`` makes."""
    module_name, _, expression = target.partition(":")
    top = module_name.partition(".")[0]
    if importlib.util.find_spec(top) is None:
        raise AppLoadError(f"There is no {top}.py in {root}. Run ftweb where you run gunicorn.")
    found: Any = importlib.import_module(module_name)
    call = ast.parse(expression, mode="eval").body
    name = ast.unparse(call.func if isinstance(call, ast.Call) else call)
    for attribute in name.split("."):
        if not hasattr(found, attribute):
            raise AppLoadError(f"{module_name} has no {name}.{_suggest_targets(module_name)}")
        found = getattr(found, attribute)
    if isinstance(call, ast.Call):
        options = {one.arg or "": ast.literal_eval(one.value) for one in call.keywords}
        found = found(*map(ast.literal_eval, call.args), **options)
    elif _takes_no_arguments(found):
        raise AppLoadError(f'{name} is a factory. Give it with parentheses: "{target}()"')
    if not callable(found):
        raise AppLoadError(f"{target} is no WSGI or ASGI application, but {found!r:.80}.")
    return found


def _takes_no_arguments(function: Any) -> bool:
    code = getattr(function, "__code__", None)
    return code is not None and code.co_argcount < 2 and not code.co_flags & 0x04  # *args


def _suggest_targets(module_name: str) -> str:
    names = vars(sys.modules[module_name])
    found = [name for name in ("app", "application") if callable(names.get(name))]
    found += [f"{name}()" for name in ("create_app", "make_app") if name in names]
    return f' Try "{module_name}:{found[0]}".' if found else ""


def _adapt_flask(app: Any, server: Server, root: Path, *, migrates: bool) -> None:
    extensions = getattr(app, "extensions", None)
    if not (isinstance(extensions, dict) and hasattr(app, "app_context")):
        return
    with app.app_context():
        engines = list(getattr(extensions.get("sqlalchemy"), "engines", {}).values())
        for url in (engine.url for engine in engines):
            if url.get_backend_name() != "sqlite":
                raise AppLoadError(
                    f"The app's database is {url.get_backend_name()}, and tabs have only SQLite. "
                    "Give it a sqlite:/// address, with --env if it reads that from a variable."
                )
            if url.database and not is_in_memory(f"{url.database}?{urlencode(url.query)}"):
                server.database(find_database_file(url.database) or url.database)
        migration = extensions.get("migrate")
        if migrates and engines and migration and (root / migration.directory).is_dir():
            tables = importlib.import_module("sqlalchemy").inspect(engines[0]).get_table_names()
            # Tables that Alembic has no record of were made otherwise, and it would fail on them.
            if not tables or "alembic_version" in tables:
                importlib.import_module("flask_migrate").upgrade()
