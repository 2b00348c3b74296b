"""An app does not start on a fallback while its owner has set the variable."""

import re

import pytest

from tests.cli.checks.test_packages import registry
from tests.cli.conftest import GOOD_APP
from tests.cli.test_sites import LOCAL
from tests.cli.test_web_app import SITE, check, write

__all__ = ["registry"]

READS = {
    "AT_IMPORT": 'os.environ.get("AT_IMPORT", "dev")',
    "BY_HELPER": '(lambda name: os.getenv(f"BY_{name}", "dev"))("HELPER")',
    "BY_PACKAGE": 'helpers.setting("BY_PACKAGE")',
    "IN_VIEW": 'def view(): return os.getenv("IN_VIEW", "dev")',
    "ASKED": 'def other_view(): return "ASKED" in os.environ',
    "FLASK_KEY": "def configure(app): app.config.from_prefixed_env()",
    "SHOP_KEY": 'class Own(helpers.BaseSettings): env_prefix = "shop_"; key: str = "dev"',
}

NO_READS = """
helpers.connect()
dict(os.environ), list(os.environ.items())
def view(environ): return environ.get("REMOTE_USER")
if __name__ == "__main__":
    print(os.getenv("PORT"))
"""

HELPERS = """
import os
BaseSettings, setting, connect = object, lambda name: os.getenv(name), lambda: os.getenv("PROXY")
"""


def test_run_refuses_an_app_that_reads_a_variable_of_the_shell(ftweb):
    write(ftweb, {"blog.py": f'import os\nKEY = os.environ.get("SECRET_KEY", "dev")\n{SITE}'})
    process = ftweb.start("run", "blog:app", *LOCAL, SECRET_KEY="real")
    assert process.stdout.readline() == ""
    assert "  blog.py:2: SECRET_KEY\nAdd: --env SECRET_KEY\n" in process.communicate()[1]
    check(ftweb, "blog:app", "--env", "SECRET_KEY", SECRET_KEY="real")
    check(ftweb, "blog:app")


@pytest.mark.parametrize("mode", [(), ("--native",)])
def test_every_way_to_read_counts_and_a_packages_own_reads_do_not(ftweb, registry, mode):
    registry.wheel("helpers", HELPERS)
    source = "\n".join(["import os, helpers", *READS.values(), NO_READS, SITE])
    write(ftweb, {"blog.py": source, "requirements.txt": "helpers"})
    set_by_ftweb = "DJANGO_ALLOW_ASYNC_UNSAFE"
    shell = dict.fromkeys([*READS, "PROXY", "PORT", "REMOTE_USER", set_by_ftweb], "open-sesame")
    said = ftweb("check", "blog:app", *mode, **shell, **registry.settings).stderr
    listed = {line.strip() for line in said.splitlines() if line.startswith("  ")}
    assert listed == {f"blog.py:{line}: {name}" for line, name in enumerate(READS, 2)}
    assert "open-sesame" not in said


def test_a_read_counts_in_a_file_that_has_no_other(ftweb):
    files = {
        "blog.py": f"import fields, views\n{SITE}",
        "fields.py": 'BaseSettings = object\nclass Own(BaseSettings): shop_key: str = "dev"',
        "views.py": 'def view(): return config("MAIL_KEY")',
    }
    write(ftweb, files)
    said = ftweb("check", "blog:app", SHOP_KEY="value", MAIL_KEY="value").stderr
    assert "  fields.py:2: SHOP_KEY\n" in said
    assert "  views.py:1: MAIL_KEY\n" in said


