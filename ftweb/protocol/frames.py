"""The frames of the wire protocol. Each is one JSON object.

Four parties exchange them: a *client* (page runtime or Python script), a *bridge*, and the
*nodes* (in tabs, behind the same socket as their client; in bridges).
``docs/internals/protocol.md`` gives each frame's fields; :mod:`ftweb.protocol.codec` encodes,
decodes and checks.

====================  =================  ====================================================
frame                 who → whom         what for
====================  =================  ====================================================
challenge             bridge → client    the first frame: what the hello has to prove
hello                 client → bridge    join: who it is, token, what it already holds
welcome               bridge → client    accepted: ids, limits, where the runtime is
error                 bridge → client    refused or about to be closed, with a code
ping / pong           both ways          alive? also measures the round trip
bye                   client → bridge    leaving on purpose: do not wait for the socket
open_session          client → bridge    ask for a client session (goes through the log)
session               bridge → client    its number
request               client → bridge    an app message to be handled exactly once
reply                 bridge → client    its one answer, after commit
outcome               bridge → client    a provisional answer has changed
message               bridge → client    sent by a handler, after commit
state / change        bridge → client    whole state; then JSON Patches from index to index
resync                client → bridge    send the whole state again
live                  both ways          live values, which bypass the host and the log
status                bridge → client    who hosts, who succeeds, is there a quorum, head count
continue              client → bridge    a presenter: go on without the missing voters
answer                client → bridge    a presenter dismisses a notice, or takes a choice
volunteer             client → bridge    this page would stand by
invite                bridge → client    load Python and start a node
node_up / node_update client → bridge    a replica runs in this tab / changed
node_down             client → bridge    it ended; with the request that it was stuck in
directory             bridge → node      every node that is reachable now (for upkeep)
lost                  bridge → node      that node has just gone: a hint, never a verdict
enter                 bridge → node      the current epoch: leave any lower one
resign                bridge → client    give up the node's vote, unless its log is longer
new_app               bridge → node      run this version of the app (during development)
recall                bridge → node      ask for requests from an epoch that the node has left
recalled              node → bridge      the requests in it that the bridge does not have
kept                  client → bridge    requests that its browser has kept, for a receipt
forward               bridge → host      a request with its source, for (epoch, term) only
forwards              bridge → host      several of them
raft                  node → node        consensus, relayed unchanged
signal                client → client    half of what opens a data channel between two tabs
link_hello            bridge → bridge    open a link; both sides are already authenticated
link_welcome          bridge → bridge    linked: what a newcomer has to know of the server
link_state            bridge → bridges   which nodes and clients are behind that bridge
link_live             bridge → bridge    the live values of its clients
link_describe         bridge → bridge    a piece of a state that the app shall put into words
link_http             bridge → bridge    a piece of HTTP, for or from the host at the other bridge
link_verdicts         bridge → bridge    which results it has checked
decision              bridge → bridge    which history a presenter keeps
routed                bridge → bridge    a frame for a node or bridge further on
====================  =================  ====================================================
"""

from __future__ import annotations

from typing import Annotated, Any, Final, Literal

import msgspec

from ftweb.epochs import Fork as Fork
from ftweb.epochs import Summary as Summary
from ftweb.epochs import Work as Work
from ftweb.limits import (
    ANSWERS_KEPT,
    CONNECTIONS,
    ID_CHARS,
    LIVE_TOPICS,
    NAMED_CHANNELS,
    SIGNAL_CHARS,
    STANDBYS,
    VOTERS,
)
from ftweb.protocol.stamps import Footprint as Footprint
from ftweb.protocol.stamps import RowChange as RowChange
from ftweb.protocol.stamps import Stamp, TokenNotes
from ftweb.protocol.types import DURATION_MOST as DURATION_MOST
from ftweb.protocol.types import Count as Count
from ftweb.protocol.types import Duration as Duration
from ftweb.protocol.types import Failure as Failure
from ftweb.protocol.types import FinalPosition as FinalPosition
from ftweb.protocol.types import FinalPositions as FinalPositions
from ftweb.protocol.types import Id as Id
from ftweb.protocol.types import OwnProof, Url
from ftweb.protocol.types import Secret as Secret
from ftweb.protocol.types import Source as Source

