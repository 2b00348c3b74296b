"""Starts a node in a tab.

Order matters:

1. Randomness is seeded from the browser before anything uses it. Otherwise the memory snapshot
   would repeat its election jitter in every tab.
2. The bundle is downloaded and its hash is checked: two tabs with different code would compute
   different states from one log.
3. Packages such as Starlette, which the runtime has but does not need, are loaded only if the app
   imports them and has not brought its own.
4. The app is imported. A failure up to this point is caused by the app or the network, and is
   reported with its stage (``failed``). The page continues as a client without a node.
"""

from __future__ import annotations

import asyncio
import contextlib
import hashlib
import http
import importlib.util
import io
import logging
import math
import os
import pkgutil
import random
import re
import secrets
import shutil
import sys
import time
import zipfile
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Any, Final

import js
import pyodide_js
from pyodide.code import find_imports
from pyodide.ffi import to_js

from ftweb.app import Server, load_app
from ftweb.app.api import hashing, threadless
from ftweb.app.api.loader import APP_FILE, SHARED_LIBRARIES, SITE, use_packages, watch_writes
from ftweb.app.disk.workspace import locate
from ftweb.app.web_app import read_web_app
from ftweb.errors import AppLoadError
from ftweb.flyweb.wsgi import replace_adapters
from ftweb.limits import HANDLER_SECONDS
from ftweb.raft import NodeId
from ftweb.replica.interface import Clock
from ftweb.tab import messages
from ftweb.tab.node import TabNode
from ftweb.tab.patches import apply_patches
from pyodide_app import one_thread, passwords, time_zone, writes
from pyodide_app.mailbox import Mailbox
from pyodide_app.output import Tee
from pyodide_app.presenter_keys import BrowserKeys
from pyodide_app.scheduler import Scheduler
from pyodide_app.warm_up import warm_up
from pyodide_app.websocket import SendBytes, open_socket

APP_DIR = Path("/app")
"""Where the bundle is unpacked, in the worker's own memory file system."""

LOCAL: Final = re.compile(r"http://([\w-]+\.)*localhost:")
"""Pages that come from this machine itself."""

EXTRAS: Final = frozenset({"anyio", "idna", "starlette", "typing_extensions"})
"""Packages that are loaded for apps that import them."""

USES_SQLITE: Final = re.compile(r"sqlite3|\.(database|folder)\(")

type Download = Callable[[str], Awaitable[Any]]
"""Downloads a URL as an ``ArrayBuffer``. The worker prefetches the bundle while Python loads."""


async def start(
    options: str,
    download: Download,
    post: Callable[[str], None],
    send_bytes: SendBytes,
    keys: Any = None,
) -> Callable[[str], None] | None:
    """Boot the app and the node.

    Args:
        options: JSON text of :class:`ftweb.tab.messages.Options`.
        download: see :data:`Download`.
        post: posts a message to the net worker, as JSON text.
        send_bytes: see :data:`pyodide_app.websocket.SendBytes`.
        keys: see :mod:`pyodide_app.presenter_keys`; only in a presenter's tab.

    Returns:
        The handler for the net worker's JSON messages; None if the start failed, in
        which case ``failed`` has been posted.
    """
    sys.stdout, sys.stderr = printed, logged = Tee(sys.stdout), Tee(sys.stderr)
    logging.basicConfig(level=logging.WARNING, format="%(name)s: %(message)s", stream=sys.stderr)
    seed()
    chosen = messages.decode_options(options)
    time_zone.use_zone(chosen.welcome.time_zone)

    def load(sha256: str) -> Awaitable[Server]:
        return fetch_app(download, chosen.bundle_url.replace(chosen.bundle, sha256), sha256)

    scheduler: Scheduler | None = None
    node: TabNode | None = None
    # Before the app is imported, since it may import the function by its name.
    one_thread.limit_sleep(
        lambda: -math.inf if scheduler is None else scheduler.seconds_blocked(),
        lambda: HANDLER_SECONDS if node is None else node.find_time_limit(),
    )
    try:
        server = await load(chosen.bundle)
    except (OSError, ValueError, zipfile.BadZipFile) as error:
        post(messages.encode(messages.Failed(stage="bundle", message=str(error))))
        return None
    except AppLoadError as error:
        post(messages.encode(messages.Failed(stage="app", message=error.message)))
        return None
    clock = Clock(
        monotonic=lambda: time.monotonic() * 1000,
        wall=lambda: time.time() * 1000,
        jitter=random.random,
    )
    mailbox = Mailbox(post)
    scheduler = Scheduler(asyncio.get_running_loop(), mailbox)
    node = TabNode(
        node_id=NodeId(secrets.token_hex(16)),
        server=server,
        clock=clock,
        loop=asyncio.get_running_loop(),
        welcome=chosen.welcome,
        tell=mailbox.tell,
        http_url=chosen.http_url,
        open_socket=partial(open_socket, send_bytes),
        keys=None if keys is None else BrowserKeys(keys),
        # Live reload is for localhost only: phones never accept a new version.
        load=load if LOCAL.match(chosen.bundle_url) else None,
    )
    logged.on_line = node.send_output
    if not server.atomic_requests:
        printed.on_line = node.send_output
    node.start()
    return scheduler.receiver(node.receive)


