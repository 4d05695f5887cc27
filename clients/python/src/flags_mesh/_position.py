import time
from http.client import HTTPMessage

from ._store import AGREEMENT_SECONDS, lacks_peers


class Position:
    """Compares what a client has loaded with what its stream has announced.

    A node announces each change once, but a load balancer can pass the load to a node that does not have it yet.
    """

    def __init__(self, root: str | None = None) -> None:
        """`root` is the one at the start of a stream."""
        self.is_behind = False
        """True while the client may lack an announced change. It must then load again, and cannot build on events."""
        self.announce(root)

    def announce(self, root: str | None) -> None:
        # Scheduled changes add their time, which responses do not have.
        self._root = root and root.partition(".")[0]
        self._announced_at = time.monotonic()

    def loaded(self, root: str | None, headers: HTTPMessage) -> None:
        """Notes the root of a response.

        If it differs from the announced one, it can be older or newer. It counts as newer after the nodes have had time
        to agree.
        """
        is_recent = time.monotonic() - self._announced_at < AGREEMENT_SECONDS
        self.is_behind = bool(self._root) and root != self._root and (is_recent or lacks_peers(headers))
