#!/usr/bin/env python3
"""A Raft node (docs/reference/contract.md) that uses only Python's standard library. Start with README.md."""

import asyncio
import os
import signal
import sys

sys.dont_write_bytecode = True  # RAFT_DATA is the only directory that a node writes to

from contract import Contract  # noqa: E402
from driver import Driver  # noqa: E402
from http_server import HttpServer  # noqa: E402
from settings import SettingsError, read_settings  # noqa: E402
from storage import Storage, StorageError  # noqa: E402


async def run(storage_class: type[Storage]) -> None:
    settings = read_settings()
    storage = storage_class(settings.data)
    recovered = storage.recover(settings.voters)
    print(f"{settings.id} starts in term {recovered.term} with {len(recovered.entries)} entries", flush=True)
    # Every acknowledged write is on disk already, so a node can stop at any moment.
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, lambda: os._exit(0))
    driver = Driver(settings, storage, recovered)
    await driver.start()
    await HttpServer(Contract(driver).respond).start(*settings.listen_client)
    await asyncio.Event().wait()


def main(storage_class: type[Storage]) -> None:
    try:
        asyncio.run(run(storage_class))
    except (SettingsError, StorageError, OSError) as error:
        sys.exit(f"{error}")


if __name__ == "__main__":
    main(Storage)
