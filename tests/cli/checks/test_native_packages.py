"""A native host's virtual environment. A local folder serves as the registry."""

import shutil
import sys
import zipfile

import pytest

from ftweb.app.api.loader import KEPT, TABS
from ftweb.bridge.base.bundle import make_bundle, read_bundle
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.cli.checks import packages
from ftweb.cli.checks.native_packages import (
    install_for_host,
    prepare_for_native_host,
    save_native_lock,
)
from ftweb.cli.checks.uv import run_uv
from ftweb.errors import AppLoadError
from ftweb.native.folder import HostFolder
from tests.cli.checks.test_packages import BACKEND, registry
from tests.cli.checks.test_requirements import mirror, project
from tests.cli.test_native import Site

__all__ = ["mirror", "project", "registry"]

RUNS_PROGRAMS = """
import json, subprocess, sys
import click

assert click.IS_THE_APPS
subprocess.run(["greet"], check=True)

def wsgi(environ, start_response):
    commands = ["./tool"], ["greet"], [sys.executable, "-c", "import greeter; greeter.main()"]
    start_response("200 OK", [])
    return [json.dumps([subprocess.check_output(one, text=True) for one in commands]).encode()]
"""

FAILING_BACKEND = """
import sys

def build_wheel(*arguments, **options):
    print("copying a file\\n" * 99)
    noise = "a warning\\n" * 99
    sys.exit(noise + "fast.c:12:4: error: no member named 'trash'\\n" + noise)
"""


@pytest.fixture(autouse=True)
def only_this_registry(registry, monkeypatch):
    for name, value in registry.settings.items():
        monkeypatch.setenv(name, value)


def check(project):
    """Prepare the packages as a check with --native does, and return the bundle."""
    save_native_lock(project, prepare_for_native_host(project)[1])
    return make_bundle(project)


def join(bundle, data_dir):
    """Return the folder of a host that has nothing but the bundle."""
    install_for_host(data_dir, read_bundle(bundle.data, sha256=bundle.sha256))
    (folder := HostFolder(data_dir / NATIVE_FOLDER)).unpack(bundle.tab_data)
    return folder


def list_installed(venv):
    return sorted(path.stem for path in VirtualEnvironment(venv).packages.glob("*.dist-info"))


def write_package(folder, source):
    folder.mkdir(parents=True, exist_ok=True)
    backend = BACKEND.format(name="own", tag="py3-none-any")
    files = {
        "PKG-INFO": "Metadata-Version: 2.2\nName: own\nVersion: 1\n",
        "own.py": source,
        "backend.py": backend.replace(
            '"COMPILER = %r" % os.environ.get("CC")', 'open("own.py").read()'
        ),
        "pyproject.toml": '[project]\nname = "own"\nversion = "1"\n[build-system]\n'
        'requires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
    }
    for name, text in files.items():
        (folder / name).write_text(text)


def test_subprocesses_find_the_packages_their_commands_and_the_projects_scripts(ftweb, registry):
    registry.wheel("click", "IS_THE_APPS = True")  # ftweb has another
    registry.wheel("greeter", "def main(): print('hello')")
    with zipfile.ZipFile(next(registry.folder.glob("greeter*")), "a") as wheel:
        wheel.writestr(
            "greeter-1.dist-info/entry_points.txt", "[console_scripts]\ngreet = greeter:main"
        )
    (ftweb.home / "requirements.txt").write_text("greeter\nclick\n")
    (ftweb.home / "tool").write_text("#!/usr/bin/env python\nimport greeter; greeter.main()\n")
    (ftweb.home / "part-of-app.txt").write_text("tool\nwebsite.py\n")
    (ftweb.home / "website.py").write_text(RUNS_PROGRAMS)
    assert Site(ftweb, "run", "website:wsgi", **registry.settings)("") == ["hello\n"] * 3


def test_a_version_that_breaks_one_of_ftwebs_packages_does_not_stop_the_host(ftweb, registry):
    registry.wheel("typing_extensions", "NAME = b'1'")  # too old for ftweb's anyio
    registry.wheel("aiosqlite", "raise AttributeError")  # the host patches this one too
    (ftweb.home / "requirements.txt").write_text("typing_extensions\naiosqlite\n")
    (ftweb.home / "website.py").write_text(
        "from typing_extensions import NAME\n"
        "def wsgi(environ, start_response):\n"
        "    start_response('200 OK', [])\n"
        "    return [NAME]\n"
    )
    site = Site(ftweb, "run", "website:wsgi", "--database", "site.db", **registry.settings)
    assert site("") == 1


