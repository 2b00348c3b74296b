"""Shared by the file benchmarks: a bridge on loopback, uploads and test content."""

from __future__ import annotations

import hashlib
import http.client
import json
import random
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ftweb.files import Manifest, chunk_bytes_for, describe
from shared import ROOT
from tests.lan import memory


class Bridge:
    """``ftweb run examples/files`` on loopback."""

    def __init__(self, folder: Path, port: int) -> None:
        self.folder = folder
        self.port = port
        self.origin = f"http://127.0.0.1:{port}"
        self.process: subprocess.Popen[str] | None = None
        self.info: dict[str, Any] = {}

    def start(self) -> None:
        self.process = subprocess.Popen(
            [
                *(sys.executable, "-m", "ftweb", "run", str(ROOT / "examples" / "files")),
                *("--json", "--no-browser", "--no-mdns", "--host", "127.0.0.1"),
                *("--port", str(self.port), "--data", str(self.folder)),
            ],
            stdout=subprocess.PIPE,
            text=True,
            cwd=ROOT,
        )
        assert self.process.stdout is not None
        self.info = json.loads(self.process.stdout.readline())

    def kill(self) -> None:
        assert self.process is not None
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()

    def stop(self) -> None:
        if self.process is not None and self.process.poll() is None:
            self.process.terminate()
            self.process.wait(20)

    def count_memory(self) -> float:
        """Reset the peak and return the current memory use in MB."""
        assert self.process is not None
        return memory.begin(self.process.pid)["browser"]

    def peak(self) -> float:
        assert self.process is not None
        return memory.peaks(self.process.pid)["browser"]


def put(origin: str, join_token: str, manifest: Manifest, path: Path) -> None:
    """Upload a file."""
    connection = http.client.HTTPConnection(origin.removeprefix("http://"), timeout=60)
    token = {"Authorization": f"Bearer {join_token}"}

    def send(to: str, body: bytes) -> None:
        connection.request("PUT", f"/ftweb/files/{manifest.id}{to}", body, token)
        answer = connection.getresponse()
        said = answer.read()
        assert answer.status < 300, said

    send("", json.dumps(manifest.to_dict()).encode())
    with path.open("rb") as file:
        for index in range(len(manifest.chunks)):
            send(f"/chunks/{index}", file.read(manifest.chunk_bytes))
    connection.close()


def get(port: int, path: str, target: Path) -> None:
    """One plain GET into a file."""
    connection = http.client.HTTPConnection("127.0.0.1", port)
    connection.request("GET", path)
    answer = connection.getresponse()
    assert answer.status == 200
    with target.open("wb") as file:
        while piece := answer.read1(256 * 1024):
            file.write(piece)
    connection.close()


def right(path: Path, manifest: Manifest) -> bool:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest() == manifest.sha256


def write_random(path: Path, size: int) -> None:
    """Write repeatable content, in pieces because ``random`` cannot produce 900 MB at once."""
    dice = random.Random(size)
    with path.open("wb") as file:
        for start in range(0, size, 1 << 20):
            file.write(dice.randbytes(min(1 << 20, size - start)))


def pieces(path: Path) -> Iterator[bytes]:
    with path.open("rb") as file:
        while piece := file.read(1 << 20):
            yield piece


def make(folder: Path, size: int) -> tuple[Path, Manifest]:
    """Create a file of this size and return it with its manifest."""
    path = folder / f"{size}.bin"
    write_random(path, size)
    kind = "application/octet-stream"
    return path, describe(path.name, kind, pieces(path), chunk_bytes=chunk_bytes_for(size))
