"""Loads the certificate and key for HTTPS, and refuses those that no browser would accept."""

from __future__ import annotations

# Only HTTPS needs these, and they would be an eighth of what an auditor imports.
__lazy_modules__ = ["cryptography", "cryptography.hazmat.primitives.serialization"]

import datetime
import ssl
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from ftweb.errors import FtwebError

PEM_BYTES: Final = 1024 * 1024


@dataclass(frozen=True, kw_only=True, slots=True)
class Certificate:
    """A certificate with its key."""

    context: ssl.SSLContext
    names: tuple[str, ...]
    """The host names and IP addresses for which it is valid. A name may begin with ``*.``."""

    def covers(self, host: str) -> bool:
        return host in self.names or f"*.{host.partition('.')[2]}" in self.names

    def best_name(self, addresses: Sequence[str]) -> str | None:
        """Return the name to put in links: one of these addresses, else a host name, else None."""
        usable = [address for address in addresses if address in self.names]
        usable += [name for name in self.names if name[-1].isalpha() and not {"*", ":"} & set(name)]
        return min(usable, key=lambda name: name == "localhost", default=None)


def refusal(message: str) -> FtwebError:
    return FtwebError(message, code="bad_certificate")


def load_certificate(certfile: Path, keyfile: Path | None) -> Certificate:
    """Load a PEM certificate chain and its key, which may be in the same file.

    Raises:
        FtwebError: ``bad_certificate``.
    """
    keyfile = keyfile or certfile
    try:
        leaf = x509.load_pem_x509_certificates(_read(certfile))[0]
        found = [one.value for one in leaf.extensions]
    except ValueError:
        raise refusal(
            f"{certfile} holds no certificate: --certfile needs a PEM file with the line"
            " BEGIN CERTIFICATE."
        ) from None
    try:
        key = load_pem_private_key(_read(keyfile), password=None)
    except TypeError:
        raise refusal(
            f"The key in {keyfile} has a password: give --keyfile a copy without one, made by"
            " `openssl pkey`."
        ) from None
    except ValueError, UnsupportedAlgorithm:
        raise refusal(
            f"{keyfile} holds no private key: --keyfile needs a PEM file with the line"
            " BEGIN PRIVATE KEY."
        ) from None
    if key.public_key() != leaf.public_key():
        raise refusal(f"The key in {keyfile} does not match the certificate in {certfile}.")
    _check_dates(leaf, certfile)
    names = [
        str(name.value).lower()
        for value in found
        if isinstance(value, x509.SubjectAlternativeName)
        for name in value
        if isinstance(name, x509.DNSName | x509.IPAddress) and name.value
    ]
    if not names:
        raise refusal(
            f"The certificate in {certfile} names no host in a subjectAltName, which browsers need."
        )
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    try:
        context.load_cert_chain(certfile, keyfile)
    except OSError as error:
        reason = getattr(error, "reason", None) or error
        raise refusal(f"OpenSSL refuses the certificate in {certfile}: {reason}.") from None
    return Certificate(context=context, names=tuple(names))


def _check_dates(leaf: x509.Certificate, certfile: Path) -> None:
    now = datetime.datetime.now(datetime.UTC)
    if now > leaf.not_valid_after_utc:
        when = f"expired on {leaf.not_valid_after_utc:%Y-%m-%d}"
    elif now < leaf.not_valid_before_utc:
        when = f"is not valid before {leaf.not_valid_before_utc:%Y-%m-%d %H:%M} UTC"
    else:
        return
    raise refusal(
        f"The certificate in {certfile} {when}, and this laptop's clock says"
        f" {now:%Y-%m-%d %H:%M} UTC."
    )


def _read(path: Path) -> bytes:
    try:
        with path.open("rb") as file:
            return file.read(PEM_BYTES)
    except OSError as error:
        raise refusal(f"{path} cannot be read: {error.strerror or error}.") from None
