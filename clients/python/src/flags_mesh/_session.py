import os
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from ._follower import Follower
from ._hosts import forked_from_blocked_master, forks_without_hooks
from ._nodes import Nodes
from ._remote import RemoteEvaluator
from ._reporter import Reporter
from ._settings import Settings
from ._store import Store, log
from ._transport import NodeError, Transport

_RESTART_SECONDS: Final = 1


class Session:
    """The threads, locks and sockets of a client. They belong to one process, and a forked one creates its own."""

    def __init__(self, settings: Settings, store: Store, earlier: "Session | None" = None) -> None:
        self.pid = os.getpid()
        self.settings = settings
        self._closed = threading.Event()
        self.transport = Transport(settings)
        self.nodes: Nodes = earlier.nodes if earlier else Nodes(settings)
        self.follower: Follower = Follower(settings, store, self.transport, self.nodes)
        if earlier:
            self.follower.fresh_until = earlier.follower.fresh_until
            if forked_from_blocked_master():
                self.follower.blocked_parent_id = earlier.follower.id
        self.reporter = Reporter(self.transport, store.tallies, self.nodes, settings.report_interval)
        self.remote = RemoteEvaluator(self.transport, lambda: self.nodes.current, settings.remote_timeout)
        self._following = self._supervised("follower", self.follower.step, self.follower.fail)
        self._started = threading.Lock()

    def start(self) -> bool:
        """Starts the threads once. Returns false if this process must have none."""
        if self.settings.serverless or forks_without_hooks():
            return False
        if self._started.acquire(blocking=False):
            self.follower.settled.clear()
            notifier = self.follower.notifier
            notifier.thread = self._supervised("notifier", notifier.step, log.warning)
            notifier.thread.start()
            self._following.start()
            self._supervised("reporter", self.reporter.step, self.reporter.fail).start()
        return True

    def _supervised(self, name: str, step: Callable[[], float], fail: Callable[[NodeError], None]) -> threading.Thread:
        """Returns a thread that repeats a step until `close`, whatever it raises. A step returns its next delay."""

        def repeat() -> None:
            failure: BaseException | None = None
            while not self._closed.is_set():
                try:
                    if self.transport.is_abandoned:
                        # gevent's threads survive a fork, but `threading` forgets them and raises if they exit.
                        threading.Event().wait()
                    if failure:
                        with suppress(Exception):
                            fail(NodeError(f"The {name} failed: {failure!r}"))
                    self._closed.wait(_RESTART_SECONDS if failure else step())
                    failure = None
                except BaseException as error:
                    # Without memory, even logging raises, so all handling happens inside the try block.
                    failure = error

        return threading.Thread(target=repeat, name=f"flags-mesh {name}", daemon=True)

    @property
    def is_in_listener(self) -> bool:
        return threading.current_thread() in (self._following, self.follower.notifier.thread)

    def close(self) -> None:
        self._closed.set()
        self.reporter.stop()
        try:
            self.reporter.flush()
        except NodeError as error:
            log.warning("dropped the last reports: %s", error)
        self.follower.stop()
        self.follower.say_goodbye(self.follower.id)
        self.transport.close()
        if self._following.is_alive() and not self.is_in_listener:
            # The follower writes the cache when its stream ends.
            self._following.join(timeout=2)
