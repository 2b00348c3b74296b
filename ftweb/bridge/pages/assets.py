"""The files that this bridge serves, with their headers, prepared once at the start.

=================================  ==========================================================
path                               caching
=================================  ==========================================================
``/ftweb/runtime/<build>/<file>``  one year, immutable: the build is part of the address
``/ftweb/bundle/<sha256>.zip``     the same, but private (:mod:`.bundle_access`)
``/ftweb/client.js`` and others    ``no-cache`` with a strong ETag: 304 when unchanged
``/ftweb/host`` and its files      the same (:mod:`ftweb.bridge.pages.host_page`)
pages of the app                   the same
``/favicon.ico``, ``/icon.svg``    the same; a plain icon, if neither pages nor app have one
=================================  ==========================================================

- A request path is looked up in a table and never becomes a path of the file system. Paths below
  ``/ftweb/`` belong to the runtime, all others to the app.
- Bodies are compressed with gzip where that helps, either at build time (``.gz`` files) or once
  here, and only that form stays in memory. Brotli is never used: Chromium does not accept it over
  plain HTTP.
- A body is sent in pieces, one at a time, so that a slow phone takes up one piece of memory and
  not a whole runtime.
- Pages get a Content-Security-Policy that forbids foreign and inline scripts. Worker scripts
  carry their own policy, since a worker uses that of its script.
"""

from __future__ import annotations

import gzip
import hashlib
import json
import logging
from collections.abc import Iterator, MutableMapping
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import chain
from pathlib import Path, PurePosixPath
from typing import Any

from ftweb.app.disk.path_list import advise_listing
from ftweb.bridge.access.security import BUNDLE_PATH, Receive, Scope, Send
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.pages import host_page
from ftweb.errors import AppLoadError

_log = logging.getLogger(__name__)

PIECE_BYTES = 64 * 1024
"""Uvicorn's high-water mark: a larger piece would be copied whole into its buffer."""

GZIP_MINIMUM = 512
"""Compressing less than a packet gains nothing."""

GZIP_HASTY = 2 * 1024 * 1024
"""A larger page gets the quickest compression, since each start waits for it."""

PUBLIC = (
    "LICENSES.txt",
    "alpine.js",
    "answers.js",
    "backups.js",
    "client.js",
    "dev-page.js",
    "door.js",
    "files.js",
    "flyweb.js",
    "helpers.js",
    "kit.css",
    "kit.js",
    "math.js",
    "optimistic.js",
    "page.css",
    "playground.css",
    "playground.js",
    "questions.js",
    "text.js",
    "verdicts.js",
    "xlsx.js",
)
"""Runtime files that also have a stable address directly below ``/ftweb/``."""

LARGE_BUNDLE = 32 * 1024 * 1024
"""Compressing more than this thoroughly would delay the start by seconds."""

NOT_SERVED = ("distribution.json", "simulation.js")
"""Runtime files that no browser loads."""

IMMUTABLE = b"public, max-age=31536000, immutable"
PRIVATE = b"private, max-age=31536000, immutable"
REVALIDATE = b"no-cache"

_TYPES = {
    ".css": "text/css; charset=utf-8",
    ".csv": "text/csv; charset=utf-8",
    ".gif": "image/gif",
    ".html": "text/html; charset=utf-8",
    ".ico": "image/x-icon",
    ".jpeg": "image/jpeg",
    ".jpg": "image/jpeg",
    ".js": "text/javascript; charset=utf-8",
    ".json": "application/json",
    ".map": "application/json",
    ".mjs": "text/javascript; charset=utf-8",
    ".mp3": "audio/mpeg",
    ".mp4": "video/mp4",
    ".pdf": "application/pdf",
    ".png": "image/png",
    ".svg": "image/svg+xml",
    ".txt": "text/plain; charset=utf-8",
    ".wasm": "application/wasm",
    ".wav": "audio/wav",
    ".webmanifest": "application/manifest+json",
    ".webp": "image/webp",
    ".woff2": "font/woff2",
    ".zip": "application/zip",
}
"""The system's table varies by machine, and a module script with the wrong type does not run."""

