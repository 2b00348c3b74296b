"""Records what a release's own reader makes of each file in ``question-files.zip``.

    .venv/bin/python -m tests.versions.record_imports COMMIT

The reader comes from git's history. The reports go to ``baseline/imports.json``.
"""

import json
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.versions.releases import BASELINE, ROOT, read_question_files

SCRIPT = """
import { readFileSync } from "node:fs";
import { readFiles } from "./static/src/questions/read";

const given = Object.entries(JSON.parse(readFileSync(0, "utf8")));
const reports = readFiles(given.map(([name, bytes]) => ({ name, bytes: Uint8Array.from(bytes) })));
console.log(JSON.stringify(reports.map(({ source, ...report }) => report)));
"""


def main(commit: str) -> None:
    with TemporaryDirectory() as folder:
        sources = subprocess.check_output(["git", "archive", commit, "static/src"], cwd=ROOT)
        subprocess.run(["tar", "x"], input=sources, cwd=folder, check=True)
        Path(folder, "node_modules").symlink_to(ROOT / "node_modules")
        Path(folder, "read.js").write_text(SCRIPT)
        bundling = ["read.js", "--bundle", "--platform=node", "--outfile=read.cjs"]
        subprocess.run(["npx", "--no", "--", "esbuild", *bundling], cwd=folder, check=True)
        files = json.dumps(read_question_files()).encode()
        reports = json.loads(subprocess.check_output(["node", "read.cjs"], input=files, cwd=folder))
    lines = ",\n".join(json.dumps(report, ensure_ascii=False) for report in reports)
    (BASELINE / "imports.json").write_text(f"[\n{lines}\n]\n", "utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
