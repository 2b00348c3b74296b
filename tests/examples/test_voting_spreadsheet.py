"""Students' names from pasted text, and from spreadsheets as schools save them."""

from __future__ import annotations

import datetime
import io
import json
import zipfile
from pathlib import Path
from typing import Any

import openpyxl

from tests.examples.test_voting_pages import PAGES, run

CELLS = PAGES.parents[2] / "static" / "src" / "questions" / "tables" / "read-cells"
READ = (
    f"import {{ readCells }} from {json.dumps(str(CELLS))};"
    + """
    import * as table from "./web/classes/spreadsheet";
    function names({ rows }) {
        const entries = table.extractNames(rows, table.guessLayout(rows));
        const remarks = table.checkNames(entries, name => name === "Known");
        return entries.map(({ name, wanted }, at) =>
            name + (!wanted ? " (left out)" : remarks[at] ? ` (${remarks[at]})` : ""));
    }
    console.log(JSON.stringify(given.map(one => {
        if (typeof one === "string") return names({ rows: table.parsePastedRows(one) });
        const { sheets, notes } = readCells({ name: "list", bytes: Uint8Array.from(one) });
        return sheets.length > 0 ? sheets.flatMap(names) : notes[0].code;
    })));
"""
)
TWO = ["Zoë Müller", "José Núñez"]
ARABIC = ["ليلى حداد", "عمر الخطيب"]
TABLES = [
    "Zoë Müller\nJosé Núñez",
    "1. Zoë  Müller\n\n2) José\xa0Núñez \n",
    "Müller, Zoë\nNúñez, José",
    "Zoë Müller <z@school.example>\nJosé Núñez <j@school.example>",
    "Class 9a\nStudents\nZoë Müller\nJosé Núñez",
    "First name, Last name\nZoë, Müller\nJosé, Núñez",
    "Email,last_name,FirstName\nz@school.example,Müller,Zoë\nj@school.example,Núñez,José",
    'ID,Parent name,Student\'s name\n7,Al Bo,"Müller, Zoë"\n8,Cy Do,"Núñez, José"',
    "Schüler\nName:;Frau Roth\n\nNr.;Name;Vorname;Geb.\n1;Müller;Zoë;1.2.11\n2;Núñez;José;3.4.11",
    "Name, Vorname;Klasse\nMüller, Zoë;9a\nNúñez, José;9a",
    "Name;First name\nZoë Müller;Zoë\nJosé Núñez;José",
    "NOM\tPRÉNOM\tNé(e) le\nMüller\tZoë\t01/02/2011\nNúñez\tJosé\t03/04/2011",
    "Nom de l'élève;Sexe\nZoë Müller;F\nJosé Núñez;M",
    "Apellidos;Nombre\nMüller;Zoë\nNúñez;José",
    "Nº;Alumno/a\n1;Müller, Zoë\n2;Núñez, José",
    "1\t9a\tZoë\tMüller\tz@school.example\n2\t9a\tJosé\tNúñez\tj@school.example",
    "Nr;Leerling\n1;Zoë Müller\n2;José Núñez",
    'Name\tNote\nZoë Müller\t"two\nlines"\nJosé Núñez\t',
]


def check(tmp_path: Path, cases: dict[Any, Any]) -> None:
    """A text is pasted, and bytes are a file."""
    given = [one if isinstance(one, str) else list(one) for one in cases]
    for (case, expected), got in zip(cases.items(), run(tmp_path, READ, given), strict=True):
        assert got == expected, case


def workbook(**sheets: list[list[Any]]) -> bytes:
    book, saved = openpyxl.Workbook(write_only=True), io.BytesIO()
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append(row)
    book.save(saved)
    return saved.getvalue()


def test_a_list_gives_the_same_names_pasted_and_in_any_encoding(tmp_path: Path) -> None:
    cases: dict[Any, Any] = {}
    for texts, names, legacy in (
        (TABLES, TWO, "cp1252"),
        (["م;اللقب;الاسم\n1;حداد;ليلى\n2;الخطيب;عمر"], ARABIC, "cp1256"),
        (["اسم الطالب\nليلى حداد\nعمر الخطيب"], ARABIC, "cp1256"),
        (["Søren\nJoão Sá\nInès Núñez"], ["Søren", "João Sá", "Inès Núñez"], "cp1252"),
        (["Łukasz Wójcik\nJiří Černý"], ["Łukasz Wójcik", "Jiří Černý"], "cp1250"),
    ):
        for text in texts:
            cases[text] = names
            for encoding in ("utf-8", "utf-8-sig", "utf-16", legacy):
                cases[text.replace("\n", "\r\n").encode(encoding)] = names
    check(tmp_path, cases)


def test_other_shapes_of_lists(tmp_path: Path) -> None:
    born = datetime.date(2011, 2, 1)
    titled = [["Class 9a"], [], [None, "Born", "Surname", "Forename"], [1, born, "Müller", "Zoë"]]
    cases = {
        workbook(a=titled, empty=[], b=[["José Núñez"]]): TWO,
        b"sep=;\nAda;Byron": ["Ada Byron"],
        "Ada, Ben, Cem": ["Ada", "Ben", "Cem"],
        "Ada": ["Ada"],
        "Team 1\nTeam 2": ["Team 1", "Team 2"],
        "Apellido 1;Apellido 2;Nombre\nGil;Paz;Ana": ["Ana Gil Paz"],
        " \n": [],
    }
    check(tmp_path, cases)


def test_nothing_is_dropped_in_silence(tmp_path: Path) -> None:
    cases = {
        "Ada\nKnown\nADA\u200b": ["Ada (repeated)", "Known (known)", "ADA (repeated)"],
        f"{'𠮷' * 30}\n{'x' * 31}": ["𠮷" * 30, f"{'x' * 31} (long)"],
        "Name\nAda\nName\nTotal: 1": ["Ada", "Name (left out)", "Total: 1 (left out)"],
        "No;First;Last\n1;Al;Bo\n2;;Do\n3;;": ["Al Bo", "Do (odd)", "3 (left out)"],
        "Ada\n?ukasz\nSam King, Jr.": ["Ada", "?ukasz (odd)", "Sam King, Jr. (odd)"],
    }
    check(tmp_path, cases)


def test_a_file_that_cannot_be_read_says_why(tmp_path: Path) -> None:
    ods = io.BytesIO()
    with zipfile.ZipFile(ods, "w") as archive:
        archive.writestr("META-INF/manifest.xml", "<manifest/>")
    cases = {
        bytes.fromhex("d0cf11e0a1b11ae1"): "saveAs",
        ods.getvalue(): "saveAs",
        workbook(a=[["Ada"]])[:900]: "damaged",
        b"<table><tr><td>Ada": "otherFile",
        b"%PDF-1.7": "otherFile",
        b'Name\n"Ada\nBen\n': "unreadable",
    }
    check(tmp_path, cases)


def test_a_long_name_is_shortened_in_its_middle_first(tmp_path: Path) -> None:
    cases = {
        "María de los Ángeles Fernández García": "María de los Á. F. García",
        "Maximiliane Leutheusser-Schnarrenberger": "Maximiliane L.",
        "𠮷" * 31: "𠮷" * 30,
    }
    script = """
        import { shortenName } from "./web/classes/spreadsheet";
        console.log(JSON.stringify(given.map(shortenName)));
    """
    assert run(tmp_path, script, list(cases)) == list(cases.values())
