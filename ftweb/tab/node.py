"""Runs a tab's node: the replica with the app's handlers, wired to the net worker's messages.

- It gets a new id here, after randomness was seeded. A reloaded tab gets another one.
- Its replica is in memory. A reloaded tab is a new node and catches up from the others.
- Bridges serve the clients from their own replicas. A tab only takes part in consensus and, as
  host, runs the handlers. If no bridge is left, other tabs join here over data channels, and
  :mod:`ftweb.tab.relay` serves them.
- An app answers HTTP over a separate socket (:mod:`ftweb.flyweb.port`), which this node has while
  it is a member.
- The net worker learns where the log ends before anybody hears of a new entry. Once the page is
  gone nobody can ask, but a bridge may need to know what this node had accepted
  (:mod:`ftweb.rejoin.genesis`).
- The net worker is told before and after each handler runs. If a handler hangs, it can end this
  worker; nothing inside the worker could. A busy host does not name each request, which would take
  a quarter of its time. If one of those hangs, the next host finds it, since a new host names all.
- It follows a later epoch only if a bridge leads it there, or a tab has begun one that has its
  whole log (:mod:`ftweb.rejoin.tab_epochs`). To get to any other epoch it hands in its requests,
  and starts again as a new node.
"""

from __future__ import annotations

import asyncio
import dataclasses
import logging
from collections.abc import Awaitable, Callable, Sequence
from functools import cached_property
from typing import Final

import msgspec

from ftweb.alarm import Alarm
from ftweb.app import Effect, Server
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.machine.vault import PresenterKeys
from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.port import HttpPort, OpenSocket
from ftweb.flyweb.service import Service
from ftweb.flyweb.submitter import Submitter
from ftweb.limits import BRANCH_FORKS, HANDLER_SECONDS, VIEW_SECONDS
from ftweb.protocol import codec, frames
from ftweb.protocol.senders import Unverified
from ftweb.raft import NodeId, Role
from ftweb.rejoin import tab_epochs
from ftweb.rejoin.genesis import build_epoch
from ftweb.rejoin.history import summary_of
from ftweb.rejoin.tab_copy import write_copy
from ftweb.relay.changes import EarlierChanges
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.tab import messages
from ftweb.tab.directory import NOBODY, MergedDirectory
from ftweb.tab.relay import SETTLE_SECONDS, Outbox, TabRelay
from ftweb.tab.storage import TabStorage
from ftweb.tab.view_clock import ViewClock

_log = logging.getLogger(__name__)

_GROUP: Final = messages.HandlersBegan(milliseconds=50)
_ENDED: Final = messages.HandlerEnded()


