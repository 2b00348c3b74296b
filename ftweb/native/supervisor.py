"""Speaks for a native host's node at the bridge's relay, and finds out when it hangs.

This is the part that ``static/src/tab/node.ts`` plays in a tab. It is far smaller, since this node
belongs to one bridge and ends with it. It does no I/O, so the simulator runs it too.

- Every frame of the node passes through here, after the position of its log. So when the process
  dies, the bridge can say exactly what its node had accepted.
- A handler has the time that it has in a tab. Time counts only while the bridge itself runs, since
  a machine that sleeps or is overloaded delays both.
- While views block the node, its last heartbeats are repeated (:mod:`ftweb.tab.view_clock`).
- The node follows the bridge's epoch. If it is in a later one, it hands in its requests and comes
  up again as a new node.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Any, Final, Literal, Protocol

import msgspec

from ftweb.alarm import Alarm
from ftweb.errors import FrameError
from ftweb.limits import HANDLER_SECONDS
from ftweb.native.activity import Activity
from ftweb.protocol import codec, frames
from ftweb.raft import quorum
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.connection import RelayConnection
from ftweb.relay.news import News
from ftweb.relay.wire import Prepared, Wire
from ftweb.replica.replica import Replica
from ftweb.tab import messages
from ftweb.timing import HEARTBEAT_MS, MEETING_MS, PING_MS

CHECK_SECONDS: Final = 0.1

BOOT_SECONDS: Final = 300.0
"""How long the app's import may take. ``ftweb check`` has allowed it less."""

IDLE_SECONDS: Final = 10.0
"""How long the event loop may stand still outside a handler. Others take over long before."""

MIGRATION_SECONDS: Final = 120.0
"""How long a site waits for its first machine to migrate the data. That may have been lost."""

REPEATED_CHARS: Final = 4096
"""Longer frames carry entries, and an earlier frame serves as well as a heartbeat."""

POSITIONS_KEPT: Final = 8

_FOR_NODE: Final = tuple(
    f'{{"type":"{name}"'
    for name in ("raft", "forward", "forwards", "directory", "lost", "enter", "recall")
)
_FOR_PAGE: Final = ('{"type":"resign"', '{"type":"error"')


class HostProcess(Protocol):
    """The process in which the node runs."""

    def send_frame(self, text: str) -> None: ...
    def post(self, message: messages.Incoming) -> None: ...
    def read_activity(self) -> Activity: ...
    def kill(self, why: str) -> None:
        """End the process. ``why`` completes "The app's process …"."""


class PositionStore(Protocol):
    """Keeps the final positions of nodes over a restart of the bridge."""

    def load_positions(self) -> list[frames.FinalPosition]: ...
    def save_positions(self, positions: Sequence[frames.FinalPosition]) -> None: ...


