"""Gets everything that the bridge of a second laptop needs.

- From the first bridge, over a link: the server's GUID, name and join token. Both sides have
  proved by then that they know the presenter token (:mod:`ftweb.bridge.group.tls`).
- From the same address, over HTTP: the app's bundle, checked by its hash. It shows a ticket there,
  which passes a locked door and gives an eavesdropper no more than a phone's would.
- Both are saved in the data directory with the addresses of known bridges, so that the next start
  needs no other bridge. Only the owner can read the tokens. The replica follows by itself, since
  upkeep makes every bridge a member.
- A data directory always belongs to the same server.
- With NATS, the link and the bundle both come over NATS, from any bridge of the server.
"""

from __future__ import annotations

import asyncio
import contextlib
import http.client
import json
import logging
import secrets
import urllib.request
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final, Literal
from urllib.parse import parse_qs, urlsplit

import msgspec

from ftweb.app.machine.door import DoorState
from ftweb.bridge.access.security import BUNDLE_PATH
from ftweb.bridge.base.bundle import Bundle, read_bundle
from ftweb.bridge.base.config import (
    IDENTITY_FILE,
    Identity,
    load_bridge_id,
    load_identity,
    save_identity,
)
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import APP_BUNDLE, find_paths
from ftweb.bridge.base.private import DIRECTORY_MODE, write_private
from ftweb.bridge.group.links import DialedLink, greet
from ftweb.bridge.group.nats_links import visit
from ftweb.bridge.group.tls import TlsContexts, TlsWire
from ftweb.bridge.group.twins import renew_bridge_id
from ftweb.bridge.nats.address import NatsAddress, parse
from ftweb.bridge.pages.bundle_access import PROOF_NONCE
from ftweb.bridge.replica.bootstrap import own_nodes
from ftweb.errors import AppLoadError, ConnectError, StorageError
from ftweb.limits import BUNDLE_BYTES, LINKED_BRIDGES, STANDBYS
from ftweb.protocol import frames
from ftweb.protocol.proof import Prover

_log = logging.getLogger(__name__)

SERVER_FILE: Final = "server.json"
BRIDGES_FILE: Final = "bridges.json"
NATS_FILE: Final = "nats-servers"

QUOTES: Final = "'\"\u2018\u2019\u201c\u201d"
"""Windows' cmd.exe passes single quotes on, and mail programs curl them."""

FETCH_SECONDS: Final = 30.0
"""How long the bundle may take: 24 MiB over a bad Wi-Fi."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Presenter:
    """The first bridge's address, and the token for linking with it."""

    origin: str
    token: str = field(repr=False)
    nats: str = field(default="", repr=False)
    """As given to ``--nats``."""

    @property
    def servers(self) -> list[NatsAddress]:
        """The NATS servers to join over. Our own embedded one does not run yet."""
        return [server for server in parse(self.nats) if not server.embedded]


@dataclass(frozen=True, kw_only=True, slots=True)
class JoinedServer:
    """What a bridge that joined knows of its server, apart from its identity."""

    name: str
    bundle: str
    """The SHA-256 of the app's bundle."""
    presenter_page: str
    on_quorum_loss: Literal["wait", "continue"]
    serves_http: bool
    ack: Literal["quorum", "leader"] = "quorum"
    audits: bool = False
    standbys: int = STANDBYS
    sealed: list[str] = field(default_factory=list)
    helpers: list[frames.Helper] | None = None
    """Who was allowed to host then (:mod:`ftweb.relay.trust`); None means any device."""
    door: list[Any] = field(default_factory=list)
    """Who got in then (:mod:`ftweb.app.machine.door`)."""


def parse_presenter(address: str, *, token: str | None = None) -> Presenter:
    """Parse ``http://HOST:PORT/#presenter=TOKEN``, or ``HOST:PORT`` with a separate token.

    Raises:
        ConnectError: ``connect_failed``: the address is invalid; ``bad_token``: there is no token.
    """
    given = address.strip().strip(QUOTES)
    parts = urlsplit(given if "://" in given else f"http://{given}")
    try:
        port = parts.port or {"http": 80, "https": 443}.get(parts.scheme)
    except ValueError:
        port = 0
    if parts.scheme not in ("http", "https") or not parts.hostname or not port:
        raise ConnectError(
            f"{address!r} is not a bridge's address. Copy the command that the first laptop's"
            " `ftweb run` printed: ftweb bridge 'http://192.0.2.7:8765/#presenter=…'."
        )
    found = token or parse_qs(parts.fragment).get("presenter", [""])[0]
    if not found:
        raise ConnectError(
            "The presenter token is missing: a further bridge needs it, the join token of the"
            " phones is not enough. Copy the whole command that the first laptop's `ftweb run`"
            " printed, in quotes, or give the token with --token.",
            code="bad_token",
        )
    host = f"[{parts.hostname}]" if ":" in parts.hostname else parts.hostname
    return Presenter(origin=f"{parts.scheme}://{host}:{port}", token=found)


