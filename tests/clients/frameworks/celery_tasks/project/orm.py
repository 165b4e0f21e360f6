# SPDX-License-Identifier: MIT
"""Gives the tasks one interface to Django and SQLAlchemy."""
import contextlib
import os

if "DJANGO_SETTINGS_MODULE" in os.environ:
    from django import db

    @contextlib.contextmanager
    def transaction(after_commit=None):
        with db.transaction.atomic(), db.connection.cursor() as cursor:
            if after_commit:
                db.transaction.on_commit(after_commit)
            yield cursor.execute
else:
    from sqlalchemy import create_engine, event, orm, pool
    Session = orm.sessionmaker(create_engine(os.environ["PROJECT_DATABASE"], poolclass=pool.NullPool))

    @contextlib.contextmanager
    def transaction(after_commit=None):
        with Session.begin() as session:
            if after_commit:
                event.listen(session, "after_commit", lambda _: after_commit())
            yield session.connection().exec_driver_sql


def write(text, after_commit=None):
    with transaction(after_commit) as execute:
        execute("INSERT INTO mails VALUES (%s)", (str(text),))
