"""A bridge's configuration, and the identity that it keeps over restarts.

The identity of a server is its GUID and its two tokens. They are in ``identity.json`` in the data
directory, which only its owner can read. So a printed QR code stays valid after a restart. What is
sealed for presenters opens only with their token, so saved data never gets a new identity unasked.

All bridges of a server share that identity. Each also has a *bridge id* in a separate file. It
survives restarts, unlike the id of the bridge's node.
"""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any, Literal

from ftweb.app import Server
from ftweb.app.machine.door import DoorState
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.certificate import Certificate
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, FILE_MODE, write_private
from ftweb.bridge.base.proxy import Proxy
from ftweb.errors import StorageError
from ftweb.limits import STANDBYS
from ftweb.protocol.frames import Helper
from ftweb.raft import Settings

IDENTITY_FILE = "identity.json"
BRIDGE_ID_FILE = "bridge-id"

_HEX = re.compile(r"[0-9a-f]{32}")
_TOKEN = re.compile(r"[A-Za-z0-9_-]{16,64}(\.[A-Za-z0-9_-]{16,64})*")
"""The form of a token. A presenter token that has replaced older ones ends in them, after dots."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Identity:
    """A server's identity, which survives restarts."""

    guid: str
    join_token: str
    """128 random bits that let a client join, until a presenter replaces them."""
    presenter_token: str
    """Lets a client join as a presenter."""


@dataclass(frozen=True, kw_only=True, slots=True)
class BridgeConfig:
    """Everything that :func:`ftweb.bridge.serve` needs to know.

    Use :meth:`create`, which reads the identity from the data directory.
    """

    name: str
    """The server's name, shown to people and published over mDNS."""
    identity: Identity = field(repr=False)
    bridge_id: str
    """Distinguishes this bridge from the server's others."""
    app_dir: Path | None
    """Holds ``app.py`` and ``pages/``; None for a bridge that joined others: it has ``bundle``."""
    data_dir: Path
    initial_state: Any
    """The app's state before anything happened; used only when a history begins."""
    version: int = 1
    """The app's own number for the shape of its state."""
    bundle: Bundle | None = None
    """The app as it was fetched from another bridge."""
    links: tuple[str, ...] = ()
    """Origins of other bridges of this server, to link with."""
    nats: str = field(default="", repr=False)
    """NATS servers to link over instead, as given to ``--nats``. May hold credentials."""
    host: str = "0.0.0.0"
    port: int = 8765
    """0 lets the system choose."""
    names: tuple[str, ...] = ()
    """Host names by which it may be addressed, besides its own."""
    fronted: bool = False
    """A proxy on this machine may stand in front (:mod:`..access.security`)."""
    proxy: Proxy | None = None
    """A proxy or tunnel through which people reach it (:mod:`.proxy`)."""
    certificate: Certificate | None = None
    """With one, the port also speaks HTTPS."""
    on_quorum_loss: Literal["wait", "continue"] = "wait"
    """What to do when a majority of the voters is gone (:mod:`ftweb.rejoin.life`)."""
    ack: Literal["quorum", "leader"] = "quorum"
    """Whether the app allows early replies (:mod:`ftweb.relay.early`)."""
    standbys: int = STANDBYS
    """How many devices the app wants to stand by (:mod:`ftweb.relay.invitations`)."""
    sealed: Sequence[str] = ()
    """The types of message that clients seal (:mod:`ftweb.protocol.sealed`)."""
    helpers: Sequence[Helper] | None = None
    """Who may host besides presenters (:mod:`ftweb.relay.trust`); None means any device."""
    door: DoorState = field(default_factory=DoorState, compare=False)
    """The door of the bridge that this one has joined, until its own replica has caught up."""
    serves_http: bool = False
    """The app answers HTTP (:mod:`ftweb.flyweb`). Otherwise no tab is asked for anything."""
    checks: Server | None = None
    """The app, if its replication is active: the bridge then runs its handlers too."""
    native: bool = False
    """Run a native host (:mod:`ftweb.native`). Its packages must be in its folder."""
    audit: bool = False
    """Keep the whole log (:mod:`ftweb.bridge.replica.audit_log`)."""
    audits: bool = False
    """Check every result while the class runs (:mod:`ftweb.audit`)."""
    copies: bool = True
    """Take dated copies of the data (:mod:`ftweb.bridge.backups.copies`)."""
    borrows_port: bool = False
    """A class may return to this port. Its open pages are put off: a refusal would end them."""
    mdns: bool = True
    mdns_interfaces: tuple[str, ...] | None = None
    """Addresses of the interfaces to publish on; None for all that reach the LAN."""
    runtime_dir: Path | None = None
    """Where the built browser runtime is; None finds it."""
    settings: Settings = field(default_factory=Settings)
    """The timing of the consensus core."""

    @classmethod
    def create(
        cls, *, name: str, app_dir: Path | None, data_dir: Path, **rest: Any
    ) -> BridgeConfig:
        """Make a configuration. Creates the data directory and its identity if they are missing.

        Raises:
            StorageError: the data directory cannot be used, or its identity file is damaged.
        """
        return cls(
            name=name,
            identity=load_identity(data_dir),
            bridge_id=load_bridge_id(data_dir),
            app_dir=app_dir,
            data_dir=data_dir,
            **rest,
        )

    @property
    def is_native_site(self) -> bool:
        """Whether it runs a native host for an app that has only HTTP routes, and no pages."""
        has_pages = self.bundle is not None and bool(self.bundle.pages)
        return self.native and self.serves_http and not has_pages

    @property
    def guid(self) -> str:
        """The server's identity on the wire."""
        return self.identity.guid