async def ask(presenter: Presenter) -> frames.LinkWelcome:
    """Ask the first bridge about its server.

    Raises:
        ConnectError: it cannot be reached, or the token is wrong.
    """
    hello = frames.LinkHello(
        version=frames.PROTOCOL_VERSION,
        # A throwaway id: the real one is in a data directory that depends on the answer.
        bridge=secrets.token_hex(16),
        start=0,
        guid="",
    )
    contexts = TlsContexts(presenter.token)
    if servers := presenter.servers:
        async with visit(servers, presenter.token, "link", prefer=presenter.origin) as stream:
            return await greet(TlsWire(stream, stream.receive, contexts.client), hello, "on NATS")
    async with DialedLink(presenter.origin, contexts, hello) as dialed:
        return dialed.welcome


async def join(presenter: Presenter, welcome: frames.LinkWelcome, data_dir: Path) -> Bundle:
    """Save everything that the bridge needs to start in a data directory.

    Raises:
        StorageError: it cannot be written, or belongs to another server.
        AppLoadError: the bundle could not be downloaded intact.
    """
    identity = Identity(
        guid=welcome.guid, join_token=welcome.join_token, presenter_token=presenter.token
    )
    saved = load_identity(data_dir) if (data_dir / IDENTITY_FILE).exists() else identity
    if saved.guid == identity.guid and saved.presenter_token != identity.presenter_token:
        raise StorageError(
            f"{data_dir} has another presenter token for {welcome.name!r}. The token may have been"
            " replaced with --new-presenter-token. If so, move that directory away and join"
            " again. Keep it until you are sure that it has nothing that the others lack.",
            code="storage_untrusted",
        )
    if saved.guid != identity.guid:
        raise StorageError(
            f"{data_dir} belongs to another server, not to {welcome.name!r}. Give another"
            " directory with --data.",
            code="storage_untrusted",
        )
    bundle, data = _load_saved_bundle(data_dir, welcome.bundle), None
    if bundle is None:
        data = await fetch_bundle(presenter, welcome)
        bundle = read_bundle(data, sha256=welcome.bundle)
    save_identity(data_dir, identity)  # not earlier: `ftweb run` would begin a history with it
    if load_bridge_id(data_dir) == welcome.bridge:
        renew_bridge_id(data_dir, own_nodes(data_dir))
    save_joined(data_dir, welcome, data)
    return bundle


async def fetch_bundle(presenter: Presenter, welcome: frames.LinkWelcome) -> bytes:
    """Download the bundle of the bridge that has sent ``welcome``. The caller checks its hash.

    Raises:
        FtwebError: it could not be downloaded.
    """
    if presenter.servers:
        return await _fetch_over_nats(presenter)
    prover = Prover(device_key=secrets.token_hex(16), presenter_token=presenter.token)
    proof = prover.hello("http", urlsplit(presenter.origin).netloc.lower(), PROOF_NONCE)
    return await asyncio.to_thread(_fetch, presenter.origin, welcome.bundle, proof)


def save_joined(data_dir: Path, welcome: frames.LinkWelcome, data: bytes | None) -> JoinedServer:
    """Save a version of the app and its settings for the next start, or raise ``StorageError``.

    Args:
        data: its bundle, unless that is saved already.
    """
    if data is not None:
        _write(_bundle_file(data_dir, welcome.bundle), data)
    joined = JoinedServer(
        name=welcome.name,
        bundle=welcome.bundle,
        presenter_page=welcome.presenter_page,
        on_quorum_loss=welcome.on_quorum_loss,
        serves_http=welcome.serves_http,
        ack=welcome.ack,
        audits=welcome.audits,
        standbys=welcome.standbys,
        sealed=welcome.sealed,
        helpers=welcome.helpers,
        door=welcome.door,
    )
    _write(data_dir / SERVER_FILE, msgspec.json.format(msgspec.json.encode(joined)) + b"\n")
    return joined


def drop_other_bundles(data_dir: Path, *, keep: Collection[str]) -> None:
    """Delete the saved versions of the app, except those with these hashes."""
    kept = {_bundle_file(data_dir, sha256) for sha256 in keep}
    with contextlib.suppress(OSError):  # they expire in any case
        for path in set(find_paths(data_dir, lambda row: row is APP_BUNDLE)) - kept:
            path.unlink()