class TabNode(Listener):
    """A tab's node. It runs in the event loop once :meth:`start` is called.

    Args:
        node_id: 32 random hex digits.
        server: the app.
        clock: time and randomness.
        loop: runs the timers.
        welcome: the bridge's welcome.
        tell: posts a message to the net worker; must not block.
        http_url: the WebSocket through which HTTP is answered.
        open_socket: opens that socket; None turns HTTP off.
        load: loads another version of the app, by the hash of its bundle.
        keys: those of a presenter's tab or a native host, which then has the app's private data.
        senders, make_replica, make_epoch: let the simulator set small limits and observe storage.
    """

    def __init__(
        self,
        *,
        node_id: NodeId,
        server: Server,
        clock: Clock,
        loop: asyncio.AbstractEventLoop,
        welcome: frames.Welcome,
        tell: Callable[[messages.Outgoing], None],
        http_url: str = "",
        open_socket: OpenSocket | None = None,
        load: Callable[[str], Awaitable[Server]] | None = None,
        keys: PresenterKeys | None = None,
        senders: ProofVerifier | None = None,
        make_replica: Callable[..., Replica] = Replica,
        make_epoch: Callable[..., Saved] = build_epoch,
    ) -> None:
        self._loop = loop
        self._tell = tell
        self._senders = senders or Unverified()
        self._welcome = welcome
        self._trusted = server.hosting == "trusted"
        self._is_restricted = False
        """As a bridge has said. The log may lack that order, since a host writes it."""
        self._relay: TabRelay | None = None
        self._settling = Alarm(loop, self._end_settling)
        self._earlier = EarlierChanges(0)
        self._view_clock: ViewClock | None = None
        if not server.atomic_requests:
            self._view_clock = views = ViewClock(clock.monotonic)
            clock = dataclasses.replace(clock, monotonic=views.read, unpaused=clock.monotonic)
        storage = self._storage = TabStorage(tell)
        self._replica = make_replica(
            node_id=node_id, storage=storage, clock=clock, listener=self, server=server, keys=keys
        )
        self._replica.runner.bundle = welcome.bundle
        self._epochs: tab_epochs.TabEpochs | None = None
        if server.on_quorum_loss == "continue":
            self._epochs = tab_epochs.TabEpochs(
                replica=self._replica,
                load_copy=storage.load_last_copy,
                loop=loop,
                device_id=welcome.device_id,
                build=make_epoch,
            )
        self._linked = True
        self._directory = MergedDirectory(self._replica)
        self._position = (0, 0, 0)
        self._task: asyncio.Task[None] | None = None
        self._port: HttpPort | None = None
        self._serving: list[asyncio.Task[None]] = []
        self._submitter = Submitter(self._replica)
        self._server = server
        self._bundle = welcome.bundle
        self._load = load
        self._loading: asyncio.Task[None] | None = None
        self._waiting: list[frames.Frame] = []
        """Requests for the version that is being loaded."""
        self._access: asyncio.Future[messages.Access] | None = None
        """What :meth:`_greet` waits for."""
        if server.web is not None and open_socket is not None:
            self._port = HttpPort(
                service=self._service,
                open_socket=open_socket,
                greet=self._greet,
            )
            self._port.at(http_url)

    @cached_property
    def _service(self) -> Service:
        return Service(self._server, self._submitter)

    def start(self) -> None:
        """Announce the node and start its tasks."""
        self._tell(messages.Up(node_id=self._replica.node_id))
        self._task = self._loop.create_task(self._run())
        if self._port is not None:
            self._serving.append(self._loop.create_task(self._port.run()))
            if not self._server.atomic_requests:
                self._serving.append(self._loop.create_task(self._service.run_timers()))

    async def stop(self) -> None:
        """Cancel the node's tasks and wait for them."""
        tasks = [task for task in (self._task, *self._serving) if task is not None]
        for task in tasks:
            task.cancel()
        if tasks:
            await asyncio.wait(tasks)

    def find_time_limit(self) -> float:
        """Return for how many seconds the running code may block."""
        is_view = self._view_clock is not None and self._view_clock.is_in_view
        return VIEW_SECONDS if is_view else HANDLER_SECONDS

    async def run_function(self, name: str, function: Callable[[], None], due_at: float) -> str:
        """See :meth:`ftweb.flyweb.service.Service.run_function`."""
        return await self._service.run_function(name, function, due_at)

    def send_output(self, line: str) -> None:
        """Pass a line that the app has printed to the terminal, if this tab serves HTTP."""
        if self._port is not None:
            self._service.send_output(line)

    def receive(self, text: str) -> None:
        """Handle a post from the net worker, which has a message as JSON on each line."""
        for line in text.split("\n"):
            self.take(messages.decode(line))

    def take(self, message: messages.Incoming) -> None:
        """Handle a message from the net worker."""
        match message:
            case messages.FrameIn(text=text):
                self._frame(text)
            case messages.Linked(bridge=bridge):
                self._set_linked(bridge)
            case messages.Copy():
                self._tell(
                    messages.Copied(
                        text=write_copy(self._storage.load(), self._replica.locker.keys)
                    )
                )
            case messages.WakeNode():
                self._replica.wake()
            case messages.Sought() if self._epochs is not None:
                self._epochs.on_sought()
            case messages.Follow(epoch=epoch, branch=branch) if self._epochs is not None:
                self._epochs.follow(epoch, branch.forks)
            case messages.ClockOffset(ahead=ahead):
                self._replica.runner.clock_measured(ahead)
            case messages.WireOpen() as opened:
                self._relay_for_guests().on_channel_opened(opened)
            case messages.WireIn(link=link, text=text):
                if self._relay is not None:
                    self._relay.on_channel_frame(link, text)
            case messages.WireClosed(link=link, lost=lost):
                self._wire_closed(link, lost=lost)
            case messages.BridgesFound(bridges=bridges):
                if self._relay is not None:
                    self._relay.found_bridges(bridges)
            case messages.EpochOver():
                for piece in self._replica.end(with_log=not self._linked):
                    self.send(piece)
                self._tell(messages.HandedIn())
            case messages.Restart(node_id=node_id):
                self._close_relay()
                self._tell(messages.Up(node_id=node_id))
                self._position = (0, 0, 0)
                self._replica.restart(NodeId(node_id))
            case messages.Resigned(node_id=node_id):
                self._tell(messages.Up(node_id=node_id))
                self._position = (0, 0, 0)
                self._replica.rename(NodeId(node_id))
            case messages.BridgeOpened(http_url=url):
                if self._port is not None:
                    self._port.at(url)
            case messages.Access():
                if self._access is not None and not self._access.done():
                    self._access.set_result(message)

    def _set_linked(self, bridge: bool) -> None:
        self._linked = bridge
        if self._epochs is not None:
            self._epochs.set_linked(bridge)
        if bridge:
            self._storage.stop_persisting()
            return
        self._storage.start_persisting(self._replica.epoch, self._replica.node.entries_after(0))
        self._directory.of_bridge(NOBODY)
        self.take(messages.BridgesFound(bridges=[]))
        self._replica.wake()

    async def _greet(self, nonce: str) -> wire.HttpHello:
        self._access = self._loop.create_future()
        self._tell(messages.Challenged(nonce=nonce))
        access = await self._access
        return wire.HttpHello(node_id=self._replica.node_id, proof=access.proof, token=access.token)

    def _frame(self, text: str) -> None:
        try:
            frame = codec.decode(text)
        except FrameError as error:
            _log.warning("Dropped a frame: %s", error)
        else:
            self.hear(frame)

    def hear(self, frame: frames.Frame) -> None:
        """Handle a frame of the wire protocol."""
        if type(frame) is frames.Raft:  # isinstance is slow when it returns False
            self._consensus(frame)
        elif type(frame) is frames.Directory:
            self._directory.of_bridge(frame)
        elif type(frame) is frames.NewApp:
            self._renew(frame.bundle)
        elif self._loading is not None and isinstance(frame, frames.Forward | frames.Forwards):
            self._waiting.append(frame)
        else:
            if type(frame) is frames.Enter and self._linked:
                self._is_restricted = frame.restricted
            self._replica.receive(frame)

    def _consensus(self, frame: frames.Raft) -> None:
        if frame.to != self._replica.node_id:
            return  # it was for an earlier node of this worker, and could lead to that one's epoch
        if frame.kind == tab_epochs.STRANDED:
            if self._epochs is not None:
                self._epochs.receive_report(frame)
        elif self._linked or not 0 < self._replica.epoch < frame.epoch:
            self._replica.receive(frame)

    # --- while the app is being written --------------------------------------------------------

    def _renew(self, bundle: str) -> None:
        """Run this version of the app, unless another one comes before it is loaded.

        New requests wait for it: authors want to see what they have just saved.
        """
        if self._loading is not None:
            self._loading.cancel()
        if self._load is not None:
            self._loading = self._loop.create_task(self._reload_app(bundle, self._load))

    async def _reload_app(self, bundle: str, load: Callable[[str], Awaitable[Server]]) -> None:
        try:
            if bundle != self._bundle:
                self._bundle = ""  # until loading has succeeded
                server = await load(bundle)
                if self._port is not None and server.web is not None:
                    await self._service.reload_app(server)
                self._replica.runner.reload_app(server)
                self._replica.runner.bundle = ""  # an author may go back to an earlier version
                self._server, self._bundle = server, bundle
        except Exception as error:  # the waiting requests must be answered in any case
            _log.error("The new app does not run in this tab, so the old one stays: %s", error)
        self._server.shows_errors = True
        self._loading = None
        waiting, self._waiting = self._waiting, []
        for request in waiting:
            self._replica.receive(request)

    # --- with no bridge left -------------------------------------------------------------------

    def _relay_for_guests(self) -> TabRelay:
        """Return this tab's relay, creating it for the first client."""
        if self._relay is None:
            self._relay = TabRelay(
                replica=self._replica,
                directory=self._directory,
                loop=self._loop,
                welcome=self._welcome,
                outbox=Outbox(self._loop, self._tell),
                senders=self._senders,
                trusted=self._trusted or self._is_restricted,
                continues=self._epochs is not None,
                earlier=self._earlier,
            )
            self._settling.set(SETTLE_SECONDS)
        return self._relay

    def _end_settling(self) -> None:
        self._directory.settled = True
        self._directory.tell()

    def _wire_closed(self, link: str, *, lost: bool) -> None:
        if self._relay is None:
            return
        self._relay.on_channel_closed(link, lost=lost)
        if self._relay.empty:
            self._close_relay()

    def _close_relay(self) -> None:
        if self._relay is not None:
            self._relay.close()
            self._relay = None
            self._settling.cancel()
            self._directory.forget_relay()

    async def _run(self) -> None:
        try:
            await drive(self._replica)
        except Exception as error:
            _log.exception("This node has stopped.")
            self._tell(messages.Failed(stage="node", message=f"{type(error).__name__}: {error}"))

    # --- what the replica tells -----------------------------------------------------------------

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        """Pass the effects to this tab's HTTP requests and to its guests."""
        self._submitter.on_applied(effects)
        self._earlier.on_applied(effects)
        if self._relay is not None:
            self._relay.on_applied(index, effects)

    def on_restored(self) -> None:
        self._earlier = EarlierChanges(self._replica.machine.applied_index)
        if self._relay is not None:
            self._relay.on_restored()

    def status(self, status: NodeStatus) -> None:
        """Report the status, or the replica's failure, to the net worker."""
        if self._relay is not None:
            self._relay.status(status)
        if self._epochs is not None:
            self._epochs.on_status_changed()
        if status.failed:
            self._tell(messages.Failed(stage="node", message="The replica has stopped."))
            return
        history = branch = None
        if status.role is Role.LEADER:
            told = summary_of(self._replica, bridge=status.node_id, quorum=status.quorum)
            history = msgspec.to_builtins(told)
            forks = [(fork.epoch, fork.term, fork.index) for fork in told.lineage[-BRANCH_FORKS:]]
            branch = messages.Branch(told.since, forks)
        self._submitter.on_hosting_changed(status.hosting)
        if self._port is not None:
            self._port.want(status.role is not Role.OBSERVER)
        self._tell(
            messages.NodeReport(
                role=status.role.value,
                epoch=status.epoch,
                term=status.term,
                leader_id=status.leader_id,
                successors=list(status.successors),
                hosting=status.hosting,
                quorum=status.quorum,
                resting=status.resting,
                left=self._replica.retained.positions,
                history=history,
                branch=branch,
            )
        )

    def on_refused(self, sender: str, error: FrameError) -> None:
        super().on_refused(sender, error)
        if self._relay is not None:
            self._relay.on_refused(sender, error)

    def send(self, frame: frames.Frame) -> None:
        if isinstance(frame, frames.Raft):
            if self._view_clock is not None:
                self._view_clock.note_heartbeat()
            replica = self._replica
            position = (replica.epoch, replica.node.last_term, replica.node.last_index)
            if position != self._position:
                self._position = position
                self._tell(messages.Position(left=replica.position()))
        self._tell(messages.FrameOut(text=codec.encode(frame)))

    def handler_begins(self, forward: frames.Forward) -> None:
        client_id = forward.source.client_id
        views = self._view_clock if client_id.startswith(HTTP_CLIENT) else None
        if views is not None:
            views.begin_view()
            self._loop.call_soon(views.end_view)  # a replay may wait, and consensus goes on then
        elif forward.serial and self._replica.runner.is_busy:
            self._tell(_GROUP)
            return
        self._tell(
            messages.HandlerBegan(
                client_id=client_id,
                session=forward.session,
                serial=forward.serial,
                view_ms=0 if views is None else round(VIEW_SECONDS * 1000),
            )
        )

    def handler_ended(self) -> None:
        if self._view_clock is not None:
            self._view_clock.end_view()
        self._tell(_ENDED)
