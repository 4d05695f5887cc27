"""The results of compiled flags, and their counters."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, NoReturn, TypeAlias

from .._evaluation import Context, Evaluation
from .buckets import Subject


class InvalidFlagError(Exception):
    """An evaluation has reached a reference to something that does not exist."""


class NeedsNodeError(Exception):
    """An evaluation has reached a part that only a node can evaluate."""


@dataclass(slots=True)
class Tally:
    """The number of equal evaluations. Evaluations change only `count`, and reports only `reported`."""

    count: int = 0
    reported: int = 0


class Tallies(dict[tuple[str, str | None, str], Tally]):
    """The tallies by flag, variation and reason. They outlive the versions of a flag."""

    def of(self, flag: str, evaluation: Evaluation) -> Tally:
        return self.setdefault((flag, evaluation.variation, evaluation.reason), Tally())


@dataclass(frozen=True, slots=True)
class Outcome:
    """A possible result of a flag. The compiler creates all of them, so that evaluations create none."""

    evaluation: Evaluation
    tally: Tally
    exposed: Subject | None = None
    """Returns the subject if an experiment, a guard or a bandit compares the variations."""
    version: str = ""
    """The version of an exposing flag. After a change, such as a new step, nodes can need its subjects again."""


Memo: TypeAlias = dict[tuple[str, str], Any]
"""The results of the flags and segments to which one evaluation has referred, by kind and key."""

Test: TypeAlias = Callable[[Context, Memo], bool]
Decide: TypeAlias = Callable[[Context, Memo], Outcome]


def raising(kind: type[Exception], message: str) -> Callable[[Context, Memo], NoReturn]:
    """Returns a replacement for a part of a flag. Contexts that do not reach it are unaffected."""

    def fail(_context: Context, _memo: Memo) -> NoReturn:
        raise kind(message)

    return fail
