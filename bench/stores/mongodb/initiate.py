"""Forms the replica set. Usage: initiate.py ADDRESS HOST:PORT,HOST:PORT,..."""

import sys

import pymongo
from pymongo.errors import OperationFailure

ALREADY_INITIALIZED = 23
TIMEOUT_SECONDS = 10


def initiate(address: str, hosts: list[str]) -> None:
    config = {
        "_id": "bench",
        "members": [{"_id": number, "host": host} for number, host in enumerate(hosts, start=1)],
        # With chaining, a secondary may replicate from another one, which Raft's followers never do.
        "settings": {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500, "chainingAllowed": False},
    }
    with pymongo.MongoClient(address, directConnection=True) as client, pymongo.timeout(TIMEOUT_SECONDS):
        try:
            client.admin.command("replSetInitiate", config)
        except OperationFailure as error:
            # The lab may repeat the set-up.
            if error.code != ALREADY_INITIALIZED:
                raise


if __name__ == "__main__":
    initiate(sys.argv[1], sys.argv[2].split(","))
