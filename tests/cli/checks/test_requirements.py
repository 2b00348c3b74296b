"""Requirements in any usual form, and packages that have no wheel for tabs."""

from __future__ import annotations

import functools
import hashlib
import http.server
import json
import shutil
import ssl
import sysconfig
import threading
import zipfile

import pytest

from ftweb.app.web_app import SAVED_WEB_APP
from ftweb.bridge.pages.assets import find_runtime
from ftweb.cli.checks import distribution, packages
from ftweb.cli.checks.distribution import MIRROR, Distribution
from ftweb.cli.checks.requirements import find_requirements, read_requirements
from tests.bridge.certificates import make_certificate
from tests.cli.checks.test_packages import Registry, registry
from tests.cli.test_web_app import SITE

__all__ = ["registry"]

NATIVE = "cp312-cp312-linux_x86_64"
FOR_TABS = "cp314-cp314-pyemscripten_2026_0_wasm32"


@pytest.fixture
def project(tmp_path):
    saved = tmp_path / "project" / SAVED_WEB_APP
    saved.parent.mkdir(parents=True)
    saved.write_text('{"name": "blog", "target": "blog:app"}')
    return saved.parent.parent


def read(project):
    return read_requirements(project, find_requirements(project)).split()


@pytest.mark.parametrize(
    "encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "cp1252"]
)
def test_any_usual_encoding_is_read_with_included_files(project, encoding):
    (project / "more").mkdir()
    for name, text in {
        "requirements.txt": "one==1\r\n-r more/base.txt\r\n#é\r\n",
        "more/base.txt": "two\r\n-r ../requirements.txt\r\n",
    }.items():
        (project / name).write_bytes(text.encode(encoding))
    assert read(project) == ["one==1", "two", "#é"]


def test_a_pyproject_is_read_also_in_poetrys_form(project):
    (project / "pyproject.toml").write_text("""
        [project]
        dependencies = ["a[x]>=1"]
        [tool.poetry.dependencies]
        python = "^3.9"
        b = "^2.3"
        c = "^0.4.1"
        d = { version = "~1.2.3", extras = ["y"] }
        e = "*"
        f = "1.0"
        g = { version = "*", optional = true }
    """)
    wanted = ["a[x]>=1", "b>=2.3,==2.*", "c>=0.4.1,==0.4.*", "d[y]>=1.2.3,==1.2.*", "e", "f==1.0"]
    assert read(project) == wanted
    (project / "requirements.txt").write_text("-e .\nh\n")
    assert read(project) == [*wanted, "h"]


def test_a_package_without_a_wheel_matters_only_if_it_is_imported(ftweb, registry):
    registry.source("psycopg2_binary", tag=NATIVE)
    registry.wheel("only_native", tag=NATIVE)
    (ftweb.home / "requirements.txt").write_text("psycopg2-binary\nonly-native==1\n")
    (ftweb.home / "blog.py").write_text(SITE)
    done = ftweb("check", "blog:app", "--json", **registry.settings)
    assert done.returncode == 0, done.stderr
    (note,) = json.loads(done.stdout)["notes"]
    assert note.startswith(
        "Left out, for want of a wheel for tabs: only-native==1, psycopg2-binary==1."
    )
    assert not (ftweb.home / "requirements.lock").exists()
    (ftweb.home / "blog.py").write_text(f"import psycopg2\n{SITE}")
    done = ftweb("check", "blog:app", **registry.settings)
    assert "Tabs cannot run psycopg2-binary==1: it talks to a database server" in done.stderr


@pytest.mark.release(part="variants")
def test_an_old_pin_is_told_which_version_has_a_wheel(ftweb, registry):
    registry.wheel("orm", tag=NATIVE)
    registry.wheel("orm", version="2")
    (ftweb.home / "requirements.txt").write_text("orm==1\n")
    (ftweb.home / "blog.py").write_text(f"import cProfile, pstats, orm\n{SITE}")
    done = ftweb("check", "blog:app", **registry.settings)
    assert "orm==1: that version has no wheel for tabs, but orm==2 has one" in done.stderr
    assert "Building" not in done.stderr
    (ftweb.home / "requirements.txt").write_text('# packages\n"orm==2"\n')
    assert ': "orm==2"' in ftweb("check", "blog:app", COLUMNS="60", **registry.settings).stderr
    (ftweb.home / "requirements.txt").write_text("orm==2\n")
    done = ftweb("check", "blog:app", **registry.settings)
    assert done.returncode == 0, done.stderr


