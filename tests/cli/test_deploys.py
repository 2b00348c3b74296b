"""Further machines follow a change of the app by themselves: real processes, on loopback."""

import contextlib
import sysconfig
from pathlib import Path

import httpx
import pytest

from tests.cli.checks.test_packages import registry
from tests.cli.conftest import GOOD_APP
from tests.cli.test_native import Site, until
from tests.lan.campus import NatsServer

__all__ = ["registry"]

RUN = ("run", "website:wsgi", "--database", "shop.db")
SWITCHED = "The app has changed."

WEBSITE = """
import sqlite3
{start}

with sqlite3.connect("shop.db") as database:
    database.execute("CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)")
    database.execute("CREATE TABLE IF NOT EXISTS version_{version} (id)")


def wsgi(environ, start_response):
    with sqlite3.connect("shop.db") as database:
        if environ["PATH_INFO"] == "/order":
            database.execute("INSERT INTO orders DEFAULT VALUES")
        (count,) = database.execute("SELECT count(*) FROM orders").fetchone()
    start_response("200 OK", [])
    return [b"[{version}, %d]" % count]
"""


def write_site(ftweb, version, start=""):
    (ftweb.home / "website.py").write_text(WEBSITE.format(version=version, start=start))


def deploy(ftweb, first, version, *arguments, start="", **environment):
    ftweb.stop(first.process)
    write_site(ftweb, version, start)
    return Site(ftweb, *RUN, *arguments, port=first.info["port"], **environment)


def join(ftweb, first, name, *arguments, **environment):
    address = first.info["presenter_url"].replace("localhost", "127.0.0.1")
    return Site(ftweb, "bridge", address, "--data", f"../{name}", *arguments, **environment)


def read(site):
    """Return the version that answers and the number of orders, or None."""
    with contextlib.suppress(httpx.HTTPError):
        response = httpx.get(site.url, timeout=2, verify=False)
        return response.json() if response.is_success else None


def wait_for_standbys(site, count):
    until(lambda: (health := site.health())["spare"] >= 1 and health["standbys"] == count)


def test_further_machines_get_the_new_code_even_if_they_were_off(ftweb):
    write_site(ftweb, 1)
    first = Site(ftweb, *RUN)
    second, third = join(ftweb, first, "second"), join(ftweb, first, "third")
    wait_for_standbys(first, 2)
    first("order")
    ftweb.stop(third.process)

    first = deploy(ftweb, first, 2)
    said = ftweb.until_it_says(second.process, SWITCHED)
    assert "`ftweb bridge` command" not in said
    until(lambda: read(second) == [2, 1])
    until(lambda: (health := first.health())["quorum"] and health["standbys"] == 1)
    ftweb.stop(first.process)

    third = Site(ftweb, "bridge", "--data", "../third", port=third.info["port"])
    ftweb.until_it_says(third.process, SWITCHED)
    until(lambda: read(third) == [2, 1])


@pytest.mark.release(part="variants")
async def test_over_nats_machines_take_turns_and_follow_a_rollback(ftweb):
    async with NatsServer() as server:
        nats = ("--nats", server.url)
        write_site(ftweb, 1)
        first = Site(ftweb, *RUN, *nats)
        others = [join(ftweb, first, name, *nats) for name in ("second", "third")]
        wait_for_standbys(first, 2)
        first("order")
        for version in (2, 3, 1):
            first = deploy(ftweb, first, version, *nats)
            for site in others:
                ftweb.until_it_says(site.process, SWITCHED)
            until(lambda: all(read(site) == [version, 1] for site in others))  # noqa: B023
            wait_for_standbys(first, 2)
            folders = [Path(site.info["data"]) for site in others]
            folders.sort(key=lambda folder: (folder / "bridge-id").read_text())
            earlier, later = (int((folder / "start").read_text()) for folder in folders)
            assert later - earlier >= 2000
            assert [len(list(folder.glob("app-*.zip"))) for folder in folders] == [2, 2]
        first.process.kill()
        until(lambda: any(site.health()["hosts_here"] for site in others))
        until(lambda: read(others[0]) == [1, 1])


@pytest.mark.release(part="variants")
def test_a_machine_that_cannot_install_says_so_once_and_tries_again(ftweb, registry, tmp_path):
    system = sysconfig.get_platform().replace("-", "_").replace(".", "_")
    registry.wheel("compiled", tag=f"py3-none-{system}")
    (index := tmp_path / "index").mkdir()
    own = registry.settings | {"UV_FIND_LINKS": str(index), "UV_CACHE_DIR": str(tmp_path / "cache")}
    write_site(ftweb, 1)
    first = Site(ftweb, *RUN)
    second = join(ftweb, first, "second", **own)
    until(first.has_standby)

    (ftweb.home / "requirements.txt").write_text("compiled\n")
    first = deploy(ftweb, first, 2, start="import compiled", **registry.settings)
    said = ftweb.until_it_says(second.process, "cannot get the app's new version")
    assert "Cannot install the app's packages" in said
    until(lambda: read(second) == [2, 0])
    assert second("order") == [2, 1]

    for wheel in registry.folder.iterdir():
        wheel.rename(index / wheel.name)
    assert "cannot get" not in ftweb.until_it_says(second.process, SWITCHED)
    until(first.has_standby)
    until(lambda: read(second) == [2, 1])


@pytest.mark.release(part="variants")
def test_a_machine_without_native_follows_a_web_app(ftweb):
    write_site(ftweb, 1)
    first = Site(ftweb, *RUN)
    here = ("--host", "127.0.0.1", "--no-mdns", "--json", "--port", "0")
    second = ftweb.start("bridge", first.info["presenter_url"], "--data", "../second", *here)
    ftweb.until_it_says(second, "runs the app now")
    deploy(ftweb, first, 2)
    ftweb.until_it_says(second, SWITCHED)


@pytest.mark.release(part="variants")
def test_a_second_laptop_in_a_class_is_not_restarted(ftweb, app):
    here = ("--host", "127.0.0.1", "--no-mdns", "--json", "--port")
    first = ftweb.start("run", app, "--no-browser", *here, "0")
    info = ftweb.first_line(first)
    second = ftweb.start("bridge", info["presenter_url"], "--data", "../second", *here, "0")
    ftweb.first_line(second)
    ftweb.stop(first)
    (app / "app.py").write_text(f"{GOOD_APP}\n# changed\n")
    ftweb.start("run", app, "--no-browser", *here, info["port"])
    said = ftweb.until_it_says(second, "start it with the `ftweb bridge` command")
    assert SWITCHED not in said + ftweb.stop(second)[2]
