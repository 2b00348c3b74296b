"""Gives a site the options for the network with which it last ran on this machine.

These say who reaches it, and how. Without them a restart would open a site to the whole network,
drop its HTTPS, or take a proxy's visitors for this machine's owner. They are in the data directory,
since a further machine has no project. Backups have them too: an address or a certificate that is
missing after a restore stops the start, where none at all would open the site.
"""

from __future__ import annotations

import dataclasses
from pathlib import Path

import click
import msgspec

from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import NETWORK_FILE
from ftweb.bridge.base.private import write_private
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.cli.network import NetworkOptions
from ftweb.errors import StorageError


class _Saved(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The content of ``network.json``. Paths in the project are relative, to move with it."""

    host: str = ""
    public_url: str | None = None
    trusted_proxy: tuple[str, ...] = ()
    certfile: str | None = None
    keyfile: str | None = None


def recall_network(
    data_dir: Path, given: NetworkOptions, *, project: Path = Path()
) -> NetworkOptions:
    """Return the options with the saved ones that they do not replace, and name those.

    Raises:
        StorageError: the saved ones cannot be read.
    """
    saved = _Saved() if given.forget_network else _read_saved(data_dir)
    if given.certfile:  # the key belongs to the old certificate
        saved = msgspec.structs.replace(saved, keyfile=None)
    recalled = {
        name: value
        for name, value in msgspec.structs.asdict(saved).items()
        if value and not getattr(given, name)
    }
    words: list[str] = []
    for name, value in recalled.items():
        words += (f"--{name.replace('_', '-')}", value if type(value) is str else ",".join(value))
    if words:
        text = f"As last time, until you give --forget-network: {quote_for_shell(*words)}"
        click.echo(text, err=True)
    files = {name: project / value for name, value in recalled.items() if name.endswith("file")}
    return dataclasses.replace(given, **recalled | files)


def remember_network(
    data_dir: Path, network: NetworkOptions, *, project: Path | None = None
) -> None:
    """Save the options for the next start, or raise ``StorageError``."""
    saved = _Saved(
        host=network.host,
        public_url=network.public_url,
        trusted_proxy=network.trusted_proxy,
        certfile=_locate_file(network.certfile, project),
        keyfile=_locate_file(network.keyfile, project),
    )
    path, content = data_dir / NETWORK_FILE, msgspec.json.encode(saved)
    try:
        if not path.exists() or path.read_bytes() != content:  # a full disk must not stop a start
            write_private(path, content)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error


def _locate_file(file: Path | None, project: Path | None) -> str | None:
    if file is None:
        return None
    path = file.parent.resolve() / file.name  # a renewal changes where the file itself leads
    if project is not None and path.is_relative_to(project.resolve()):
        return str(path.relative_to(project.resolve()))
    return str(path)


def _read_saved(data_dir: Path) -> _Saved:
    path = data_dir / NETWORK_FILE
    try:
        return msgspec.json.decode(path.read_bytes(), type=_Saved)
    except FileNotFoundError, NotADirectoryError:
        return _Saved()
    except (OSError, ValueError) as error:
        raise StorageError(
            f"{path} cannot be read: {error}. Start once with --forget-network and all options."
        ) from None
