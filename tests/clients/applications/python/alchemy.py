# SPDX-License-Identifier: MIT
"""This shop uses Celery and SQLAlchemy.  It knows nothing of inboxd."""
import os

from celery import Celery
from sqlalchemy import Column, Numeric, Text, create_engine, event
from sqlalchemy.orm import declarative_base, sessionmaker

app = Celery("alchemy", broker=os.environ["AMQP_URL"])
app.conf.update(task_default_queue=os.environ["QUEUE"], task_acks_late=True,
                broker_transport_options={"confirm_publish": True})
Session = sessionmaker(create_engine(os.environ[os.environ.get("URL_IN", "DATABASE_URL")]))
Base = declarative_base()


class Order(Base):
    __tablename__ = "orders"
    id = Column(Text, primary_key=True)
    total = Column(Numeric)


class Mail(Base):
    __tablename__ = "mails"
    order_id = Column(Text, primary_key=True)


@app.task(name="shop.tasks.book")
def book(order_id, total):
    with Session.begin() as session:
        session.add(Order(id=order_id, total=total))
    mail.delay(order_id)


@app.task
def mail(order_id):
    with Session.begin() as session:
        session.add(Mail(order_id=order_id))


@app.task
def hooks():
    def look(_):
        with create_engine(os.environ["DIRECT_URL"]).connect() as other:
            seen = other.exec_driver_sql("SELECT count(*) FROM orders").scalar()
        mail.delay(f"saw {seen}")

    with Session() as session:
        order = Order(id="hooked")
        event.listen(session, "after_commit", look)
        event.listen(session, "after_commit", lambda _: mail.delay(order.id))
        session.add(order)
        session.commit()

    with Session() as session:
        event.listen(session, "after_commit", lambda done: [mail.delay(each) for each in done.info.pop("mails")])
        for each in "first", "second":
            session.connection()
            session.info["mails"] = [each]
            session.commit()
