"""A site keeps its options and its data across restarts, and when its folder moves."""

import json
import shutil
from pathlib import Path

import httpx
import pytest

from tests.cli.conftest import GOOD_APP, SECONDS
from tests.cli.test_native import until
from tests.cli.test_web_app import write

LOCAL = ("--host", "127.0.0.1", "--no-mdns", "--json", "--port", "0")

SHOP = """
import json, os, sqlite3

SETTINGS = dict(os.environ)  # no check can see which of these it needs
db = sqlite3.connect("shop.db", check_same_thread=False)
db.execute("CREATE TABLE IF NOT EXISTS sale (item)")

def app(environ, start_response):
    if environ["PATH_INFO"] == "/order":
        with db:
            db.execute("INSERT INTO sale VALUES (1)")
    start_response("200 OK", [])
    orders = db.execute("SELECT count(*) FROM sale").fetchone()[0]
    keys = {name: SETTINGS.get(name, "dev") for name in ("SECRET_KEY", "MODE")}
    return [json.dumps({"orders": orders, **keys}).encode()]
"""

FIRST = ("--native", "--database", "shop.db")


class Shop:
    """A project, in whose folder the commands run."""

    def __init__(self, ftweb):
        self.ftweb, self.said, self.info = ftweb, "", {}
        ftweb.environment["PYTHONWARNINGS"] = ""
        ftweb.home /= "shop"
        write(ftweb, {"shop.py": SHOP, "keys.env": "SECRET_KEY=real\n"})

    def visit(self, *options, path="", **environment):
        """Start the site, return its answer to one request, and stop it."""
        process = self.ftweb.start("run", "shop:app", *options, *LOCAL, **environment)
        self.info = self.ftweb.first_line(process)
        url = f"http://127.0.0.1:{self.info['port']}"
        until(lambda: httpx.get(f"{url}/healthz", verify=False).json()["native"])
        answer = httpx.post(f"{url}/{path}", timeout=SECONDS, verify=False).json()
        self.said = self.ftweb.stop(process)[2]
        return answer

    def start(self, *arguments):
        """Start and stop it. Return its data directory, or else the refusal."""
        process = self.ftweb.start("run", *arguments, *LOCAL)
        line = process.stdout.readline()
        self.said = self.ftweb.stop(process)[2] if line else process.communicate()[1]
        return json.loads(line)["data"] if line else self.said

    def move(self, name, how=shutil.move):
        how(self.ftweb.home, moved := self.ftweb.home.parent / name)
        self.ftweb.home = moved


@pytest.fixture
def shop(ftweb):
    return Shop(ftweb)


def test_a_restart_has_the_options_of_the_last_start(shop):
    shop.visit(*FIRST, "--env-file", "keys.env", "--env", "MODE", path="order", MODE="live")
    assert shop.visit(*FIRST) == {"orders": 1, "SECRET_KEY": "real", "MODE": "live"}
    assert "As last time: --env-file keys.env --env MODE\n" in shop.said
    write(shop.ftweb, {"keys.env": "SECRET_KEY=renewed\n"})
    assert shop.visit() == {"orders": 1, "SECRET_KEY": "renewed", "MODE": "live"}
    assert shop.visit("--env", "MODE=sale")["SECRET_KEY"] == "renewed"
    write(shop.ftweb, {"other.env": "MODE=other\n"})
    assert shop.visit("--env-file", "other.env")["MODE"] == "other"
    (shop.ftweb.home / "other.env").unlink()
    assert "--forget-options the app would run without MODE." in shop.start("shop:app")
    assert shop.visit(*FIRST, "--forget-options")["MODE"] == shop.visit()["MODE"] == "dev"


def test_a_variable_that_has_left_the_env_file_is_asked_for(shop):
    shop.visit(*FIRST, "--env-file", "keys.env")
    write(shop.ftweb, {"keys.env": "MODE=live\n"})
    for options in ((), ("--env-file", "keys.env")):
        assert "left keys.env: SECRET_KEY\n" in shop.start("shop:app", *options)
    line = "with: --forget-options --database shop.db --env-file keys.env --env DEBUG=0\n"
    assert line in shop.start("shop:app", "--env", "DEBUG=0")
    anew = (*FIRST, "--env-file", "keys.env", "--forget-options")
    assert shop.visit(*anew)["SECRET_KEY"] == "dev"


def test_a_start_names_the_options_that_it_forgets(shop):
    shop.start("shop:app", *FIRST, "--folder", "uploads", "--env-file", "keys.env")
    shop.start("shop:app", *FIRST, "--forget-options")
    assert "of last time: --folder uploads --env-file keys.env\nTheir saved data stays" in shop.said


