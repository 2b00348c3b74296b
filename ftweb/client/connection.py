"""The connection that a Python script uses: requests, messages, state and status of one server.

:mod:`ftweb.client.session` decides what to send, :mod:`ftweb.client.reconnecting_socket` sends it.
Handlers are plain functions, called in the order of events. If one raises an error, it is logged
and the others still run.
"""

from __future__ import annotations

import asyncio
import logging
import re
import time
from collections import deque
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

import msgspec

from ftweb.client import events
from ftweb.client.live import LiveValues
from ftweb.client.session import ClientSession
from ftweb.client.status import ConnectionStatus, status_of
from ftweb.errors import ConnectError, FrameError, LimitError, RequestError
from ftweb.limits import OUTBOX_REPLAY
from ftweb.protocol import codec, frames
from ftweb.protocol.live import channel_of, refusal

if TYPE_CHECKING:  # they need the library `cryptography`, which the simulator under Pyodide lacks
    from ftweb.client.sealing import KeyPair
    from ftweb.protocol.proof import Prover

_LOG = logging.getLogger("ftweb.client")


class Connection:
    """A connection to a server, made by :func:`ftweb.connect`.

    All methods belong to the event loop that opened it.
    """

    def __init__(self, *, token: str, prover: Prover, keys: Sequence[KeyPair]) -> None:
        self.session = ClientSession(token=token, prover=prover)
        """For the reconnecting socket, not for scripts."""
        self._prover = prover
        self._keys = keys
        """The device's key pair, then the presenter's if we are one."""
        self._loop = asyncio.get_running_loop()
        self._send_frame: Callable[[frames.Frame], None] | None = None
        self._replies: dict[int, asyncio.Future[events.ReplyReceived]] = {}
        self._waiters: set[asyncio.Future[Any]] = set()
        self._inbox: deque[Any] = deque(maxlen=OUTBOX_REPLAY)
        self._arrived = asyncio.Event()
        self._on_message: list[Callable[[Any], object]] = []
        self._on_state: list[Callable[[Any], object]] = []
        self._on_status: list[Callable[[ConnectionStatus], object]] = []
        self._on_outcome: list[Callable[[events.Outcome], object]] = []
        self._live = LiveValues(self._loop)
        self._last_order = 0
        self._closed = False
        self._error: ConnectError | None = None

    # --- who is talking -------------------------------------------------------------------

    @property
    def client_id(self) -> str:
        """This connection's id, as handlers see it in ``source.client_id``."""
        return self._welcome.client_id

    @property
    def device_id(self) -> str:
        """The id that connections with the same ``device_key`` share."""
        return self._welcome.device_id

    @property
    def presenter(self) -> bool:
        """Whether the presenter token was given."""
        return self._welcome.presenter

    @property
    def name(self) -> str:
        """The server's name."""
        return self._welcome.name

    @property
    def guid(self) -> str:
        """The server's id, the same for its lifetime."""
        return self._welcome.guid

    @property
    def join_url(self) -> str:
        """What a phone opens; empty unless we are a presenter."""
        return self._welcome.join_url

    @property
    def join_code(self) -> str:
        """What people can type instead; empty unless we are a presenter."""
        return self._welcome.join_code

    # --- the door: for presenters, else ``presenters_only`` -------------------------------

    async def new_code(self, *, keep: bool = True) -> None:
        """Replace ``join_url`` and ``join_code``.

        Args:
            keep: whether those who are inside stay. If not, the class ends for them: that also
                unlocks the door, and forgets who was removed.
        """
        await self._order("code" if keep else "end")

    async def lock(self, locked: bool = True) -> None:
        """Keep newcomers out, or let them in again. Those who are inside can always come back."""
        await self._order("lock" if locked else "unlock")

    async def remove(self, device_id: str) -> None:
        """Disconnect a device, and keep it out until the class ends.

        Raises:
            ValueError: that is not a device's id.
        """
        await self._order("remove", device_id=_checked_device(device_id))

    async def readmit(self, device_id: str) -> None:
        """Undo :meth:`remove`."""
        await self._order("readmit", device_id=_checked_device(device_id))

    async def restrict_hosting(self, on: bool = True) -> None:
        """Let only presenters' devices host, and those that they let in; or any device again."""
        await self._order("restrict" if on else "unrestrict")

    async def _order(self, order: str, **more: str) -> None:
        # The latest order wins, so this one must be later than all, even if the clock was put back.
        door, now = self._welcome.door, int(time.time() * 1000)
        self._last_order = max(now, self._last_order + 1, door.latest + 1 if door else 0)
        await self.send({"ftweb": "door", "order": order, "at": self._last_order, **more})

    # --- requests and messages ------------------------------------------------------------

    async def send(self, payload: Any, timeout: float | None = None) -> Any:
        """Send a request and return the handler's reply. It takes effect exactly once.

        It is resent across reconnects and host changes until it is answered. A timeout or
        cancellation does not withdraw it.

        Args:
            payload: any JSON value within the limits.
            timeout: seconds to wait; ``None``: as long as it takes.

        Raises:
            RequestError: the answer is an error; ``code`` says which. ``closed``: the connection
                was closed first, and nobody knows whether the request was carried out.
            TypeError: ``payload`` is not JSON.
            TimeoutError: no answer came in time.
            ConnectError: the connection has ended for good.
        """
        self._check_open()
        sent = _encode_payload(payload)
        if isinstance(payload, dict) and payload.get("type") in self._welcome.sealed:
            from ftweb.client.presenter_keys import seal_message

            sealed = seal_message(payload, self.client_id, self._welcome.sealing_key)
            serial = self.session.request(sealed, self._loop.time(), message=sent)
        else:
            serial = self.session.request(sent, self._loop.time())
        self.flush()
        future: asyncio.Future[events.ReplyReceived] = self._loop.create_future()
        self._replies[serial] = future
        try:
            async with asyncio.timeout(timeout):
                replied = await future
        finally:
            self._replies.pop(serial, None)
        if replied.error is not None:
            raise replied.error.as_error()
        return replied.payload

    def on_receive(self, handler: Callable[[Any], object]) -> Callable[[], None]:
        """Call ``handler(payload)`` for each message from now on, instead of keeping messages for
        iteration. Returns a function that unsubscribes."""
        return _subscribe(self._on_message, handler)

    def __aiter__(self) -> Connection:
        return self

    async def __anext__(self) -> Any:
        """The next message. While nobody iterates, the latest ``OUTBOX_REPLAY`` are kept."""
        while not self._inbox:
            if self._error is not None:
                raise self._error
            if self._closed:
                raise StopAsyncIteration
            self._arrived.clear()
            await self._arrived.wait()
        return self._inbox.popleft()

    # --- live values ----------------------------------------------------------------------

    def live(self, topic: str, value: Any, *, group: str | None = None) -> None:
        """Set this client's value of a topic, for everybody or for one of its device's groups.

        ``None`` withdraws it. A refusal that only the relay can make is logged as a warning.

        Raises:
            RequestError: ``too_large``, ``too_deep``, ``too_many_values``, ``unknown_topic`` or
                ``presenters_only``.
            TypeError, ValueError: ``value`` is not JSON, or a name is bad.
            ConnectError: the connection has ended for good.
        """
        self._live.set(self._channel(topic, group, presenter=self.presenter), value)

    def on_live(
        self, topic: str, handler: Callable[[Any, str], object], *, group: str | None = None
    ) -> Callable[[], None]:
        """Call ``handler(value, device_id)`` with the others' current values and each new one, or
        only those for one group. ``None`` ends a value. Returns a function that unsubscribes."""
        return self._live.listen(self._channel(topic, group, presenter=True), handler)

    def _channel(self, topic: str, group: str | None, *, presenter: bool) -> tuple[str, str]:
        self._check_open()
        channel, topics = channel_of(topic, group), self._welcome.topics
        # A bridge knows no topics until the app has first been hosted.
        if topics != {} and (
            no := refusal(topics or {}, channel, presenter=presenter, member=True)
        ):
            raise no.as_error()
        return channel

    # --- sealed values --------------------------------------------------------------------

    @property
    def sealing_key(self) -> str:
        """This device's public key, as 64 hex digits. Others need it to seal values for it."""
        return self._keys[0].public

    def seal(self, value: Any, *, device_id: str = "", key: str = "") -> str:
        """Encrypt a value into a string that only the recipient can read.

        Args:
            value: any JSON value within the limits.
            device_id: the device that can open it; by default presenters can.
            key: that device's ``sealing_key``. It is checked against the id, so any source will do.

        Raises:
            RequestError: ``value`` is too large, or ``key`` is not that device's.
            TypeError: ``value`` is not JSON.
        """
        from ftweb.client import sealing

        to = self._welcome.sealing_key
        if device_id or key:
            to = sealing.key_of(device_id, key)
        return sealing.seal(bytes(_encode_payload(value)), to)

    def open(self, sealed: Any) -> Any:
        """Decrypt a value that was sealed for this device or, if we are one, for presenters.

        Anybody could have sealed it, so validate it like a message.

        Raises:
            RequestError: ``bad_seal``: it was sealed for somebody else, or damaged.
        """
        from ftweb.client import sealing

        return sealing.open_sealed(sealed, self._keys)

    # --- state and status -----------------------------------------------------------------

    @property
    def state(self) -> Any:
        """The app's latest state; ``None`` until it arrives. Each change creates a new value. Do
        not modify it."""
        return self.session.state.value

    def on_state(self, handler: Callable[[Any], object]) -> Callable[[], None]:
        """Call ``handler(state)`` now, if there is a state, and at each change. Returns a function
        that unsubscribes."""
        end = _subscribe(self._on_state, handler)
        if self.session.state.index:
            _call([handler], self.state)
        return end

    async def wait_for(self, predicate: Callable[[Any], Any], timeout: float | None = None) -> Any:
        """Wait until ``predicate(state)`` is true and return that state.

        Raises:
            TimeoutError: it did not become true in time.
            ConnectError: the connection has ended for good.
        """
        return await self._wait(self.on_state, predicate, timeout)

    @property
    def status(self) -> ConnectionStatus:
        """The current status."""
        return status_of(self.session)

    def on_status(self, handler: Callable[[ConnectionStatus], object]) -> Callable[[], None]:
        """Call ``handler(status)`` now and at each change. Returns an unsubscribe function."""
        end = _subscribe(self._on_status, handler)
        _call([handler], self.status)
        return end

    async def wait_for_status(
        self, predicate: Callable[[ConnectionStatus], Any], timeout: float | None = None
    ) -> ConnectionStatus:
        """Wait until ``predicate(status)`` is true and return that status."""
        status: ConnectionStatus = await self._wait(self.on_status, predicate, timeout)
        return status

    def on_outcome(self, handler: Callable[[events.Outcome], object]) -> Callable[[], None]:
        """Call ``handler(outcome)`` when a request's final result differs from its provisional
        reply (``status.provisional``). Returns a function that unsubscribes."""
        return _subscribe(self._on_outcome, handler)

    def answer_notice(self, notice: str, choice: str = "") -> None:
        """Dismiss one of ``status.notices``, or take one of its choices; both by their ids.

        The notice goes once that has taken effect. Nothing is sent again after a reconnect.
        """
        self._check_open()
        if self._send_frame is not None:
            self._send_frame(frames.Answer(notice=notice, choice=choice))

    # --- for the reconnecting socket ------------------------------------------------------

    def attach(self, send_frame: Callable[[frames.Frame], None], nonce: str) -> None:
        """Start using a new socket. ``nonce`` comes from the bridge's challenge."""
        self._send_frame = send_frame
        address = self.session.origin.partition("://")[2]
        self.session.on_open(self._loop.time(), self._prover.hello("socket", address, nonce))
        self.flush()

    def detach(self, reason: ConnectError | None) -> None:
        """Stop using the socket, which has closed."""
        self._send_frame = None
        self._live.attach(None)
        if reason is None:
            self.session.on_close()
        else:
            self.session.on_close(frames.Failure(code=reason.code, message=reason.message))
        self._act()
        self._tell_status()

    def flush(self) -> None:
        """Send the session's queued frames."""
        for frame in self.session.frames_to_send():
            if self._send_frame is not None:
                self._send_frame(frame)

    def take(self, frame: frames.Frame) -> events.Refused | None:
        """Handle a frame from the bridge. Return the refusal, if the bridge is about to close."""
        self.session.receive(frame, self._loop.time())
        if type(frame) is frames.Live:
            self._live.receive(frame)
            return None
        if type(frame) is frames.Welcome and not self._live.send:
            self._live.attach(self._send_frame)
        self.flush()
        return self._act()

    def end(self, error: ConnectError | None) -> None:
        """Close for good, and wake all waiters."""
        if self._closed:
            return
        self._closed, self._error = True, error
        message = "The connection was closed first; whether it was carried out is not known."
        failure = frames.Failure(code="closed", message=message)
        for serial, reply in self._replies.items():
            if not reply.done():
                reply.set_result(events.ReplyReceived(serial=serial, error=failure))
        for waiter in self._waiters:
            if not waiter.done():
                waiter.set_exception(error or _closed_error())
        self._arrived.set()

    # --- inside ---------------------------------------------------------------------------

    def _act(self) -> events.Refused | None:
        refused = None
        for event in self.session.events():
            match event:
                case events.ReplyReceived():
                    future = self._replies.get(event.serial)
                    if future is not None and not future.done():
                        future.set_result(event)
                case events.Outcome():
                    _call(self._on_outcome, event)
                case events.StateChanged():
                    _call(self._on_state, event.value)
                case events.Received():
                    if self._on_message:
                        _call(self._on_message, event.payload)
                    else:
                        self._inbox.append(event.payload)
                        self._arrived.set()
                case events.StatusChanged() | events.Welcomed():
                    self._tell_status()
                case events.Refused():
                    refused = event
        return refused

    @property
    def _welcome(self) -> frames.Welcome:
        assert self.session.welcome is not None, "connections are handed out once welcomed"
        return self.session.welcome

    def _check_open(self) -> None:
        if self._closed:
            raise self._error or _closed_error()

    def _tell_status(self) -> None:
        if self._on_status:
            _call(self._on_status, self.status)

    async def _wait(
        self,
        subscribe: Callable[[Callable[[Any], object]], Callable[[], None]],
        predicate: Callable[[Any], Any],
        timeout: float | None,
    ) -> Any:
        self._check_open()
        future: asyncio.Future[Any] = self._loop.create_future()

        def check(value: Any) -> None:
            if future.done():
                return
            try:
                if predicate(value):
                    future.set_result(value)
            except Exception as error:
                future.set_exception(error)

        end = subscribe(check)
        self._waiters.add(future)
        try:
            async with asyncio.timeout(timeout):
                return await future
        finally:
            self._waiters.discard(future)
            end()


def _checked_device(device_id: str) -> str:
    if not re.fullmatch("[0-9a-f]{12,32}", device_id):
        raise ValueError(f"{device_id!r} is not a device's id, which has 32 hex digits.")
    return device_id


def _closed_error() -> ConnectError:
    return ConnectError("The connection has been closed.", code="closed")


def _encode_payload(payload: Any) -> msgspec.Raw:
    """Encode the payload now, so that later changes to the object do not affect resends."""
    try:
        codec.check_payload(payload)
    except LimitError as error:
        raise RequestError(error.message, code=error.code) from None
    except FrameError as error:
        raise TypeError(error.message) from None
    return msgspec.Raw(msgspec.json.encode(payload))


def _subscribe[T](
    handlers: list[Callable[[T], object]], handler: Callable[[T], object]
) -> Callable[[], None]:
    # The wrapper keeps two subscriptions of the same function apart.
    def call(value: T) -> object:
        return handler(value)

    def end() -> None:
        if call in handlers:
            handlers.remove(call)

    handlers.append(call)
    return end


def _call[T](handlers: list[Callable[[T], object]], value: T) -> None:
    for handler in tuple(handlers):
        try:
            handler(value)
        except Exception:
            _LOG.exception("a handler given to the connection raised")
