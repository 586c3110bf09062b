"""A minimal HTTP/1.1 server with keep-alive. Each connection handles one request at a time."""

import asyncio
import json
from collections.abc import Awaitable, Callable
from http import HTTPStatus
from typing import Any, NamedTuple

HEAD_BYTES_MAX = 16 * 1024
# Large enough for a compare-and-set with two values of 64 KiB, even if JSON escapes every byte as
# six characters.
BODY_BYTES_MAX = 1024 * 1024
CONNECTIONS_MAX = 1024
# Timeouts for receiving a whole request, and for an idle connection.
REQUEST_S = 10.0
IDLE_S = 300.0


class Request(NamedTuple):
    method: str
    path: str  # without the query
    headers: dict[str, str]  # names in lower case
    body: bytes


class Response(NamedTuple):
    status: int
    body: Any
    headers: dict[str, str] = {}


class Problem(Exception):
    """An error response (RFC 9457). Its `type` field tells the client whether the request could
    have taken effect.
    """

    def __init__(self, status: int, type_: str, title: str, headers: dict[str, str] | None = None, **more: Any):
        super().__init__(title)
        self.response = Response(
            status,
            {"type": type_, "title": title, "status": status, **more},
            {"content-type": "application/problem+json", **(headers or {})},
        )


Handler = Callable[[Request], Awaitable[Response]]


class HttpServer:
    def __init__(self, handler: Handler):
        self.handler = handler
        self.open: set[asyncio.StreamWriter] = set()

    async def start(self, host: str, port: int) -> None:
        await asyncio.start_server(
            self.serve, host, port, limit=HEAD_BYTES_MAX, backlog=CONNECTIONS_MAX, reuse_address=True
        )

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if len(self.open) >= CONNECTIONS_MAX:
            writer.transport.abort()
            return
        self.open.add(writer)
        loop = asyncio.get_running_loop()
        limit = loop.call_later(IDLE_S, writer.transport.abort)
        try:
            while not reader.at_eof():
                limit.cancel()
                limit = loop.call_later(IDLE_S, writer.transport.abort)
                first = await reader.readexactly(1)  # the connection is idle until this byte arrives
                limit.cancel()
                limit = loop.call_later(REQUEST_S, writer.transport.abort)
                try:
                    request = await self.read_request(first, reader, writer)
                except Problem as problem:
                    write(writer, problem.response, close=True)  # the next request's start cannot be found
                    return
                limit.cancel()
                response = await self.respond(request)
                close = request.headers.get("connection", "").lower() == "close"
                write(writer, response, close, head_only=request.method == "HEAD")
                if close:
                    return
                limit = loop.call_later(REQUEST_S, writer.transport.abort)
                await writer.drain()
        except (OSError, EOFError):
            pass
        finally:
            limit.cancel()
            self.open.discard(writer)
            writer.close()

    async def respond(self, request: Request) -> Response:
        try:
            return await self.handler(request)
        except Problem as problem:
            return problem.response
        except Exception as error:  # a bug in this node; a plain 500 means that the outcome is unknown
            print(f"{request.method} {request.path}: {error!r}", flush=True)
            return Response(500, {"title": "internal error", "status": 500})

    async def read_request(self, first: bytes, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> Request:
        try:
            head = (first + await reader.readuntil(b"\r\n\r\n")).decode("latin-1")
        except asyncio.LimitOverrunError:
            raise Problem(400, "bad-request", f"the head of a request is at most {HEAD_BYTES_MAX} bytes long") from None
        request_line, *lines = head.rstrip("\r\n").lstrip("\r\n").split("\r\n")
        parts = request_line.split(" ")
        if len(parts) != 3 or not parts[2].startswith("HTTP/1."):
            raise Problem(400, "bad-request", "not an HTTP/1.1 request")
        headers: dict[str, str] = {}
        for line in lines:
            name, colon, value = line.partition(":")
            if not colon or name != name.strip() or not name:
                raise Problem(400, "bad-request", "malformed header")
            name = name.lower()
            if name == "content-length" and headers.get(name, value.strip()) != value.strip():
                raise Problem(400, "bad-request", "conflicting content-length headers")
            headers[name] = value.strip()
        if headers.get("expect", "").lower() == "100-continue":
            writer.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        body = await self.read_body(headers, reader)
        return Request(parts[0], parts[1].partition("?")[0], headers, body)

    async def read_body(self, headers: dict[str, str], reader: asyncio.StreamReader) -> bytes:
        if "transfer-encoding" in headers:
            if headers["transfer-encoding"].lower() != "chunked" or "content-length" in headers:
                raise Problem(400, "bad-request", "use either content-length or chunked encoding")
            return await self.read_chunks(reader)
        length = headers.get("content-length", "0")
        if not length.isascii() or not length.isdigit():
            raise Problem(400, "bad-request", "content-length must be a whole number")
        return await reader.readexactly(checked(int(length[:20])))

    async def read_chunks(self, reader: asyncio.StreamReader) -> bytes:
        body = b""
        while True:
            try:
                size = int((await reader.readuntil(b"\r\n")).split(b";")[0].strip(), 16)
            except (ValueError, asyncio.LimitOverrunError):
                raise Problem(400, "bad-request", "missing chunk length") from None
            if size < 0:
                raise Problem(400, "bad-request", "negative chunk length")
            checked(len(body) + size)
            chunk = await reader.readexactly(size + 2)
            if size == 0:
                return body
            body += chunk[:-2]


def checked(length: int) -> int:
    if length > BODY_BYTES_MAX:
        raise Problem(413, "too-large", f"the body must be at most {BODY_BYTES_MAX} bytes long")
    return length


def write(writer: asyncio.StreamWriter, response: Response, close: bool, head_only: bool = False) -> None:
    body = json.dumps(response.body, separators=(",", ":")).encode()
    headers = {"content-type": "application/json", "content-length": str(len(body)), **response.headers}
    if close:
        headers["connection"] = "close"
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    head = f"HTTP/1.1 {response.status} {HTTPStatus(response.status).phrase}\r\n{lines}\r\n".encode("latin-1")
    writer.write(head if head_only else head + body)
