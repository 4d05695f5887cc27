import json
import os
from pathlib import Path
from typing import Any

from flags_mesh import FlagsClient
from flags_mesh._engine.ruleset import Ruleset, definitions_in
from flags_mesh._store import Store

VECTORS = Path(os.environ.get("FLAGS_VECTORS", Path(__file__).parents[2] / "vectors.jsonl"))


def differences_in(suite: dict[str, Any]) -> list[str]:
    store, now_ms = Store(), 0
    store.ruleset = Ruleset(definitions_in(suite), store.tallies, clock=lambda: now_ms)
    client = FlagsClient(store, None)
    names = ("value", "variation", "reason", "ruleId", "errorCode", "subjectMissing")
    results = [tuple(map(result.get, names)) for result in suite["results"]]
    differences = []
    for case in suite["cases"]:
        now_ms = case["nowMs"]
        for flag, index in zip(suite["flags"], case["results"], strict=True):
            own = client.evaluate(flag["key"], case["context"])
            fields = (own.value, own.variation, own.reason, own.rule_id, own.error_code, own.subject_missing or None)
            if fields != results[index]:
                differences.append(f"{flag} returns {own}, not {results[index]}, for {case['context']} at {now_ms}")
    return differences


def test_each_result_equals_that_of_a_node() -> None:
    evaluations = 0
    with VECTORS.open(encoding="utf-8") as lines:
        for suite in map(json.loads, lines):
            assert not differences_in(suite)[:5], suite["name"]
            evaluations += len(suite["flags"]) * len(suite["cases"])
    assert evaluations >= int(os.environ.get("FLAGS_EVALUATIONS", 40_000))
