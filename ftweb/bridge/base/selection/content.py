"""Recognises backups, exports and dumps by their content, also inside archives."""

from __future__ import annotations

import bz2
import codecs
import gzip
import lzma
import re
import stat
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import IO, Any, Final

from ftweb.app.disk.image import MAGIC
from ftweb.limits import BUNDLE_BYTES


class Claim(IntEnum):
    """How plainly an app's list asks for a file, from the weakest way to the strongest."""

    FOLDER = 1
    NAME = 2
    UNATTAINABLE = 3
    """No app has a use for a part of a data directory."""


@dataclass(frozen=True, slots=True)
class DataKind:
    """A kind of data that an app's folder may hold by accident."""

    description: str
    needs: Claim = Claim.FOLDER
    """The weakest claim for which phones get such a file."""


BACKUP: Final = DataKind("a backup of ftweb", Claim.UNATTAINABLE)
KEYS: Final = DataKind("a file with ftweb's keys", Claim.UNATTAINABLE)
REPLICA: Final = DataKind("ftweb's own database", Claim.UNATTAINABLE)
REQUESTS: Final = DataKind("a list of requests that ftweb has set aside", Claim.UNATTAINABLE)
FOLDER_EXPORT: Final = DataKind("an export of uploads", Claim.NAME)
RESULTS: Final = DataKind("an export of results", Claim.NAME)
TERM: Final = DataKind("a term file", Claim.NAME)
PRESENTER_TOKEN: Final = DataKind("a file with the presenter token", Claim.NAME)
LESSON: Final = DataKind("an export of a lesson")
PRIVATE_KEY: Final = DataKind("a private key", Claim.NAME)
DATABASE: Final = DataKind("a SQLite database")
JOURNAL: Final = DataKind("a SQLite journal")
SQL_DUMP: Final = DataKind("SQL with rows")
DJANGO_DUMP: Final = DataKind("a dump of Django's rows")
OPAQUE_ARCHIVE: Final = DataKind("an archive that ftweb cannot look into")

BACKUP_MARKER: Final = "ftweb-backup.json"

_HEAD_BYTES: Final = 64 * 1024
_MAX_DEPTH: Final = 6
"""Of archives in archives. An archive can hold itself."""

_DECOMPRESSORS: Final[dict[bytes, Callable[[IO[bytes]], Any]]] = {
    b"\x1f\x8b": gzip.open,
    b"BZh": bz2.open,
    b"\xfd7zXZ\0": lzma.open,
}

_UNREADABLE: Final = (
    EOFError,
    NotImplementedError,
    OSError,
    RuntimeError,
    ValueError,
    lzma.LZMAError,
    tarfile.TarError,
    zipfile.BadZipFile,
    zlib.error,
)

_SIGNATURES: Final = {
    b"\x37\x7f\x06\x82": JOURNAL,  # a write-ahead log, in either byte order
    b"\x37\x7f\x06\x83": JOURNAL,
    b"\xd9\xd5\x05\xf9\x20\xa1\x63\xd7": JOURNAL,
    b"PGDMP": SQL_DUMP,
    b"\x28\xb5\x2f\xfd": OPAQUE_ARCHIVE,  # Zstandard
    b"\x04\x22\x4d\x18": OPAQUE_ARCHIVE,  # LZ4
    b"7z\xbc\xaf\x27\x1c": OPAQUE_ARCHIVE,
    b"Rar!\x1a\x07": OPAQUE_ARCHIVE,
}

_APPLICATION_ID: Final = slice(68, 72)
"""In the header of a SQLite database."""

_MEMBER_NAMES: Final = {
    BACKUP_MARKER: BACKUP,
    "replica.sqlite3": REPLICA,
    "ftweb-term.json": TERM,
    "ftweb-lesson.json": LESSON,
}
"""Names can be read even if an archive is encrypted."""

_FIRST_MEMBERS: Final = {
    BACKUP_MARKER.encode(): BACKUP,
    b"ftweb-lesson.json": LESSON,
    **dict.fromkeys((b"ftweb-term.json", b"ftweb-files/", b"ftweb-lessons/", b"ftweb-runs/"), TERM),
}
"""How ftweb's zips begin, for one that is cut short and so has no list of its members."""

_OWN_WORKBOOK: Final = b'<xf numFmtId="49" fontId="1" fillId="0" borderId="0" xfId="0" apply'
"""The style of headings in ``static/src/text/xlsx.ts``. The headings themselves are translated."""


def _make_heading_pattern(*cells: str) -> str:
    """Return a pattern for the first cells of a CSV file, which a spreadsheet may have saved."""
    return r'\A"?' + r'"?[,;\t]"?'.join(cells) + r'"?[,;\t\r\n]'


