"""What app authors use: a server, its handler, its state.

::

    import ftweb

    server = ftweb.init_server("classroom-vote", state={"ballots": {}})

    @server.on("vote")
    def vote(source: ftweb.Source, choice: Literal["A", "B"]):
        with server.change() as state:
            state["ballots"][source.device_id] = choice
        return {"accepted": True}

A handler runs once for each request, in whichever tab hosts. Its changes and messages take effect
together, once a quorum has them. If it raises an error, none of them do. Only the state outlives
the host, so keep nothing important in module variables.
"""

from __future__ import annotations

import asyncio
import inspect
import os
import time
import unicodedata
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple, Protocol, cast

from ftweb.app.api.group import Group
from ftweb.app.api.hashing import Hasher
from ftweb.app.api.hooks import Handler, Hooks, every_milliseconds, milliseconds, name_of
from ftweb.app.api.messages import TYPE, MessageHandler, Source
from ftweb.app.api.transaction import CURRENT, ON_DEMAND, Transaction, Undone
from ftweb.app.disk.diskless import DirectoryComparer, DisklessGuard
from ftweb.app.disk.workspace import IMPORTING, Workspace
from ftweb.app.machine.agenda import Agenda
from ftweb.app.state import payload
from ftweb.app.state.private import Places
from ftweb.app.state.view import view
from ftweb.errors import FtwebError
from ftweb.limits import CHANGE_BYTES, CONNECTIONS, STANDBYS, STATE_BYTES, STATE_BYTES_MOST
from ftweb.protocol.frames import Topic
from ftweb.raft.types import Json

NAME_BYTES: Final = 63
"""A DNS label: the name is a DNS-SD service instance name (RFC 6763, section 4.1.1)."""

HTTP_CLIENT: Final = "http-"
"""Prefix of the client ids under which a host submits HTTP requests. Real client ids are hex
digits, so they never match."""

HTTP_ROUTE: Final = f"{HTTP_CLIENT}route "
"""Followed by its method and path, this is a route's client id for the watchdog."""

HTTP_VIEW: Final = f"{HTTP_CLIENT}view "
"""The same for a route that has VIEW_SECONDS."""

NOT_ASYNC: Final = 'With replication="active" a handler cannot be async: consensus waits for it.'

_READ_OUT_OF_TURN: Final[ContextVar[tuple[Json] | None]] = ContextVar("read", default=None)
"""The state that a route has last read, if others did not have to wait for it then."""


class Committed(Protocol):
    """What an app reads outside its handlers: a :class:`ftweb.app.Machine`."""

    @property
    def state(self) -> Json: ...
    @property
    def agenda(self) -> Agenda: ...


class _Initial(NamedTuple):
    state: Json
    agenda: Agenda


