# SPDX-License-Identifier: MIT
from celery import shared_task
from django.db import transaction

from .models import Mail, Order


@shared_task
def book(order_id, total):
    with transaction.atomic():
        order = Order.objects.create(id=order_id, total=total)
        transaction.on_commit(lambda: mail.delay(order.id))


@shared_task
def mail(order_id):
    Mail.objects.create(order_id=order_id)
