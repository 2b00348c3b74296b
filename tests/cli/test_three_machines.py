"""A site on three machines keeps one history through administration: real processes."""

import contextlib
import shutil
import signal
import socket
import threading

import httpx
import pytest

from ftweb.limits import LISTEN_LONGER_SECONDS
from tests.cli.conftest import SECONDS
from tests.cli.test_native import HERE, until

RUN = ("run", "website:wsgi", "--database", "shop.db")

WEBSITE = """
import json, sqlite3

with sqlite3.connect("shop.db") as database:
    database.execute("CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, {column})")
    {migration}


def wsgi(environ, start_response):
    with sqlite3.connect("shop.db") as database:
        if name := environ["QUERY_STRING"]:
            database.execute("INSERT INTO orders ({column}) VALUES (?)", [name])
        rows = database.execute("SELECT {column} FROM orders ORDER BY id").fetchall()
    start_response("200 OK", [])
    return [json.dumps([name for name, in rows]).encode()]
"""

RENAME = """
    with __import__("contextlib").suppress(sqlite3.OperationalError):
        database.execute("ALTER TABLE orders RENAME COLUMN name TO customer")
"""

ADD_ADMIN = """
import sqlite3
with sqlite3.connect("shop.db") as database:
    print(database.execute("SELECT count(*) FROM orders").fetchone()[0])
    database.execute("INSERT INTO orders (name) VALUES ('admin')")
"""


class Machine:
    """A machine with its documented unit: every start has the same command."""

    def __init__(self, ftweb, *command, first_command=None):
        self._ftweb, self._command, self.port = ftweb, command, 0
        self.start(*(first_command or ()))

    def start(self, *command):
        arguments = (*(command or self._command), *HERE, "--port", self.port)
        self.process = self._ftweb.start(*arguments, PYTHONWARNINGS="")
        self.info = self._ftweb.first_line(self.process)
        self.port, self.data = self.info["port"], self.info["data"]

    def stop(self):
        return self._ftweb.stop(self.process)[2]

    def get(self, path, *, timeout=2, method="GET"):
        with contextlib.suppress(httpx.HTTPError):
            url = f"http://127.0.0.1:{self.port}{path}"
            return httpx.request(method, url, timeout=timeout, verify=False)

    def read_health(self):
        return response.json() if (response := self.get("/healthz")) else {}

    def read_orders(self):
        return until(lambda: (one := self.get("/")) and one.is_success and one).json()

    def order(self, name):
        self.read_orders()
        response = self.get(f"/?{name}", timeout=SECONDS, method="POST")
        assert (response.status_code, "ftweb-provisional" in response.headers) == (200, False)


def write_site(ftweb, column="name", migration=""):
    (ftweb.home / "website.py").write_text(WEBSITE.format(column=column, migration=migration))


def wait_for_all(machines):
    """Wait until every machine votes and could host, and the first one hosts."""

    def are_all_there():
        reports = [machine.read_health() for machine in machines]
        are_members = all((one.get("spare"), one.get("standbys")) == (1, 2) for one in reports)
        return are_members and len({one["epoch"] for one in reports}) == 1

    until(are_all_there)


@pytest.fixture
def machines(ftweb):
    write_site(ftweb)
    first = Machine(ftweb, *RUN)
    address = first.info["presenter_url"].replace("localhost", "127.0.0.1")
    further = [
        Machine(ftweb, "bridge", *data, first_command=("bridge", address, *data))
        for data in (("--data", "../second"), ("--data", "../third"))
    ]
    wait_for_all([first, *further])
    first.order("one")
    return first, *further


