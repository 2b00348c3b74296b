"""A LAN on one machine: network namespaces joined by a bridge device.

::

    namespace  ft1a2b3c-switch          namespace  ft1a2b3c-laptop
        br0 ── p1 ══════════ veth ══════════ eth0  192.0.2.1/24
            └─ p2 ══════════ veth ══════════ eth0  192.0.2.2/24   (ft1a2b3c-phone1)

Rules:

1. The switch has a namespace of its own, so nothing appears in the machine's own network, and
   its bridge device does not snoop multicast: mDNS reaches every port, as on a home router.
2. Every host has its loopback up, a route for 224.0.0.0/4 (mDNS), and a default route to an
   unused address, because browsers gather WebRTC candidates only if there is a default route.
3. Addresses come from 192.0.2.0/24, which is reserved for documentation (RFC 5737). To a browser
   they are plain LAN addresses: *insecure* origins, as phones see them.
4. A LAN stops only processes that run in its own namespaces, and deletes only those. Their names
   have a random prefix, so several LANs can exist side by side. Processes are also tied to the
   thread that started them: when a test run is killed, they die with it.

This needs root, or a user namespace (:func:`become_root`). If neither is available,
:class:`OneMachine` stands in, and tests that need more are skipped (``tests/conftest.py``).
"""

from __future__ import annotations

import atexit
import contextlib
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from types import TracebackType
from typing import Self

from tests.lan.wifi import Wifi

NETWORK = "192.0.2"
NOBODY = 254
"""The last byte of every host's default gateway: an address that no host has."""

GRACE_SECONDS = 3.0
"""How long processes get between SIGTERM and SIGKILL when a LAN closes."""


class LanError(RuntimeError):
    """An operation on the LAN failed."""


class MissingError(LanError):
    """This machine lacks what a test needs; the message says what, and how to get it."""


