"""Refuses the ``Authorization`` tokens of a history that was given up.

A token may say "user 7" as a cookie does (:mod:`ftweb.flyweb.cookies`), but ftweb cannot see an app
issue one. So the bridge notes the database's last write when the app first accepts a token. Once
the database does not contain that write, the app gets the token's requests without it.

A key that the app looks up is spared (:mod:`.fixed_keys`). One that is in a database when the app
first accepts it gets no note. One that is in the code or the settings passes despite its note.

The notes are replicated, so that every bridge has them. They are in a file too, which outlives a
history that is given up. The surviving host is told of those that it lacks. Until then the bridge
counts as replaying, and the others hold back requests that have a token.
"""

from __future__ import annotations

import asyncio
import logging
from collections import Counter
from itertools import islice
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app.machine.ancestry import Ancestry
from ftweb.bridge.access.security import App, Receive, Scope, Send
from ftweb.bridge.base.private import write_private
from ftweb.bridge.http.fixed_keys import is_in_code, is_in_database
from ftweb.bridge.http.refusals import refuse
from ftweb.bridge.pages.assets import Assets
from ftweb.flyweb.cookies import digest_token, read_token
from ftweb.flyweb.exchange import Message
from ftweb.limits import HTTP_HOST_SECONDS, NEW_TOKENS_PER_ADDRESS, TOKENS, TOKENS_AT_ONCE
from ftweb.protocol import codec, frames
from ftweb.protocol.stamps import TokenDigest, WriteId
from ftweb.rejoin.life import REVIEW_SECONDS
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

TOKENS_FILE: Final = "tokens.json"

SYNC_SECONDS: Final = 0.25

_SYNCS_PER_HOUR: Final = round(3600 / SYNC_SECONDS)

ENDED: Final = (
    "A request from %s has an Authorization token that was first used before an import or a "
    "restore, or on a side of a split that was not kept. It may name another user now. The app "
    "gets the request without it, so its holder has to log in again. If it is a fixed key, put it "
    "or its SHA-256 into the app's files or settings."
)

_BRIDGE: Final = frames.Source(client_id="bridge", device_id="bridge")


