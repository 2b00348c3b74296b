"""Students' names from pasted text, and from spreadsheets as schools save them."""

from __future__ import annotations

import datetime
import io
import itertools
import json
import zipfile
from pathlib import Path
from typing import Any

import openpyxl
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font

from tests.examples.test_voting_pages import PAGES, run

CELLS = PAGES.parents[2] / "static" / "src" / "questions" / "tables" / "read-cells"
READ = (
    f"import {{ readCells }} from {json.dumps(str(CELLS))};"
    + """
    import * as table from "./web/classes/spreadsheet";
    import { extractEntries } from "./web/classes/list-entries";
    import { judgeEntries } from "./web/classes/list-matching";
    function names({ rows }) {
        const layout = table.guessLayout(rows);
        const isOffered = layout.blocks?.wanted === false && !layout.sure;
        if (takesOffer && isOffered) layout.blocks.wanted = true;
        const entries = extractEntries(rows, layout);
        const verdicts = judgeEntries(entries, { s1: { name: "Known" } });
        return entries.map(({ name, wanted, ids }, at) => {
            const remark = wanted ? verdicts[at].remark : "left out";
            const text = remark ? `${name} (${remark})` : name;
            return withIds ? [text, ids] : text;
        });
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
    # A "name" that is a login.
    "name\tlongName\tforeName\tklasse.name\nMuelleZoe\tMüller\tZoë\t9b\nNunezJos\tNúñez\tJosé\t9b",
    "Name;Langname;Vorname\nzmueller;Müller;Zoë\njnunez;Núñez;José",
    "Name;Student\nz.mueller;Zoë Müller\nj.nunez;José Núñez",
    "MuelleZoe;Zoë;Müller\nNunezJos;José;Núñez",
    # People who come several times.
    "Name;Email\nZoë Müller;z@s.example\nJosé Núñez;j@s.example\nZoë Müller;Z@s.example",
    "Full Name\tUser Action\tTimestamp\nZoë Müller\tJoined\t9:00\n"
    "José Núñez (Guest)\tJoined\t9:01\nZoë Müller\tLeft\t9:40",
]
CANVAS = """Student,ID,SIS User ID,SIS Login ID,Section,Quiz 1 (78)
    Points Possible,,,,,10.00
"Müller, Zoë",51,0017,zm,BIO 1,9
"Núñez, José",52,0027,jn,BIO 1,8
"Student, Test",99,,4be1c07d,BIO 1,
"""
TEAMS = """1. Summary
Meeting title\tBiology
Attended participants\t4
Start time\t3/02/26, 9:00:00 AM

2. Participants
Name\tFirst Join\tLast Leave\tIn-Meeting Duration\tEmail\tParticipant ID (UPN)\tRole
Eva Roth\t3/02/26, 9:00\t3/02/26, 9:45\t45m\troth@s.example\troth@s.example\tOrganizer
Müller, Zoë\t3/02/26, 9:01\t3/02/26, 9:45\t40m\tz@s.example\tzm@s.example\tPresenter
José Núñez\t3/02/26, 9:02\t3/02/26, 9:45\t43m\tj@s.example\tjn@s.example\tAttendee
Ada (Unverified)\t3/02/26, 9:02\t3/02/26, 9:45\t43m\t\t\tAttendee

3. In-Meeting Activities
Name\tJoin Time\tLeave Time\tDuration\tEmail\tRole
Eva Roth\t3/02/26, 9:00\t3/02/26, 9:45\t45m\troth@s.example\tOrganizer
Müller, Zoë\t3/02/26, 9:01\t3/02/26, 9:20\t19m\tz@s.example\tPresenter
Müller, Zoë\t3/02/26, 9:24\t3/02/26, 9:45\t21m\tz@s.example\tPresenter
José Núñez\t3/02/26, 9:02\t3/02/26, 9:45\t43m\tj@s.example\tAttendee
Ada (Unverified)\t3/02/26, 9:02\t3/02/26, 9:45\t43m\t\tAttendee

4. Meeting Engagement
Name\tEngagement Type\tTime
José Núñez\tUnmuted\t3/02/26, 9:10
"""


def check(
    tmp_path: Path, cases: dict[Any, Any], *, with_ids: bool = False, takes_offer: bool = False
) -> None:
    """A text is pasted, and bytes are a file. The offer is that of further blocks."""
    given = [one if isinstance(one, str) else list(one) for one in cases]
    script = f"const [withIds, takesOffer] = {json.dumps([with_ids, takes_offer])}; {READ}"
    for (case, expected), got in zip(cases.items(), run(tmp_path, script, given), strict=True):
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


def test_blocks_side_by_side_lose_no_student(tmp_path: Path) -> None:
    names = ["Ada Byron", "Ben Okri", "Cem Aydin", "Dora Maar", "Eli Roth"]
    for headings, form in (
        ("No;Name", "{0};{1} {2}"),
        ("Name", "{1} {2}"),
        ("Nr;Leerling", "{0};{1} {2}"),
        ("Name;Vorname", "{2};{1}"),
        ("Apellido;Nombre", "{2};{1}"),
        ("No;First name;Last name;Email", "{0};{1};{2};{1}@s.example"),
        ("", "{1} {2}"),
        ("", "{1};{2}"),
        ("", "{0};{1};{2}"),
    ):
        cases: dict[Any, Any] = {}
        cells = [form.format(at + 1, *name.split()) for at, name in enumerate(names)]
        for gap, height in itertools.product((";", ";;"), (2, 3, 4)):
            lines = [gap.join(cells[at::height]) for at in range(height)]
            if headings:
                lines.insert(0, gap.join([headings] * len(cells[::height])))
            text = "\n".join(lines)
            sheet = workbook(a=[[None, *line.split(";")] for line in lines])
            padded = "\n".join(
                line + ";" * (lines[0].count(";") - line.count(";")) for line in lines
            )
            cases |= dict.fromkeys([text.replace(";", "\t"), padded.encode(), sheet], names)
        check(tmp_path, cases, takes_offer=not headings)


def test_a_further_block_is_only_offered_without_strong_signs(tmp_path: Path) -> None:
    rows = "Zoë Müller;z@s.example;Al Bo;{}\nJosé Núñez;j@s.example;Cy Do;{}"
    phones, mails = rows.format("0171 1", "0171 2"), rows.format("a@s.example", "c@s.example")
    cases = [
        f"Student;;Emergency contact\nName;Email;Name;Phone\n{phones}",
        f"Name;Email;Name;Phone\n{phones}",
        f"Student;;Contact\nName;Email;Name;Email\n{mails}",
        f";;Contact\nName;Email;Name;Email\n{mails}",
        mails,
        "No;Name;Name\n1;Zoë Müller;Al Bo\n2;José Núñez;Cy Do",
        "No;Name\n1;Zoë Müller;;3;Al Bo\n2;José Núñez;;4;Cy Do",
        "No;Left;No;Right\n1;Zoë Müller;1;Al Bo\n2;José Núñez;2;Cy Do",
        "Boys;Girls\nZoë Müller;Al Bo\nJosé Núñez;Cy Do",
        "Group A;;Group B\nZoë Müller;;Al Bo\nJosé Núñez;;Cy Do",
    ]
    check(tmp_path, dict.fromkeys(cases, TWO))
    check(tmp_path, {one: [*TWO, "Al Bo", "Cy Do"] for one in cases}, takes_offer=True)
    check(tmp_path, {f"Class 7b\nName;Email;Name;Email\n{mails}": [*TWO, "Al Bo", "Cy Do"]})


def test_the_title_of_a_block_below_is_no_student(tmp_path: Path) -> None:
    a, b = "Group A (left out)", "Group B (left out)"
    headed = "Group {}\nName;Email\n{};{}@s.example\n\n"
    cases = {
        "Group A\nZoë Müller\nJosé Núñez\n\nGroup B\nAl Bo": [a, *TWO, b, "Al Bo"],
        headed.format("A", "Al Bo", "a") + headed.format("B", "Cy Do", "c"): (
            ["Al Bo", b, "Name (left out)", "Cy Do"]
        ),
        "Anna K\nAl Bo\nAnna M\nCy Do": ["Anna K", "Al Bo", "Anna M", "Cy Do"],
    }
    check(tmp_path, cases)


def test_the_sex_is_no_part_of_a_name(tmp_path: Path) -> None:
    twice = "序号;姓名;性别;序号;姓名;性别\n1;王伟;男;3;李娜;女\n2;张敏;女;4;刘洋;男"
    cases = {
        twice: ["王伟", "张敏", "李娜", "刘洋"],
        "1;Ali;jongen\n2;Eva;meisje\n3;Tom;jongen\n4;Jan;jongen": ["Ali", "Eva", "Tom", "Jan"],
        "1;王;伟\n2;张;敏": ["王 伟", "张 敏"],
        "Cher;Bonn\nZoë Müller;Vigo\nJosé Núñez;Linz": ["Cher", *TWO],
    }
    check(tmp_path, cases)


def test_each_block_has_its_own_ids(tmp_path: Path) -> None:
    text = "Class;Name;Email;Name;Email\n9a;Al Bo;a@s.example;Cy Do;c@s.example"
    expected = [
        ["Al Bo", {"email": "a@s.example", "section": "9a"}],
        ["Cy Do", {"email": "c@s.example", "section": "9a"}],
    ]
    check(tmp_path, {text: expected}, with_ids=True)


def test_parents_and_towns_are_no_further_block(tmp_path: Path) -> None:
    cases = [
        "Name;Parent name\nZoë Müller;Al Bo\nJosé Núñez;Cy Do",
        "Name;Town\nZoë Müller;New York\nJosé Núñez;San Remo",
        "Zoë Müller;Bonn\nJosé Núñez;Vigo",
        "Zoë Müller;Eva Müller\nJosé Núñez;Ana Núñez",
        "First;Last;First;Last\nZoë;Müller;Eva;Müller\nJosé;Núñez;Ana;Núñez",
    ]
    check(tmp_path, dict.fromkeys(cases, TWO))


def test_struck_out_names_and_footnotes(tmp_path: Path) -> None:
    book, saved = openpyxl.Workbook(), io.BytesIO()
    sheet = book.worksheets[0]
    raised, struck = InlineFont(vertAlign="superscript"), InlineFont(strike=True)
    for parts in (
        ["Name", TextBlock(raised, "1")],
        ["Zoë Müller", TextBlock(raised, "2)")],
        ["José ", TextBlock(struck, "Nunes "), "Núñez", TextBlock(raised, "a")],
        ["Al M", TextBlock(raised, "c"), "Bo"],
    ):
        sheet.append([CellRichText(parts)])
    sheet.append(["Cy Do"])
    sheet["A5"].font = Font(strike=True)
    book.save(saved)
    check(tmp_path, {saved.getvalue(): [*TWO, "Al McBo", "Cy Do (left out)"]})


def test_rows_that_a_filter_hides_are_not_listed(tmp_path: Path) -> None:
    book, saved = openpyxl.Workbook(), io.BytesIO()
    sheet = book.worksheets[0]
    for row in ("Surname Forename Class", "Müller Zoë 9b", "Bo Al 9a", "Núñez José 9b"):
        sheet.append(row.split())
    sheet.row_dimensions[3].hidden = True
    book.save(saved)
    check(tmp_path, {saved.getvalue(): TWO})


def test_rows_that_are_no_students_are_left_out(tmp_path: Path) -> None:
    cases = {
        CANVAS.encode(): ["Points Possible (left out)", *TWO, "Test Student (left out)"],
        "Name;Roles\nEva Roth;Non-editing teacher\nAda;Student": ["Eva Roth (left out)", "Ada"],
        "Name;Quiz\nAda;3\nOverall average;3": ["Ada", "Overall average (left out)"],
        "Name;ID\nAda;71\nBen;72\nBest;": ["Ada", "Ben", "Best (odd)"],
    }
    check(tmp_path, cases)


def test_a_meetings_report_lists_everybody_once(tmp_path: Path) -> None:
    names = ["Eva Roth (left out)", *TWO, "Ada (odd)"]
    check(tmp_path, {TEAMS: names, TEAMS.encode("utf-16"): names})


def test_namesakes_stay_two_people(tmp_path: Path) -> None:
    twice = ["Jo Öz (repeated)"] * 2
    cases = {
        "Name;Email\nJo Öz;jo1@s.example\nJo Öz;jo2@s.example": twice,
        "Name;Student ID;Email\nJo Öz;17;office@s.example\nJo Öz;017;office@s.example": twice,
        "Name;Join time;Email\nJo Öz;9:00;jo1@s.example\nJo Öz;9:01;jo2@s.example": twice,
        "Name;Class\nJo Öz;9a\nJo Öz;9a": twice,
    }
    check(tmp_path, cases)


def test_the_last_name_may_come_first(tmp_path: Path) -> None:
    cases = {
        "Name\tBorn\nKing, Jr., Sam\t2011\nKing, Al, III\t2011": ["Sam King Jr.", "Al King III"],
        "de la Cruz, Ana María\nحداد، ليلى": ["Ana María de la Cruz", "ليلى حداد"],
        "Last name;First name\nFitzGerald;Ann\nMcKay;Bo": ["Ann FitzGerald", "Bo McKay"],
        "Name;Vorname\nFitzGerald;Ann": ["Ann FitzGerald"],
    }
    check(tmp_path, cases)


def test_a_list_keeps_its_ids_exactly(tmp_path: Path) -> None:
    padded, saved = openpyxl.Workbook(), io.BytesIO()
    for row in (["Name", "Matrikelnummer"], ["Al Bo", 17], ["Cy Do", 123456789012345]):
        padded.worksheets[0].append(row)
    padded.worksheets[0]["B2"].number_format = "0000"
    padded.save(saved)
    cases = {
        'Student,ID,SIS User ID,SIS Login ID,Section\n"Bo, Al",51,0017,ab,BIO 1': [
            ["Al Bo", {"id": "51", "sisId": "0017", "username": "ab", "section": "BIO 1"}]
        ],
        'Student,ID,Section\n"Bo, Al",51,BIO 1': [["Al Bo", {"id": "51", "section": "BIO 1"}]],
        "First name,Last name,ID number,Institution,Email address\nAl,Bo,007,,a@s.example": [
            ["Al Bo", {"sisId": "007", "email": "a@s.example"}]
        ],
        # The school's "ID" is not Canvas's, and one that counts the rows is nobody's.
        'ID;Name\n="051";Al Bo': [["Al Bo", {"sisId": "051"}]],
        "ID;Name\n1;Al Bo\n2;Cy Do": [["Al Bo", {}], ["Cy Do", {}]],
        "name;longName;foreName;klasse.name\nBohrAlb;Bo;Al;9b": [
            ["Al Bo", {"username": "BohrAlb", "section": "9b"}]
        ],
        "Name;Participant ID (UPN)\nAl Bo;ab@s.example": [["Al Bo", {"username": "ab@s.example"}]],
        "Name;Email (parent)\nAl Bo;p@s.example": [["Al Bo", {}]],
        "Name;Email;Username\nAl Bo;-;=1+1": [["Al Bo", {}]],
        "Al Bo <a@s.example>": [["Al Bo", {"email": "a@s.example"}]],
        "Al\tBo\ta@s.example": [["Al Bo", {"email": "a@s.example"}]],
        saved.getvalue(): [["Al Bo", {"sisId": "0017"}], ["Cy Do (rounded)", {}]],
    }
    check(tmp_path, cases, with_ids=True)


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
        import { shortenName } from "./web/classes/list-matching";
        console.log(JSON.stringify(given.map(shortenName)));
    """
    assert run(tmp_path, script, list(cases)) == list(cases.values())