async def fetch_app(download: Download, url: str, sha256: str) -> Server:
    """Download a version of the app and import it.

    Raises:
        OSError, ValueError, BadZipFile: the download failed or is corrupt.
        AppLoadError: it cannot be imported.
    """
    try:
        bundle = await download(url)
    except Exception as error:  # a JavaScript error
        raise OSError(f"The app could not be downloaded from {url}: {error}") from error
    if found := locate(APP_DIR / APP_FILE):
        found[0].importing = True  # or the running version would take the new files for its writes
    unpack(bundle.to_bytes(), sha256)
    sources = own_sources()
    await load_packages(sources)
    hashes = use_packages(APP_DIR) or any(map(hashing.WANTED.search, sources))
    hasher = await passwords.install() if hashes else None
    # Below Pyodide's "/" everything counts as installed, and Flask looks for instance/ elsewhere.
    sys.prefix = sys.base_prefix = "/lib"
    # With "" on the path, the app's files could stand in for the standard library.
    sys.path[:] = filter(None, sys.path)
    os.chdir(APP_DIR)
    with hasher.allow_blocking() if hasher else contextlib.nullcontext():
        server = load_app(APP_DIR, in_tab=True)
    watch_writes(server, writes.watch(APP_DIR))
    server.directory = None  # it is the working directory for good
    if server.replication != "active":  # replicas check each request at once
        server.hasher = hasher
    replace_adapters()
    warm_up()
    return server


async def load_packages(sources: list[str]) -> None:
    """Load the runtime's optional packages that the app needs."""
    packages = use_packages(APP_DIR)
    if packages or read_web_app(APP_DIR) or any(map(USES_SQLITE.search, sources)):
        await pyodide_js.loadPackage("sqlite-stdlib")
    if packages:
        # Third-party packages need more of the standard library than apps do.
        await pyodide_js.loadPackage("more-stdlib")
        http.__path__ = pkgutil.extend_path(http.__path__, "http")
        if (packages / SHARED_LIBRARIES).is_dir():
            shutil.copytree(packages / SHARED_LIBRARIES, "/usr/lib", dirs_exist_ok=True)
    missing = sorted(
        name for name in imported_extras(sources) if not importlib.util.find_spec(name)
    )
    if missing:
        await pyodide_js.loadPackage(to_js(["anyio", *missing]))
    apply_patches("tab", APP_DIR)
    if (packages or missing) and importlib.util.find_spec("anyio"):
        threadless.run_anyio_in_place()


def own_sources() -> list[str]:
    """The text of the app's modules."""
    paths = (path for path in APP_DIR.rglob("*.py") if SITE not in path.parts)
    return [path.read_text(encoding="utf-8", errors="replace") for path in paths]


def imported_extras(sources: list[str]) -> set[str]:
    """Return the :data:`EXTRAS` that these modules import."""
    names: set[str] = set()
    for source in sources:
        # If a broken file is imported, the import reports the error and its location.
        with contextlib.suppress(SyntaxError):
            if any(name in source for name in EXTRAS - names):  # parsing is slow
                names.update(find_imports(source))
    return names & EXTRAS


def seed() -> None:
    """Seed ``random`` with 256 bits from the browser; ``secrets`` asks the browser each time."""
    numbers = js.crypto.getRandomValues(js.Uint8Array.new(32))
    random.seed(numbers.to_bytes())


def unpack(bundle: bytes, sha256: str) -> None:
    """Verify the bundle and extract it into :data:`APP_DIR`.

    Raises:
        ValueError: it is not the bundle that was asked for.
    """
    actual = hashlib.sha256(bundle).hexdigest()
    if actual != sha256:
        raise ValueError(f"The app that was downloaded has the hash {actual}, not {sha256}.")
    packages = APP_DIR / SITE
    kept = packages.is_dir()  # `ftweb dev` restarts every tab if the packages change
    for path in APP_DIR.glob("*"):  # another version may have had other files
        if path.is_file():
            path.unlink()
        elif path != packages:
            shutil.rmtree(path)
    with zipfile.ZipFile(io.BytesIO(bundle)) as archive:
        names = archive.namelist()
        archive.extractall(APP_DIR, [n for n in names if not (kept and n.startswith(f"{SITE}/"))])
