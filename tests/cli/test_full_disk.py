"""Native sites whose disks fill up, and get room again."""

import os
import resource
import shutil
import signal
import subprocess
from contextlib import suppress

import httpx
import pytest

from ftweb.bridge.base.disk import NEARLY_FULL_BYTES
from tests.cli.test_native import KEPT, Site, project, until
from tests.lan.lan import check_possible

__all__ = ["project"]

pytestmark = pytest.mark.usefixtures("project")


def ask_ready(site):
    return httpx.get(f"{site.url}/ftweb/ready", verify=False).text.strip()


def limit_files(site, size):
    """Let the bridge's own writes fail. Its child has a limit of its own."""
    resource.prlimit(site.process.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))


def fill(disk):
    with pytest.raises(OSError, match="No space left"):
        (disk / "filler").write_bytes(bytes(shutil.disk_usage(disk).total + 1))


@pytest.fixture
def disk(tmp_path):
    """A small file system."""
    check_possible()
    (folder := tmp_path / "disk").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", folder], check=True)
    yield folder
    subprocess.run(["umount", "--lazy", folder], check=True)


def start_three(ftweb, *data):
    first = Site(ftweb, "run", "website:wsgi", *KEPT, "--data", data[0])
    others = [Site(ftweb, "bridge", first.info["presenter_url"], "--data", one) for one in data[1:]]
    until(lambda: (health := first.health())["spare"] == 1 and health["standbys"] == 2)
    return first, *others


@pytest.mark.lan
@pytest.mark.release(part="variants")
def test_a_worker_that_a_full_disk_has_ended_goes_on(disk, ftweb):
    site = Site(ftweb, "run", "website:with_grower()", *KEPT, "--data", disk / "data")
    # On a disk without any room, a save that is under way fails, and the worker waits instead.
    (disk / "filler").write_bytes(bytes(shutil.disk_usage(disk).free - NEARLY_FULL_BYTES * 3 // 4))
    ftweb.until_it_says(site.process, "Exception in thread")
    (disk / "filler").unlink()
    count = len(until(lambda: site.request("rows").is_success and site("rows")))
    until(lambda: (response := site.request("rows")).is_success and response.json()[count + 5 :])


@pytest.mark.lan
def test_one_machine_goes_on_reading_and_heals(disk, ftweb):
    site = Site(ftweb, "run", "website:wsgi", *KEPT, "--data", disk / "data")
    site("add", "before")
    assert ask_ready(site) == "ok"
    fill(disk)
    assert ask_ready(site) == "disk_full"
    assert site.request("add", "refused").status_code == 507
    assert httpx.get(f"{site.url}/rows", verify=False).json() == ["before"]
    ftweb.until_it_says(site.process, "is full. Make room")
    (disk / "filler").unlink()
    site("add", "after")
    assert ask_ready(site) == "ok"

    # A save can still fail, as under a quota, which the free space does not show.
    limit_files(site, 0)
    with pytest.raises(httpx.ReadTimeout):
        httpx.post(f"{site.url}/add?unconfirmed", timeout=0.5, verify=False)
    until(lambda: site.health()["storage"] == "failed")
    until(lambda: ask_ready(site) == "disk_full")
    limit_files(site, resource.RLIM_INFINITY)
    until(lambda: ask_ready(site) == "ok")
    site("add", "healed")
    assert site.health()["storage"] == "ok"
    rows = site("rows")
    assert [row for row in rows if row != "unconfirmed"] == ["after", "before", "healed"]
    site.process.kill()
    site.process.wait()
    assert Site(ftweb, "run", "website:wsgi", *KEPT, "--data", disk / "data")("rows") == rows


@pytest.mark.lan
@pytest.mark.release(part="variants")
def test_a_further_machine_catches_up_once_it_has_room(disk, ftweb):
    first, second, full = start_three(ftweb, "first", "second", disk / "data")
    epoch, rows = first.health()["epoch"], []
    fill(disk)
    while full.health()["storage"] == "ok":
        rows.append(os.urandom(2_000).hex())
        second("add", rows[-1])
    until(lambda: first.health()["spare"] < 2)  # the others have given up on its replica
    first("add", "meanwhile")
    assert [ask_ready(site) for site in (first, second, full)] == ["ok", "ok", "disk_full"]
    (disk / "filler").unlink()
    until(lambda: ask_ready(full) == "ok" and first.health()["spare"] == 1)
    first.process.kill()
    until(lambda: full.request("rows").status_code == 200)
    assert full("rows") == sorted([*rows, "meanwhile"])
    assert full.health()["epoch"] == epoch


@pytest.mark.lan
@pytest.mark.release(part="variants")
def test_a_host_without_room_hands_over(disk, ftweb):
    full, second, third = start_three(ftweb, disk / "data", "second", "third")
    full("add", "before")
    fill(disk)
    until(lambda: second.health()["hosts_here"] or third.health()["hosts_here"])
    rows = [os.urandom(2_000).hex() for _ in range(20)]
    for row in rows:
        second("add", row)
    assert ask_ready(full) == "disk_full"
    (disk / "filler").unlink()
    until(lambda: ask_ready(full) == "ok" and full.health()["spare"] == 1)
    full("add", "after")
    assert third("rows") == sorted([*rows, "after", "before"])


def test_a_machine_is_not_ready_once_it_is_told_to_stop(ftweb):
    site = Site(ftweb, "run", "website:wsgi", *KEPT)
    os.kill(host := site("pid"), signal.SIGSTOP)  # so that the stop has to wait for it
    try:
        site.process.terminate()
        ftweb.until_it_says(site.process, "Stopping.")
        assert ask_ready(site) == "stopping"
    finally:
        with suppress(ProcessLookupError):
            os.kill(host, signal.SIGCONT)  # or it could not end with its bridge


@pytest.mark.release(part="variants")
@pytest.mark.parametrize("count", [1, 3], ids=["the host's", "all"])
def test_replicas_that_cannot_save_go_on_in_the_same_history(ftweb, count):
    sites = start_three(ftweb, "first", "second", "third")
    epoch = sites[0].health()["epoch"]
    sites[0]("add", "before")
    for site in sites[:count]:
        limit_files(site, 0)
    is_confirmed = sites[2].request("add", "meanwhile").status_code == 200
    assert is_confirmed or count == 3
    until(lambda: all(ask_ready(site) == "disk_full" for site in sites[:count]))
    for site in sites[:count]:
        limit_files(site, resource.RLIM_INFINITY)
    until(lambda: all(ask_ready(site) == "ok" for site in sites))
    sites[0]("add", "after")
    for site in sites:
        assert set(site("rows")) >= {"after", "before", *["meanwhile"] * is_confirmed}
        assert site.health()["epoch"] == epoch


@pytest.mark.release(part="variants")
def test_every_machine_warns_of_the_size_limit_at_its_start(ftweb):
    (ftweb.home / "uploads").mkdir()
    (ftweb.home / "uploads" / "film").write_bytes(bytes(13 * 2**20))
    first = Site(ftweb, "run", "website:wsgi", *KEPT)
    second = Site(ftweb, "bridge", first.info["presenter_url"], "--data", "second")
    for site in (first, second):
        ftweb.until_it_says(site.process, "of 24 MiB ('uploads/' has 13.0 MiB")
