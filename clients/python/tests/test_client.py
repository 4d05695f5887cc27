import asyncio
import time
from collections import UserString
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date, datetime, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from fractions import Fraction
from ipaddress import ip_address
from types import MappingProxyType
from typing import Any
from uuid import UUID

import pytest
from openfeature import api
from openfeature.evaluation_context import EvaluationContext

from flags_mesh import FlagsClient
from flags_mesh._store import Store
from flags_mesh.openfeature import FlagsMeshProvider


def client_with(condition: dict[str, Any]) -> FlagsClient:
    rules = [{"id": "rule", "if": condition, "serve": {"variation": "on"}}]
    store = Store()
    store.take({"root": "", "flags": [{"key": "flag", "enabled": True, "variations": {"on": True}, "rules": rules}]})
    return FlagsClient(store, None)


def test_getters_return_the_default_without_a_value_of_their_type(caplog: pytest.LogCaptureFixture) -> None:
    flags = FlagsClient.fixed({"on": True, "limit": 3, "share": 0.5, "color": "blue"})
    assert [flags.is_enabled(key) for key in ("on", "limit", "missing")] == [True, False, False]
    assert [flags.get_int(key, None, 9) for key in ("limit", "on", "share")] == [3, 9, 9]
    assert [flags.get_float(key, None, 9) for key in ("limit", "share", "on")] == [3, 0.5, 9]
    assert [flags.get_string(key, None, "red") for key in ("color", "limit")] == ["blue", "red"]
    assert flags.evaluate("missing").error_code == "FLAG_NOT_FOUND"
    assert caplog.text.count("'limit' has a value of type int") == 1


def test_a_caller_cannot_change_the_value_of_a_flag() -> None:
    flags = FlagsClient.fixed({"menu": {"items": ["a"]}})
    flags.get_object("menu", None, {})["items"].append("b")
    assert flags.evaluate("menu").value == {"items": ["a"]}
    assert flags.get_object("menu", None, ["default"]) == ["default"]


class Plan(Enum):
    PRO = "pro"


class SafeString(str):
    def __str__(self) -> str:
        return self


@dataclass
class Account:
    plan: Plan


class Level(IntEnum):
    HIGH = 3


@pytest.mark.parametrize(
    ("actual", "op", "value"),
    [
        (Plan.PRO, "eq", "pro"),
        (Level.HIGH, "gt", 2),
        (Decimal("2.5"), "eq", 2.5),
        (UUID(int=1), "endsWith", "-000000000001"),
        (2**63 + 1, "eq", "9223372036854775809"),
        (datetime(2026, 1, 2, tzinfo=timezone.utc), "after", "2026-01-01"),
        (datetime(2026, 1, 3), "after", "2026-01-01"),
        (date(2026, 1, 2), "before", "2026-01-03"),
        ({"a", "b"}, "arrayContainsAll", "a"),
        ({"a": 1}.keys(), "in", "a"),
        (range(3), "in", 2),
        (UserString("pro"), "eq", "pro"),
        (SafeString("pro"), "in", "pro"),
        (Account(Plan.PRO), "eqJson", {"plan": "pro"}),
        (Fraction(1, 2), "eq", 0.5),
        (ip_address("10.0.0.1"), "cidr", "10.0.0.0/8"),
        ((Plan.PRO,), "in", "pro"),
        (MappingProxyType({"a": (1,)}), "eqJson", {"a": [1]}),
        (float("nan"), "neq", 1),
        ("\ud800", "matches", "^.$"),
    ],
)
def test_rules_read_the_types_of_python(actual: object, op: str, value: object) -> None:
    assert client_with({"attribute": "a", "op": op, "values": [value]}).is_enabled("flag", {"a": actual})


@pytest.mark.parametrize("attribute", ["user", "user.plan"])
def test_a_value_without_json_causes_one_warning(attribute: str, caplog: pytest.LogCaptureFixture) -> None:
    flags, user = client_with({"attribute": attribute, "op": "exists"}), type(attribute, (), {})()
    assert [flags.is_enabled("flag", {"user": user}) for _ in range(2)] == [False, False]
    assert caplog.messages == [f"a value of the type {attribute} has no form in JSON, and counts as missing"]


def test_a_context_that_raises_gets_the_default() -> None:
    class Broken(Mapping[str, Any]):
        def __getitem__(self, name: str) -> Any:
            raise RuntimeError(name)

        def __iter__(self) -> Iterator[str]:
            return iter(())

        def __len__(self) -> int:
            return 0

    assert client_with({"attribute": "a", "op": "exists"}).evaluate("flag", Broken()).error_code == "GENERAL"


def test_a_pattern_does_not_backtrack() -> None:
    flags, started = client_with({"attribute": "a", "op": "matches", "values": ["(a+)+$"]}), time.process_time()
    assert not flags.is_enabled("flag", {"a": "a" * 60_000 + "!"})
    assert time.process_time() - started < 1


@pytest.mark.parametrize("condition", [{"jsonLogic": True}, {"attribute": "a", "op": "future"}, {"future": 1}])
def test_the_status_names_flags_that_need_a_node(condition: dict[str, Any]) -> None:
    assert client_with({"not": condition}).status.remote_flags == ("flag",)


@pytest.mark.parametrize("urls", [[], ["localhost:8080"], ["http://127.0.0.1:port"]])
def test_invalid_urls_are_rejected(urls: list[str]) -> None:
    with pytest.raises(ValueError, match="such as http"):
        FlagsClient.connect(urls)


def test_the_provider_for_openfeature_returns_details_and_errors() -> None:
    api.set_provider_and_wait(FlagsMeshProvider(client_with({"attribute": "targetingKey", "op": "exists"})))
    client, ann = api.get_client(), EvaluationContext("ann")
    details = client.get_boolean_details("flag", False, ann)
    assert (details.value, details.variant, details.reason) == (True, "on", "TARGETING_MATCH")
    assert details.flag_metadata == {"ruleId": "rule"}
    assert asyncio.run(client.get_boolean_value_async("flag", False, ann))
    assert client.get_boolean_details("flag", True).error_code is None
    codes = [client.get_integer_details(key, 1, ann).error_code for key in ("flag", "missing")]
    assert [code and code.name for code in codes] == ["TYPE_MISMATCH", "FLAG_NOT_FOUND"]
    api.shutdown()
