import json
import math
import random
import time
from contextlib import suppress
from http.client import HTTPMessage
from threading import Event
from typing import Final

from ._position import Position
from ._settings import Settings, is_node_url
from ._store import Store, log
from ._transport import NodeError, Request, Transport

_SCHEMA: Final = "schema=3"

# Durations are in seconds.
_PATIENCE: Final = 0.5
"""First timeout for the start of a stream. It doubles with each round in which all nodes fail."""
_PATIENCE_MAX: Final = 10
_SILENCE: Final = 40
"""Timeout of a stream whose node names no heartbeat. Such nodes send a comment every 15 s."""
_MISSED_HEARTBEATS: Final = 3
_SHORT_LIVED: Final = 2
"""A stream that ends earlier counts as a failure."""
_DELAY_MAX: Final = 5
_RECHECK: Final = 5
"""Interval of checks while the node is isolated, or the client is ahead of it or behind it."""
_STALE_AFTER: Final = 5
_ROUND_MIN: Final = 3
"""Attempts in a round, also with one URL, because a load balancer selects another node for each."""
_FAILURES_PER_SIDE: Final = 2
"""Consecutive failures after which the client changes between near and distant nodes."""
_REST: Final = 10
"""Time for which a node that has failed comes last, even if it is near."""


class Follower:
    """Keeps the store current. Follows the stream of one node, and moves to another one when it fails."""

    def __init__(self, settings: Settings, store: Store, transport: Transport, earlier: "Follower | None") -> None:
        """`earlier` is the follower of the process from which this one was forked."""
        self._settings = settings
        self._store = store
        self._transport = transport
        self.node: str = earlier.node if earlier else random.choice(settings.urls)
        self.error: NodeError | None = None
        self.warning: str | None = earlier.warning if earlier else None
        self.settled = Event()
        """Set when the client has flags of a node, or when waiting for them is useless."""
        self._stopped = Event()
        self._failed_at: dict[str, float] = dict(earlier._failed_at) if earlier else dict.fromkeys(settings.urls, 0)
        self._distant: frozenset[str] = earlier._distant if earlier else frozenset()
        self._failures = 0
        self._fresh_until: float = earlier._fresh_until if earlier else -math.inf
        self._has_loaded: bool = earlier._has_loaded if earlier else False
        self._is_isolated = False
        self._position = Position()
        self._recheck_at = 0.0
        self._saved, self._save_at = store.ruleset, 0.0

    @property
    def is_fresh(self) -> bool:
        return not self._is_isolated and time.monotonic() < self._fresh_until

    def stop(self) -> None:
        self._stopped.set()
        self.settled.set()

    def run(self) -> None:
        while not self._stopped.is_set():
            try:
                # The load after a failed round is also the poll for proxies that block streams.
                if self._has_loaded and self._rounds == 0:
                    self._follow(self._patience)
                else:
                    self._load()
                    self._follow(self._load_timeout)
            except Exception as error:
                self._save()
                if not self._stopped.is_set():
                    self._fail_over(error if isinstance(error, NodeError) else NodeError(f"{self.node}: {error!r}"))
        self._save()

    @property
    def _rounds(self) -> int:
        return min(self._failures // max(_ROUND_MIN, len(self._failed_at)), 10)

    @property
    def _patience(self) -> float:
        return min(_PATIENCE * 2.0**self._rounds, _PATIENCE_MAX)

    @property
    def _load_timeout(self) -> float:
        return min(4 * self._patience, _PATIENCE_MAX)

    def _fail_over(self, error: NodeError) -> None:
        is_refused = error.status in (401, 403)
        self._failures += 1
        self._failed_at[self.node] = time.monotonic()
        self._fresh_until = min(self._fresh_until, time.monotonic() + _STALE_AFTER)
        # The end of one stream is normal.
        if is_refused or self._rounds > 0 or not self._has_loaded:
            if self.error is None or self.error.status != error.status:
                log.warning("cannot follow the changes of flags: %s", error)
            self.error = error
        if is_refused or (self._store.root is not None and self._failures >= len(self._failed_at)):
            self.settled.set()
        self.node = min(self._failed_at, key=self._rank)
        delay = _DELAY_MAX if is_refused else min(0.15 * 2**self._rounds, _DELAY_MAX)
        requested = min(error.retry_after, 60) if self._rounds > 0 else 0
        self._stopped.wait(requested + delay * random.uniform(0.2, 1))

    def _rank(self, node: str) -> tuple[bool, bool, float, float]:
        """Orders the nodes for the next attempt. The smallest result comes first."""
        failed_at = self._failed_at[node]
        is_resting = failed_at > 0 and time.monotonic() - failed_at < _REST
        wants_near = (self._failures - 1) % (2 * _FAILURES_PER_SIDE) < _FAILURES_PER_SIDE
        return is_resting, (node in self._distant) == wants_near, failed_at, random.random()

    def _load(self, is_whole: bool = False) -> None:
        # The cache can contain versions that the mesh has lost, so the first request is for all flags.
        root = self._store.root if self._has_loaded and not is_whole else None
        headers = {"accept": f"application/json;{_SCHEMA}", "accept-encoding": "gzip"}
        if root:
            headers["if-none-match"] = f'"{root}"'
        request = Request("/ruleset", self._load_timeout, None, {"since": root} if root else {}, headers)
        received, document = self._transport.send(self.node, request)
        if document is not None or not root:
            self._store.take(document, received)
        if root and self._store.is_ahead and self._store.is_complete(received):
            return self._load(is_whole=True)
        was_behind = self._position.is_behind
        self._position.loaded(self._store.root, received)
        if self._position.is_behind and not was_behind:
            self._recheck_at = time.monotonic() + _RECHECK / 10
        warning = received.get("flags-warning")
        if warning and warning != self.warning:
            log.warning("the node warns: %s", warning)
        self.warning, self._has_loaded = warning, True
        self._learn(received)
        self._note_contact(_STALE_AFTER)

    def _follow(self, timeout: float) -> None:
        """Returns if the client stops or has found a better node. Raises if the stream ends."""
        headers = {
            "accept": f"text/event-stream;{_SCHEMA}",
            "last-event-id": self._store.root or "",
            "flags-heartbeat": "true",
        }
        request = Request("/stream", timeout, None, {"definitions": "true"}, headers)
        with self._transport.stream(self.node, request) as stream:
            self._learn(stream.headers)
            self._position = Position(self._store.root)
            heartbeat_ms = int(stream.headers.get("flags-heartbeat", 0))
            silence = max(_MISSED_HEARTBEATS * heartbeat_ms / 1000, self._patience) if heartbeat_ms else _SILENCE
            stream.socket.settimeout(silence)
            is_isolated, started = self._is_isolated, time.monotonic()
            fields: dict[bytes, bytes] = {}
            for line in stream.lines:
                if line:
                    name, _, value = line.partition(b":")
                    fields[name] = value.strip()
                    continue
                event = fields.get(b"event", b"").decode()
                self._handle(event, fields.get(b"data", b"").decode())
                fields = {}
                # Behind a load balancer, other responses can come from other nodes than the stream.
                self._is_isolated = is_isolated = is_isolated or event == "isolated"
                self._note_contact(silence + _STALE_AFTER)
                if time.monotonic() - started > _SHORT_LIVED:
                    self._failures = 0
                if self._stopped.is_set() or self._recheck():
                    return
        raise NodeError(f"The stream of {self.node} has ended.")

    def _handle(self, event: str, data: str) -> None:
        if event == "confirm":
            # The node repeats its question if the answer is lost.
            with suppress(NodeError):
                self._transport.send(self.node, Request("/stream", self._patience, data))
        elif event in ("change", "resync"):
            change = json.loads(data)
            for key, version in change.get("flags", {}).items():
                if version is None:
                    self._store.note_deleted(key)
            self._position.announce(change.get("root"))
            # Only a response shows whether a warning still applies.
            if "ruleset" in change and not self.warning and not self._position.is_behind:
                self._store.take(change["ruleset"])
            else:
                self._load()

    def _recheck(self) -> bool:
        """Returns true if the client leaves an isolated node. It stays if all others have failed."""
        is_due = self._is_isolated or self._store.is_ahead or self._position.is_behind
        if not is_due or time.monotonic() < self._recheck_at:
            return False
        self._recheck_at = time.monotonic() + _RECHECK * random.uniform(0.5, 1.5)
        if not self._is_isolated:
            self._load()
            return False
        for node in random.sample(list(self._failed_at), min(_ROUND_MIN, len(self._failed_at))):
            with suppress(NodeError):
                # An empty confirmation is the smallest request that every client may send.
                headers, _ = self._transport.send(node, Request("/stream", self._patience, '{"confirm":""}'))
                if "flags-stale" not in headers:
                    self.node = node
                    return True
        return False

    def _learn(self, headers: HTTPMessage) -> None:
        self._is_isolated = "flags-stale" in headers
        named = headers.get("flags-nodes")
        if named is None or not self._settings.discover:
            return
        # A client with HTTPS never sends its key unencrypted.
        scheme = "https:" if any(url.startswith("https:") for url in self._settings.urls) else "http"
        others = [url for url in map(str.strip, named.split(",")) if url.startswith(scheme) and is_node_url(url)]
        if self.node in self._distant:
            # A distant node does not know what is near the client.
            self._distant |= set(others) - set(self._failed_at)
        else:
            self._distant = frozenset(map(str.strip, headers.get("flags-distant-nodes", "").split(",")))
        self._failed_at = {node: self._failed_at.get(node, 0) for node in (*self._settings.urls, self.node, *others)}

    def _note_contact(self, fresh_for: float) -> None:
        self.error = None
        self._fresh_until = time.monotonic() + fresh_for
        if time.monotonic() >= self._save_at:
            self._save()
        self.settled.set()

    def _save(self) -> None:
        if self._settings.cache and self._saved is not self._store.ruleset:
            self._saved, self._save_at = self._store.ruleset, time.monotonic() + 1
            self._store.save(self._settings.cache, self._settings.scope)
