"""The messages between the net worker (TypeScript, with the socket) and the node worker.

Each is a JSON object with a ``kind``, and names are in camelCase as in TypeScript. Incoming
messages are checked like any other input. Unknown fields are ignored, so that either side may add
some.
"""

from __future__ import annotations

from typing import Any, Final, Literal

import msgspec

from ftweb.protocol import frames


class _WorkerMessage(
    msgspec.Struct, frozen=True, kw_only=True, tag_field="kind", rename="camel", gc=False
):
    """Base of all messages: tagged by ``kind``."""


class Branch(msgspec.Struct, frozen=True):
    """Where an epoch comes from, as in :class:`ftweb.epochs.Summary`."""

    since: int
    forks: list[tuple[int, int, int]]
    """Epoch, term and index."""


# --- from the net worker --------------------------------------------------------------------


class FrameIn(_WorkerMessage, frozen=True, tag="frame"):
    """A frame of the wire protocol for this node."""

    text: str


class EpochOver(_WorkerMessage, frozen=True, tag="over"):
    """The node's epoch was replaced: hand in what others may not know, and stop."""


class Restart(_WorkerMessage, frozen=True, tag="restart"):
    """The node has handed in. It comes :class:`Up` again under a new id, without a log."""

    node_id: frames.Id


class Resigned(_WorkerMessage, frozen=True, tag="resigned"):
    """The net worker has resigned for this node, and passes on none of its frames. It keeps its
    log, and comes :class:`Up` again under a new id."""

    node_id: frames.Id


class BridgeOpened(_WorkerMessage, frozen=True, tag="bridge"):
    """The main socket has been opened, perhaps to another bridge."""

    http_url: str
    """That bridge's WebSocket for HTTP requests."""


class Access(_WorkerMessage, frozen=True, tag="access"):
    """The answer to :class:`Challenged`."""

    proof: str
    """Proves who owns this node; valid for that socket only."""
    token: str


class Linked(_WorkerMessage, frozen=True, tag="linked"):
    """Whether the net worker has a link to a bridge now."""

    bridge: bool


class WakeNode(_WorkerMessage, frozen=True, tag="wake"):
    """A page waits for its bridge in vain, so this node must not rest."""


class Sought(_WorkerMessage, frozen=True, tag="sought"):
    """A page needs a host, and this tab knows neither one nor a bridge."""


class Follow(_WorkerMessage, frozen=True, tag="follow"):
    """The tab that relays for this one hosts in a later epoch."""

    epoch: int
    branch: Branch


class ClockOffset(_WorkerMessage, frozen=True, tag="clock"):
    """How many milliseconds the shared clock is ahead of this device's."""

    ahead: int


class WireOpen(_WorkerMessage, frozen=True, tag="wire_open"):
    """A tab wants to join here, over its data channel (:mod:`ftweb.tab.relay`)."""

    link: str
    client_id: frames.Id
    device_id: frames.Id
    presenter: bool
    addresses: tuple[str, ...] = ()
    """Where a bridge saw it. Browsers do not tell a tab."""


class WireIn(_WorkerMessage, frozen=True, tag="wire_in"):
    """A frame from a guest."""

    link: str
    text: str


class WireClosed(_WorkerMessage, frozen=True, tag="wire_closed"):
    """A guest was lost or, if ``lost`` is false, has moved elsewhere."""

    link: str
    lost: bool


class BridgesFound(_WorkerMessage, frozen=True, tag="bridges"):
    """Bridges were found: send the guests there."""

    bridges: list[frames.BridgeAddress]


class Copy(_WorkerMessage, frozen=True, tag="copy"):
    """A laptop wants the whole replica."""


type Incoming = (
    FrameIn
    | Copy
    | EpochOver
    | Restart
    | Resigned
    | BridgeOpened
    | Access
    | Linked
    | WakeNode
    | Sought
    | Follow
    | ClockOffset
    | WireOpen
    | WireIn
    | WireClosed
    | BridgesFound
)


class Options(msgspec.Struct, frozen=True, kw_only=True, rename="camel"):
    """The net worker's first message."""

    bundle_url: str
    """Where the app bundle is, absolute or relative to the worker's own address."""
    bundle: str
    """Its SHA-256 in hex digits: what was downloaded must be what the cluster runs."""
    welcome: frames.Welcome
    """The bridge's welcome, in case this tab has to stand in for it."""
    http_url: str = ""
    """As in :class:`BridgeOpened`."""


