"""Reads attributes as a node does, which receives them as JSON and computes with the types of JavaScript."""

import logging
import math
import re
from collections.abc import Callable, Iterable, Mapping, Sized
from contextlib import suppress
from dataclasses import asdict, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address
from typing import Any, Final, TypeAlias
from uuid import UUID

from .._evaluation import Context

Read: TypeAlias = Callable[[Context], Any]

SAFE_INTEGER_MAX: Final = 2**53 - 1
SPACES: Final = "\t\n\v\f\r \xa0\u1680\u2028\u2029\u202f\u205f\u3000\ufeff" + "".join(map(chr, range(0x2000, 0x200B)))
"""The white space of JavaScript."""

_DECIMAL: Final = re.compile(r"[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?", re.ASCII)
_INSTANT: Final = re.compile(
    r"(\d{4})-(\d\d)-(\d\d)"
    r"(?:[Tt ]([01]\d|2[0-3]):([0-5]\d):([0-5]\d|60)(?:\.(\d{1,9}))?(?:[Zz]|([+-])([01]\d|2[0-3]):([0-5]\d)))?",
    re.ASCII,
)
_EPOCH_DAY: Final = date(1970, 1, 1).toordinal()
_DAYS_IN_400_YEARS: Final = 146_097


def to_json(value: Any) -> Any:
    """Returns the value as a request contains it. A value without a form in JSON counts as missing."""
    kind = type(value)
    if kind is str or kind is bool or value is None:
        return value
    if isinstance(value, Enum):
        return to_json(value.value)
    if isinstance(value, int):
        # A double would round the digits of a large id.
        return int(value) if abs(value) <= SAFE_INTEGER_MAX else str(int(value))
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else None
    if isinstance(value, list | tuple | set | frozenset):
        return [to_json(item) for item in value]
    if isinstance(value, Mapping):
        return {str(name): to_json(item) for name, item in value.items()}
    if isinstance(value, datetime):
        return (value if value.tzinfo else value.astimezone()).isoformat()
    # The lazy strings of Django have the methods of a string.
    if isinstance(value, str | date | Decimal | UUID | IPv4Address | IPv6Address) or hasattr(kind, "casefold"):
        # `str` alone keeps a subclass whose `__str__` returns itself, such as Django's SafeString.
        return str.__str__(str(value))
    # The arrays and scalars of NumPy.
    if hasattr(kind, "tolist"):
        return to_json(value.tolist())
    if hasattr(kind, "__float__"):
        return to_json(float(value))
    # `isinstance` would also accept a lazy object for any value, because it defines all of these methods.
    wrapped = value.__class__
    if issubclass(wrapped, Sized) and issubclass(wrapped, Iterable) and not issubclass(wrapped, bytes | bytearray):
        return [to_json(item) for item in value]
    if is_dataclass(wrapped):
        # The models of an ORM can refer to each other, or hold values that cannot be copied.
        with suppress(RecursionError, TypeError):
            return to_json(asdict(value))
    _warn_of(wrapped.__qualname__)
    return None


def _key_json(value: Any) -> Any:
    """A dataclass is an object, and nodes reject that as a `targetingKey`."""
    converted = to_json(value)
    if type(converted) is dict and is_dataclass(value):
        _warn_of(type(value).__qualname__)
        return None
    return converted


@lru_cache(maxsize=1000)
def _warn_of(type_name: str) -> None:
    logging.getLogger("flags_mesh").warning(
        "a value of the type %s has no form in JSON, and counts as missing", type_name
    )


def context_json(context: Context) -> dict[str, Any]:
    """Returns a context for a request. Omits a missing `targetingKey`, because nodes reject null there."""
    converted = to_json(context) | {"targetingKey": _key_json(context.get("targetingKey"))}
    return {name: value for name, value in converted.items() if value is not None or name != "targetingKey"}


def compile_attribute(name: str) -> Read:
    """Compiles a name, which is first an attribute and then a path such as `device.os`."""
    steps = name.split(".")

    def read_key(context: Context) -> Any:
        value = context.get(name)
        if type(value) is str:
            return value
        value = _key_json(value)
        return number_text(value) if is_number(value) else value

    def read_plain(context: Context) -> Any:
        value = context.get(name)
        return value if type(value) is str else to_json(value)

    def read_path(context: Context) -> Any:
        if name in context:
            return to_json(context[name])
        value: Any = context
        for step in steps:
            if type(value) is not dict and not isinstance(value, Mapping):
                # A named tuple is a list in JSON.
                if hasattr(type(value), "_fields"):
                    _warn_of(type(value).__qualname__)
                if type(value := to_json(value)) is not dict:
                    return None
            value = value.get(step)
        return to_json(value)

    return read_key if name == "targetingKey" else read_plain if len(steps) == 1 else read_path


def is_number(value: Any) -> bool:
    return type(value) is int or type(value) is float


def number_text(number: float) -> str:
    """Formats a number as JavaScript does."""
    if number == 0:
        return "0"
    if 1e-6 <= abs(number) < 1e21:
        text = repr(number)
        return format(Decimal(text), "f") if "e" in text else text.removesuffix(".0")
    digits, exponent = repr(float(number)).split("e")
    return f"{digits}e{int(exponent):+}"


def any_text(value: Any) -> str:
    """Returns `String(value)` of JavaScript, and an empty string for a missing value."""
    if type(value) is list:
        return ",".join(map(any_text, value))
    return "[object Object]" if type(value) is dict else subject_text(value) or ""


def subject_text(value: Any) -> str | None:
    """Returns the id that rollouts, individual targets and segments use for a value."""
    if type(value) is str:
        return value or None
    if type(value) is bool:
        return "true" if value else "false"
    return number_text(value) if is_number(value) else None


def to_number(value: Any) -> float | None:
    if is_number(value):
        return float(value)
    if type(value) is not str or not _DECIMAL.fullmatch(text := value.strip(SPACES)):
        return None
    number = float(text)
    return number if math.isfinite(number) else None


def to_exact_number(text: str) -> float | None:
    """Returns the number that a string equals. An integer that a double cannot represent equals none."""
    number = to_number(text)
    if number is None or abs(number) <= SAFE_INTEGER_MAX:
        return number
    digits = text.strip(SPACES).lstrip("+-")
    return None if digits.isdigit() and digits.lstrip("0") != f"{abs(number):.0f}" else number


def to_instant(value: Any) -> float | None:
    """Returns the milliseconds since 1970 of a number or an RFC 3339 string."""
    match = _INSTANT.fullmatch(value) if type(value) is str else None
    if not match:
        return to_number(value)
    year, month, day, hour, minute, second, fraction, sign, offset_hours, offset_minutes = match.groups("0")
    # Python has no year 0, and the calendar repeats every 400 years.
    cycles, year_of_cycle = divmod(int(year), 400)
    try:
        days = date(year_of_cycle + 400, int(month), int(day)).toordinal() + (cycles - 1) * _DAYS_IN_400_YEARS
    except ValueError:
        return None
    offset = (int(offset_hours) * 60 + int(offset_minutes)) * (-1 if sign == "-" else 1)
    minutes = ((days - _EPOCH_DAY) * 24 + int(hour)) * 60 + int(minute) - offset
    return (minutes * 60 + int(second)) * 1000 + int(fraction.ljust(3, "0")[:3])


def utf8(text: str) -> bytes:
    """Encodes a string. Replaces lone surrogates, as JavaScript does."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        return utf16(text).decode("utf-16-be", "replace").encode()


def utf16(text: str) -> bytes:
    """Returns bytes that sort as the string does in JavaScript."""
    return text.encode("utf-16-be", "surrogatepass")
