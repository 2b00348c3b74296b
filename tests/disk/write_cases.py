"""Ways to write files, for the app in ``writers``. They must end alike in a tab and outside one."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

type Run = Callable[[str], Awaitable[tuple[int, str]]]
"""Sends code to the app's route, and returns the status and the text."""

NOTES = "result = [[text for (text,) in one.execute('SELECT * FROM notes')] for one in (db, raw)]"

LOST = {
    "vacuum": ("db.execute(\"VACUUM INTO 'copy.db'\")", 'server.database("copy.db")'),
    "backup": ("db.backup(sqlite3.connect('backup.db'))", 'server.database("backup.db")'),
    "attach": (
        "db.executescript(\"ATTACH 'more.db' AS m; CREATE TABLE m.t (x); DETACH m\")",
        'server.database("more.db")',
    ),
    "raw": (
        "connect_raw('raw.db').executescript('PRAGMA journal_mode=WAL; CREATE TABLE t (x)')",
        'server.database("raw.db")',
    ),
    "handle": ("undeclared.write(b'vote')", "votes.txt"),
    "truncate": ("undeclared.truncate(os.path.getsize('votes.txt') + 9)", 'server.folder("files")'),
    "once only": (
        "if not os.path.exists('daily.db'): db.execute(\"VACUUM INTO 'daily.db'\")",
        'server.database("daily.db")',
    ),
    "once only, kept open": (
        "if not os.path.exists('snap.db'): db.backup(connect_raw('snap.db'))",
        'server.database("snap.db")',
    ),
    "once only, by handle": (
        "if not os.path.getsize('votes.txt'): undeclared.write(b'vote')",
        "votes.txt",
    ),
    "once only, in a database from the start-up": (
        "cache = connect_raw('cache.db', autocommit=True)\n"
        "if cache.execute('SELECT * FROM warm').fetchall(): cache.execute('DELETE FROM warm')",
        'server.database("cache.db")',
    ),
    "named like a cache": (
        "os.makedirs('other/__pycache__x', exist_ok=True)\n"
        "db.execute(\"VACUUM INTO 'other/__pycache__x/a.db'\")",
        'server.database("other/__pycache__x/a.db")',
    ),
    "in pages": (
        "os.makedirs('pages', exist_ok=True); os.write(tempfile.mkstemp(dir='pages')[0], b'x')",
        'server.folder("files")',
    ),
    "left temporary file": (
        "os.makedirs('out', exist_ok=True); os.write(tempfile.mkstemp(dir='out')[0], b'x')",
        'server.folder("out")',
    ),
}
"""Code whose request must fail, and what the message must have."""

SCRATCH = {
    "outside": "db.execute('VACUUM INTO ?', (tempfile.mkdtemp() + '/copy.db',))",
    "removed": "db.execute(\"VACUUM INTO 'gone.db'\")\nWAIT\nos.remove('gone.db')",
    "temporary file": "file = tempfile.NamedTemporaryFile(dir='.')\nWAIT\n"
    "file.write(b'x'); file.flush(); file.close()",
    "temporary folder": "with tempfile.TemporaryDirectory(dir='.') as folder:\n"
    "    Path(folder, 'x').write_text('x')\n"
    "    other = sqlite3.connect(folder + '/x.db')\n"
    "    other.execute('CREATE TABLE t (x)'); other.close()",
    "log": "logger.error('only a log')",
    "made at start-up": "assert connect_raw('cache.db').execute('SELECT * FROM warm')",
    "refusal that the app copes with": "try: open('cache.txt', 'w')\nexcept PermissionError: pass",
}


def insert(connection: str, text: str) -> str:
    return f"{connection}.execute(\"INSERT INTO notes VALUES ('{text}')\")\n"


def notes(*texts: str) -> tuple[int, str]:
    """The answer to :data:`NOTES`."""
    return 200, str([list(texts)] * 2)


async def check_lost(run: Run, case: str) -> None:
    code, advice = LOST[case]
    for _ in range(2):  # what the first one has left must not let the second pass
        status, text = await run(insert("db", "lost") + code)
        assert (status, advice in text) == (500, True), (case, text)
    assert (await run(code))[0] == 500, f"{case}, as the request's only write"
    assert await run(NOTES) == notes()


async def write_by_raw_connection(run: Run) -> tuple[int, str]:
    """Write through a connection that ftweb has not made. Returns the notes that must remain."""
    wal, delete = (f"raw.execute('PRAGMA journal_mode={mode}')\n" for mode in ("WAL", "DELETE"))
    for code, expected in (
        ("db.execute('VACUUM')", (200, "")),  # it must now read the schema before any pragma
        (wal + insert("raw", "wal") + "raw.commit()", (200, "")),
        (wal + insert("raw", "undone") + "raw.commit(); raise ValueError", (409, "")),
        (NOTES, notes("wal")),
        (delete + insert("raw", "never committed"), (200, "")),
        (delete + insert("raw", "waited") + "WAIT\nraw.commit()", (200, "")),
        (NOTES, notes("wal", "waited")),
    ):
        assert (answer := await run(code)) == expected, (code, answer)
    return notes("wal", "waited")


REFUSE = "\nraise ValueError"

