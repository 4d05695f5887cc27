"""The operators of conditions. Each compiles the values of a condition to a test of an attribute."""

import math
import operator
import re
from collections.abc import Callable, Iterable
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from .addresses import to_address, to_block
from .patterns import Pattern
from .values import is_number, to_exact_number, to_instant, to_number, utf16
from .versions import compile_range, to_version

Clock: TypeAlias = Callable[[], int]
"""Returns the milliseconds since 1970."""

Compare: TypeAlias = Callable[[Any], bool]


class Operands(NamedTuple):
    values: list[Any]
    ignores_case: bool
    clock: Clock


_Compile: TypeAlias = Callable[[Operands], Compare]
_Holds: TypeAlias = Callable[[Any, Any], bool]
_T = TypeVar("_T")

_RELATIVE_TIME: Final = re.compile(r"([+-]\d{1,5})([mhdw])", re.ASCII)
_UNIT_MS: Final = {"m": 60_000, "h": 3_600_000, "d": 86_400_000, "w": 604_800_000}
_TYPES: Final = {str: "string", int: "number", float: "number", bool: "boolean", list: "array", dict: "object"}


def items_of(actual: Any) -> list[Any]:
    """Returns the items of a list. A single value is a list with one item."""
    return actual if type(actual) is list else [] if actual is None else [actual]


def required(value: _T | None) -> _T:
    if value is None:
        raise ValueError("unreadable value")
    return value


def text_shortcut(op: str, operands: Operands) -> Compare | None:
    """Returns the test of a string for the most common conditions. It is built in, and so saves four calls."""
    if operands.ignores_case or any(type(value) is not str for value in operands.values):
        return None
    if op in ("startsWith", "endsWith"):
        return operator.methodcaller(op.lower(), tuple(operands.values))
    return frozenset(operands.values).__contains__ if op in ("eq", "in") else None


def _any_item(holds: Compare) -> Compare:
    return lambda actual: any(map(holds, actual)) if type(actual) is list else holds(actual)


def _comparing(read: Callable[[Any], Any], holds: _Holds, wanted: Iterable[Any]) -> Compare:
    """Tests whether an item of the attribute and one of the values satisfy `holds`."""
    values = [required(value) for value in wanted]

    def compare(item: Any) -> bool:
        actual = read(item)
        if actual is not None:
            for value in values:
                if holds(actual, value):
                    return True
        return False

    return _any_item(compare)


def _ordered(read: Callable[[Any], Any], holds: _Holds) -> _Compile:
    return lambda operands: _comparing(read, holds, map(read, operands.values))


def _textual(holds: _Holds, convert: Callable[[str], Any] = str) -> _Compile:
    def compile_text(operands: Operands) -> Compare:
        def read(value: Any) -> Any:
            return convert(value.lower() if operands.ignores_case else value) if type(value) is str else None

        return _ordered(read, holds)(operands)

    return compile_text


def _equals_any(values: list[Any], ignores_case: bool = False) -> Compare:
    """Compares in the type of each value. The sets are separate, because True equals 1 in Python."""
    texts = {value.lower() if ignores_case else value for value in values if type(value) is str}
    numbers = {float(value) for value in values if is_number(value)}
    booleans = {str(value).lower() for value in values if type(value) is bool}

    def equals(actual: Any) -> bool:
        if type(actual) is str:
            if (actual.lower() if ignores_case else actual) in texts:
                return True
            return bool((numbers and to_exact_number(actual) in numbers) or (booleans and actual.lower() in booleans))
        return str(actual).lower() in booleans if type(actual) is bool else is_number(actual) and actual in numbers

    return equals


def _equal(operands: Operands) -> Compare:
    return _any_item(_equals_any(operands.values, operands.ignores_case))


def _contains_all(operands: Operands) -> Compare:
    tests = [_any_item(_equals_any([value], operands.ignores_case)) for value in operands.values]
    return lambda actual: all(test(actual) for test in tests)


def _matches(operands: Operands) -> Compare:
    patterns = [Pattern(value, operands.ignores_case) for value in operands.values]
    return _comparing(
        lambda value: value if type(value) is str else None, lambda text, pattern: pattern.occurs_in(text), patterns
    )


def _between(operands: Operands) -> Compare:
    low, high = (required(to_number(value)) for value in operands.values)
    return _comparing(to_number, lambda number, limit: low <= number <= limit, [high])


