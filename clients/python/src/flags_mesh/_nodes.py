import random
import time
from collections.abc import Callable
from http.client import HTTPMessage
from typing import Final, TypeVar

from ._settings import Settings, is_node_url
from ._transport import NodeError

_Result = TypeVar("_Result")

ROUND_MIN: Final = 3
"""Attempts in a round, also with one URL, because a load balancer selects another node for each."""
_FAILURES_PER_SIDE: Final = 2
"""Consecutive failures after which the client changes between near and distant nodes."""
_REST_SECONDS: Final = 10
"""Time for which a node that has failed comes last, even if it is near."""


class Nodes:
    """The nodes that a client knows. It has no lock, so that a forked process can continue with it."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self.current = random.choice(settings.urls)
        self.failed_at: dict[str, float] = dict.fromkeys(settings.urls, 0)
        self._distant: frozenset[str] = frozenset()

    def leave(self, node: str, failures: int = 1) -> None:
        """Selects the next node after this number of consecutive failures."""
        now = time.monotonic()
        failed_at = self.failed_at = {**self.failed_at, node: now}
        wants_near = (failures - 1) % (2 * _FAILURES_PER_SIDE) < _FAILURES_PER_SIDE

        def rank(other: str) -> tuple[bool, bool, float, float]:
            is_resting = failed_at[other] > 0 and now - failed_at[other] < _REST_SECONDS
            return is_resting, (other in self._distant) == wants_near, failed_at[other], random.random()

        self.current = min(failed_at, key=rank)

    def at_any(self, send: Callable[[str], _Result]) -> _Result:
        """Tries one node after the other. Raises the NodeError of the last one, or of one that rejects the request."""
        for failures in range(1, ROUND_MIN):
            try:
                return send(node := self.current)
            except NodeError as error:
                if 400 <= error.status < 500:
                    raise
                self.leave(node, failures)
        return send(self.current)

    def learn(self, node: str, headers: HTTPMessage) -> None:
        named, urls = headers.get("flags-nodes"), self._settings.urls
        if named is None or not self._settings.discover:
            return
        # A client with HTTPS never sends its key unencrypted.
        scheme = "https:" if any(url.startswith("https:") for url in urls) else "http"
        others = [url for url in map(str.strip, named.split(",")) if url.startswith(scheme) and is_node_url(url)]
        if node in self._distant:
            # A distant node does not know what is near the client.
            self._distant |= set(others) - set(self.failed_at)
        else:
            self._distant = frozenset(map(str.strip, headers.get("flags-distant-nodes", "").split(",")))
        self.failed_at = {known: self.failed_at.get(known, 0) for known in (*urls, node, *others)}
