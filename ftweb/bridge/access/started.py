"""Describes where a running bridge can be reached: its addresses, links and tokens."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

from ftweb.app.machine.door import DoorState
from ftweb.bridge.access.gate import Gate
from ftweb.bridge.base.certificate import refusal
from ftweb.bridge.base.config import BridgeConfig
from ftweb.mdns.addresses import EVERYWHERE, url
from ftweb.protocol.tokens import code_of


@dataclass(frozen=True, kw_only=True, slots=True)
class Started:
    """The addresses and tokens of a running bridge."""

    name: str
    guid: str
    port: int
    urls: tuple[str, ...]
    """Pages for this server, best address first, without tokens."""
    local_url: str
    """The URL on this machine: a secure origin, and the best place for a host."""
    join_url: str
    """What a phone opens; holds the join token."""
    presenter_url: str
    """What the presenter opens on this machine; holds the presenter token."""
    join_token: str
    join_code: str
    """What can be typed at ``urls`` instead of the token."""
    presenter_token: str
    locked: bool = False
    """The door keeps newcomers out."""

    @property
    def origins(self) -> tuple[str, ...]:
        """The origins of ``urls``, plain HTTP first: that is how bridges reach one another."""
        ordered = sorted(self.urls, key=lambda address: address.startswith("https:"))
        return tuple(address.rstrip("/") for address in ordered)


def describe(
    config: BridgeConfig,
    port: int,
    addresses: Sequence[str],
    *,
    home: str,
    door: DoorState | None = None,
) -> Started:
    """Return the links of a bridge at these addresses. ``home`` is the path at which phones join.

    Raises:
        FtwebError: ``bad_certificate``: it is valid for no name that could be shown.
    """
    identity = config.identity
    origins = [url(address, port, "") for address in addresses]
    if (public := _public_origin(config, port, addresses)) is not None:
        origins = list(dict.fromkeys([public, *origins]))
    local = "localhost" if config.host in (*EVERYWHERE, "127.0.0.1") else config.host
    present = door or DoorState()
    token = Gate(identity, lambda: present).join_token
    join = f"join={token}"
    return Started(
        name=config.name,
        guid=config.guid,
        port=port,
        urls=tuple(f"{origin}/" for origin in origins),
        local_url=url(local, port),
        join_url=f"{origins[0]}{home}#{join}",
        presenter_url=url(
            local, port, f"/presenter.html#presenter={identity.presenter_token}&{join}"
        ),
        join_token=token,
        join_code=code_of(token),
        presenter_token=identity.presenter_token,
        locked=present.locked,
    )


def _public_origin(config: BridgeConfig, port: int, addresses: Sequence[str]) -> str | None:
    certificate = config.certificate
    if certificate is None:
        return None if config.proxy is None else config.proxy.origin
    names = ", ".join(certificate.names)
    if config.proxy is not None:
        host = urlsplit(config.proxy.origin).hostname or ""
        if not certificate.covers(host):
            raise refusal(f"The certificate is for {names}, but --public-url names {host}.")
        return config.proxy.origin
    name = certificate.best_name(addresses)
    if name is None:
        raise refusal(
            f"The certificate is for {names}, not for this laptop's address {addresses[0]}: say"
            " with --public-url where phones reach it."
        )
    return url(name, port, "", secure=True)