# --- to the net worker ----------------------------------------------------------------------


class Up(_WorkerMessage, frozen=True, tag="up"):
    """The app is imported and the node can take part, under the id that it has minted."""

    node_id: str


class FrameOut(_WorkerMessage, frozen=True, tag="frame"):
    """A frame of the wire protocol, for the socket."""

    text: str


class NodeReport(_WorkerMessage, frozen=True, tag="status"):
    """The node's view of the cluster has changed."""

    role: Literal["observer", "learner", "follower", "candidate", "leader"]
    epoch: int
    term: int
    leader_id: str | None
    successors: list[str]
    hosting: bool
    quorum: bool
    resting: bool = False
    left: list[frames.FinalPosition] = []
    """The node's last positions in its earlier epochs, oldest first."""
    history: Any = None
    """Leader only: a summary of its lineage, for a bridge that was away."""
    branch: Branch | None = None
    """Leader only: the same in short, for other tabs."""


class Position(_WorkerMessage, frozen=True, tag="position"):
    """The end of this node's log. Posted before any other node learns of a new entry, so the latest
    position covers everything that this node has acknowledged."""

    left: frames.FinalPosition


class Challenged(_WorkerMessage, frozen=True, tag="challenged"):
    """The bridge's challenge on the socket for HTTP. Only the net worker has the keys."""

    nonce: str


class HandlerBegan(_WorkerMessage, frozen=True, tag="begin", omit_defaults=True):
    """A handler starts to run. Posted before it does, and delivered even if it never returns."""

    client_id: str
    session: int
    serial: int
    view_ms: int = 0
    """How long it may take if it is a view, for which heartbeats are repeated."""


class HandlersBegan(_WorkerMessage, frozen=True, tag="group"):
    """The same for all handlers that start in the next so many milliseconds, without names."""

    milliseconds: int


class HandlerEnded(_WorkerMessage, frozen=True, tag="end"):
    """The handler has returned."""


class Failed(_WorkerMessage, frozen=True, tag="failed"):
    """This worker has failed for good."""

    stage: Literal["bundle", "app", "node"]
    """Downloading the bundle; importing the app; driving the node."""
    message: str


class WireOut(_WorkerMessage, frozen=True, tag="wire_out"):
    """A frame for tabs that joined here."""

    links: list[str]
    text: str


class WireClose(_WorkerMessage, frozen=True, tag="wire_close"):
    """Disconnect a guest."""

    link: str
    code: int


class HandedIn(_WorkerMessage, frozen=True, tag="handed_in"):
    """The answer to :class:`EpochOver`: the node has handed everything in and stopped."""


class Copied(_WorkerMessage, frozen=True, tag="copied"):
    """The answer to :class:`Copy` (:mod:`ftweb.rejoin.tab_copy`)."""

    text: str


class Keep(_WorkerMessage, frozen=True, tag="keep"):
    """Requests that were logged without a bridge (:mod:`ftweb.tab.storage`)."""

    left: frames.FinalPosition
    items: list[Any]


type Outgoing = (
    WireOut | WireClose | Up | FrameOut | NodeReport | Position | Challenged
    | HandlerBegan | HandlersBegan | HandlerEnded | Failed | HandedIn | Copied | Keep
)  # fmt: skip

_ENCODER: Final = msgspec.json.Encoder()
_INCOMING: Final[msgspec.json.Decoder[Incoming]] = msgspec.json.Decoder(Incoming.__value__)
_OPTIONS: Final = msgspec.json.Decoder(Options)


def encode(message: Outgoing) -> str:
    """The text to post."""
    return _ENCODER.encode(message).decode()


def decode(text: str) -> Incoming:
    """Decode a message from the net worker.

    Raises:
        msgspec.ValidationError: it is none of :data:`Incoming`: page and worker are not of the
            same build, which the build id in their address is there to prevent.
    """
    return _INCOMING.decode(text)


def decode_options(text: str) -> Options:
    """Decode the first message. Raises like :func:`decode`."""
    return _OPTIONS.decode(text)
