# SPDX-License-Identifier: MIT
import json
import os

import dj_database_url

SECRET_KEY = "shop"
USE_TZ = True
INSTALLED_APPS = ["shop"]
DATABASES = {"default": dj_database_url.config(os.environ.get("URL_IN", "DATABASE_URL"), conn_max_age=600)}
CELERY_BROKER_URL = os.environ["AMQP_URL"]
CELERY_BROKER_TRANSPORT_OPTIONS = {"confirm_publish": True}
CELERY_TASK_DEFAULT_QUEUE = os.environ["QUEUE"]
CELERY_TASK_ACKS_LATE = True
globals().update(json.loads(os.environ.get("SETTINGS", "{}")))