OTHER_SPELLINGS = {
    "IMPORTED": 'from os import environ; view = lambda: environ.get("IMPORTED", "dev")',
    "INDEXED": 'def view(): return environ["INDEXED"]',
    "RENAMED": 'def view(): import os as system; return system.getenv("RENAMED")',
    "BY_KEYWORD": 'def view(): return os.getenv(key="BY_KEYWORD", default="dev")',
    "BY_CONSTANT": 'NAME = "BY_CONSTANT"; view = lambda: os.getenv(NAME)',
    "ASSIGNED": 'settings = dict(os.environ); settings.get("ASSIGNED")',
    "COPIED": 'os.environ.copy().get("COPIED")',
    "AS_BYTES": 'os.environb.get(b"AS_BYTES")',
    "EXPANDED": 'os.path.expandvars("${EXPANDED}/mail")',
    "SCAN_KEY": '[value for name, value in os.environ.items() if name.startswith("SCAN_")]',
    "MERGED": 'merged = {"A": "1", **os.environ}; merged.get("MERGED")',
    "JOINED": '({"A": "1"} | os.environ).get("JOINED")',
    "DATABASE_URL": "def connect(): import dj_database_url; dj_database_url.config()",
    "CACHE_URL": 'def caches(env): return env.cache(default="locmemcache://")',
    "REPLICA_URL": 'def databases(env): return env.db("REPLICA_URL"), env.email(var="UNSET")',
    "PAY_KEY": 'def view(kind): return os.getenv(f"PAY_{kind.upper()}", "dev")',
    "TAX_KEY": 'TAX = "TAX_"; view = lambda kind: os.environ.get(TAX + kind + "EY")',
    "SMS_KEY": 'SMS = "SMS"; view = lambda env: env(f"{SMS}_KEY")',
    "FAX_KEY": 'def view(kind): return os.getenv("FAX_%s" % kind)',
    "MAP_KEY": 'def view(kind): return os.getenv("MAP_{}".format(kind))',
    "MAIL__KEY": 'class Own(BaseSettings): env_nested_delimiter = "__"; mail: dict',
}


def test_a_read_counts_however_it_is_spelled(ftweb):
    lines = ["import os; BaseSettings = object", *OTHER_SPELLINGS.values(), SITE]
    lines += [
        'def config(name): return {"OTHER_KEY": "Ada"}[name]',
        'def other_view(path): return path.startswith("OTHER_"), config("OTHER_KEY")',
    ]
    write(ftweb, {"blog.py": "\n".join(lines)})
    shell = dict.fromkeys([*OTHER_SPELLINGS, "OTHER_KEY", "EMAIL_URL", "SMS_OTHER"], "value")
    said = ftweb("check", "blog:app", **shell).stderr
    listed = {line.strip() for line in said.splitlines() if line.startswith("  ")}
    assert listed == {f"blog.py:{line}: {name}" for line, name in enumerate(OTHER_SPELLINGS, 2)}


INHERITED_SETTINGS = """
from pydantic import AliasChoices, BaseModel, Field
from pydantic_settings import BaseSettings, SettingsConfigDict
class Base(BaseSettings):
    model_config = SettingsConfigDict(env_prefix="APP_", env_nested_delimiter="__")
class Mail(BaseModel): mail_key: str = "dev"
class Settings(Mail, Base):
    secret_key: str = "dev"
    backup: Mail = Mail()
    token: str = Field("dev", validation_alias=AliasChoices("NEW_TOKEN", "TOKEN"))
"""


def test_settings_count_with_the_prefix_and_the_fields_that_they_inherit(ftweb):
    write(ftweb, {"blog.py": INHERITED_SETTINGS + SITE, "requirements.txt": "pydantic-settings"})
    names = {"APP_SECRET_KEY", "APP_MAIL_KEY", "APP_BACKUP__MAIL_KEY", "TOKEN", "new_token"}
    shell = dict.fromkeys([*names, "SECRET_KEY"], "value")
    said = ftweb("check", "blog:app", "--native", **shell).stderr
    assert set(re.findall(r"--env (\w+)", said)) == names, said


def test_a_read_counts_in_a_module_that_only_a_view_imports(ftweb):
    files = {
        "blog.py": f"def view():\n    from mail import sending\n{SITE}",
        "mail/sending.py": "from . import keys",
        "mail/keys.py": 'import os\nKEY = os.getenv("MAIL_KEY", "dev")',
        "deploy.py": 'import os\nTOKEN = os.getenv("TOKEN")',
    }
    write(ftweb, files)
    said = ftweb("check", "blog:app", MAIL_KEY="value", TOKEN="value").stderr
    assert "  mail/keys.py:2: MAIL_KEY\nAdd: --env MAIL_KEY\n" in said


