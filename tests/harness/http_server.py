# SPDX-License-Identifier: MIT
"""The HTTP server of all tests.  A function says what it answers:

    with HttpServer(lambda request: Answer(201, request.body)) as server:
        post(server.url + "/orders")

The function runs in the thread of the connection, so it may wait.  It returns an Answer, or else:

a number  the status of an empty answer
bytes     they are sent as they are, and the connection is closed
None      the connection is closed without an answer
"""
import dataclasses
import email.message
import http.server
import select
import socket
import socketserver
import ssl
import sys
import threading
from typing import NamedTuple


@dataclasses.dataclass(eq=False)
class Request:
    method: str
    path: str
    headers: email.message.Message
    body: bytes
    client_port: int
    connection: socket.socket

    def is_abandoned(self):
        return bool(select.select([self.connection], [], [], 0)[0])


class Answer(NamedTuple):
    status: int
    body: bytes = b""
    headers: dict = {}  # A header whose value is None is left out.


class Connection(http.server.BaseHTTPRequestHandler):
    wbufsize = -1  # A small answer leaves in one packet.

    def setup(self):
        super().setup()
        self.protocol_version = "HTTP/1.1" if self.server.keeps_alive else "HTTP/1.0"

    def log_message(self, *_):
        pass

    def serve(self):
        size = int(self.headers.get("Content-Length", 0))
        request = Request(self.command, self.path, self.headers, self.rfile.read(size), self.client_address[1],
                          self.connection)
        answer = self.server.answer(request) if len(request.body) == size else None
        if answer is None or isinstance(answer, bytes):
            self.close_connection = True
            self.wfile.write(answer or b"")
            return
        status, body, headers = Answer(answer) if isinstance(answer, int) else answer
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(body)}).items():
            if value is not None:
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = serve


class HttpServer(socketserver.ThreadingTCPServer):
    """Serves on a free port of 127.0.0.1 within a `with` block.  A script calls serve_forever() instead.

    methods         other methods get the status 501
    keeps_alive     a connection may carry several requests
    keeps_requests  the list `requests` gets each request before it is answered
    listener        the descriptor of an inherited socket, which is used instead of a free port
    pem             a file with a certificate and its key, for TLS; a client must show the same certificate
    """
    daemon_threads = True
    request_queue_size = 512

    def __init__(self, respond, methods=("POST",), keeps_alive=False, keeps_requests=False, listener=None, pem=None):
        super().__init__(("127.0.0.1", 0), Connection, bind_and_activate=listener is None)
        self.respond, self.methods, self.keeps_alive = respond, methods, keeps_alive
        self.requests = [] if keeps_requests else None
        if listener is not None:
            self.socket.close()
            self.socket = socket.socket(fileno=listener)
        if pem:
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=pem)
            context.load_cert_chain(pem)
            context.verify_mode = ssl.CERT_REQUIRED
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if pem else 'http'}://127.0.0.1:{self.socket.getsockname()[1]}"

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.2,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def answer(self, request):
        if request.method not in self.methods:
            return 501
        if self.requests is not None:
            self.requests.append(request)
        return self.respond(request)

    def handle_error(self, request, client_address):
        """Prints the exception, unless it only says that the client is gone."""
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(request, client_address)