def test_dev_check_and_other_sites_leave_a_sites_options_alone(shop):
    shop.visit(*FIRST, "--env-file", "keys.env")
    assert shop.visit(*FIRST, "--name", "trial", "--env", "MODE=trial")["SECRET_KEY"] == "dev"
    checked = shop.ftweb("check", "shop:app", "--env", "MODE=check").stdout
    assert "--database shop.db --env-file keys.env --env MODE=check --native\n" in checked
    options = ("--database", "shop.db", "--env", "MODE=debug", "--port", "0", "--json")
    shop.ftweb.first_line(dev := shop.ftweb.start("dev", "shop:app", *options))
    shop.ftweb.stop(dev)
    program = "import os; print(os.getenv('MODE'), os.getenv('SECRET_KEY'))"
    assert shop.ftweb("database", "run", "--app", ".", "-c", program).stdout == "None real\n"
    assert shop.visit() == {"orders": 0, "SECRET_KEY": "real", "MODE": "dev"}
    assert "other data than last time. That was: --name trial" in shop.said


def test_a_site_stays_native_until_it_is_told_otherwise(shop):
    shop.visit(*FIRST)
    for options, is_native in (((), True), (("--no-native",), False), ((), False)):
        shop.start("shop:app", *options)
        assert ("As last time: --native" in shop.said) == is_native


def test_restored_data_names_the_options_that_a_new_checkout_lacks(shop, tmp_path):
    shop.visit(*FIRST, "--env-file", "keys.env", "--env", "MODE=private", path="order")
    backup = tmp_path / "all.zip"
    assert shop.ftweb("backup", backup).returncode == 0
    shutil.rmtree(shop.ftweb.home / ".ftweb")
    shop.ftweb.environment["XDG_DATA_HOME"] = str(tmp_path / "new machine")
    restored = shop.ftweb("restore", backup, "--app", "shop:app", "--database", "shop.db")
    assert restored.returncode == 0, restored.stderr
    assert "Add:\n  --env-file keys.env --env MODE\n" in shop.start("shop:app", *FIRST)
    assert shop.visit(*FIRST, "--env-file", "keys.env", "--env", "MODE=x")["orders"] == 1


def test_data_whose_label_names_no_options_is_held_to_those_of_its_project(shop):
    data = Path(shop.start("shop:app", *FIRST, "--env-file", "keys.env"))
    # As releases up to 1.4 have left them.
    (shop.ftweb.home / ".ftweb" / "sites.json").unlink(missing_ok=True)
    label = json.loads((data / "ftweb-app.json").read_text())
    label.pop("options", None)
    (data / "ftweb-app.json").write_text(json.dumps(label))
    for _ in range(2):
        assert "Add:\n  --env-file keys.env\n" in shop.start("shop:app", *FIRST)


def test_a_renamed_project_goes_on_with_its_data_and_its_name(shop):
    shop.visit(*FIRST, "--env-file", "keys.env", path="order")
    shop.move("store")
    assert shop.ftweb("backup", "../all.zip", "--app", ".").returncode == 0
    assert shop.visit(*FIRST) == {"orders": 1, "SECRET_KEY": "real", "MODE": "dev"}
    assert (shop.info["name"], shop.visit(path="order")["orders"]) == ("shop", 2)
    # A new project at the old path does not get that data.
    shop.move("shop", shutil.copytree)
    shutil.rmtree(shop.ftweb.home / ".ftweb")
    assert "now belongs to the project in" in shop.start("shop:app", *FIRST)


def test_a_project_keeps_its_name_if_its_data_was_away_when_it_was_renamed(shop, tmp_path):
    shop.visit(*FIRST, path="order")
    shutil.move(data := shop.info["data"], tmp_path / "unmounted")
    shop.move("store")
    assert "empty or gone" in shop.start("shop:app", *FIRST)
    shutil.move(tmp_path / "unmounted", data)
    assert (shop.visit()["orders"], shop.info["name"]) == (1, "shop")
    shutil.move(data, moved := tmp_path / "moved")
    assert (shop.visit(*FIRST, "--data", moved)["orders"], shop.info["name"]) == (1, "shop")


def test_a_copy_of_a_project_has_to_say_which_data_it_means(shop):
    shop.visit(*FIRST, path="order")
    original, data = shop.ftweb.home, shop.info["data"]
    shop.move("copy", shutil.copytree)
    refusal = shop.start("shop:app", *FIRST)
    assert f"--data {data}\n      to go on with the data of {original}\n" in refusal
    assert f"--data {data}" in shop.ftweb("check", "shop:app", *FIRST).stdout
    new = refusal.splitlines()[3].split()
    assert shop.visit(*FIRST, *new)["orders"] == shop.visit()["orders"] == 0
    shop.ftweb.home = original
    assert shop.visit()["orders"] == 1