def test_a_data_command_and_a_restore_act_on_the_whole_site(ftweb, machines):
    first, second, third = machines
    assert ftweb("backup", "../one.zip", "--app", ".").returncode == 0
    opened = ftweb.start("open", "../one.zip", "--json", "--no-browser")
    copy = f"http://127.0.0.1:{ftweb.first_line(opened)['port']}/healthz"
    until(lambda: httpx.get(copy, verify=False).json()["quorum"])
    ftweb.stop(opened)
    first.stop()
    second.order("two")
    for command in (("backup", "../stale.zip"), ("database", "export", "../stale.db")):
        assert "add --allow-stale" in ftweb(*command, "--app", ".").stderr
        assert not (ftweb.home / command[-1]).exists()
        assert ftweb(*command, "--app", ".", "--allow-stale").returncode == 0
    added = ftweb("database", "run", "--app", ".", "--", "-c", ADD_ADMIN)
    assert (added.returncode, added.stdout) == (0, "2\n"), added.stderr
    third.order("three")
    first.start()
    assert first.read_orders() == ["one", "two", "admin", "three"]

    for machine in machines:
        machine.stop()
    restored = ftweb("restore", "../one.zip", "--force")
    assert "the others go back to the backup too" in restored.stderr
    assert restored.stdout.endswith(" --native\n")
    second.start()
    third.start()
    assert second.read_orders()[-1] == "three"
    first.start()
    wait_for_all(machines)
    third.order("four")
    assert [machine.read_orders() for machine in machines] == [["one", "four"]] * 3


@pytest.mark.release(part="variants")
def test_a_second_restore_onto_a_new_disk_takes_nothing_back(ftweb, machines):
    first, _, third = machines
    assert ftweb("backup", "../third.zip", "--data", third.data).returncode == 0
    third.stop()
    shutil.rmtree(third.data)
    first.order("two")
    for _ in range(2):
        done = ftweb("restore", "../third.zip", "--data", third.data, "--force")
        assert done.returncode == 0
        assert "the others go back" not in done.stderr
    third.start()
    wait_for_all(machines)
    assert [machine.read_orders() for machine in machines] == [["one", "two"]] * 3


@pytest.mark.release(part="variants")
def test_a_restore_from_before_a_deploy_says_that_it_needs_the_first_machine(ftweb, machines):
    first, second, third = machines
    ftweb("backup", "../old.zip", "--app", ".")
    first.stop()
    write_site(ftweb, "customer", RENAME)
    first.start()
    for machine in (second, third):
        ftweb.until_it_says(machine.process, "The app has changed.")
    wait_for_all(machines)
    ftweb("backup", "../new.zip", "--app", ".")
    for machine in machines:
        machine.stop()
    for backup, is_older in (("../new.zip", False), ("../old.zip", True)):
        done = ftweb("restore", backup, "--data", third.data, "--force")
        assert (done.returncode, "Start the first machine too" in done.stderr) == (0, is_older)
    third.start()
    first.start()
    assert third.read_orders() == ["one"]


@pytest.mark.release(part="variants")
def test_a_machine_that_is_alone_writes_nothing_until_it_is_told_to(ftweb, machines):
    first, second, third = machines
    first.process.kill()
    second.order("two")
    for machine in (second, third):
        machine.process.send_signal(signal.SIGSTOP)
    refused = ftweb("database", "run", "--app", ".", "--", "-c", ADD_ADMIN)
    assert (refused.stdout, "Too few have answered" in refused.stderr) == ("", True)
    first.start()
    ftweb.until_it_says(first.process, "ftweb continue")
    # Each request waits for a host in vain, so together they outlast a laptop's patience.
    waited = 0.0
    while waited < LISTEN_LONGER_SECONDS + 2:
        response = first.get("/?lost", timeout=SECONDS, method="POST")
        assert (response.status_code, first.get("/ftweb/ready").text) == (503, "no_quorum\n")
        waited += response.elapsed.total_seconds()
    second.process.send_signal(signal.SIGCONT)
    first.order("three")
    assert first.read_orders() == ["one", "two", "three"]

    second.process.kill()
    until(lambda: first.read_health()["quorum"] is False)
    went_on = ftweb("continue", first.info["presenter_url"])
    assert "lacks whatever the others have confirmed" in went_on.stderr
    assert first.read_orders() == ["one", "two", "three"]
    assert first.get("/?four", method="POST").headers["ftweb-provisional"] == "true"
    third.process.send_signal(signal.SIGCONT)
    second.start()
    wait_for_all(machines)
    assert third.read_orders() == ["one", "two", "three", "four"]