PROTOCOL_VERSION: Final = 3
"""Raised by every release that changes a frame (:mod:`ftweb.bridge.access.version`)."""


class _Frame(msgspec.Struct, frozen=True, kw_only=True, tag_field="type", omit_defaults=True):
    """Base of all frames: tagged by ``type``, fields left at their default are not sent."""


# --- joining ------------------------------------------------------------------------------
class Challenge(_Frame, frozen=True, tag="challenge"):
    """Sent by a bridge as soon as the socket opens. A relaying tab sends none."""

    nonce: Secret
    """Random, and for this socket only."""
    join: Secret
    """The join token's fingerprint for this nonce. A client sends no token that lacks it."""
    presenter: Secret
    """The same for the presenter token, so that a client can tell which of the two it was given."""


class Hello(_Frame, frozen=True, tag="hello"):
    version: Count
    proof: OwnProof = ""
    """Signs this socket's nonce and address, so it cannot be reused. A relaying tab needs no proof,
    since it knows who owns the channel."""
    token: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""
    """The join token; a presenter needs none."""
    ticket: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""
    """From an earlier ``welcome``. It counts in place of the token until the class ends."""
    client: Literal["page", "python"] = "page"
    epoch: Count = 0
    """The last epoch that the client has heard of, even without its state. Both indexes refer to
    it."""
    state_index: Count = 0
    """What the client already holds; 0 asks for the whole state."""
    message_index: Count = 0
    """Log index of the last ``message`` handled: newer ones are sent again after a reconnect."""


class Limits(msgspec.Struct, frozen=True, kw_only=True):
    """The bounds that a client must keep to (see :mod:`ftweb.limits`)."""

    frame_bytes: Count
    payload_bytes: Count
    json_depth: Count
    json_key_chars: Count
    pending_requests: Count
    ping_seconds: float
    handler_seconds: float


class Door(msgspec.Struct, frozen=True, kw_only=True):
    """What presenters have ordered about who gets in. Times are in milliseconds since 1970."""

    locked: bool
    latest: Count
    """The time of the latest order. The next must be later."""
    began: Count
    """When the present class began; 0 for the first."""
    called: Count
    """When phones were last asked to show their numbers."""
    removed: list[str]
    """The first 12 digits of each removed device's id."""
    devices: list[str]
    """The same for the devices that are here. Presenters only."""


class Choice(msgspec.Struct, frozen=True, kw_only=True):
    """One laptop's results, which a presenter may keep."""

    id: Id
    text: str
    command: str
    """Takes this choice, in a terminal on the bridge's laptop."""
    phrase: Any = None
    """The text as a phrase, for pages to translate."""


class Notice(msgspec.Struct, frozen=True, kw_only=True):
    """Something that presenters must know or decide after devices have met again."""

    id: Id
    kind: str
    """``data``, ``database`` or ``requests``: they were set aside. ``conflict``: laptops have
    different results. ``app``: a laptop has another version of the app. ``address``: phones are
    missing since the address has changed. ``audit``: a host has logged wrong results."""
    text: str
    command: str = ""
    """Opens what was set aside. Such a notice can be dismissed, as can one of an ``address``."""
    choices: list[Choice] = []
    phrase: Any = None
    """As in a choice."""


