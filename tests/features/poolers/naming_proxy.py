# SPDX-License-Identifier: MIT
"""Stands in for a pooler that keeps unnamed statements: the server gets each of them under a name."""
import contextlib
import itertools
import socket
import socketserver
import struct
import threading


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        with socket.create_connection(self.server.upstream) as server, contextlib.suppress(OSError, struct.error):
            threading.Thread(target=self.pass_answers, args=[server], daemon=True).start()
            body = self.read_body()
            server.sendall(struct.pack("!I", len(body) + 4) + body)
            names, name = (b"kept_%d" % number for number in itertools.count()), b""
            while kind := self.rfile.read(1):
                body = self.read_body()
                if kind == b"P" and body[0] == 0:
                    body = (name := next(names)) + body
                elif kind == b"B" and body[:2] == b"\0\0":
                    body = b"\0" + name + body[1:]
                server.sendall(kind + struct.pack("!I", len(body) + 4) + body)

    def read_body(self):
        return self.rfile.read(struct.unpack("!I", self.rfile.read(4))[0] - 4)

    def pass_answers(self, server):
        with contextlib.suppress(OSError):
            while data := server.recv(65536):
                self.request.sendall(data)


class NamingProxy(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, variables):
        super().__init__(("127.0.0.1", 0), Connection)
        self.upstream = variables["PGHOST"], int(variables["PGPORT"])
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
