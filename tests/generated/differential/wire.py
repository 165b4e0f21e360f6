# SPDX-License-Identifier: MIT
"""This small client of PostgreSQL's wire protocol notes all that the server says.

A program is started for each message, so this imports only what is built into Python.
"""
import _socket

TIMEOUT_S = 60
LOST = "connection lost"
REPORTED = ("DateStyle", "TimeZone")  # drivers need these settings to read values


def number(value, size=4):
    return value.to_bytes(size, "big", signed=True)


def string(text):
    return text.encode() + b"\0"


def frame(kind, payload=b""):
    return kind + number(len(payload) + 4) + payload


def row_of(payload):
    values, at = [], 2
    while at < len(payload):
        size = int.from_bytes(payload[at:at + 4], "big", signed=True)
        values.append(None if size < 0 else payload[at + 4:at + 4 + size].decode())
        at += 4 + max(size, 0)
    return tuple(values)


def errors_in(answer):
    """Returns the SQLSTATEs in an answer."""
    return [value for kind, value in answer if kind == "error"]


class Connection:
    """Uses a Unix socket.  An answer is a list of pairs: row, copy, tag, error, setting or status, and a value.

    Methods raise OSError if the connection is lost.
    """

    def __init__(self):
        self.socket = _socket.socket(_socket.AF_UNIX)
        self.socket.settimeout(TIMEOUT_S)
        self.received = b""
        self.status = "I"
        self.settings = {}
        self.names = {}  # maps the text of each prepared statement to its name
        self.names_used = 0
        self.parsing = []

    def open(self, path, parameters):
        self.socket.connect(path)
        pairs = b"".join(string(name) + string(value) for name, value in parameters.items())
        self.socket.sendall(frame(b"", number(3 << 16) + pairs + b"\0"))
        return self.read_answer()

    def close(self, is_polite=True):
        """Returns when the server has ended the session, and so has released its locks."""
        try:
            if is_polite:
                self.socket.sendall(frame(b"X"))
            self.socket.shutdown(_socket.SHUT_WR)
            while self.socket.recv(4096):
                pass
        except OSError:
            pass
        self.socket.close()

    def query(self, sql, copy_data=""):
        """Sends one Query of the simple protocol."""
        self.socket.sendall(frame(b"Q", string(sql)))
        return self.read_answer(copy_data)

    def pipeline(self, statements):
        """Sends each (sql, values, is_named) by the extended protocol, and then one Sync."""
        frames, self.parsing = [], []
        for sql, values, is_named in statements:
            name = self.names.get(sql, "") if is_named else ""
            if not name:
                if is_named:
                    self.names_used += 1
                    name = f"s{self.names_used}"
                self.parsing.append((sql, name))
                frames.append(frame(b"P", string(name) + string(sql) + number(0, 2)))
            bound = b"".join(number(-1) if value is None else number(len(value.encode())) + value.encode()
                             for value in values)
            frames += [frame(b"B", b"\0" + string(name) + number(0, 2) + number(len(values), 2) + bound + number(0, 2)),
                       frame(b"D", b"P\0"), frame(b"E", b"\0" + number(0))]
        self.socket.sendall(b"".join(frames) + frame(b"S"))
        return self.read_answer()

    def take(self, size):
        while len(self.received) < size:
            more = self.socket.recv(65536)
            if not more:
                raise ConnectionResetError(LOST)
            self.received += more
        data, self.received = self.received[:size], self.received[size:]
        return data

    def read_answer(self, copy_data=""):
        answer, before = [], dict(self.settings)
        while True:
            head = self.take(5)
            kind, payload = head[:1], self.take(int.from_bytes(head[1:], "big") - 4)
            if kind == b"D":
                answer.append(("row", row_of(payload)))
            elif kind == b"d":
                answer.append(("copy", payload.decode()))
            elif kind == b"C":
                answer.append(("tag", payload[:-1].decode()))
            elif kind == b"E":
                answer += [("error", field[1:].decode()) for field in payload.split(b"\0") if field[:1] == b"C"]
            elif kind == b"G":
                self.socket.sendall(frame(b"d", copy_data.encode()) + frame(b"c"))
            elif kind == b"S":
                name, value, _ = payload.decode().split("\0")
                self.settings[name] = value
            elif kind == b"1":
                sql, name = self.parsing.pop(0)
                if name:
                    self.names[sql] = name
            elif kind == b"R" and payload != number(0):
                raise PermissionError("the server asks for a password")
            elif kind == b"Z":
                self.status = payload.decode()
                changed = [name for name in REPORTED if self.settings.get(name) != before.get(name)]
                return answer + [("setting", f"{name}={self.settings[name]}") for name in changed] + [
                    ("status", self.status)]
