"""The HTTP API of the node contract (docs/reference/contract.md): routes, validation and error responses."""

import hmac
import json
import re
from collections.abc import Callable
from typing import Any
from urllib.parse import unquote_to_bytes

from calls import write_config
from driver import Driver, Maybe, NotLeader
from http_server import Problem, Request, Response
from raft.configuration import members, settled, voters_of

FEATURES = ["idempotency", "membership", "joint", "snapshot", "transfer", "trace", "rpc"]
VALUE_BYTES_MAX = 64 * 1024
KEY = re.compile(r"[A-Za-z0-9._-]{1,256}")
SESSION = re.compile(r"([!-.0-~]{1,256})/([0-9]{1,15})")


class Contract:
    def __init__(self, driver: Driver):
        self.driver = driver

    async def respond(self, request: Request) -> Response:
        try:
            return await self.route(request)
        except NotLeader as error:
            raise Problem(
                503, "not-leader", f"{self.driver.settings.id} is not the leader", leader=error.leader
            ) from None
        except Maybe:
            raise Problem(504, "maybe", "the request may or may not take effect") from None

    async def route(self, request: Request) -> Response:
        parts = request.path.split("/")[1:]
        if parts[0] == "registers" and len(parts) == 2:
            handlers: dict[str, Callable] = {"GET": self.read, "HEAD": self.read, "PUT": self.put}
        elif parts[0] == "registers" and len(parts) == 3 and parts[2] == "cas":
            handlers = {"POST": self.compare_and_set}
        else:
            by_path: dict[str, dict[str, Callable]] = {
                "/status": {"GET": self.status, "HEAD": self.status},
                "/membership": {"GET": self.membership, "HEAD": self.membership, "PUT": self.change},
                "/snapshot": {"POST": self.snapshot},
                "/leader": {"POST": self.transfer},
            }
            handlers = by_path.get(request.path, {})
        if not handlers:
            raise Problem(404, "not-found", f"there is no {request.path} here")
        if request.method not in handlers:
            allowed = ", ".join(handlers)
            raise Problem(405, "method-not-allowed", f"{request.path} takes {allowed}", {"allow": allowed})
        return await handlers[request.method](request)

    # ---- Registers.

    async def read(self, request: Request) -> Response:
        return Response(200, {"value": await self.driver.read(key_of(request))})

    async def put(self, request: Request) -> Response:
        key = key_of(request)
        body = fields_of(request, ["value"])
        data = {"do": "put", "key": key, "value": value_of(body, "value"), "session": session_of(request)}
        return await self.write(data)

    async def compare_and_set(self, request: Request) -> Response:
        key = key_of(request)
        body = fields_of(request, ["from", "to"])
        expected = None if body["from"] is None else value_of(body, "from")
        data = {"do": "cas", "key": key, "from": expected, "to": value_of(body, "to"), "session": session_of(request)}
        return await self.write(data)

    async def write(self, data: dict[str, Any]) -> Response:
        response = await self.driver.write(data)
        if response is None:
            # A later request of this client has already been applied. Only a client's latest
            # response is saved, so this request's outcome is unknown.
            raise Maybe()
        return Response(200, response)

    # ---- The cluster.

    async def status(self, _: Request) -> Response:
        raft, registers = self.driver.raft, self.driver.registers
        # Report only a term that is on disk. Otherwise the reported term could decrease after a
        # restart.
        settled = raft.durable_term == raft.term
        return Response(
            200,
            {
                "id": raft.me,
                "role": self.role() if settled else "follower",
                "term": raft.durable_term,
                "leader": raft.leader if settled else None,
                "features": FEATURES,
                "commitIndex": raft.commit,
                "appliedIndex": registers.applied_index,
                "lastLogIndex": raft.log.last_index,
                "snapshotIndex": raft.durable_snapshot,
                "appliedHash": registers.applied_hash,
                "voters": raft.config["voters"],
                "learners": raft.config["learners"],
                "configIndex": raft.config_index,
                "snapshotsInstalled": raft.snapshots_installed,
                "electionsStarted": raft.elections_started,
            },
        )

    def role(self) -> str:
        raft = self.driver.raft
        if raft.role == "leader":
            return "leader"
        if raft.me in voters_of(raft.config):
            return "candidate" if raft.role.endswith("candidate") else "follower"
        return "learner" if raft.me in members(raft.config) else "idle"

    async def membership(self, request: Request) -> Response:
        raft = self.driver.raft
        return Response(
            200, {"index": raft.config_index, **write_config(raft.config)}, {"etag": f'"{raft.config_index}"'}
        )

    async def change(self, request: Request) -> Response:
        self.check_token(request)
        body = fields_of(request, ["voters", "learners"])
        target = settled(self.names_of(body, "voters"), self.names_of(body, "learners"))
        named = target["voters"] + target["learners"]
        if not target["voters"] or len(set(named)) < len(named):
            raise Problem(400, "bad-request", "list at least one voter, and each node only once")
        if "if-match" not in request.headers:
            raise Problem(428, "precondition-required", "If-Match must hold the ETag of GET /membership")
        match = re.fullmatch(r'"([0-9]{1,15})"', request.headers["if-match"])
        if match is None:
            raise Problem(400, "bad-request", 'If-Match must be a log index in quotes, such as "12"')
        outcome = await self.driver.change(target, int(match.group(1)))
        if outcome == "done":
            return await self.membership(request)
        if outcome == "in-progress":
            raise Problem(
                409,
                "change-in-progress",
                "another change is in progress, or this leader has not committed anything yet",
            )
        if outcome == "stale":
            raise Problem(412, "stale-configuration", f'the current configuration is "{self.driver.raft.config_index}"')
        raise Maybe()  # leadership was lost, or the new voter did not catch up

    def names_of(self, body: dict[str, Any], part: str) -> list[str]:
        names = body[part]
        if not isinstance(names, list) or not all(
            isinstance(name, str) and name in self.driver.settings.peers for name in names
        ):
            raise Problem(400, "bad-request", f"{part} must be a list of names from RAFT_PEERS")
        return names

    async def snapshot(self, request: Request) -> Response:
        self.check_token(request)
        self.driver.compact()
        return Response(202, {})

    async def transfer(self, request: Request) -> Response:
        self.check_token(request)
        to = fields_of(request, ["to"])["to"]
        if to not in self.driver.raft.config["voters"]:
            raise Problem(400, "bad-request", "to must be one of the voters")
        await self.driver.transfer(to)
        return Response(200, {})

    def check_token(self, request: Request) -> None:
        presented = request.headers.get("authorization", "")
        if not hmac.compare_digest(presented.encode(), f"Bearer {self.driver.settings.token}".encode()):
            raise Problem(401, "unauthorized", "the cluster token is missing or wrong", {"www-authenticate": "Bearer"})