class Supervisor(Wire):
    """Looks after one process, and is the wire on which the relay writes to it.

    Args:
        replica: the bridge's own.
        make_id: mints a node id.
        has_disk: the app declares a database or a folder, so its data is migrated for each version.
    """

    def __init__(
        self,
        *,
        process: HostProcess,
        relay: BridgeRelay,
        replica: Replica,
        store: PositionStore,
        loop: asyncio.AbstractEventLoop,
        make_id: Callable[[], str],
        has_disk: bool = False,
    ) -> None:
        self._process, self._relay, self._replica = process, relay, replica
        self._store, self._loop, self._make_id = store, loop, make_id
        self._has_disk = has_disk
        self.connection = RelayConnection(
            wire=self,
            client_id=make_id(),
            device_id=relay.info.device_id,
            presenter=True,
            local=True,
            native=True,
            last_heard=loop.time(),
        )
        self.node_id: str | None = None
        self._report: messages.NodeReport | None = None
        self._position: frames.FinalPosition | None = None
        self._claim: dict[str, Any] = {}
        self._heartbeats: dict[str, tuple[frames.Raft, str, float]] = {}
        """By member: the last ``append_entries`` that can be repeated, and when one was sent."""
        self._has_booted = self._is_handing_in = self._is_retiring = self._has_ended = False
        self._versions: dict[str, tuple[str, float]] = {}
        """By first machine: its other bundle, and when that was first heard of."""
        self._activity = Activity(0, 0, None)
        self._checked_at = loop.time()
        self._blocked_for = self._removed_for = 0.0
        self._alarm = Alarm(loop, self._check)
        self._alarm.set(CHECK_SECONDS)
        self._ended = store.load_positions()
        for left in self._ended:
            self._send(frames.NodeDown(node_id=left.node, reason="leaving", left=[left]))

    def end(
        self,
        reason: Literal["leaving", "stuck", "crashed"],
        request: frames.RequestId | None = None,
    ) -> None:
        """Tell the relay that the node is gone. Nothing from it is passed on after this."""
        if not self._has_ended:
            self._has_ended = True
            self._alarm.cancel()
            self._report_node_down(reason, request)

    def retire(self) -> None:
        """Have the other members take the node's lead and its vote, since the bridge will stop."""
        self._is_retiring = True
        self._follow_app()

    def is_awaited(self) -> bool:
        """Return whether another machine could go on without this one, but cannot yet."""
        elsewhere, status = self._relay.reach.elsewhere(), self._replica.status
        if not (self._relay.hosting.quorum and any(info.kind == "tab" for info in elsewhere)):
            return False
        others = {info.node_id for info in elsewhere}
        return self.node_id in status.members or not quorum.holds(status.voters, others)

    # --- from the relay -----------------------------------------------------------------------

    @property
    def backlog(self) -> int:
        return 0  # a process that stops reading is ended anyway

    @property
    def closing(self) -> bool:
        return self._has_ended

    def write(self, prepared: Prepared) -> None:
        if prepared.text.startswith(_FOR_NODE):
            if self.node_id is not None:
                self._process.send_frame(prepared.text)
        elif prepared.text.startswith(_FOR_PAGE):
            self._loop.call_soon(self._obey, codec.decode(prepared.text))

    def close(self, code: int, reason: str = "") -> None:
        self._loop.call_soon(self._kill, f"was refused by the bridge ({reason})")

    def _obey(self, frame: frames.Frame) -> None:
        """Handle a frame that is meant for the node's page."""
        if isinstance(frame, frames.Resign) and (own := self._position) is not None:
            if own.epoch == frame.epoch and (own.term, own.index) <= (frame.term, frame.index):
                self._resign()
        elif isinstance(frame, frames.Error) and frame.code == "epoch_over":
            self._follow_epoch()

    # --- from the process ---------------------------------------------------------------------

    def take_frame(self, text: str) -> None:
        """Pass on a frame that the node has sent."""
        if self.node_id is None:
            return  # it has resigned
        frame = codec.decode(text)
        now = self.connection.last_heard = self._loop.time()
        if type(frame) is frames.Raft and frame.kind == "append_entries":
            # Members that are not asked for an answer would count as silent.
            if len(text) <= REPEATED_CHARS and '"reply":false' not in text:
                self._heartbeats[frame.to] = frame, text, now
            elif frame.to in self._heartbeats:
                self._heartbeats[frame.to] = *self._heartbeats[frame.to][:2], now
        self._send(frame, text)

    def take_message(self, message: messages.Outgoing) -> None:
        """Handle any other message from the node."""
        if self._has_ended:
            return
        if isinstance(message, messages.Up):
            self.node_id, self._has_booted = message.node_id, True
            self._announce(frames.NodeUp)
        elif isinstance(message, messages.Failed):
            self._kill(f"has failed. {message.message.rstrip('.')}")
        elif self.node_id is None:
            return
        elif isinstance(message, messages.Position):
            before, self._position = self._position, message.left
            if before is None or (before.epoch, before.voters) != (
                message.left.epoch,
                message.left.voters,
            ):
                self._store.save_positions([*self._ended, *self._list_positions()])
        elif isinstance(message, messages.NodeReport):
            self._report = message
            if message.role != "leader":
                self._heartbeats.clear()
            if self._describe_claim() != self._claim:
                self._announce(frames.NodeUpdate)
        elif isinstance(message, messages.HandedIn):
            self._report_node_down("leaving")
            self._process.post(messages.Restart(node_id=self._make_id()))

    # --- to the relay -------------------------------------------------------------------------

    def _send(self, frame: frames.Frame, text: str = "") -> None:
        try:
            self._relay.receive(self.connection, frame, text)
        except FrameError as error:
            self.close(0, error.message)

    def _describe_claim(self) -> dict[str, Any]:
        if (report := self._report) is None:
            return {}
        leads = {"epoch": report.epoch, "term": report.term, "history": report.history}
        claim = msgspec.convert(leads, frames.Leads) if report.role == "leader" else None
        return {"epoch": report.epoch, "leads": claim, "left": report.left}

    def _announce(self, kind: type[frames.NodeUp | frames.NodeUpdate]) -> None:
        if self.node_id is not None:
            self._claim = self._describe_claim()
            self._send(kind(node_id=self.node_id, visible=True, **self._claim))

    def _list_positions(self) -> list[frames.FinalPosition]:
        """Return where the node has left its earlier epochs, and where it would leave this one."""
        earlier = [] if self._report is None else self._report.left
        return earlier if self._position is None else [*earlier, self._position]

    def _report_node_down(
        self,
        reason: Literal["leaving", "stuck", "crashed"],
        request: frames.RequestId | None = None,
    ) -> None:
        node_id, left = self.node_id, self._list_positions()
        self.node_id = self._report = self._position = None
        self._is_handing_in = False
        self._heartbeats.clear()
        if node_id is not None:
            self._ended = [*self._ended, *left][-POSITIONS_KEPT:]
            self._store.save_positions(self._ended)
            self._send(frames.NodeDown(node_id=node_id, reason=reason, request=request, left=left))

    def _resign(self) -> None:
        """Give up the node's vote. It keeps its log, and comes up again as a new node."""
        is_member = self._report is not None and self._report.role != "observer"
        if is_member and not self._is_handing_in:
            self._report_node_down("leaving")
            self._process.post(messages.Resigned(node_id=self._make_id()))

    def _kill(self, why: str) -> None:
        if not self._has_ended:
            self.end("crashed")
            self._process.kill(why)

    # --- watching -----------------------------------------------------------------------------

    def _check(self) -> None:
        self._alarm.set(CHECK_SECONDS)
        now = self.connection.last_heard = self._loop.time()
        passed, self._checked_at = min(now - self._checked_at, 2 * CHECK_SECONDS), now
        before, activity = self._activity, self._process.read_activity()
        self._activity = activity
        self._blocked_for = self._blocked_for + passed if activity.steps == before.steps else 0.0
        if self._blocked_for > (limit := self._find_time_limit()):
            self.end("stuck", _identify_request(activity))
            self._process.kill(f"has not answered for {limit:g} s")
            return
        is_in_view = (
            isinstance(activity.handler, messages.HandlerBegan) and activity.handler.view_ms
        )
        if is_in_view or activity.views != before.views:
            self._repeat_heartbeats(now)
        self._follow_epoch()
        self._follow_app()
        self._removed_for = self._removed_for + passed if self._has_missed_removal() else 0.0
        if self._removed_for > MEETING_MS / 1000:
            self._resign()

    def _find_time_limit(self) -> float:
        """Return for how many seconds the process may stand still now."""
        match self._activity.handler:
            case messages.HandlerBegan(view_ms=milliseconds) if milliseconds:
                return milliseconds / 1000
            case None:
                return IDLE_SECONDS if self._has_booted else BOOT_SECONDS
        return HANDLER_SECONDS

    def _repeat_heartbeats(self, now: float) -> None:
        latest = max((at for _, _, at in self._heartbeats.values()), default=now)
        if now - latest >= HEARTBEAT_MS / 1000:
            for frame, text, at in list(self._heartbeats.values()):
                if latest - at <= 2 * PING_MS / 1000:  # even a resting member gets one by then
                    self._send(frame, text)

    def _follow_epoch(self) -> None:
        """Bring the node into the bridge's epoch, and back to a relay that has dropped it."""
        epoch, own = self._replica.epoch, 0 if self._report is None else self._report.epoch
        if self.node_id is None or self._is_handing_in:
            return
        if 0 < epoch < own:
            self._is_handing_in = True
            self._process.post(messages.EpochOver())
        elif 0 < own < epoch:
            self._process.send_frame(codec.encode(frames.Enter(epoch=epoch)))
        elif self.connection.node is None:
            self._announce(frames.NodeUp)

    def _follow_app(self) -> None:
        """Set the node's rank, and whether it may host, by the versions of the app.

        While there is a later version, it ranks like a tab. A site's bridges see to the rest.
        Elsewhere it does not host until the data has been migrated, since each write would make the
        first machine begin that again.
        """
        info, connection, machine = self._relay.info, self.connection, self._replica.machine
        if self._relay.life.is_site:
            self._versions.clear()
            is_latest, awaited = machine.bundle == info.bundle, list[str]()
        else:
            is_latest, awaited = self._review_versions()
        prepared = machine.disk.prepared_for
        stands_down = self._is_retiring or any(prepared and one not in prepared for one in awaited)
        if (is_latest, stands_down) != (connection.native, connection.leaving):
            connection.native, connection.leaving = is_latest, stands_down
            self._relay.announce(News.NODES | News.STATUS | News.URGENT)

    def _review_versions(self) -> tuple[bool, list[str]]:
        """Return whether no linked machine has a later version, and whose migrations to await."""
        info, now = self._relay.info, self._loop.time()
        if info.has_app:
            return True, [info.bundle] * self._has_disk
        is_latest = True
        for other in self._relay.links.routes.partners:
            if other.app in ("", info.whole_bundle):
                self._versions.pop(other.bridge, None)  # as when its migration has failed
                continue
            is_latest = False
            if self._versions.get(other.bridge, ("", 0.0))[0] != other.app:
                self._versions[other.bridge] = other.app, now
        # That machine is silent while it migrates.
        return is_latest, [
            one for one, at in self._versions.values() if now - at < MIGRATION_SECONDS
        ]

    def _has_missed_removal(self) -> bool:
        """Return whether the node takes itself for a member. It would campaign for ever."""
        report, hosting = self._report, self._relay.hosting
        return (
            report is not None
            and report.role != "observer"
            and not report.quorum
            and (report.epoch, True) == (hosting.epoch, hosting.quorum)
            and hosting.host is not None
            and self.node_id not in self._replica.status.members
        )


def _identify_request(activity: Activity) -> frames.RequestId | None:
    if not isinstance(handler := activity.handler, messages.HandlerBegan):
        return None
    return frames.RequestId(
        client_id=handler.client_id, session=handler.session, serial=handler.serial
    )