class Topic(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """Who may send a topic's live values, and who gets them."""

    presenter: bool = False
    to: Literal["everybody", "presenters"] = "everybody"


Topics = Annotated[dict[Id, Topic], msgspec.Meta(max_length=LIVE_TOPICS)]


class Welcome(_Frame, frozen=True, tag="welcome"):
    """Answers a hello, and is sent again whenever the door, the notices or the topics change."""

    version: Count
    client_id: Id
    device_id: Id
    presenter: bool
    bridge: Id
    """The bridge's node id."""
    name: str
    guid: Id
    bundle: str
    """SHA-256 of the app bundle for tabs: ``/ftweb/bundle/<bundle>.zip``."""
    runtime: str
    """Where the runtime's files are, ending in ``/``."""
    join_url: str
    """What a phone opens, token included: given to presenters, else empty."""
    local: bool
    """The socket comes from the bridge's own machine."""
    limits: Limits
    join_code: str = ""
    """A code to type instead of the token in ``join_url``. Presenters only."""
    sealing_key: str = ""
    """The presenters' public key for sealed values, in hex digits. Only bridges know it."""
    time: Count = 0
    """The shared clock, in milliseconds since 1970."""
    ticket: str = ""
    """For this device's next hello. Only bridges give one, and not to presenters."""
    door: Door | None = None
    notices: list[Notice] = []
    """Presenters only. Pages ignore those of a relaying tab."""
    voucher: str = ""
    """For a page to show to a bridge at another address. Only a bridge can read it."""
    names: list[Url] = []
    """Origins with the bridge's ``.local`` name, then its aliases; empty if it publishes none."""
    topics: Topics = {}
    """The app's, as far as the relay knows yet."""
    time_zone: str = ""
    """The laptop's, such as ``Europe/Berlin``. The app's Python has it in any tab."""
    sealed: list[str] = []
    """The types of message that clients seal. Only bridges know them."""


class Error(_Frame, frozen=True, tag="error"):
    code: str
    message: str
    fatal: bool = True
    """The connection is closed after this frame; reconnecting will not help for ``bad_token``
    and ``version_mismatch``."""


class OwnRequests(msgspec.Struct, frozen=True, kw_only=True):
    """Requests of the sender that were acknowledged before it came to this epoch."""

    epoch: Count
    session: Count
    serials: Annotated[list[Count], msgspec.Meta(max_length=ANSWERS_KEPT)]


class MissingRequests(msgspec.Struct, frozen=True, kw_only=True):
    """Those of them that the state with this index lacks. The client has been sent that state."""

    epoch: Count
    index: Count
    serials: list[Count]


class Ping(_Frame, frozen=True, tag="ping"):
    n: Count
    rtt: Duration = 0.0
    """The sender's last measured round trip in milliseconds."""
    requests: OwnRequests | None = None
    """Asks which are missing. A relay that cannot tell yet sends no ``pong``."""


class Pong(_Frame, frozen=True, tag="pong"):
    n: Count
    time: Count = 0
    """To a client: as in ``welcome``."""
    missing: MissingRequests | None = None
    receipt: str = ""
    """Answers ``kept``: the bridge has those requests on its disk."""


class Bye(_Frame, frozen=True, tag="bye"):
    """Nothing more will come: treat this client and its node as gone."""


# --- requests -----------------------------------------------------------------------------
class OpenSession(_Frame, frozen=True, tag="open_session"):
    """Sent once per client and repeated until ``session`` comes. Idempotent."""


class Session(_Frame, frozen=True, tag="session"):
    session: Count
    """The log index that opened it: never the same twice, so an evicted one cannot reopen."""


class Request(_Frame, frozen=True, tag="request"):
    session: Count
    serial: Count
    """From 1, monotonic per client. The same serial always gets the same reply."""
    acknowledged: Count
    """Every reply up to and including this serial has been received: they may be dropped."""
    payload: Any = None
    proof: OwnProof = ""
    """The sender's signature over the server's GUID, session, serial and payload."""


class Reply(_Frame, frozen=True, tag="reply"):
    serial: Count
    payload: Any = None
    error: Failure | None = None
    provisional: bool = False
    """Part of the group was unreachable, so this reply may still change (``outcome``)."""


class Outcome(_Frame, frozen=True, tag="outcome"):
    """The new answer to a request whose provisional reply has changed."""

    index: Count
    """Log index that released it: a client drops one that it has seen."""
    serial: Count
    payload: Any = None
    error: Failure | None = None
    provisional: bool = False
    """As in ``reply``: it may change again."""


class Message(_Frame, frozen=True, tag="message"):
    index: Count
    """Log index that released it; with ``position`` a client drops what it has seen."""
    position: Count
    payload: Any = None


# --- state --------------------------------------------------------------------------------
class State(_Frame, frozen=True, tag="state"):
    epoch: Count
    index: Count
    value: Any = None


class Change(_Frame, frozen=True, tag="change"):
    epoch: Count
    after: Count
    """Applies to the state as of this index; otherwise the client asks for a resync."""
    index: Count
    patch: list[dict[str, Any]]
    """RFC 6902."""


class Resync(_Frame, frozen=True, tag="resync"):
    pass


class BridgeAddress(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A bridge that pages may connect to."""

    node_id: Id
    urls: list[Url]
    """Origins, ``http://ADDRESS:PORT``, best first."""
    clients: Count = 0
    """Connected clients. A page that must move picks the bridge with the fewest."""


class Helper(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A device that offers to help host, where the presenter decides who may."""

    device_id: Id
    number: Count
    """Shown by its page and by the presenter's, so that the right one is let in."""
    trusted: bool = False
    """A presenter has let it in."""


class Survivors(msgspec.Struct, frozen=True, kw_only=True):
    """How many of a bridge's clients on other machines would go on without its laptop."""

    count: Count
    total: Count


class Status(_Frame, frozen=True, tag="status"):
    epoch: Count
    term: Count
    host: Id | None
    """Node id of the tab that hosts; None while there is none (also while a bridge leads)."""
    successors: list[Id]
    quorum: bool
    participants: Count
    """Devices online, at all bridges together."""
    presenters: Count = 0
    """How many of them have a presenter's page open."""
    bridges: list[BridgeAddress] = []
    """The reachable bridges, including the sender; at most 16."""
    provisional: bool = False
    """This epoch began while others could not be heard: replies may still change."""
    helpers: list[Helper] | None = None
    """Only presenters' pages and trusted devices may run a node; None: all may."""
    standbys: Count = 0
    """Tabs that could take over: they run a node, and do not host."""
    awake: Count = 0
    """How many of them could do so now: their page is in view, or on a bridge's laptop."""
    covered: bool = False
    """The class would go on if this bridge's laptop were lost now."""
    survivors: Survivors | None = None
    """Set if only some of its pages would. It has no meaning without ``covered``."""
    storage_failed: bool = False
    """This bridge's replica has stopped, since it could not be saved."""
    overruled: list[Count] = []
    """Epochs of tabs that this bridge will not join. They have to follow it."""
    misses_nobody: bool = False
    """It is provisional only because of phones from before a restart, whose class has ended."""


class Continue(_Frame, frozen=True, tag="continue"):
    """A presenter does not want to wait for missing voters: begin a provisional epoch."""


class Answer(_Frame, frozen=True, tag="answer"):
    """A presenter takes one of a notice's choices, or dismisses the notice."""

    notice: Id
    choice: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""


# --- live values --------------------------------------------------------------------------
IdOrEmpty = Annotated[str, msgspec.Meta(max_length=ID_CHARS)]


class LiveValue(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """A list of these fields. An empty group is everybody, and null withdraws the value."""

    topic: Id
    group: IdOrEmpty
    value: Any
    device: IdOrEmpty = ""
    """Filled in by the relay, whatever the sender says."""


class LiveRefusal(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The relay has dropped the client's value, unless the error is ``unknown_topic``. Without an
    error, its device has left the group."""

    topic: Id
    group: IdOrEmpty
    error: Failure | None = None


class Live(_Frame, frozen=True, tag="live"):
    """Live values that have changed. A relay sends it only to clients that have sent one."""

    values: list[LiveValue] = []
    ask: Count = 0
    """To be returned as ``seen``: the sender waits while too much is unconfirmed."""
    seen: Count = 0
    watch: Annotated[list[Id], msgspec.Meta(max_length=2 * LIVE_TOPICS)] | None = None
    """From a client: all topics that it wants."""
    rate: Count = 0
    """From a relay: how many of these frames the client may send in a second."""
    refused: LiveRefusal | None = None


# --- nodes --------------------------------------------------------------------------------
class Volunteer(_Frame, frozen=True, tag="volunteer"):
    """This page would stand by. Sent to each bridge, and again when the page is hidden or shown."""

    visible: bool
    invited: bool = False
    """It was invited over an earlier socket, and keeps its place."""
    cached: bool = False
    """It has loaded Python before."""


class Invite(_Frame, frozen=True, tag="invite"):
    """Load Python and start a node. Holds until the page is closed."""


class Leads(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A node's claim to be the leader."""

    epoch: Count
    term: Count
    history: Summary | None = None
    """Used to decide which epoch survives (:mod:`ftweb.epochs`)."""


Reached = Annotated[list[Id], msgspec.Meta(max_length=VOTERS)]
Channels = Annotated[list[Id], msgspec.Meta(max_length=NAMED_CHANNELS)]


class NodeUp(_Frame, frozen=True, tag="node_up"):
    node_id: Id
    visible: bool
    epoch: Count = 0
    """The node's epoch; 0 if it has none yet."""
    leads: Leads | None = None
    """Lets a bridge that is not a member yet find the leader and send it the directory."""
    left: FinalPositions = []
    """The epochs that it has left, oldest first."""
    reaches: Reached = []
    """The other members to which it has an open data channel."""
    channels: Channels | None = None
    """All clients to which it has one. Only members tell that, and only to a bridge."""
    ways: Channels = []
    """The clients, asleep or not, that have a way back to it."""


class NodeUpdate(_Frame, frozen=True, tag="node_update"):
    node_id: Id
    visible: bool
    epoch: Count = 0
    leads: Leads | None = None
    left: FinalPositions = []
    reaches: Reached = []
    channels: Channels | None = None
    ways: Channels = []


class RequestId(msgspec.Struct, frozen=True, kw_only=True):
    client_id: Id
    session: Count
    serial: Count


class NodeDown(_Frame, frozen=True, tag="node_down"):
    node_id: Id
    reason: Literal["leaving", "stuck", "crashed"]
    request: RequestId | None = None
    """The request that its handler was running, which must not run again."""
    left: FinalPositions = []
    error: Annotated[str, msgspec.Meta(max_length=2000)] = ""
    """Why the app does not start in this tab. Then there never was such a node."""


class NodeInfo(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A reachable node, as its bridge describes it (``ftweb.raft.PeerInfo`` on the wire)."""

    node_id: Id
    device_id: Id
    kind: Literal["tab", "bridge"]
    local: bool
    visible: bool
    since: Duration
    rtt: Duration
    bridge: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""
    """Bridges only: the bridge's id, which persists across restarts."""
    client: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""
    """Tabs only: the client that runs the node. No other client may move it to another socket."""
    sockets: Count = 0
    """How often its client has reconnected. Each time, frames in flight may have been lost."""
    replaying: bool = False
    """The bridge is still replaying requests from an epoch that it gave up."""
    leaving: bool = False
    """Its device was removed, or its bridge stops: others take its place before it goes."""
    presenter: bool = False
    """Its page is a presenter's. Only bridges say so, since tabs cannot check it."""
    isolated: bool = False
    """As a member it had no data channel to a device other than its bridge's."""
    native: bool = False
    """It runs in the Python of its bridge's machine, not in a browser. Its ``kind`` is a tab's."""
    durable: bool = False
    """Bridges only: it saves its replica, its app waits, and its history has three bridges."""
    wants_lead: bool = False
    """Bridges only: it is about to replace the data, so no host is to lead meanwhile."""


class Directory(_Frame, frozen=True, tag="directory"):
    nodes: list[NodeInfo]
    epoch: Count = 0
    """The sender's epoch. The listed bridges count as present only in that epoch."""
    left: list[FinalPosition] = []
    """Reports from voters that were unaccounted for when the epoch began."""
    clock: Count = 0
    """The laptop's time in milliseconds since 1970, for a while after its bridge has started. A
    host whose shared clock is far ahead of it puts that back."""
    settled: Count = 0
    """Whoever went missing when this epoch was left, or an earlier one, is awaited no more."""


class Lost(_Frame, frozen=True, tag="lost"):
    node_id: Id


class Enter(_Frame, frozen=True, tag="enter"):
    """Announces the bridge's current epoch. A node in a lower epoch leaves it for good and reports
    that (``left``). The leader contacts the node later, if it needs it."""

    epoch: Count
    give_up: dict[Id, Failure] = {}
    """Runs of jobs, ``on_join`` and ``on_leave`` that have cost a host. Whoever hosts next logs
    this error in their place. The frame is sent again when one is added."""
    restricted: bool = False
    """A presenter has restricted hosting, so this tab's relay must do so too. The frame is sent
    again when that changes."""


class Resign(_Frame, frozen=True, tag="resign"):
    """Asks a voter to leave its epoch for good, unless its log goes beyond the bridge's. It answers
    with ``node_down``, and comes up again as a new node."""

    epoch: Count
    term: Count
    index: Count
    """The last entry of the bridge's log; the largest numbers if any log will do."""


class NewApp(_Frame, frozen=True, tag="new_app"):
    """Tells a node to run a new version of the app, during development."""

    bundle: Id
    """SHA-256 of the app bundle; the node loads it from the address that its page came from."""


class Recall(_Frame, frozen=True, tag="recall"):
    """Asks a node that left an epoch later than the bridge for the requests that the bridge
    lacks."""

    epoch: Count
    term: Count
    index: Count
    """The bridge's last entry of that epoch. 0 means that the epoch is not one of its ancestors, so
    the whole branch is missing."""
    entries: bool = False
    """Asks instead for the log entries after ``index``, of all epochs, to check their results."""


class Recalled(_Frame, frozen=True, tag="recalled"):
    """One piece of the answer to ``recall``. A node also sends it unasked as it ends (``left``)."""

    epoch: Count
    items: list[Any]
    """Requests of later entries, in the log's order
    (:class:`ftweb.app.machine.lineage.Replayable`)."""
    last: bool
    """This is the final piece."""
    whole: bool = False
    """The answer is complete. It may not be if the node joined from a snapshot."""
    left: FinalPosition | None = None
    """The node's final position. Only in the first piece that it sends unasked."""
    entries: bool = False
    """The items are log entries."""


class Kept(_Frame, frozen=True, tag="kept"):
    """Requests that a browser has kept since its node logged them without a bridge. Sent only to a
    bridge, and repeated until a ``pong`` has the receipt. With a ``key``, the items are encrypted
    for the bridge."""

    receipt: Id
    left: FinalPosition
    """Where that log ended then."""
    items: list[Any]
    """As in ``recalled``."""
    key: str = ""
    """If the items are encrypted: the public key of the page that has done it."""


class EarlierReply(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """What a client was told in an epoch that was given up."""

    payload: Any = None
    error: Failure | None = None
    at: Count = 0
    """When the request was first accepted, in milliseconds since 1970; 0 if that is unknown."""
    stamp: Stamp | None = None
    """What it did to the app's databases and folders there."""
    writes: str = ""
    """The bytes that it wrote, as in the log; or one piece of them, if they are long."""


class Presence(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """How the devices at a relay differ from those that the log has as present."""

    arrived: list[Source] = []
    gone: list[Id] = []
    """Devices that have been away for longer than the app allows."""


class ArchiveFile(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A bridge has saved a value that the app has archived."""

    key: Id
    digest: Id
    """The SHA-256 of the value, as canonical JSON."""
    manifest: dict[str, Any]
    index: Count
    """The last entry that the bridge had applied."""


class Forward(_Frame, frozen=True, tag="forward"):
    """A request on its way to the host. With ``serial`` 0 it opens a session, or is a relay's own
    report: of ``presence``, of what it has ``saved``, or of the ``tokens`` that it has seen."""

    epoch: Count
    term: Count
    """The bridge's view; a host of another term drops the frame, and the client repeats it."""
    source: Source
    session: Count = 0
    serial: Count = 0
    acknowledged: Count = 0
    payload: Any = None
    proof: OwnProof = ""
    refuse: Failure | None = None
    """Do not run the handler: commit this error as the reply (see ``handler_timeout``)."""
    replay: EarlierReply | None = None
    """Set for a request replayed from another epoch: the answer that it got there."""
    after: RequestId | None = None
    """The replayed request before this one, which the host must run first."""
    presence: Presence | None = None
    saved: ArchiveFile | None = None
    tokens: TokenNotes | None = None


class Forwards(_Frame, frozen=True, tag="forwards"):
    """A batch of ``forward`` frames that reached a bridge together."""

    requests: list[Forward]


class Raft(_Frame, frozen=True, tag="raft"):
    epoch: Count
    sender: Id
    to: Id
    kind: Annotated[str, msgspec.Meta(max_length=32)]
    """Which of ``ftweb.raft.messages``, in snake case."""
    body: msgspec.Raw
    """The message; only its addressee decodes it."""


class Signal(_Frame, frozen=True, tag="signal"):
    """One half of opening a data channel between two tabs, passed on by the relay.

    The relay vouches for who sent it, and adds the addresses from which it sees the sender to the
    candidates in the description: browsers hide them behind names that only multicast resolves.
    """

    to: Id
    """A node id in an offer; the offerer's client id in an answer."""
    link: Id
    """Identifies the attempt; chosen by the offerer."""
    kind: Literal["offer", "answer", "refuse"]
    sdp: Annotated[str, msgspec.Meta(max_length=SIGNAL_CHARS)] = ""
    """The session description with all its candidates."""
    proof: OwnProof = ""
    """A presenter's signature on the description's fingerprints, if a tab relays."""
    source: Source | None = None
    """Who sent it. Filled in by the relay, whatever the sender says."""
    node_id: Id | None = None
    """The node in the sender's tab; filled in by the relay."""


# --- links between bridges ----------------------------------------------------------------
class LinkHello(_Frame, frozen=True, tag="link_hello"):
    """The first frame on ``/ftweb/link``, sent by the bridge that dialled."""

    version: Count
    bridge: Id
    """The bridge's own id: random, kept in its data directory, the same after a restart."""
    start: Count
    """When its process began, in milliseconds since 1970: a later start replaces an earlier one."""
    guid: str
    """The server that it belongs to; empty for a newcomer that knows the presenter token only."""


class LinkWelcome(_Frame, frozen=True, tag="link_welcome"):
    """The link is up. Both sides send their ``link_state`` next."""

    bridge: Id
    start: Count
    """Both as in ``link_hello``."""
    guid: Id
    name: str
    join_token: str
    bundle: str
    """SHA-256 of the app bundle, to be fetched over HTTP from the same address."""
    presenter_page: str
    """Where the presenter's page is: ``/presenter.html`` or ``/``."""
    on_quorum_loss: Literal["wait", "continue"] = "wait"
    serves_http: bool = False
    """The app answers HTTP, not only messages."""
    helpers: list[Helper] | None = None
    """As in ``status``."""
    epoch: Count = 0
    standbys: Count = STANDBYS
    """How many devices the app wants to stand by."""
    ack: Literal["quorum", "leader"] = "quorum"
    """Whether the app allows early replies."""
    audits: bool = False
    """The app wants its results checked."""
    sealed: list[str] = []
    """As in ``welcome``."""
    door: list[Any] = []
    """The signed orders that make up the door (:mod:`ftweb.app.machine.door`)."""


class Neighbour(msgspec.Struct, frozen=True, kw_only=True):
    """A bridge that is linked directly."""

    bridge: Id
    rtt: Duration


class Comparison(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A bridge's part in finding words for notices."""

    subjects: list[Id] = []
    """The states that it wants described: its own, under its id, and those that it set aside."""
    describes: bool = False
    """It has the app's own files, and takes ``link_describe``."""
    descriptions: dict[Id, str | None] = {}
    """What only each subject of any bridge has, in the app's words; null if the app has none."""
    advice: str = ""
    """The app's sentence on how to get back what was set aside."""
    phrases: dict[Id, Any] = {}
    """The descriptions as phrases."""
    advice_phrase: Any = None


class LinkState(_Frame, frozen=True, tag="link_state"):
    """A bridge's report to all other bridges. The latest one replaces earlier ones."""

    bridge: Id
    start: Count
    seq: Count
    """Increases with each report since ``start``."""
    node_id: Id
    """The bridge's current node."""
    epoch: Count
    now: Duration
    """The sender's clock, to which each node's ``since`` refers."""
    neighbours: list[Neighbour]
    nodes: list[NodeInfo]
    """Its own node first, then the best of those behind its sockets."""
    urls: list[Url]
    """Origins at which pages reach it, best first."""
    clients: Count = 0
    places: Count = CONNECTIONS
    """How many clients it has room for."""
    devices: list[Annotated[str, msgspec.Meta(max_length=16)]] = []
    """Prefixes of its devices' ids, so that each device is counted once. At most 1,000."""
    presenters: Count = 0
    """How many of them have a presenter's page open."""
    history: Summary | None = None
    """Used to decide which epoch survives (:mod:`ftweb.epochs`)."""
    left: list[FinalPosition] = []
    """As in ``directory``."""
    laptop: str = ""
    """Its machine's name."""
    app: str = ""
    """The SHA-256 of its bundle, if it has the app's own files."""
    notices: list[Notice] = []
    comparison: Comparison = msgspec.field(default_factory=Comparison)
    audits: bool = False
    """It checks results, and takes ``link_verdicts``."""
    hosting: Any = None
    """The latest signed order about hosting that it knows (:mod:`ftweb.app.machine.door`)."""


class LinkLive(_Frame, frozen=True, tag="link_live"):
    """As ``live``, inside ``routed``. ``n`` numbers the frames, except those with ``seen``."""

    bridge: Id
    """The sender."""
    n: Count = 0
    fresh: bool = False
    """Its earlier values are withdrawn."""
    values: list[LiveValue] = []
    ask: Count = 0
    seen: Count = 0


class LinkDescribe(_Frame, frozen=True, tag="link_describe"):
    """A piece of a subject's state, inside ``routed``. The state is JSON, compressed with zlib."""

    subject: Id
    version: Count
    """The app's version that has saved it."""
    size: Count
    """Of all pieces together."""
    offset: Count
    data: bytes


class LinkHttp(_Frame, frozen=True, tag="link_http"):
    """A piece of a tunnel for HTTP, inside ``routed`` (:mod:`ftweb.bridge.http.tunnel`)."""

    bridge: Id
    """The sender."""
    tunnel: Id
    node: Id
    """The tab to which the tunnel leads."""
    n: Count = 0
    """Numbers the sender's pieces from 1. With 0 the frame has none."""
    data: bytes = b""
    more: bool = False
    """The message goes on in the next piece."""
    seen: Count = 0
    """The number of the last piece that the sender has received."""
    closed: bool = False


class LinkVerdicts(_Frame, frozen=True, tag="link_verdicts"):
    """Asks for verdicts, or gives them, inside ``routed`` (:mod:`ftweb.audit.ledger`)."""

    bridge: Id
    """The sender."""
    asks: list[str] = []
    """The keys of parts that it could not check."""
    records: dict[str, Any] = {}
    """By key: a part's digest, and its verdict."""


class Decision(_Frame, frozen=True, tag="decision"):
    """A presenter keeps the history with the epoch ``keep``. The receiver sets its own aside if
    that has the epoch ``drop``. This replaces any earlier decision."""

    keep: Count
    drop: Count


class Routed(_Frame, frozen=True, tag="routed"):
    to: Id
    """A node, or a bridge by its own id."""
    hops: Count
    """Links crossed so far."""
    frame: msgspec.Raw
    """The frame itself; only the last bridge decodes it."""


type Frame = (
    Challenge | Hello | Welcome | Error | Ping | Pong | Bye
    | OpenSession | Session | Request | Reply | Outcome | Message
    | State | Change | Resync | Live | Status | Continue | Answer | Volunteer | Invite
    | NodeUp | NodeUpdate | NodeDown | Directory | Lost | Enter | Resign | NewApp
    | Recall | Recalled | Kept | Forward | Forwards | Raft | Signal
    | LinkHello | LinkWelcome | LinkState | LinkLive | LinkDescribe | LinkHttp | LinkVerdicts
    | Decision | Routed
)  # fmt: skip
