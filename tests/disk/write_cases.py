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


WRITE_TO_FOLDER = """
declared.write(b'votes'); declared.truncate(4)
db.execute("VACUUM INTO 'files/copy.db'")
db.execute("VACUUM INTO 'moved.db'"); os.replace('moved.db', 'files/moved.db')
"""

READ_FOLDER = """
result = [Path('files', name).read_bytes()[:6] for name in ('votes.txt', 'copy.db', 'moved.db')]
"""

IN_FOLDER = 200, str([b"vote", b"SQLite", b"SQLite"])
