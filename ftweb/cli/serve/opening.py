"""``ftweb open``: print requests that were set aside, or serve a throw-away copy of saved data."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import dataclasses
import json
import logging
import os
import tempfile
from pathlib import Path
from typing import Any, Final

import click
import msgspec

from ftweb.app.api.describing import PastRequest
from ftweb.app.api.messages import Source
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge.backups.earlier import read_message
from ftweb.bridge.backups.set_aside import (
    SetAsideRecord,
    SetAsideRequest,
    list_exports,
    read_requests,
    read_set_aside_record,
)
from ftweb.bridge.backups.throwaway import make_throwaway
from ftweb.bridge.base.config import IDENTITY_FILE, parse_identity
from ftweb.bridge.base.layout import APP_BUNDLE, find_paths
from ftweb.bridge.data.database import read_machine
from ftweb.bridge.group.join import load_joined
from ftweb.bridge.notices.contents import describe_requests
from ftweb.bridge.notices.wording import describe_set_aside, format_moment
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import Inventory
from ftweb.cli.builtin import find_app
from ftweb.cli.checks.check import check_app
from ftweb.cli.data.own_app import find_labelled_app, find_own_app
from ftweb.cli.serve import banner
from ftweb.cli.serve.run import app_to_check, open_page, presenter_page
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.client.presenter_keys import TokenKeys
from ftweb.errors import FrameError, StorageError
from ftweb.protocol.senders import split

_FATES: Final = {
    "changed": "ran again, with a different answer",
    "late": "not in the results: it came too late",
    "incomplete": "not in the results: it could not run again",
    "doubt": "not in the results: it might have changed the wrong rows",
}


def open_saved(path: Path, *, app: Path | None, open_browser: bool, as_json: bool) -> None:
    """Run ``ftweb open``.

    Raises:
        FtwebError: the data or its app cannot be used.
    """
    if not path.exists():
        raise StorageError(f"There is no {path}. Is this the laptop that the notice names?")
    if path.suffix != ".zip" and path.is_file() and read_set_aside_record(path.parent):
        path = path.parent
    if (record := read_set_aside_record(path)) is not None and record.kind != "data":
        _print_requests(path, record, app=app, as_json=as_json)
        return
    treat_sigterm_as_ctrl_c()
    with (
        logs_in_background(),
        contextlib.suppress(KeyboardInterrupt),
        tempfile.TemporaryDirectory(prefix="ftweb-") as folder,
    ):
        # The bridge's notes would name the copy's files.
        logging.getLogger("ftweb.bridge").setLevel(logging.WARNING)
        config, page = _configure(Path(folder), make_throwaway(path, Path(folder)), app)

        def ready(started: Started) -> None:
            url = started.presenter_url.replace("/presenter.html", page)
            if as_json:
                started = dataclasses.replace(started, presenter_url=url)
                click.echo(banner.as_json(started, data_dir=folder, nats=""))
            else:
                click.echo(
                    f"A copy of {path} is open, on this laptop only:\n\n  {url}\n\n"
                    "Look and export there. What you change is thrown away. Ctrl-C closes it."
                )
            if open_browser and os.environ.get("BROWSER", "").lower() != "none":
                open_page(url)

        asyncio.run(serve(config, on_ready=ready))


def _configure(folder: Path, name: str, app: Path | None) -> tuple[BridgeConfig, str]:
    """Return the copy's configuration, and the path of the presenter's page."""
    app_dir = find_labelled_app(folder) if app is None else find_app(app).absolute()
    config = BridgeConfig.create(
        name=name,
        app_dir=app_dir,
        data_dir=folder,
        initial_state=None,
        host="127.0.0.1",
        port=0,
        mdns=False,
        copies=False,
        standbys=0,
    )
    if app_dir is not None:
        facts = check_app(app_dir)
        config = dataclasses.replace(
            config,
            version=facts.version,
            serves_http=facts.serves_http,
            helpers=() if facts.options["hosting"] == "trusted" else None,
            checks=app_to_check(app_dir, facts),
        )
        return config, presenter_page(app_dir)
    if (kept := load_joined(folder)) is None:
        raise click.UsageError("The app of this data is not here. Say where it is with --app.")
    joined, bundle = kept
    if len(find_paths(folder, lambda row: row is APP_BUNDLE)) > 1:
        click.echo(
            "Note: This data may be older than its app. If the page does not get ready, name the "
            "app, such as --app voting. That upgrades the copy.",
            err=True,
        )
    config = dataclasses.replace(config, bundle=bundle, serves_http=joined.serves_http)
    return config, joined.presenter_page


def _print_requests(
    folder: Path, record: SetAsideRecord, *, app: Path | None, as_json: bool
) -> None:
    data_dir, token = folder.resolve().parent.parent, ""
    with contextlib.suppress(OSError):
        identity = parse_identity((data_dir / IDENTITY_FILE).read_bytes())
        token = identity.presenter_token if identity else ""
    keys, replace = TokenKeys(token), msgspec.structs.replace
    requests = [
        replace(one, request=replace(one.request, request=read_message(one.request, keys)))
        for one in read_requests(folder)
    ]
    if as_json:
        for kept in requests:
            click.echo(json.dumps(msgspec.to_builtins(kept)))
    else:
        click.echo(str(describe_set_aside(record, "this laptop", list_exports(folder))))
        texts = _ask_app(data_dir, token, requests, app)
        for kept, text in zip(requests, texts, strict=True):
            click.echo(_in_words(kept, text))
    if (missing := record.left_out + record.changed - len(requests)) > 0:
        raise StorageError(
            f"The list in {folder} is damaged: it lacks {missing} of its requests.",
            code="storage_untrusted",
        )


def _ask_app(
    data_dir: Path, token: str, requests: list[SetAsideRequest], app: Path | None
) -> list[str]:
    """Return the app's words for each request, or "" where there are none."""
    app_dir = find_app(app) if app else find_own_app(data_dir)
    if app_dir is None or (machine := read_machine(data_dir)) is None:
        return [""] * len(requests)
    archive = Inventory(token).read_archive(machine.state, Chunks(data_dir).read)
    past = [PastRequest(message=one.request.request, source=_find_source(one)) for one in requests]
    return describe_requests(app_dir, machine, past, archive)