class Server:
    """An app's server. Create it with :func:`init_server` at the top level of ``app.py``.

    Attributes:
        name: the server's name on the network.
        on_quorum_loss, hosting, standbys, replication, ack, version: as given to
            :func:`init_server`.
        hooks: the jobs, and the functions for presence and upgrades.
        handler: the function that :meth:`on_receive` decorates, if any.
        databases, folders: the declared paths, from the app's directory. Folders end in ``/``.
        atomic_requests: False if routes follow gunicorn's rules (:meth:`database`).
        is_web_app: it has no ``app.py`` (:mod:`ftweb.app.web_app`); set by the loader.
        workspace: the app's real files; set by the loader.
        guard: watches those on a host, if the app has no disk; set by the loader.
        directory: the working directory for the app's functions; None leaves it as it is.
        web: the ASGI or WSGI application that answers HTTP; None until :meth:`mount` is used.
        replicates_http: whether requests to it go through the log when they may change something.
        http_handler: runs those requests; set by the tab (:mod:`ftweb.flyweb.replicated`).
        sealed_types: the types of message that clients seal.
        shows_errors: tells everybody what a handler raised, not only presenters; for simulations.
    """

    def __init__(
        self,
        name: str,
        *,
        state: Any = None,
        on_quorum_loss: Literal["wait", "continue"] = "wait",
        hosting: Literal["anyone", "trusted"] | None = None,
        standbys: int = STANDBYS,
        replication: Literal["passive", "active"] = "passive",
        ack: Literal["quorum", "leader"] = "quorum",
        version: int = 1,
        leave_after: float | None = None,
        state_limit: int = STATE_BYTES,
        audit: bool = False,
    ) -> None:
        self.name = check_name(name)
        self.on_quorum_loss = _check_choice("on_quorum_loss", on_quorum_loss, ("wait", "continue"))
        self._hosting_is_given = hosting is not None
        self.hosting = _check_choice(
            "hosting", "anyone" if hosting is None else hosting, ("anyone", "trusted")
        )
        if type(standbys) is not int or not 1 <= standbys <= CONNECTIONS:
            raise ValueError(f"standbys is a number from 1 to {CONNECTIONS}, not {standbys!r}.")
        self.standbys = standbys
        self.state_limit = _check_state_limit(state_limit)
        self.replication = _check_choice("replication", replication, ("passive", "active"))
        self.ack = _check_choice("ack", ack, ("quorum", "leader"))
        if replication == "active" and ack == "leader":
            raise ValueError(
                'replication="active" needs ack="quorum": nobody has checked an early reply.'
            )
        if type(audit) is not bool:
            raise ValueError(f"audit is True or False, not {audit!r}.")
        self.audit = audit
        self.hooks = Hooks(version=version, leave_after=leave_after)
        self.version = version
        self.handler: Handler | None = None
        self.directory: Path | None = None
        self.databases: list[str] = []
        self.folders: list[str] = []
        self.atomic_requests = True
        self._undoes_commits = False
        self.is_web_app = False
        self.workspace: Workspace | None = None
        self.guard: DisklessGuard | DirectoryComparer | None = None
        self.web: Any = None
        self.web_kind: str | None = None
        self.hasher: Hasher | None = None
        self.replicates_http = True
        self.http_handler: Handler | None = None
        self.shows_errors = False
        self.sealed_types: list[str] = []
        self._handlers: dict[str, MessageHandler] = {}
        self._takes_source = False
        self._initial = payload.check(
            {} if state is None else state, what="The initial state", limit=CHANGE_BYTES
        )
        if Places(self._initial) and (replication, on_quorum_loss) != ("passive", "continue"):
            raise ValueError(
                'Private places need replication="passive" and on_quorum_loss="continue". '
                'Use hosting="trusted" to keep the state from phones.'
            )
        self._committed: Committed = _Initial(self._initial, Agenda())
        self._clock: Callable[[], float] = lambda: time.time() * 1000
        self._commit_event: asyncio.Event | None = None

    # --- for the app ----------------------------------------------------------------------

    def typed_as[S](self, state_type: type[S], /) -> TypedServer[S]:
        """Tell type checkers the type of the state, and return this same server.

        Write ``server = ftweb.init_server(…).typed_as(State)``. A misspelt key of the TypedDict
        ``State`` then fails mypy and pyright. Nothing is checked while the app runs.
        """
        return cast("TypedServer[S]", self)

    def on[F: Handler](
        self, message_type: str, *, presenter: bool = False, sealed: bool = False
    ) -> Callable[[F], F]:
        """Decorator: this function answers messages of one type.

        ``{"type": "vote", "choice": "A"}`` calls the function of ``@server.on("vote")`` with
        ``choice="A"``. Each parameter needs a type annotation, except ``source``, which receives
        the :class:`Source`. A message that does not fit is refused (``bad_message``). The function
        may be ``async``. It returns the reply, any JSON value, or refuses by raising
        :class:`ftweb.Refusal`.

        Args:
            message_type: the ``type`` of the messages.
            presenter: only presenters may send them; others are refused (``presenters_only``).
            sealed: clients encrypt them, and only a presenter's tab runs the function. So a phone
                that stands by or hosts cannot read them.

        Raises:
            TypeError: the function cannot be called with what is in a message.
            ValueError: another function answers this type.
        """
        if not isinstance(message_type, str):
            raise TypeError('on() needs the type of the messages: write @server.on("vote").')
        if message_type in self._handlers:
            other = name_of(self._handlers[message_type])
            raise ValueError(f"Messages of type {message_type!r} are answered by {other} already.")

        def decorate(function: F) -> F:
            self._check_async(function)
            self._handlers[message_type] = MessageHandler(
                message_type, function, presenter=presenter
            )
            self.sealed_types += [message_type] * sealed
            return function

        return decorate

    def on_receive[F: Handler](self, handler: F) -> F:
        """Decorator: this function answers all messages that no :meth:`on` handler takes.

        It is called with ``(message)`` or ``(message, source)``, may be ``async``, and returns the
        reply, any JSON value. It refuses by raising :class:`ftweb.Refusal`.

        Raises:
            TypeError: the function has a different signature.
            ValueError: there is a handler already.
        """
        if self.handler is not None:
            raise ValueError(
                f"Server {self.name!r} has a handler already, {name_of(self.handler)}. To "
                'have a function for each type of message, use @server.on("vote").'
            )
        self._check_async(handler)
        self._takes_source = _takes_source(handler)
        self.handler = handler
        return handler

    def job[F: Handler](self, function: F) -> F:
        """Decorator: :meth:`after` can schedule this function.

        It runs like a handler, but has no sender and no reply. If it raises, it changes nothing and
        is not tried again, and the terminal says so. Jobs are saved by the function's name.

        Raises:
            ValueError: another job has that name.
        """
        self._check_async(function)
        self.hooks.add_job(function)
        return function

    def after(self, seconds: float, job: Handler, /, **arguments: Any) -> str:
        """Call ``job(**arguments)`` once, this long from now, if the running request commits.

        Jobs run in order of time, on whichever tab hosts then. If none does, they run as soon as
        one is back, before any request.

        Args:
            seconds: up to a year. With 0 or less it runs next.
            job: a function under :meth:`job`.
            arguments: JSON values; they are copied.

        Returns:
            An id for :meth:`cancel`, which can be kept in the state.

        Raises:
            TypeError, ValueError: that is no job, or it cannot be called in this way.
            FtwebError: ``too_many_jobs``. Or no handler is running.
        """
        transaction = self._require_transaction("after()")
        wait = milliseconds(seconds, "The time for after()")
        return transaction.schedule(self.hooks.job_name(job, arguments), wait, arguments)

    def cancel(self, job: str | None) -> bool:
        """Cancel a job by the id from :meth:`after`, if the running request commits.

        Returns:
            False if it has run or was cancelled before, or if ``job`` is None.

        Raises:
            FtwebError: no handler is running.
        """
        given: object = job
        if not isinstance(given, str | None):
            raise TypeError(f"cancel() needs the id that after() has returned, not {job!r}.")
        return self._require_transaction("cancel()").cancel(job or "")

    def every[F: Handler](self, seconds: float) -> Callable[[F], F]:
        """Decorator: run this function as a job every so many seconds, without arguments.

        The first run comes that long after the app was first hosted. Runs that were missed while
        nobody hosted are made up for once.
        """
        period = every_milliseconds(seconds)

        def decorate(function: F) -> F:
            self._check_async(function)
            self.hooks.add_timer(function, period)
            return function

        return decorate

    def on_join[F: Handler](self, function: F) -> F:
        """Decorator: call this function with the :class:`Source` of each device that arrives.

        It runs like a job, once for a device however many pages it has, and before any of its
        requests. It runs again only after the device has left.
        """
        self._check_async(function)
        self.hooks.add_presence("join", function)
        return function

    def on_leave[F: Handler](self, function: F) -> F:
        """Decorator: the same for a device that has been away for ``leave_after`` seconds.

        It gets the source that the device had when it joined.
        """
        self._check_async(function)
        self.hooks.add_presence("leave", function)
        return function

    def present(self) -> list[str]:
        """The ids of the devices that have joined and not left, in order of arrival.

        A device is listed in its ``on_join``, and not in its ``on_leave``.

        Raises:
            FtwebError: the app has none of ``on_join``, ``on_leave`` and ``leave_after``.
        """
        if not self.hooks.leave_after:
            raise FtwebError(
                "present() needs presence, which this app has not asked for. Write "
                "init_server(…, leave_after=30), or put @server.on_join on a function.",
                code="handler_failed",
            )
        return list((self._current_transaction() or self._committed).agenda.present)

    def live(
        self,
        topic: str,
        *,
        presenter: bool = False,
        to: Literal["everybody", "presenters"] = "everybody",
    ) -> None:
        """Declare a topic of live values, which pages pass to each other (docs/apps/handlers.md).

        Args:
            topic: its name.
            presenter: only presenters may send them.
            to: who gets them.

        Raises:
            ValueError: the name is bad or taken, there are too many, or a handler is running.
        """
        if self._running_transaction() is not None:
            raise ValueError("live() declares a topic, at the top level of app.py. Pages send.")
        to = _check_choice("to", to, ("everybody", "presenters"))
        self.hooks.add_topic(topic, Topic(presenter=bool(presenter), to=to))

    def upgrade[F: Handler](self, version: int) -> Callable[[F], F]:
        """Decorator: this function brings a saved state from the version before to this one.

        It gets the state as plain JSON values, and changes it or returns a new one. It runs on the
        laptop when the app starts, and is no handler: it cannot send or schedule anything.

        Raises:
            ValueError: the app's ``version`` is lower, or another function has this step.
        """
        self.hooks.check_step(version)

        def decorate(function: F) -> F:
            self.hooks.add_upgrade(version, function)
            return function

        return decorate

    def describe_with(self, module: str) -> None:
        """Name the module that puts the app's data into words, for notices and commands.

        Only the laptop imports it, in a process of its own. It may have any of these:

        - ``list_items(state)`` gives an :class:`ftweb.Item` for each thing that a person would
          miss, the most important first.
        - ``describe_requests(state, requests, archive)`` gives a sentence or None for each
          :class:`ftweb.PastRequest`. ``archive`` has the archived values by their keys.
        - ``ADVICE`` is a sentence that says how to get back what was set aside.
        - ``list_parts(state)`` gives an :class:`ftweb.Part` for each thing that gets a verdict.
        - ``describe_difference(logged, signed, devices)`` says in a sentence how a state differs
          from what the signed requests give. ``devices`` are the phones that have computed it.

        Any of these words may be an :class:`ftweb.Phrase`, which pages translate.

        Raises:
            TypeError: ``module`` is not a module's name.
        """
        given: object = module
        if not (isinstance(given, str) and all(map(str.isidentifier, given.split(".")))):
            raise TypeError(f'describe_with() needs a name such as "describing", not {module!r}.')
        self.hooks.describing_module = module

    def mount(self, app: Any, *, kind: Literal["asgi", "wsgi"] | None = None) -> None:
        """Serve HTTP and WebSockets with an ASGI or WSGI application, such as Starlette or Flask.

        It gets every request that does not match a page file. All routes can read the state
        (:meth:`get_state`). POST, PUT, PATCH and DELETE routes can also change it (:meth:`change`)
        and send messages. Their response is sent after the commit, and a status of 400 or more
        commits nothing. See ``docs/apps/http.md``.

        Args:
            app: the application.
            kind: which of the two it is, if its signature does not tell.

        Raises:
            TypeError: ``app`` is not callable.
            ValueError: ``kind`` is unknown, an application is already mounted, or replication is
                active.
        """
        if not callable(app):
            raise TypeError(f"mount() needs an ASGI or WSGI application, not {app!r}.")
        if kind not in (None, "asgi", "wsgi"):
            raise ValueError(f'mount() takes kind="asgi" or kind="wsgi", not {kind!r}.')
        if self.web is not None:
            raise ValueError(f"Server {self.name!r} has an application for HTTP already.")
        if self.replication == "active":
            raise ValueError(
                'mount() needs replication="passive": nobody can check what a host answers over '
                "HTTP."
            )
        self.web, self.web_kind = app, kind

    def database(
        self, path: str | os.PathLike[str], *, atomic_requests: bool | None = None
    ) -> None:
        """Replicate a SQLite database, which the app opens as usual. Call this in ``app.py``.

        What a route commits stays, whatever its status. A handler or job that fails changes
        nothing. If the file comes with the app, it is the first content. It is never changed.
        See ``docs/reference/databases.md``.

        Args:
            path: the file, from the app's directory.
            atomic_requests: holds for all of the app's routes. With True, one that fails loses its
                commits too. With False they behave as under gunicorn: one that fails keeps even its
                changes of the state, each has 30 s, and timers work.

        Raises:
            ValueError: the path is not inside the app's directory, or replication is active.
        """
        self._declare(self.databases, path, "database")
        self._choose_rule(atomic_requests)

    def folder(self, path: str | os.PathLike[str], *, atomic_requests: bool | None = None) -> None:
        """Replicate a folder, such as one for uploads, in the same way as a :meth:`database`.

        Raises:
            ValueError: the path is not inside the app's directory, or replication is active.
        """
        self._declare(self.folders, path, "folder")
        self._choose_rule(atomic_requests)

    def _choose_rule(self, atomic_requests: bool | None) -> None:
        if atomic_requests is not None:
            self.atomic_requests &= bool(atomic_requests)
            self._undoes_commits = True

    @property
    def undone_at_failure(self) -> Undone:
        """What a route loses if it raises, or answers with a status of 400 or more."""
        if not self.atomic_requests:
            return "nothing"
        return "everything" if self._undoes_commits else "all but files"

    def _declare(self, names: list[str], path: str | os.PathLike[str], what: str) -> None:
        if self.replication == "active":
            raise ValueError(f'{what}() needs replication="passive": only the host has the files.')
        if self.workspace is not None:
            raise ValueError(f"{what}() works only while app.py is imported.")
        name = os.fspath(path)  # tools such as `flask routes` import the app too
        if (workspace := IMPORTING.get()) is not None:
            name = workspace.declare(path, folder=names is self.folders)
        if name not in names:
            names.append(name)
        if not self._hosting_is_given:
            self.hosting = "trusted"  # every standby holds the sessions and password hashes

    def change(self) -> AbstractContextManager[Any]:
        """``with server.change() as state:`` yields a draft of the state to change.

        See :mod:`ftweb.app.state.draft`. If the block raises, it has changed nothing.

        Raises:
            FtwebError: no handler is running.
        """
        return self._require_transaction("change()").change()

    def commit_change(self, patch: Any) -> None:
        """Change the state with a JSON Patch (RFC 6902): a list of operations.

        Raises:
            FtwebError: ``bad_change``: it does not apply, and has changed nothing. Or no handler
                is running.
        """
        self._require_transaction("commit_change()").commit_change(patch)

    def commit_state(self, value: Any) -> None:
        """Replace the whole state. Only the difference is sent, but finding it takes time.

        Raises:
            TypeError, ValueError, LimitError: the value is not JSON, or too large.
            FtwebError: no handler is running. Or a route has read the state without keeping others
                waiting, and they have changed it since.
        """
        transaction = self._require_transaction("commit_state()")
        read = None if self._running_transaction() else _READ_OUT_OF_TURN.get()
        if read is not None and not payload.same(read[0], transaction.recorder.root):
            raise FtwebError(
                "The state has changed since get_state(), and commit_state() would undo that. "
                "Read and change it inside `with server.change() as state:`.",
                code="handler_failed",
            )
        transaction.commit_state(value, limit=self.state_limit)
        _READ_OUT_OF_TURN.set(None)

    def move(self, source: str, target: str) -> None:
        """Move a value of any size within the state. Both are JSON Pointers, such as ``/polls``.

        Every page is then sent the whole state, so keep this for rare and large steps.

        Raises:
            FtwebError: ``bad_change``: it cannot be moved. Or a :meth:`change` block is open.
        """
        self._require_transaction("move()").move(source, target)

    def archive(self, key: str, source: str, about: Any = None) -> None:
        """Move the value at a JSON Pointer out of the state, into the presenters' archive.

        ``state["_archive"][key]`` keeps ``about``, and the value as ``waiting``. Once a bridge has
        sealed and saved the value, the manifest ``file`` takes its place.

        Raises:
            FtwebError: as for :meth:`move`, or the key is in use.
        """
        self._require_transaction("archive()").archive(key, source, about)

    def state_bytes(self, member: str | None = None) -> int:
        """The size of the state as JSON, or of one of its members; 0 if it has no such member.

        It is measured each time, so do not ask with each vote.
        """
        transaction = self._current_transaction()
        root = self._committed.state if transaction is None else transaction.recorder.root
        measure = payload.size if transaction is None else transaction.recorder.measure
        if member is None:
            return measure(root)
        return measure(root[member]) if isinstance(root, dict) and member in root else 0

    def has_room(self, size: int) -> bool:
        """Whether the state could grow by so many bytes, and stay within its limit.

        In a handler it is measured only when it is nearly that large, so this is usually fast.
        """
        transaction, most = self._current_transaction(), self.state_limit - size
        if transaction is None:
            return self.state_bytes() <= most
        return transaction.is_state_within(most)

    def get_state(self) -> Any:
        """A plain copy of the state, with what this request has changed so far.

        To read part of a large state without copying it all, use :meth:`change`. Outside a handler,
        this returns the state last committed here, or the initial state.
        """
        if (transaction := self._current_transaction()) is None:
            if ON_DEMAND.get() is not None:
                _READ_OUT_OF_TURN.set((payload.clone(self._committed.state),))
            return payload.clone(self._committed.state)
        _READ_OUT_OF_TURN.set(None)
        return payload.clone(transaction.recorder.check_whole(transaction.recorder.root))

    def time(self) -> float:
        """Seconds since 1970, like :func:`time.time`, on a clock that all hosts share.

        It follows the laptop's clock, whichever device hosts, and is fixed while a handler runs. It
        goes back only to correct a wrong clock: when it is more than five minutes ahead of the
        laptop's, and the bridge restarts or goes on after losing its quorum.
        """
        transaction = self._running_transaction()
        return (self._clock() if transaction is None else transaction.at) / 1000

    def accepted_at(self) -> float:
        """When the running request was first accepted.

        That is :meth:`time`, unless the request runs again after a partition. Use it for what must
        come out the same then, such as dates and points for speed.
        """
        transaction = self._running_transaction()
        return self.time() if transaction is None else transaction.accepted / 1000

    @property
    def random(self) -> Random:
        """Random numbers for the running handler: ``server.random.choice(names)``.

        The seed is logged with the request, so the run can be repeated and checked. Every replica
        sees it: do not make secrets from it.

        Raises:
            FtwebError: no handler is running.
        """
        return self._require_transaction("server.random").generator

    def public_state(self) -> Any:
        """Like :meth:`get_state`, without the members whose names begin with ``_``.

        Use it for HTTP responses, since anybody on the network may ask.
        """
        return view(self.get_state())

    async def changed(self) -> None:
        """Wait for the next commit. Useful in routes that stream updates.

        Read the state, wait, then read it again.
        """
        if self._commit_event is None:
            self._commit_event = asyncio.Event()
        await self._commit_event.wait()

    def send(self, client_id: str | Iterable[str], message: Any) -> None:
        """Send a message to one client, or several, if this request commits.

        Args:
            client_id: ``source.client_id`` of the receiver, or ``source.device_id`` for all of its
                pages, or several of either.
            message: any JSON value; it is copied.

        Raises:
            FtwebError: ``bad_reply``: it is not JSON or is too large. Or no handler is running.
        """
        if client_id is None:
            raise TypeError("send() needs a client id; broadcast() sends to everybody.")
        self._require_transaction("send()").send(client_id, message)

    def group(self, name: str) -> Group:
        """The devices that see what ``_in`` holds under this name, as ``ours[name]``.

        It has ``add(device_id)``, ``remove(device_id)``, ``members()`` and ``send(message)``. See
        ``docs/apps/handlers.md``.

        Raises:
            TypeError, ValueError: the name is not a line of 1 to 64 characters.
        """

        def members(group: str) -> Iterable[str]:
            return (self._current_transaction() or self._committed.agenda.groups).members(group)

        return Group(name, self._require_transaction, members)

    def broadcast(self, message: Any) -> None:
        """Send a message to every client, if this request commits.

        Raises:
            FtwebError: as for :meth:`send`.
        """
        self._require_transaction("broadcast()").send(None, message)

    # --- for the runtime ------------------------------------------------------------------

    @property
    def initial_state(self) -> Json:
        """The state that the first host starts from; a copy."""
        return payload.clone(self._initial)

    @property
    def has_disk(self) -> bool:
        """Whether the app has declared a database or a folder. A web app counts as if it had."""
        return bool(self.databases or self.folders or self.is_web_app)

    @property
    def handler_names(self) -> list[str]:
        """The handled message types, followed by the name of the fallback handler."""
        others = [] if self.handler is None else [f"{name_of(self.handler)}()"]
        return [*self._handlers, *others]

    @property
    def message_functions(self) -> dict[str, Handler]:
        """The functions under :meth:`on`, by the type of their messages."""
        return {name: handler.function for name, handler in self._handlers.items()}

    @property
    def message_handlers(self) -> dict[str, MessageHandler]:
        """The same, with the members that each takes."""
        return dict(self._handlers)

    def follow(self, committed: Committed, clock: Callable[[], float]) -> None:
        """Set the state and the clock (in milliseconds) that are used outside handlers."""
        self._committed = committed
        self._clock = clock

    def notify_changed(self) -> None:
        """Wake the callers of :meth:`changed`."""
        if self._commit_event is not None:
            self._commit_event.set()
            self._commit_event = None

    def handler_for(self, client_id: str, message: Any) -> Handler | None:
        """The handler for a message or an HTTP request, if there is one."""
        if client_id.startswith(HTTP_CLIENT):
            return self.http_handler
        return self._handler_of(message) or self.handler

    def call(self, message: Any, source: Source, serial: int = 0) -> Any:
        """Call the handler, with :data:`CURRENT` already set. Returns a reply or an awaitable."""
        if self.http_handler is not None and source.client_id.startswith(HTTP_CLIENT):
            return self.http_handler(message, source, serial)
        handler = self._handler_of(message)
        if handler is not None:
            return handler(message, source)
        assert self.handler is not None
        return self.handler(message, source) if self._takes_source else self.handler(message)

    def _check_async(self, handler: Handler) -> None:
        if self.replication == "active" and inspect.iscoroutinefunction(handler):
            raise TypeError(NOT_ASYNC)

    def _handler_of(self, message: Any) -> MessageHandler | None:
        message_type = message.get(TYPE) if type(message) is dict else None
        return self._handlers.get(message_type) if type(message_type) is str else None

    def _current_transaction(self, *, writes: bool = False) -> Transaction | None:
        """The caller's transaction. An HTTP route gets one when it first asks."""
        transaction = self._running_transaction()
        if transaction is None and (demand := ON_DEMAND.get()) is not None:
            return demand(writes)
        return transaction

    def _running_transaction(self) -> Transaction | None:
        current = CURRENT.get()
        if current is None or current[0] is not self or not current[1].running:
            return None
        return current[1]

    def _require_transaction(self, what: str) -> Transaction:
        transaction = self._current_transaction(writes=True)
        if transaction is None:
            raise FtwebError(
                f"{what} works only while the handler of server {self.name!r} is running, or a "
                "job: not at the top level of app.py, in an upgrade, in a GET route, or in a task "
                "left behind. To act later, call server.after() in a handler.",
                code="handler_failed",
            )
        return transaction


