"""Finds out which token a script was given, without sending it (:mod:`ftweb.protocol.tokens`)."""

from __future__ import annotations

import dataclasses

from ftweb.client.address import Target
from ftweb.protocol.frames import Challenge
from ftweb.protocol.tokens import fingerprint


def recognise(target: Target, challenge: Challenge) -> Target:
    """Return the target with ``token`` only if that is the join token of the challenging bridge.
    The presenter's becomes ``presenter_token``, and any other is dropped."""
    token = target.token
    if not token:
        return target
    mine = fingerprint(token, challenge.nonce)
    return dataclasses.replace(
        target,
        token=token if mine == challenge.join else "",
        presenter_token=token if mine == challenge.presenter else "",
    )
