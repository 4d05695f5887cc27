import json
import os
import random
import threading
from collections import deque
from contextlib import suppress
from typing import Any, Final

from ._engine.outcomes import Tallies
from ._engine.values import context_json, to_json
from ._evaluation import Context
from ._nodes import Nodes
from ._store import log
from ._transport import NodeError, Request, Transport

_COUNTS_PER_REPORT: Final = 1000
_EVENTS_PER_REPORT: Final = 500
_REPORT_CHARACTERS_MAX: Final = 100_000
_WAITING_EVENTS_MAX: Final = 200_000
"""About 40 MB. Beyond it, the client drops the oldest events."""
_REMEMBERED_EXPOSURES_MAX: Final = 50_000
"""Beyond it, the client reports exposures again. Nodes count each once."""
_TIMEOUT_SECONDS: Final = 2
_RETRY_SECONDS: Final = 2
_REJECTIONS_MAX: Final = 3
_PROBE: Final = Request("/track", _TIMEOUT_SECONDS, '{"events":[{}]}', is_report=True)
"""A report that every node accepts without counting anything."""


class Reporter:
    """Sends the counts and events of one process. Repeats a report until a node accepts it, and nodes count it once."""

    def __init__(self, transport: Transport, tallies: Tallies, nodes: Nodes, interval: float) -> None:
        self._transport = transport
        self._tallies = tallies
        self._nodes = nodes
        self._interval = interval
        self._name = os.urandom(8).hex()
        self._sequence = 0
        self._events: deque[str] = deque(maxlen=_WAITING_EVENTS_MAX)
        self._exposures: set[tuple[str, str | None, object]] = set()
        self._is_overflowing = False
        self._unconfirmed: dict[str, Request] = {}
        self._sending = threading.Lock()
        self._due, self._stopped = threading.Event(), threading.Event()
        self.error: NodeError | None = None

    def expose(self, flag: str, variation: str | None, subject: object, context: Context) -> None:
        name = (flag, variation, subject)
        if name in self._exposures:
            return
        if len(self._exposures) >= _REMEMBERED_EXPOSURES_MAX:
            self._exposures.clear()
        self._exposures.add(name)
        self.add({"event": "flags.exposure", "exposure": {"flag": flag, "variation": variation}}, context)

    def add(self, event: dict[str, Any], context: Context) -> None:
        try:
            amount = {"value": float(event["value"])} if "value" in event else {}
            content = to_json(event) | amount | {"context": context_json(context)}
            text = json.dumps(content, separators=(",", ":"), allow_nan=False)
        except Exception as error:
            log.warning("dropped an event with an unreadable context or value: %r", error)
            return
        if len(self._events) == _WAITING_EVENTS_MAX and not self._is_overflowing:
            self._is_overflowing = True
            log.warning("dropping the oldest events, because no node accepts them")
        self._events.append(text)
        if len(self._events) >= _EVENTS_PER_REPORT and not self._due.is_set():
            self._due.set()

    def step(self) -> float:
        """Waits for a full report or for the interval, and sends everything. Returns the seconds until a retry."""
        self._due.wait(self._interval * random.uniform(0.5, 1))
        self._due.clear()
        try:
            if not self._stopped.is_set() and not self._transport.is_abandoned:
                self.flush()
        except NodeError as error:
            self.fail(error)
            if error.status not in (401, 403):
                self._due.set()
            return min(error.retry_after, 60) or _RETRY_SECONDS
        return 0

    def fail(self, error: NodeError) -> None:
        earlier, self.error = self.error, error
        if earlier is None:
            log.warning("cannot send reports: %s", error)

    def stop(self) -> None:
        self._stopped.set()
        self._due.set()

    def flush(self) -> None:
        """Sends everything that exists at its start. Raises NodeError."""
        with self._sending:
            self._send_unconfirmed("/usage")
            tallies = [(name, tally) for name, tally in self._tallies.copy().items() if tally.count > tally.reported]
            for start in range(0, len(tallies), _COUNTS_PER_REPORT):
                counts = []
                for (flag, variation, reason), tally in tallies[start : start + _COUNTS_PER_REPORT]:
                    count = tally.count - tally.reported
                    tally.reported += count
                    counts.append({"flag": flag, "variation": variation, "reason": reason, "count": count})
                self._send("/usage", json.dumps({"client": self._name, "sequence": self._sequence, "counts": counts}))
            self._send_unconfirmed("/track")
            remaining = len(self._events)
            while remaining > 0 and (events := self._take_events()):
                remaining -= len(events)
                self._send("/track", f'{{"batch":"{self._name}-{self._sequence}","events":[{",".join(events)}]}}')
            self._is_overflowing, self.error = False, None

    def _take_events(self) -> list[str]:
        events: list[str] = []
        characters = 0
        with suppress(IndexError):
            while len(events) < _EVENTS_PER_REPORT and characters < _REPORT_CHARACTERS_MAX:
                events.append(self._events.popleft())
                characters += len(events[-1])
        return events

    def _send(self, path: str, body: str) -> None:
        self._sequence += 1
        self._unconfirmed[path] = Request(path, _TIMEOUT_SECONDS, body, is_report=True)
        self._send_unconfirmed(path)

    def _send_unconfirmed(self, path: str) -> None:
        if report := self._unconfirmed.get(path):
            self._nodes.at_any(lambda node: self._deliver(node, report))
            del self._unconfirmed[path]

    def _deliver(self, node: str, report: Request) -> None:
        """A rejection may come from a broken proxy, so it only counts while a node accepts the probe."""
        for attempt in range(1, _REJECTIONS_MAX + 1):
            try:
                _, response = self._transport.send(node, report)
                if response.get("malformed"):
                    log.warning("the node rejected invalid events: %s", response.get("errors"))
                return
            except NodeError as error:
                if error.status not in (400, 413, 422):
                    raise
                if attempt == _REJECTIONS_MAX:
                    log.warning("dropped a rejected report: %s", error)
                else:
                    self._transport.send(node, _PROBE)
