"""Words the notices that tell a presenter of a difference, or of an unrepeatable handler."""

from __future__ import annotations

from typing import Final

from ftweb.app.api.phrases import Phrase, decode_phrase
from ftweb.audit.ledger import Difference
from ftweb.audit.parts import make_digest
from ftweb.audit.repeating.messages import UnrepeatableHandler
from ftweb.bridge.notices.carrying import build_choice, build_notice
from ftweb.bridge.notices.cleaning import clean_phrase, clean_text
from ftweb.limits import DEVICE_CHARS
from ftweb.protocol import frames

SIGNED: Final = "signed"
"""The choice that takes the signed results."""

_CHOICES: Final = (
    build_choice(
        SIGNED,
        Phrase("The results that the signed answers give. Nothing that you did since is lost."),
    ),
    build_choice("logged", Phrase("The results as they are now. They stay marked as differing.")),
)


def make_notice(difference: Difference) -> frames.Notice:
    """Return the notice, which has no choices once the signed results are gone."""
    words = clean_phrase(decode_phrase(difference.phrase, difference.words))
    sentences = [
        _name_hosts(difference),
        _count_results(difference.count),
        words or Phrase("The first is {}.", clean_text(difference.first)),
        _advise(difference),
    ]
    if difference.signed is None:
        sentences.append(
            Phrase(
                "The results of the signed answers can no longer be taken: the results were edited "
                "since, or the laptop has missed a part of what followed."
            )
        )
    choices = () if difference.signed is None else _CHOICES
    return build_notice(difference.id, "audit", Phrase.join(" ", sentences), choices=choices)


def make_unrepeatable_notice(handler: UnrepeatableHandler) -> frames.Notice:
    """Return the notice of a handler that is not repeatable. Every bridge gives it the same id."""
    phrase = Phrase(
        "The app's handler {} ({}) is not repeatable, so its results cannot be checked. No phone "
        "is to blame. The terminal names the likely cause.",
        clean_text(handler.name),
        clean_text(handler.location),
    )
    return build_notice(make_digest(handler.key)[:16], "audit", phrase)


def _name_hosts(difference: Difference) -> Phrase:
    numbers = [_format_number(device_id) for device_id in difference.devices]
    if len(numbers) > 1:
        return Phrase("The phones {} gave", Phrase.join(", ", numbers))
    if numbers:
        return Phrase("The phone {} gave", *numbers)
    if difference.by_presenter:
        return Phrase("One of your own devices gave")
    return Phrase("A phone that hosted while this laptop was away gave")


def _count_results(count: int) -> Phrase:
    if count == 1:
        return Phrase("a result that differs from what this laptop computes.")
    return Phrase("{n} results that differ from what this laptop computes.", count)


def _advise(difference: Difference) -> Phrase:
    if len(difference.devices) > 1:
        return Phrase("These phones host no more.")
    if difference.devices:
        return Phrase("That phone hosts no more.")
    if difference.by_presenter:
        return Phrase("Most likely one of the app's handlers is not repeatable.")
    return Phrase("To keep it from hosting, let only your own devices run the class.")


def _format_number(device_id: str) -> str:
    """Return the six digits that a device shows (``static/src/client/device-number.ts``)."""
    digits = f"{int(device_id[:DEVICE_CHARS], 16) % 1_000_000:06}"
    return f"{digits[:3]} {digits[3:]}"
