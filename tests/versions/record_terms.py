"""Records random terms that a release has taught, with the tables that its own pages made of them.

    .venv/bin/python -m tests.versions.record_terms COMMIT tests/versions/NUMBER [COUNT]

The app and its test of random terms come from git's history. The terms go to ``terms.json.gz``.
"""

import gzip
import os
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.versions.releases import ROOT

RECORDER = """
import json, os
import pytest
from tests.examples.term.test_random_terms import Term

@pytest.mark.parametrize("seed", range(int(os.environ["COUNT"])))
def test_record(school, seed):
    term = Term(school, seed)
    for _ in range(4):
        term.teach()
    if seed % 2:
        school.do("rename_run", run_id=term.draw.choice(list(term.lessons)[:-1]), name="9B")
    if seed % 3 == 1:
        school.do("select_lesson", **school.do("create_lesson"))
    tables = [
        [call, one, school.page(call, one)]
        for calls, names in ((("term", "list"), term.lists), (("byStudent",), term.lessons))
        for call in calls
        for one in names
    ]
    files = {run_id: school.read(run_id) for run_id in school.room.state["_archive"]}
    with open("terms.jsonl", "a", encoding="utf-8") as out:
        saved = {"state": school.room.state, "files": files, "tables": tables}
        print(json.dumps(saved, ensure_ascii=False), file=out)
"""


def main(commit: str, target: Path, count: str = "6") -> None:
    with TemporaryDirectory() as folder:
        sources = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "x"], input=sources, cwd=folder, check=True)
        Path(folder, "node_modules").symlink_to(ROOT / "node_modules")
        recorder = Path(folder, "tests/examples/term/test_record.py")
        recorder.write_text(RECORDER)
        environment = os.environ | {"COUNT": count, "TZ": "UTC"}
        command = [sys.executable, "-m", "pytest", "-q", recorder]
        subprocess.run(command, cwd=folder, env=environment, check=True)
        terms = ",".join(Path(folder, "terms.jsonl").read_text("utf-8").splitlines())
    (target / "terms.json.gz").write_bytes(gzip.compress(f"[{terms}]".encode(), mtime=0))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), *sys.argv[3:])
