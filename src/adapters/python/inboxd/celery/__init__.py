# SPDX-License-Identifier: MIT
"""Runs the tasks of a Celery application in place of its worker: python3 -m inboxd.celery -A shop."""