_RESULT_HEADINGS: Final = (
    ("Poll", "Question", "Kind", "Status", "Option", "Answer", "Votes"),
    ("Name", r"Points(?s:.*?)", "Right", "Wrong", "Not answered"),
    ("Name", "Attended", "Lessons", "Marks", "Possible marks"),
    ("(?:Email address|ID number|Username)", "Name", r"(?:[\d :-]{16}|Lesson).* \((?:%|max.*)\)"),
    ("Student", "ID", "SIS User ID", "SIS Login ID", "Section"),
)
"""Patterns for the headings of the voting app's tables. The last two are for Moodle and Canvas."""

_DJANGO_MODEL: Final = r'"model"\s*:\s*"\w+\.\w+"'

_PRINTED: Final = r"\A(?:(?![<`]).*+(?<![\[{(=,])(?<![\[{(=,]\r)\n){0,20}?"
"""Lines that a program printed before its dump. Markup and code that quote a dump do not fit."""

_DJANGO_ROW: Final = rf"(?:\A\s+|{_PRINTED})(?:\[\s*)?\{{\s*"

_TEXTS: Final = tuple(
    (kind, re.compile(pattern))
    for kind, pattern in (
        (KEYS, r'\A\s*\{(?=[^{]*"guid"\s*:)[^{]*"presenter_token"\s*:\s*"[\w.-]{16,}"'),
        (REQUESTS, r'\A\{"reason":"(?:changed|late|incomplete)","request":'),
        (DJANGO_DUMP, rf'{_DJANGO_ROW}(?:"pk"\s*:[^,]*,\s*)?{_DJANGO_MODEL}[^{{]*"fields"\s*:'),
        (DJANGO_DUMP, rf'{_DJANGO_ROW}"fields"\s*:\s*\{{[\s\S]*?\}},\s*{_DJANGO_MODEL}'),
        (DJANGO_DUMP, rf"{_PRINTED}- model: \w+\.\w+\r?\n(?:  pk: .*\n)?  fields:"),
        (DJANGO_DUMP, rf"{_PRINTED}<\?xml[^>]*>\s*<django-objects[^>]*>\s*<object\b"),
        *((RESULTS, _make_heading_pattern(*cells)) for cells in _RESULT_HEADINGS),
        (LESSON, _make_heading_pattern(r"Question \(Markdown\)", "Kind")),
        (LESSON, r"\A// ftweb title: "),
        (PRIVATE_KEY, r"(?m)^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n[\w+/]{40}"),
    )
)

_TOKEN: Final = rb"""(?:[\s"'\\=:]|%3[Dd]){1,12}[\w-]{21}[AQgw](?![\w-])"""
"""A separator and 16 bytes in base64, whose last digit has only two bits. Placeholders and the
names of variables hardly ever fit."""

_LABELLED_TOKEN: Final = re.compile(rb"(?i:presenter(?:[ _-]?token)?|ftweb_\w*token)" + _TOKEN)
_ANY_TOKEN: Final = re.compile(rb"(?i:token)" + _TOKEN)
_BRIDGE_COMMAND: Final = re.compile(rb"ftweb\S{0,5} +bridge\b")

_SQL_COMMENT: Final = re.compile(r"\s+|;|(?:--|#|\\|mysqldump: ).*|(?s:/\*.*?\*/)")
"""What tools write before the first statement, with psql's commands and mysqldump's warnings."""

_SQL_STATEMENT: Final = re.compile(
    r"(?i)BEGIN\s*;|(?:ALTER|BEGIN|COPY|CREATE|DELETE|DROP|INSERT|LOCK|PRAGMA|REPLACE|SELECT|SET"
    r"|START|TRUNCATE|USE)\s+[\w`\"@\[]"
)

_SQL_ROW: Final = re.compile(
    r"(?i)\b(?:INSERT|REPLACE\s+INTO)\s[^;]{1,4000}?\bVALUES\s*\(|\bFROM stdin;\r?\n(?!\\\.)"
)

_DUMP_HEADER: Final = re.compile(
    rf"{_PRINTED}(?:PRAGMA foreign_keys=OFF;|BEGIN TRANSACTION;|/\*M?!\d|-- .*\b[Dd]ump\b)"
)

_MARKDOWN_MARK: Final = re.compile(rb"\n\[format\]: ftweb/lesson\s")
"""The line that ``static/src/questions/export/markdown.ts`` writes after the questions."""


def recognise(file: IO[bytes], depth: int = 0) -> DataKind | None:
    """Return the kind of data in a seekable file; None for any other content.

    Raises:
        OSError: the file cannot be read.
    """
    head = file.read(_HEAD_BYTES)
    if head.startswith(MAGIC):
        return REPLICA if head[_APPLICATION_ID] == b"ftwb" else DATABASE
    for signature, kind in _SIGNATURES.items():
        if head.startswith(signature):
            return kind
    if depth < _MAX_DEPTH and (packed := _recognise_packed(head, file, depth + 1)):
        return packed
    file.seek(len(head))
    return _recognise_plain(head, file)


