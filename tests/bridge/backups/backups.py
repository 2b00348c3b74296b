"""Takes and reads backups through a bridge's endpoints, as a presenter's page does.

``bridge`` is a :class:`tests.bridge.conftest.Bridge`::

    async with BackupReader(home) as reader:
        backup = await reader.open(await take_backup(school))
        run = await backup.read_archived("r1")
"""

import httpx

from ftweb.bridge.backups.download import prove
from ftweb.errors import RequestError

PIECE = 4 * 1024 * 1024


class BackupReader:
    """Asks ``/ftweb/backups``. A refusal raises ``RequestError``."""

    def __init__(self, bridge, *, token=None, headers=None):
        self._token = token or bridge.config.identity.presenter_token
        self.http = httpx.AsyncClient(
            base_url=bridge.origin, headers=headers, verify=False, trust_env=False, timeout=90
        )

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        await self.http.aclose()

    async def make_proof(self):
        nonce = check(await self.http.get("/ftweb/backup")).json()["nonce"]
        return {"nonce": nonce, "proof": prove(nonce, self._token)}

    async def post(self, action, handle="", **options):
        headers = {"ftweb-handle": handle}
        return check(await self.http.post(f"/ftweb/backups/{action}", headers=headers, **options))

    async def ask(self, action, content=b"", **query):
        params = query | await self.make_proof()
        return (await self.post(action, params=params, content=content)).json()

    async def send(self, content):
        """Return the handle of a file that the bridge has, but has not checked."""
        ends = content[:1024] + content[1024:][-PIECE:]
        handle = (await self.ask("begin", ends, size=len(content)))["handle"]
        for start in range(0, len(content), PIECE):
            await self.post("append", handle, content=content[start : start + PIECE])
        return handle

    async def open(self, content):
        return await self._finish(await self.send(content))

    async def open_set_aside(self, folder_id):
        return await self._finish((await self.ask("begin", id=folder_id))["handle"])

    async def _finish(self, handle):
        return OpenBackup(self, handle, (await self.post("open", handle)).json())


class OpenBackup:
    def __init__(self, reader, handle, answer):
        self._reader, self.handle, self.answer = reader, handle, answer
        self.state, self.taken, self.mended = answer["state"], answer["taken"], answer["mended"]

    async def unseal(self, *sealed):
        return (await self._reader.post("unseal", self.handle, json=sealed)).json()

    async def open(self, sealed):
        return (await self.unseal(sealed))[0]["value"]

    async def read(self, manifest):
        return (await self._reader.post("read", self.handle, json=manifest)).content

    async def read_archived(self, key):
        return await self.open((await self.read(self.state["_archive"][key]["file"])).decode())

    async def close(self):
        await self._reader.post("close", self.handle)


async def take_backup(bridge):
    async with BackupReader(bridge) as reader:
        answer = await reader.http.post("/ftweb/backup", params=await reader.make_proof())
        return check(answer).content


def check(answer):
    if not answer.is_success:
        raise RequestError(answer.json()["message"], code=answer.json()["code"])
    return answer
