"""Servers that fork or patch the interpreter after they have loaded the application.

gevent replaces names in `threading` and `ssl`, so this package imports only these modules, and no names from them.
"""

import os
import sys
from collections.abc import Callable
from importlib import import_module
from traceback import walk_stack


def forks_without_hooks() -> bool:
    """True while uWSGI loads the application. Its workers hang if another thread runs during their fork."""
    uwsgi = sys.modules.get("uwsgi")
    if uwsgi is None or not hasattr(uwsgi, "worker_id"):
        return False
    return uwsgi.worker_id() == 0 and uwsgi.masterpid() in (0, os.getpid())


def _has_greenlets() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and monkey.is_module_patched("threading")


def forked_from_blocked_master() -> bool:
    """Call it in a fork hook. gunicorn's master never yields to gevent, so a client there cannot confirm changes."""
    modules = (frame.f_globals.get("__name__", "") for frame, _ in walk_stack(sys._getframe()))
    callers = (name for name in modules if not name.startswith(("flags_mesh.", "gevent.")))
    return _has_greenlets() and next(callers, "") == "gunicorn.arbiter"


def detach_event_loop() -> bool:
    """Call it first after a fork. Returns true if threads are gevent's greenlets, which survive the fork."""
    if not _has_greenlets():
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
