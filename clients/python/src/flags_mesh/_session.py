import os
from threading import Thread, current_thread

from ._follower import Follower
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
        self.follower: Follower = Follower(settings, store, self.transport, earlier.follower if earlier else None)
        self.reporter = Reporter(self.transport, store.tallies, self._node, settings.report_interval)
        self.remote = RemoteEvaluator(self.transport, self._node, settings.remote_timeout)
        self._following = Thread(target=self.follower.run, name="flags-mesh follower", daemon=True)

    def _node(self) -> str:
        return self.follower.node

    def start(self) -> None:
        self._following.start()
        Thread(target=self.reporter.run, name="flags-mesh reporter", daemon=True).start()

    def close(self) -> None:
        self.reporter.stop()
        try:
            self.reporter.flush()
        except NodeError as error:
            log.warning("dropped the last reports: %s", error)
        self.follower.stop()
        self.transport.close()
        if self._following.is_alive() and self._following is not current_thread():
            # The follower writes the cache before it ends.
            self._following.join(timeout=2)
