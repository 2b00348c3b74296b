"""Records a site that a release has run with ``--native`` on three machines, and on two.

    unshare -rmn sh -c 'mount -t tmpfs none /srv && ip link set lo up &&
        CHECKOUT/.venv/bin/python tests/versions/record_native.py tests/versions/NUMBER'

A data directory and its copies name the app's folder and the other machines' ports. The namespaces
make these the same for whoever records.

``native.zip`` gets the project, the three data directories, and ``site.json`` with what a visitor
has and sees. The tokens in it are made for this. ``native-pair.zip`` is the same for two machines.
Where the release allows it, the second has a note that it confirmed after the first had stopped.
"""

import asyncio
import contextlib
import itertools
import json
import shutil
import sys
from pathlib import Path

from lessons import ACCOUNT, QUESTION
from native import MACHINES, RUN, UPLOADS, run_machine, wait_for_site

WORK = Path("/srv/notes")
PORTS = (8765, 8766, 8767)


async def use_site(count):
    """Sign up, and write through each machine. Return the content of ``site.json``."""
    async with contextlib.AsyncExitStack() as stack:
        first = await stack.enter_async_context(contextlib.AsyncExitStack())
        visitors, command = [], RUN
        for name, port in zip(MACHINES[:count], PORTS, strict=False):
            machine = run_machine(WORK, name, port, *command)
            banner, visitor = await (stack if visitors else first).enter_async_context(machine)
            command = "bridge", f"127.0.0.1:{PORTS[0]}", f"--token={banner['presenter_token']}"
            visitors.append(visitor)
        await wait_for_site(visitors)
        answer = (await visitors[0].post("/register", json=ACCOUNT)).raise_for_status()
        cookie = {"cookie": "; ".join(map("=".join, answer.cookies.items()))}
        bearer = {"authorization": f"Bearer {answer.text}"}
        (await visitors[1].get("/notes", headers=bearer)).raise_for_status()
        for visitor, (name, content) in zip(itertools.cycle(visitors), UPLOADS.items()):
            for path, body in ((f"/uploads/{name}", content), ("/notes", f"{QUESTION} {name}")):
                answer = (await visitor.post(path, content=body, headers=cookie)).raise_for_status()
        if count == 2:
            await first.aclose()
            late = await visitors[1].post("/notes", content="late", headers=cookie)
            answer = late if late.is_success else answer
    return {"ports": PORTS[:count], "logins": [cookie, bearer], "notes": answer.json()}


def record(target, count):
    WORK.mkdir()
    (WORK / "site").mkdir()
    shutil.copy(Path(__file__).with_name("website.py"), WORK / "site")
    (WORK / "site.json").write_text(json.dumps(asyncio.run(use_site(count))))
    for compiled in list(WORK.rglob("__pycache__")):
        shutil.rmtree(compiled)
    shutil.make_archive(str(target), "zip", WORK)
    shutil.rmtree(WORK)


def main(target):
    record(target / "native", 3)
    record(target / "native-pair", 2)


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute())
