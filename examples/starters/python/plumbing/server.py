"""A TCP server with a thread for each connection."""

import sys
import threading
from socketserver import BaseRequestHandler, ThreadingTCPServer
from typing import Any

from .settings import address_of


class Server(ThreadingTCPServer):  # ThreadingHTTPServer would look up its host name, which can be slow on macOS
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 256

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], OSError):  # the lab breaks connections on purpose
            super().handle_error(request, client_address)


def serve(address: str, handler: type[BaseRequestHandler]) -> None:
    threading.Thread(target=Server(address_of(address), handler).serve_forever, daemon=True).start()
