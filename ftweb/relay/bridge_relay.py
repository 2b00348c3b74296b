"""Extends the relay with what only a bridge does.

It checks proofs, links with other bridges, invites standbys, and runs the state machine that begins
and joins epochs (:mod:`ftweb.rejoin.life`).

- A leader that sends a forged request is disconnected and overruled
  (:mod:`ftweb.relay.proof_filter`).
- A frame is either delivered here or passed on, and a link carries it once. If a request still
  arrives twice, its session makes sure that it takes effect once.
- Nodes at bridges in another epoch cannot be reached, since they belong to another history. A
  replica without an epoch takes the first one that it hears from.
- Each node is told the present epoch (``enter``). A node of a lower epoch leaves that one for good,
  and says so (:mod:`ftweb.rejoin.departures`).
"""

from __future__ import annotations

import asyncio
import dataclasses
import logging
from collections.abc import Callable, Mapping, Sequence

import msgspec

from ftweb.alarm import Alarm
from ftweb.app import Effect, Replied, Sent
from ftweb.app.api.server import HTTP_VIEW
from ftweb.app.host.provenance import ProofVerifier
from ftweb.epochs import Summary
from ftweb.errors import FrameError
from ftweb.limits import CROWD, DEVICE_CHARS, ID_CHARS, LINK_DEVICES, STATUS_PER_SECOND
from ftweb.protocol import codec, frames
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.restart import Startup
from ftweb.relay import redundancy as cover
from ftweb.relay import signaling
from ftweb.relay.balance import Balance
from ftweb.relay.connection import CLOSE_CODES, SILENT, Registry, RelayConnection
from ftweb.relay.directory import Standing
from ftweb.relay.disputes import Disputes
from ftweb.relay.early import EarlyReplies
from ftweb.relay.host_watch import HostWatch
from ftweb.relay.identity import RelayInfo, bridges, participants
from ftweb.relay.invitations import Invitations
from ftweb.relay.isolation import mark_isolated_nodes
from ftweb.relay.links import LinkListener, Links
from ftweb.relay.news import News
from ftweb.relay.proof_filter import ProofFilter
from ftweb.relay.relay import Relay
from ftweb.relay.requests import HeldRequests
from ftweb.relay.silence import CHECK_SECONDS
from ftweb.relay.survivors import COUNT_SECONDS, SurvivorCount
from ftweb.relay.ways_back import WaysBack
from ftweb.replica.checker import OBJECTION
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)