# ---- Request validation.


def key_of(request: Request) -> str:
    # Percent-decode only after splitting the path, so that an encoded slash becomes part of the key
    # and is rejected.
    key = unquote_to_bytes(request.path.split("/")[2]).decode("latin-1")
    if not KEY.fullmatch(key) or key in (".", ".."):
        raise Problem(400, "bad-request", "a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
    return key


def fields_of(request: Request, names: list[str]) -> dict[str, Any]:
    """Parses the body, which must be a JSON object with exactly these fields."""
    media_type, _, parameter = request.headers.get("content-type", "").lower().partition(";")
    if media_type.strip() != "application/json" or parameter.replace('"', "").strip() not in ("", "charset=utf-8"):
        raise Problem(415, "unsupported-media-type", "the body must be application/json")
    try:
        body = json.loads(request.body.decode("utf-8"))
    except (ValueError, RecursionError):
        raise Problem(400, "bad-request", "the body is not JSON") from None
    if not isinstance(body, dict) or sorted(body) != sorted(names):
        raise Problem(400, "bad-request", f"the body must be an object with {' and '.join(names)}")
    return body


def value_of(body: dict[str, Any], name: str) -> str:
    value = body[name]
    if not isinstance(value, str):
        raise Problem(400, "bad-request", f"{name} must be a string")
    try:
        length = len(value.encode("utf-8"))
    except UnicodeEncodeError:
        raise Problem(400, "bad-request", f"{name} contains an unpaired surrogate") from None
    if length > VALUE_BYTES_MAX:
        raise Problem(413, "too-large", f"{name} is {length} bytes long; {VALUE_BYTES_MAX} is the limit")
    return value


def session_of(request: Request) -> Any:
    header = request.headers.get("idempotency-key")
    if header is None:
        return None
    match = SESSION.fullmatch(header)
    if match is None:
        raise Problem(400, "bad-request", "Idempotency-Key must be a client's name, a slash and a number")
    return [match.group(1), int(match.group(2))]