def load_bridge_id(data_dir: Path) -> str:
    """Read a data directory's bridge id (32 hex digits), or create and save one.

    Raises:
        StorageError: ``storage_failed``: the directory cannot be read or written.
    """
    path = data_dir / BRIDGE_ID_FILE
    try:
        data_dir.mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
        found = path.read_text(encoding="ascii", errors="replace") if path.exists() else ""
        if _HEX.fullmatch(found.strip()):
            return found.strip()
        made = secrets.token_hex(16)
        write_private(path, f"{made}\n".encode())
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    return made


def load_identity(data_dir: Path) -> Identity:
    """Read a data directory's identity, or create and save one.

    Raises:
        StorageError: ``storage_failed``: the directory cannot be read or written;
            ``storage_untrusted``: the file is damaged, or is missing beside saved data.
    """
    path = data_dir / IDENTITY_FILE
    try:
        if path.exists():
            identity = parse_identity(path.read_bytes())
            if identity is None:
                raise _keys_lost(path, "damaged")
            with suppress(OSError):  # an audit may read from a disk that cannot be written
                path.chmod(FILE_MODE)  # a careless copy may have left the tokens readable
            return identity
        if (data_dir / DATABASE_FILE).exists():
            raise _keys_lost(path, "missing")
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    identity = new_identity()
    save_identity(data_dir, identity)
    return identity


def new_identity() -> Identity:
    return Identity(
        guid=secrets.token_hex(16),
        join_token=secrets.token_urlsafe(16),
        presenter_token=secrets.token_urlsafe(16),
    )


def _keys_lost(path: Path, how: str) -> StorageError:
    return StorageError(
        f"The file {path} is {how}. It holds the keys: without it old links do not work, and "
        "nothing that was sealed for the presenter can be read, such as a quiz's right answers. "
        "Put it back from a backup or a second laptop. To go on without it, add --new-join-code "
        "to `ftweb run`.",
        code="storage_untrusted",
    )


def save_identity(data_dir: Path, identity: Identity) -> None:
    """Save an identity.

    Raises:
        StorageError: ``storage_failed``: the directory cannot be written.
    """
    try:
        data_dir.mkdir(DIRECTORY_MODE, parents=True, exist_ok=True)
        text = json.dumps(asdict(identity), indent=2)
        write_private(data_dir / IDENTITY_FILE, f"{text}\n".encode())
    except OSError as error:
        raise make_storage_error(data_dir, error) from error


def is_token(text: str) -> bool:
    return _TOKEN.fullmatch(text) is not None


def parse_identity(content: bytes) -> Identity | None:
    """Read the content of an identity file; None if it is damaged."""
    try:
        found = json.loads(content)
        identity = Identity(
            guid=str(found["guid"]),
            join_token=str(found["join_token"]),
            presenter_token=str(found["presenter_token"]),
        )
    except ValueError, KeyError, TypeError:
        return None
    valid = (
        _HEX.fullmatch(identity.guid)
        and _TOKEN.fullmatch(identity.join_token)
        and _TOKEN.fullmatch(identity.presenter_token)
        and identity.join_token != identity.presenter_token
    )
    return identity if valid else None