_PACKED = frozenset(
    {".gif", ".jpeg", ".jpg", ".mp3", ".mp4", ".png", ".webp", ".whl", ".woff2", ".zst"}
)


@dataclass(frozen=True, kw_only=True)
class Asset:
    """One file as it is served."""

    stored: bytes
    is_gzipped: bool
    size: int
    """Of the plain body."""
    media_type: str
    cache: bytes
    etag: bytes
    """A strong ETag. The gzipped form adds a suffix to it."""

    @classmethod
    def of(
        cls, name: str, body: bytes, *, cache: bytes, gzipped: bytes | None = None, level: int = 6
    ) -> Asset:
        """Make an asset. ``name`` decides the media type; ``cache`` is the Cache-Control header."""
        suffix = PurePosixPath(name).suffix.lower()
        if gzipped is None and level and suffix not in _PACKED and len(body) >= GZIP_MINIMUM:
            gzipped = gzip.compress(body, level, mtime=0)
        if gzipped is not None and len(gzipped) >= len(body):
            gzipped = None
        return cls(
            stored=gzipped or body,
            is_gzipped=gzipped is not None,
            size=len(body),
            media_type=_TYPES.get(suffix, "application/octet-stream"),
            cache=cache,
            etag=b'"' + hashlib.sha256(body).hexdigest()[:32].encode() + b'"',
        )

    @cached_property
    def body(self) -> bytes:
        """The plain content, inflated on first use. Browsers take gzip, so that is rare."""
        return gzip.decompress(self.stored) if self.is_gzipped else self.stored


_ICON = Asset.of(
    "icon.svg",
    b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">'
    b'<rect width="32" height="32" rx="8" fill="#0f5f59"/>'
    b'<g fill="#ffcf4a"><circle cx="16" cy="9" r="4"/><circle cx="9" cy="21" r="4"/>'
    b'<circle cx="23" cy="21" r="4"/></g></svg>\n',
    cache=REVALIDATE,
)
"""Browsers request an icon even if the page names none, and log a 404 if it is missing.
The kit shows ``/icon.svg`` beside the app's name."""


