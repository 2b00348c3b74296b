"""Records data directories with each kind of data that a release sets aside.

    PYTHONPATH=CHECKOUT:. CHECKOUT/.venv/bin/python -P -m tests.versions.record_set_aside \\
        tests/versions/NUMBER

The bridges, and the tests' tabs that host for them, are those of CHECKOUT. ``set-aside.zip`` gets:

- ``voting``: a history that was given up, one that was replayed, what a restore has replaced, two
  classes from phones of which one is merged, and single requests. ``voting.json`` has what a
  presenter's page read of them.
- ``accounts``: the database and uploads of the side that lost a split. ``accounts-app`` is its app,
  and ``accounts.json`` has each user's login and what it then showed.

The tokens in it are made for this.
"""

import asyncio
import json
import shutil
import sys
import time
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from ftweb.app import load_app
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import FolderKeeper, read_set_aside_records
from ftweb.bridge.base.config import save_identity
from ftweb.bridge.data.label import save_label
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.cli.datadir import label_of
from ftweb.rejoin.set_aside import OwnWork
from tests.bridge.conftest import eventually
from tests.bridge.finding.phones import offer
from tests.bridge.laptops import VOTING, WEEK, Laptops, files_of, teacher_at
from tests.bridge.notices.test_notices import run, teach_apart, told
from tests.bridge.rescue.test_own_work import save_as_from_phones
from tests.bridge.rescue.test_rescue import lesson, running
from tests.disk.laptops import Laptops as SiteLaptops
from tests.disk.sides import ACCOUNTS
from tests.disk.test_two_laptops import sign_up_on_each_side
from tests.versions.bridges import make_config, read_earlier_data, run_bridge
from tests.versions.lessons import HANDOUT, QUESTION

WITHOUT_ADDRESSES = shutil.ignore_patterns("bridges.json")
"""A test's bridge would dial the ports of the recording."""


async def give_up_history(laptops):
    """Teach on each laptop, and choose the results of the second."""
    _, theirs = await teach_apart(laptops)
    async with teacher_at(laptops.first) as teacher:
        (conflict,) = await told(teacher, "conflict")
        teacher.answer_notice(conflict.id, conflict.choices[1].id)
        await eventually(lambda: files_of(teacher.state) == files_of(theirs))
    (file,), data_dir = files_of(theirs), laptops.first.config.data_dir
    await eventually(lambda: list(data_dir.glob(f"files/chunks/*/{file['chunks'][-1]}")))
    await laptops.stop()


async def answer_on_phone(config, data_dir, answer):
    """Return a phone that has hosted a question and answered it, and its vote."""
    async with running(config, data_dir) as bridge, teacher_at(bridge) as teacher:
        phone = await lesson(bridge, server=load_app(VOTING))
        question = {"type": "create_poll", "kind": "text", "question": QUESTION, "options": []}
        vote = {"type": "vote", **await teacher.send(question), "choice": answer}
        assert (await phone.request(vote)).error is None
    return phone, vote


async def restore_and_meet_phones(config, work):
    """Restore a backup over newer work. Then a phone brings a class from another laptop."""
    await run("backup", work / "backup.zip", "--data", config.data_dir)
    shutil.copytree(config.data_dir, work / "school")
    phone, _ = await answer_on_phone(config, work / "school", "only on phones")
    await answer_on_phone(config, config.data_dir, "replaced")
    restore(work / "backup.zip", config.data_dir)
    async with running(config, config.data_dir) as bridge:
        assert await offer(phone, bridge.origin) == 204


async def save_merged_class(config):
    """Save a phone's class that the laptop has in full, and let the laptop notice that."""
    phone, _ = await answer_on_phone(config, config.data_dir, "merged")
    await save_as_from_phones(config, phone, config.data_dir)
    async with running(config, config.data_dir) as bridge:
        await lesson(bridge, server=load_app(VOTING))
        await eventually(
            lambda: any(one.is_merged for one in read_set_aside_records(config.data_dir).values())
        )


async def save_as_a_replay_does(config):
    """Have the release's keeper save a replayed history, and signed votes for each reason."""
    phone, vote = await answer_on_phone(config, config.data_dir, "replayed")
    now = int(time.time() * 1000)
    with SqliteStorage(config.data_dir / "replica.sqlite3") as storage:
        keeper = FolderKeeper(storage, config.data_dir)
        keeper.set_aside(OwnWork(changes=2, after=now - 1000, last=now), replayed=True)
        for serial, reason in enumerate(("changed", "late", "incomplete"), phone.serial + 1):
            message = vote | {"choice": reason}
            request = Replayable(
                client_id=phone.source.client_id,
                session=phone.session,
                serial=serial,
                request=message,
                proof=phone.signed(serial, message).proof,
                reply={"choice": reason},
                at=now,
            )
            keeper.set_aside_requests(reason, [request])


async def record_voting(work, target, patch):
    laptops = Laptops(make_config(VOTING, load_app(VOTING), work / "data", audits=True), patch)
    config = laptops.first.config
    save_label(config.data_dir, label_of(VOTING, config.name))
    laptops.wait(-3 * WEEK)  # phones must come in the present: vouchers have the real time
    await give_up_history(laptops)
    laptops.wait(WEEK)
    await restore_and_meet_phones(config, work)
    await save_merged_class(config)
    await save_as_a_replay_does(config)
    async with run_bridge(config) as (bridge, teacher):
        seen = {"state": teacher.state, "earlier": await read_earlier_data(bridge)}
    shutil.copytree(config.data_dir, target / "voting", ignore=WITHOUT_ADDRESSES)
    (target / "voting.json").write_text(json.dumps(seen))


async def record_accounts(work, target, patch):
    server = load_app(ACCOUNTS, outlined=True)
    laptops = SiteLaptops(make_config(ACCOUNTS, server, work / "data", serves_http=True), patch)
    await laptops.start()
    second = laptops.bridges[1].config
    save_identity(second.data_dir, second.identity)  # as ``ftweb bridge`` does
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    for person in people:
        await person.write("POST", f"/uploads/{person.name}?mode=wb", HANDOUT)
    await laptops.merge()
    users = {}
    for person in people:
        answer = await person.http.get("/notes")
        header = "authorization" if person.has_token else "cookie"
        login = {header: answer.request.headers[header]}
        users[person.name] = {"login": login, "status": answer.status_code, "sees": answer.json()}
    await laptops.stop()
    (loser,) = filter(read_set_aside_records, (one.config.data_dir for one in laptops.bridges))
    shutil.copytree(loser, target / "accounts", ignore=WITHOUT_ADDRESSES)
    (target / "accounts-app").mkdir()
    shutil.copy(ACCOUNTS / "app.py", target / "accounts-app")
    (target / "accounts.json").write_text(json.dumps(users))


def main(target):
    with TemporaryDirectory() as folder:
        for record in (record_voting, record_accounts):
            with TemporaryDirectory() as work, pytest.MonkeyPatch.context() as patch:
                asyncio.run(record(Path(work), Path(folder), patch))
        shutil.make_archive(str(target / "set-aside"), "zip", folder)


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute())
