"""The HTTP interface for clients."""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from urllib.parse import unquote

from registers import Response, problem
from storage import Json
from transport import Address, Server

KEY = re.compile(r"[A-Za-z0-9._-]{1,256}")
MAX_VALUE_BYTES = 65536
MAX_BODY_BYTES = 16 * 1024 * 1024


class Rejected(Exception):
    def __init__(self, status: int, kind: str, detail: str) -> None:
        self.response = problem(status, kind, detail=detail)


def parse_body(content_type: str, body: bytes, fields: set[str]) -> Json:
    if content_type != "application/json":
        raise Rejected(415, "unsupported-media-type", "Expected application/json.")
    try:
        data = json.loads(body)
    except (ValueError, RecursionError):
        raise Rejected(400, "bad-request", "The body is not JSON.") from None
    if not isinstance(data, dict) or data.keys() != fields:
        raise Rejected(400, "bad-request", f"Expected an object with the fields {sorted(fields)}.")
    for name, value in data.items():
        if name == "from" and value is None:
            continue
        if not isinstance(value, str):
            raise Rejected(400, "bad-request", f"Expected {name} to be a string.")
        if len(value.encode(errors="surrogatepass")) > MAX_VALUE_BYTES:
            raise Rejected(413, "too-large", f"The field {name} exceeds 64 KiB.")
    return data


def parse_command(method: str, path: str, content_type: str, body: bytes) -> Json:
    match method, path.split("/"):
        case "GET", ["", "status"]:
            return {"op": "status"}
        case "GET", ["", "registers", key]:
            command = {"op": "read"}
        case "PUT", ["", "registers", key]:
            command = {"op": "write", **parse_body(content_type, body, {"value"})}
        case "POST", ["", "registers", key, "cas"]:
            command = {"op": "cas", **parse_body(content_type, body, {"from", "to"})}
        case _, ["", "status"] | ["", "registers", _] | ["", "registers", _, "cas"]:
            raise Rejected(405, "method-not-allowed", f"The route does not support {method}.")
        case _, ["", "membership" | "snapshot" | "leader"]:
            raise Rejected(501, "unsupported", "This node has no optional features.")
        case _:
            raise Rejected(404, "not-found", "The route does not exist.")
    key = unquote(key)
    if not KEY.fullmatch(key) or key in (".", ".."):
        raise Rejected(400, "bad-request", "The key is invalid.")
    return {**command, "key": key}


def client_server(address: Address, execute: Callable[[Json], Response]) -> Server:
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def handle(self) -> None:
            with suppress(OSError):  # A client may hang up at any time.
                super().handle()

        def read_body(self) -> bytes:
            try:
                if self.headers.get("Transfer-Encoding", "").lower() != "chunked":
                    return self.read_bytes(int(self.headers.get("Content-Length", 0)), MAX_BODY_BYTES)
                body = bytearray()
                while size := int(self.rfile.readline(1024).split(b";")[0], 16):
                    body += self.read_bytes(size, MAX_BODY_BYTES - len(body))
                    self.rfile.readline(1024)
                while self.rfile.readline(1024).strip():
                    pass
                return bytes(body)
            except ValueError:
                self.close_connection = True
                raise Rejected(400, "bad-request", "The length of the body is invalid.") from None

        def read_bytes(self, size: int, limit: int) -> bytes:
            if size < 0:
                raise ValueError(size)
            if size > limit:
                self.close_connection = True
                raise Rejected(413, "too-large", "The body is too large.")
            return self.rfile.read(size)

        def respond(self) -> None:
            try:
                path = self.path.partition("?")[0]
                command = parse_command(self.command, path, self.headers.get_content_type(), self.read_body())
                status, answer = execute(command)
            except Rejected as error:
                status, answer = error.response
            body = json.dumps(answer).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json" if status == 200 else "application/problem+json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(body)

        do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = do_PATCH = do_OPTIONS = respond

        def log_message(self, format: str, *args: object) -> None:
            pass

    return Server(address, Handler)
