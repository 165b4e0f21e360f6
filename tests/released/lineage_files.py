# SPDX-License-Identifier: MIT
"""Moves a recorded witness file and journal to this machine and time.  The layouts are those of 0.4.0."""
import hashlib
import struct
from pathlib import Path

WITNESS = "witness.default"
STREAM = {"x-queue-type": "stream", "x-max-age": "259200s", "x-stream-max-segment-size-bytes": 16 << 20}
MACHINE, POSITIONS = slice(8, 16), 32
RINGS = 4096, 4096 + (4 << 20)
ACQUAINTANCE_TIMES = 64, 72
NOTE_TIMES, NOTE_SIZE = (24, 48), 64
ENTRY, ENTRY_TIME, PIECE = struct.Struct(">BQQI"), 9, 4


def add(data, layout, at, number):
    struct.pack_into(layout, data, at, struct.unpack_from(layout, data, at)[0] + number)


def without_machine(witness):
    data = bytearray(witness)
    data[MACHINE] = bytes(8)
    return data


def moved_witness(witness, shift_us):
    """The file knows one lineage, and its rings have not wrapped."""
    data, machine_id = bytearray(witness), Path("/etc/machine-id")
    data[MACHINE] = hashlib.sha256(b"inboxd" + (machine_id.read_bytes() if machine_id.exists() else b"")).digest()[:8]
    for at in ACQUAINTANCE_TIMES:
        add(data, "<q", at, shift_us)
    first, *ends = struct.unpack_from("<3Q", data, POSITIONS)
    for ring, end in zip(RINGS, ends):
        note = ring
        while note < ring + end - first:
            for at in NOTE_TIMES:
                add(data, "<q", note + at, shift_us)
            note += (struct.unpack_from("<I", data, note + NOTE_SIZE)[0] + 7) // 8 * 8 + 8
    return data


def moved_page(page, shift_us):
    data, at = bytearray(page), 4
    while at < len(data):
        kind, _, _, size = ENTRY.unpack_from(data, at)
        if kind != PIECE:
            add(data, ">Q", at + ENTRY_TIME, shift_us)
        at += ENTRY.size + size
    return bytes(data)
