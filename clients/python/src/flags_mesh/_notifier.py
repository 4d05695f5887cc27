import threading
from typing import Final

from ._store import Store, log

_PATIENCE_SECONDS: Final = 2


class Notifier:
    """Calls listeners on their own thread, so that a blocked one cannot hold up changes."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._condition = threading.Condition()
        self._pending: dict[str, None] = {}
        """The keys for the next call, in order. Merging changes limits the memory behind a blocked listener."""
        self._is_busy = self._is_stopped = False
        self.thread: threading.Thread | None = None
        """None in a process without threads, where listeners run during `refresh`."""
        self.warning: str | None = None

    def add(self, keys: list[str]) -> None:
        if self.thread is None:
            self._store.on_change(keys)
            return
        with self._condition:
            self._condition.notify_all()
            self._pending |= dict.fromkeys(keys)
            self._is_busy = True

    def wait(self) -> None:
        """Gives the listeners time to finish before the next change, unless they are already behind."""
        if self.warning or self.thread is threading.current_thread():
            return
        with self._condition:
            if self._condition.wait_for(lambda: not self._is_busy or self._is_stopped, _PATIENCE_SECONDS):
                return
            self.warning = "A listener is blocked. Flags stay current, but other listeners have to wait."
        log.warning("a listener is blocked")

    def step(self) -> float:
        with self._condition:
            while not self._pending and not self._is_stopped:
                self._is_busy, self.warning = False, None
                self._condition.notify_all()
                self._condition.wait()
            keys, self._pending = list(self._pending), {}
        if keys:
            self._store.on_change(keys)
        return 0

    def stop(self) -> None:
        with self._condition:
            self._is_stopped = True
            self._condition.notify_all()
