"""A phone that stands by in a room of ``play``, and tries each request as if it hosted."""

from ftweb.app import Host, Machine, commands
from ftweb.app.machine.vault import unlock_state
from ftweb.app.state import payload
from ftweb.app.state.placeholder import PrivateDataNeeded
from ftweb.client.presenter_keys import TokenKeys
from ftweb.raft import Configuration, Entry, EntryKind
from ftweb.raft.snapshot import build
from ftweb.replica.locking import Locker

RESULT = ("change", "outbox", "scheduled", "cancelled", "reply", "error")


class TrustingKeys(TokenKeys):
    """The pages of ``play`` sign nothing."""

    def is_signed(self, forward, guid):
        return True


class Standby:
    """Follows a room through what its host would send.

    Attributes:
        machine: its partial replica.
        received: every snapshot and entry that it got, as text.
        left_to_presenter: the types of the requests that it could not have run.
    """

    def __init__(self, room):
        self._room, self._keys = room, TrustingKeys("a presenter's token")
        self._locker = Locker(self._keys)
        self.received, self.left_to_presenter = [], []
        self._apply, self._commit, host_for = room._apply, room.commit, room._host_for

        def make_presenters_host(server):
            host = host_for(server)
            host._keys = host._executor._keys = self._keys
            return host

        room._apply, room.commit, room._host_for = self._follow, self._try, make_presenters_host
        room._host = room._host_for(room._server)
        self._tried = None
        self.join()

    def join(self):
        """Start over with a snapshot, as a phone does that comes later."""
        whole = build(
            last_index=1,
            last_term=1,
            configuration=Configuration(voters=()),
            data=self._room._machine.snapshot(),
        )
        self.received = [self._locker.lock_snapshot(whole).data]
        self.machine = Machine()
        self.machine.restore(self.received[0])

    def read_whole_state(self):
        """Return the state that a presenter's tab would get from this phone."""
        state = payload.clone(self.machine.state)
        return unlock_state(state, self.machine.vault, self._keys)

    def _try(self, request):
        self._room._run_due()
        if request.serial and request.refuse is None:
            self._tried = request
        return self._commit(request)

    def _follow(self, command):
        if type(command) is commands.Request and self._tried is not None:
            self._compare(self._tried, command)
            self._tried = None
        effects = self._apply(command)
        index = self._room._machine.applied_index
        pieces = commands.in_pieces(command)
        for place, piece in enumerate(pieces, index + 1 - len(pieces)):
            entry = Entry(index=place, term=1, kind=EntryKind.COMMAND, data=piece)
            sent = payload.encode(self._locker.lock_entries([entry])[0].data).decode()
            self.received.append(sent)
            self.machine.applied_index = place - 1  # the room gives pieces no index
            self.machine.apply(place, payload.decode(sent))
        self.received.append(payload.encode(self.machine.state).decode())
        return effects

    def _compare(self, request, done):
        host = Host(self._room._server, self.machine, clock=lambda: done.at)
        try:
            own = self._room._await(host.dry_run(request, at=done.at, seed=done.seed or 0))
        except PrivateDataNeeded:
            self.left_to_presenter.append(request.payload["type"])
            return
        for part in RESULT:
            assert getattr(own, part) == getattr(done, part), (request.payload, part)
