"""``--hosting``, and checking at a second laptop, through the commands."""

import asyncio

from tests.bridge.test_auditing import fetch_verdicts
from tests.cli.conftest import GOOD_APP

LISTEN = ("--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json")


def start(ftweb, *arguments):
    process = ftweb.start(*arguments, *LISTEN)
    return process, ftweb.first_line(process)


def get_origin(started):
    return f"http://127.0.0.1:{started['port']}"


def test_hosting_stays_restricted_until_the_flag_says_otherwise(ftweb, app):
    for flags, is_restricted in (
        ((), False),
        (("--hosting", "trusted"), True),
        ((), True),
        (("--hosting", "anyone"), False),
    ):
        process, _ = start(ftweb, "run", app, "--no-browser", *flags)
        notes = ftweb.stop(process)[2]
        assert ("Only your own devices host" in notes) is is_restricted
        assert ("One of them, such as your own phone, can continue" in notes) is is_restricted


def test_the_flag_cannot_undo_what_the_app_asks_for(ftweb, make_app):
    app = make_app(GOOD_APP.replace("state=", 'hosting="trusted", state='))
    done = ftweb("run", app, "--hosting", "anyone", *LISTEN)
    assert done.returncode == 2
    assert "only trusted devices host" in done.stderr


def test_a_second_laptop_checks_an_app_that_asks_for_it(ftweb, make_app):
    app = make_app(GOOD_APP.replace("state=", "audit=True, state="))
    _, first = start(ftweb, "run", app, "--no-browser")
    _, second = start(ftweb, "bridge", first["bridge_command"].split("'")[1], "--data", "second")
    for laptop in (first, second):
        verdicts = asyncio.run(fetch_verdicts(get_origin(laptop), first["presenter_token"]))
        assert verdicts == {"state": "checked"}
