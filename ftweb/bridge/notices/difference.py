"""Words the notice that tells a presenter of a difference."""

from __future__ import annotations

from typing import Final

from ftweb.audit.ledger import Difference
from ftweb.bridge.notices.contents import clean_text
from ftweb.limits import DEVICE_CHARS
from ftweb.protocol import frames

SIGNED: Final = "signed"
"""The choice that takes the signed results."""

_CHOICES: Final = (
    frames.Choice(
        id=SIGNED,
        text="The results that the signed answers give. Nothing that you did since is lost.",
        command="",
    ),
    frames.Choice(
        id="logged",
        text="The results as they are now. They stay marked as differing.",
        command="",
    ),
)


def make_notice(difference: Difference) -> frames.Notice:
    """Return the notice, which has no choices once the signed results are gone."""
    count = difference.count
    results = "a result that differs" if count == 1 else f"{count:,} results that differ"
    sentences = [
        f"{_name_hosts(difference)} gave {results} from what this laptop computes.",
        clean_text(difference.words) or f"The first is {clean_text(difference.first)}.",
    ]
    if difference.devices:
        many = len(difference.devices) > 1
        sentences.append("These phones host no more." if many else "That phone hosts no more.")
    elif difference.by_presenter:
        sentences.append("Most likely one of the app's handlers is not repeatable.")
    else:
        sentences.append("To keep it from hosting, let only your own devices run the class.")
    if difference.signed is None:
        sentences.append(
            "The results of the signed answers can no longer be taken: the results were edited "
            "since, or the laptop has missed a part of what followed."
        )
    choices = [] if difference.signed is None else list(_CHOICES)
    return frames.Notice(id=difference.id, kind="audit", text=" ".join(sentences), choices=choices)


def _name_hosts(difference: Difference) -> str:
    if numbers := [_format_number(device_id) for device_id in difference.devices]:
        return f"The phone{'s' * (len(numbers) > 1)} {', '.join(numbers)}"
    if difference.by_presenter:
        return "One of your own devices"
    return "A phone that hosted while this laptop was away"


def _format_number(device_id: str) -> str:
    """Return the six digits that a device shows (``static/src/client/device-number.ts``)."""
    digits = f"{int(device_id[:DEVICE_CHARS], 16) % 1_000_000:06}"
    return f"{digits[:3]} {digits[3:]}"
