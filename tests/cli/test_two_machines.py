"""A site on two machines confirms only what both have: real processes."""

import pytest

from ftweb.limits import LISTEN_SECONDS
from tests.cli.conftest import SECONDS
from tests.cli.test_native import until
from tests.cli.test_three_machines import ADD_ADMIN, RENAME, RUN, Machine, write_site

DATA = ("--data", "../second")


def wait_for_both(machines):
    """Wait until both machines vote and could host."""

    def are_both_there():
        reports = [machine.read_health() for machine in machines]
        are_members = all(one.get("quorum") and one["standbys"] == 1 for one in reports)
        are_voters = all(one.get("machines") == 2 for one in reports)
        return are_members and are_voters and len({one["epoch"] for one in reports}) == 1

    until(are_both_there)


def assert_writes_nothing(machine):
    """Each request waits for a host in vain, so together they outlast a laptop's patience."""
    waited = 0.0
    while waited < LISTEN_SECONDS + 2:
        response = machine.get("/?alone", timeout=SECONDS, method="POST")
        assert response.status_code == 503
        waited += response.elapsed.total_seconds()


@pytest.fixture
def machines(ftweb):
    write_site(ftweb)
    first = Machine(ftweb, *RUN)
    address = first.info["presenter_url"].replace("localhost", "127.0.0.1")
    second = Machine(ftweb, "bridge", *DATA, first_command=("bridge", address, *DATA))
    wait_for_both([first, second])
    first.order("one")
    return first, second


def test_a_machine_that_restarts_alone_writes_nothing_until_it_is_told_to(ftweb, machines):
    first, second = machines
    second.stop()
    first.stop()
    first.start()
    assert_writes_nothing(first)
    said = ftweb.until_it_says(first.process, "go on without it")
    address = said.rpartition("ftweb continue ")[2].strip().strip("'")
    assert "goes on without the others" in ftweb("continue", address).stdout
    assert first.read_orders() == ["one"]
    assert first.get("/?two", method="POST").headers["ftweb-provisional"] == "true"

    new = Machine(ftweb, "bridge", first.info["presenter_url"], "--data", "../new")
    wait_for_both([first, new])
    assert new.read_orders() == ["one", "two"]


def test_the_other_machine_follows_a_restore(ftweb, machines):
    first, second = machines
    assert ftweb("backup", "../one.zip", "--app", ".").returncode == 0
    second.order("two")
    first.stop()
    restored = ftweb("restore", "../one.zip", "--force")
    first.start()
    wait_for_both(machines)
    second.order("three")
    assert [machine.read_orders() for machine in machines] == [["one", "three"]] * 2
    assert "the others go back to the backup too" in restored.stderr


@pytest.mark.release(part="variants")
def test_a_data_command_needs_the_other_machine(ftweb, machines):
    first, second = machines
    command = ("database", "run", "--app", ".", "--", "-c", ADD_ADMIN)
    first.stop()
    assert ftweb(*command).stdout == "1\n"
    second.stop()
    refused = ftweb(*command)
    assert (refused.stdout, "Too few have answered" in refused.stderr) == ("", True)
    second.start()
    first.start()
    assert second.read_orders() == ["one", "admin"]


@pytest.mark.release(part="variants")
def test_a_deploy_reaches_both_and_a_third_machine_gives_them_a_spare(ftweb, machines):
    first, second = machines
    first.stop()
    assert_writes_nothing(second)
    write_site(ftweb, "customer", RENAME)
    first.start()
    ftweb.until_it_says(second.process, "The app has changed.")
    wait_for_both(machines)
    second.order("two")
    third = Machine(ftweb, "bridge", first.info["presenter_url"], "--data", "../third")
    until(lambda: (health := third.read_health()).get("spare") == 1 and health["standbys"] == 2)
    first.process.kill()
    third.order("three")
    assert second.read_orders() == ["one", "two", "three"]
