import json
import time
from collections import OrderedDict
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Final, NamedTuple

from ._engine.flags import Flag
from ._engine.values import context_json
from ._evaluation import Context, Evaluation, failure
from ._store import log
from ._transport import NodeError, Request, Transport

_RESULTS_MAX: Final = 10_000
_RETRIES: Final = 3
_FRESH_SECONDS: Final = 5
"""Time for which a result of an unchanged flag needs no request. Results can depend on the clock."""
_FAILURES_MAX: Final = 3
"""Consecutive failures before a pause. One slow response says nothing about the next."""
_PAUSE_SECONDS: Final = 2
"""Time without requests to a node that has failed, so that few evaluations wait for the timeout."""


class _Result(NamedTuple):
    evaluation: Evaluation
    flag: Flag
    fresh_until: float


class RemoteEvaluator:
    """Asks a node for the results that the client cannot compute. Serves the last results while no node responds."""

    def __init__(self, transport: Transport, node: Callable[[], str], timeout: float) -> None:
        self._transport = transport
        self._node = node
        self._timeout = timeout
        self._results: OrderedDict[str, _Result] = OrderedDict()
        self._failures = 0
        self._paused = ("", 0.0)
        self.error: NodeError | None = None

    def evaluate(self, flag: Flag, context: Context) -> Evaluation:
        body = json.dumps({"flagKey": flag.key, "context": context_json(context)}, sort_keys=True)
        last, node, now = self._results.get(body), self._node(), time.monotonic()
        is_fresh = last is not None and last.flag is flag and now < last.fresh_until
        is_paused = node == self._paused[0] and now < self._paused[1]
        if not is_fresh and not is_paused:
            earlier_failures = self._failures
            try:
                return self._ask_with_retries(node, flag, body)
            except NodeError as error:
                if error.status in (400, 413, 422):
                    return failure("INVALID_CONTEXT", str(error))
                if self.error is None:
                    log.warning("cannot evaluate a flag at a node: %s", error)
                self.error = error
                # Concurrent requests fail together, and count as one failure.
                if self._failures == earlier_failures:
                    self._failures += 1
                if self._failures >= _FAILURES_MAX:
                    self._paused = (node, time.monotonic() + _PAUSE_SECONDS)
        evaluation = last.evaluation if last else failure("GENERAL", f"The flag needs a node. {self.error}")
        # The node counts only the evaluations that it answers.
        flag.tallies.of(flag.key, evaluation).count += 1
        return evaluation

    def _ask_with_retries(self, node: str, flag: Flag, body: str) -> Evaluation:
        """Retries after 503, because a load balancer usually passes the next request to another node."""
        for _ in range(_RETRIES):
            try:
                return self._ask(node, flag, body)
            except NodeError as error:
                if error.status != 503:
                    raise
        return self._ask(node, flag, body)

    def _ask(self, node: str, flag: Flag, body: str) -> Evaluation:
        _, response = self._transport.send(node, Request("/evaluate", self._timeout, body))
        names = ("value", "variation", "reason", "ruleId", "errorCode", "errorDetails")
        evaluation = replace(Evaluation(*map(response.get, names)), subject_missing="subjectMissing" in response)
        self.error, self._failures = None, 0
        self._results.pop(body, None)
        self._results[body] = _Result(evaluation, flag, time.monotonic() + _FRESH_SECONDS)
        if len(self._results) > _RESULTS_MAX:
            with suppress(KeyError):
                self._results.popitem(last=False)
        return evaluation
