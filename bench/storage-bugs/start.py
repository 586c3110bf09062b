"""Starts the Python node with one of the bugs in bugs.py. Usage: python3 start.py NUMBER"""

import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "examples", "python"))

from bugs import STORAGES  # noqa: E402

from node import main  # noqa: E402

numbers = [str(number) for number in range(len(STORAGES))]
if len(sys.argv) != 2 or sys.argv[1] not in numbers:
    sys.exit(f"expected the number of a bug, 1 to {numbers[-1]}, or 0 for the correct node; saw {sys.argv[1:]}")
main(STORAGES[int(sys.argv[1])])
