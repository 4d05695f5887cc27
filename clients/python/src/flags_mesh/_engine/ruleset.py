import time
from collections.abc import Iterator, Mapping
from typing import Any, Final, TypeAlias

from .conditions import Segment
from .flags import Flag, FlagCompiler
from .operators import Clock
from .outcomes import Tallies

Name: TypeAlias = tuple[str, str]
"""The kind, `flag` or `segment`, and the key."""

Definitions: TypeAlias = Mapping[Name, dict[str, Any]]

_CHAIN_MAX: Final = 16


def definitions_in(document: dict[str, Any]) -> dict[Name, dict[str, Any]]:
    """Returns the flags and segments of a response of `GET /ruleset`."""
    flags = {("flag", flag["key"]): flag for flag in document["flags"]}
    return flags | {("segment", segment["key"]): segment for segment in document.get("segments", ())}


def _now_ms() -> int:
    return time.time_ns() // 1_000_000


class Ruleset:
    """Compiled flags. A ruleset never changes after its creation, so that evaluations need no lock."""

    def __init__(
        self, definitions: Definitions, tallies: Tallies, previous: "Ruleset | None" = None, clock: Clock = _now_ms
    ) -> None:
        """Compiles what differs from `previous`, and everything that refers to it."""
        self.definitions = definitions
        self.clock = clock
        self._tallies = tallies
        earlier = previous.definitions if previous else {}
        changed = {name for name, new in definitions.items() if earlier.get(name) is not new}
        changed |= earlier.keys() - definitions.keys()
        self.flags: dict[str, Flag] = dict(previous.flags) if previous else {}
        self._segments: dict[str, Segment] = dict(previous._segments) if previous else {}
        self._references: dict[Name, set[Name]] = dict(previous._references) if previous else {}
        for name in changed:
            self._references.pop(name, None)
            if references := set(_references_in(definitions.get(name))):
                self._references[name] = references
        affected = self._with_dependents(changed)
        for kind, key in affected:
            (self.flags if kind == "flag" else self._segments).pop(key, None)
        self.changed_flags = sorted(key for kind, key in affected if kind == "flag")
        for key in self.changed_flags:
            self._compiled_flag(key)

    def flag(self, key: str) -> Flag | None:
        return None if self._is_endless(("flag", key)) else self._compiled_flag(key)

    def segment(self, key: str) -> Segment | None:
        definition = self.definitions.get(("segment", key))
        if definition is None or self._is_endless(("segment", key)):
            return None
        if key not in self._segments:
            self._segments[key] = Segment(definition, self)
        return self._segments[key]

    def _compiled_flag(self, key: str) -> Flag | None:
        if key not in self.flags and (definition := self.definitions.get(("flag", key))):
            self.flags[key] = FlagCompiler(definition, self, self._tallies).compile()
        return self.flags.get(key)

    def _is_endless(self, start: Name) -> bool:
        """Returns whether a chain of references of the same kind is circular or too long."""
        level = {start}
        for _ in range(_CHAIN_MAX):
            level = {other for name in level for other in self._references.get(name, ()) if other[0] == start[0]}
            if not level:
                return False
        return True

    def _with_dependents(self, names: set[Name]) -> set[Name]:
        found, level = set(names), names
        while level:
            level = {name for name, others in self._references.items() if not others.isdisjoint(level)} - found
            found |= level
        return found


def _references_in(part: Any) -> Iterator[Name]:
    """Yields the flags and segments that a definition or one of its parts names."""
    if isinstance(part, list):
        for item in part:
            yield from _references_in(item)
    elif isinstance(part, dict):
        for name, value in part.items():
            if name in ("flag", "segment") and isinstance(value, str):
                yield name, value
            elif name in ("prerequisites", "rules", "if", "all", "any", "not"):
                yield from _references_in(value)