# Server itself is not generic: strict pyright rejects what isinstance() makes of a generic class.
class TypedServer[S](Server):
    """What type checkers take the result of :meth:`Server.typed_as` for. Use it in annotations."""

    if TYPE_CHECKING:

        def change(self) -> AbstractContextManager[S]: ...
        def get_state(self) -> S: ...
        def commit_state(self, value: S) -> None: ...
        @property
        def initial_state(self) -> S: ...


def init_server(
    name: str,
    *,
    state: Any = None,
    on_quorum_loss: Literal["wait", "continue"] = "wait",
    hosting: Literal["anyone", "trusted"] | None = None,
    standbys: int = STANDBYS,
    replication: Literal["passive", "active"] = "passive",
    ack: Literal["quorum", "leader"] = "quorum",
    version: int = 1,
    leave_after: float | None = None,
    state_limit: int = STATE_BYTES,
    audit: bool = False,
) -> Server:
    """Create an app's server.

    Args:
        name: the server's name on the network: 1 to 63 bytes, no control characters.
        state: the initial state, any JSON value; an empty object if left out.
        on_quorum_loss: what to do when too few replicas are left to acknowledge anything:
            ``"wait"`` for them, or ``"continue"`` with those that are there.
        hosting: who may take over, run the handlers and hold the whole state: ``"anyone"``, or
            with ``"trusted"`` only presenters' pages and phones that a presenter lets in.
            If left out, it is ``"trusted"`` for an app with a database or a folder.
        standbys: how many devices load Python to be able to take over, the host's included.
        replication: ``"passive"``: the host runs handlers and sends out the changes. ``"active"``:
            the bridge and every voter run each handler too, and accept only the same result.
        ack: ``"quorum"``: a request is acknowledged when a majority has it. ``"leader"``: as soon
            as the host has run it; it may be lost with the host (``docs/reference/strategies.md``).
        version: raise it when the state gets another shape, and add a :meth:`Server.upgrade`.
        leave_after: how many seconds a device may be away before it has left; 30 if left out.
        state_limit: how many bytes the state may have as JSON: 4 MiB if left out, and up to 12 MiB.
            Ask for more only for hidden parts, since every page loads the public ones.
        audit: the laptop runs every request again, and tells presenters of a result that differs
            (``docs/reference/checking.md``). The handlers must be repeatable.

    Raises:
        ValueError: a name that cannot be published, or an option that is not supported.
        TypeError: the state is not JSON.
        LimitError: the state is too large to start with.
    """
    return Server(
        name,
        state=state,
        on_quorum_loss=on_quorum_loss,
        hosting=hosting,
        standbys=standbys,
        replication=replication,
        ack=ack,
        version=version,
        leave_after=leave_after,
        state_limit=state_limit,
        audit=audit,
    )


