# SPDX-License-Identifier: MIT
"""These are Django's settings.  They do not read DATABASE_URL."""
import os
from urllib.parse import urlsplit

url = urlsplit(os.environ["PROJECT_DATABASE"])
SECRET_KEY = "project"
USE_TZ = True
INSTALLED_APPS = ["django_celery_results"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": url.hostname, "PORT": url.port,
                         "USER": url.username, "PASSWORD": url.password, "NAME": url.path[1:], "CONN_MAX_AGE": 600}}
