"""Records what a release's voting app saves in its scenes of ``scenes.py``.

    .venv/bin/python -m tests.versions.record_scenes COMMIT tests/versions/NUMBER

The app and its ftweb come from git's history. The scenes go to ``scenes.json.gz``, where those that
are recorded already stay as they are.
"""

import gzip
import json
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.versions.releases import HERE, ROOT

RECORDER = """
import json, sys
from pathlib import Path
from ftweb.app import load_app
from ftweb.testing import play
from scenes import SCENES

app, saved = Path("examples/voting").absolute(), {}
version = load_app(app).version
for name, scene in SCENES[sys.argv[1]].items():
    with play(app) as room:
        result = scene(room)
        saved[name] = dict(version=version, state=room.state, files=room.archived, result=result)
print(json.dumps(saved))
"""


def main(commit: str, target: Path) -> None:
    with TemporaryDirectory() as folder:
        sources = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "x"], input=sources, cwd=folder, check=True)
        shutil.copy(HERE / "scenes.py", folder)
        command = [sys.executable, "-c", RECORDER, target.name]
        scenes = json.loads(subprocess.check_output(command, cwd=folder))
    path = target / "scenes.json.gz"
    if path.exists():
        scenes |= json.loads(gzip.decompress(path.read_bytes()))
    path.write_bytes(gzip.compress(json.dumps(scenes, ensure_ascii=False).encode(), mtime=0))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