def test_programs_can_be_run_although_the_bundle_has_no_modes(project, tmp_path):
    files = {"tool": b"#!/bin/sh\n", "bare.sh": b"true", "compiled": b"\x7fELF", "notes": b"# a"}
    for name, content in files.items():
        (project / name).write_bytes(content)
    (project / "part-of-app.txt").write_text("\n".join(files))
    as_on_windows = make_bundle(project)
    (project / "tool").chmod(0o755)
    assert make_bundle(project).sha256 == as_on_windows.sha256
    app = join(as_on_windows, tmp_path / "data").app
    assert [name for name in files if not (app / name).stat().st_mode & 0o100] == ["notes"]


def test_the_versions_are_those_of_uv_lock(project, registry, tmp_path):
    for name, needs in {"web": ["helper"], "helper": [], "linter": []}.items():
        registry.wheel(name, "", *needs)
    write_package(project / "libs" / "own", "")
    (project / "pyproject.toml").write_text(
        '[project]\nname = "blog"\nversion = "1"\nrequires-python = ">=3.12"\n'
        'dependencies = ["web", "own"]\n[dependency-groups]\ndev = ["linter"]\n'
        '[tool.uv.sources]\nown = { path = "libs/own", editable = true }\n'
    )
    run_uv(["lock", "--python", sys.executable], folder=project)
    registry.wheel("web", "", "helper", version="2")
    registry.wheel("helper", version="2")
    assert {"helper==1", "web==1"} <= set(packages.prepare(project).installed)
    assert list_installed(join(check(project), tmp_path / "a").venv) == [
        "helper-1",
        "own-1",
        "web-1",
    ]
    run_uv(["lock", "--upgrade-package", "helper", "--python", sys.executable], folder=project)
    assert "helper-2" in list_installed(join(check(project), tmp_path / "a").venv)
    assert (project / ".ftweb/tabs/site-packages/helper-2.dist-info").is_dir()
    (project / "uv.lock").write_text("<<<<<<<")
    with pytest.raises(AppLoadError, match=r"uv\.lock cannot be read"):
        check(project)


def test_constraints_count_and_leave_no_path_in_the_bundle(project, registry, tmp_path):
    for version in "123":
        registry.wheel("web", version=version)
    registry.wheel("for_windows")
    (project / "requirements.txt").write_text("web\nfor-windows; os_name == 'nt'\n-c limits.txt\n")
    (project / "limits.txt").write_text("web<3\n")
    elsewhere = shutil.copytree(project, tmp_path / "elsewhere")
    bundle = check(project)
    assert bundle.sha256 == check(elsewhere).sha256
    assert "for-windows==1" in bundle.native_lock.pins
    assert list_installed(join(bundle, tmp_path / "a").venv) == ["web-2"]
    (project / "limits.txt").write_text("web<2\n")
    assert list_installed(join(check(project), tmp_path / "a").venv) == ["web-1"]


def test_a_hash_in_the_requirements_is_checked(project, registry):
    registry.wheel("web")
    (project / "requirements.txt").write_text(f"web==1 \\\n  --hash=sha256:{'0' * 64}\n")
    with pytest.raises(AppLoadError, match=r"(?i)hash mismatch"):
        check(project)


def test_a_local_package_travels_and_follows_its_source(project, tmp_path):
    (project / "requirements.txt").write_text("-e ../own\n")
    for source in ("OLD = 1", "NEW = 1"):
        write_package(tmp_path / "own", source)
        bundle = check(project)
        shutil.rmtree(tmp_path / "own")
        venv = VirtualEnvironment(join(bundle, tmp_path / "data").venv)
        assert (venv.packages / "own.py").read_text() == source
        assert (project / ".ftweb/tabs/site-packages/own.py").read_text() == source


def test_pyodides_version_never_changes_the_hosts(mirror, project, registry, tmp_path):
    registry.wheel("imaging", tag=mirror.here)
    (registry.folder / "imaging-1.tar.gz").unlink()
    packages.prepare(project)
    assert list_installed(join(make_bundle(project), tmp_path / "a").venv) == ["imaging-1"]
    bundle = check(project)
    assert not bundle.native_lock.reason
    assert list_installed(join(bundle, tmp_path / "b").venv) == ["imaging-1"]
    assert packages.prepare(project).installed == ("imaging==2",)  # as a data command does
    assert list_installed(VirtualEnvironment.of_project(project).path) == ["imaging-1"]