class TokenFilter:
    """ASGI middleware around the ``app`` that passes requests to the host."""

    def __init__(
        self, app: App, replica: Replica, relay: BridgeRelay, data_dir: Path, assets: Assets
    ) -> None:
        self._app = app
        self._assets = assets
        self._in_code: dict[tuple[str, str], bool] = {}
        """For the ended tokens that have come, by the bundle's hash and the token's digest."""
        self._in_database: set[str] = set()
        self._replica = replica
        self._relay = relay
        self._path = data_dir / TOKENS_FILE
        self._first_seen = self._load()
        self._is_saved = True
        self._is_awaited = False
        """Other bridges may have been told that this one owes notes."""
        self._unreported: set[str] = set()
        self._new_by_address: Counter[str] = Counter()
        self._synced_at: object = None
        self._merged_by: tuple[int, int] | None = None
        """The epoch and the end of the log when the other bridges had last finished replaying."""

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if (token := read_token(scope["headers"])) is None:
            await self._app(scope, receive, send)
            return
        digest, address = digest_token(token), str((scope["client"] or ("", 0))[0])
        if self._may_change(digest) and not await self._await_merge(digest):
            await refuse(scope, receive, send, 503)
            return
        if self._is_foreign(digest) and not self._is_spared(token, address):
            headers = [header for header in scope["headers"] if header[0] != b"authorization"]
            await self._app({**scope, "headers": headers}, receive, send)
            return

        async def note_acceptance(message: Message) -> None:
            if message["type"] == "websocket.accept" or message.get("status", 400) < 400:
                self._note_token(token, address)
            await send(message)

        await self._app(scope, receive, send if self._was_accepted(digest) else note_acceptance)

    @property
    def _ancestry(self) -> Ancestry:
        return self._replica.machine.ancestry

    @property
    def _is_current(self) -> bool:
        return self._replica.node.is_current and not self._relay.life.replaying

    def _list_notes(self, digest: str) -> list[str]:
        return [
            notes[digest] for notes in (self._ancestry.tokens, self._first_seen) if digest in notes
        ]

    def _was_accepted(self, digest: str) -> bool:
        return digest in self._in_database or bool(self._list_notes(digest))

    def _is_spared(self, token: bytes, address: str) -> bool:
        """Whether a token with a foreign note is a fixed key. If not, tell the terminal once."""
        bundle = self._assets.bundle
        if (asked := (bundle.sha256, digest_token(token))) not in self._in_code:
            self._in_code[asked] = is_in_code(token, bundle)
            if not self._in_code[asked]:
                _log.warning(ENDED, address)
        return self._in_code[asked]

    def _is_foreign(self, digest: str) -> bool:
        return not all(map(self._ancestry.contains, self._list_notes(digest)))

    def _may_change(self, digest: str) -> bool:
        """Whether a restart or a merge may yet bring a token's write, or another note on it."""
        if self._is_foreign(digest):
            return not self._is_current
        if not self._replica.machine.disk.prepared_for:
            return False
        if any(node.replaying for other in self._relay.others() for node in other.nodes):
            self._merged_by = None
            return True
        if self._merged_by is None:  # the other bridge's notes are in the log by now
            self._merged_by = self._replica.epoch, self._replica.node.last_index
        epoch, index = self._merged_by
        node = self._replica.node
        return epoch == self._replica.epoch and node.applied_index < min(index, node.last_index)

    async def _await_merge(self, digest: str) -> bool:
        """Wait as long as for a host. Returns whether the request can go on: a long merge does
        not hold up the tokens that this history has accepted before."""
        for _ in range(round(HTTP_HOST_SECONDS / REVIEW_SECONDS)):
            await asyncio.sleep(REVIEW_SECONDS)
            if not self._may_change(digest):
                return True
        return self._was_accepted(digest) and not self._is_foreign(digest)

    def _owes_notes(self) -> bool:
        ancestry = self._ancestry
        owes = any(
            not ancestry.contains(write_id) and ancestry.lacks_note(digest, write_id)
            for digest, write_id in self._first_seen.items()
            if ancestry.tokens.get(digest) != write_id
        )
        self._is_awaited |= owes
        return owes

    def _note_token(self, token: bytes, address: str) -> None:
        disk, digest = self._replica.machine.disk, digest_token(token)
        has_room = self._new_by_address[address] < NEW_TOKENS_PER_ADDRESS
        if not (disk.prepared_for and has_room) or digest in self._first_seen:
            return
        self._new_by_address[address] += 1
        if is_in_database(token, disk):
            if len(self._in_database) >= TOKENS:
                self._in_database.clear()
            self._in_database.add(digest)
        else:
            self._first_seen[digest] = self._ancestry.latest
            self._unreported.add(digest)
            self._is_saved = False

    async def run(self) -> None:
        """Keep the file and the replicated notes in step, until cancelled."""
        self._relay.owes_tokens = self._owes_notes
        try:
            while True:
                for _ in range(_SYNCS_PER_HOUR):
                    self._sync()
                    self._save()
                    if self._is_awaited and not self._owes_notes():
                        self._is_awaited = False
                        self._relay.announce_history()
                    await asyncio.sleep(SYNC_SECONDS)
                self._new_by_address.clear()
        finally:
            self._save()

    def _sync(self) -> None:
        replica, ancestry = self._replica, self._ancestry
        if not (replica.machine.disk.prepared_for and self._is_current):
            return
        moment = replica.epoch, replica.machine.applied_index
        if moment == self._synced_at and not self._unreported:
            return
        self._synced_at = moment
        # A valid token that the replicas have dropped for its age is dropped here too.
        lacking = {
            digest: write_id
            for digest, write_id in self._first_seen.items()
            if ancestry.lacks_note(digest, write_id)
            and (digest in self._unreported or not ancestry.contains(write_id))
        }
        lacking = dict(list(lacking.items())[-TOKENS // 2 :])
        self._unreported = set(lacking)
        if (notes := ancestry.tokens | lacking) != self._first_seen:
            self._first_seen, self._is_saved = notes, False
        if lacking and (host := self._relay.reach.host()) is not None:
            status, tokens = replica.status, dict(islice(lacking.items(), TOKENS_AT_ONCE))
            report = frames.Forward(
                epoch=status.epoch, term=status.term, source=_BRIDGE, tokens=tokens
            )
            self._relay.reach.send(host, codec.encode(report))

    def _load(self) -> dict[str, str]:
        try:
            return msgspec.json.decode(self._path.read_bytes(), type=dict[TokenDigest, WriteId])
        except FileNotFoundError:
            return {}
        except (OSError, ValueError) as error:
            _log.warning("%s cannot be read, and is made anew: %s", self._path, error)
            return {}

    def _save(self) -> None:
        if self._is_saved:
            return
        self._is_saved = True
        try:
            write_private(self._path, msgspec.json.encode(self._first_seen))
        except OSError as error:
            _log.warning("%s cannot be written: %s.", self._path, error.strerror)
