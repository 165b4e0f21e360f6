# SPDX-License-Identifier: MIT
"""The workers run this application, which has the tasks and the settings of the suite's fixtures."""
import os

from celery.contrib.testing.app import TestApp
from t.integration.tasks import ClassBasedAutoRetryTask

backend = os.environ["TEST_BACKEND"]
app = TestApp(enable_logging=True, set_as_current=True, config={
    "broker_url": os.environ["TEST_BROKER"],
    "result_backend": "db+" + os.environ["DATABASE_URL"] if backend.startswith("db+") else backend,
    "result_extended": True,
    "worker_hijack_root_logger": True,
})
app.register_task(ClassBasedAutoRetryTask)
