"""A class behind nginx and Caddy, set up as docs/apps/deploy.md says, and one with its own
certificate."""

import asyncio
import contextlib
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from playwright.async_api import async_playwright

from ftweb.limits import JOIN_CODE_FIRST, JOIN_CODE_GUESSES
from tests.bridge.certificates import make_certificate
from tests.e2e.classroom import APPS, ROOT, Classroom, until
from tests.e2e.ledger import voting
from tests.e2e.script import run_script
from tests.lan.lan import Lan, MissingError

UPLOAD = """async () => {
    const { share } = await import("/ftweb/files.js");
    const bytes = Uint8Array.from({ length: 5_000_000 }, (_, at) => at % 251);
    const sharing = share(new File([bytes], "notes.bin"));
    await sharing.done;
    return (await sharing.described).manifest;
}"""

DOWNLOAD = """async manifest => {
    const { download } = await import("/ftweb/files.js");
    const bytes = new Uint8Array(await (await download(manifest).done).arrayBuffer());
    return bytes.every((byte, at) => byte === at % 251) && bytes.length;
}"""


def program(name):
    found = shutil.which(name, path=f"{ROOT}/build/proxies/usr/sbin:{ROOT}/build/proxies/usr/bin")
    if found := found or shutil.which(name):
        return found
    raise MissingError(f"This test needs {name} (Debian and Ubuntu: scripts/system_tools proxies).")


