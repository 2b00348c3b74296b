"""The commands of docs/apps/web-apps.md run in the page's order, and the site starts afterwards."""

import os
import pty
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import closing

import httpx
import pytest

from ftweb.app.api.loader import HERE, KEPT, SITE, TABS
from tests import web_projects
from tests.cli.conftest import SECONDS, Ftweb, ftweb, patience
from tests.docs.test_examples import ROOT, blocks

__all__ = ["ftweb"]

APPS = ROOT / "tests" / "e2e" / "apps"
ON_LOOPBACK = ("--host", "127.0.0.1", "--port", "0", "--no-mdns")

FLASK_ONLY, DJANGO_ONLY = r"blog:|--app blog", r"manage\.py"
"""What marks a line of the page, or its comment, as being for one of the two projects."""

PASSWORD = "made for this test"
TYPED = {"Username": "ada", "Email address": "", "Password": PASSWORD, "Password (again)": PASSWORD}
"""The answers to ``createsuperuser``."""


def list_commands(*, without):
    lines = "".join(blocks("docs/apps/web-apps.md", "sh")).splitlines()
    commands = [shlex.split(line, comments=True) for line in lines if not re.search(without, line)]
    assert {words[0] for words in commands} == {"ftweb"}
    return [words[1:] for words in commands]


@pytest.fixture
def terminal(ftweb: Ftweb):
    """Runs ftweb in an empty project's folder."""
    ftweb.home /= "blog"
    ftweb.home.mkdir()
    return ftweb


def add_packages(project, app):
    """Give a project the packages that the set-up has fetched for an app, to need no registry."""

    def list_unused(folder, names):
        """Translations and GeoDjango are most of Django's files, which each command reads."""
        if folder.endswith("locale"):
            return set(names) - {"__init__.py", "en"}
        return {"gis"}

    shutil.copytree(app / KEPT / TABS, project / KEPT / TABS, ignore=list_unused)
    # With a link to the folder above, a new installation would replace what other tests use.
    (project / KEPT / HERE).mkdir()
    (project / KEPT / HERE / SITE).symlink_to(app / KEPT / HERE / SITE)
    for place in (project / KEPT, project / KEPT / HERE):
        shutil.copy(app / "requirements.lock", place)


def start(terminal, *arguments):
    """Start ``ftweb run``. Returns the process, and a client for the address that it prints."""
    process, printed = terminal.start(*arguments, *ON_LOOPBACK), ""
    with patience(process):
        while "Ctrl-C" not in printed and (line := process.stdout.readline()):
            printed += line
    found = re.search(r"(?:Phones|Visitors) +(http://127\.0\.0\.1:\d+)", printed)
    assert found, f"{shlex.join(arguments)}\n{process.stderr.read()}"
    return process, httpx.Client(base_url=found[1], verify=False, trust_env=False, timeout=SECONDS)


def run_in_terminal(terminal, *arguments):
    """Run a command to its end in a pseudo-terminal, and answer its prompts."""
    keyboard, device = pty.openpty()
    process = subprocess.Popen(
        terminal.command(*arguments),
        **dict.fromkeys(("stdin", "stdout", "stderr"), device),
        cwd=terminal.home,
        env=terminal.environment,
        start_new_session=True,  # or getpass would ask at the terminal of whoever runs the tests
    )
    os.close(device)
    shown = ""
    with process, patience(process), os.fdopen(keyboard, "r+b", buffering=0) as screen:
        while more := read_screen(screen):
            shown += more
            prompt = re.search(r"^([\w ()]+?)(?: \(leave blank.*)?: \Z", shown, re.MULTILINE)
            if prompt and prompt[1] in TYPED:
                screen.write(f"{TYPED[prompt[1]]}\n".encode())
        assert process.wait() == 0, f"{shlex.join(arguments)}\n{shown}"


def read_screen(screen):
    try:
        return screen.read(4096).decode(errors="replace")
    except OSError:  # how Linux says that the program has ended
        return ""


def follow_page(terminal, commands):
    """Run the commands, and return the last ``run`` among them."""
    for arguments in commands:
        if "--env-file" in arguments:  # any earlier, ftweb would ask for these options
            (terminal.home / ".env").write_text("SECRET_KEY=from-the-file\n", "utf-8")
        if "SECRET_KEY" in arguments:
            terminal.environment["SECRET_KEY"] = "the shell's"
        if arguments[0] == "run":
            process, visitor = start(terminal, *arguments)
            with closing(visitor):
                assert visitor.get("/healthz").json()["storage"] == "ok"
            assert terminal.stop(process)[0] == 0
        else:
            run_in_terminal(terminal, *arguments)
    assert (terminal.home / "today.db").is_file()
    assert (terminal.home.parent / "blog.zip").is_file()
    return [arguments for arguments in commands if arguments[0] == "run"][-1]


def test_with_flask(terminal):
    web_projects.write_flask(terminal.home)
    add_packages(terminal.home, APPS / "flask")
    last = follow_page(terminal, list_commands(without=DJANGO_ONLY))
    _, visitor = start(terminal, *last, "--native")  # in place of a tab
    with closing(visitor):
        page = visitor.post("/", data={"text": "First"}, follow_redirects=True)
        assert "<li>First</li>" in page.text, "the table is that of init-db"
        assert visitor.get("/key").text == "the shell's"


def test_with_django(terminal):
    packages = {"PYTHONPATH": str(APPS / "django" / KEPT / HERE / SITE)}
    web_projects.start_django(terminal.home, sys.executable, os.environ | packages)
    add_packages(terminal.home, APPS / "django")
    last = follow_page(terminal, list_commands(without=FLASK_ONLY))
    _, visitor = start(terminal, *last, "--native")
    with closing(visitor):
        token = re.search(r'middlewaretoken" value="(\w+)"', visitor.get("/admin/login/").text)[1]
        form = {"username": TYPED["Username"], "password": PASSWORD, "csrfmiddlewaretoken": token}
        page = visitor.post("/admin/login/?next=/admin/", data=form, follow_redirects=True)
        assert "Site administration" in page.text, "the user is that of createsuperuser"