class Assets:
    """The table of everything that is served, and the ASGI application that serves it.

    Raises:
        AppLoadError: the runtime is not built, or not complete.
    """

    def __init__(self, *, runtime_dir: Path, bundle: Bundle) -> None:
        build = _read_build(runtime_dir)
        self.bundle = bundle
        """The app's newest version."""
        self.runtime_url = f"/ftweb/runtime/{build}/"
        self._table: dict[str, Asset] = {}
        self._explained: set[str] = set()
        for name, path in _runtime_files(runtime_dir):
            body = path.read_bytes()
            packed = path.with_name(path.name + ".gz")
            asset = Asset.of(
                name,
                body,
                cache=IMMUTABLE,
                gzipped=packed.read_bytes() if packed.is_file() else None,
                # A zip for which the build has made no .gz is compressed already.
                level=0 if name.endswith(".zip") else 6,
            )
            self._table[self.runtime_url + name] = asset
            if name in PUBLIC:
                self._table[f"/ftweb/{name}"] = replace(asset, cache=REVALIDATE)
        for name, text in host_page.FILES.items():
            address = host_page.PATH if name == "host.html" else f"/ftweb/{name}"
            self._table[address] = Asset.of(name, text.encode(), cache=REVALIDATE)
        self._newest = _make_app_assets(bundle)
        # Every tab begins with this version's code, so its bundle stays after a reload.
        self._table |= {
            path: asset for path, asset in self._newest.items() if path.startswith(BUNDLE_PATH)
        }

    def replace_host_page(self, page: bytes) -> None:
        """Serve another ``/ftweb/host``, for ``ftweb dev``."""
        self._table[host_page.PATH] = Asset.of("host.html", page, cache=REVALIDATE)

    def reload_app(self, bundle: Bundle) -> None:
        """Serve a new version of the app, for ``ftweb dev``.

        Raises:
            AppLoadError: a page would hide one of the runtime's own addresses.
        """
        self._newest = _make_app_assets(bundle)
        self.bundle = bundle

    def find(self, path: str) -> Asset | None:
        """The asset at exactly this URL path."""
        return self._newest.get(path) or self._table.get(path)

    def _explain_absence(self, path: str) -> str:
        """Return why nothing is at an address. If a file is, name its line, also in the log."""
        name, selection = PAGES + path.removeprefix("/"), self.bundle.selection
        listable = (one.name for one in selection.withheld if one.may_be_listed)
        if name not in chain(selection.sent, selection.unlisted, selection.stand_ins, listable):
            return "There is nothing at this address."
        text = f"{name} is not served. {advise_listing(name)}"
        if name not in self._explained:
            self._explained.add(name)
            _log.warning("%s", text)
        return text

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await receive()
            await send({"type": "websocket.close"})  # no WebSocket here: answered 403
            return
        method = scope["method"]
        if method not in ("GET", "HEAD"):
            await _plain(
                send, 405, "Only GET and HEAD are answered here.", (b"allow", b"GET, HEAD")
            )
            return
        asset = self.find(scope["path"])
        if asset is None and scope["path"] in ("/favicon.ico", "/icon.svg"):
            asset = _ICON
        if asset is None:
            await _plain(send, 404, self._explain_absence(scope["path"]))
            return
        accepted, if_none_match = b"", b""
        for name, value in scope["headers"]:
            if name == b"accept-encoding":
                accepted = value
            elif name == b"if-none-match":
                if_none_match = value
        use_gzip = asset.is_gzipped and accepts_gzip(accepted)
        body = asset.stored if use_gzip else asset.body
        etag = asset.etag[:-1] + b'-gzip"' if use_gzip else asset.etag
        headers = [
            (b"cache-control", asset.cache),
            (b"etag", etag),
            (b"vary", b"accept-encoding"),
            (b"content-security-policy", policy(scope["path"], asset.media_type)),
        ]
        if _matches(if_none_match, etag):
            await send({"type": "http.response.start", "status": 304, "headers": headers})
            await send({"type": "http.response.body", "body": b""})
            return
        headers += [
            (b"content-type", asset.media_type.encode()),
            (b"content-length", str(len(body)).encode()),
        ]
        if scope["path"].startswith(BUNDLE_PATH):  # for a tab's progress, which gzip would hide
            headers.append((b"ftweb-bytes", str(asset.size).encode()))
        if use_gzip:
            headers.append((b"content-encoding", b"gzip"))
        await send({"type": "http.response.start", "status": 200, "headers": headers})
        if method == "HEAD":
            await send({"type": "http.response.body", "body": b""})
            return
        for start in range(0, len(body), PIECE_BYTES):
            await send(
                {
                    "type": "http.response.body",
                    "body": body[start : start + PIECE_BYTES],
                    "more_body": start + PIECE_BYTES < len(body),
                }
            )
        if not body:
            await send({"type": "http.response.body", "body": b""})


def _make_app_assets(bundle: Bundle) -> dict[str, Asset]:
    level = 1 if len(bundle.tab_data) > LARGE_BUNDLE else 6
    for_tabs = Asset.of("app.zip", bundle.tab_data, cache=PRIVATE, level=level)
    found = {f"{BUNDLE_PATH}{bundle.tab_sha256}.zip": for_tabs}
    if bundle.tab_sha256 != bundle.sha256:
        # Only bridges load this one, and they do not ask for gzip.
        whole = Asset.of("app.zip", bundle.data, cache=PRIVATE, level=0)
        found[f"{BUNDLE_PATH}{bundle.sha256}.zip"] = whole
    for name, body in bundle.pages.items():
        path = f"/{name}"
        if path == "/healthz" or path.startswith("/ftweb/"):
            raise AppLoadError(
                f"pages/{name} would hide one of the runtime's own addresses; rename it."
            )
        asset = Asset.of(name, body, cache=REVALIDATE, level=1 if len(body) > GZIP_HASTY else 6)
        found[path] = asset
        if path.endswith("/index.html"):
            found[path.removesuffix("index.html")] = asset
        elif path.endswith(".html"):
            found.setdefault(path.removesuffix(".html"), asset)
    return found