def _modulo(operands: Operands) -> Compare:
    divisor, remainder = (required(to_number(value)) for value in operands.values)

    def leaves(number: float, wanted: float) -> bool:
        return math.fmod(math.fmod(number, divisor) + divisor, divisor) == wanted

    return _comparing(to_number, leaves, [remainder])


def _temporal(holds: _Holds) -> _Compile:
    def moment(value: Any, clock: Clock) -> Callable[[], float]:
        if match := _RELATIVE_TIME.fullmatch(str(value)):
            offset_ms = int(match[1]) * _UNIT_MS[match[2]]
            return lambda: clock() + offset_ms
        fixed_ms = required(to_instant(value))
        return lambda: fixed_ms

    return lambda operands: _comparing(
        to_instant, lambda actual, at: holds(actual, at()), (moment(value, operands.clock) for value in operands.values)
    )


def _in_range(operands: Operands) -> Compare:
    return _comparing(to_version, lambda version, includes: includes(version), map(compile_range, operands.values))


def _in_block(operands: Operands) -> Compare:
    return _comparing(to_address, lambda address, block: address in block, map(to_block, operands.values))


def _sized(holds: _Holds) -> _Compile:
    def compile_size(operands: Operands) -> Compare:
        def compare(actual: Any) -> bool:
            is_countable = actual is not None and type(actual) is not dict
            return is_countable and any(holds(len(items_of(actual)), size) for size in operands.values)

        return compare

    return compile_size


def _json_test(wanted: Any) -> Compare:
    if wanted is None:
        return lambda actual: actual is None
    if type(wanted) is list:
        items = [_json_test(item) for item in wanted]
        return lambda actual: (
            type(actual) is list
            and len(actual) == len(items)
            and all(test(item) for test, item in zip(items, actual, strict=True))
        )
    if type(wanted) is dict:
        tests = {name: _json_test(value) for name, value in wanted.items()}
        return lambda actual: (
            type(actual) is dict
            and actual.keys() == tests.keys()
            and all(test(actual[name]) for name, test in tests.items())
        )
    return _equals_any([wanted])


def _same_json(operands: Operands) -> Compare:
    tests = [_json_test(value) for value in operands.values]
    return lambda actual: any(test(actual) for test in tests)


def _negated(compile_positive: _Compile) -> _Compile:
    def compile_negative(operands: Operands) -> Compare:
        compare = compile_positive(operands)
        return lambda actual: not compare(actual)

    return compile_negative


OPERATORS: Final[dict[str, _Compile]] = {
    "eq": _equal,
    "neq": _negated(_equal),
    "in": _equal,
    "notIn": _negated(_equal),
    "contains": _textual(operator.contains),
    "notContains": _negated(_textual(operator.contains)),
    "startsWith": _textual(str.startswith),
    "endsWith": _textual(str.endswith),
    "matches": _matches,
    "lt": _ordered(to_number, operator.lt),
    "lte": _ordered(to_number, operator.le),
    "gt": _ordered(to_number, operator.gt),
    "gte": _ordered(to_number, operator.ge),
    "between": _between,
    "modulo": _modulo,
    "before": _temporal(operator.lt),
    "after": _temporal(operator.gt),
    "semverEq": _ordered(to_version, operator.eq),
    "semverNeq": _negated(_ordered(to_version, operator.eq)),
    "semverLt": _ordered(to_version, operator.lt),
    "semverLte": _ordered(to_version, operator.le),
    "semverGt": _ordered(to_version, operator.gt),
    "semverGte": _ordered(to_version, operator.ge),
    "semverRange": _in_range,
    "cidr": _in_block,
    "notCidr": _negated(_in_block),
    "exists": lambda _: lambda actual: actual is not None,
    "notExists": lambda _: lambda actual: actual is None,
    "arrayContainsAny": _equal,
    "arrayContainsAll": _contains_all,
    "textLt": _textual(operator.lt, utf16),
    "textLte": _textual(operator.le, utf16),
    "textGt": _textual(operator.gt, utf16),
    "textGte": _textual(operator.ge, utf16),
    "sizeEq": _sized(operator.eq),
    "sizeGt": _sized(operator.gt),
    "sizeLt": _sized(operator.lt),
    "eqJson": _same_json,
    "typeIs": lambda operands: lambda actual: _TYPES.get(type(actual)) in operands.values,
}