class BridgeRelay(Relay, LinkListener):
    """A bridge's relay.

    ``on_news`` is called when the host, the door or the other bridges have changed.
    """

    def __init__(
        self,
        *,
        info: RelayInfo,
        replica: Replica,
        registry: Registry,
        loop: asyncio.AbstractEventLoop,
        startup: Startup,
        verifier: ProofVerifier,
        on_news: Callable[[News], None],
    ) -> None:
        self.owes_tokens: Callable[[], bool] = lambda: False
        """Whether the host has yet to hear of tokens from a history that this bridge gave up."""
        self.is_nearby: Callable[[str], bool] = lambda bridge: True
        """Whether the pages here can be expected to reach the bridge with this id."""
        self.on_http: Callable[[frames.LinkHttp], None] = lambda frame: None
        """Takes the frames of tunnels for HTTP."""
        self.on_entries: Callable[[RelayConnection, frames.Recalled, int], None] = lambda *_: None
        """Takes the log entries that tabs send to be checked, and their length as text."""
        self.on_verdicts: Callable[[frames.LinkVerdicts], None] = lambda frame: None
        self.open_kept: Callable[[frames.Kept], frames.Kept] = lambda frame: frame
        """Decrypts the requests that a browser has stored."""
        self._wants_lead = False
        self._ways = WaysBack(registry)
        self._survivors = SurvivorCount(registry, self._ways)
        self._survivors_due = 0.0
        self._epoch_at_start = startup.before.epoch if startup.before else 0
        self._missed_nobody = self._covered = False
        """As the last status has said."""
        self.links = Links(bridge=info.bridge, start=info.start, loop=loop, listener=self)
        super().__init__(
            info=info,
            replica=replica,
            registry=registry,
            loop=loop,
            links=self.links,
            verifier=verifier,
        )
        self._on_news = on_news
        replica.counts_answers = not info.serves_http
        self._proofs = ProofFilter(replica, verifier)
        self._held = HeldRequests()
        self.early = EarlyReplies(replica, self._stream, self.inflight)
        self.balance = Balance(registry=registry, loop=loop, links=self.links, replica=replica)
        self._invitations = Invitations(
            places=info.standbys, registry=registry, trust=self.trust, loop=loop, reach=self.reach
        )
        self.goodbyes = 0
        """How often a device of the audience has said goodbye or been shut out."""
        self._entered = 0
        """The epoch last announced to all nodes."""
        self._count_alarm = Alarm(loop, self._announce_bridges)
        self._host_watch = HostWatch(replica=replica, registry=registry, reach=self.reach)
        self._silence_alarm = Alarm(loop, self._check_silence)
        self._silence_alarm.set(CHECK_SECONDS)
        self.life = EpochLife(
            bridge=info.bridge,
            startup=startup,
            replica=replica,
            relay=self,
            verifier=verifier,
            loop=loop,
            continues=info.continues,
        )
        self._disputes = self._make_disputes()
        self._review_standing()
        self.life.start()

    def _make_disputes(self) -> Disputes | None:
        """Give the replica's checker its arbiter. There is one only with active replication."""
        if (checker := self._replica.checker) is None:
            return None
        checker.arbiter = disputes = Disputes(
            replica=self._replica,
            registry=self._registry,
            directory=self._directory,
            inflight=self.inflight,
            loop=self._loop,
            life=self.life,
        )
        return disputes

    def close(self) -> None:
        """Stop the timers, close the links."""
        if self._disputes is not None:
            self._disputes.close()
        self._count_alarm.cancel()
        self._silence_alarm.cancel()
        self._invitations.close()
        self.life.close()
        super().close()
        self.links.close()

    def move(self, *, urls: tuple[str, ...], join_url: str, join_code: str) -> None:
        """Tell pages and bridges this machine's new addresses."""
        self.info = dataclasses.replace(
            self.info, urls=urls, join_url=join_url, join_code=join_code
        )
        self.announce(News.NODES | News.URGENT | News.STATUS)

    def ask_for_lead(self, wanted: bool) -> None:
        """Have this bridge lead in place of any host, or end that (:mod:`ftweb.raft.transfer`)."""
        self._wants_lead = wanted
        self._review_standing()
        self.announce(News.NODES | News.URGENT)

    def set_disk_full(self, is_full: bool) -> None:
        """Say whether this machine's disk is full, which lowers its native host's rank."""
        if is_full != self._directory.is_disk_full:
            self._directory.is_disk_full = is_full
            self.announce(News.NODES | News.URGENT)

    @property
    def audience(self) -> int:
        """The devices at all bridges, without the presenters'."""
        others = self.links.routes.partners
        presenters = self._registry.presenters + sum(other.presenters for other in others)
        return max(0, participants(self._registry, others) - presenters)

    def has_ended_host(self, node_id: str, route: str) -> bool:
        """Return whether a node's Python was ended because a view (method and path) blocked it."""
        node, name = self._nodes.stuck_route
        return node == node_id and f"{HTTP_VIEW}{route}"[:ID_CHARS] == name

    def post(self, *, own: list[frames.Notice], shown: list[frames.Notice]) -> None:
        """Put notices on the board, and pass on what has changed."""
        if own != self.board.own:
            self.board.own = own
            self.links.tell()
        if shown != self.board.shown:
            self.board.shown = shown
            for connection in self._registry:
                if connection.presenter:
                    self._welcome(connection)

    def post_comparison(self, **changes: object) -> None:
        """Change members of the board's comparison, and tell the other bridges."""
        comparison = msgspec.structs.replace(self.board.comparison, **changes)
        if comparison != self.board.comparison:
            self.board.comparison = comparison
            self.links.tell()

    # --- clients ------------------------------------------------------------------------------

    def leave(self, connection: RelayConnection) -> None:
        self._invitations.leave(connection)
        current = self._registry.client(connection.client_id) is connection
        if current and connection.leaving and connection.node is not None:
            self.links.broadcast(frames.NodeDown(node_id=connection.node.node_id, reason="leaving"))
        super().leave(connection)

    def _came_or_went(self, connection: RelayConnection) -> None:
        if (connection.leaving or connection.out) and not connection.presenter:
            self.goodbyes += connection.device_id not in self._registry.devices
        # Counting heads takes time in proportion to all clients. Losses do not wait for it.
        crowd = self.links.many or (self.links.routes.size > 1 and len(self._registry) > CROWD)
        if crowd and connection.node is None:
            self._count_alarm.set_if_idle(1 / STATUS_PER_SECOND)
            self.links.tell_head_count()
        else:
            super()._came_or_went(connection)

    def _handle(self, connection: RelayConnection, frame: frames.Frame, text: str) -> None:
        # Types are compared directly: ``match`` is slow with the frames that it does not match.
        if type(frame) is frames.NodeUp or type(frame) is frames.NodeUpdate:
            is_new = connection.node is None or type(frame) is frames.NodeUp
            self._nodes.report(connection, frame)
            self._recall_from(connection)
            if is_new and connection.node is not None:
                self._send_epoch(connection)
                if connection.vouchers[True] and self.trust.helpers and not connection.presenter:
                    self._welcome(connection)  # with a voucher which says that it may host
        elif type(frame) is frames.Kept:
            self.life.on_kept(connection, self.open_kept(frame))
        elif type(frame) is frames.Recalled and frame.entries:
            self.on_entries(connection, frame, len(text))
        elif type(frame) is frames.Recalled:
            self.life.on_recalled(connection, frame)
        elif type(frame) is frames.Volunteer:
            if self.info.runs_in_tabs:
                self._invitations.volunteer(connection, frame)
            self._stream.set_visible(connection, frame.visible)
        elif type(frame) is frames.Continue and connection.presenter:
            self.life.stop_waiting()
        elif type(frame) is frames.Answer and connection.presenter:
            self.board.answers.append(frame)
        else:
            super()._handle(connection, frame, text)

    def _request(self, connection: RelayConnection, request: frames.Request, text: str) -> None:
        self._proofs.check_client_request(connection, request)
        if self._holds(connection.client_id):
            self._held.add(connection, request, text)
        else:
            super()._request(connection, request, text)

    def _holds(self, client_id: str) -> bool:
        return self.life.must_wait(client_id)

    # --- consensus ----------------------------------------------------------------------------

    def _pass_on(self, connection: RelayConnection, frame: frames.Raft, text: str) -> None:
        if (signed := self._proofs.cut_at_forgery(frame)) is not None:
            self._stop_forgery(connection, signed)
        elif self._disputes is not None and frame.kind == OBJECTION:
            self._disputes.objection(frame.sender)
        else:
            super()._pass_on(connection, frame, text)

    def _stop_forgery(self, connection: RelayConnection, signed: frames.Raft) -> None:
        """Refuse entries that contain a forged request.

        Their sender may only have inherited it, so it gets no error: that would fail its page's own
        requests.
        """
        _log.warning("Node %a sent a request that was never made.", signed.sender[:8])
        if self._may_lead(signed.sender):
            self._to_own_node(signed)
            self.life.overrule()
        connection.wire.close(CLOSE_CODES["bad_proof"], "bad_proof")

    def _to_own_node(self, frame: frames.Raft) -> None:
        if self.info.ack == "leader" and not self._replica.status.failed:
            self.early.release_from(frame)
        super()._to_own_node(frame)

    def _check_silence(self) -> None:
        self._silence_alarm.set(CHECK_SECONDS)
        if self._review_standing():
            self.announce(News.NODES | News.URGENT)
        for node_id in self._host_watch.check(self._loop.time()):
            if self._registry.with_node(node_id) is not None:  # only this bridge can know
                self.links.broadcast(frames.Lost(node_id=node_id))
            self._nodes.losses.tell(node_id)
        silence = self.reach.silence
        quiet, silent = silence.quiet, silence.silent
        self.reach.check_silence(self._loop.time())
        if silence.silent != silent:
            self.announce(News.STATUS)
        elif silence.quiet != quiet:
            self.life.review_soon()
        if self._directory.end_bans():
            self.announce(News.NODES)
        if self._loop.time() >= self._survivors_due:
            before, fallback = (self._covered, self._survivors.reported), self._find_fallback()
            self._ways.record_sleepers(self._replica.status.members)
            self._count_survivors(fallback)
            if (fallback is not None, self._survivors.reported) != before:
                self.announce(News.STATUS)
            if mark_isolated_nodes(self._registry, self._loop.time()):
                self.announce(News.NODES)

    def _review_standing(self) -> bool:
        """Update what the directory says about this bridge. Return whether that has changed."""
        before = self._directory.standing
        self._directory.standing = Standing(
            durable=self.life.is_durable,
            wants_lead=self._wants_lead,
            has_other_code=self.has_other_code,
        )
        return self._directory.standing != before

    @property
    def has_other_code(self) -> bool:
        """Whether the data is for another version of the app, which this one might damage.

        A site's data names its bundle. A state alone is protected by its version number, except
        from a first machine that has yet to upgrade it. Outside a site, a first machine's code
        counts once a disk has been migrated for it: its owner may have gone back to it.
        """
        info, machine = self.info, self._replica.machine
        if info.has_app and not self.life.is_site:
            return bool(machine.disk.prepared_for) and self.life.lacks_upgrade
        if info.bundle in machine.disk.prepared_for.split():
            return machine.has_outgrown(info.bundle)
        is_bound = self.life.is_site and (info.has_app or machine.disk.prepared_for)
        return bool(is_bound) and machine.bundle != info.bundle

    def _count_survivors(self, fallback: cover.Fallback | None) -> None:
        now, survivors = self._loop.time(), self._survivors
        self._survivors_due = now + COUNT_SECONDS
        # A new count is sent at once, and a takeover needs the bandwidth.
        if self.hosting.host is None or fallback is None:
            survivors.pause()
        elif fallback.hosts:
            survivors.count_by_channels(fallback.hosts, now)
        else:
            listed = {bridge.node_id for bridge in self._list_bridges()}
            others = (one for one in self.links.routes.partners if one.node_id in listed)
            survivors.count_by_bridges([one for one in others if self.is_nearby(one.bridge)], now)

    def _find_fallback(self) -> cover.Fallback | None:
        return cover.find_fallback(
            self._replica.status,
            self.reach,
            self._registry,
            self._ways,
            continues=self.info.continues,
        )

    def _list_bridges(self) -> list[frames.BridgeAddress]:
        return bridges(self.info, self._replica.node_id, self._registry, self.links.routes.partners)

    def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
        if self.life.saves:
            super().on_applied(index, effects)
        else:  # clients repeat their requests, which are held until the bridge has saved
            super().on_applied(index, [effect for effect in effects if type(effect) is not Replied])
        if self._misses_nobody() != self._missed_nobody:
            self.announce(News.STATUS)
        self.early.review()
        self.life.on_applied(effects)

    def on_restored(self) -> None:
        self._review_standing()
        super().on_restored()
        self._recall_from_all()  # first: a node keeps the entries of one epoch only
        if self._replica.epoch != self._entered:
            self._entered = self._replica.epoch
            for connection in self._registry.nodes():
                self._send_epoch(connection)

    # --- news ---------------------------------------------------------------------------------

    def announce(self, news: News = News.NONE) -> News:
        news = super().announce(news)
        if news & (News.NODES | News.HOSTING) or (News.TRUST in news and self.trust.is_restricted):
            self._invitations.review_soon()
        if news & (News.GIVEN_UP | News.HOSTING):
            for connection in self._registry.nodes():
                self._send_epoch(connection)
        if news & (News.NODES | News.CLIENTS):
            self.links.tell(at_once=News.URGENT in news)
        if news & (News.STATUS | News.CLAIMS):
            self.life.review_soon()
        if news & (News.HOST | News.BRIDGES):
            self._on_news(news)
        return news

    def _door_changed(self) -> None:
        self._on_news(News.DOOR)  # first: the bridge sets the new join URL
        super()._door_changed()
        self.links.tell(at_once=True)

    def _announce_bridges(self) -> None:
        self._count_alarm.cancel()
        self._registry.share_sessions(bridges=self.links.routes.size)
        door = News.DOOR if self._door.take_from_bridges(self.others()) else News.NONE
        self.announce(News.BRIDGES | News.STATUS | door)

    def _is_replaying(self) -> bool:
        return self.life.replaying or self.owes_tokens()

    def _send_directory(self) -> None:
        own = self._directory.own(replaying=self._is_replaying())
        self._replica.receive(self._directory.send(own, self.departures.list_needed(self.others())))

    def _describe_status(self) -> frames.Status:
        self._missed_nobody = self._misses_nobody()
        fallback = self._find_fallback()
        was_covered, self._covered = self._covered, fallback is not None
        if self._covered and not was_covered:
            self._count_survivors(fallback)  # or this status would promise that all pages go on
        return msgspec.structs.replace(
            super()._describe_status(),
            bridges=self._list_bridges(),
            covered=self._covered,
            survivors=self._survivors.reported,
            storage_failed=self._replica.status.failed,
            overruled=self.life.overruled,
            misses_nobody=self._missed_nobody,
        )

    def _misses_nobody(self) -> bool:
        """Return whether all awaited voters are from before the start, and their class has ended.

        A class has ended if something was archived with or after the last work that they saw.
        """
        lineage = self._replica.machine.lineage
        finished = lineage.work.finished.count
        if lineage.unheard or not (lineage.open_epochs and finished):
            return False
        last = max(one.epoch for one in lineage.open_epochs)
        return last <= self._epoch_at_start and any(
            fork.epoch == last and fork.work.count <= finished for fork in lineage.forks
        )

    # --- for the life of the epoch ------------------------------------------------------------

    def others(self) -> list[frames.LinkState]:
        """Return the latest reports of the other reachable bridges, nearest first."""
        return self.links.routes.bridges

    def claims(self) -> list[Summary]:
        if self._disputes is not None:
            return []  # adopting the tabs' epoch would mean trusting their state
        nodes = (page.node for page in self._registry.nodes() if page.node is not None)
        leading = [node.leads for node in nodes if node.leads and node.claim != node.outdated]
        return [leads.history for leads in leading if leads.history is not None]

    def forget_claims(self) -> None:
        for connection in self._registry.nodes():
            if connection.node is not None:
                connection.node.outdated = connection.node.claim

    def announce_history(self) -> None:
        self.announce(News.NODES | News.URGENT | News.STATUS)
        self._recall_from_all()

    def on_conflicts_changed(self) -> None:
        apart = frozenset(conflict.bridge for conflict in self.life.conflicts)
        if apart != self.links.routes.apart:
            self.links.routes.apart = apart
            self._live.follow_routes()
            self.announce(News.STATUS | News.NODES)

    def replace_nodes(self, *, only_later: bool = False) -> None:
        epoch = self._replica.epoch
        for connection in self._registry.nodes():
            node = connection.node
            if node is not None and (node.epoch > epoch if only_later else node.epoch != epoch):
                self._nodes.replace(connection, node)
        self.announce()

    def flush_held(self, messages: Sequence[Sent] = ()) -> None:
        self._stream.send_late(messages)
        for connection, request, text in self._held.take():
            # A client that has reconnected repeats its own.
            if self._registry.client(connection.client_id) is connection and not connection.out:
                self._request(connection, request, text)

    def withhold_state(self, behind: bool) -> None:
        self._stream.withhold(behind)
        self._live.withhold(behind)

    def replay(self, forward: frames.Forward) -> None:
        if self._disputes is not None:
            forward = msgspec.structs.replace(forward, refuse=None)  # only a tab says so
        if not self._awaits_trust():  # it is repeated
            self._requests.replay(forward)

    def _recall_from_all(self) -> None:
        """Ask all nodes for missing requests, since the replica may now know what it lacks."""
        for connection in self._registry.nodes():
            self._recall_from(connection)

    def _recall_from(self, connection: RelayConnection) -> None:
        """Ask a node for the requests that it has from an epoch that it has left.

        What the present epoch lacks is known only once the bridge has left it too.
        """
        logs = [left for left in connection.node.left if left.index] if connection.node else []
        if logs and logs[-1].epoch != self._replica.epoch:
            self.life.recovery.ask(connection, logs[-1])

    def _send_epoch(self, connection: RelayConnection) -> None:
        if self._replica.epoch:
            epoch, give_up = self._replica.epoch, self._replica.runner.given_up
            restricted = self.trust.is_ordered
            connection.send(frames.Enter(epoch=epoch, give_up=give_up, restricted=restricted))

    # --- links --------------------------------------------------------------------------------

    def describe(self) -> frames.LinkState:
        devices = sorted(device[:DEVICE_CHARS] for device in self._registry.devices)
        own = self._directory.own(replaying=self._is_replaying())
        return frames.LinkState(
            bridge=self.info.bridge,
            start=self.info.start,
            seq=0,
            node_id=self._replica.node_id,
            epoch=self._replica.epoch,
            now=0.0,
            neighbours=[],
            nodes=self._directory.best(own, self._replica.status.members),
            urls=list(self.info.urls),
            clients=len(self._registry),
            places=self._registry.places,
            presenters=self._registry.presenters,
            devices=devices[:LINK_DEVICES],
            history=self.life.summary(),
            left=self.departures.list_needed([]),
            laptop=self.info.laptop,
            app=self.info.whole_bundle
            if self.info.has_app and not self.life.cannot_upgrade
            else "",
            notices=self.board.own,
            audits=self.info.audits,
            comparison=self.board.comparison,
            hosting=msgspec.to_builtins(self.door.hosting_request),
        )

    def clock(self) -> float:
        return self._directory.now()

    def on_routed(self, to: str, frame: frames.Frame, text: str) -> None:
        match frame:
            case frames.Raft():
                if to == self._replica.node_id:
                    if self._replica.epoch in (0, frame.epoch):
                        self._to_own_node(frame)
                elif frame.epoch == self._replica.epoch:
                    self.reach.send_here(to, text)
            case frames.Forward():
                try:
                    self._proofs.check_forwarded_request(frame)
                except FrameError as error:
                    _log.warning("Dropped a request that came over a link: %s", error)
                    return
                self._see_request(frame.source, frame)
                if self._nodes.news:
                    self.announce()
                self.reach.send_here(to, text)
            case frames.Forwards():
                for request in frame.requests:
                    self.on_routed(to, request, codec.encode(request))
            case frames.LinkLive() if to == self.info.bridge and self._live.bridges:
                self._live.bridges.receive(frame)
            case frames.LinkHttp():
                self.on_http(frame)
            case frames.LinkVerdicts():
                self.on_verdicts(frame)
            case frames.NodeDown():
                self.links.mark_leaving(frame.node_id)
                self._nodes.note_end(frame)
            case frames.Lost():
                self._nodes.losses.tell(frame.node_id)
            case frames.Signal():
                signaling.deliver(frame, self._registry)
            case frames.Answer():
                self.board.answers.append(frame)
            case frames.LinkDescribe() if self.board.comparison.describes:
                self.board.pieces.append(frame)
            case frames.Decision():
                self.life.decide(keep=frame.keep, drop=frame.drop)
            case _:
                _log.debug("A %s frame came over a link.", type(frame).__name__)

    def on_node_moved(self, node_id: str) -> None:
        """Close the socket of a node that another bridge claims.

        After a partition that claim may be the older one. A page that is still here then comes
        back, and announces its node again.
        """
        connection = self._registry.with_node(node_id)
        super().on_node_moved(node_id)
        if connection is not None and connection.node is None:
            connection.wire.close(SILENT, "its node is at another bridge")

    def on_nodes_lost(self, nodes: Mapping[str, bool]) -> None:
        for node_id, died in nodes.items():
            if self._registry.with_node(node_id) is None:  # otherwise it has moved here
                self._nodes.report_loss(node_id, died=died)
        self.announce()

    def on_bridges_changed(self) -> None:
        self._live.follow_routes()
        if self.links.many and self.reach.host() == self.hosting.host:
            self._count_alarm.set_if_idle(1 / STATUS_PER_SECOND)
        else:
            self._announce_bridges()
