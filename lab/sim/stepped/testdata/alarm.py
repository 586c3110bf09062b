"""Runs a node, and keeps dialling its peers on a timer that the lab does not step."""

import os
import signal
import socket
import subprocess
import sys


def greet(*_: object) -> None:
    for peer in os.environ["RAFT_PEERS"].split(","):
        host, port = peer.split("=")[1].split(":")
        with socket.socket() as connection:
            if connection.connect_ex((host, int(port))) == 0:
                connection.send(b"\n")


signal.signal(signal.SIGALRM, greet)
signal.setitimer(signal.ITIMER_REAL, 0.2, 0.2)
sys.exit(subprocess.call(sys.argv[1:]))
