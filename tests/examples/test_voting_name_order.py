"""The order of students in the teacher's lists and tables."""

import random

from tests.examples.test_voting_pages import run

SORT = """
    import { compareNames, followNameOrder } from "./web/model/compare-names";
    console.log(JSON.stringify([false, true].map((isByLastName) => {
        followNameOrder(() => isByLastName);
        return given.map((names) => [...names].sort(compareNames));
    })));
"""
REGISTERS = [
    [
        "Zoe Adler", "Jean d'Alembert", "Anna van der Berg", "van der Berg, Tom", "Cher",
        "García Márquez, Gabriel", "Omar al-Hassan", "Sam King, Jr.", "Sabine L.", "Le, Minh",
        "Müller, Anna", "Ben Müller-Lang", "Pupil 2", "Pupil 10", "Ana Roth (9a)", "Eva Roth",
        "Ali Van",
    ],
    [
        "d'ALEMBERT Zoé", "AJ Cole", "Gabriel GARCÍA MÁRQUEZ", "de GAULLE Ambre", "LI Wei",
        "McKAY Ann", "TJ Miller", "NG Ada", "O'NEIL Bea", "ZOE PARK", "J. R. Quill",
        "SAINT-ÉLOI Anne Marie", "STRAßER Jo", "TAVRIN Zoé", "DE LA TOUR Ava", "Zoé VALLIN",
    ],
    ["يوسف أحمد", "سارة الحسن", "ليلى خالد", "محمد عبد الله", "أمل قاسم"],
    ["김 하늘", "박 민수", "이 가은"],
    ["李 明", "王 小明"],
]  # fmt: skip


def test_students_are_sorted_as_written_or_by_last_name(tmp_path):
    chance = random.Random(1)
    shuffled = [chance.sample(names, len(names)) for names in REGISTERS]
    as_written, by_last_name = run(tmp_path, SORT, shuffled)
    assert as_written[0][:3] == ["Ali Van", "Ana Roth (9a)", "Anna van der Berg"]
    assert by_last_name == REGISTERS
