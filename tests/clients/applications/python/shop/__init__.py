# SPDX-License-Identifier: MIT
"""This is a Django project with Celery, laid out as Celery's manual says.  It knows nothing of inboxd."""
from .celery import app as celery_app

__all__ = ["celery_app"]
