# SPDX-License-Identifier: MIT
"""Connects to the port of DATABASE_URL in the way that its message names, and writes that name if all is as
it must be."""
import os
import socket
import struct
import threading
import urllib.parse

import psycopg2

act = os.environ["INBOXD_MESSAGE_ID"]
url = os.environ["DATABASE_URL"]
parts = urllib.parse.urlsplit(url)


def is_refused(password):
    try:
        psycopg2.connect(url, password=password)
    except psycopg2.OperationalError as error:
        return "wrong password for this port" in str(error)
    return False


def stranger(data):
    connection = socket.create_connection((parts.hostname, parts.port))
    connection.sendall(data)
    return connection


def read_to_end(connection):
    try:
        return b"".join(iter(lambda: connection.recv(4096), b""))
    except ConnectionResetError:
        return b""


if act == "wrong":
    assert all(map(is_refused, ["x", parts.password[:-1], parts.password + "0", parts.password[::-1]]))
    packet = struct.pack("!I", 3 << 16) + b"user\0inboxd\0\0"
    query = b"INSERT INTO effect (key) VALUES ('stranger')\0"
    login = struct.pack("!I", len(packet) + 4) + packet
    assert b"28P01" in read_to_end(stranger(login + b"Q" + struct.pack("!I", len(query) + 4) + query))
    for garbage in b"GET / HTTP/1.1\r\n\r\n", bytes(8):
        assert read_to_end(stranger(garbage)) == b""
if act == "crowd":
    idle = [stranger(b"\0") for _ in range(400)]
if act.startswith("password"):
    act += " " + parts.password

db = psycopg2.connect(url, sslmode="disable" if act == "plain" else "require")
db.autocommit = True
cursor = db.cursor()
if act == "large":
    cursor.execute("SELECT repeat(%s, 3)", ("x" * 3000000,))
    assert len(cursor.fetchone()[0]) == 9000000
if act == "cancel":
    threading.Timer(0.5, db.cancel).start()
    try:
        cursor.execute("SELECT pg_sleep(1000)")
    except psycopg2.errors.QueryCanceled as error:
        assert "user request" in str(error)
cursor.execute("INSERT INTO effect (key) VALUES (%s)", (act,))