OPEN_IN_FOLDER = {
    "raw": "one = two = connect_raw('files/raw.db')",
    "wal": "one = two = connect_raw('files/wal.db'); one.execute('PRAGMA journal_mode=WAL')",
    "two_wal": "one, two = (connect_raw('files/two_wal.db') for _ in 'ab')\n"
    "one.execute('PRAGMA journal_mode=WAL'); two.execute('SELECT * FROM sqlite_master').fetchall()",
    "two_raw": "one, two = (connect_raw('files/two_raw.db') for _ in 'ab')",
    "connect": "one, two = (sqlite3.connect('files/connect.db') for _ in 'ab')",
    "attached": "one = two = sqlite3.connect('notes.db')\n"
    "one.execute(\"ATTACH 'files/attached.db' AS h\"); one.execute('SELECT * FROM notes')",
}
"""Code that leaves two names for connections to a SQLite file in the declared folder."""


async def write_to_sqlite_file_in_folder(run: Run, case: str) -> None:
    """Commit rows in requests of which some are undone, the one that makes the file among them."""
    table = "h.t" if case == "attached" else "t"
    create = f"one.execute('CREATE TABLE IF NOT EXISTS {table} (v)')\n"
    add = "{0}.execute(\"INSERT INTO t VALUES ('{1}')\"); {0}.commit()\n".format
    read = "result = ''.join(v for (v,) in {}.execute('SELECT v FROM t'))".format
    left_open = "one.execute(\"INSERT INTO t VALUES ('never committed')\")"
    for code, expected in (
        (f"{OPEN_IN_FOLDER[case]}\n{create}{add('one', 'x')}{REFUSE}", (409, "")),
        (f"result = list(Path('files').glob('{case}.db*'))", (200, "[]")),
        (OPEN_IN_FOLDER[case] if case == "two_wal" else "", (200, "")),  # the undo has closed them
        (create + add("one", "a") + read("two"), (200, "a")),
        ("one.execute('PRAGMA journal_mode=WAL')" if "wal" in case else "", (200, "")),
        (add("one", "b") + REFUSE, (409, "")),
        (add("two", "c"), (200, "")),  # the file's counter is now the one that `one` has cached
        (add("one", "d") + read("one"), (200, "acd")),
        (left_open if case in ("connect", "attached") else "", (200, "")),
        (read("two"), (200, "acd")),
    ):
        assert (answer := await run(code)) == expected, (case, code, answer)


async def check_sqlite_file_in_folder(run: Run, case: str) -> None:
    code = f"""rows = sqlite3.connect('files/{case}.db').execute('SELECT v FROM t')
result = ''.join(v for (v,) in rows), len(list(Path('files').glob('{case}.db*')))"""
    assert (answer := await run(code)) == (200, "('acd', 1)"), (case, answer)


async def write_through_handles_of_an_undone_request(run: Run) -> None:
    opening = """
audit = logging.Logger('audit')
audit.addHandler(close_later(logging.FileHandler('files/audit.log', delay=True)))
os.mkdir('files/new'); kept = close_later(open('files/new/kept.txt', 'a'))
shared, replaced = (close_later(open(f'files/{name}.txt', 'a')) for name in ('shared', 'replaced'))
"""
    write = "audit.error('{0}'); kept.write('{0}'); kept.flush()".format
    for code, expected in (
        (opening + write("a") + REFUSE, (409, "")),
        ("result = os.path.exists('files/audit.log'), os.path.exists('files/new')", NEITHER),
        (write("b") + REFUSE, (409, "")),
        (write("c"), (200, "")),
        (write("d"), (200, "")),
        ("Path('files/shared.txt').write_text('1'); shared.write('2'); shared.flush()", (200, "")),
        ("open('files/replaced.txt', 'x').close()", (200, "")),
    ):
        assert (answer := await run(code)) == expected, (code, answer)
    status, text = await run("replaced.write('lost'); replaced.flush()")
    assert (status, text.startswith("not_replicated: The app writes to files/replaced.txt")) == (
        500,
        True,
    ), text


NEITHER = 200, "(False, False)"

READ_HANDLES_FILES = """
result = [Path('files', name).read_text() for name in ('audit.log', 'new/kept.txt', 'shared.txt')]
"""

IN_HANDLES_FILES = 200, str(["c\nd\n", "cd", "12"])

WRITE_TO_FOLDER = """
declared.write(b'votes'); declared.truncate(4)
db.execute("VACUUM INTO 'files/copy.db'")
db.execute("VACUUM INTO 'moved.db'"); os.replace('moved.db', 'files/moved.db')
assert sqlite3.connect('files/copy.db').execute('SELECT * FROM notes').fetchall()
Path('files/moved.db-wal').write_text('an upload with an unlucky name')
with tempfile.TemporaryDirectory(dir='files') as folder:
    other = sqlite3.connect(folder + '/x.db'); other.execute('CREATE TABLE t (x)'); other.close()
"""

READ_FOLDER = """
names = 'votes.txt', 'copy.db', 'moved.db', 'moved.db-wal'
result = [Path('files', name).read_bytes()[:6] for name in names]
"""

IN_FOLDER = 200, str([b"vote", b"SQLite", b"SQLite", b"an upl"])
