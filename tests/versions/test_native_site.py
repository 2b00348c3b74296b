"""A site that a release ran with ``--native`` opens whole (``record_native.py``)."""

import asyncio
import contextlib
import json
import re
import shutil

import httpx
import pytest

from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.data.database import read_machine
from ftweb.limits import LISTEN_SECONDS
from tests.cli.conftest import ftweb
from tests.disk.sides import select
from tests.versions.lessons import ACCOUNT
from tests.versions.native import (
    MACHINES,
    RUN,
    SECONDS,
    UPLOADS,
    is_one_site,
    list_options,
    make_visitor,
    wait_for_site,
)
from tests.versions.releases import HERE, list_records

__all__ = ["ftweb"]


@pytest.fixture(params=list_records("native.zip"))
def recorded(request, tmp_path):
    """Unpack a record into ``tmp_path``, and return its ``site.json``."""
    shutil.unpack_archive(HERE / request.param / "native.zip", tmp_path)
    return json.loads((tmp_path / "site.json").read_text())


@pytest.fixture(params=list_records("native-pair.zip"))
def recorded_pair(request, tmp_path):
    """Do as `recorded` for a site on two machines."""
    shutil.unpack_archive(HERE / request.param / "native-pair.zip", tmp_path)
    return json.loads((tmp_path / "site.json").read_text())


@pytest.fixture
def run_machine(ftweb, tmp_path):
    """Runs a fork of ftweb in the record's project with a machine's data, and yields a visitor."""
    ftweb.home = tmp_path / "site"

    @contextlib.asynccontextmanager
    async def run(name, port, *command):
        process = ftweb.start(*command, *list_options(tmp_path / name, port))
        try:
            await asyncio.to_thread(ftweb.first_line, process)
            async with make_visitor(port) as visitor:
                yield visitor
        finally:
            _, _, said = await asyncio.to_thread(ftweb.stop, process)
            print(f"The {name} machine said:\n{said}")

    return run


def replace_ports(folder, ports):
    """Change the ports at which the machines seek one another, since the old ones may be in use."""
    for path in folder.glob("*/bridges.json"):
        path.write_text(re.sub(r"(?<=:)\d+", lambda old: str(ports[int(old[0])]), path.read_text()))


@pytest.mark.parametrize("machine", MACHINES)
def test_each_machine_and_its_last_copy_have_all_rows_and_uploads(recorded, machine, tmp_path):
    restore(list_dated_copies(tmp_path / machine)[0], tmp_path / "restored")
    # WSGI gives the site its paths in Latin-1.
    uploads = {f"uploads/{name.encode().decode('latin-1')}": one for name, one in UPLOADS.items()}
    for name in (machine, "restored"):
        disk = read_machine(tmp_path / name).disk
        notes = select(disk.read("site.db"), "SELECT * FROM note")
        assert list(map(list, notes)) == recorded["notes"]
        assert {path: disk.read(path) for path in disk.files if path in uploads} == uploads


async def test_the_machines_meet_again_and_visitors_stay_logged_in(
    recorded, run_machine, tmp_path, unused_tcp_port_factory
):
    ports = {old: unused_tcp_port_factory() for old in recorded["ports"]}
    replace_ports(tmp_path, ports)
    async with contextlib.AsyncExitStack() as stack:
        visitors = []
        for name, port in zip(MACHINES, ports.values(), strict=True):
            machine = run_machine(name, port, *(["bridge"] if visitors else RUN))
            visitors.append(await stack.enter_async_context(machine))
        await wait_for_site(visitors)
        for visitor in visitors:
            assert (await visitor.get("/notes")).status_code == 401
            for login in recorded["logins"]:
                assert (await visitor.get("/notes", headers=login)).json() == recorded["notes"]
            assert (await visitor.post("/login", json=ACCOUNT)).status_code == 200
            for name, content in UPLOADS.items():
                assert (await visitor.get(f"/uploads/{name}")).raise_for_status().content == content
        await visitors[-1].post("/notes", content="new")
        assert (await visitors[0].get("/notes")).json() == [*recorded["notes"], [4, "Ada", "new"]]
    assert not list(tmp_path.glob("*/set-aside/*"))


async def test_of_two_machines_the_one_that_is_behind_waits_for_the_others_rows(
    recorded_pair, run_machine, tmp_path, unused_tcp_port_factory
):
    ports = {old: unused_tcp_port_factory() for old in recorded_pair["ports"]}
    replace_ports(tmp_path, ports)
    first_port, second_port = ports.values()
    login, notes = recorded_pair["logins"][0], recorded_pair["notes"]
    async with run_machine("first", first_port, *RUN) as first:
        waited = 0.0
        while waited < LISTEN_SECONDS + 2:
            response = await first.post("/notes", content="alone", headers=login)
            assert response.status_code == 503
            waited += response.elapsed.total_seconds()
        async with run_machine("second", second_port, "bridge") as second:
            async with asyncio.timeout(SECONDS):
                while not await is_site_of_two([first, second]):  # noqa: ASYNC110 - over HTTP
                    await asyncio.sleep(0.05)
            await second.post("/notes", content="new", headers=login)
            for visitor in (first, second):
                found = (await visitor.get("/notes", headers=login)).json()
                assert found == [*notes, [len(notes) + 1, "Ada", "new"]]
                for name, content in UPLOADS.items():
                    assert (await visitor.get(f"/uploads/{name}", headers=login)).content == content
    assert not list(tmp_path.glob("*/set-aside/*"))


@pytest.mark.parametrize("restored", ["first", "second"])
async def test_of_two_machines_the_other_follows_a_restore_before_their_first_start(
    recorded_pair, restored, run_machine, tmp_path, unused_tcp_port_factory
):
    ports = {old: unused_tcp_port_factory() for old in recorded_pair["ports"]}
    replace_ports(tmp_path, ports)
    first_port, second_port = ports.values()
    restore(list_dated_copies(tmp_path / "first")[0], tmp_path / restored)
    older = select(read_machine(tmp_path / restored).disk.read("site.db"), "SELECT * FROM note")
    assert len(older) < len(recorded_pair["notes"])
    async with (
        run_machine("first", first_port, *RUN) as first,
        run_machine("second", second_port, "bridge") as second,
        asyncio.timeout(SECONDS),
    ):
        while not await is_site_of_two([first, second]):  # noqa: ASYNC110 - over HTTP
            await asyncio.sleep(0.05)
        for visitor in (first, second):
            await visitor.post("/login", json=ACCOUNT)
            assert (await visitor.get("/notes")).json() == list(map(list, older))


async def is_site_of_two(visitors):
    """Return whether both vote and could host. The second may be restarting with the new code."""
    with contextlib.suppress(httpx.TransportError):
        reports = [(await visitor.get("/healthz")).json() for visitor in visitors]
        return all(one.get("machines") == 2 for one in reports) and await is_one_site(visitors)
    return False
