"""Which directories ``ftweb run --native`` refuses. ``tests/lan`` has the case with mDNS."""

import pytest

from ftweb.bridge.base.config import load_identity
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.group.join import SERVER_FILE
from ftweb.bridge.replica.bootstrap import NODES_FILE
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.cli.network import NetworkOptions
from ftweb.cli.serve.empty_disk import refuse_second_history
from ftweb.cli.sites import SITES_FILE
from ftweb.errors import FtwebError
from ftweb.rejoin.genesis import AppIdentity, build_epoch
from tests.cli.test_deploys import RUN, write_site
from tests.cli.test_native import HERE, Site

NETWORK = NetworkOptions(host="127.0.0.1", port=9000, no_mdns=True)


def check(data_dir):
    refuse_second_history(data_dir, "shop", NETWORK, is_default=False)


def test_a_join_that_was_broken_off_must_be_finished_first(tmp_path):
    guid = load_identity(tmp_path).guid
    check(tmp_path)
    (tmp_path / SERVER_FILE).write_text("{}")
    with pytest.raises(FtwebError, match=r"ftweb bridge --native --data \S+ --port 9000"):
        check(tmp_path)

    app = AppIdentity(guid=guid, name="shop", bundle="a" * 64, initial_state=None)
    with SqliteStorage(tmp_path / DATABASE_FILE) as storage:
        storage.save(build_epoch(None, app, epoch=1, node_id="f" * 32, at=0))
    (tmp_path / NODES_FILE).write_text("e" * 32)
    with pytest.raises(FtwebError, match="has not arrived yet"):
        check(tmp_path)
    (tmp_path / NODES_FILE).write_text("f" * 32)  # now the log names this machine
    check(tmp_path)


def test_data_that_was_joined_in_the_default_directory_is_pointed_out(ftweb):
    write_site(ftweb, 1)
    first = Site(ftweb, *RUN, "--data", "../first")
    first("order")
    second = Site(ftweb, "bridge", first.info["presenter_url"])
    ftweb.until_it_says(second.process, "runs the app now")
    ftweb.stop(second.process)
    (ftweb.home / SITES_FILE).unlink()  # the other machine has a checkout of its own
    refused = ftweb(*RUN, *HERE, "--port", "0")
    assert (refused.returncode, f"--data {second.info['data']}\n" in refused.stderr) == (1, True)
    assert Site(ftweb, *RUN, "--data", second.info["data"])("") == [1, 1]
