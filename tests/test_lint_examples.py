"""``make lint`` checks new files under ``examples/``, also those of a new app."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent
LINT = (sys.executable, str(ROOT / "scripts" / "lint_examples.py"))
UNTYPED_PYTHON = "def same(value):\n    return value\n"
UNTYPED_SCRIPT = "export const same = (value) => value;\n"


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """Has the project's tools and settings, and no example."""
    (tmp_path / "examples").mkdir()
    for name in ("pyproject.toml", ".oxlintrc.json", ".prettierrc.json", "examples/tsconfig.json"):
        shutil.copy(ROOT / name, tmp_path / name)
    for name in (".venv", "node_modules", "static"):
        (tmp_path / name).symlink_to(ROOT / name)
    return tmp_path


def run(checkout: Path, files: dict[str, str], *command: str) -> tuple[int, str]:
    for name, text in files.items():
        path = checkout / "examples" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    done = subprocess.run(command, cwd=checkout, capture_output=True, text=True, timeout=300)
    return done.returncode, done.stdout + done.stderr


def test_each_bad_file_is_reported_and_no_other(checkout: Path) -> None:
    good = {
        "new/good.py": "import neighbour\n\nCOUNT: int = neighbour.COUNT\n",
        "new/neighbour.py": "COUNT = 1\n",
        "new/pages/good.js": 'import { connect } from "/ftweb/client.js";\n\nawait connect();\n',
        "new/web/good.tsx": "export const hello = <p>Hello</p>;\n",
        "new/tests/helper.py": UNTYPED_PYTHON,
        "new/tests/helper.js": UNTYPED_SCRIPT,
        "voting/good.py": "import runs\n\nCOUNT: int = runs.COUNT\n",
        "new/.ftweb/site-packages/fetched.py": UNTYPED_PYTHON,
        # These two are exempt.
        "voting/runs.py": f"COUNT = 1\n{UNTYPED_PYTHON}",
        "voting/pages/voter.js": "debugger\n",
    }
    status, said = run(checkout, good, *LINT)
    assert status == 0, said

    # One fault each, so that no tool can stand in for another.
    bad = {
        "new/app.py": UNTYPED_PYTHON,
        "voting/untyped.py": UNTYPED_PYTHON,
        "new/pages/layout.css": "p{color:red}\n",
        "new/pages/layout.html": "<p   >Hello</p>\n",
        "new/pages/floating.js": "export const one = 1;\nPromise.resolve(one);\n",
    }
    for kind in ("js", "ts", "tsx"):
        bad[f"new/{kind}/untyped.{kind}"] = "export const absent = (value) => !value;\n"
        for folder in (kind, "tests"):
            bad[f"new/{folder}/lint.{kind}"] = "export const one = 1;\ndebugger;\n"
            bad[f"new/{folder}/layout.{kind}"] = "export const one=1\n"
    status, said = run(checkout, bad, *LINT)
    assert status == 1
    assert set(re.findall(r"examples/([\w/]+\.\w+)", said)) == set(bad), said


@pytest.mark.parametrize("check", [["check"], ["format", "--check"]])
def test_ruff_checks_a_new_app(checkout: Path, check: list[str]) -> None:
    bad = dict.fromkeys(("new/app.py", "new/tests/test_app.py"), "import  os\n")
    status, said = run(checkout, bad, ".venv/bin/ruff", *check, ".")
    assert status == 1
    assert all(name in said for name in bad), said


def test_every_exempt_file_exists() -> None:
    """Otherwise a new file could inherit the exemption."""
    lines = (ROOT / "scripts" / "lint_exempt.txt").read_text().splitlines()
    assert [line for line in lines if not line.startswith("#") and not (ROOT / line).exists()] == []


def copy_settings_of_voting(checkout: Path) -> None:
    folder = Path("examples/voting/web")
    (checkout / folder).mkdir(parents=True)
    shutil.copy(ROOT / folder / ".oxlintrc.json", checkout / folder)


def test_imports_in_the_presenters_page_go_one_way(checkout: Path) -> None:
    copy_settings_of_voting(checkout)
    target = "export const one = 1;\nexport type One = 1;\n"
    good = {f"voting/web/{folder}target.ts": target for folder in ("", "model/", "edit/")}
    good["voting/web/import/down.ts"] = 'export { one } from "../model/target";\n'
    good["voting/web/main.ts"] = 'export { one } from "./edit/target";\n'
    bad = {
        "voting/web/import/up.ts": 'export { one } from "../edit/target";\n',
        "voting/web/ui/type.ts": 'import type { One } from "../model/target";\n\n'
        "export const one: One = 1;\n",
        "voting/web/edit/top.ts": 'export { one } from "../target";\n',
        "voting/web/unlisted/new.ts": 'export { one } from "../model/target";\n',
    }
    status, said = run(checkout, good | bad, *LINT)
    assert status == 1
    assert set(re.findall(r"examples/([\w/]+\.\w+)", said)) == set(bad), said


def test_the_presenters_page_has_the_rules_of_every_example(checkout: Path) -> None:
    """Its own settings must repeat some of the root's, which oxlint does not pass on."""
    copy_settings_of_voting(checkout)
    script = """
        import { connect } from "/ftweb/client.js";
        for (const one of [connect]) await one()._hidden;
        name = 1 == 2;
    """
    names = ("voting/web/edit/one.ts", "voting/web/edit/one.test.ts")
    command = ("node_modules/.bin/oxlint", "--format=unix", "examples")
    _, nested = run(checkout, dict.fromkeys(names, script), *command)
    _, root = run(checkout, {}, *command, "--disable-nested-config")
    assert "eqeqeq" in root
    assert sorted(nested.splitlines()) == sorted(root.splitlines())