@pytest.mark.release(part="variants")
@pytest.mark.parametrize("way", ["backup", "copy"])
def test_one_machines_data_on_anothers_empty_disk_takes_no_vote_away(ftweb, machines, way):
    first, second, third = machines
    if way == "backup":
        assert ftweb("backup", "../third.zip", "--data", third.data).returncode == 0
    else:
        third.stop()
        shutil.copytree(third.data, ftweb.home.parent / "copy", symlinks=True)
        third.start()
    first.order("two")
    second.process.kill()
    second.process.wait()
    shutil.rmtree(second.data)
    if way == "backup":
        assert ftweb("restore", "../third.zip", "--data", second.data).stdout.endswith("--native\n")
    else:
        (ftweb.home.parent / "copy").rename(second.data)
    second.start()
    wait_for_all(machines)
    first.process.kill()
    second.order("three")
    assert third.read_orders() == ["one", "two", "three"]


@pytest.mark.release(part="variants")
def test_a_request_that_waits_for_a_host_is_refused_when_its_machine_stops(ftweb, machines):
    first, *others = machines
    for machine in others:
        machine.process.kill()
    until(lambda: first.read_health()["host"] is None)
    with socket.create_connection(("127.0.0.1", first.port)) as visitor:
        visitor.sendall(b"GET / HTTP/1.1\r\nHost: 127.0.0.1:%d\r\n\r\n" % first.port)
        first.read_health()  # by its answer the request has been read
        assert "Traceback" not in first.stop()
        assert visitor.recv(12) == b"HTTP/1.1 503"


@pytest.mark.release(part="variants")
def test_a_new_token_keeps_all_rows_and_leaves_no_second_site(ftweb, machines):
    first, second, third = machines
    first.stop()
    second.order("two")
    first.start(*RUN, "--new-presenter-token")
    first.order("three")
    assert first.read_orders() == ["one", "two", "three"]
    for machine in (second, third):
        machine.stop()
        machine.start()
    for machine in (second, third):
        assert machine.get("/?lost", timeout=SECONDS, method="POST").status_code == 503
    for machine in (second, third):
        machine.stop()
        shutil.rmtree(machine.data)
        machine.start("bridge", first.info["presenter_url"], "--data", machine.data)
    wait_for_all(machines)
    third.order("four")


@pytest.mark.release(part="variants")
def test_a_new_token_is_refused_while_the_other_machines_are_off(ftweb, machines):
    first, second, _ = machines
    presenter_url = first.info["presenter_url"]
    for machine in machines:
        machine.stop()
    refused = ftweb(*RUN, *HERE, "--port", "0", "--new-presenter-token")
    assert refused.returncode != 0
    assert "no_majority" in refused.stdout + refused.stderr
    for machine in machines:
        machine.start()
    assert first.info["presenter_url"] == presenter_url
    second.order("two")
    assert first.read_orders() == ["one", "two"]


def test_a_broken_deploy_is_tried_once_and_a_good_one_outlives_the_first_machine(ftweb, machines):
    first, second, third = machines
    confirmed, statuses, is_over = ["one"], set(), threading.Event()

    def visit():
        for number in range(10**6):
            if is_over.wait(0.05):
                return
            if response := third.get(f"/?order{number}", timeout=SECONDS, method="POST"):
                statuses.add(response.status_code)
                confirmed.extend([f"order{number}"] * response.is_success)

    def wait_for_orders():
        count = len(confirmed)
        until(lambda: len(confirmed) > count + 20)

    first.stop()
    second.order("twin")
    second.order("twin")
    visitor = threading.Thread(target=visit, daemon=True)
    visitor.start()
    write_site(ftweb, migration='database.execute("CREATE UNIQUE INDEX once ON orders (name)")')
    first.start()
    ftweb.until_it_says(first.process, "go on with the old version")
    wait_for_orders()
    assert "could not be started" not in first.stop()

    write_site(ftweb, "customer", RENAME)
    first.start()
    for machine in (second, third):
        ftweb.until_it_says(machine.process, "The app has changed.")
    wait_for_all(machines)
    first.process.kill()
    wait_for_orders()
    is_over.set()
    visitor.join()
    orders = [name for name in second.read_orders() if name != "twin"]
    assert [name for name in orders if name in confirmed] == confirmed
    assert statuses <= {200, 503}
