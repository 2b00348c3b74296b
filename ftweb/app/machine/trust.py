"""Tracks which devices a presenter has allowed to host (``hosting="trusted"``).

- Any device can *offer* to help host. The offer gets a number, shown on that device and on the
  presenter's page, so the presenter can compare the two.
- A presenter admits or removes a device with a built-in request, which bypasses the app.
- Each replica takes the outcome from the logged request, which names the device. So it takes effect
  once, is in every snapshot, and is replayed when two epochs meet, as all requests are.
- Offers never expire, and a full list refuses new ones. The list on the presenter's page must not
  shift just before a click.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import msgspec

from ftweb.app import commands
from ftweb.limits import HELPERS
from ftweb.protocol.frames import Helper, Id, Source

type Helpers = Mapping[str, Helper]
"""By device id, in order of arrival. Immutable."""


class _Payload(
    msgspec.Struct, frozen=True, kw_only=True, tag_field="ftweb", forbid_unknown_fields=True
):
    device_id: Id


class HelpOffer(_Payload, frozen=True, tag="offer"):
    """A built-in request which says that the sender's device can help host."""


class TrustDecision(_Payload, frozen=True, kw_only=True, tag="trust"):
    """A built-in request with which a presenter lets a device host, or removes it."""

    trusted: bool


def read(payload: Any) -> HelpOffer | TrustDecision | None:
    """Parse a built-in request. Returns None if the request is for the app."""
    if type(payload) is not dict or "ftweb" not in payload:
        return None  # the common case
    try:
        return msgspec.convert(payload, HelpOffer | TrustDecision)
    except msgspec.ValidationError:
        return None


def refusal(request: HelpOffer | TrustDecision, helpers: Helpers, source: Source) -> str | None:
    """Return the error code with which a request is refused; None if it is allowed."""
    own = type(request) is HelpOffer and request.device_id == source.device_id
    if not own and not source.presenter:
        return "presenters_only"
    removes = type(request) is TrustDecision and not request.trusted
    full = len(helpers) >= HELPERS and request.device_id not in helpers
    return "too_many_helpers" if full and not removes else None


def after(helpers: Helpers, command: commands.Request) -> Helpers:
    """Return the helpers as they are after a logged request."""
    request = read(command.request)
    if request is None or command.error is not None:
        return helpers
    device_id, before = request.device_id, helpers.get(request.device_id)
    if type(request) is TrustDecision and not request.trusted:
        return {device: one for device, one in helpers.items() if device != device_id}
    if before is None:
        if len(helpers) >= HELPERS:
            return helpers  # concurrent offers filled the list
        number = 1 + max((one.number for one in helpers.values()), default=0)
        before = Helper(device_id=device_id, number=number)
    trusted = before.trusted or type(request) is TrustDecision
    return {**helpers, device_id: msgspec.structs.replace(before, trusted=trusted)}
