"""A Raft node. Threads serve the sockets and the timer, and the main thread runs the protocol."""

import os
import queue
import signal
import threading
import time
from pathlib import Path

from api import client_server
from raft import Raft
from registers import Request, Response
from state import Config
from storage import Json, Storage
from transport import Address, Link, peer_server

TICK = 0.01
REQUEST_TIMEOUT = 1.5
EVENTS_PER_TURN = 64


def parse_address(text: str) -> Address:
    host, _, port = text.rpartition(":")
    return host, int(port)


def read_config() -> Config:
    low, high = (int(bound) / 1000 for bound in os.environ.get("RAFT_ELECTION_MS", "150-300").split("-"))
    heartbeat = int(os.environ.get("RAFT_HEARTBEAT_MS", "50")) / 1000
    return Config(os.environ["RAFT_ID"], os.environ["RAFT_VOTERS"].split(","), heartbeat, low, high)


class Node:
    def __init__(self) -> None:
        config = read_config()
        addresses = dict(peer.split("=") for peer in os.environ["RAFT_PEERS"].split(","))
        links = {name: Link(parse_address(addresses[name])) for name in config.voters if name != config.id}
        storage = Storage(Path(os.environ["RAFT_DATA"]))
        self.raft = Raft(config, storage, lambda peer, message: links[peer].send(message))
        self.lock = threading.Lock()  # Keeps a status from showing half of a step.
        self.inbox: queue.Queue[Request | Json | None] = queue.Queue()  # None only wakes the main thread.

    def execute(self, command: Json) -> Response:
        if command["op"] == "status":
            with self.lock:
                return 200, self.raft.status()
        request = Request(command)
        self.inbox.put(request)
        request.done.wait(REQUEST_TIMEOUT)
        return request.response

    def keep_time(self) -> None:
        while True:
            time.sleep(TICK)
            self.inbox.put(None)

    def run(self) -> None:
        peers = peer_server(parse_address(os.environ["RAFT_LISTEN_PEER"]), self.inbox.put)
        clients = client_server(parse_address(os.environ["RAFT_LISTEN_CLIENT"]), self.execute)
        for target in (peers.serve_forever, clients.serve_forever, self.keep_time):
            threading.Thread(target=target, daemon=True).start()
        while True:
            events = [self.inbox.get()]
            while len(events) < EVENTS_PER_TURN and not self.inbox.empty():
                events.append(self.inbox.get())
            with self.lock:
                for event in events:
                    if isinstance(event, dict):
                        self.raft.receive(event)
                if requests := [event for event in events if isinstance(event, Request)]:
                    self.raft.submit(requests)
                self.raft.tick()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # Everything acknowledged is already on disk.
    Node().run()
