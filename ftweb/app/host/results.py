"""Builds and compares the commands in which a host logs the results of requests and runs."""

from __future__ import annotations

from typing import Any, Final

import msgspec

from ftweb.app import commands
from ftweb.app.api.messages import TYPE
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.app.commands import Command, Run
from ftweb.app.host.calls import ERROR_CHARS, CallError, encodable
from ftweb.app.machine.agenda import GIVEN_UP
from ftweb.app.machine.sessions import CachedReply
from ftweb.app.state import payload
from ftweb.errors import CODES
from ftweb.limits import BATCH_BYTES, ID_CHARS
from ftweb.protocol.frames import Failure, Forward
from ftweb.raft.types import Json

NEEDS_PRESENTER: Final = Failure(code="needs_presenter", message=CODES["needs_presenter"])


def with_result(run: Run, **result: Any) -> Run:
    return commands.check_size(msgspec.structs.replace(run, **result))


def entries(runs: list[Run], at: int) -> list[commands.Runs]:
    """Pack runs into commands.

    One that was given up is alone, since it cannot be checked. So is a private one, which grows
    when it is locked.
    """
    packed: list[list[Run]] = []
    room = 0
    for run in runs:
        size = payload.size(run)
        if run.private or (run.error is not None and run.error.ftweb_code in GIVEN_UP):
            size = BATCH_BYTES + 1
        if size > room:
            packed.append([])
            room = BATCH_BYTES
        packed[-1].append(run)
        room -= size
    return [commands.Runs(at=at, runs=some) for some in packed]


def error_of(given: Failure) -> CallError:
    return CallError(given.code[:ID_CHARS], given.message[:ERROR_CHARS], refusal=given.refusal)


def describe_missing_handler(message: Json) -> str:
    if isinstance(message, dict) and isinstance(message.get(TYPE), str):
        return encodable(
            f"The app has no handler for messages of type {message[TYPE]!r:.{ID_CHARS}}."
        )
    return (
        f"The app has no handler for this message. One for it would be an object with a `{TYPE}`."
    )


def answer(forward: Forward, **result: Any) -> commands.Request:
    """Build the command for a request and its result.

    Raises:
        LimitError: ``too_large``: the command does not fit in a log entry.
    """
    return commands.check_size(
        commands.Request(
            client_id=forward.source.client_id,
            session=forward.session,
            serial=forward.serial,
            acknowledged=forward.acknowledged,
            proof=forward.proof,
            **result,
        )
    )


def identify(command: Command) -> tuple[object, ...]:
    """Return a key that distinguishes a command from the other pending ones."""
    if type(command) is commands.Request:
        return commands.Request, command.client_id, command.session, command.serial
    return type(command), getattr(command, "client_id", None)


def differs(forward: Forward, cached: CachedReply) -> bool:
    """Return whether a replayed request had another reply in the epoch that it comes from."""
    earlier = forward.replay
    return earlier is not None and (earlier.payload, earlier.error) != (
        cached.payload,
        cached.error,
    )


def refusal(
    forward: Forward, at: int, failure: Failure, seed: int | None = None
) -> commands.Request:
    """Build an error command. It includes the request, so that the proof can be verified. An HTTP
    request is omitted: it has no proof and may contain a password."""
    request = None if forward.source.client_id.startswith(HTTP_CLIENT) else forward.payload
    return answer(forward, at=at, request=request, error=failure, seed=seed)