def test_a_read_counts_in_a_module_that_only_a_string_names(ftweb):
    named = {"auth/backends.py": "LDAP", "tasks/mail.py": "MAIL", "jobs.py": "JOB", "pay.py": "PAY"}
    named |= {"shop/card.py": "CARD"}
    blog = """
BACKENDS = ["auth.backends.Backend", "tasks.mail", "jobs:Backend"]
def view(): return importlib.import_module("pay"), open("deploy.sh"), "deploy"
def other_view(kind): return importlib.import_module(f"shop.{kind}")
"""
    files = {
        file: f'import os\nclass Backend: key = os.getenv("{name}", "dev")'
        for file, name in (named | {"deploy.py": "TOKEN"}).items()
    }
    write(ftweb, files | {"blog.py": blog + SITE})
    said = ftweb("check", "blog:app", **dict.fromkeys([*named.values(), "TOKEN"], "value")).stderr
    listed = {line.strip() for line in said.splitlines() if line.startswith("  ")}
    assert listed == {f"{file}:2: {name}" for file, name in named.items()}


PASSED_NAMES = {
    "BY_IMPORT": 'def view(): return util.fetch("BY_IMPORT", "dev")',
    "PORT": 'def view(): return util.fetch(name="PORT")',
    "WORKERS": 'def view(): return [util.fetch(name) for name in ("WORKERS", "UNSET")]',
    "BY_ATTRIBUTE": 'class Client: TOKEN_NAME = "BY_ATTRIBUTE"',
}


@pytest.mark.parametrize("read", ["os.getenv(name)", "app.config.from_mapping(os.environ)", "1"])
def test_a_spelled_name_counts_if_a_helper_reads_whatever_it_is_given(ftweb, read):
    lines = ["import util", *PASSED_NAMES.values(), 'ROLES = ["EDITOR"]', SITE]
    util = f'import os\ndef fetch(name): return {read}\nkey = lambda kind: f"{{kind}}_KEY"'
    write(ftweb, {"blog.py": "\n".join(lines), "util.py": util})
    shell = dict.fromkeys([*PASSED_NAMES, "EDITOR", "OTHER_KEY"], "value")
    said = ftweb("check", "blog:app", **shell).stderr
    assert set(re.findall(r"--env (\w+)", said)) == (set() if read == "1" else set(PASSED_NAMES))


@pytest.mark.parametrize(
    "read",
    [
        'def setting(name): return os.environ.get(name)\nview = lambda: setting("SECRET_KEY")',
        "def configure(app): app.config.update(os.environ)",
    ],
)
def test_the_secret_key_counts_through_an_own_helper_or_flasks_configuration(ftweb, read):
    write(ftweb, {"blog.py": f"import os\n{read}\n{SITE}"})
    assert "Add: --env SECRET_KEY\n" in ftweb("check", "blog:app", SECRET_KEY="real").stderr


def test_a_computed_beginning_does_not_ask_for_other_programs_keys(ftweb):
    write(ftweb, {"blog.py": f'import os\nkey = lambda of: os.getenv(f"{{of}}_KEY")\n{SITE}'})
    check(ftweb, "blog:app", OTHER_KEY="value")


def test_the_shell_does_not_lose_to_an_env_file_unasked(ftweb):
    write(ftweb, {"blog.py": f'import os\nKEY = os.getenv("KEY")\n{SITE}', ".env": "KEY=dev"})
    given = ("blog:app", "--env-file", ".env")
    assert "Add: --env KEY\n" in ftweb("check", *given, KEY="real").stderr
    check(ftweb, *given, KEY="dev")
    check(ftweb, *given, "--env", "KEY", KEY="real")


@pytest.mark.parametrize(
    "load, second",
    [('load_dotenv(".env.local")', "A=2"), ('load_dotenv(f".env.{stage}")', "B=2")],
)
def test_neither_of_two_env_files_is_dropped(ftweb, load, second):
    source = f"import os\nload = lambda stage: (load_dotenv(), {load})\n{SITE}"
    files = {".env": "A=1", ".env.local": second, ".env.example": "C=3", "both.env": "A=2\nB=2"}
    write(ftweb, {"blog.py": source, **files})
    one, other = ("--env-file", ".env"), ("--env-file", ".env.local")
    for options in ((), one, other, one + other):
        said = ftweb("check", "blog:app", *options).stderr
        assert "into one" in said
        assert "example" not in said
    check(ftweb, "blog:app", "--env-file", "both.env")