def test_a_running_host_keeps_its_packages_while_others_are_installed(project, registry, tmp_path):
    bundles = []
    for version in "123":
        registry.wheel("web", version=version)
        (project / "requirements.txt").write_text(f"web=={version}\n")
        bundles.append(check(project))
    folder = join(bundles[0], tmp_path / "data")
    for bundle in bundles[1:]:
        install_for_host(tmp_path / "data", bundle)
    assert list_installed(folder.venv) == ["web-1"]
    folder.unpack(bundles[2].tab_data)
    assert list_installed(folder.venv) == ["web-3"]
    assert len(list(folder.venv.parent.iterdir())) == 2


@pytest.mark.parametrize("has_pins", [True, False])
def test_without_the_index_pure_packages_come_from_the_bundle(
    project, registry, tmp_path, has_pins
):
    registry.wheel("web")
    (project / "requirements.txt").write_text("web\n")
    (check if has_pins else packages.prepare)(project)  # an app for tabs has no pins
    next(registry.folder.iterdir()).unlink()
    folder = join(check(project), tmp_path / "data")
    assert (folder.venv, (folder.packages / "web.py").is_file()) == (None, True)


def test_a_project_that_has_moved_keeps_its_environment(project, registry, tmp_path):
    registry.wheel("web")
    (project / "requirements.txt").write_text("web\n")
    check(project)
    shutil.rmtree(registry.folder)
    venv = VirtualEnvironment.of_project(moved := project.rename(tmp_path / "moved"))
    assert not venv.is_usable()
    check(moved)
    assert venv.is_usable()
    assert list_installed(venv.path) == ["web-1"]


def test_a_copy_that_has_followed_links_gets_a_new_environment(project, registry, tmp_path):
    registry.wheel("web")
    (project / "requirements.txt").write_text("web\n")
    check(project)
    check(copy := shutil.copytree(project, tmp_path / "copy"))
    venv = VirtualEnvironment.of_project(copy)
    assert (venv.is_usable(), list_installed(venv.path)) == (True, ["web-1"])


def test_what_has_passed_the_check_starts_without_the_index(ftweb, registry, mirror):
    registry.wheel("click", "IS_THE_APPS = True", tag=mirror.here)  # no tab can have it
    registry.wheel("greeter", "import sys\ndef main(): print(sys.prefix)")
    with zipfile.ZipFile(next(registry.folder.glob("greeter*")), "a") as wheel:
        wheel.writestr(
            "greeter-1.dist-info/entry_points.txt", "[console_scripts]\ngreet = greeter:main"
        )
    (ftweb.home / "requirements.txt").write_text("greeter\nclick\n")
    (ftweb.home / "tool").write_text("#!/usr/bin/env python\nimport greeter; greeter.main()\n")
    (ftweb.home / "part-of-app.txt").write_text("tool\nwebsite.py\n")
    (ftweb.home / "website.py").write_text(RUNS_PROGRAMS)
    settings = registry.settings | {"UV_NO_CACHE": "1"}
    assert "can be run" in ftweb("check", "website:wsgi", "--native", **settings).stdout
    for wheel in registry.folder.iterdir():
        wheel.unlink()
    site = Site(ftweb, "run", "website:wsgi", **settings)
    (prefix,) = set(site(""))
    assert prefix.startswith(site.info["data"]), "the host's commands do not need the project"


def test_without_versions_of_its_own_a_host_gets_those_that_were_checked(
    project, registry, tmp_path, mirror
):
    for tag in (mirror.here, "cp314-cp314-pyemscripten_2026_0_wasm32"):
        registry.wheel("fast", f"TAG = {tag!r}", tag=tag)
        with zipfile.ZipFile(registry.folder / f"fast-1-{tag}.whl", "a") as wheel:
            wheel.writestr("compiled.so", "")
    (project / "wheels").mkdir()  # from a folder of wheels, uv locks only the hash of one
    (project / "requirements.txt").write_text("fast\n")
    packages.prepare(project)
    for wheel in registry.folder.iterdir():
        wheel.unlink()
    install_for_host(tmp_path / "data", bundle := check(project), app_dir=project)
    (folder := HostFolder(tmp_path / "data" / NATIVE_FOLDER)).unpack(bundle.tab_data)
    assert mirror.here in (VirtualEnvironment(folder.venv).packages / "fast.py").read_text()