class Mirror:
    """Pyodide's distribution on a local server, and a runtime that has its lock file."""

    def __init__(self, tmp_path, monkeypatch):
        served = Registry(tmp_path / "mirror")
        served.wheel("imaging", "FOR = 'tabs'", tag=FOR_TABS, version="2")
        self.wheel = next(served.folder.iterdir())
        with zipfile.ZipFile(library := served.folder / "libjpeg-9.zip", "w") as archive:
            archive.writestr("libjpeg.so", "a library")
        locked = {
            name: {"version": "2", "file_name": path.name, "depends": needs, "imports": []}
            | {"sha256": hashlib.sha256(path.read_bytes()).hexdigest()}
            for name, path, needs in [
                ("imaging", self.wheel, ["libjpeg"]),
                ("libjpeg", library, []),
            ]
        }
        (folder := tmp_path / "runtime" / "pyodide").mkdir(parents=True)
        shutil.copy(find_runtime() / "pyodide" / "ftweb-lock.json", folder)
        (folder / "distribution.json").write_text(json.dumps({"url": "", "packages": locked}))
        handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=served.folder)
        self.server = http.server.HTTPServer(("127.0.0.1", 0), handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        monkeypatch.setattr(packages, "find_runtime", lambda: folder.parent)
        monkeypatch.setenv(MIRROR, f"http://127.0.0.1:{self.server.server_port}")

    def close(self):
        self.server.shutdown()
        self.server.server_close()


@pytest.fixture
def mirror(tmp_path, monkeypatch, registry, project):
    for name, value in registry.settings.items():
        monkeypatch.setenv(name, value)
    registry.source("imaging", tag=NATIVE)
    here = f"py3-none-{sysconfig.get_platform().replace('-', '_').replace('.', '_')}"
    registry.wheel("imaging", "FOR = 'this machine'", tag=here, version="2")
    (project / "requirements.txt").write_text("imaging==1\n")
    made = Mirror(tmp_path, monkeypatch)
    made.here = here
    yield made
    made.close()


def test_a_compiled_package_comes_from_pyodide_and_is_kept(mirror, project):
    found = packages.prepare(project)
    assert found == packages.Packages(("imaging==2",), {}, {"imaging==2": "imaging==1"})
    mirror.close()
    shutil.rmtree(tabs := project / ".ftweb" / "tabs")
    assert packages.prepare(project) == found
    assert (tabs / "site-packages" / "imaging.py").read_text() == "FOR = 'tabs'"
    assert (tabs / "site-packages" / "ftweb.libs" / "libjpeg.so").read_text() == "a library"


def test_pyodides_version_is_taken_only_where_other_packages_allow_it(mirror, project, registry):
    registry.wheel("gallery", "", "imaging==1")
    (project / "requirements.txt").write_text("gallery==1\n")
    found = packages.prepare(project)
    assert (found.installed, found.replaced) == (("gallery==1",), {})
    assert "version 2, which other packages do not allow" in found.left_out["imaging==1"]
    assert packages.prepare(project, needed="imaging==1").installed == ("gallery==1",)

    lock = project / ".ftweb" / "requirements.lock"
    stamp = lock.read_text().splitlines()[0]
    lock.write_text(f"{stamp}\n# Pyodide's imaging==2 stands for imaging==1\nimaging==2\n")
    assert packages.prepare(project).installed == ("gallery==1",)  # 1.3 wrote such a lock

    registry.wheel("gallery", "", "imaging>=1", version="1.1")
    (project / "limits.txt").write_text("imaging==1\n")
    (project / "requirements.txt").write_text("gallery\n-c limits.txt\n")
    assert packages.prepare(project).installed == ("gallery==1.1", "imaging==2")


def test_the_systems_root_certificates_count(mirror, tmp_path, monkeypatch):
    certfile, keyfile = make_certificate(tmp_path, "127.0.0.1")
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certfile, keyfile)
    mirror.server.socket = context.wrap_socket(mirror.server.socket, server_side=True)
    monkeypatch.setenv(MIRROR, f"https://127.0.0.1:{mirror.server.server_port}")
    fetch = functools.partial(Distribution.load(packages.find_runtime()).fetch, "imaging", tmp_path)
    with pytest.raises(distribution.DownloadError, match="CERTIFICATE_VERIFY_FAILED"):
        fetch()
    monkeypatch.setattr(distribution, "SYSTEM_ROOTS", str(certfile))
    assert fetch()[0].read_bytes() == mirror.wheel.read_bytes()


def test_a_wheel_with_another_hash_is_not_used(mirror, project):
    genuine = mirror.wheel.read_bytes()
    mirror.wheel.write_bytes(genuine + b"!")
    found = packages.prepare(project)
    assert found.installed == ()
    assert "has not the hash in Pyodide's lock file" in found.left_out["imaging==1"]
    assert not list(project.rglob("*.whl"))
    mirror.wheel.write_bytes(genuine)
    needed = found.find_left_out("imaging.filters")
    assert packages.prepare(project, needed=needed).installed == ("imaging==2",)


def test_the_runtime_knows_pyodides_own_distribution():
    found = Distribution.load(find_runtime())
    assert found.url.startswith("https://")
    for name in ("pillow", "bcrypt", "cffi", "cryptography"):
        assert found.packages[name].file_name.endswith("_2026_0_wasm32.whl")
        assert len(found.packages[name].sha256) == 64
