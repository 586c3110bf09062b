"""The HTTP API (docs/reference/contract.md). It validates each request, and passes it to Raft."""

import hmac
import json
import re
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote_to_bytes

from .client import Client, Problem
from .events import Json, event
from .server import serve
from .settings import ADDRESSES, CLUSTER_TOKEN, LISTEN_CLIENT
from .status import status_of

if TYPE_CHECKING:
    from raft import Raft

VALUE_BYTES_MAX = 64 * 1024
BODY_BYTES_MAX = 1024 * 1024
KEY = re.compile(r"[A-Za-z0-9._-]{1,256}")


def serve_clients(raft: "Raft") -> None:
    Handler.raft = raft
    serve(LISTEN_CLIENT, Handler)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # keep-alive
    disable_nagle_algorithm = True  # send responses without delay
    raft: "Raft"

    def do(self) -> None:
        try:
            self.route(self.path.partition("?")[0], self.read_body())
        except Problem as problem:
            self.reply(problem.status, problem.body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = do_PATCH = do_OPTIONS = do

    def route(self, path: str, body: bytes) -> None:
        register = re.fullmatch(r"/registers/([^/]*)(/cas)?", path)
        if register and register[2]:
            self.reply(200, self.compare_and_set(register[1], body))
        elif register:
            self.reply(200, self.read_or_write(register[1], body))
        elif path == "/status":
            self.allow("GET", "HEAD")
            self.reply(200, event(status_of, self.raft))
        elif path == "/snapshot":
            self.allow("POST")
            self.authorize()
            self.require("snapshot")
            event(self.raft.take_snapshot)
            self.reply(202, {})
        elif path == "/membership":
            configuration = self.membership(body)
            self.reply(200, {"joint": None, **configuration}, etag=f'"{configuration["index"]}"')
        else:
            raise Problem("not-found", f"there is no {path} here")

    def read_or_write(self, encoded_key: str, body: bytes) -> Json:
        self.allow("GET", "HEAD", "PUT")
        key = key_of(encoded_key)
        if self.command != "PUT":
            return ask(self.raft.on_read, key)
        return self.submit({"op": "write", "key": key, "value": value_of(self.fields(body, "value"), "value")})

    def compare_and_set(self, encoded_key: str, body: bytes) -> Json:
        self.allow("POST")
        key, fields = key_of(encoded_key), self.fields(body, "from", "to")
        expected = None if fields["from"] is None else value_of(fields, "from")
        return self.submit({"op": "cas", "key": key, "from": expected, "value": value_of(fields, "to")})

    def submit(self, command: Json) -> Json:
        if "idempotency-key" in self.headers:
            parts = re.fullmatch(r"(.+)/([0-9]{1,15})", self.headers["idempotency-key"])
            if parts is None:
                raise Problem("bad-request", "Idempotency-Key must be a client and a number, such as c7/42")
            command.update(clientId=parts[1], sequence=int(parts[2]))
        return ask(self.raft.on_write, command)

    def membership(self, body: bytes) -> Json:
        self.allow("GET", "HEAD", "PUT")
        if self.command != "PUT":
            self.require("membership")
            return event(self.raft.membership)
        self.authorize()
        self.require("membership")
        if "if-match" not in self.headers:
            raise Problem("precondition-required", "If-Match must have the ETag of GET /membership")
        members = members_of(self.fields(body, "voters", "learners"))
        index = re.fullmatch(r'"([0-9]{1,15})"', self.headers["if-match"])
        if index is None:
            raise Problem("stale-configuration", "If-Match must have the ETag of GET /membership")
        return ask(self.raft.on_change, members, int(index[1]))

    def allow(self, *methods: str) -> None:
        if self.command not in methods:
            raise Problem("method-not-allowed", f"allowed methods: {', '.join(methods)}")

    def authorize(self) -> None:
        given, expected = self.headers.get("authorization", ""), f"Bearer {CLUSTER_TOKEN}"
        if not CLUSTER_TOKEN or not hmac.compare_digest(given.encode(), expected.encode()):
            raise Problem("unauthorized", "the request needs the cluster's token")

    def require(self, feature: str) -> None:
        if feature not in self.raft.FEATURES:
            raise Problem("unsupported", f"this node does not list the feature {feature}")

    def read_body(self) -> bytes:
        header = self.headers.get("content-length", "0")
        if not header.isdecimal():
            self.close_connection = True
            raise Problem("bad-request", "Content-Length must be a number")
        length = int(header)
        if length > BODY_BYTES_MAX:
            self.close_connection = True
            raise Problem("too-large", f"the body must be at most {BODY_BYTES_MAX} bytes long")
        return self.rfile.read(length)

    def fields(self, body: bytes, *names: str) -> Json:
        media_type, _, parameter = (self.headers.get("content-type") or "").lower().partition(";")
        if media_type.strip() != "application/json" or parameter.strip() not in ("", "charset=utf-8"):
            raise Problem("unsupported-media-type", "the body must be application/json")
        try:
            fields = json.loads(body.decode("utf-8"))
        except (ValueError, RecursionError):
            raise Problem("bad-request", "the body is not JSON") from None
        if not isinstance(fields, dict) or sorted(fields) != sorted(names):
            raise Problem("bad-request", f"the body must be an object with {' and '.join(names)}")
        return fields

    def reply(self, status: int, response: Json, **headers: str) -> None:
        text = json.dumps(response).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json" if status < 400 else "application/problem+json")
        self.send_header("content-length", str(len(text)))
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(text)

    def log_message(self, format: str, *_: Any) -> None:
        pass  # leave the node's output to your own prints


def ask(handler: Callable[..., None], *arguments: Any) -> Json:
    client = Client()
    event(handler, *arguments, client)
    return client.wait()


def key_of(part: str) -> str:
    key = unquote_to_bytes(part).decode("latin-1")
    if not KEY.fullmatch(key) or key in (".", ".."):
        raise Problem("bad-request", "a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
    return key


def value_of(fields: Json, name: str) -> str:
    value = fields[name]
    if not isinstance(value, str):
        raise Problem("bad-request", f"{name} must be a string")
    try:
        length = len(value.encode("utf-8"))
    except UnicodeEncodeError:
        raise Problem("bad-request", f"{name} contains an unpaired surrogate") from None
    if length > VALUE_BYTES_MAX:
        raise Problem("too-large", f"{name} is longer than {VALUE_BYTES_MAX} bytes")
    return value


def members_of(fields: Json) -> Json:
    voters, learners = fields["voters"], fields["learners"]
    if not isinstance(voters, list) or not isinstance(learners, list) or not voters:
        raise Problem("bad-request", "voters and learners must be lists, with at least one voter")
    names = voters + learners
    if not all(isinstance(name, str) and name in ADDRESSES for name in names) or len(set(names)) < len(names):
        raise Problem("bad-request", "each name must be in RAFT_PEERS, and appear only once")
    return {"voters": voters, "learners": learners}