def test_an_app_that_takes_values_from_the_env_file_itself_is_refused(ftweb):
    write(ftweb, {"blog.py": f"load = lambda: dotenv_values()\n{SITE}", ".env": "KEY=real"})
    said = ftweb("check", "blog:app", "--env-file", ".env").stderr
    assert "blog.py:1: dotenv_values() would find nothing" in said
    merging = f"import os\nload = lambda: {{**dotenv_values(), **os.environ}}\n{SITE}"
    write(ftweb, {"blog.py": merging})
    check(ftweb, "blog:app", "--env-file", ".env")


def test_an_import_that_fails_without_the_variable_names_it(ftweb):
    write(ftweb, {"blog.py": f'import os\nKEY = os.environ["SECRET_KEY"]\n{SITE}'})
    assert "Add: --env SECRET_KEY\n" in ftweb("check", "blog:app", SECRET_KEY="real").stderr


@pytest.mark.parametrize("read", ['os.getenv("SECRET_KEY", "dev")', "lambda: load_dotenv()"])
def test_an_env_file_that_the_app_would_miss_is_asked_for(ftweb, read):
    files = {"shop/blog.py": f"import os\nKEY = {read}\n{SITE}", "shop/.env": "SECRET_KEY=real"}
    write(ftweb, {**files, "none.env": ""})
    assert "Add: --env-file shop/.env\n" in ftweb("check", "shop.blog:app").stderr
    for option in (("--env-file", "shop/.env"), ("--env-file", "none.env")):
        check(ftweb, "shop.blog:app", *option)


def test_only_a_native_host_runs_an_app_py_that_reads_the_laptops_variables(ftweb):
    write(ftweb, {"app.py": f'import os\nos.getenv("KEY"), os.getenv("FTWEB_KEY")\n{GOOD_APP}'})
    assert "app.py:2: KEY\n" in ftweb("check", ".", "--native", KEY="real").stderr
    assert "app.py:2: FTWEB_KEY\n" in ftweb("check", ".", FTWEB_KEY="real").stderr
    assert not check(ftweb, ".", "--native", FTWEB_KEY="real")["runs_in_tabs"]


@pytest.mark.parametrize(
    "load, file",
    [
        ("", "../.env"),
        ("lambda: load_dotenv()", "../../.env"),
        ('lambda: load_dotenv(BASE_DIR.parent / ".env")', "../.env"),
        ('lambda: load_dotenv(BASE_DIR.parent / "conf" / ".env")', "../conf/.env"),
        ('lambda: env.read_env(BASE_DIR / ".envs" / ".django")', ".envs/.django"),
        ('lambda: load_dotenv("prod.env", encoding="utf-8")', "prod.env"),
        ('PATH = ".env.production"', ".env.production"),
    ],
)
def test_an_env_file_above_the_project_or_of_another_name_is_asked_for(ftweb, load, file):
    ftweb.home /= "repository/site"
    source = f'import os\nKEY = os.getenv("SECRET_KEY", "dev")\n{load}\n{SITE}'
    write(ftweb, {"blog.py": source, file: "SECRET_KEY=real"})
    assert f"blog.py:2: SECRET_KEY\nAdd: --env-file {file}\n" in ftweb("check", "blog:app").stderr
    check(ftweb, "blog:app", "--env-file", file)


def test_an_env_file_outside_the_repository_counts_only_if_the_app_searches(ftweb):
    ftweb.home /= "work/repository/site"
    source = f'import os\nKEY = os.getenv("SECRET_KEY", "dev")\n{SITE}'
    write(ftweb, {"blog.py": source, "../../.env": "SECRET_KEY=other", "../.git": ""})
    check(ftweb, "blog:app")
    (ftweb.home / "../.git").rename(ftweb.home / "../../.git")
    assert "Add: --env-file ../../.env\n" in ftweb("check", "blog:app").stderr
