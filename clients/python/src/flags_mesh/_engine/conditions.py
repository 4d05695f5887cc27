from collections.abc import Callable
from datetime import datetime, timezone
from typing import TYPE_CHECKING, Any, Final, NoReturn, Protocol
from zoneinfo import ZoneInfo

from .._evaluation import Context
from .buckets import compile_buckets
from .operators import OPERATORS, Clock, Operands, items_of, text_shortcut
from .outcomes import InvalidFlagError, Memo, NeedsNodeError, Test, raising
from .values import any_text, compile_attribute, subject_text, to_json

if TYPE_CHECKING:
    from .flags import Flag

_WEEKDAYS: Final = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")


class Resolver(Protocol):
    """The other flags and segments of a ruleset. None stands for a missing one, and for circular references."""

    clock: Clock

    def flag(self, key: str) -> "Flag | None": ...
    def segment(self, key: str) -> "Segment | None": ...


class ConditionCompiler:
    """Compiles the conditions of one flag or segment."""

    def __init__(self, resolver: Resolver) -> None:
        self.resolver = resolver
        self.needs_node = False

    def leave_to_node(self, reason: object) -> Callable[[Context, Memo], NoReturn]:
        self.needs_node = True
        return raising(NeedsNodeError, str(reason))

    def condition(self, condition: dict[str, Any]) -> Test:
        try:
            return self._condition(condition)
        except Exception as error:
            return self.leave_to_node(error)

    def _condition(self, condition: dict[str, Any]) -> Test:
        match condition:
            case {"attribute": name, "op": op} if op in OPERATORS:
                ignores_case = condition.get("caseInsensitive", False)
                return _comparison(name, op, Operands(condition.get("values", []), ignores_case, self.resolver.clock))
            case {"attribute": name, "asText": inner}:
                return _as_text(name, self.condition(inner))
            case {"all": conditions}:
                return _all([self.condition(inner) for inner in conditions])
            case {"any": conditions}:
                return _any([self.condition(inner) for inner in conditions])
            case {"not": inner}:
                test = self.condition(inner)
                return lambda context, memo: not test(context, memo)
            case {"some": name, "if": inner}:
                return _of_items(name, any, self.condition(inner))
            case {"every": name, "if": inner}:
                return _of_items(name, all, self.condition(inner))
            case {"segment": key}:
                return self._segment(key)
            case {"flag": key, "variations": variations}:
                return self._flag(key, variations)
            case {"bucket": bucketing}:
                return _bucket(bucketing, self.resolver.clock)
            case {"nullAt": path}:
                return _null_at(path)
            case {"during": window}:
                return _during(window, self.resolver.clock)
        raise ValueError(f"the condition {condition.get('op') or ', '.join(condition)}")

    def _segment(self, key: str) -> Test:
        segment = self.resolver.segment(key)
        if segment is None:
            return raising(InvalidFlagError, f'The segment "{key}" is missing, or its references are circular.')
        self.needs_node |= segment.needs_node
        return segment.includes

    def _flag(self, key: str, variations: list[str]) -> Test:
        flag = self.resolver.flag(key)
        if flag is None:
            return raising(InvalidFlagError, f'The flag "{key}" is missing, or its references are circular.')
        self.needs_node |= flag.needs_node

        def test(context: Context, memo: Memo) -> bool:
            evaluation = flag.decide_once(context, memo).evaluation
            if evaluation.error_code:
                raise InvalidFlagError(f'The flag "{key}" returns an error.')
            return evaluation.variation in variations

        return test


class Segment:
    def __init__(self, definition: dict[str, Any], resolver: Resolver) -> None:
        compiler = ConditionCompiler(resolver)
        self._name = ("segment", definition["key"])
        self._read_key = compile_attribute("targetingKey")
        self._listed: dict[str | None, bool] = {}
        if "idSalt" in definition:
            self._test: Test = compiler.leave_to_node("hashed ids")
        else:
            self._listed |= dict.fromkeys(definition.get("included", ()), True)
            self._listed |= dict.fromkeys(definition.get("excluded", ()), False)
            self._test = compiler.condition(definition.get("if", {"any": []}))
        self.needs_node = compiler.needs_node

    def includes(self, context: Context, memo: Memo) -> bool:
        result = self._listed.get(subject_text(self._read_key(context)), memo.get(self._name))
        if result is None:
            result = memo[self._name] = self._test(context, memo)
        return result


def _comparison(name: str, op: str, operands: Operands) -> Test:
    read, compare = compile_attribute(name), OPERATORS[op](operands)
    holds_for_text = text_shortcut(op, operands)
    if holds_for_text is None:
        return lambda context, _memo: compare(read(context))

    def holds(context: Context, _memo: Memo) -> bool:
        value = context.get(name)
        return holds_for_text(value) if type(value) is str else compare(read(context))

    return holds


def _as_text(name: str, test: Test) -> Test:
    read = compile_attribute(name)
    return lambda context, memo: test({"text": any_text(read(context))}, memo)


# Loops take a third of the time of `all` and `any` with a generator.
def _all(tests: list[Test]) -> Test:
    def holds(context: Context, memo: Memo) -> bool:
        for test in tests:  # noqa: SIM110
            if not test(context, memo):
                return False
        return True

    return holds


def _any(tests: list[Test]) -> Test:
    def holds(context: Context, memo: Memo) -> bool:
        for test in tests:  # noqa: SIM110
            if test(context, memo):
                return True
        return False

    return holds


def _of_items(name: str, quantifier: Callable[[Any], bool], test: Test) -> Test:
    read = compile_attribute(name)

    def holds(context: Context, memo: Memo) -> bool:
        items = items_of(read(context))
        return bool(items) and quantifier(test(item if type(item) is dict else {"item": item}, memo) for item in items)

    return holds


def _null_at(path: list[str]) -> Test:
    *parents, name = path

    def holds(context: Context, _memo: Memo) -> bool:
        holder: Any = context
        for parent in parents:
            if type(holder := to_json(holder.get(parent))) is not dict:
                return False
        return name in holder and to_json(holder[name]) is None

    return holds


def _bucket(bucketing: dict[str, Any], clock: Clock) -> Test:
    subject, bucket, without_subject = compile_buckets(bucketing, "", clock)
    below: float = bucketing["below"]

    def holds(context: Context, _memo: Memo) -> bool:
        text = subject(context)
        return without_subject == "first" and below > 0 if text is None else bucket(text) < below

    return holds


def _during(window: dict[str, Any], clock: Clock) -> Test:
    name = window.get("timeZone", "UTC")
    zone = timezone.utc if name == "UTC" else ZoneInfo(name)
    days = {_WEEKDAYS.index(day) for day in window.get("days", _WEEKDAYS)}
    first, last = _minutes(window.get("from", "00:00")), _minutes(window.get("to", "24:00"))

    def holds(_context: Context, _memo: Memo) -> bool:
        local = datetime.fromtimestamp(clock() // 1000, zone)
        minute, day = local.hour * 60 + local.minute, local.weekday()
        if first < last:
            return first <= minute < last and day in days
        # A window past midnight belongs to the day on which it begins.
        return (minute >= first and day in days) or (minute < last and (day - 1) % 7 in days)

    return holds


def _minutes(time: str) -> int:
    hours, minutes = time.split(":")
    return int(hours) * 60 + int(minutes)