def start_proxy(name, host, laptop, folder, *, settings=""):
    """Start it with the documented configuration. nginx takes further ``settings``."""
    cert, key = make_certificate(folder, host.address)
    text = re.search(
        rf"```{name}\n(.*?)```", (ROOT / "docs/apps/deploy.md").read_text(), re.DOTALL
    )[1]
    for documented, ours in {
        "/etc/ssl/vote.pem": cert,
        "/etc/ssl/vote.key": key,
        "vote.example.org": host.address,
        "127.0.0.1": laptop.address,
    }.items():
        text = text.replace(documented, str(ours))
    config = folder / "config"
    if name == "nginx":
        text = text.replace("server {", f"server {{ {settings}")
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        paths = "".join(f"{kind}_temp_path {folder}/{kind};" for kind in kinds)
        config.write_text(
            f"daemon off; master_process off; user root; pid {folder}/pid;"
            f"events {{ worker_connections 2048; }} http {{ access_log off; {paths} {text} }}"
        )
        command = ("-c", config, "-e", "stderr")
    else:
        text = text.replace("{\n", f"{{\ntls {cert} {key}\n", 1)
        config.write_text(f"{{\nadmin off\nauto_https off\n}}\nhttps://{text}")
        command = ("run", "--adapter", "caddyfile", "--config", config)
    home = dict.fromkeys(("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(folder))
    return host.popen(program(name), *command, env=home, stderr=subprocess.DEVNULL)


def curl(host, *words):
    """The statuses of requests."""
    quiet = ("-sk", "--noproxy", "*", "-w", "\nstatus %{http_code}\n")
    return re.findall(r"status (\d+)", host.run("curl", *quiet, *words, check=False))


async def votes_and_shares_through_a_takeover(made):
    one, other = made.phone_tabs
    assert (await one.status())["bridge"].startswith("https://")
    async with voting(made, made.phone_tabs, reader=other) as outcome:
        await made.kill_browser(made.presenter)
        await made.host_tab()
        for tab in made.phone_tabs:
            await tab.until(
                "votes.acknowledged.length > x", argument=await tab.evaluate("votes.report().cast")
            )
    outcome.assert_in_order()
    assert await other.evaluate(DOWNLOAD, await one.evaluate(UPLOAD)) == 5_000_000
    assert made.problems() == []


@pytest.mark.parametrize("name", ["nginx", "caddy"])
@pytest.mark.release(part="proxies")
async def test_a_class_that_reaches_only_the_proxy(name, tmp_path):
    with Lan() as lan:
        laptop, proxy, crowd = lan.host("laptop"), lan.host("proxy"), lan.host("crowd")
        public = f"https://{proxy.address}"
        outside = [lan.host("phone1"), lan.host("phone2"), crowd]
        for host in outside:
            for other in (laptop, *outside):
                if other is not host:
                    host.shun(other)
        options = ("--public-url", public, "--trusted-proxy", proxy.address, "--no-mdns")
        async with contextlib.AsyncExitStack() as stack:
            running = stack.enter_context(start_proxy(name, proxy, laptop, tmp_path))
            stack.callback(running.kill)
            await until(lambda: asyncio.to_thread(lambda: curl(crowd, public) == ["502"]))
            playwright = await stack.enter_async_context(async_playwright())
            made = Classroom(lan, playwright, APPS / "ledger", phones=2, options=options)
            await stack.enter_async_context(made)
            await made.settled(channels=False)
            assert curl(crowd, f"{public}/metrics", f"{public}/ftweb/metrics") == ["404", "404"]
            await votes_and_shares_through_a_takeover(made)

            # One visitor who uses up its limit takes nothing from another.
            guesses = [f"{public}/ftweb/join"] * (JOIN_CODE_FIRST + JOIN_CODE_GUESSES + 5)
            assert curl(crowd, "-d", "WRONG", *guesses)[-1] == "429"
            forged = ("-H", "X-Forwarded-For: 198.51.100.1", "-d", "WRONG", *guesses[:3])
            assert curl(crowd, *forged)[-1] == "429"
            assert curl(outside[0], "-d", "WRONG", *guesses[:9]) == ["403"] * 9

            await made.restore()
            crowd.run("ip", "route", "add", "local", "198.18.0.0/16", "dev", "lo")
            proxy.run("ip", "route", "add", "198.18.0.0/16", "via", crowd.address)
            script = (sys.executable, Path(__file__).with_name("crowd.py"), made.bridge.join_url)
            trust = {"SSL_CERT_FILE": str(tmp_path / "cert.pem")}
            await asyncio.to_thread(crowd.run, *script, "300", env=trust, timeout=120)
            await made.presenter.until("Object.keys(connection.state.ballots).length === 300")

            in_the_room = f"http://{laptop.address}:8765/#join={made.bridge.info['join_token']}"
            await run_script(lan.host("in-room"), in_the_room, [{"type": "ballot", "choice": "B"}])
            await made.phone_tabs[0].until("Object.values(connection.state.ballots).includes('B')")
            assert "share" not in made.bridge.log.read_text()


class ClassroomWithPassword(Classroom):
    async def open(self, device):
        """A phone logs in first. Its browser then remembers the password."""
        if device is not self.laptop:
            origin = self.bridge.info["urls"][0].replace("://", "://ada:secret@")
            await (await device.open(f"{origin}healthz")).close()
        return await super().open(device)


@pytest.mark.release(part="proxies")
async def test_a_class_behind_a_proxy_that_asks_for_a_password(tmp_path):
    (tmp_path / "users").write_text("ada:{PLAIN}secret\n")
    text = (ROOT / "docs/reference/http.md").read_text()
    (settings,) = re.findall(r"```nginx\n(.*?)```", text, re.DOTALL)
    settings = settings.replace("/etc/nginx/vote.htpasswd", str(tmp_path / "users"))
    with Lan() as lan:
        laptop, proxy = lan.host("laptop"), lan.host("proxy")
        public = f"https://{proxy.address}"
        for phone in ("phone1", "phone2"):
            lan.host(phone).shun(laptop)
        options = ("--public-url", public, "--trusted-proxy", proxy.address, "--no-mdns")
        async with contextlib.AsyncExitStack() as stack:
            running = start_proxy("nginx", proxy, laptop, tmp_path, settings=settings)
            stack.callback(stack.enter_context(running).kill)
            await until(lambda: asyncio.to_thread(lambda: curl(laptop, public) == ["401"]))
            playwright = await stack.enter_async_context(async_playwright())
            made = ClassroomWithPassword(
                lan, playwright, APPS / "ledger", phones=2, options=options
            )
            await stack.enter_async_context(made)
            await made.settled(channels=False)
            await votes_and_shares_through_a_takeover(made)


async def test_a_class_with_a_certificate(tmp_path):
    with Lan() as lan:
        cert, key = make_certificate(tmp_path, lan.host("laptop").address)
        options = ("--certfile", str(cert), "--keyfile", str(key))
        async with (
            async_playwright() as playwright,
            Classroom(lan, playwright, APPS / "ledger", phones=2, options=options) as made,
        ):
            await made.settled()
            await votes_and_shares_through_a_takeover(made)
