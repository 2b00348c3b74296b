"""Random texts, names, questions and choices, valid or not, for the tests of the twins."""

import os

INPUTS = int(os.environ.get("FTWEB_INPUTS", "0"))
"""How many inputs each test of the twins tries, if not its quick share."""

SPELLINGS = [
    ["café", "cafe", "Cafe\u0301", "CAFÉ!", " café. "],
    ["Straße", "STRASSE", "strasse"],
    ["Москва", "москва", "Моск\u200bва"],
    ["مَدْرَسَة", "مدرسة", "\u202eمدرسة"],
    ["東京", "東京。"],
    ["👍", "👍\ufe0f", "👩\u200d🔬", "\U0001fae9"],
    ["3,10", "3.10", "3.1", "３．１"],
    ["a b", "a\tb", "a\x85b", "a\x1cb", "a\u00a0 b", "a\x00 b", "a\ufeffb"],
    ["__proto__", "constructor", "_x", "=1"],
]
UNFIT = ["", " ", "\u3164", "\u200b", "\u0301", "\x07", "\ufeff", "x" * 201, "x" + " " * 8000]
LONG = ["é" * 30, "e\u0301" * 30, "👍" * 30, "x" * 31, "👍" * 200]
NUMBERS = [
    *("0.75", "0,75", "3/4", "6/8", "-1 1/2", "7.5e-1", "1,500", "1,5", "0.333333333333", "1/3"),
    *(12, -3, "12", "1e999", "1/0", "٣", "1.", " 1", "1\n", "1E3", "9" * 31, ""),
]
MISFITS = [None, 1.5, True, {}, [], [1], [None], ["0", "0"], ["9"], "9", "-", "00", 0]
SIGNS = sorted(set("".join([*map("".join, SPELLINGS), *UNFIT[:7], "ßẞİıǰøŁÆ’'-,.٣ΣςᏸﬁＡ\u2028"])))

NAMES = [
    ["Ada Roth", "ada roth", "Roth, Ada", " Ada  Roth\u200b"],
    ["Zoë", "ZOË", "Zoe"],
    ["Łukasz O'Neil", "łukasz o\u2019neil", "Lukasz ONeil"],
    ["Иван", "ИВАН"],
    ["王小明"],
    ["Ben", "ben", "Ｂｅｎ"],
    ["Cem 🦊"],
    ["Dua Strauß", "dua strauss", "Strauss Dua"],
    ["Eve"],
]
"""Each student's spellings. The first is that of a list."""


def find_spellings(name):
    """Return all spellings of a name that may have been tidied."""
    return next((one for one in NAMES if name.split() in map(str.split, one)), [name])


def draw_signs(draw, most=8):
    return "".join(draw.choices(SIGNS, k=draw.randrange(most)))


def draw_text(draw):
    groups = [UNFIT, LONG, [draw_signs(draw)], *SPELLINGS]
    return draw.choice(draw.choices(groups, [1, 1, 1, 6, 3, *[1] * 7])[0])


def list_options(*texts, right=()):
    return [{"text": text, "right": text in right} for text in texts]


def draw_question(draw, kind):
    """Return a question as the presenter's form has it."""
    right = draw.choice([(), "a", "ac" if kind == "multiple" else "b"])
    matched = [one | {"match": match} for one, match in zip(list_options(*"abc"), "xyx")]  # noqa: B905
    members = {
        "single": {"options": list_options(*"abc", right=right)},
        "multiple": {"options": list_options(*"abc", right=right)},
        "ranking": {"options": list_options(*"abc")},
        "ordering": {"options": list_options(*"abc")},
        "matching": {"options": matched, "distractors": ["z"]},
        "short": {"accepted": [draw.choice(SPELLINGS[:2])[0], "3.1"]},
        "number": {"accepted": draw.choice([[], ["3/4"], ["0.75±0.3", "12"], ["1/3"]])},
    }.get(kind, {})
    settings = {name: draw.random() < 0.4 for name in ("strict", "partial")}
    settings["weight"] = draw.choice([1, 1, 0, 2.5])
    if kind != "slide" and draw.random() < 0.4:
        settings["seconds"] = draw.choice([16, 40, 300])
    return {"kind": kind, "options": [], **settings, **members}


def draw_choice(draw, poll):
    """Return a choice that mostly fits a poll."""
    kind, ids = poll["kind"], [str(at) for at in range(len(poll["options"]))]
    if kind == "slide" or draw.random() < 0.1:
        return draw.choice(MISFITS)
    if kind in ("text", "short"):
        return draw_text(draw)
    if kind in ("cloud", "questions"):
        return [draw_text(draw) for _ in range(draw.choice([0, 1, 1, 1, 2, 2, 3, 4, 11]))]
    if kind == "matching":
        return draw.choices([*ids, "-"], k=len(ids) - (draw.random() < 0.1))
    if kind in ("multiple", "ranking", "ordering"):
        return draw.sample(ids, draw.choice([1, 2, 3, 3] if kind == "multiple" else [2, 3, 3, 3]))
    return draw.choice({"number": NUMBERS, "rating": [1, 5, 6, "2", "3"]}.get(kind, ids))
