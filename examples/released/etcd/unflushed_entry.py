"""Shows that etcd can lose an acknowledged write (docs/evidence/bugs.md#etcd-unflushed-entry).

Usage, as root: python3 unflushed_entry.py [--control] PATH_OF_ETCD

The program uses no part of the lab. It runs three members on this machine, one of them on an ext4
file system on a loop device, and needs strace and mkfs.ext4. With --control it flushes that member's
write-ahead log before the restart, and changes nothing else.

Exit codes: 0 the write survived, 10 the write was lost, 3 the scenario did not complete.
"""

import argparse
import base64
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

# The leader must stay in office, and keep the client's request open, while a follower restarts.
LONG_ELECTION_MS = 5000
DEFAULT_ELECTION_MS = 1000
# An entry of this size is sent in a message of its own. A small one often shares a message with the
# next entry, whose flush then saves both.
VALUE_BYTES = 2**20
DOWN_S = 1
PUT_TIMEOUT_S = 7
WAIT_S = 30
HOLD_FLUSH_S = 60
ATTEMPTS = 5


class Incomplete(Exception):
    """A step of the scenario did not happen, so the attempt proves nothing."""


class Member:
    def __init__(self, name: str, folder: Path, cleanup: ExitStack):
        self.name = name
        self.folder = folder
        self.data = folder / name
        self.cleanup = cleanup
        self.client_port, self.peer_url = free_port(), f"http://127.0.0.1:{free_port()}"

    def start(self, command: list[str], election_ms: int, *flags: str) -> None:
        client_url = f"http://127.0.0.1:{self.client_port}"
        own = [
            *("--name", self.name, "--data-dir", str(self.data), "--election-timeout", str(election_ms)),
            *("--listen-client-urls", client_url, "--advertise-client-urls", client_url),
            *("--listen-peer-urls", self.peer_url, "--initial-advertise-peer-urls", self.peer_url),
        ]
        self.process = spawn([*command, *own, *flags], self.folder / f"{self.name}.log", self.cleanup)

    def call(self, path: str, timeout_s: float = 1, **fields: str) -> dict[str, Any] | None:
        """Calls etcd's JSON API, and returns None unless the call succeeds."""
        body = json.dumps({name: base64.b64encode(value.encode()).decode() for name, value in fields.items()})
        try:
            with closing(http.client.HTTPConnection("127.0.0.1", self.client_port, timeout=timeout_s)) as connection:
                connection.request("POST", f"/v3/{path}", body)
                response = connection.getresponse()
                return json.load(response) if response.status == 200 else None
        except (OSError, http.client.HTTPException):
            return None

    def is_leader(self) -> bool:
        status = self.call("maintenance/status")
        return status is not None and status.get("leader") == status["header"]["member_id"]

    def has(self, key: str) -> bool:
        """Whether a linearizable read finds the key."""
        return "kvs" in wait_for(f"{self.name} serves a read", lambda: self.call("kv/range", key=key))


def spawn(command: list[str], log: Path, cleanup: ExitStack) -> subprocess.Popen:
    with log.open("ab") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, start_new_session=True)
    cleanup.callback(kill, process)
    return process


