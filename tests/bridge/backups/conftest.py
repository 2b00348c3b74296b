"""Two separate installations of the voting app: one at school, and an empty one at home."""

import dataclasses

import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.backups.source import FOLDER_PREFIX
from tests.bridge.backups.backups import BackupReader, take_backup
from tests.bridge.conftest import QUICK
from tests.bridge.data.test_classes import running, two_classes
from tests.examples.conftest import EXAMPLES


@pytest.fixture
def install(tmp_path, runtime_dir):
    """Return a function that configures an installation, with keys and a name of its own."""

    def make_config(name, app_dir=EXAMPLES / "voting", **changes):
        server = load_app(app_dir)
        config = BridgeConfig.create(
            name=name,
            app_dir=app_dir,
            data_dir=tmp_path / name,
            initial_state=server.initial_state,
            version=server.version,
            on_quorum_loss="continue",
            host="127.0.0.1",
            port=0,
            mdns=False,
            runtime_dir=runtime_dir,
            settings=QUICK,
        )
        return dataclasses.replace(config, **changes)

    return make_config


@pytest.fixture
async def school(install):
    """A stopped bridge's configuration. It has two archived classes, the first with a picture."""
    await two_classes(config := install("school"))
    return config


@pytest.fixture
async def term(school):
    """The school's backup."""
    async with running(school) as bridge:
        return await take_backup(bridge)


@pytest.fixture
async def home(install):
    async with running(install("home")) as bridge:
        yield bridge


@pytest.fixture
async def reader(home):
    async with BackupReader(home) as made:
        yield made


def list_copies(bridge):
    """Return the folders of the backups that a bridge has open."""
    return list(bridge.config.data_dir.glob(f"{FOLDER_PREFIX}*"))
