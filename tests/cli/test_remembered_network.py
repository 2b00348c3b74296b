"""A site keeps who may reach it across restarts, and keeps its token out of systemd's journal."""

import json
import os
import shutil
import socket
import subprocess
from pathlib import Path

import httpx
import pytest

from ftweb.bridge.base.layout import NETWORK_FILE
from ftweb.cli.network import NetworkOptions
from ftweb.cli.remembered_network import recall_network, remember_network
from ftweb.errors import StorageError
from tests.cli.conftest import SECONDS, patience
from tests.cli.test_three_machines import RUN, write_site

QUIET = ("--no-mdns", "--json", "--port", "0")
PROXY = ("--public-url", "https://shop.example.org", "--trusted-proxy", "127.0.0.3")


def start(ftweb, *arguments):
    process = ftweb.start(*arguments, *QUIET, PYTHONWARNINGS="")
    return process, ftweb.first_line(process)


def network(**given):
    return NetworkOptions(**{"host": "", "port": 0, "no_mdns": True} | given)


def test_each_machine_of_a_site_restarts_with_its_proxy(ftweb):
    write_site(ftweb)
    here = ("--host", "127.0.0.1")
    first, info = start(ftweb, *RUN, *here, *PROXY)
    address = info["presenter_url"].replace("localhost", "127.0.0.1")
    second, _ = start(ftweb, "bridge", address, "--data", "../second", *here, *PROXY)
    for process, command in ((second, ("bridge", "--data", "../second")), (first, RUN)):
        ftweb.stop(process)
        process, info = start(ftweb, *command, *here)
        assert info["urls"][0] == "https://shop.example.org/"
        assert f"--forget-network: {' '.join(PROXY)}\n" in ftweb.stop(process)[2]
        for options in (["--forget-network"], []):
            process, info = start(ftweb, *command, *here, *options)
            assert info["urls"][0].startswith("http://127.0.0.1:")
            ftweb.stop(process)


def test_neither_a_restore_nor_new_options_of_the_app_drop_the_proxy(ftweb):
    write_site(ftweb)
    here = ("--host", "127.0.0.1")
    process, info = start(ftweb, *RUN, *here, *PROXY)
    assert ftweb("backup", "../all.zip").returncode == 0
    ftweb.stop(process)
    shutil.rmtree(info["data"])
    for given, url in (((), PROXY[1]), (("--public-url", "https://new.example.org"), None)):
        assert ftweb("restore", "../all.zip", "--force").returncode == 0
        process, info = start(ftweb, *RUN, *here, *given, "--forget-options")
        assert info["urls"][0] == f"{url or given[1]}/"
        ftweb.stop(process)
    assert ftweb("restore", "../all.zip", "--force").returncode == 0
    assert start(ftweb, *RUN, *here)[1]["urls"][0] == "https://new.example.org/"


def test_a_certificate_in_the_project_moves_with_it(tmp_path):
    files = {"certfile": tmp_path / "old" / "tls" / "a.pem", "keyfile": tmp_path / "a.key"}
    remember_network(tmp_path, network(**files), project=tmp_path / "old")
    moved = files | {"certfile": tmp_path / "new" / "tls" / "a.pem"}
    assert recall_network(tmp_path, network(), project=tmp_path / "new") == network(**moved)


def test_a_lesson_does_not_keep_its_tunnel(ftweb, app):
    ftweb.stop(start(ftweb, "run", app, "--host", "127.0.0.1", *PROXY)[0])
    assert start(ftweb, "run", app, "--host", "127.0.0.1")[1]["urls"][0].startswith("http://127.")


def test_a_given_option_replaces_only_its_own(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    remember_network(tmp_path, network(host="::1", certfile=Path("a.pem"), keyfile=Path("a.key")))
    files = {"certfile": tmp_path / "a.pem", "keyfile": tmp_path / "a.key"}
    assert recall_network(tmp_path, network()) == network(host="::1", **files)
    assert recall_network(tmp_path, network(host="0.0.0.0")) == network(host="0.0.0.0", **files)
    renewed = recall_network(tmp_path, network(certfile=Path("b.pem")))
    assert renewed == network(host="::1", certfile=Path("b.pem"))


def test_damaged_options_do_not_open_the_site(tmp_path):
    (tmp_path / NETWORK_FILE).write_text('{"host": "127.')
    with pytest.raises(StorageError, match="--forget-network"):
        recall_network(tmp_path, network())


@pytest.mark.parametrize("is_journal", [True, False])
def test_the_journal_gets_no_presenter_token(ftweb, port, is_journal):
    write_site(ftweb)
    journal, stream = socket.socketpair()
    status = os.fstat(stream.fileno() if is_journal else journal.fileno())
    options = ("--native", "--host", "127.0.0.1", "--no-mdns", "--port", port, "--data", "../data")
    with journal, stream, journal.makefile() as lines:
        process = subprocess.Popen(
            ftweb.command(*RUN, *options),
            stdout=stream,
            stderr=stream,
            cwd=ftweb.home,
            env=ftweb.environment | {"JOURNAL_STREAM": f"{status.st_dev}:{status.st_ino}"},
        )
        ftweb.started.append(process)
        stream.close()
        with patience(process):
            said = "".join(iter(lambda: lines.readline() or None, "Press Ctrl-C to stop.\n"))
        assert httpx.get(f"http://127.0.0.1:{port}/", timeout=SECONDS, verify=False).is_success
        process.terminate()
        said += lines.read()
    keys = ftweb.home.parent / "data" / "identity.json"
    assert (json.loads(keys.read_text())["presenter_token"] in said) != is_journal
    assert ("presenter=TOKEN" in said, "identity.json" in said) == (is_journal, is_journal)
