# SPDX-License-Identifier: MIT
"""Forwards connections to a server on the loopback address, and cuts them."""
import contextlib
import socket
import threading


class Forwarder:
    def __init__(self, port):
        self.target, self.pairs, self.is_open, self.orphans = ("127.0.0.1", int(port)), [], True, set()
        self.refused = 0
        self.recorded = None  # If a test sets a dictionary, it gets the bytes that each socket has received.
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while client := self.listener.accept()[0]:
                if not self.is_open:
                    client.close()
                    self.refused += 1
                    continue
                pair = client, socket.create_connection(self.target)
                self.pairs.append(pair)
                for source, sink in pair, pair[::-1]:
                    sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=self.copy, args=(source, sink), daemon=True).start()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if self.recorded is not None:
                    self.recorded.setdefault(source, bytearray()).extend(data)
                sink.sendall(data)
        if sink not in self.orphans:
            self.end(sink)

    @staticmethod
    def end(connection):
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)

    def cut(self, tells_server=True):
        for client, server in list(self.pairs):
            if not tells_server:
                self.orphans.add(server)
            self.end(client)

    def close(self):
        for connection in self.listener, *(end for pair in self.pairs for end in pair):
            self.end(connection)
            connection.close()
