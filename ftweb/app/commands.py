"""Defines the *commands*: what the app layer stores in log entries.

====================  ======================================================================
kind                  when
====================  ======================================================================
``genesis``           first in every history: which app this is, and its initial state
``open``              a client asks for a session; the entry's index becomes its number
``request``           a request was handled, or is answered with an error
``runs``              jobs have run, or devices have come or gone
``piece``             a part of the request, run or replacement that comes next
``replace``           a site's bridge has migrated or edited the data
``setup``             the host's app has other timers, or another ``leave_after``, than the log
``bridges``           a bridge joins the history, or a missing one returns or is overdue
``archived``          a bridge has saved a value that the app has archived
``tokens``            a bridge has seen new ``Authorization`` tokens in an app with a disk
``clock``             a restarted bridge has shown that the shared clock is far ahead
====================  ======================================================================

A command is a JSON object on the wire and on disk, and one of these structs in between. ``at`` is
the leader's wall clock in milliseconds since 1970; replicas use it through
:class:`ftweb.app.machine.sessions.Sessions`, which tolerates clocks that jump. Unknown fields are
refused, since all replicas of a group run the same version.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated, Any, Final, Literal, get_args

import msgspec

from ftweb.app.state import patch, payload
from ftweb.errors import FrameError, LimitError
from ftweb.limits import COMMAND_BYTES, ID_CHARS, JSON_DEPTH, MOVES, PIECE_CHARS, TIMERS
from ftweb.protocol.frames import ArchiveFile, Count, Failure, FinalPosition, Id, Topics
from ftweb.protocol.stamps import Stamp, TokenNotes
from ftweb.protocol.types import OwnProof
from ftweb.raft.types import Json

BriefId = Annotated[str, msgspec.Meta(max_length=ID_CHARS)]
Positive = Annotated[int, msgspec.Meta(ge=1, le=payload.SAFE_INTEGER)]

Regrouping = tuple[Id, Id, bool]
"""A group's name, a device, and whether it joins or leaves."""

RUN_PREFIXES: Final = ("job-", "join-", "leave-")
"""Where a run stands in for a client, its id begins with one of these. No client's does."""

IN_PIECES: Final = "*"
"""Stands for writes, or a shared change, that are in the entries just before."""

_SHARED_CHARS: Final = 4 * 1024
"""A longer shared change goes in pieces, since its entry needs the room for the locked one."""


class _Command(
    msgspec.Struct,
    frozen=True,
    kw_only=True,
    tag_field="kind",
    omit_defaults=True,
    forbid_unknown_fields=True,
):
    at: Count


class Genesis(_Command, frozen=True, kw_only=True, tag="genesis"):
    guid: Id
    name: Id
    bundle: Id
    state: Any
    bridges: list[Id] = []
    """The bridge that begins the history."""
    version: Positive = 1
    """The app's own number for the shape of its state."""
    locked: str = ""
    """On the wire and in a partial replica, the state's private part."""


class Open(_Command, frozen=True, kw_only=True, tag="open"):
    client_id: Id


