import json
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.examples.term.page import VOTING, School, end_idle_tabs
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
    """The path of ``tab.js``, beside a module that has all of ``page.js`` in one function."""
    folder = tmp_path_factory.mktemp("page")
    paths = {name: [f"{HERE}/runtime.js"] for name in ("/ftweb/*", "/lib/words.js")}
    paths |= {"/lib/*": [f"{VOTING}/pages/lib/*"], "web/*": [f"{VOTING}/web/*"]}
    paths["all-calls"] = [str(write_index_of_calls(folder))]
    options = {"paths": paths, "jsx": "react-jsx", "jsxImportSource": "preact"}
    (folder / "tsconfig.json").write_text(json.dumps({"compilerOptions": options}))
    flags = "--bundle --platform=node --format=cjs --tsconfig=tsconfig.json --outfile=page.mjs"
    # In parentheses it is compiled at once, and so gets into Node's compile cache.
    opening = "export default (function (tab, require, setTimeout, setInterval) {"
    wrap = [f"--banner:js={opening}", "--footer:js=});"]
    subprocess.run([ESBUILD, HERE / "page.js", *flags.split(), *wrap], cwd=folder, check=True)
    return shutil.copy(HERE / "tab.js", folder / "tab.mjs")


@pytest.fixture(autouse=True, scope="module")
def _tabs_end_with_their_file():
    """A child process would hold the virtual clock of later tests to the real pace."""
    yield
    end_idle_tabs()


@pytest.fixture
def school(script):
    with School(script) as made:
        yield made


@pytest.fixture
def stack():
    """Closes the schools that a test has entered."""
    with ExitStack() as made:
        yield made
