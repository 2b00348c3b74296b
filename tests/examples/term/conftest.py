import json
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.examples.term.page import VOTING, School
from tests.examples.test_voting_pages import ESBUILD

HERE = Path(__file__).parent


def write_index_of_calls(folder):
    """Write a module whose default export joins those of the files in ``calls``."""
    files = sorted((HERE / "calls").glob("*.js"))
    lines = [f"import calls{at} from {json.dumps(str(path))};" for at, path in enumerate(files)]
    lines.append(f"export default {{ {', '.join(f'...calls{at}' for at in range(len(files)))} }};")
    (folder / "calls.js").write_text("\n".join(lines))
    return folder / "calls.js"


@pytest.fixture(scope="session")
def script(tmp_path_factory):
    folder = tmp_path_factory.mktemp("page")
    paths = {name: [f"{HERE}/runtime.js"] for name in ("/ftweb/*", "/lib/words.js")}
    paths |= {"/lib/*": [f"{VOTING}/pages/lib/*"], "web/*": [f"{VOTING}/web/*"]}
    paths["all-calls"] = [str(write_index_of_calls(folder))]
    options = {"paths": paths, "jsx": "react-jsx", "jsxImportSource": "preact"}
    (folder / "tsconfig.json").write_text(json.dumps({"compilerOptions": options}))
    flags = "--bundle --platform=node --format=esm --tsconfig=tsconfig.json --outfile=page.mjs"
    subprocess.run([ESBUILD, HERE / "page.js", *flags.split()], cwd=folder, check=True)
    return folder / "page.mjs"


@pytest.fixture
def school(script):
    with School(script) as made:
        yield made


@pytest.fixture
def stack():
    """Closes the schools that a test has entered."""
    with ExitStack() as made:
        yield made
