"""Questions as a teacher writes them, and the checks that they must pass."""

from __future__ import annotations

import unicodedata
from typing import Annotated, Any, Final, TypedDict

from msgspec import Meta
from rules.kinds import (
    CHOICE,
    NEEDS_KEY,
    REPEATING,
    SOLVED,
    VOTED,
    WITH_OPTIONS,
    Kind,
)
from rules.limits import (
    EXPLANATION_CHARS,
    LAST_PAGE_NUMBER,
    OPTION_CHARS,
    OPTIONS,
    QUESTION_CHARS,
    RAW_CHARS,
    SEALED_CHARS,
)
from rules.setting_members import SentSettings
from rules.settings import SETTINGS

from ftweb import Refusal, files

type Sealed = Annotated[str, Meta(max_length=SEALED_CHARS)]
type Explanation = Annotated[str, Meta(max_length=EXPLANATION_CHARS)]


BLANKS: Final = "\u115f\u1160\u2800\u3164\uffa0"
"""Letters and symbols that look like nothing."""


class Key(TypedDict):
    """The right answers of a quiz question (see ``scores.py``)."""

    sealed: Sealed
    commitment: Annotated[str, Meta(pattern="^[0-9a-f]{64}$")]


class Picture(TypedDict):
    """A shared file, and a description for those who cannot see it."""

    manifest: dict[str, Any]
    alt: Annotated[str, Meta(max_length=QUESTION_CHARS)]


class Page(TypedDict):
    """A page of a PDF (see ``slides.py``)."""

    deck: Annotated[str, Meta(max_length=80)]
    number: Annotated[int, Meta(ge=1, le=LAST_PAGE_NUMBER)]


class Draft(SentSettings):
    """A question as a message has it, with the members of ``settings.py``."""

    kind: Kind
    question: str
    options: list[str] | None = None
    key: Key | None = None
    picture: Picture | None = None
    targets: list[str] | None = None
    explanation: Sealed | None = None
    flag: Sealed | None = None
    page: Page | None = None


def check(draft: Draft) -> dict[str, Any]:
    """Return the question as it is stored, or refuse it."""
    kind, asked = draft.kind, clean_lines(draft.question, QUESTION_CHARS)
    if asked is None:
        raise Refusal("bad_question", f"Ask a question of up to {QUESTION_CHARS} characters.")
    question: dict[str, Any] = {"kind": kind, "question": asked}
    question["options"] = check_options(kind, draft.options or [])
    if (key := draft.key) is not None:
        if kind not in CHOICE and kind not in SOLVED:
            raise Refusal("bad_question", "This kind of question has no right answer.")
        question |= {"commitment": key["commitment"], "_sealed": key["sealed"]}
    elif kind in NEEDS_KEY:
        raise Refusal("bad_question", "This kind of question needs a right answer.")
    if draft.seconds is not None:
        if kind not in SETTINGS["seconds"].kinds:
            raise Refusal("bad_question", "A slide has no time limit.")
        question["seconds"] = draft.seconds
    if (picture := draft.picture) is not None:
        file = files.check_manifest(picture["manifest"])
        question["picture"] = {"id": file.id, "alt": picture["alt"], "_manifest": file.to_dict()}
    return question | _check_settings(draft) | _extras(draft)


def _check_settings(draft: Draft) -> dict[str, Any]:
    """Return the settings that the kind takes, unless they have their default."""
    checked = {}
    for name, setting in SETTINGS.items():
        value = getattr(draft, name)
        if value and setting.type is str and not (value := clean(value, int(setting.most or 0))):
            raise Refusal("bad_question", f"A {name} has up to {setting.most} characters.")
        if draft.kind in setting.kinds and value not in (None, setting.get_default()):
            checked[name] = value
    return checked


def _extras(draft: Draft) -> dict[str, Any]:
    """Return the members that only some kinds have, as far as they are set."""
    kind = draft.kind
    members = {
        "targets": kind == "matching" and check_options(kind, draft.targets or []),
        "page": kind == "slide" and draft.page,
        "_explanation": kind in VOTED and draft.explanation,
        "_flag": draft.flag,
    }
    return {name: value for name, value in members.items() if value}


def check_options(kind: Kind, options: list[str]) -> list[str]:
    """Return the options as they are stored. Case matters: AA, Aa and aa are three genotypes."""
    if len(options) > OPTIONS:
        raise Refusal("bad_options", f"There can be up to {OPTIONS} options.")
    texts = [text for option in options if (text := clean_lines(option, OPTION_CHARS))]
    if len(texts) < len(options):
        raise Refusal("bad_options", f"Every option is a text of up to {OPTION_CHARS} characters.")
    if kind == "rating":
        if len(texts) not in (0, 2, 5):
            raise Refusal("bad_options", "A rating has no labels, one for each end, or all five.")
    elif kind not in WITH_OPTIONS:
        if texts:
            raise Refusal(
                "bad_options", "A question with free answers, or a slide, has no options."
            )
    elif len(texts) < 2:
        raise Refusal("bad_options", "Give at least two options.")
    elif len(set(texts)) < (2 if kind in REPEATING else len(texts)):
        raise Refusal("bad_options", "Two options are the same.")
    return texts


def clean(value: str, longest: int) -> str | None:
    """Return a user's text as one line, or None if it is blank or too long.

    Control characters and direction overrides are removed, so that an answer cannot reverse the
    text around it on the projector.
    """
    if len(value) > RAW_CHARS:
        return None
    return _if_fitting(" ".join(_printable(value).split()), longest)


def clean_lines(value: str, longest: int) -> str | None:
    """Like ``clean``, but keep the lines, and the spaces of whatever may be code."""
    if len(value) > RAW_CHARS:
        return None
    lines = [_printable(line).rstrip() for line in value.splitlines()]
    text = "\n".join(lines).strip("\n")
    if "\n" not in text:
        text = text.strip() if "`" in text else " ".join(text.split())
    return _if_fitting(text, longest)


def _printable(value: str) -> str:
    text = unicodedata.normalize("NFC", value)
    return "".join(one for one in text if one.isspace() or not unwanted(one))


def _if_fitting(text: str, longest: int) -> str | None:
    return text if any(map(is_visible, text)) and len(text) <= longest else None


def is_visible(character: str) -> bool:
    """Return whether a character shows.

    New emoji and ideographs do, although this Python may not know them. The laptop's Python must
    agree with the tab's, which is newer.
    """
    category = unicodedata.category(character)
    is_new = category == "Cn" and "\U00010000" <= character < "\U00040000"
    return is_new or (category[0] not in "CMZ" and character not in BLANKS)


def unwanted(character: str) -> bool:
    """Whether it is a control character, half a surrogate pair, or a direction override."""
    return (
        unicodedata.category(character) in ("Cc", "Cs")
        or "\u202a" <= character <= "\u202e"
        or "\u2066" <= character <= "\u2069"
    )