def to_config_fields(joined: JoinedServer, bundle: Bundle) -> dict[str, Any]:
    """Return the fields of a :class:`~ftweb.bridge.BridgeConfig` that come with the app."""
    return {
        "name": joined.name,
        "bundle": bundle,
        "on_quorum_loss": joined.on_quorum_loss,
        "serves_http": joined.serves_http,
        "standbys": joined.standbys,
        "sealed": joined.sealed,
        "ack": joined.ack,
        "audits": joined.audits,
        "helpers": joined.helpers,
        "door": DoorState.load(joined.door),
    }


def load_joined(data_dir: Path) -> tuple[JoinedServer, Bundle] | None:
    """Load what an earlier :func:`join` saved; None if there was none.

    Raises:
        StorageError: ``storage_untrusted``: it is damaged.
        AppLoadError: the bundle is missing or damaged.
    """
    path = data_dir / SERVER_FILE
    if not path.exists():
        return None
    try:
        joined = msgspec.json.decode(path.read_bytes(), type=JoinedServer)
        DoorState.load(joined.door)
    except (OSError, msgspec.MsgspecError) as error:
        raise StorageError(
            f"{path} is damaged. Delete it and join again with the first bridge's address.",
            code="storage_untrusted",
        ) from error
    bundle = _load_saved_bundle(data_dir, joined.bundle)
    if bundle is None:
        raise AppLoadError(
            f"The app is missing in {data_dir}. Join again with the first bridge's address.",
            code="app_missing",
        )
    return joined, bundle


def load_bridges(data_dir: Path) -> tuple[str, ...]:
    """The saved origins of this server's other bridges. They are only hints, so this never
    raises."""
    try:
        found = json.loads((data_dir / BRIDGES_FILE).read_bytes())
    except OSError, ValueError:
        return ()
    if not isinstance(found, list):
        return ()
    origins = [each for each in found if isinstance(each, str) and each.startswith("http")]
    return tuple(origins[: 4 * LINKED_BRIDGES])


def save_bridges(data_dir: Path, origins: tuple[str, ...]) -> None:
    """Save origins for :func:`load_bridges`."""
    try:
        _write(data_dir / BRIDGES_FILE, json.dumps(origins).encode() + b"\n")
    except StorageError as error:
        _log.warning("Could not save the other bridges' addresses: %s", error)


def remember_nats(data_dir: Path, given: str) -> str:
    """Save the value of ``--nats``. Returns it, or the saved one if none is given."""
    path = data_dir / NATS_FILE
    if given:
        _write(path, given.encode())
    return path.read_text(encoding="utf-8").strip() if path.exists() else ""


def _bundle_file(data_dir: Path, sha256: str) -> Path:
    return data_dir / f"app-{sha256[:16]}.zip"


def _load_saved_bundle(data_dir: Path, sha256: str) -> Bundle | None:
    try:
        return read_bundle(_bundle_file(data_dir, sha256).read_bytes(), sha256=sha256)
    except OSError, AppLoadError:
        return None


def _fetch(origin: str, sha256: str, proof: str) -> bytes:
    """Download the bundle over HTTP. Blocks, so run it in a thread."""
    request = urllib.request.Request(f"{origin}{BUNDLE_PATH}{sha256}.zip")
    request.add_unredirected_header("Authorization", f"Bearer {proof}")
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(request, timeout=FETCH_SECONDS) as answer:
            data: bytes = answer.read(BUNDLE_BYTES + 1)
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise AppLoadError(
            f"The app could not be fetched from {origin} ({error}). Start again.",
            code="app_missing",
        ) from error
    return data


async def _fetch_over_nats(presenter: Presenter) -> bytes:
    data = bytearray()
    servers = presenter.servers
    async with visit(servers, presenter.token, "bundle", prefer=presenter.origin) as stream:
        stream.write_binary(b"?")
        try:
            while len(data) <= BUNDLE_BYTES and (
                more := await asyncio.wait_for(stream.receive(), FETCH_SECONDS)
            ):
                data += more
        except TimeoutError:
            raise AppLoadError(
                "The download of the app over NATS has stalled. Start again.", code="app_missing"
            ) from None
    return bytes(data)


def _write(path: Path, data: bytes) -> None:
    try:
        path.parent.mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
        write_private(path, data)
    except OSError as error:
        raise make_storage_error(path.parent, error) from error