def _find_source(kept: SetAsideRequest) -> Source:
    """Return a request's sender. The device's id is empty if the request has no proof."""
    client_id = kept.request.client_id
    try:
        source = split(kept.request.proof).source
    except FrameError:
        return Source(client_id=client_id, device_id="")
    return Source(client_id=client_id, device_id=source.device_id, presenter=source.presenter)


def _in_words(kept: SetAsideRequest, description: str) -> str:
    """Format a request: as the app describes it, or else as JSON."""
    request, source = kept.request, _find_source(kept)
    sender = f"device {source.device_id[:12]}" if source.device_id else "an unknown device"
    if source.presenter:
        sender = "a presenter"
    sent = "(not recorded)" if request.request is None else _format_for_terminal(request.request)
    answer = _format_for_terminal(request.reply if request.error is None else request.error.message)
    if request.client_id.startswith("http-"):
        sender = "a web client"
        answer = "(it succeeded)" if request.reply is None and request.error is None else answer
    if description:
        # No device is named, since that would tie an anonymous answer to the name that it gave.
        refusal = "" if request.error is None else f"\n  at first refused: {answer}"
        return f"\n{format_moment(request.at)}; {_FATES[kept.reason]}\n  {description}{refusal}"
    return (
        f"\n{format_moment(request.at)}, from {sender}; {_FATES[kept.reason]}\n"
        f"  sent:         {sent}\n  first answer: {answer}"
    )


def _format_for_terminal(value: Any) -> str:
    """Phones wrote this, so nothing in it may steer the terminal."""
    text = json.dumps(_without_headers(value), ensure_ascii=False)
    return "".join(one if one.isprintable() else ascii(one)[1:-1] for one in text)


def _without_headers(value: Any) -> Any:
    """Make HTTP requests and responses readable, and keep their cookies off the screen."""
    if not isinstance(value, dict):
        return value
    if "headers" in value and isinstance(value.get("body"), str):
        with contextlib.suppress(ValueError):
            body = base64.b64decode(value["body"], validate=True).decode(errors="replace")
            names = ("method", "path", "query", "status")
            return {name: value[name] for name in names if value.get(name)} | {"body": body}
    return {name: _without_headers(inner) for name, inner in value.items()}
