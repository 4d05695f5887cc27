import os
import threading

from ._follower import Follower
from ._hosts import forks_without_hooks
from ._nodes import Nodes
from ._remote import RemoteEvaluator
from ._reporter import Reporter
from ._settings import Settings
from ._store import Store, log
from ._transport import NodeError, Transport


class Session:
    """The threads, locks and sockets of a client. They belong to one process, and a forked one creates its own."""

    def __init__(self, settings: Settings, store: Store, earlier: "Session | None" = None) -> None:
        self.pid = os.getpid()
        self.settings = settings
        self.transport = Transport(settings)
        self.nodes: Nodes = earlier.nodes if earlier else Nodes(settings)
        self.follower: Follower = Follower(settings, store, self.transport, self.nodes)
        if earlier:
            self.follower.fresh_until = earlier.follower.fresh_until
        self.reporter = Reporter(self.transport, store.tallies, self.nodes, settings.report_interval)
        self.remote = RemoteEvaluator(self.transport, lambda: self.nodes.current, settings.remote_timeout)
        self._following = threading.Thread(target=self.follower.run, name="flags-mesh follower", daemon=True)
        self._started = threading.Lock()

    def start(self) -> bool:
        """Starts the threads once. Returns false if this process must have none."""
        if self.settings.serverless or forks_without_hooks():
            return False
        if self._started.acquire(blocking=False):
            self.follower.settled.clear()
            self._following.start()
            threading.Thread(target=self.reporter.run, name="flags-mesh reporter", daemon=True).start()
        return True

    @property
    def is_in_listener(self) -> bool:
        return self._following is threading.current_thread()

    def close(self) -> None:
        self.reporter.stop()
        try:
            self.reporter.flush()
        except NodeError as error:
            log.warning("dropped the last reports: %s", error)
        self.follower.stop()
        self.transport.close()
        if self._following.is_alive() and not self.is_in_listener:
            # The follower writes the cache before it ends.
            self._following.join(timeout=2)
