#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""asyncpg: every statement is prepared, with a Flush in between; its pool resets a connection that comes back."""
import asyncio
import json
import sys

import asyncpg

message = json.load(sys.stdin)
key = message["id"]

ORDER = "INSERT INTO orders VALUES ($1, $2)"
LINE = "INSERT INTO lines VALUES ($1, $2)"


async def note(db, what):
    await db.execute("INSERT INTO notes VALUES ($1, $2)", key, what)


async def order(db, total, item, **kind):
    async with db.transaction(**kind):
        await db.execute(ORDER, key, total)
        await db.execute(LINE, key, item)


async def ok(db):
    await order(db, 1, "a")
    sys.exit(0)  # without closing the connection


async def crash(db):
    await order(db, 1, "a")
    sys.exit(1)


async def redo(db):
    try:
        async with db.transaction():
            await db.execute(ORDER, key, 1)
            await db.execute(ORDER, key, 1)
    except asyncpg.UniqueViolationError:
        await order(db, 2, "b")


async def caught(db):
    await db.execute(ORDER, key, 1)
    try:
        await db.execute(ORDER, key, 1)
    except asyncpg.PostgresError as e:
        await note(db, e.sqlstate)
    await db.execute(LINE, key, "a")


async def copy(db):
    await db.copy_records_to_table("lines", records=[(key, item) for item in "xyz"])


async def prepared(db):
    line = await db.prepare(LINE)
    await line.fetch(key, "a")
    await line.fetch(key, "b")


async def own(db):
    await order(db, 1, "a")
    await note(db, str(await db.fetchval("SELECT count(*) FROM orders WHERE id = $1", key)))


async def second(db):
    async with db.transaction():
        await db.execute(ORDER, key, 1)
        other = await asyncpg.connect()
        await other.execute(LINE, key, "a")
        await other.close()


async def pool(_):
    async def one(connections, item):
        async with connections.acquire() as db, db.transaction():
            await db.execute(LINE, key, item)
            await db.execute("UPDATE lines SET item = item WHERE id = $1 AND item = $2", key, item)

    async with asyncpg.create_pool(min_size=4, max_size=5) as connections:
        await asyncio.gather(*(one(connections, item) for item in "123"))


async def lock(db):
    await db.execute("SELECT pg_advisory_lock(42)")
    await db.execute(LINE, key, "a")
    await db.execute("SELECT pg_advisory_unlock(42)")


async def settings(db):
    await db.execute("INSERT INTO notes VALUES ($1, current_setting('TimeZone')), ($1, $2)", key, "é")


async def vacuum(db):
    try:
        await db.execute("VACUUM orders")
        await note(db, "done")
    except asyncpg.PostgresError as e:
        await note(db, e.sqlstate)


async def deferred(db):
    try:
        async with db.transaction():
            await db.execute("INSERT INTO kids VALUES ($1, 'nobody')", key)
    except asyncpg.PostgresError as e:
        await note(db, e.sqlstate)


async def serializable(db):
    try:
        await order(db, 1, "a", isolation="serializable")
    except asyncpg.PostgresError as e:
        await note(db, e.sqlstate)


async def readonly(db):
    try:
        await order(db, 1, "a", readonly=True)
    except asyncpg.PostgresError as e:
        await note(db, e.sqlstate)
        await order(db, 2, "b")


async def main():
    zone = {"TimeZone": "Asia/Tokyo"} if message["do"] == "settings" else None
    db = await asyncpg.connect(server_settings=zone)
    await globals()[message["do"]](db)
    await db.close()


asyncio.run(main())