def _check_state_limit(limit: int) -> int:
    if type(limit) is not int or not STATE_BYTES <= limit <= STATE_BYTES_MOST:
        raise ValueError(
            f"state_limit is a number of bytes from {STATE_BYTES} to {STATE_BYTES_MOST}, "
            f"not {limit!r}."
        )
    return limit


def check_name(name: object) -> str:
    """Validate and normalise a server's name.

    Raises:
        TypeError: it is not a string.
        ValueError: it cannot be a DNS-SD service instance name.
    """
    if not isinstance(name, str):
        raise TypeError(f"A server's name must be a string, not {type(name).__name__}.")
    name = unicodedata.normalize("NFC", name)
    if not name.strip() or name != name.strip():
        raise ValueError(f"The server's name {name!r} is empty or begins or ends with a space.")
    if any(unicodedata.category(character) in ("Cc", "Cs", "Zl", "Zp") for character in name):
        raise ValueError(f"The server's name {name!r} has control characters in it.")
    length = len(name.encode())
    if length > NAME_BYTES:
        raise ValueError(
            f"The server's name {name!r} has {length} bytes; at most {NAME_BYTES} can be "
            "published on the network."
        )
    return name


def _check_choice[T: str](option: str, value: T, supported: tuple[str, ...]) -> T:
    if value not in supported:
        choices = " or ".join(repr(choice) for choice in supported)
        raise ValueError(f"{option}={value!r} is not supported; it can be {choices}.")
    return value


def _takes_source(handler: Handler) -> bool:
    if not callable(handler):
        raise TypeError(
            f"on_receive decorates a function, not {handler!r}: write @server.on_receive, "
            "without parentheses."
        )
    signature = inspect.signature(handler)
    for count in (2, 1):
        try:
            signature.bind(*range(count))
        except TypeError:
            continue
        return count == 2
    raise TypeError(
        f"The handler {name_of(handler)}{signature} must take (message) or (message, source)."
    )
