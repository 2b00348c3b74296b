"""Finds out which token a script was given, without sending it (:mod:`ftweb.protocol.tokens`)."""

from __future__ import annotations

import asyncio
import dataclasses
import http.client
import json
import urllib.request

from ftweb.client.address import Target
from ftweb.client.socket import OPEN_SECONDS
from ftweb.limits import PAYLOAD_BYTES
from ftweb.protocol.frames import Challenge
from ftweb.protocol.tokens import code_of, fingerprint


async def recognise(target: Target, challenge: Challenge, origin: str) -> Target:
    """Return the target with ``token`` only if that is the join token of the bridge at ``origin``.
    The presenter's becomes ``presenter_token``, and any other is dropped."""
    token = target.token
    if not token:
        return target
    if challenge.join is None:  # a bridge of 1.0
        joins = await asyncio.to_thread(_token_for_code, origin, code_of(token)) == token
        presents = not joins  # the bridge refuses the hello if it is neither
    else:
        mine = fingerprint(token, challenge.nonce)
        joins, presents = mine == challenge.join, mine == challenge.presenter
    return dataclasses.replace(
        target, token=token if joins else "", presenter_token=token if presents else ""
    )


def _token_for_code(origin: str, code: str) -> object:
    """What the bridge gives for a join code; None if it gives nothing."""
    opener = urllib.request.OpenerDirector()  # no proxy and no redirects
    opener.add_handler(urllib.request.HTTPHandler())
    opener.add_handler(urllib.request.HTTPSHandler())
    try:
        with opener.open(f"{origin}/ftweb/join", code.encode(), OPEN_SECONDS) as answer:
            return json.loads(answer.read(PAYLOAD_BYTES))["token"]
    except (OSError, http.client.HTTPException, ValueError, LookupError, TypeError):
        return None