def _ip(*words: str, tool: str = "ip") -> str:
    """Run ``ip``. On failure, raise an error with the command and its stderr."""
    done = subprocess.run([tool, *words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise LanError(f"`{tool} {' '.join(words)}` failed: {done.stderr.strip()}")
    return done.stdout


def check_possible() -> None:
    """Check that this process can create network namespaces.

    Raises:
        MissingError: it cannot; the message says why.
    """
    if shutil.which("ip") is None:
        raise MissingError("The LAN tests need the `ip` command (Debian and Ubuntu: iproute2).")
    name = f"ft{secrets.token_hex(3)}-probe"
    try:
        _ip("netns", "add", name)
        _ip("netns", "delete", name)
    except LanError:
        raise MissingError(
            "It needs several computers and their cables, for which this machine would have to "
            "allow network namespaces: to root, or to users (unprivileged user namespaces)."
        ) from None


def become_root() -> None:
    """Become root of a user namespace, if allowed, in order to create network namespaces.

    The namespace has its own network, so nothing that this process starts can reach another
    machine. Call this early: the kernel refuses once a process has several threads.
    """
    set_up = "mount -t tmpfs tmpfs /run && ip link set lo up"
    unshare = ("unshare", "--map-root-user", "--net", "--mount")
    trial = (*unshare, "sh", "-c", f"{set_up} && ip netns add trial")
    try:
        if subprocess.run(trial, capture_output=True, check=False).returncode != 0:
            return
    except OSError:
        return  # no unshare, so this is not Linux
    user, group = os.geteuid(), os.getegid()
    os.unshare(os.CLONE_NEWUSER | os.CLONE_NEWNET | os.CLONE_NEWNS)
    Path("/proc/self/setgroups").write_text("deny")
    Path("/proc/self/uid_map").write_text(f"0 {user} 1")
    Path("/proc/self/gid_map").write_text(f"0 {group} 1")
    subprocess.run(["sh", "-c", set_up], check=True)


class Host:
    """One computer of the LAN. Made by :meth:`Lan.host`."""

    def __init__(
        self, lan: Lan, name: str, number: int, network: str = NETWORK, home: str = "br0"
    ) -> None:
        self.lan = lan
        self.name = name
        self.namespace = f"{lan.prefix}-{name}"
        self.address = f"{network}.{number}"
        self.home = home
        """The bridge device of its subnet."""
        self.port = f"p{number}"
        """The switch's end of this host's cable."""
        self.plugged = self.port
        """The interface attached to the switch's bridge: ``port``, or the Wi-Fi's far end."""
        self._blocks_multicast = False

    # --- processes --------------------------------------------------------------------

    def argv(self, *command: str | os.PathLike[str]) -> list[str]:
        """The command line that runs ``command`` on this host."""
        return self.tie("ip", "netns", "exec", self.namespace, *command)

    @staticmethod
    def tie(*command: str | os.PathLike[str]) -> list[str]:
        """Wrap a command so that it dies with the thread that starts it."""
        tie = ["setpriv", "--pdeathsig", "KILL"] if shutil.which("setpriv") else []
        return [*tie, *(os.fspath(word) for word in command)]

    def popen(
        self,
        *command: str | os.PathLike[str],
        env: Mapping[str, str] | None = None,
        stdout: int | None = None,
        stderr: int | None = None,
        cwd: Path | None = None,
    ) -> subprocess.Popen[str]:
        """Start a process on this host, in a process group of its own (pid = group id)."""
        return subprocess.Popen(
            self.argv(*command),
            env=None if env is None else {**os.environ, **env},
            stdin=subprocess.DEVNULL,
            stdout=stdout,
            stderr=stderr,
            cwd=cwd,
            text=True,
            start_new_session=True,
        )

    def run(
        self,
        *command: str | os.PathLike[str],
        timeout: float = 30.0,
        check: bool = True,
        env: Mapping[str, str] | None = None,
    ) -> str:
        """Run a command on this host, wait for it, and return its stdout."""
        done = subprocess.run(
            self.argv(*command),
            env=None if env is None else {**os.environ, **env},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        if check and done.returncode != 0:
            words = " ".join(os.fspath(word) for word in command)
            raise LanError(
                f"`{words}` on {self.name} gave {done.returncode}: {done.stderr.strip()}"
            )
        return done.stdout

    def pids(self) -> list[int]:
        """Every process that runs on this host."""
        return [int(word) for word in _ip("netns", "pids", self.namespace).split()]

    # --- the cable --------------------------------------------------------------------

    def _cable(self, *words: str, tool: str = "ip") -> None:
        """Run a command that changes the link. Hosts without a cable override this."""
        _ip(*words, tool=tool)

    def unplug(self) -> None:
        """Detach the cable from the switch silently: frames just vanish."""
        self._cable("-n", self.lan.switch, "link", "set", self.plugged, "nomaster")

    def plug(self, into: str = "") -> None:
        """Put the cable (back) into a bridge device of the switch."""
        self._cable("-n", self.lan.switch, "link", "set", self.plugged, "master", into or self.home)
        if self._blocks_multicast:  # the switch forgets the settings of a port that leaves it
            self.block_multicast()

    def link_down(self) -> None:
        """Take the switch's port down. This host loses its carrier; the others get no signal."""
        self._cable("-n", self.lan.switch, "link", "set", self.port, "down")

    def link_up(self) -> None:
        """Undo :meth:`link_down`."""
        self._cable("-n", self.lan.switch, "link", "set", self.port, "up")

    def change_address(self, address: str) -> None:
        """Take another address of the same subnet, as with a new lease."""
        here, gateway = ("-n", self.namespace), f"{address.rpartition('.')[0]}.{NOBODY}"
        self._cable(*here, "addr", "del", f"{self.address}/24", "dev", "eth0")
        self._cable(*here, "addr", "add", f"{address}/24", "dev", "eth0")
        self._cable(*here, "route", "replace", "224.0.0.0/4", "dev", "eth0")
        self._cable(*here, "route", "replace", "default", "via", gateway)
        self.address = address

    def take_new_address(self) -> None:
        """Take an address of the same subnet that no host of this LAN has had."""
        self.change_address(f"{self.address.rpartition('.')[0]}.{next(self.lan.leases)}")

    def close_sockets(self) -> None:
        """Abort this host's TCP and UDP sockets, as a phone's system does to a suspended app.

        Those on the loopback stay, since they drive the browser. So do those of mDNS, which is the
        system's job on a phone. If the host is unplugged, the other ends learn nothing.
        """
        self.lan.demand_hosts()  # otherwise these would be the sockets of this whole machine
        chosen = ("not", "src", "127.0.0.0/8", "and", "not", "src", "[::1]", "and", "sport", "!=")
        self.run("ss", "--kill", "--tcp", "--udp", "--all", *chosen, ":5353")
        if self.run("ss", "--no-header", "--tcp", "state", "established", "src", self.address):
            raise MissingError("It closes sockets, which needs CONFIG_INET_DIAG_DESTROY in Linux.")

    def block_multicast(self) -> None:
        """Block multicast (and so mDNS) to this host, as many access points do.

        Broadcasts (ARP) still arrive.
        """
        self._blocks_multicast = True
        words = ("type", "bridge_slave", "mcast_flood", "off")
        self._cable("-n", self.lan.switch, "link", "set", self.plugged, *words)

    def shun(self, other: Host) -> None:
        """Drop this host's unicast packets to ``other``. Multicast still arrives."""
        words = (other.address, "dev", "eth0", "lladdr", "02:00:00:00:00:01", "nud", "permanent")
        self._cable("-n", self.namespace, "neigh", "replace", *words)

    def stop_shunning(self, other: Host) -> None:
        """Undo :meth:`shun`."""
        self._cable("-n", self.namespace, "neigh", "del", other.address, "dev", "eth0")

    def slow_down(self, kilobits: int) -> None:
        """Limit this host's upload to ``kilobits`` per second. 0 removes the limit."""
        words = ["tbf", "rate", f"{kilobits}kbit", "burst", "16kb", "latency", "400ms"]
        if not kilobits:
            words = ["pfifo_fast"]
        device = ("qdisc", "replace", "dev", "eth0", "root")
        self._cable("-n", self.namespace, *device, *words, tool="tc")

    # --- the Wi-Fi --------------------------------------------------------------------

    def wifi(
        self, *, delay: float = 0.0, jitter: float = 0.0, loss: float = 0.0, seed: int = 0
    ) -> None:
        """Put this host on a simulated Wi-Fi, replacing any earlier settings.

        Args:
            delay: the one-way delay of each frame, in seconds.
            jitter: the largest random deviation from that delay. Frames stay in order.
            loss: the fraction of frames that are dropped.
            seed: makes jitter and loss repeatable for the same frames.
        """
        self._radio("wifi", delay, jitter, loss, seed)

    def stand_still(self, seconds: float) -> None:
        """Hold all frames for this long, as when a phone roams, and then deliver them."""
        self._radio("still", seconds)

    def _radio(self, *order: str | float) -> None:
        """Send a command to the Wi-Fi relay. On first use, splice the relay into the cable."""
        inner, outer = f"w{self.port}", f"a{self.port}"
        if self.plugged != outer:
            devices = (inner, "type", "veth", "peer", "name", outer)
            self._cable("-n", self.lan.switch, "link", "add", *devices)
            for device in (inner, outer):
                self._cable("-n", self.lan.switch, "link", "set", device, "up")
            self.unplug()
            self.plugged = outer
            self.plug()
        self.lan.carrier().tell(self.port, inner, *order)

    # --- sockets ----------------------------------------------------------------------

    def enter(self) -> None:
        """Move the calling thread to this host. Sockets that it then creates live there."""
        with Path("/run/netns", self.namespace).open("rb") as handle:
            os.setns(handle.fileno(), os.CLONE_NEWNET)

    def new_socket(self, kind: int = socket.SOCK_STREAM, protocol: int = 0) -> socket.socket:
        """A socket that lives on this host, for use in this process.

        A short-lived thread enters the namespace and creates the socket, which stays in that
        namespace. No other thread has to leave ours.
        """
        made: list[socket.socket] = []
        failed: list[OSError] = []

        def make() -> None:
            try:
                self.enter()
                made.append(socket.socket(socket.AF_INET, kind, protocol))
            except OSError as error:
                failed.append(error)

        thread = threading.Thread(target=make)
        thread.start()
        thread.join()
        if failed:
            raise LanError(f"No socket on {self.name}: {failed[0]}")
        return made[0]

    def connect(self, address: str, port: int, timeout: float = 5.0) -> socket.socket:
        """A TCP connection from this host."""
        made = self.new_socket()
        made.settimeout(timeout)
        try:
            made.connect((address, port))
        except OSError:
            made.close()
            raise
        return made


class Lan:
    """A switch and its hosts. A context manager; :meth:`close` removes everything."""

    ftweb: Sequence[str] = (sys.executable, "-m", "ftweb")
    """The command that runs ``ftweb`` on this LAN's hosts."""

    def __init__(self) -> None:
        self.prefix = f"ft{secrets.token_hex(3)}"
        self.switch = f"{self.prefix}-switch"
        self.hosts: dict[str, Host] = {}
        self.leases = iter(range(NOBODY - 1, 160, -1))
        """The last bytes of new addresses. Hosts get their first ones from the other end."""
        self._bridges: list[str] = []
        self._closed = False
        self._wifi: Wifi | None = None
        self._begin()
        self.directory = Path(tempfile.mkdtemp(prefix=f"{self.prefix}-"))
        """Holds files that are deleted with this LAN: wrappers, profiles, sockets."""
        atexit.register(self.close)

    def _begin(self) -> None:
        check_possible()
        _ip("netns", "add", self.switch)
        try:
            self._bridge("br0")
        except LanError:
            _ip("netns", "delete", self.switch)
            raise

    def _bridge(self, name: str) -> None:
        if name not in self._bridges:
            _ip("-n", self.switch, "link", "add", name, "type", "bridge", "mcast_snooping", "0")
            _ip("-n", self.switch, "link", "set", name, "up")
            self._bridges.append(name)

    def host(self, name: str) -> Host:
        """Return the named host, creating it and plugging it in if needed."""
        return self.hosts.get(name) or self._add(name, NETWORK, "br0")

    def _add(self, name: str, network: str, home: str) -> Host:
        host = Host(self, name, len(self.hosts) + 1, network, home)
        namespace = host.namespace
        _ip("netns", "add", namespace)
        self.hosts[name] = host
        _ip(
            *("link", "add", host.port, "netns", self.switch, "type", "veth"),
            *("peer", "name", "eth0", "netns", namespace),
        )
        host.plug()
        _no_dad(namespace)
        _ip("-n", self.switch, "link", "set", host.port, "up")
        _ip("-n", namespace, "link", "set", "lo", "up")
        _ip("-n", namespace, "addr", "add", f"{host.address}/24", "dev", "eth0")
        _ip("-n", namespace, "link", "set", "eth0", "up")
        _ip("-n", namespace, "route", "add", "224.0.0.0/4", "dev", "eth0")
        _ip("-n", namespace, "route", "add", "default", "via", f"{network}.{NOBODY}")
        return host

    def carrier(self) -> Wifi:
        """Return the Wi-Fi relay, starting it on first use."""
        if self._wifi is None:
            self._wifi = Wifi(self.switch)
        return self._wifi

    def partition(self, *groups: Iterable[Host]) -> None:
        """Split the LAN into isolated groups. Hosts in no group are unplugged."""
        members = [list(group) for group in groups]
        named = {host.name for group in members for host in group}
        for number, group in enumerate(members):
            self._bridge(f"br{number}")
            for host in group:
                host.plug(f"br{number}")
        for host in self.hosts.values():
            if host.name not in named:
                host.unplug()

    def demand_hosts(self) -> None:
        """Raise :class:`MissingError` if all hosts are one machine."""

    def heal(self) -> None:
        """Undo :meth:`partition`, and plug every host back in."""
        for host in self.hosts.values():
            host.plug()

    def close(self) -> None:
        """Stop all processes in our namespaces, then delete the namespaces."""
        if self._closed:
            return
        self._closed = True
        atexit.unregister(self.close)
        self._end()
        shutil.rmtree(self.directory, ignore_errors=True)

    def _end(self) -> None:
        if self._wifi is not None:
            self._wifi.close()
        existing = {line.split()[0] for line in _ip("netns", "list").splitlines() if line.split()}
        names = (self.switch, *(host.namespace for host in self.hosts.values()))
        ours = [name for name in names if name in existing]
        stop(lambda: _pids(ours))
        for name in ours:
            _ip("netns", "delete", name)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


def _no_dad(namespace: str) -> None:
    """Try to disable IPv6 duplicate address detection (RFC 4862, section 5.4).

    It takes a second or two. When the address then appears, a browser that is already loading fails
    its requests with ERR_NETWORK_CHANGED.
    """
    setting = "/proc/sys/net/ipv6/conf/eth0/accept_dad"
    with contextlib.suppress(LanError):
        _ip("netns", "exec", namespace, "sh", "-c", f"echo 0 > {setting}")


def _pids(namespaces: Sequence[str]) -> list[int]:
    return [int(word) for name in namespaces for word in _ip("netns", "pids", name).split()]


def stop(pids: Callable[[], Iterable[int]]) -> None:
    """Send SIGTERM, then SIGKILL after a grace period. Wait up to ten seconds for all to exit."""
    for pid in pids():
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
    started = time.monotonic()
    while (left := _running(pids())) and time.monotonic() < started + 10.0:
        if time.monotonic() > started + GRACE_SECONDS:
            for pid in left:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        time.sleep(0.05)


def _running(pids: Iterable[int]) -> list[int]:
    """Filter out processes that have exited, including zombies."""
    left = []
    for pid in pids:
        try:
            stat = Path(f"/proc/{pid}/stat").read_text()
        except OSError:
            continue
        if stat.rpartition(")")[2].split()[0] != "Z":
            left.append(pid)
    return left
