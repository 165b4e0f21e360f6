# SPDX-License-Identifier: MIT
"""Runs the steps as a Celery task, with Django if DJANGO_SETTINGS_MODULE is set, and otherwise with SQLAlchemy."""
import contextlib
import os

from celery import Celery, signals

from steps import NEXT, Steps

app = Celery("steps", broker=os.environ["AMQP_URL"], backend="rpc://")
app.conf.task_default_queue = os.environ["QUEUE"]
after_task = contextlib.ExitStack()
signals.task_postrun.connect(lambda **_: after_task.close(), weak=False)


class TaskSteps(Steps):
    def send(self, word):
        app.send_task("next", (word,), queue=NEXT, ignore_result=True)

    def retry(self):
        if step.request.retries == 0:
            raise step.retry(countdown=0)

    def resume(self):
        """Sends the words that the table mails has, and fails."""
        with self.transaction():
            for word, in self.execute("SELECT order_id FROM mails ORDER BY 1").fetchall():
                self.send(f"<{word}>")
        self.fail()

    def abandon(self):
        """Leaves a transaction that has written to the signal task_postrun, which rolls it back."""
        after_task.enter_context(contextlib.suppress(ZeroDivisionError))
        after_task.enter_context(self.transaction())
        after_task.callback(lambda: 1 / 0)
        self.write("undone")
        return "<result>"


if "DJANGO_SETTINGS_MODULE" in os.environ:
    from django.db import connection, transaction

    class OrmSteps(TaskSteps):
        transaction, after_commit = staticmethod(transaction.atomic), staticmethod(transaction.on_commit)

        def execute(self, statement, *parameters):
            cursor = connection.cursor()
            cursor.execute(statement, parameters)
            return cursor
else:
    from sqlalchemy import create_engine, event, orm
    Session = orm.sessionmaker(create_engine(os.environ["DATABASE_URL"]))

    class OrmSteps(TaskSteps):
        @contextlib.contextmanager
        def transaction(self):
            with Session.begin() as self.session:
                yield

        def execute(self, statement, *parameters):
            return self.session.connection().exec_driver_sql(statement, parameters)

        def after_commit(self, hook):
            event.listen(self.session, "after_commit", lambda _: hook())


@app.task(name="step")
def step(name):
    return getattr(OrmSteps(), name)()
