"""Writes the pages' copy of the limits, kinds and settings in the server's ``rules/``.

Run ``python web/generate.py`` after a change there, and then build the presenter's page.
``--check`` only compares. This needs nothing but Python 3.15.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Final, get_args

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

from rules import kinds, limits
from rules.settings import SETTINGS, Effect, Setting, list_settings

APP: Final = Path(__file__).resolve().parent.parent
PHONE: Final = APP / "pages" / "lib" / "generated.js"
PRESENTER: Final = APP / "web" / "rules" / "generated.ts"

HEAD: Final = (
    "// Written by web/generate.py from rules/limits.py, kinds.py and settings.py: do not edit."
)
WIDTH: Final = 100
"""Prettier's, so that it leaves the files as they are."""

LIMITS: Final = {name: value for name, value in vars(limits).items() if name.isupper()}
TRAITS: Final = [one for one in vars(kinds).values() if isinstance(one, kinds.Trait)]
EFFECTS: Final[tuple[Effect, ...]] = get_args(Effect.__value__)
TYPES: Final = {bool: "boolean", int: "number", float: "number", str: "string"}


def find_mistakes() -> Iterator[str]:
    """Yield what is wrong with the tables."""
    if limits.OPTIONS > 26:
        yield "OPTIONS can be at most 26, since each option has a letter."
    for name, value in LIMITS.items():
        if type(value) is not int or value < 1:
            yield f"{name} must be a whole number above 0."
        elif name.endswith("_CHARS") and name != "SEALED_CHARS" and value > limits.RAW_CHARS:
            yield f"{name} can be at most RAW_CHARS."
    for name, setting in SETTINGS.items():
        for mistake in _find_setting_mistakes(name, setting):
            yield f"The setting `{name}` {mistake}."


def _find_setting_mistakes(name: str, setting: Setting) -> Iterator[str]:
    if not re.fullmatch("[a-z][a-z0-9_]*", name):
        yield "needs a name of small letters, digits and underscores"
    if name in _list_other_members():
        yield "has the name of another member of a question (pages/lib/types.d.ts)"
    if setting.type not in TYPES:
        yield "needs bool, int, float or str as its type"
    if setting.effect not in EFFECTS:
        yield f"needs one of these effects: {', '.join(EFFECTS)}"
    if not set(setting.kinds) <= kinds.KINDS.keys():
        yield "needs a trait, or a tuple of the kinds in kinds.py"
    if setting.type is not bool and setting.most is None:
        yield "needs `most`"
    if setting.type in (bool, str) and setting.default is not None:
        yield "can have no default, since a switch is off and a text empty unless it is set"
    if setting.effect == "marking" and setting.get_default() is None:
        yield "needs a default, so that a correction can take it back"


def _list_other_members() -> list[str]:
    text = PHONE.with_name("types.d.ts").read_text("utf-8")
    bodies = re.findall(
        r"^interface (?:Question|Poll|Draft)\b.*?^}", text, re.MULTILINE | re.DOTALL
    )
    return re.findall(r"^  (\w+)\??:", "".join(bodies), re.MULTILINE)


def list_phone_imports() -> set[str]:
    """Return the names that files under ``pages/`` import, so that a phone loads no others."""
    pattern = r'import \{([^}]*)\} from "[^"]*/generated\.js"'
    paths = [path for path in (APP / "pages").rglob("*.js") if "built" not in path.parts[-2:]]
    lists = [found for path in paths for found in re.findall(pattern, path.read_text("utf-8"))]
    return set(re.findall(r"\w+", " ".join(lists)))


def format_list(head: str, texts: Iterable[str], tail: str) -> str:
    """Return texts between a head and a tail: on one line if they fit, and else one on each."""
    items = [json.dumps(text) for text in texts]
    if len(line := f"{head}{', '.join(items)}{tail}") <= WIDTH:
        return line
    indent = " " * (len(head) - len(head.lstrip()))
    return "\n".join([head, *(f"{indent}  {item}," for item in items), indent + tail])


def format_limits(names: Iterable[str]) -> str:
    """Return a constant for each of these limits."""
    return "\n".join(f"export const {name} = {LIMITS[name]};" for name in names)


def format_predicate(trait: kinds.Trait) -> str:
    """Return the function that tells whether a question has a trait."""
    return format_list(f"export const {trait.predicate} = matchKinds(", trait, ");")


def format_setting(name: str, setting: Setting) -> str:
    """Return a setting's row of the table."""
    members = {
        "type": TYPES[setting.type],
        "default": setting.get_default(),
        "isWhole": setting.type is int or None,
        "least": setting.least or None,
        "most": setting.most,
    }
    lines = [f"    {key}: {json.dumps(one)}," for key, one in members.items() if one is not None]
    return "\n".join(
        [f"  {name}: {{", *lines, format_list("    kinds: [", setting.kinds, "],"), "  },"]
    )


def render_phone() -> str:
    """Return the module for the phone's page, which is part of its first download."""
    used = list_phone_imports()
    return _join_blocks(
        HEAD,
        format_limits(name for name in LIMITS if name in used),
        "/** @type {(...kinds: Kind[]) => (question: { kind: Kind }) => boolean} */\n"
        "const matchKinds =\n  (...kinds) =>\n  ({ kind }) =>\n    kinds.includes(kind);",
        "\n".join(format_predicate(trait) for trait in TRAITS if trait.predicate in used),
        "/** @type {(keyof QuestionSettings)[]} */\n"
        + format_list("export const SHOWN_SETTINGS = [", list_settings("display", "meaning"), "];"),
    )


def render_presenter() -> str:
    """Return the module for the presenter's page, which also has the types for both pages."""
    members = [
        f"    /** {setting.about} */\n    {name}?: {TYPES[setting.type]};"
        for name, setting in SETTINGS.items()
    ]
    rows = [format_setting(name, setting) for name, setting in SETTINGS.items()]
    groups = {effect: f"export const {effect.upper()}_SETTINGS = [" for effect in EFFECTS}
    return _join_blocks(
        HEAD,
        format_limits(LIMITS),
        "/** In the order in which the form offers them. */\n"
        + format_list("export const KINDS = [", kinds.KINDS, "] as const;"),
        "const matchKinds =\n  (...kinds: Kind[]) =>\n  ({ kind }: { kind: Kind }): boolean =>\n"
        "    kinds.includes(kind);",
        "\n".join(f"/** {trait.meaning} */\n{format_predicate(trait)}" for trait in TRAITS),
        "\n".join(["export const SETTINGS = {", *rows, "} as const;"]),
        "\n".join(format_list(groups[one], list_settings(one), "] as const;") for one in EFFECTS),
        "declare global {\n  type Kind = (typeof KINDS)[number];",
        "\n".join(["  interface QuestionSettings {", *members, "  }", "}"]),
    )


def _join_blocks(*blocks: str) -> str:
    return "\n\n".join(blocks) + "\n"


def main() -> str | None:
    """Write or compare the files. Return what is wrong, if anything is."""
    if mistakes := list(find_mistakes()):
        return "\n".join(mistakes)
    for path, text in {PHONE: render_phone(), PRESENTER: render_presenter()}.items():
        if path.exists() and path.read_text("utf-8") == text:
            continue
        if "--check" in sys.argv:
            return f"{path} is stale. Run: python {__file__}"
        path.write_text(text, encoding="utf-8", newline="\n")
    return None


if __name__ == "__main__":
    sys.exit(main())