def _recognise_packed(head: bytes, file: IO[bytes], depth: int) -> DataKind | None:
    file.seek(0)
    if head.startswith(b"PK\3\4"):
        first = next(
            (kind for top, kind in _FIRST_MEMBERS.items() if head.startswith(top, 30)), None
        )
        if first is not BACKUP:
            with suppress(*_UNREADABLE), zipfile.ZipFile(file) as archive:
                return _recognise_zip(archive, depth)
        return first
    if head[257:].startswith(b"ustar"):
        return _pick_gravest(_recognise_tar_members(file, depth))
    for signature, decompress in _DECOMPRESSORS.items():
        if head.startswith(signature):
            with suppress(*_UNREADABLE), decompress(file) as inner:
                return _pick_gravest([recognise(inner, depth)])
    return None


def _recognise_zip(archive: zipfile.ZipFile, depth: int) -> DataKind | None:
    names = archive.namelist()
    if "xl/styles.xml" in names and "docProps/app.xml" not in names:
        with archive.open("xl/styles.xml") as styles:
            return RESULTS if _OWN_WORKBOOK in styles.read(_HEAD_BYTES) else None
    if "ftweb-term.json" in names or "ftweb-lesson.json" in names:
        return TERM if "ftweb-term.json" in names else LESSON
    found = _pick_gravest(_recognise_zip_members(archive, depth))
    is_less = found is None or found.needs < FOLDER_EXPORT.needs
    return FOLDER_EXPORT if is_less and _is_folder_export(archive.infolist()) else found


def _recognise_zip_members(archive: zipfile.ZipFile, depth: int) -> Iterator[DataKind | None]:
    for member in archive.infolist():
        yield _MEMBER_NAMES.get(member.filename.rpartition("/")[2])
        try:
            with archive.open(member) as inner:
                yield recognise(inner, depth)
        except _UNREADABLE:  # such as one with a password
            yield OPAQUE_ARCHIVE


def _recognise_tar_members(file: IO[bytes], depth: int) -> Iterator[DataKind | None]:
    with suppress(*_UNREADABLE), tarfile.open(fileobj=file, mode="r:") as archive:
        for member in archive:
            if member.isfile() and (inner := archive.extractfile(member)) is not None:
                yield recognise(inner, depth)


def _pick_gravest(members: Iterable[DataKind | None]) -> DataKind | None:
    """Return the kind of an archive, given those of its members."""
    found = None
    for kind in filter(None, members):
        found = kind if found is None or kind.needs > found.needs else found
        if found.needs is Claim.UNATTAINABLE:
            break
    if found is None or found.description.startswith("an archive"):
        return found
    return replace(found, description=f"an archive with {found.description}")


def _is_folder_export(members: list[zipfile.ZipInfo]) -> bool:
    """Return whether a zip is as ``ftweb database export`` writes it: one folder and its content,
    uncompressed. Its files have the mode 0600 with no file type, which no archiver gives them."""
    files = [member for member in members if not member.is_dir()]
    return (
        bool(files)
        and members[0].is_dir()
        and all(member.filename.startswith(members[0].filename) for member in files)
        and all(member.compress_type == zipfile.ZIP_STORED for member in files)
        and all(member.external_attr >> 16 == stat.S_IRUSR | stat.S_IWUSR for member in files)
    )


def _recognise_plain(head: bytes, rest: IO[bytes]) -> DataKind | None:
    # Windows PowerShell writes UTF-16 where a command's output is redirected.
    is_wide = head.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    encoding = "utf-16" if is_wide else "utf-8-sig"
    text = head.decode(encoding, "replace")
    if "\0" in text[:512]:
        return PRESENTER_TOKEN if _has_presenter_token(head) else None
    whole = head + rest.read(BUNDLE_BYTES)  # rows may follow a long schema, and a token a long log
    is_sql = _DUMP_HEADER.match(text) or _SQL_STATEMENT.match(text, _skip_sql_comments(text))
    if is_sql and _SQL_ROW.search(whole.decode(encoding, "replace")):
        return SQL_DUMP
    if text.startswith("#") and _MARKDOWN_MARK.search(whole):
        return LESSON
    found = next((kind for kind, pattern in _TEXTS if pattern.search(text)), None)
    return found or (PRESENTER_TOKEN if _has_presenter_token(whole) else None)


def _has_presenter_token(content: bytes) -> bool:
    """Return whether a link, a command or a setting has the token, in ASCII or in UTF-16."""
    narrow = content.replace(b"\0", b"")
    # A search that ignores case is slow, and every start reads the whole app.
    lowered = narrow.lower()
    labels = (found for word in (b"presenter", b"ftweb_") for found in re.finditer(word, lowered))
    return any(_LABELLED_TOKEN.match(narrow, label.start()) for label in labels) or bool(
        _BRIDGE_COMMAND.search(narrow) and _ANY_TOKEN.search(narrow)
    )


def _skip_sql_comments(text: str) -> int:
    """Return where the first statement would begin."""
    position = 0
    while comment := _SQL_COMMENT.match(text, position):
        position = comment.end()
    return position
