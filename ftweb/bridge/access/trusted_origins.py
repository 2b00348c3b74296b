"""Reads which other sites' pages may post to the app, such as a payment page.

The owner names them in a variable. A web app's variables are in its bundle, so every machine has
the same list. An ``app.py`` has none of its own, and takes that of the bridge's process.
"""

from __future__ import annotations

import io
import os
import zipfile
from collections.abc import Mapping
from typing import Final

import msgspec

from ftweb.app.web_app import WEB_APP_FILE, WebApp
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.proxy import parse_public_url
from ftweb.errors import AppLoadError

TRUSTED_ORIGINS: Final = "FTWEB_TRUSTED_ORIGINS"


def parse_trusted_origins(environment: Mapping[str, str]) -> frozenset[bytes]:
    """Return the origins that the variable names, as browsers write them.

    Raises:
        AppLoadError: one is no origin.
    """
    origins = set()
    for given in environment.get(TRUSTED_ORIGINS, "").replace(",", " ").split():
        try:
            origins.add((given if given == "null" else parse_public_url(given)).encode())
        except ValueError:
            raise AppLoadError(
                f"{TRUSTED_ORIGINS} names {given!r}, which is no origin. Give a scheme and a host "
                "in ASCII, with no path and no *, such as https://pay.example.org."
            ) from None
    return frozenset(origins)


def read_trusted_origins(bundle: Bundle) -> frozenset[bytes]:
    """Return the origins that an app's owner has named.

    Raises:
        AppLoadError: one is no origin, or the web app's description is damaged.
    """
    with zipfile.ZipFile(io.BytesIO(bundle.data)) as archive:
        if WEB_APP_FILE not in archive.namelist():
            return parse_trusted_origins(os.environ)
        try:
            web_app = msgspec.json.decode(archive.read(WEB_APP_FILE), type=WebApp)
        except ValueError as error:
            raise AppLoadError(f"The app's {WEB_APP_FILE} is damaged: {error}") from None
    return parse_trusted_origins(web_app.environment)