def policy(path: str, media_type: str) -> bytes:
    """The Content-Security-Policy of a response.

    A page may have to move to a bridge that was unknown when it loaded, so it may connect
    anywhere. Its markup can load nothing from another origin: only a running script can make a
    ``blob:`` address. A worker uses the policy of its script. It has no markup, so it may import
    Python from any bridge. ``'wasm-unsafe-eval'`` lets Pyodide compile WebAssembly, nothing else.
    """
    common = b" connect-src 'self' ws: http:; base-uri 'none'; frame-ancestors 'none'"
    if media_type.startswith("text/html"):
        return (
            b"default-src 'self'; script-src 'self' blob: 'wasm-unsafe-eval';"
            b" style-src 'self' blob:; font-src 'self' blob:; img-src 'self' data: blob:;"
            b" worker-src 'self' blob:; object-src 'none'; form-action 'self';" + common
        )
    if media_type.startswith("text/javascript") and path.startswith("/ftweb/"):
        return b"default-src 'none'; script-src 'self' blob: http: 'wasm-unsafe-eval';" + common
    # An SVG or XML file opened by itself is a document that could run scripts.
    return b"default-src 'none'; style-src 'unsafe-inline'; sandbox; frame-ancestors 'none'"


def accepts_gzip(header: bytes) -> bool:
    """Whether an Accept-Encoding header allows gzip (RFC 9110, section 12.5.3)."""
    best: float | None = None
    for part in header.decode("latin-1").lower().split(","):
        coding, _, parameters = part.partition(";")
        if coding.strip() not in ("gzip", "x-gzip", "*"):
            continue
        quality = 1.0
        name, _, value = parameters.strip().partition("=")
        if name.strip() == "q":
            try:
                quality = float(value)
            except ValueError:
                quality = 0.0
        if coding.strip() != "*":
            return quality > 0
        best = quality
    return best is not None and best > 0


def _matches(if_none_match: bytes, etag: bytes) -> bool:
    candidates = (part.strip().removeprefix(b"W/") for part in if_none_match.split(b","))
    return any(candidate in (etag, b"*") for candidate in candidates if candidate)


async def _plain(send: Send, status: int, text: str, *more: tuple[bytes, bytes]) -> None:
    body = (text + "\n").encode()
    start: MutableMapping[str, Any] = {
        "type": "http.response.start",
        "status": status,
        "headers": [
            (b"content-type", b"text/plain; charset=utf-8"),
            (b"content-length", str(len(body)).encode()),
            (b"cache-control", b"no-store"),
            *more,
        ],
    }
    await send(start)
    await send({"type": "http.response.body", "body": body})


# --- the built runtime ----------------------------------------------------------------------


def find_runtime() -> Path:
    """Where the built browser runtime is: in an installed package, else in the source tree.

    Raises:
        AppLoadError: ``app_missing``: in neither.
    """
    package = Path(__file__).resolve().parents[2]
    for candidate in (package / "_dist", package.parent / "static" / "dist"):
        if (candidate / "manifest.json").is_file():
            return candidate
    raise AppLoadError(
        "The browser runtime has not been built. Run `make setup` in the source tree, or install"
        " the ftweb wheel, which contains it.",
        code="app_missing",
    )


def _read_build(runtime_dir: Path) -> str:
    try:
        build = json.loads((runtime_dir / "manifest.json").read_bytes())["build"]
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise AppLoadError(
            f"{runtime_dir / 'manifest.json'} is missing or damaged; run `make setup` again.",
            code="app_missing",
        ) from error
    if not isinstance(build, str) or not build.isalnum():
        raise AppLoadError(
            f"{runtime_dir / 'manifest.json'} names no build; run `make setup` again.",
            code="app_missing",
        )
    return build


def _runtime_files(runtime_dir: Path) -> Iterator[tuple[str, Path]]:
    for path in sorted(runtime_dir.rglob("*")):
        is_hidden = path.name.startswith(".") or path.name in NOT_SERVED
        if path.is_file() and path.suffix != ".gz" and not is_hidden:
            yield path.relative_to(runtime_dir).as_posix(), path
