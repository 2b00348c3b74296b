"""Puts phrases into the frames that carry them, each beside its English."""

from __future__ import annotations

from collections.abc import Sequence

from ftweb.app.api.phrases import Phrase, encode_phrase
from ftweb.protocol import frames


def build_notice(
    notice_id: str,
    kind: str,
    phrase: Phrase,
    *,
    command: str = "",
    choices: Sequence[frames.Choice] = (),
) -> frames.Notice:
    """Return a notice that says a phrase."""
    return frames.Notice(
        id=notice_id,
        kind=kind,
        text=str(phrase),
        phrase=encode_phrase(phrase),
        command=command,
        choices=list(choices),
    )


def build_choice(choice_id: str, phrase: Phrase, *, command: str = "") -> frames.Choice:
    """Return a choice that says a phrase."""
    return frames.Choice(
        id=choice_id, text=str(phrase), phrase=encode_phrase(phrase), command=command
    )
