"""A service for gunicorn or uWSGI. Each forked worker opens its own stream."""

import os
from collections.abc import Callable
from typing import Any

from flags_mesh import FlagsClient

flags = FlagsClient.connect([os.environ["FLAGS_URL"]], api_key=os.environ.get("FLAGS_API_KEY"), report_interval=2)


def application(request: dict[str, Any], respond: Callable[..., object]) -> list[bytes]:
    user = {"targetingKey": request["PATH_INFO"].strip("/")}
    respond("200 OK", [("Worker", str(os.getpid()))])
    return [b"on" if flags.is_enabled("pay", user) else b"off"]
