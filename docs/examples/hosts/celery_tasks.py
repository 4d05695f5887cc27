"""Tasks of Celery. Its processes end without the handlers of `atexit`, so a signal sends the last reports."""

import os

from celery import Celery
from celery.signals import worker_process_shutdown

from flags_mesh import FlagsClient

app = Celery(config_source="celeryconfig")
flags = FlagsClient.connect([os.environ["FLAGS_URL"]], api_key=os.environ.get("FLAGS_API_KEY"))
worker_process_shutdown.connect(lambda **_: flags.close(), weak=False)


@app.task
def pay(user: str) -> str:
    return "on" if flags.is_enabled("pay", {"targetingKey": user}) else "off"
