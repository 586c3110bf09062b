"""RPCs between nodes, as JSON lines over TCP (docs/reference/rpc.md)."""

import itertools
import json
import queue
import socket
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from socketserver import StreamRequestHandler
from typing import NamedTuple

from .events import Json, event, now
from .server import serve
from .settings import ADDRESSES, LISTEN_PEER, ME, address_of

DIAL_TIMEOUT_S = 0.5
SILENCE_TIMEOUT_S = 5  # a connection without responses is replaced after this time
QUEUE_LENGTH = 64  # further requests to a slow peer are dropped
BATCH_BYTES = 16 * 1024

# Takes the peer, the request, the response, and the time at which the request was sent.
OnResponse = Callable[[str, Json, Json, float], None]


class Call(NamedTuple):
    id: int
    line: bytes
    on_response: Callable[[Json], None]


class Connection:
    def __init__(self, peer: str) -> None:
        self.socket = socket.create_connection(address_of(ADDRESSES[peer]), DIAL_TIMEOUT_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.settimeout(SILENCE_TIMEOUT_S)
        self.pending: dict[int, Callable[[Json], None]] = {}
        self.reader = threading.Thread(target=self.read_responses, daemon=True)
        self.reader.start()

    def read_responses(self) -> None:
        with suppress(OSError), self.socket.makefile("rb") as lines:
            for response in messages_in(lines):
                on_response = self.pending.pop(response["re"], None)
                if on_response is not None:
                    event(on_response, response)


def write_requests(peer: str, calls: "queue.Queue[Call]") -> None:
    connection: Connection | None = None
    while True:
        call = calls.get()
        try:
            if connection is None or not connection.reader.is_alive():
                connection = Connection(peer)
            connection.pending[call.id] = call.on_response
            connection.socket.sendall(call.line)
        except OSError:
            connection = None  # the request is lost, and the next one dials again


ids = itertools.count(1)
queues: dict[str, "queue.Queue[Call]"] = {}


def send(peer: str, request: Json, on_response: OnResponse) -> None:
    """Returns at once. `on_response` is called as a later event, or never if a message is lost."""
    if peer == ME or peer not in ADDRESSES:
        raise ValueError(f"{ME} cannot send to {peer!r}: name one of the other nodes")
    if peer not in queues:
        queues[peer] = queue.Queue(QUEUE_LENGTH)
        threading.Thread(target=write_requests, args=(peer, queues[peer]), daemon=True).start()
    id_, sent_at = next(ids), now()
    line = line_of({**request, "id": id_, "from": ME})
    # Decode the request again, because the caller may have changed its own by then.
    call = Call(id_, line, lambda response: on_response(peer, json.loads(line), response, sent_at))
    with suppress(queue.Full):
        queues[peer].put_nowait(call)


def batch(entries: list[Json]) -> list[Json]:
    """Returns as many of the first entries as suit one request. A larger request would delay the heartbeats."""
    size = 0
    for count, entry in enumerate(entries, 1):
        size += len(json.dumps(entry))
        if size >= BATCH_BYTES:
            return entries[:count]
    return entries


def response_to(handler: Callable[[Json], Json], request: Json) -> Json:
    response = handler(request)
    if not isinstance(response, dict):
        raise TypeError(f"the handler of {request['type']} must return its response, not {response!r}")
    return {**response, "re": request["id"]}


def serve_peers(handlers: dict[str, Callable[[Json], Json]]) -> None:
    def respond(request: Json) -> bytes:
        return line_of(response_to(handlers[request["type"]], request))

    class Handler(StreamRequestHandler):
        disable_nagle_algorithm = True

        def handle(self) -> None:
            for request in messages_in(self.rfile):
                if request["type"] in handlers:
                    self.wfile.write(event(respond, request))

    serve(LISTEN_PEER, Handler)


def line_of(message: Json) -> bytes:
    return json.dumps(message).encode() + b"\n"


def messages_in(lines: Iterable[bytes]) -> Iterator[Json]:
    """Ends at a line that a broken connection has cut short."""
    with suppress(ValueError):
        yield from map(json.loads, lines)
