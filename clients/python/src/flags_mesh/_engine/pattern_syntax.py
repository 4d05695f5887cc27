"""Parses the patterns of RE2, which a node has validated."""

import re
from collections.abc import Callable
from importlib import import_module
from typing import Final, NamedTuple, TypeAlias
from unicodedata import category

_Test: TypeAlias = Callable[[str], object]


class Character(NamedTuple):
    holds: _Test


class Assertion(NamedTuple):
    holds: Callable[[str, str], bool]
    """Receives the characters before and after a position, or "" at the ends of the text."""


class Sequence(NamedTuple):
    parts: list["Expression"]


class Choice(NamedTuple):
    parts: list["Expression"]


class Repetition(NamedTuple):
    part: "Expression"
    least: int
    most: int | None


Expression: TypeAlias = Character | Assertion | Sequence | Choice | Repetition

_CLASSES: Final = {
    **{"d": "0-9", "s": "\t\n\f\r ", "w": "0-9A-Za-z_", "word": "0-9A-Za-z_", "digit": "0-9", "xdigit": "0-9A-Fa-f"},
    **{"alnum": "0-9A-Za-z", "alpha": "A-Za-z", "lower": "a-z", "upper": "A-Z", "punct": r"!-/:-@\[-`{-~"},
    **{"blank": "\t ", "space": "\t-\r ", "ascii": "\0-\x7f", "cntrl": "\0-\x1f\x7f", "graph": "!-~", "print": " -~"},
}
_CONTROLS: Final = dict(zip("afnrtv", "\a\f\n\r\t\v", strict=True))
_COUNTS: Final = {"*": (0, None), "+": (1, None), "?": (0, 1)}
_ASSERTIONS: Final = {
    "A": Assertion(lambda before, _: before == ""),
    "z": Assertion(lambda _, after: after == ""),
    "^": Assertion(lambda before, _: before in ("", "\n")),
    "$": Assertion(lambda _, after: after in ("", "\n")),
    "b": Assertion(lambda before, after: is_word(before) != is_word(after)),
    "B": Assertion(lambda before, after: is_word(before) == is_word(after)),
}


def parse(source: str, ignores_case: bool) -> Expression:
    """Raises ValueError for syntax that only a node reads."""
    return _Parser(source, {"i"} if ignores_case else set()).choice()


def is_word(character: str) -> bool:
    return character == "_" or (character.isascii() and character.isalnum())


def _cases_of(character: str) -> set[str]:
    folded = character.casefold()
    others = (character, character.lower(), character.upper(), folded, folded.upper())
    return {other for other in others if len(other) == 1 and other.casefold() == folded}


class _Parser:
    def __init__(self, source: str, flags: set[str]) -> None:
        self._rest = source
        self._flags = flags

    def choice(self) -> Expression:
        """Reads to the end of the group or of the pattern."""
        branches: list[list[Expression]] = [[]]
        while self._rest and not self._take(r"\)"):
            parts = branches[-1]
            if self._take(r"\|"):
                branches.append([])
            elif sign := self._take(r"([*+?])\??"):
                parts.append(Repetition(parts.pop(), *_COUNTS[sign[1]]))
            elif counts := self._take(r"\{(0|[1-9]\d*)(?:,(0|[1-9]\d*|))?\}\??"):
                most = None if counts[2] == "" else int(counts[2] or counts[1])
                parts.append(Repetition(parts.pop(), int(counts[1]), most))
            elif flags := self._take(r"\(\?([imsU]*)-?([imsU]*)\)"):
                self._flags = self._flags.union(flags[1]).difference(flags[2])
            elif quoted := self._take(r"\\Q(.*?)(?:\\E|\Z)"):
                parts += [Character(self._range(character, character)) for character in quoted[1]]
            else:
                parts.append(self._atom())
        return Choice([Sequence(parts) for parts in branches])

    def _atom(self) -> Expression:
        if group := self._take(r"\((?:\?P?<\w+>|\?([imsU]*)-?([imsU]*):)?"):
            outer, self._flags = self._flags, self._flags.union(group[1] or "").difference(group[2] or "")
            inner = self.choice()
            self._flags = outer
            return inner
        if anchor := self._take(r"[$^]"):
            return _ASSERTIONS[anchor[0] if "m" in self._flags else "A" if anchor[0] == "^" else "z"]
        if escape := self._take(r"\\([AzbB])"):
            return _ASSERTIONS[escape[1]]
        if self._take(r"\."):
            return Character(bool if "s" in self._flags else "\n".__ne__)
        if bracket := self._take(r"\[(\^?)"):
            members, is_negated = [self._member()], bool(bracket[1])
            while not self._take(r"\]"):
                members.append(self._member())
            return Character(lambda character: any(holds(character) for holds in members) != is_negated)
        return Character(self._escaped_class() or self._range(literal := self._literal(), literal))

    def _member(self) -> _Test:
        if named := self._take(r"\[:(\^?)(\w+):\]"):
            return self._in_any_case(re.compile(f"[{_CLASSES[named[2]]}]").match, bool(named[1]))
        if escaped := self._escaped_class():
            return escaped
        first = self._literal()
        return self._range(first, self._literal() if self._take(r"-(?!\])") else first)

    def _escaped_class(self) -> _Test | None:
        if short := self._take(r"\\([dswDSW])"):
            return self._in_any_case(re.compile(f"[{_CLASSES[short[1].lower()]}]").match, short[1].isupper())
        if general := self._take(r"\\([pP])(?:([LMNPSZ])|\{([LMNPSZ][a-z]?)\})"):
            name = general[2] or general[3]
            return self._in_any_case(lambda character: category(character).startswith(name), general[1] == "P")
        if script := self._take(r"\\([pP])\{(\^?)(\w\w+|[LMNPSZ])\}"):
            # `unicodedata` has no scripts. Few flags need them, so the package loads on demand.
            holds = import_module("regex").compile(rf"\p{{{script[3]}}}").match
            return self._in_any_case(holds, (script[1] == "P") != bool(script[2]))
        return None

    def _literal(self) -> str:
        if number := self._take(r"\\x(?:\{(\w+)\}|(\w\w))"):
            return chr(int(number[1] or number[2], 16))
        if octal := self._take(r"\\([0-7]{1,3})"):
            return chr(int(octal[1], 8))
        if control := self._take(r"\\([afnrtv])"):
            return _CONTROLS[control[1]]
        if plain := self._take(r"\\[\W_]|[^\\]"):
            return plain[0][-1]
        raise ValueError(f"the pattern {self._rest}")

    def _range(self, first: str, last: str) -> _Test:
        if first == last and "i" in self._flags:
            return lambda character: character.casefold() == first.casefold()
        return self._in_any_case(lambda character: first <= character <= last, False)

    def _in_any_case(self, holds: _Test, is_negated: bool) -> _Test:
        ignores_case = "i" in self._flags
        return lambda character: any(map(holds, _cases_of(character) if ignores_case else character)) != is_negated

    def _take(self, token: str) -> re.Match[str] | None:
        if match := re.match(token, self._rest, re.ASCII | re.DOTALL):
            self._rest = self._rest[match.end() :]
        return match
