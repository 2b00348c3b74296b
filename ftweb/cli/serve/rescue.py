"""``ftweb rescue``: take a running class over from its phones, and go on as ``ftweb run`` does.

The class goes into the directory that ``ftweb run`` uses. Only if that has another installation's
data, which may be a colleague's, it gets a directory beside it, unless the user says otherwise.
"""

from __future__ import annotations

import asyncio
import contextlib
import sys
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import click

from ftweb.bridge.backups.restore import has_data
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import is_token
from ftweb.bridge.data.database import is_in_use
from ftweb.bridge.data.label import read_label, save_label
from ftweb.bridge.finding.collector import ReplicaOffer
from ftweb.bridge.group.join import parse_presenter
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.bridge.replica.sqlite import make_in_use_error
from ftweb.bridge.rescue.histories import has_work, read_history
from ftweb.bridge.rescue.rescue import Rescue, Search
from ftweb.bridge.rescue.takeover import is_just_rescued, read_keys, set_aside_installation
from ftweb.cli.checks.check import check_app
from ftweb.cli.data.directory_migration import find_data_dir
from ftweb.cli.datadir import data_dir_of, label_of, user_data_dir
from ftweb.cli.serve.run import RunOptions, run_app
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.errors import ConnectError, StorageError
from ftweb.mdns.addresses import shown_addresses, url


def read_link(link: str) -> tuple[str, int | None]:
    """The token and the plain HTTP port of a presenter's link, or ``ConnectError``."""
    with contextlib.suppress(ConnectError, ValueError):
        if is_token((presenter := parse_presenter(link)).token):
            origin = urlsplit(presenter.origin)
            return presenter.token, origin.port if origin.scheme == "http" else None
    raise ConnectError(
        "That is not the presenter's link, which ends in #presenter= and a token.", code="bad_token"
    )


def rescue_class(options: RunOptions, token: str, *, is_own_laptop: bool | None = None) -> None:
    """Run until SIGINT or SIGTERM. Soon after a rescue, the same command only starts its data.

    Args:
        is_own_laptop: whether another installation's data here is the user's; None to ask.

    Raises:
        FtwebError: the link, the app, the port or the data directory cannot be used.
    """
    treat_sigterm_as_ctrl_c()
    data = options.data and options.data.absolute()
    options = replace(options, app_dir=options.app_dir.absolute(), data=data)
    if data and _has_other_installation(data, token) and not is_own_laptop:
        raise StorageError(
            f"{data} has the data of another class: give an empty directory with --data, or add "
            "--own-laptop, which sets that data aside.",
            code="storage_untrusted",
        )
    known = [data] if data else sorted((user_data_dir() / "ftweb").glob("*"))
    tokens = {folder: keys.presenter_token for folder in known if (keys := read_keys(folder))}
    for folder in (folder for folder in tokens if tokens[folder] == token):
        if is_in_use(folder):
            raise make_in_use_error(folder)
        if is_just_rescued(folder) and (label := read_label(folder)):
            run_app(replace(options, data=folder, name=label.name))
            return
    with contextlib.suppress(KeyboardInterrupt):
        run_app(_take_over(options, token, tokens, is_own_laptop=is_own_laptop))


def _take_over(
    options: RunOptions, token: str, tokens: dict[Path, str], *, is_own_laptop: bool | None
) -> RunOptions:
    """Wait for the class and save it. ``tokens`` has the presenter token of each directory here."""
    facts = check_app(options.app_dir)
    histories = {
        folder: history
        for folder in tokens
        if tokens[folder] == token and (history := read_history(folder))
    }
    # The class may turn out to have another name, and so another directory than is asked about.
    answers: dict[Path, bool | None] = {}
    if is_own_laptop is None and options.data is None:
        usual = find_data_dir(options.app_dir, facts.name, facts.state)
        if _has_other_installation(usual, token):
            # On a second laptop, `ftweb run` may have begun an empty server by mistake.
            is_mistake = histories and (own := read_history(usual)) and not has_work(own)
            answers[usual] = True if is_mistake else _ask_whose(usual)
    network = options.network.to_config_fields()
    search = Search(
        presenter_token=token,
        name=facts.name,
        bundle=make_bundle(options.app_dir).tab_sha256,
        host=network["host"],
        port=network["port"],
        mdns=network["mdns"],
    )
    if histories:
        click.echo("Note: If no class is running, stop this, and use `ftweb run`.", err=True)
    rescue = Rescue(search, histories, set(tokens.values()) - {token})
    with logs_in_background():
        offer, port = asyncio.run(_collect(rescue, search.host))
    label = label_of(options.app_dir, offer.voucher.name)
    usual = options.data or find_data_dir(options.app_dir, label.name, facts.state)
    is_own = answers.get(usual, is_own_laptop)
    data_dir, folders = usual, []
    if _has_other_installation(usual, token) and (not is_own or is_in_use(usual)):
        data_dir = usual.with_name(f"{usual.name}-rescued-{offer.voucher.guid[:8]}")
        click.echo(f"The data in {usual} stays as it is.", err=True)
        if is_own is not False and not has_data(data_dir):
            folder = set_aside_installation(usual, data_dir)
            folders = [folder] if folder else []
    folders += rescue.save(offer, data_dir)
    save_label(data_dir, label)
    click.echo(offer.report(data_dir, options.app_dir), err=True)
    for folder in folders:
        click.echo(
            f"This laptop's own work is set aside in {folder}. The presenter's page offers it.",
            err=True,
        )
    named = () if label.name == facts.name else ("--name", label.name)
    where = () if data_dir == data_dir_of(label) else ("--data", str(data_dir))
    click.echo(f"Next time: {quote_for_shell('ftweb', 'run', label.app, *named, *where)}", err=True)
    listening = replace(options.network, port=port)
    return replace(options, name=label.name, data=data_dir, network=listening)


async def _collect(rescue: Rescue, host: str) -> tuple[ReplicaOffer, int]:
    """Return the best copy, and the port at which the phones have found this laptop."""
    async with rescue.listen_for_pages() as port:
        addresses = (urlsplit(url(one, port)).netloc for one in shown_addresses(host))
        click.echo(
            "Waiting for the class. Keep its pages open. If nothing happens, type this as the "
            f"laptop's address on one phone: {' or '.join(addresses)}",
            err=True,
        )
        return await rescue.wait(), port


def _has_other_installation(data_dir: Path, token: str) -> bool:
    keys = read_keys(data_dir)
    return has_data(data_dir) and (keys is None or keys.presenter_token != token)


def _ask_whose(data_dir: Path) -> bool | None:
    """Return whether the data is the user's, or None if there is nobody to ask."""
    if sys.stdin is None or not sys.stdin.isatty():
        return None
    return click.confirm(
        f"This laptop has data of its own, in {data_dir}.\nIf it is yours, it is set aside, and "
        "you can add it to the rescued class. If not, it stays as it is.\nIs it yours?",
        err=True,
    )
