"""Servers that fork or patch the interpreter after they have loaded the application.

gevent replaces names in `threading` and `ssl`, so this package imports only these modules, and no names from them.
"""

import os
import sys
from collections.abc import Callable
from importlib import import_module


def forks_without_hooks() -> bool:
    """True while uWSGI loads the application. Its workers hang if another thread runs during their fork."""
    uwsgi = sys.modules.get("uwsgi")
    if uwsgi is None or not hasattr(uwsgi, "worker_id"):
        return False
    return uwsgi.worker_id() == 0 and uwsgi.masterpid() in (0, os.getpid())


def detach_event_loop() -> bool:
    """Call it first after a fork. Returns true if threads are gevent's greenlets, which survive the fork."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey is None or not monkey.is_module_patched("threading"):
        return False
    # gevent does this only after Python's fork hooks. Until then, the child would consume its parent's socket events.
    import_module("gevent").reinit()
    return True


def after_patches(start: Callable[[], object]) -> None:
    """Calls `start` now, or when gevent has patched the process. Earlier threads and locks would fail afterwards."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey is None or monkey.is_module_patched("threading"):
        start()
        return
    events = import_module("gevent.events")
    events.subscribers.append(lambda event: isinstance(event, events.GeventDidPatchAllEvent) and start())