def kill(process: subprocess.Popen) -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def wait_for(event: str, probe: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + WAIT_S
    while not (result := probe()):
        if time.monotonic() > deadline:
            raise Incomplete(f"waited {WAIT_S} s until {event}")
        time.sleep(0.05)
    return result


def run(*command: Any) -> None:
    subprocess.run([str(word) for word in command], check=True)


def mount(image: Path, cleanup: ExitStack) -> Path:
    """Mounts an image with ext4's default options, and returns the mount point."""
    folder = image.with_suffix("")
    folder.mkdir()
    run("mount", "-o", "loop", image, folder)
    cleanup.callback(run, "umount", "--lazy", folder)
    return folder


def at_flush(log: Path, action: str) -> list[str]:
    """Returns an strace command that takes `action` when a process is about to flush this file."""
    return ["strace", "-f", "-P", str(log), "-e", "trace=fsync,fdatasync", "-e", f"inject=fsync,fdatasync:{action}"]


def write_survives(program: str, is_control: bool, cleanup: ExitStack) -> bool:
    clients = cleanup.enter_context(ThreadPoolExecutor())
    folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="etcd-unflushed-")))
    image = folder / "before.img"
    run("truncate", "--size", "512M", image)
    run("mkfs.ext4", "-q", image)
    members = first, second, follower = [Member(name, folder, cleanup) for name in ("n1", "n2", "n3")]
    follower.data = mount(image, cleanup) / "data"
    etcd = [program, "--initial-cluster", ",".join(f"{member.name}={member.peer_url}" for member in members)]

    # n3 starts after the election, so it is a follower.
    first.start(etcd, LONG_ELECTION_MS)
    second.start(etcd, LONG_ELECTION_MS)
    leader = wait_for("a leader is elected", lambda: next(filter(Member.is_leader, (first, second)), None))
    other = second if leader is first else first
    follower.start(etcd, LONG_ELECTION_MS, "--initial-election-tick-advance=false")
    for member in members:
        wait_for(f"{member.name} accepts a write", lambda: member.call("kv/put", key="earlier", value="1"))  # noqa: B023
    for member in members:
        member.has("earlier")
    run("sync", "--file-system", follower.data)
    kill(other.process)
    print(f"1. {leader.name} leads and {other.name} is down, so a write needs n3.")

    (log,) = follower.data.glob("member/wal/*.wal")
    trace = folder / "strace.log"
    spawn([*at_flush(log, "signal=KILL"), "-p", str(follower.process.pid)], trace, cleanup)
    wait_for("strace attaches", lambda: "attached" in trace.read_text())
    put = clients.submit(leader.call, "kv/put", PUT_TIMEOUT_S, key="x", value="1" * VALUE_BYTES)
    wait_for("n3 is killed", lambda: follower.process.poll() is not None)
    print("2. A client puts x. n3 writes the entry to its log, and is killed before its fdatasync.")
    if is_control:
        run("sync", log)
        print("   Control: the log is flushed now.")

    # After this pause the leader has found n3 unreachable, so it repeats the entry before it sends new ones.
    time.sleep(DOWN_S)
    slow_disk = [*at_flush(log, f"delay_enter={HOLD_FLUSH_S}s"), "--seccomp-bpf"]
    follower.start([*slow_disk, *etcd], LONG_ELECTION_MS, "--initial-election-tick-advance=false")
    response = put.result()
    if response is None:
        raise Incomplete("the put was not acknowledged before the next flush of n3")
    print(f"3. n3 restarts. The client's put succeeds, with revision {response['header']['revision']}.")

    # The image holds what has reached the disk, so a copy of it is the disk after a power cut.
    run("cp", "--sparse=always", image, folder / "after.img")
    kill(follower.process)
    kill(leader.process)
    print(f"4. n3 loses power before its next flush of the log completes, and {leader.name} goes down.")

    follower.data = mount(folder / "after.img", cleanup) / "data"
    follower.start(etcd, DEFAULT_ELECTION_MS)
    other.start(etcd, DEFAULT_ELECTION_MS)
    if not follower.has("earlier"):
        raise Incomplete("an earlier write is missing too")
    survives = follower.has("x")
    print(f"5. n3 and {other.name} elect a leader. A linearizable read {'finds' if survives else 'does not find'} x.")
    return survives


def main() -> int:
    parser = argparse.ArgumentParser(description="Shows that etcd can lose an acknowledged write.")
    parser.add_argument("--control", action="store_true", help="flush the follower's log before its restart")
    parser.add_argument("etcd", help="the path of the etcd program")
    options = parser.parse_args()
    missing = [tool for tool in (options.etcd, "strace", "mkfs.ext4", "mount") if shutil.which(tool) is None]
    if os.geteuid() != 0 or missing:
        remedy = "Run it as root." if os.geteuid() != 0 else f"Install {' and '.join(missing)}."
        print(f"This program mounts a loop device and traces etcd. {remedy}", file=sys.stderr)
        return 3
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(3))  # unmounts, and stops the members
    for attempt in range(1, ATTEMPTS + 1):
        try:
            with ExitStack() as cleanup:
                return 0 if write_survives(options.etcd, options.control, cleanup) else 10
        except Incomplete as reason:
            print(f"Attempt {attempt} of {ATTEMPTS} proves nothing: {reason}.")
        except subprocess.CalledProcessError as error:
            print(error, file=sys.stderr)
            break
    return 3


if __name__ == "__main__":
    sys.exit(main())
