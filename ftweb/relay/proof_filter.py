"""Checks the senders' proofs of requests, to stop forgeries.

1. Only a bridge can check proofs. It forwards no request without one, and no log entry that holds
   such a request, whoever leads and whatever the tabs have committed without it.
2. An entry that the bridge's own log has is not checked again.
3. Entries that come over a link were checked by the other bridge.
"""

from __future__ import annotations

import msgspec

from ftweb.app import commands
from ftweb.app.host.provenance import ProofVerifier, check_forwarded, is_backed
from ftweb.errors import FrameError
from ftweb.protocol import codec, frames
from ftweb.raft import Entry, EntryKind
from ftweb.raft.messages import AppendEntries
from ftweb.relay.connection import RelayConnection
from ftweb.replica import admission
from ftweb.replica.locking import Locker
from ftweb.replica.replica import Replica


class ProofFilter:
    """Stops forged requests at a bridge."""

    def __init__(self, replica: Replica, verifier: ProofVerifier) -> None:
        self._replica = replica
        self._verifier = verifier
        self._checked: tuple[Entry, ...] = ()
        """The entries that passed last: a leader sends the same to every member."""

    def cut_at_forgery(self, frame: frames.Raft) -> frames.Raft | None:
        """If a frame holds a forged request, return the entries before it, for the own replica.

        Raises:
            FrameError: the frame is malformed, or has entries that no replica admits.
        """
        if frame.kind != "append_entries":
            return None
        message = admission.read_message(frame)
        assert type(message) is AppendEntries
        entries = message.entries
        if not entries or entries is self._checked:
            return None
        own = {
            entry.index: entry for entry in self._replica.node.entries_after(entries[0].index - 1)
        }
        for place, entry in enumerate(entries):
            if _is_forged(entry, own.get(entry.index), self._verifier, self._replica.locker):
                signed = msgspec.structs.replace(
                    message, to=self._replica.node_id, entries=entries[:place]
                )
                return codec.encode_message(signed, epoch=frame.epoch)
        self._checked = entries
        return None

    def check_forwarded_request(self, forward: frames.Forward) -> None:
        """Check a request that another bridge has forwarded.

        Raises:
            FrameError: ``bad_proof``.
        """
        check_forwarded(forward, self._verifier)

    def check_client_request(self, connection: RelayConnection, request: frames.Request) -> None:
        """Check a request that a client has sent itself.

        Raises:
            FrameError: ``bad_proof``: the request is another client's, or was altered.
        """
        if connection.source != self._verifier.request(
            request.proof, session=request.session, serial=request.serial, payload=request.payload
        ):
            raise FrameError("This request is another client's.", code="bad_proof")


def _is_forged(entry: Entry, own: Entry | None, verifier: ProofVerifier, locker: Locker) -> bool:
    """Whether a leader has invented an entry's request or private change, or granted a request that
    its sender may not make. ``own`` is the entry at that index in the bridge's log."""
    if entry.kind is not EntryKind.COMMAND:
        return False
    try:
        command = commands.parse(locker.unlock_entries([entry])[0].data)
    except FrameError:
        return True
    if (
        own
        and own.kind is entry.kind
        and (own.term, commands.parse(own.data)) == (entry.term, command)
    ):
        return False
    return type(command) is commands.Request and not is_backed(command, verifier)
