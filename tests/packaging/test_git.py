"""``pip install git+URL`` builds the browser runtime itself, with Python and Node alone."""

import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.packaging.apps import count_a_vote, pin_a_note

ROOT = Path(__file__).parents[2]
SECONDS = 600

pytestmark = pytest.mark.packaging


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    """A repository with the work tree's files, committed or not."""
    repository = tmp_path_factory.mktemp("repository")
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org"]
    subprocess.run([*git, "init", "-q", repository], check=True)
    there = [*git, f"--git-dir={repository / '.git'}", f"--work-tree={ROOT}"]
    subprocess.run([*there, "add", "--all"], check=True, cwd=ROOT)
    subprocess.run([*there, "commit", "-q", "--no-gpg-sign", "-m", "Test"], check=True, cwd=ROOT)
    return f"git+{repository.as_uri()}"


def install(url, folder, programs):
    """Install into a new environment, with only these programs on the path and no registry."""
    tools = folder / "tools"
    tools.mkdir()
    for program in programs:
        (tools / program).symlink_to(shutil.which(program))
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder / "new"], check=True)
    links = [ROOT / "build" / "wheelhouse", *ROOT.glob("build/wheels/*")]
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("PYTHON")},
        "PATH": str(tools),
        "PIP_NO_INDEX": "1",
        "PIP_CONSTRAINT": (ROOT / "requirements" / "constraints.txt").as_uri(),
        "PIP_FIND_LINKS": " ".join(path.as_uri() for path in links),
    }
    pip = [sys.executable, "-m", "pip", "--python", folder / "new"]
    return subprocess.run(
        [*pip, "install", "--no-cache-dir", "--no-compile", url],
        env=environment,
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=SECONDS,
        check=False,
    )


@pytest.fixture(scope="module")
def installed(url, tmp_path_factory):
    folder = tmp_path_factory.mktemp("installed")
    done = install(url, folder, ["git", "node", "npm"])
    assert done.returncode == 0, done.stdout + done.stderr
    return folder / "new"


@pytest.mark.browser
@pytest.mark.release(part="install")
async def test_the_installed_voting_app_counts_a_vote(installed, tmp_path):
    await count_a_vote(installed / "bin", tmp_path)


@pytest.mark.browser
@pytest.mark.release(part="install")
@pytest.mark.parametrize("native", [False, True])
async def test_the_flask_template_saves_a_note(installed, tmp_path, native):
    await pin_a_note(installed / "bin", tmp_path, native=native)


@pytest.mark.release(part="install")
def test_the_same_source_gives_the_same_bytes(installed):
    def hashes(folder):
        return {path.name: hashlib.sha256(path.read_bytes()).digest() for path in folder.iterdir()}

    (built,) = installed.glob("lib/*/site-packages/ftweb/_dist/pyodide")
    assert hashes(built) == hashes(ROOT / "static" / "dist" / "pyodide")


def test_without_node_one_sentence_says_so(tmp_path):
    done = subprocess.run(
        [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", tmp_path],
        env={"PATH": str(tmp_path)},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr.count("\n")) == (1, 1)
    assert done.stderr.startswith("Installing ftweb from its source needs Node.js 26 or newer")