class Outgoing(msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A message that a handler has sent. ``to`` is None if it is for everybody."""

    to: list[Id] | None
    payload: Any


class Job(
    msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True
):
    """A scheduled call of one of the app's functions."""

    id: Id
    name: Id
    """The name of the function."""
    due: Count
    arguments: dict[str, Any] = {}
    every: Count = 0
    """The period of a timer, in milliseconds."""


class Request(_Command, frozen=True, kw_only=True, tag="request"):
    """A client's request, together with its result: the change, messages, jobs and reply."""

    client_id: Id
    session: Count
    serial: Count
    acknowledged: Count
    request: Any = None
    """The request's payload, kept for verification and replay."""
    change: list[dict[str, Any]] = []
    outbox: list[Outgoing] = []
    scheduled: list[Job] = []
    cancelled: list[Id] = []
    regrouped: list[Regrouping] = []
    writes: str = ""
    """What it did to databases and files (:mod:`ftweb.app.disk.image`)."""
    stamp: Stamp | None = None
    reply: Any = None
    error: Failure | None = None
    seed: Count | None = None
    """The seed of ``server.random``, if the handler used it."""
    proof: OwnProof = ""
    """The sender's proof; empty for HTTP (:mod:`ftweb.app.host.provenance`)."""
    adopt: bool = False
    """Another epoch issued the session number, and this one adopts it."""
    replay: bool = False
    """It was handled before, in an epoch that has been given up."""
    accepted: Count = 0
    """When it was first handled, in milliseconds since 1970; 0 if that is unknown."""
    outcome: bool = False
    """That epoch gave the client a different answer, so send it the new one."""
    early: bool = False
    """Its reply need not wait for the commit (:mod:`ftweb.relay.early`)."""
    private: bool = False
    """It concerns a private place (:mod:`ftweb.app.state.private`)."""
    shared: str = ""
    """What a partial replica does instead (:mod:`ftweb.app.machine.vault`)."""
    hides: bool = False
    """Something has become private, so no newcomer may get the entries before this one."""
    locked: str = ""
    """On the wire and in a partial replica, its change (:mod:`ftweb.replica.locking`)."""
    archives: bool = False
    """Its private change archives a value."""
    opened: Any = None
    """The message of a sealed request. A whole replica adds it on arrival, and never sends it."""


class Run(
    msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True
):
    """A call that no client asked for (of a job, ``on_join`` or ``on_leave``), with its result. See
    :mod:`ftweb.app.machine.agenda`."""

    kind: Literal["job", "join", "leave"]
    key: Id
    """The id of the job, or of the device."""
    client_id: BriefId = ""
    presenter: bool = False
    """The page with which a device joins, like ``client_id``."""
    change: list[dict[str, Any]] = []
    outbox: list[Outgoing] = []
    scheduled: list[Job] = []
    cancelled: list[Id] = []
    regrouped: list[Regrouping] = []
    writes: str = ""
    stamp: Stamp | None = None
    error: Failure | None = None
    seed: Count | None = None
    private: bool = False
    shared: str = ""
    hides: bool = False
    locked: str = ""

    @property
    def id(self) -> str:
        """The run's name for the watchdog, and for a host that gives the run up."""
        return f"{self.kind}-{self.key}"[:ID_CHARS]


class Runs(_Command, frozen=True, kw_only=True, tag="runs"):
    runs: list[Run]


class Piece(_Command, frozen=True, kw_only=True, tag="piece"):
    """A part of writes that are too long for one log entry.

    It has no effect by itself, so no harm is done if the host is lost between two pieces.
    """

    offset: Count
    text: str
    replaces: bool = False
    """It belongs to a :class:`Replace` or a shared change, which may be longer than any writes."""


class Replace(_Command, frozen=True, kw_only=True, tag="replace"):
    """Replaces the app's data with the pieces before it (:mod:`ftweb.app.machine.replacement`)."""

    bundle: Id
    """The hash of the app's bundle that the data is for from now on."""
    stamp: Stamp | None = None
    """A person has edited the data. A migration has no stamp."""
    ends_logins: bool = False


class Setup(_Command, frozen=True, kw_only=True, tag="setup"):
    timers: Annotated[dict[Id, Positive], msgspec.Meta(max_length=TIMERS)] = {}
    """The period of each function under ``every``, in milliseconds."""
    leave_after: Count = 0
    """In milliseconds; 0 for an app without presence."""
    topics: Topics = {}
    """The topics that the app has declared with ``server.live``."""


class Bridges(_Command, frozen=True, kw_only=True, tag="bridges"):
    joined: list[Id] = []
    """Bridges that join this history and may now become members."""
    heard: list[Id] = []
    """Bridges that were missing when the epoch began, and have finished replaying."""
    left: list[FinalPosition] = []
    """Voters that have left an earlier epoch for good."""
    settled: Count = 0
    """An epoch's number. Nobody who went missing when that epoch or an earlier one was left is
    awaited any more."""


class SetClock(_Command, frozen=True, kw_only=True, tag="clock"):
    """Puts the shared clock back to ``at``."""


class Archived(_Command, frozen=True, kw_only=True, tag="archived"):
    saved: ArchiveFile
    private: bool = False
    shared: str = ""
    hides: bool = False
    locked: str = ""


class Tokens(_Command, frozen=True, kw_only=True, tag="tokens"):
    seen: TokenNotes


type Command = (
    Genesis
    | Open
    | Request
    | Runs
    | Piece
    | Replace
    | Setup
    | Bridges
    | SetClock
    | Archived
    | Tokens
)

_KINDS: Final[dict[object, type[Command]]] = {
    cls.__struct_config__.tag: cls for cls in get_args(Command.__value__)
}
_TYPES: Final = frozenset(_KINDS.values())


def genesis(
    *, guid: str, name: str, bundle: str, state: Json, at: float, bridge: str = "", version: int = 1
) -> dict[str, Any]:
    """The first command of a history.

    Args:
        guid: the cluster's id, constant for its lifetime.
        name: the server's name.
        bundle: SHA-256 of the app bundle.
        state: the app's initial state.
        at: wall clock, milliseconds since 1970.
        bridge: the persistent id of the founding bridge.
        version: the app's version.

    Raises:
        LimitError: the initial state is too large for one log entry.
        TypeError, ValueError: it is not JSON.
    """
    plain = payload.plain(state, what="The initial state")
    command = Genesis(
        guid=guid,
        name=name,
        bundle=bundle,
        state=plain,
        at=int(at),
        bridges=[bridge] if bridge else [],
        version=version,
    )
    return to_json(check_size(command))


def parse(data: Command | Json) -> Command:
    """Read the command in a log entry, unless it has been read before.

    Raises:
        FrameError: ``bad_frame``: the data is not a valid command.
    """
    if type(data) in _TYPES:
        return data
    kind = data.get("kind") if isinstance(data, dict) else None
    try:
        # Pick the class here: msgspec analyses a union on every call, which is ten times slower.
        command: Command = msgspec.convert(data, type=_KINDS.get(str(kind), Open))
    except msgspec.ValidationError as error:
        raise FrameError(f"A log entry holds no command: {error}.") from None
    return check(command)


def check(command: Command) -> Command:
    """Check what the types of a command's fields do not.

    Raises:
        FrameError: ``bad_frame``.
    """
    for result in results(command):
        check_change(result.change)
    if type(command) is Request and command.serial < 1:
        raise FrameError("A log entry holds a request without a serial.")
    return command


def results(command: Command) -> Sequence[Request | Run]:
    """Return the parts of a command that may change the state and send messages."""
    if type(command) is Request:
        return (command,)
    return command.runs if type(command) is Runs else ()


def check_change(change: list[dict[str, Any]]) -> None:
    """Check the form of a logged change, or raise ``FrameError``."""
    moves = 0
    for operation in change:
        op = operation.get("op")
        if op == "move" and (
            (moves := moves + 1) > MOVES or type(operation.get("from")) is not str
        ):
            raise FrameError("A log entry holds too many moves, or one from nowhere.")
        if type(op) is not str or op not in patch.LOGGED:
            raise FrameError(
                f"A log entry holds an operation {op!r}; only "
                f"{', '.join(sorted(patch.LOGGED))} are allowed."
            )
        path = operation.get("path")
        if type(path) is not str or path.count("/") > JSON_DEPTH:
            raise FrameError("A log entry holds an operation without a path, or with a long one.")


def check_size[C: Command | Run](command: C) -> C:
    """Refuse a command that does not fit in a log entry.

    Raises:
        LimitError: ``too_large``.
    """
    length = payload.size(command)
    if length > COMMAND_BYTES:
        length -= len(getattr(command, "writes", ""))  # see in_pieces
    if length > COMMAND_BYTES:
        raise LimitError(
            f"The log entry would have {length} bytes; at most {COMMAND_BYTES} fit (request, "
            "change, messages and reply together). Send or change less at once."
        )
    return command


def in_pieces(command: Command) -> Sequence[Command]:
    """Split a host's command into log entries. Long writes go ahead of it, as pieces.

    So does a long shared change. A run that has either is always alone in its command.
    """
    found = results(command)
    if len(found) != 1:
        return (command,)
    if (text := found[0].writes) and payload.size(command) > PIECE_CHARS:
        rest = msgspec.structs.replace(found[0], writes=IN_PIECES)
    elif len(text := found[0].shared) > _SHARED_CHARS:
        rest = msgspec.structs.replace(found[0], shared=IN_PIECES)
    else:
        return (command,)
    last = Runs(at=command.at, runs=[rest]) if isinstance(rest, Run) else rest
    return [*split_text(text, at=command.at, replaces=rest.shared == IN_PIECES), last]


def split_text(text: str, *, at: int, replaces: bool = False) -> list[Piece]:
    """Split encoded writes into the commands that carry them."""
    return [
        Piece(at=at, offset=offset, text=text[offset : offset + PIECE_CHARS], replaces=replaces)
        for offset in range(0, len(text), PIECE_CHARS)
    ]


def to_json(command: Command) -> dict[str, Any]:
    built: dict[str, Any] = msgspec.to_builtins(command)
    return built