def test_a_project_that_has_moved_without_its_record_is_asked_about_its_data(shop):
    shop.visit(*FIRST, path="order")
    (shop.ftweb.home / ".ftweb" / "sites.json").unlink(missing_ok=True)
    shop.move("store")
    assert f"--data {shop.info['data']}\n" in shop.start("shop:app", *FIRST)
    assert shop.visit(*FIRST, "--data", shop.info["data"])["orders"] == 1
    assert shop.visit()["orders"] == 1


def test_a_project_that_takes_the_place_of_another_is_asked_once(shop):
    old = shop.start("shop:app", *FIRST)
    (shop.ftweb.home.parent / "next").mkdir()
    shop.move("next/shop")
    shutil.rmtree(shop.ftweb.home / ".ftweb")
    new = shop.start("shop:app", *FIRST).splitlines()[3].split()
    data = shop.start("shop:app", *FIRST, *new)
    shutil.move(shop.ftweb.home, place := shop.ftweb.home.parents[1] / "shop")
    shop.ftweb.home = place
    refusal = shop.start("shop:app")
    assert f"--data {old}\n" in refusal
    assert f"--data {data}\n" in refusal
    assert shop.start("shop:app", "--data", data) == shop.start("shop:app") == data


@pytest.mark.parametrize("option", [("--data", "../saved"), ("--name", "branch")])
def test_a_restart_without_the_option_that_chose_the_data_is_refused(shop, option):
    data = shop.start("shop:app", *FIRST, *option)
    wanted = "--name branch" if "--name" in option else f"--data {shop.ftweb.home.parent / 'saved'}"
    assert f"  {wanted}\n" in shop.start("shop:app", *FIRST)
    assert wanted in shop.ftweb("database", "run", "--app", ".", "-c", "pass").stderr
    shutil.rmtree(data)
    for options in (option, ()):
        assert f"was in {Path(data).resolve()}," in shop.start("shop:app", *FIRST, *options)
        edit = shop.ftweb("database", "run", "--app", ".", *options, "-c", "pass")
        assert "add --start-empty" in edit.stderr
    assert shop.visit(*FIRST, "--start-empty")["orders"] == shop.visit()["orders"] == 0


def test_an_app_py_that_has_moved_goes_on_with_its_data(shop):
    write(shop.ftweb, {"app.py": GOOD_APP})
    data = shop.start(".")
    shop.move("renamed")
    assert shop.start(".") == data
    assert "This goes on with the data of" in shop.said
    shop.move("copy", shutil.copytree)
    assert "(data_unclear)" in shop.start(".")


def test_a_remembered_value_does_not_outlast_a_new_one_in_the_shell(shop):
    assert shop.visit(*FIRST, "--env", "SECRET_KEY=old")["SECRET_KEY"] == "old"
    shop.ftweb.environment["SECRET_KEY"] = "rotated"
    assert "add: --env SECRET_KEY\n" in shop.start("shop:app")
    assert shop.visit("--env", "SECRET_KEY")["SECRET_KEY"] == "rotated"


@pytest.mark.parametrize("file, given", [("keys.env", ("--env-file", "keys.env")), (".env", ())])
def test_a_remembered_value_does_not_outlast_a_new_one_in_the_env_file(shop, file, given):
    write(shop.ftweb, {file: "SECRET_KEY=placeholder\n"})
    data = Path(shop.start("shop:app", *FIRST, *given, "--env", "SECRET_KEY=old"))
    assert shop.visit()["SECRET_KEY"] == "old"
    assert "placeholder" not in (shop.ftweb.home / ".ftweb" / "web-app.json").read_text()
    assert not any(b"placeholder" in one.read_bytes() for one in data.rglob("*") if one.is_file())

    write(shop.ftweb, {file: "SECRET_KEY=rotated\n"})
    assert shop.ftweb("database", "run", "--app", ".", "-c", "pass").returncode == 0
    taking = ("--forget-options", "--database", "shop.db", "--env-file", file)
    assert f"start once with: {' '.join(taking)}\n" in shop.start("shop:app")
    assert "rotated" not in shop.said
    assert shop.start("shop:app", "--env", "SECRET_KEY=old") == shop.start("shop:app") == str(data)
    assert shop.visit(*taking)["SECRET_KEY"] == "rotated"
