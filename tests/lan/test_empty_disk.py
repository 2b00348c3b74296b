"""A first machine with an empty disk hears its site's name, and joins as it is told to."""

import re
import shlex

import pytest

from ftweb.cli.sites import SITES_FILE
from tests.cli.conftest import SECONDS, ftweb
from tests.cli.test_deploys import RUN, write_site
from tests.cli.test_native import until
from tests.lan.test_mdns_name import answering

__all__ = ["ftweb"]


def ask(host, method, path):
    with host.connect("127.0.0.1", 8765, SECONDS) as connection:
        head = f"{method} {path} HTTP/1.1\r\nHost: localhost:8765\r\nConnection: close\r\n\r\n"
        connection.sendall(head.encode())
        return connection.makefile("rb").read().decode()


@pytest.mark.lan
@pytest.mark.release(part="http")
def test_a_first_machine_with_an_empty_disk_is_told_how_to_join(lan, ftweb, tmp_path):
    survivor, renewed = lan.host("survivor"), lan.host("renewed")

    def start(host, *arguments):
        disk = str(tmp_path / host.name)
        prefix = tuple(host.argv())
        return ftweb.start(*arguments, "--json", prefix=prefix, XDG_DATA_HOME=disk)

    write_site(ftweb, 1)
    run = (*RUN, "--native", "--name", "ledger")
    info = ftweb.first_line(running := start(survivor, *run))
    ftweb.until_it_says(running, "runs the app now")
    assert "[1, 1]" in ask(survivor, "POST", "/order")
    until(lambda: answering(renewed))

    (ftweb.home / SITES_FILE).unlink()  # the other machine has a checkout of its own
    refused = start(renewed, *run)
    said = refused.communicate(timeout=SECONDS)[1]
    assert (refused.returncode, "--name" in said) == (1, True)
    assert not (tmp_path / renewed.name).exists()

    command = re.search(r"ftweb (bridge .*)", said)[1].replace("TOKEN", info["presenter_token"])
    joining = start(renewed, *shlex.split(command))
    ftweb.until_it_says(joining, "runs the app now")
    ftweb.stop(joining)
    again = start(renewed, *run)
    assert ftweb.first_line(again)["guid"] == info["guid"]
    until(lambda: all("[1, 1]" in ask(host, "GET", "/") for host in (survivor, renewed)))
    assert "[1, 2]" in ask(survivor, "POST", "/order")
    until(lambda: "[1, 2]" in ask(renewed, "GET", "/"))
    ftweb.stop(again)

    assert ftweb.first_line(start(renewed, *run[:-1], "ledger 2"))["guid"] != info["guid"]
