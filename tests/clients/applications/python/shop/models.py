# SPDX-License-Identifier: MIT
from django.db import models


class Order(models.Model):
    id = models.TextField(primary_key=True)
    total = models.DecimalField(max_digits=12, decimal_places=2, null=True)

    class Meta:
        db_table = "orders"


class Mail(models.Model):
    order_id = models.TextField(primary_key=True)

    class Meta:
        db_table = "mails"
