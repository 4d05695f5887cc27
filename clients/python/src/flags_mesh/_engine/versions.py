"""Semantic versions, and the ranges of npm."""

import operator
import re
from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final, NamedTuple, TypeAlias

from .values import SAFE_INTEGER_MAX, SPACES


class Version(NamedTuple):
    """A version without build metadata. Tuples compare in the order of precedence."""

    major: int
    minor: int
    patch: int
    is_release: bool = True
    prerelease: tuple[tuple[bool, int | str], ...] = ()


_Bound: TypeAlias = tuple[str, Version]

_CHARACTERS_MAX: Final = 256
_NUMBER: Final = r"0|[1-9]\d*"
_IDENTIFIER: Final = rf"(?:{_NUMBER}|\d*[A-Za-z-][\dA-Za-z-]*)"
_SUFFIX: Final = rf"(?:-({_IDENTIFIER}(?:\.{_IDENTIFIER})*))?(?:\+[\dA-Za-z-]+(?:\.[\dA-Za-z-]+)*)?"
_VERSION: Final = re.compile(rf"[vV]?({_NUMBER})(?:\.({_NUMBER})(?:\.({_NUMBER}))?)?{_SUFFIX}", re.ASCII)
_PARTIAL: Final = re.compile(rf"[xX*](?:\.[xX*]){{0,2}}|v?({_NUMBER})(?:\.({_NUMBER}))?(?:\.[xX*]){{0,2}}", re.ASCII)
_OPERATOR: Final = re.compile(r"(~>|[<>]=|[<>=~^]|)(.*)")
_ORDERS: Final = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge, "=": operator.eq}


def to_version(value: Any) -> Version | None:
    """Parses a version. Accepts a leading v, and reads missing last numbers as 0."""
    if type(value) is not str or len(text := value.strip(SPACES)) > _CHARACTERS_MAX:
        return None
    return _parse(text)


@lru_cache(maxsize=1024)
def _parse(text: str) -> Version | None:
    match = _VERSION.fullmatch(text)
    if not match:
        return None
    major, minor, patch = (int(part or 0) for part in match.groups()[:3])
    if max(major, minor, patch) > SAFE_INTEGER_MAX:
        return None
    names = match[4].split(".") if match[4] else []
    prerelease = tuple((False, int(name)) if name.isdigit() else (True, name) for name in names)
    return Version(major, minor, patch, not names, prerelease)


def compile_range(text: str) -> Callable[[Version], bool]:
    """Compiles a range. Raises ValueError for the unusual forms that npm also accepts."""
    alternatives = [_bounds_of_all(part) for part in text.split("||")]
    if not all(alternatives):
        return lambda version: version.is_release
    return lambda version: any(_satisfies(version, bounds) for bounds in alternatives)


def _satisfies(version: Version, bounds: list[_Bound]) -> bool:
    if not all(_ORDERS[order](version, limit) for order, limit in bounds):
        return False
    # A prerelease matches only a range that names a prerelease of the same version.
    return version.is_release or any(not limit.is_release and limit[:3] == version[:3] for _, limit in bounds)


def _bounds_of_all(text: str) -> list[_Bound]:
    words = re.sub(r"([<>=~^])\s+", r"\1", text).split()
    if len(words) == 3 and words[1] == "-":
        words = [f">={words[0]}", f"<={words[2]}"]
    return [bound for word in words for bound in _bounds_of(word) if bound != (">=", Version(0, 0, 0))]


def _bounds_of(word: str) -> list[_Bound]:
    match = _OPERATOR.fullmatch(word)
    order, text = match.groups() if match else ("", word)
    if partial := _PARTIAL.fullmatch(text):
        numbers = [int(part) for part in partial.groups() if part]
        low = Version(*_padded(numbers))
    elif (full := _VERSION.fullmatch(text)) and full[3] and (version := _parse(text)):
        numbers, low = list(version[:3]), version
    else:
        raise ValueError(f"unusual range {word}")
    if not numbers:
        return [("<", _first_prerelease(low))] if order in ("<", ">") else []
    if order == "^":
        significant = next((index + 1 for index, number in enumerate(numbers) if number), len(numbers))
        return [(">=", low), ("<", _first_prerelease(_after(numbers[:significant])))]
    if order in ("~", "~>"):
        return [(">=", low), ("<", _first_prerelease(_after(numbers[:2])))]
    if len(numbers) == 3:
        return [(order or "=", low)]
    end = ("<", _first_prerelease(_after(numbers)))
    by_order = {">": (">=", _after(numbers)), ">=": (">=", low), "<": ("<", _first_prerelease(low)), "<=": end}
    return [by_order[order]] if order in by_order else [(">=", low), end]


def _padded(numbers: list[int]) -> tuple[int, int, int]:
    major, minor, patch, *_ = [*numbers, 0, 0, 0]
    return major, minor, patch


def _after(numbers: list[int]) -> Version:
    """Returns the first release that does not start with these numbers."""
    return Version(*_padded([*numbers[:-1], numbers[-1] + 1]))


def _first_prerelease(version: Version) -> Version:
    return version._replace(is_release=False, prerelease=((False, 0),))
