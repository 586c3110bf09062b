#!/usr/bin/env python3
"""Runs your Raft (raft.py) in the lab's virtual time. You need not change this file."""

import faulthandler
import json
import signal
import sys

from simulation.node import SimulatedNode

RESPONSE_MARK = "\x1e"  # what comes before it in the output is an ordinary print

faulthandler.register(signal.SIGQUIT)  # the lab sends this signal to find an endless loop
output = sys.stdout
for line in sys.stdin:
    event = json.loads(line)
    if event["event"] == "start":
        node = SimulatedNode(event)
    output.write(f"{RESPONSE_MARK}{node.handle(event)}\n")
    output.flush()
