"""The client program for a MongoDB replica set (docs/test/client-program.md). Each key is one document."""

import json
import sys
import uuid
from collections.abc import Callable
from functools import cache
from typing import Any

import pymongo
from pymongo.errors import NotPrimaryError, PyMongoError

Json = dict[str, Any]

PORT = 27017
# A node returns this code instead of executing a write. A primary that steps down during one returns other codes.
NOT_WRITABLE_PRIMARY = 10107


class ChangePending(Exception):
    """The replica set's configuration is not committed, or a new member does not vote yet."""


@cache
def connect(address: str) -> pymongo.MongoClient:
    return pymongo.MongoClient(
        address,
        directConnection=True,
        connectTimeoutMS=1000,
        retryReads=False,
        retryWrites=False,
        readConcernLevel="linearizable",
        w="majority",
        journal=True,
    )


def node_of(host: str) -> str:
    return host.partition(":")[0]


def update(client: pymongo.MongoClient, key: str, value: Json) -> Any:
    """Sets the key to an aggregation expression, and returns its previous value."""
    # MongoDB does not replicate an update that changes nothing. The nonce makes a mismatch commit too.
    pipeline = [{"$set": {"value": value, "nonce": uuid.uuid4().hex}}]
    previous = client.bench.registers.find_one_and_update({"_id": key}, pipeline, upsert=True)
    return None if previous is None else previous.get("value")


def read(client: pymongo.MongoClient, request: Json) -> Json:
    document = client.bench.registers.find_one({"_id": request["key"]})
    return {"value": None if document is None else document.get("value")}


def write(client: pymongo.MongoClient, request: Json) -> Json:
    update(client, request["key"], {"$literal": request["value"]})
    return {}


def compare_and_set(client: pymongo.MongoClient, request: Json) -> Json:
    matches = {"$eq": [{"$ifNull": ["$value", None]}, {"$literal": request["from"]}]}
    previous = update(client, request["key"], {"$cond": [matches, {"$literal": request["to"]}, "$value"]})
    return {"swapped": previous == request["from"]}


def status(client: pymongo.MongoClient, _request: Json) -> Json:
    hello = client.admin.command("hello")
    if hello["isWritablePrimary"]:
        return {"role": "leader"}
    # A new member knows the primary during its initial sync, but follows it only as a secondary.
    if hello.get("secondary") and "primary" in hello:
        return {"role": "follower", "leader": node_of(hello["primary"])}
    return {"role": "follower"}


def list_members(client: pymongo.MongoClient, _request: Json) -> Json:
    response = client.admin.command("replSetGetConfig", commitmentStatus=True)
    members = response["config"]["members"]
    # MongoDB withholds a new member's vote until it has caught up, and the configuration does not show that.
    voters = client.admin.command("replSetGetStatus")["votingMembersCount"]
    if not response["commitmentStatus"] or voters != len(members):
        raise ChangePending("a membership change is in progress")
    return {"voters": [node_of(member["host"]) for member in members]}


def change_members(client: pymongo.MongoClient, request: Json) -> Json:
    # Only the primary accepts commitmentStatus, so a secondary cannot acknowledge a repeated request.
    response = client.admin.command("replSetGetConfig", commitmentStatus=True)
    config, node = response["config"], request["member"]
    if request["op"] == "remove" and node == node_of(client.admin.command("hello")["me"]):
        # A primary refuses a configuration without itself. The lab repeats the request at its successor.
        client.admin.command("replSetStepDown", 10, secondaryCatchUpPeriodSecs=2)
        raise ChangePending("the primary has stepped down")
    members = [member for member in config["members"] if node_of(member["host"]) != node]
    if request["op"] == "add":
        members.append({"_id": int(node.removeprefix("n")), "host": f"{node}:{PORT}"})
    if len(members) != len(config["members"]):
        client.admin.command("replSetReconfig", {**config, "members": members, "version": config["version"] + 1})
    elif not response["commitmentStatus"]:
        raise ChangePending("the change is not committed yet")
    return {}


OPERATIONS: dict[str, Callable[[pymongo.MongoClient, Json], Json]] = {
    "read": read,
    "write": write,
    "cas": compare_and_set,
    "status": status,
    "list": list_members,
    "add": change_members,
    "remove": change_members,
}


def is_refusal(error: Exception) -> bool:
    if not isinstance(error, NotPrimaryError) or not isinstance(error.details, dict):
        return False
    # Only a failed command has `ok`. The error of a write concern lacks it, and follows an executed write.
    return error.details.get("code") == NOT_WRITABLE_PRIMARY and error.details.get("ok") == 0


def respond(request: Json) -> Json:
    try:
        with pymongo.timeout(request["timeoutMs"] / 1000):
            return {"ok": True, **OPERATIONS[request["op"]](connect(request["address"]), request)}
    except (PyMongoError, ChangePending) as error:
        return {"ok": False, "error": str(error), "refused": is_refusal(error)}


def main() -> None:
    print(json.dumps({"ready": True}), flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **respond(request)}), flush=True)


if __name__ == "__main__":
    main()