def test_a_failed_build_shows_its_error_and_is_not_blamed_on_the_index(ftweb, registry):
    registry.source("fast", backend=FAILING_BACKEND)
    (ftweb.home / "requirements.txt").write_text("fast\n")
    (ftweb.home / "website.py").write_text("def wsgi(environ, start_response): ...\n")
    said = ftweb("check", "website:wsgi", "--native", **registry.settings).stderr
    assert "\n  fast.c:12:4: error: no member named 'trash'\n" in said
    assert "fast==1 has no wheel for this Python, and its own build has failed" in said
    assert "index" not in said


def test_an_index_that_is_out_of_reach_is_named(project, monkeypatch):
    for name in ("UV_NO_INDEX", "UV_FIND_LINKS"):
        monkeypatch.delenv(name)
    monkeypatch.setenv("UV_NO_CACHE", "1")  # and uv is still told to stay offline
    (project / "requirements.txt").write_text("web\n")
    with pytest.raises(AppLoadError, match="has to reach the package index"):
        check(project)


@pytest.mark.parametrize("imported", ["import typing_extensions", ""])
def test_a_pin_with_which_no_tab_could_start_does_not_pass(ftweb, registry, imported):
    # ftweb has loaded its own version by then. A tab imports anyio whether or not the app does.
    registry.wheel("typing_extensions", "raise AttributeError('__default__ is not writable')")
    registry.wheel("anyio", "import typing_extensions")
    (ftweb.home / "requirements.txt").write_text(
        f"typing_extensions==1\n{'anyio' * (not imported)}"
    )
    (ftweb.home / "website.py").write_text(f"{imported}\ndef wsgi(environ, start_response): ...\n")
    done = ftweb("check", "website:wsgi", **registry.settings)
    assert done.returncode == 1
    assert "is not writable. That happened inside the package typing_extensions" in done.stderr


def test_a_pin_that_only_the_tabs_python_can_run_passes_only_for_tabs(ftweb, registry):
    registry.wheel("typing_extensions", "from typing import no_type_check_decorator")
    (ftweb.home / "requirements.txt").write_text("typing_extensions==1\n")
    (ftweb.home / "website.py").write_text("import typing_extensions\nwsgi = lambda a, b: []\n")
    for mode, status in (("--no-native", 0), ("--native", 1)):
        assert ftweb("check", "website:wsgi", mode, **registry.settings).returncode == status


def test_a_data_command_has_the_hosts_environment(ftweb, registry):
    registry.wheel("web")
    (ftweb.home / "requirements.txt").write_text("web\n")
    (ftweb.home / "tool").write_text("#!/usr/bin/env python\nimport sys, web; print(sys.prefix)\n")
    (ftweb.home / "tool").chmod(0o755)
    (ftweb.home / "website.py").write_text("def wsgi(environ, start_response): ...\n")
    assert (
        ftweb(
            "check", "website:wsgi", "--database", "a.db", "--native", **registry.settings
        ).returncode
        == 0
    )
    (ftweb.home / "requirements.txt").write_text("web==1\n")
    (ftweb.home / "job.py").write_text("import subprocess; subprocess.run('./tool', check=True)")
    done = ftweb("database", "run", "--app", ".", "job.py", **registry.settings)
    assert str(VirtualEnvironment.of_project(ftweb.home).path) in done.stdout, done.stderr


def test_a_failed_import_shows_its_traceback_line_by_line(ftweb):
    (ftweb.home / "website.py").write_text("def fail():\n    return 1 / 0\n\n\nwsgi = fail()\n")
    done = ftweb("check", "website:wsgi", "--native")
    assert done.returncode == 1
    assert "return 1 / 0" in [line.strip() for line in done.stderr.splitlines()]


def test_an_environment_can_be_made_by_a_path_through_another_folder(tmp_path):
    (tmp_path / "other").mkdir()
    environment = VirtualEnvironment.of_project(tmp_path / "other" / ".." / "site")
    environment.create()
    environment.link_packages()
    assert environment.packages.is_relative_to(tmp_path / "site")


def test_tabs_get_their_packages_once_the_index_is_back(project, registry, monkeypatch):
    registry.wheel("greeter")
    (project / "requirements.txt").write_text("greeter\n")
    check(project)
    shutil.rmtree(project / KEPT / TABS)
    with monkeypatch.context() as offline:
        offline.delenv("UV_NO_INDEX")
        offline.delenv("UV_FIND_LINKS")
        offline.setenv("UV_NO_CACHE", "1")
        assert check(project).native_lock.reason.startswith("They lack its packages.")
    assert check(project).native_lock.reason == ""
