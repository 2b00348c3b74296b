"""The commands, their options and their help. ``docs/reference/cli.md`` is generated from them."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

import ftweb
from ftweb.cli import errors
from ftweb.cli.errors import is_debugging
from ftweb.cli.terminal import quote_path
from ftweb.cli.web_app import choose_app, web_app_options
from ftweb.limits import GROUP_BRIDGES, SESSIONS

if TYPE_CHECKING:
    from ftweb.cli.data.backup import DataOptions

PORT = 8765

_SETTINGS = {"help_option_names": ["-h", "--help"], "max_content_width": 88}

_FIRST_STEPS = """\
Try a classroom vote:  ftweb run voting
Write an app:          ftweb new my_app
See all commands:      ftweb --help"""

_NEXT_STEPS = """\
{app} holds an app that works. Its README.md says what is where.

Change it:    ftweb dev {app}    reloads when you save
Test it:      pytest {app}       after: pip install "ftweb[testing]"; playwright install chromium
Use it:       ftweb run {app}    in class, with phones"""

_BUILD_FIRST = """\

Its pages are built first, with Node.js: "npm install" and "npm run build" in {app}/web"""

_host = click.option(
    "--host",
    metavar="A",
    default="0.0.0.0",
    help="Address to listen on; default: all of this machine's.",
)
_port = click.option(
    "--port",
    metavar="PORT",
    type=click.IntRange(0, 65535),
    default=PORT,
    show_default=True,
    help="Port to listen on; 0 lets the system choose.",
)
_native = click.option(
    "--native",
    is_flag=True,
    help="Run the app in this machine's own Python, so that it needs no tab and can use any "
    "package.",
)
_native_as_before = click.option(
    "--native/--no-native",
    default=None,
    help="Run the app in this machine's own Python, so that it needs no tab and can use any "
    "package; default: as last time, and for a built-in app in a tab.",
)
_forget = click.option(
    "--forget-options",
    is_flag=True,
    help="For MODULE:APP: take only the app's options of this command, not those of the last start "
    "too.",
)
_start_empty = click.option(
    "--start-empty",
    is_flag=True,
    help="Start on the project's first content, although it has had data that is gone.",
)
_allow_stale = click.option(
    "--allow-stale",
    is_flag=True,
    help="On a stopped machine of a site: save its data, although the others may have later rows.",
)
_hosting = click.option(
    "--hosting",
    type=click.Choice(["trusted", "anyone"]),
    help="With trusted, only your own devices run the app and hold its data, and phones that you "
    "let in; default: as last time.",
)
_token = click.option(
    "--token", metavar="T", help="The presenter token, unless ADDRESS has it after #presenter=."
)
_FILE = click.Path(path_type=Path)
_NETWORK = (
    click.option(
        "--host",
        metavar="A",
        default="",
        help="Address to listen on; default: all of this machine's, or for a site as last time.",
    ),
    _port,
    click.option("--no-mdns", is_flag=True, help="Do not publish or look for the server by name."),
    click.option(
        "--nats",
        metavar="URL[,URL]",
        envvar="FTWEB_NATS",
        default="",
        help="Link with bridges in other subnets over these NATS servers: nats://HOST[:PORT], "
        "tls://HOST[:PORT], or embedded[:PORT] to run one here; default: $FTWEB_NATS.",
    ),
    click.option(
        "--public-url",
        metavar="URL",
        help="Where people reach this bridge through a proxy or tunnel, such as "
        "https://vote.example.org. The QR code shows it, and the LAN address works beside it.",
    ),
    click.option(
        "--trusted-proxy",
        metavar="A[,A]",
        multiple=True,
        help="Addresses or networks of that proxy, whose X-Forwarded-For counts; default: "
        "loopback.",
    ),
    click.option(
        "--certfile",
        metavar="FILE",
        type=_FILE,
        help="Serve HTTPS with this PEM certificate, on the same port as HTTP.",
    ),
    click.option(
        "--keyfile", metavar="FILE", type=_FILE, help="Its key, if that is a separate file."
    ),
    click.option(
        "--forget-network",
        is_flag=True,
        help="Drop the address, proxy and certificate of a site's last start.",
    ),
)


def _network[F: Callable[..., None]](command: F) -> F:
    """Add the options of :class:`ftweb.cli.network.NetworkOptions`."""
    for option in reversed(_NETWORK):
        command = option(command)
    return command


@click.group(invoke_without_command=True, context_settings=_SETTINGS)
@click.version_option(ftweb.__version__, prog_name="ftweb", message="%(prog)s %(version)s")
@click.pass_context
def cli(context: click.Context) -> None:
    """Run a web app whose server lives in the audience's own browser tabs.

    \b
    Examples:
      ftweb run voting              serve a built-in app on this network, open its page
      ftweb run blog:app            serve a Flask, Django or FastAPI app as it is
      ftweb new my_app              create an app of your own
      ftweb dev my_app              develop it, with a reload on every save
      ftweb bridge ADDRESS          add this laptop to a running server
      ftweb continue ADDRESS        go on without a machine that is lost
      ftweb rescue voting LINK      take a class over from its phones
      ftweb browse                  list the servers on this network
      ftweb doctor                  see why phones do not get through
      ftweb backup term.zip         save state, keys and shared files in one file
      ftweb check my_app            see whether tabs can run it
      ftweb types my_app            declare its requests in TypeScript
      ftweb audit ./saved           see whether a host has lied
      ftweb simulate                see that no fault loses a vote

    FTWEB_DEBUG=1 shows tracebacks and debug logs.
    """
    if context.invoked_subcommand is None:
        click.echo(_FIRST_STEPS)


@cli.command()
@click.argument("app_dir", metavar="APP_DIR", type=click.Path(path_type=Path))
@click.option("--name", metavar="NAME", help="Name of this server; default: the app's own.")
@click.option(
    "--data",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="Where tokens and saved votes are kept; default: a directory of this app and name "
    "among the user's data.",
)
@click.option("--no-browser", is_flag=True, help="Do not open the presenter's page.")
@_native_as_before
@_hosting
@_network
@click.option(
    "--audit",
    is_flag=True,
    help="Keep every request for `ftweb audit`, even what the app deletes later.",
)
@click.option(
    "--new-join-code",
    is_flag=True,
    help="Replace the join code and the link in the QR code. The old ones stop working.",
)
@click.option(
    "--new-presenter-token",
    is_flag=True,
    help="Replace the presenter's link and the join code, if the link or a backup has leaked. The "
    "data stays.",
)
@_start_empty
@click.option(
    "--json",
    "as_json",
    is_flag=True,
    help="Say where the server is as one line of JSON on stdout; logs go to stderr.",
)
@web_app_options
@_forget
def run(
    app_dir: Path,
    name: str | None,
    data: Path | None,
    no_browser: bool,
    native: bool | None,
    hosting: str | None,
    audit: bool,
    new_join_code: bool,
    new_presenter_token: bool,
    start_empty: bool,
    as_json: bool,
    **network: Any,
) -> None:
    """Serve the app in APP_DIR on this network until Ctrl-C.

    APP_DIR holds app.py (the server, with ftweb.init_server) and pages/ (index.html, and
    presenter.html if the presenter has a page of their own). Prints the address and a QR code for
    phones, and opens the presenter's page in this machine's browser, whose tab then runs the
    server. Instead of a directory it may be a built-in app: voting, poll, quiz, queue, chat,
    files, auction, sketch, asgi, hands-up, fastapi or flask.

    An existing web app needs no file for ftweb. Give MODULE:APP or "MODULE:FACTORY()" as for
    gunicorn, or a Django project's directory. It keeps the options of its last start.

    \b
    Examples:
      ftweb run voting                       a built-in app
      ftweb run voting --name "Physics 101" --port 8000
      ftweb run "blog:create_app()" --database blog.db --folder uploads
      ftweb run .                            a Django project
      ftweb run . --native                   with no tab
      ftweb run voting --hosting trusted     no student's phone hosts
      ftweb run my_app --data ./saved        keep tokens and state in ./saved
      ftweb run voting --nats embedded       for rooms in several subnets
      ftweb run voting --public-url https://vote.example.org
      BROWSER=none ftweb run my_app          like --no-browser
      ftweb run my_app --json                for scripts: name, guid, port, urls,
                                             join_url, presenter_url, join_token,
                                             join_code, presenter_token, locked,
                                             data, bridge_command
    """
    from ftweb.cli.network import NetworkOptions
    from ftweb.cli.serve.run import RunOptions, run_app

    run_app(
        RunOptions(
            app_dir=choose_app(app_dir, network, use="run", name=name, data=data),
            name=name,
            network=NetworkOptions(**network),
            data=data,
            open_browser=not no_browser,
            native=native,
            hosting=hosting,
            audit=audit,
            new_join_code=new_join_code,
            new_presenter_token=new_presenter_token,
            start_empty=start_empty,
            as_json=as_json,
        )
    )


@cli.command()
@click.argument("directory", metavar="DIR", type=click.Path(path_type=Path))
@click.option(
    "--template",
    metavar="NAME",
    default="hands-up",
    show_default=True,
    help="A built-in app, such as poll or queue; or typescript: hands-up with pages in "
    "TypeScript, Preact and Vite.",
)
def new(directory: Path, template: str) -> None:
    """Create a starter app in DIR.

    The default app is small: people raise a hand, and the presenter calls the next one. It has a
    page for phones and one for the presenter, both in HTML alone, tests, and a README.
    Everything in it is yours to change.

    \b
    Examples:
      ftweb new my_app
      ftweb new my_poll --template poll      a vote with live bars
      ftweb new my_site --template flask     accounts, SQLite and uploads
    """
    from ftweb.cli.new import create_app

    create_app(directory, template)
    steps = _NEXT_STEPS + (_BUILD_FIRST if template == "typescript" else "")
    if (directory / "requirements.txt").exists():
        steps += "\nFetch its packages before you test it: pip install uv; ftweb check {app}"
    click.echo(steps.format(app=quote_path(directory)))


@cli.command()
@click.argument("app_dir", metavar="APP_DIR", type=click.Path(path_type=Path))
@_port
@click.option(
    "--data",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="Where the state is kept; default: a directory of this app among the user's data.",
)
@click.option("--no-browser", is_flag=True, help="Do not open the playground.")
@click.option("--json", "as_json", is_flag=True, help="For scripts: one line says where it is.")
@web_app_options
def dev(
    app_dir: Path, port: int, data: Path | None, no_browser: bool, as_json: bool, **web: Any
) -> None:
    """Develop an app: it reloads when you save, and keeps its state.

    Opens the playground: the presenter's page and phones side by side, what they send, and the
    state. There you can kill the host, cut off a phone, or go back to an earlier state. Nobody else
    on the network can reach any of it.

    \b
    Examples:
      ftweb dev my_app
      ftweb dev blog:app --database blog.db
    """
    from ftweb.cli.serve.dev import DevOptions, develop

    develop(
        DevOptions(
            app_dir=choose_app(app_dir, web, use="dev"),
            port=port,
            data=data,
            open_browser=not (no_browser or as_json),
            as_json=as_json,
        )
    )


@cli.command()
@click.argument("app_dir", metavar="APP_DIR", type=click.Path(path_type=Path))
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")
@click.option(
    "--files",
    "with_files",
    is_flag=True,
    help="List every file that phones get, and what stays on the laptop and why.",
)
@click.option(
    "--native/--no-native",
    default=None,
    help="Check it for `ftweb run --native`, or for tabs; default: as it was last run.",
)
@web_app_options
@_forget
def check(app_dir: Path, as_json: bool, with_files: bool, native: bool | None, **web: Any) -> None:
    """Describe an app, or what is wrong with it, without running it.

    app.py is imported in a separate process, with only the modules that tabs have. Missing packages
    from requirements.txt are fetched first. `ftweb run` starts with the same check. The exit status
    is 0 if the app can run.

    \b
    Examples:
      ftweb check my_app
      ftweb check blog:app --database blog.db
      ftweb check my_app --files       with --json: sent, stays
      ftweb check my_app --json        name, messages, http, on_quorum_loss, hosting,
                                       packages, hidden, pages, presenter_page, files,
                                       bytes, simulation, runs_in_tabs, notes
    """
    from ftweb.cli.checks.report import report_app

    report_app(choose_app(app_dir, web), as_json=as_json, with_files=with_files, native=native)


@cli.command()
@click.argument("app_dir", metavar="APP_DIR", type=click.Path(path_type=Path))
@click.option("--output", "-o", metavar="FILE", type=_FILE, help="Write this file, not stdout.")
def types(app_dir: Path, output: Path | None) -> None:
    """Write the TypeScript interface of an app's requests.

    It is called Requests, and says what each function under @server.on takes and returns, by its
    annotations. Pages pass it to connect<State, Requests>(). app.py is imported as by `ftweb
    check`.

    \b
    Examples:
      ftweb types my_app --output my_app/web/src/requests.ts
    """
    from ftweb.cli.builtin import find_app
    from ftweb.cli.checks.check import check_app

    text = check_app(find_app(app_dir), typescript=True).typescript.encode()
    if output is None:
        click.echo(text, nl=False)
        return
    try:
        output.parent.mkdir(parents=True, exist_ok=True)
        output.write_bytes(text)
    except OSError as error:
        raise click.ClickException(f"{output} cannot be written: {error.strerror}.") from error


@cli.command()
@click.argument("app_dir", metavar="APP", type=click.Path(path_type=Path))
@click.argument("link", metavar="PRESENTER_LINK")
@click.option(
    "--data",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="A directory that is empty, or has data of this class; default: as for `ftweb run`.",
)
@click.option(
    "--own-laptop/--borrowed-laptop",
    default=None,
    help="Whether data that another installation has here is yours to set aside; default: ask.",
)
@_hosting
@_host
@click.option(
    "--port",
    metavar="PORT",
    type=click.IntRange(0, 65535),
    help="Port to listen on; default: that of the link, where phones look.",
)
@click.option("--no-mdns", is_flag=True, help="Do not publish the server by name.")
@click.option("--no-browser", is_flag=True, help="Do not open the presenter's page.")
@click.option("--json", "as_json", is_flag=True, help="As for `ftweb run`, once the class is here.")
@web_app_options
@_forget
def rescue(
    app_dir: Path,
    link: str,
    data: Path | None,
    own_laptop: bool | None,
    hosting: str | None,
    port: int | None,
    no_browser: bool,
    as_json: bool,
    **network: Any,
) -> None:
    """Take a running class over from its phones, when its laptop is lost.

    APP is the same app, in the same version. The class keeps its join code, its answers and what is
    sealed, if one phone that stands by is awake. Your own work on this laptop is set aside, and
    offered on the presenter's page. From then on this is `ftweb run`.

    \b
    Examples:
      ftweb rescue voting "http://192.0.2.7:8765/#presenter=TOKEN"
    """
    from ftweb.cli.network import NetworkOptions
    from ftweb.cli.serve.rescue import read_link, rescue_class
    from ftweb.cli.serve.run import RunOptions

    token, links_port = read_link(link)
    options = RunOptions(
        app_dir=choose_app(app_dir, network, data=data),
        name=None,
        network=NetworkOptions(port=(links_port or PORT) if port is None else port, **network),
        data=data,
        open_browser=not no_browser,
        hosting=hosting,
        audit=False,
        as_json=as_json,
    )
    rescue_class(options, token, is_own_laptop=own_laptop)


@cli.command()
@click.argument("address", metavar="[ADDRESS]", required=False)
@_token
@_native
@click.option(
    "--data",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="Where the app, tokens and saved votes are kept; default: a directory of this server "
    "among the user's data.",
)
@_network
@click.option(
    "--json",
    "as_json",
    is_flag=True,
    help="Say where the bridge is as one line of JSON on stdout; logs go to stderr.",
)
def bridge(
    address: str | None,
    token: str | None,
    native: bool,
    data: Path | None,
    as_json: bool,
    **network: Any,
) -> None:
    """Join a running server with this laptop, which then has a copy of its data.

    On the first laptop `ftweb run` prints the whole command. ADDRESS is where its bridge is, with
    the presenter token, which is never sent: both sides prove that they know it. The app comes from
    there; no files are needed here. This bridge then serves the same pages, carries messages
    between its phones and the others', and keeps a copy of all that is saved. When the first laptop
    closes, phones switch to this one and newcomers join here.

    Without ADDRESS, it uses the data of an earlier run given with --data. Otherwise it looks for
    the server on this network and asks for the token.

    \b
    Examples:
      ftweb bridge 'http://192.0.2.7:8765/#presenter=TOKEN'
      ftweb bridge 192.0.2.7:8765 --token TOKEN
      ftweb bridge                          find it by name, ask for the token
      ftweb bridge --data ./saved           restart, even if no other laptop is left
      ftweb bridge ADDRESS --native         also run the app's code here
      ftweb bridge --nats URL ADDRESS       from another subnet, over NATS
      ftweb bridge ADDRESS --json           for scripts: as ftweb run
    """
    from ftweb.cli.network import NetworkOptions
    from ftweb.cli.serve.bridge import BridgeOptions, run_bridge

    run_bridge(
        BridgeOptions(
            address=address,
            token=token,
            network=NetworkOptions(**network),
            data=data,
            as_json=as_json,
            native=native,
        )
    )


@cli.command("continue")
@click.argument("address", metavar="ADDRESS")
@_token
def continue_(address: str, token: str | None) -> None:
    """Let a bridge go on without the machines that it cannot reach.

    A machine that is left alone waits, since it cannot tell lost partners from a broken cable. Use
    this once you know that the others are off. It first says what may be lost. ADDRESS is the
    Presenter address of the one that is left. Its terminal prints the whole command.

    \b
    Examples:
      ftweb continue 'http://localhost:8765/#presenter=TOKEN'
    """
    from ftweb.cli.serve.carry_on import continue_alone

    continue_alone(address, token)


@cli.command()
@_host
@_port
@click.option(
    "--data",
    metavar="DIR",
    type=_FILE,
    help="The data directory to check; default: ftweb's among the user's data.",
)
@click.option("--phones", is_flag=True, help="Rehearse with real phones instead.")
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")
def doctor(host: str, port: int, data: Path | None, phones: bool, as_json: bool) -> None:
    """Check this laptop's addresses, port, firewall, mDNS, data directory and clock.

    Each gets one line, with a remedy where there is one. It changes nothing and contacts no other
    machine, and may run beside a class. The exit status is 1 if it finds a problem.

    --phones shows a QR code, tries each phone, and says what a class would survive. It saves a
    report in this directory. The exit status is 0 only if everything was tried and worked.

    \b
    Examples:
      ftweb doctor
      ftweb doctor --phones
      ftweb doctor --port 8000
      ftweb doctor --json           ok, and for addresses, port, firewall, mdns, data
                                    and clock: status, text, command
      ftweb doctor --phones --json  a line as from ftweb run, then one with the verdict
    """
    context = click.get_current_context()
    if phones:
        if data is not None:
            raise click.UsageError("A rehearsal uses no saved data. Leave out --data.", context)
        from ftweb.cli.rehearsal.command import run_rehearsal

        context.exit(run_rehearsal(host=host, port=port, as_json=as_json))
    from ftweb.cli.diagnose.doctor import examine

    context.exit(examine(host=host, port=port, data=data, as_json=as_json))


@cli.command()
@click.option(
    "--timeout",
    metavar="S",
    type=click.FloatRange(0, min_open=True),
    default=3.0,
    show_default=True,
    help="Seconds to listen.",
)
@click.option(
    "--json",
    "as_json",
    is_flag=True,
    help="Print one JSON object per server, each on a line, once the time is over.",
)
def browse(timeout: float, as_json: bool) -> None:
    """List the servers on this network, found by mDNS.

    Each server is shown with its latest host, by (epoch, term). Servers that shut down meanwhile
    are left out. Finding none is not an error.

    \b
    Examples:
      ftweb browse
      ftweb browse --timeout 10
      ftweb browse --json           name, type, host, addresses, port, url, path,
                                    guid, epoch, term, node
    """
    from ftweb.cli.diagnose.browse import browse_network

    browse_network(timeout=timeout, as_json=as_json)


@cli.command()
@click.option(
    "--schedules",
    metavar="N",
    type=click.IntRange(1),
    default=200,
    show_default=True,
    help="How many schedules to run.",
)
@click.option("--seed", metavar="S", type=int, default=1, show_default=True, help="The first seed.")
@click.option(
    "--jobs",
    metavar="J",
    type=click.IntRange(1),
    help="Processes; default: one for each core.",
)
@click.option(
    "--app",
    "app_dir",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="Simulate this app, with the requests and invariants in its simulation.py; "
    "default: a vote and a few registers.",
)
@click.option(
    "--sleeping",
    is_flag=True,
    help="Only lessons in which phones lock, wake for a question and leave in groups.",
)
@click.option(
    "--timed",
    is_flag=True,
    help="The default app also has jobs, a timer and presence.",
)
@click.option("--sql", is_flag=True, help="The app keeps its votes in a SQLite database.")
@click.option(
    "--failover",
    is_flag=True,
    help="Only lessons in which the laptop goes and returns, among busy tabs and slow channels.",
)
@click.option(
    "--native",
    is_flag=True,
    help="Every bridge runs a native host, which crashes, hangs and hands over.",
)
@click.option(
    "--whole-class",
    is_flag=True,
    help="Only lessons in which up to 30 slow phones vote just as the laptop is lost.",
)
@click.option(
    "--terms",
    is_flag=True,
    help="Each schedule is a school term, in which laptops stay away and return.",
)
@click.option(
    "--replay",
    metavar="SEED",
    help="Run this one schedule and print its transcript. Also accepts a schedule file.",
)
@click.option(
    "--campus",
    metavar="BRIDGES CLIENTS",
    type=(click.IntRange(3, GROUP_BRIDGES), click.IntRange(1, SESSIONS // 2)),
    help="Run one large schedule instead: every client votes, and the host is killed meanwhile.",
)
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")
def simulate(
    schedules: int,
    seed: int,
    jobs: int | None,
    app_dir: Path | None,
    sleeping: bool,
    timed: bool,
    sql: bool,
    failover: bool,
    whole_class: bool,
    native: bool,
    terms: bool,
    replay: str | None,
    campus: tuple[int, int] | None,
    as_json: bool,
) -> None:
    """Run many fault schedules on virtual time, each from a seed.

    A whole class runs in one process: bridge, tabs and network, with the real replicas, handlers
    and client sessions. Tabs crash, freeze and leave, links fail, the bridge is killed; afterwards
    each acknowledged vote must be there exactly once. The exit status is 1 if anything that
    ftweb promises, or your app's own invariant, does not hold.

    \b
    Examples:
      ftweb simulate                                200 schedules
      ftweb simulate --schedules 100000 --seed 7
      ftweb simulate --replay 42                    what happens in schedule 42
      ftweb simulate --app my_app                   your own handlers and invariants
      ftweb simulate --campus 100 10000             100 bridges, 10,000 clients
      ftweb simulate --json                         for scripts
    """
    from ftweb.cli.builtin import find_app
    from ftweb.cli.simulate import SimulateOptions, simulate_campus
    from ftweb.cli.simulate import simulate as run_simulation
    from ftweb.simulation.checks.authors_app import SQL_APP

    alone = ["--whole-class"] * whole_class + ["--native"] * native
    if alone and any((alone[1:], app_dir, campus, sleeping, timed, sql, failover, terms)):
        raise click.UsageError(f"{alone[0]} cannot be combined with another kind of run.")
    if sql and (app_dir or campus or timed or failover or terms):
        raise click.UsageError("Of the other kinds of run, --sql goes only with --sleeping.")
    app_dir = SQL_APP if sql else app_dir
    if terms and (app_dir or campus or sleeping or timed):
        text = "--terms cannot be combined with --app, --campus, --sleeping or --timed."
        raise click.UsageError(text)
    if failover and (app_dir or campus or sleeping or terms):
        text = "--failover cannot be combined with --app, --campus, --sleeping or --terms."
        raise click.UsageError(text)
    if campus is not None:
        if app_dir is not None or replay is not None:
            raise click.UsageError("--campus cannot be combined with --app or --replay.")
        raise click.exceptions.Exit(simulate_campus(*campus, seed=seed, as_json=as_json))
    status = run_simulation(
        SimulateOptions(
            schedules=schedules,
            seed=seed,
            jobs=jobs,
            app_dir=None if app_dir is None else find_app(app_dir),
            replay=replay,
            sleeping=sleeping,
            timed=timed,
            terms=terms,
            failover=failover,
            whole_class=whole_class,
            native=native,
            as_json=as_json,
        )
    )
    click.get_current_context().exit(status)


@cli.command()
@click.argument("data", metavar="DATA", type=click.Path(path_type=Path, file_okay=False))
@click.option(
    "--app",
    "app_dir",
    metavar="DIR",
    type=click.Path(path_type=Path, file_okay=False),
    help="The app to check against; default: the one that last ran there with --audit.",
)
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")
def audit(data: Path, app_dir: Path | None, as_json: bool) -> None:
    """Run the log in the data directory DATA again, and name each false entry.

    It checks who signed each request, and whether the app's code gives the logged result. Only
    `ftweb run --audit` keeps the whole log. The exit status is 0 if all of it is confirmed, 1 if an
    entry is wrong, and 3 if none is wrong but something could not be checked.

    \b
    Examples:
      ftweb audit ./saved                 after: ftweb run voting --audit --data ./saved
      ftweb audit ./copy --app voting
      ftweb audit ./saved --json          confirmed, wrong, not_covered, other_version
    """
    from ftweb.cli.builtin import find_app
    from ftweb.cli.data.audit import run_audit

    status = run_audit(data, None if app_dir is None else find_app(app_dir), as_json=as_json)
    click.get_current_context().exit(status)


def _which_server[F: Callable[..., None]](command: F) -> F:
    folder = click.Path(path_type=Path, file_okay=False)
    app = click.option("--app", metavar="APP_DIR", type=folder, help="As given to `ftweb run`.")
    name = click.option("--name", metavar="NAME", help="As given to `ftweb run`.")
    data = click.option("--data", metavar="DIR", type=folder, help="The data directory itself.")
    return app(name(data(web_app_options(command))))


def _choose_data(which: dict[str, Any]) -> DataOptions:
    """Read the options of :func:`_which_server`."""
    from ftweb.cli.data.backup import DataOptions

    app = choose_app(which["app"], which, use="data", name=which["name"], data=which["data"])
    start_empty = which.get("start_empty", False)
    return DataOptions(data=which["data"], app=app, name=which["name"], start_empty=start_empty)


@cli.command()
@click.argument("file", metavar="FILE", type=click.Path(path_type=Path, dir_okay=False))
@_which_server
@click.option("--force", is_flag=True, help="Replace FILE if it exists.")
@_allow_stale
def backup(file: Path, force: bool, allow_stale: bool, **which: Any) -> None:
    """Save a server's state, keys and shared files in FILE.

    The server may be running: the file has everything that was acknowledged before. Without options
    it takes the server that is running, or else the only one that has data on this laptop. The file
    is a zip archive, and whoever has it can act as the presenter.

    \b
    Examples:
      ftweb backup term.zip
      ftweb backup physics.zip --app voting --name "Physics 101"
      ftweb backup term.zip --data ./saved
    """
    from ftweb.cli.data.backup import back_up

    back_up(file, _choose_data(which), force=force, allow_stale=allow_stale)


@cli.command()
@click.argument("file", metavar="FILE", type=click.Path(path_type=Path, dir_okay=False))
@_which_server
@click.option("--force", is_flag=True, help="Set aside the data that is there, without asking.")
def restore(file: Path, force: bool, **which: Any) -> None:
    """Restore a backup or a dated copy, on this or another laptop.

    Without options the data goes where `ftweb run` looks for it. Data that is already there is
    replaced only if you agree, and is then kept in a folder beside the new data. The command first
    says what that data has and the backup lacks, also with --force.

    \b
    Examples:
      ftweb restore term.zip
      ftweb restore term.zip --app my_app      the app is in another place here
      ftweb restore term.zip --data ./saved
    """
    from ftweb.cli.data.backup import restore_backup

    restore_backup(file, _choose_data(which), force=force)


@cli.group()
def database() -> None:
    """Export, import or change an app's SQLite database.

    Without options these take the server that is running, or else the only one that has data on
    this laptop. Before an app's first start, give --app.

    \b
    Examples:
      ftweb database export today.db
    """


@database.command("export")
@click.argument("file", metavar="FILE", type=click.Path(path_type=Path, dir_okay=False))
@_which_server
@click.option("--of", metavar="PATH", help="One of several databases, or a folder for a zip file.")
@click.option("--force", is_flag=True, help="Replace FILE if it exists.")
@_allow_stale
def database_export(
    file: Path, of: str | None, force: bool, allow_stale: bool, **which: Any
) -> None:
    """Write the database to FILE, also while the app runs.

    \b
    Examples:
      ftweb database export today.db
      ftweb database export uploads.zip --of uploads --app my_app
    """
    from ftweb.cli.data.database import export_database

    export_database(file, _choose_data(which), of=of, force=force, allow_stale=allow_stale)


@database.command("import")
@click.argument("file", metavar="FILE", type=click.Path(path_type=Path, dir_okay=False))
@_which_server
@click.option("--of", metavar="PATH", help="One of several databases.")
@click.option("--force", is_flag=True, help="Drop or change live rows without asking.")
@_start_empty
def database_import(file: Path, of: str | None, force: bool, **which: Any) -> None:
    """Replace a stopped app's database with FILE.

    It asks first if that drops or changes rows. The app's migrations run on the file, and the old
    data is kept as a copy.

    \b
    Examples:
      ftweb database import today.db --app my_app
    """
    from ftweb.cli.data.database import import_database

    import_database(file, _choose_data(which), of=of, force=force)


@database.command(
    "run", context_settings={"ignore_unknown_options": True, "allow_interspersed_args": False}
)
@click.argument("arguments", nargs=-1, required=True, type=click.UNPROCESSED)
@_which_server
@_start_empty
def database_run(arguments: tuple[str, ...], **which: Any) -> None:
    """Run Python on a stopped app's data.

    It gets ARGUMENTS, the app's packages, and a copy of the app's directory with the saved data. If
    it succeeds, its changes to the app's databases and folders are saved. Other files in that copy
    are thrown away.

    \b
    Examples:
      ftweb database run --app . manage.py createsuperuser
      ftweb database run --app . -m flask --app blog init-db
      ftweb database run --app . -m sqlite3 blog.db
    """
    from ftweb.cli.data.database import run_on_database

    run_on_database(arguments, _choose_data(which))


@cli.command("open")
@click.argument("path", metavar="PATH", type=_FILE)
@click.option("--app", metavar="APP_DIR", type=_FILE, help="The app; default: the data's own.")
@click.option("--no-browser", is_flag=True, help="Do not open the presenter's page.")
@click.option(
    "--json", "as_json", is_flag=True, help="A line of JSON for each request, or as `ftweb run`."
)
def open_(path: Path, app: Path | None, no_browser: bool, as_json: bool) -> None:
    """Look at what was set aside, or at a backup.

    A list of requests is printed. Of saved data, a copy is served until Ctrl-C, so that you can
    look and export. Only this laptop reaches the copy, and it never merges with the real data.

    \b
    Examples:
      ftweb open saved/set-aside/2026-03-09-1015-4f2a9c
      ftweb open term.zip
    """
    from ftweb.cli.serve.opening import open_saved

    open_saved(path, app=app, open_browser=not (no_browser or as_json), as_json=as_json)


@cli.command()
@click.argument("laptop", metavar="LAPTOP")
@click.option("--at", metavar="HOST:PORT", required=True, help="The running bridge.")
@click.option("--data", metavar="DIR", type=_FILE, required=True, help="Its data directory.")
@click.option("--yes", is_flag=True, help="Do not ask first.")
def keep(laptop: str, at: str, data: Path, yes: bool) -> None:
    """Choose whose results to keep, after laptops were used apart.

    The terminal of each running bridge prints this command, once for each LAPTOP. The other
    laptops set their data aside, where `ftweb open` shows it.

    \b
    Examples:
      ftweb keep 4f2a9c01 --at localhost:8765 --data ./saved
    """
    from ftweb.cli.data.keep import keep_results

    keep_results(laptop, at=at, data=data, yes=yes)


def main(arguments: Sequence[str] | None = None) -> None:
    """Run the ``ftweb`` command and exit. ``arguments`` defaults to the process's own."""
    try:
        status = cli.main(args=arguments, prog_name="ftweb", standalone_mode=False)
    except click.Abort, KeyboardInterrupt:
        status = 130  # the shell's status for SIGINT; a running server handles it itself
    except Exception as error:
        if is_debugging() and not isinstance(error, click.ClickException):
            raise
        status = errors.report(error)
    sys.exit(status if isinstance(status, int) else 0)
