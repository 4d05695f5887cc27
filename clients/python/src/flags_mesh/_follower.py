import json
import math
import os
import random
import threading
import time
from contextlib import suppress
from typing import Any, Final

from ._nodes import ROUND_MIN, Nodes
from ._notifier import Notifier
from ._settings import Settings
from ._store import Store, log
from ._transport import NodeError, Request, Transport

_ACCEPTED: Final = "schema=3;protocol=2;portable=true"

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
_SEARCH: Final = 5
"""Interval in which a stale client looks for a better node."""
_STALE_AFTER: Final = 5
_GOODBYE_TIMEOUT: Final = 1


class Follower:
    """Keeps the store current. Invariant: a response applies only to the position that its node assumes."""

    def __init__(self, settings: Settings, store: Store, transport: Transport, nodes: Nodes) -> None:
        self._settings = settings
        self._store = store
        self._transport = transport
        self._nodes = nodes
        self.notifier = Notifier(store)
        self.error: NodeError | None = None
        self.settled = threading.Event()
        """Set when the client has flags of a node, or when waiting for them is useless."""
        self.fresh_until = -math.inf
        self._stopped = threading.Event()
        self._applying = threading.RLock()
        self.id = os.urandom(8).hex()
        self._accepted = f"{_ACCEPTED};client={self.id};goodbye=true"
        self.blocked_parent_id: str | None = None
        """A parent process that serves no requests, and cannot say goodbye itself."""
        self._failures = 0
        self._saved, self._save_at, self._search_at = store.ruleset, 0.0, 0.0

    def stop(self) -> None:
        self._stopped.set()
        self.notifier.stop()
        self.settled.set()

    def say_goodbye(self, client_id: str) -> bool:
        """Tells receipts to stop waiting for a client. Returns false if they have to wait for a timeout instead."""
        if self._store.has_contact and not self._settings.serverless:
            goodbye = json.dumps({"confirm": f"goodbye:{client_id}"})
            with suppress(NodeError):
                self._transport.send(self._nodes.current, Request("/stream", _GOODBYE_TIMEOUT, goodbye))
                return True
        return False

    def step(self) -> float:
        """Follows one node for as long as possible. Returns the seconds until the next attempt."""
        if self.blocked_parent_id and self.say_goodbye(self.blocked_parent_id):
            self.blocked_parent_id = None
        node, started = self._nodes.current, time.monotonic()
        try:
            # A proxy can hold streams back.
            if not self._store.has_contact or self._rounds > 0:
                self._poll(node)
            self._follow(node)
        except Exception as error:
            if not self._stopped.is_set() and not self._transport.is_abandoned:
                delay = self._fail_over(node, _node_error(node, error))
                # Waiting for a held stream counts toward the delay, so that receipts do not lose sight of the client.
                return max(0, started + delay - time.monotonic()) if self._rounds > 0 else delay
        finally:
            self._save()
        return 0

    def refresh(self) -> None:
        """Asks the nodes once. Receipts do not wait for this request."""
        try:
            state = self._nodes.at_any(lambda node: self._poll(node, ";transient=true"))
            if state["state"] != "ready":
                self._nodes.leave(self._nodes.current)
        except Exception as error:
            self.fail(_node_error(self._nodes.current, error))

    def fail(self, error: NodeError) -> None:
        self.fresh_until = -math.inf
        self._report(error)
        self._store.on_contact()

    def _report(self, error: NodeError) -> None:
        if self.error is None or self.error.status != error.status:
            log.warning("cannot follow the changes of flags: %s", error)
        self.error = error

    @property
    def _rounds(self) -> int:
        return min(self._failures // max(ROUND_MIN, len(self._nodes.failed_at)), 10)

    def _patience(self, factor: float = 1) -> float:
        return min(factor * _PATIENCE * 2.0**self._rounds, _PATIENCE_MAX)

    def _fail_over(self, node: str, error: NodeError) -> float:
        is_refused = error.status in (401, 403)
        self._failures += 1
        self.fresh_until = min(self.fresh_until, time.monotonic() + _STALE_AFTER)
        # The end of one stream is normal.
        if is_refused or self._rounds > 0 or not self._store.has_contact:
            self._report(error)
        if is_refused or (self._store.root is not None and self._failures >= len(self._nodes.failed_at)):
            self.settled.set()
        self._nodes.leave(node, self._failures)
        self._store.on_contact()
        delay = _DELAY_MAX if is_refused else min(0.15 * 2.0**self._rounds, _DELAY_MAX)
        requested = min(error.retry_after, 60) if self._rounds > 0 else 0
        return requested + delay * random.uniform(0.2, 1)

    def _poll(self, node: str, parameters: str = "") -> dict[str, Any]:
        """Returns the state according to the node."""
        is_applied = False
        while not is_applied:
            position = self._store.position
            headers = {"accept": f"application/json;{self._accepted}{parameters}", "last-event-id": position}
            received, document = self._transport.send(node, Request("/ruleset", self._patience(4), None, headers))
            is_applied = self._apply(position, document) is not None
        self._nodes.learn(node, received)
        state = {"state": "stale" if "flags-stale" in received else "ready", "warning": received.get("flags-warning")}
        self._note_state(state, _SILENCE)
        return state

    def _follow(self, node: str) -> None:
        """Returns if the client stops or needs another stream. Raises if the stream ends."""
        position, state, started = self._store.position, None, time.monotonic()
        accept = f"text/event-stream;{self._accepted}"
        headers = {"accept": accept, "last-event-id": position, "flags-heartbeat": "true"}
        timeout = self._patience(1 if self._failures > 0 and self._rounds == 0 else 4)
        with self._transport.stream(node, Request("/stream", timeout, None, headers)) as stream:
            self._nodes.learn(node, stream.headers)
            heartbeat_ms = int(stream.headers.get("flags-heartbeat", 0))
            silence = max(_MISSED_HEARTBEATS * heartbeat_ms / 1000, self._patience()) if heartbeat_ms else _SILENCE
            stream.socket.settimeout(silence)
            for event, data in stream.events:
                if not (position := self._apply(position, json.loads(data) if event == "flags" else None) or ""):
                    return
                if event == "state":
                    state = json.loads(data)
                elif event == "confirm":
                    # The node repeats its question if the answer is lost.
                    with suppress(NodeError):
                        self._transport.send(node, Request("/stream", self._patience(), data))
                elif event in ("change", "resync", "isolated"):
                    # The events of earlier releases have no content.
                    state = self._poll(node)
                    position = self._store.position
                if time.monotonic() - started > _SHORT_LIVED:
                    self._failures = 0
                if state:
                    self._note_state(state, silence)
                if self._stopped.is_set() or (state and state["state"] != "ready" and self._finds_better_node()):
                    return
        raise NodeError(f"The stream of {node} has ended.")

    def _apply(self, position: str, document: Any) -> str | None:
        """Returns the next position, or None if another response has overtaken this one."""
        with self._applying:
            if position != self._store.position:
                return None
            if document is not None:
                self._store.take(document)
                if changed := self._store.ruleset.changed_flags:
                    self.notifier.add(list(changed))
            position = self._store.position
        # Outside the lock, because a listener may call `refresh`.
        self.notifier.wait()
        return position

    def _finds_better_node(self) -> bool:
        if time.monotonic() < self._search_at:
            return False
        self._search_at = time.monotonic() + _SEARCH * random.uniform(0.5, 1.5)
        known = list(self._nodes.failed_at)
        for node in random.sample(known, min(ROUND_MIN, len(known))):
            with suppress(NodeError):
                # An empty confirmation is the smallest request that every client may send.
                headers, _ = self._transport.send(node, Request("/stream", self._patience(), '{"confirm":""}'))
                if "flags-stale" not in headers:
                    self._nodes.current = node
                    return True
        return False

    def _note_state(self, state: dict[str, Any], silence: float) -> None:
        if (warning := state.get("warning")) and warning != self._store.warning:
            log.warning("the node warns: %s", warning)
        self.error, self._store.warning, self._store.has_contact = None, warning, True
        self.fresh_until = time.monotonic() + silence + _STALE_AFTER if state["state"] == "ready" else -math.inf
        if time.monotonic() >= self._save_at:
            self._save()
        self.settled.set()
        self._store.on_contact()

    def _save(self) -> None:
        with self._applying:
            if self._settings.cache and self._saved is not self._store.ruleset:
                self._saved, self._save_at = self._store.ruleset, time.monotonic() + 1
                self._store.save(self._settings.cache, self._settings)


def _node_error(node: str, error: Exception) -> NodeError:
    return error if isinstance(error, NodeError) else NodeError(f"{node}: {error!r}")
