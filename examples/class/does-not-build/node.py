"""A submission with a syntax error from an unfinished edit."""

import os


def status():
    return {"id": os.environ["RAFT_ID"], "role": "follower",
