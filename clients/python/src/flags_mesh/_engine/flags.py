import math
from bisect import bisect_right
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import accumulate
from typing import Any, Final, TypeAlias

from .._evaluation import Context, Evaluation, Reason, failure
from .buckets import Subject, compile_buckets, own_buckets
from .conditions import ConditionCompiler, Resolver
from .operators import Clock, items_of, required
from .outcomes import Decide, InvalidFlagError, Memo, Outcome, Tallies, Test, raising
from .values import compile_attribute, subject_text, to_instant

_Step: TypeAlias = Callable[[Context, Memo], Outcome | None]
"""A part of a flag that can leave the decision to a later one."""

_NEWER_SCHEMA: Final = {"variation": "requires a newer client"}
"""The default rule that a node sends instead of rules that this client would misread."""

_TARGET_PRIORITY: Final = {"version": 1, "group": 2, "targetingKey": 3}
_LAST_BUCKET: Final = 9999.9
_COVERAGE_SEED: Final = 1


@dataclass(frozen=True, slots=True, eq=False)
class Flag:
    key: str
    decide: Decide
    """Raises InvalidFlagError and NeedsNodeError."""
    is_on: Callable[[], bool]
    needs_node: bool
    """True if some contexts need a node."""
    tallies: Tallies

    def decide_once(self, context: Context, memo: Memo) -> Outcome:
        """Evaluates the flag for another one. Raises NeedsNodeError."""
        outcome: Outcome | None = memo.get(("flag", self.key))
        if outcome is None:
            try:
                outcome = self.decide(context, memo)
            except InvalidFlagError as error:
                outcome = self.failed("PARSE_ERROR", str(error))
            memo["flag", self.key] = outcome
        return outcome

    def failed(self, code: str, details: str) -> Outcome:
        evaluation = failure(code, details)
        return Outcome(evaluation, self.tallies.of(self.key, evaluation))


class FlagCompiler(ConditionCompiler):
    def __init__(self, definition: dict[str, Any], resolver: Resolver, tallies: Tallies) -> None:
        super().__init__(resolver)
        self._definition = definition
        self._key: str = definition["key"]
        self._tallies = tallies

    def compile(self) -> Flag:
        """Never raises. The node evaluates what the client cannot read."""
        try:
            is_on, decide = self._switched()
        except Exception as error:
            is_on, decide = lambda: True, self.leave_to_node(error)
        return Flag(self._key, decide, is_on, self.needs_node, self._tallies)

    def _switched(self) -> tuple[Callable[[], bool], Decide]:
        enabled: bool = self._definition["enabled"]
        off = self._off("DISABLED")
        schedule = self._definition.get("switchSchedule")
        if not schedule:
            return lambda: enabled, self._targeting(off) if enabled else off
        starts, states = _starts(schedule), [enabled, *(bool(step["enabled"]) for step in schedule)]
        on, clock = self._targeting(off), self.resolver.clock

        def is_on() -> bool:
            return states[bisect_right(starts, clock()) - 1]

        return is_on, lambda context, memo: (on if is_on() else off)(context, memo)

    def _targeting(self, off: Decide) -> Decide:
        definition = self._definition
        if (
            definition.get("fallthrough") == _NEWER_SCHEMA
            and _NEWER_SCHEMA["variation"] not in definition["variations"]
        ):
            return self.leave_to_node("a newer schema")
        steps = [self._prerequisite(prerequisite, off) for prerequisite in definition.get("prerequisites", ())]
        if any(definition.get("overrides", {}).values()):
            steps.append(self._targets())
        rules = [self._rule(rule) for rule in definition.get("rules", ())]
        fallthrough = self._fallthrough("DEFAULT" if steps or rules else "STATIC")
        if not steps and not rules:
            return fallthrough

        def decide(context: Context, memo: Memo) -> Outcome:
            for step in steps:
                if outcome := step(context, memo):
                    return outcome
            for test, serve in rules:
                if test(context, memo):
                    return serve(context, memo) or fallthrough(context, memo)
            return fallthrough(context, memo)

        return decide

    def _prerequisite(self, prerequisite: dict[str, Any], off: Decide) -> _Step:
        key, variations, must_be_on = prerequisite["flag"], prerequisite["variations"], prerequisite.get("enabled")
        flag, own_key, tallies = self.resolver.flag(key), self._key, self._tallies

        def off_with_error(context: Context, memo: Memo) -> Outcome:
            details = f'The prerequisite "{key}" is missing, is circular or returns an error.'
            served = off(context, memo).evaluation
            evaluation = replace(served, reason="ERROR", error_code="PARSE_ERROR", error_details=details)
            return Outcome(evaluation, tallies.of(own_key, evaluation))

        if flag is None:
            return off_with_error
        self.needs_node |= flag.needs_node

        def check(context: Context, memo: Memo) -> Outcome | None:
            evaluation = flag.decide_once(context, memo).evaluation
            if evaluation.error_code:
                return off_with_error(context, memo)
            is_met = evaluation.variation in variations and (not must_be_on or flag.is_on())
            return None if is_met else off(context, memo)

        return check

    def _targets(self) -> _Step:
        if "idSalt" in self._definition:
            return self.leave_to_node("hashed ids")
        overrides, off_variation = self._definition["overrides"], self._definition.get("offVariation")
        names = sorted(overrides, key=lambda name: (_TARGET_PRIORITY.get(name, 0), name))
        levels = [(compile_attribute(name), overrides[name]) for name in names]
        variations = {variation for targets in overrides.values() for variation in targets.values()}
        serves = {variation: self._fixed(variation, "TARGETING_MATCH") for variation in variations}

        # The off variation wins, and otherwise the last match.
        def find(context: Context, memo: Memo) -> Outcome | None:
            chosen = None
            for read, targets in levels:
                for item in items_of(read(context)):
                    chosen = targets.get(subject_text(item), chosen)
                    if chosen is not None and chosen == off_variation:
                        return serves[chosen](context, memo)
            return None if chosen is None else serves[chosen](context, memo)

        return find

    def _rule(self, rule: dict[str, Any]) -> tuple[Test, _Step]:
        test, covers = self.condition(rule["if"]), self._coverage(rule["serve"])
        serve = self._serve(rule["serve"], "TARGETING_MATCH", rule.get("id"))
        if covers is None:
            return test, serve
        return lambda context, memo: test(context, memo) and covers(context, memo), serve

    def _fallthrough(self, reason: Reason) -> Decide:
        definition = self._definition.get("fallthrough")
        if definition is None:
            return self._fixed(None, "DEFAULT")
        if "variation" in definition:
            return self._fixed(definition["variation"], reason)
        serve, covers = self._serve(definition, reason, None), self._coverage(definition)
        nothing = self._outcome(None, "DEFAULT")
        if covers is None:
            return lambda context, memo: serve(context, memo) or nothing
        off = self._off("DEFAULT")
        return lambda context, memo: (serve if covers(context, memo) else off)(context, memo) or nothing

    def _coverage(self, serve: dict[str, Any]) -> Test | None:
        coverage = serve.get("rollout", {}).get("coverage")
        if coverage is None:
            return None
        subject, bucket, _ = own_buckets(serve["rollout"], self._key, _COVERAGE_SEED)
        return lambda context, _memo: (0 if (text := subject(context)) is None else bucket(text)) < coverage

    def _serve(self, serve: dict[str, Any], reason: Reason, rule_id: str | None) -> _Step:
        if "variation" in serve:
            return self._fixed(serve["variation"], reason, rule_id)
        if "rollout" not in serve:
            return self.leave_to_node(", ".join(serve))
        try:
            return self._rollout(serve["rollout"], reason, rule_id)
        except ValueError as error:
            return self.leave_to_node(error)

    def _rollout(self, rollout: dict[str, Any], reason: Reason, rule_id: str | None) -> _Step:
        clock = self.resolver.clock
        subject, bucket, without_subject = compile_buckets(rollout, self._key, clock)
        is_compared = "experiment" in self._definition or not {"guards", "bandit", "waitingSteps"}.isdisjoint(rollout)
        stages = [
            _Stage(
                ends=[round(end, 1) for end in accumulate(weight["weight"] for weight in step["weights"])][:-1],
                variations=[weight["variation"] for weight in step["weights"]],
                split=self._shares(step["weights"], "SPLIT", rule_id, subject if is_compared else None),
                unsplit=[_without_subject(share) for share in self._shares(step["weights"], "DEFAULT", rule_id, None)],
                for_all=self._shares(step["weights"], "DEFAULT", rule_id, None),
            )
            for step in [rollout, *rollout.get("schedule", ())]
        ]
        only = stages[0] if len(stages) == 1 else None
        current = _schedule(stages, _starts(rollout.get("schedule", [])), rollout.get("curve") == "linear", clock)
        off_variation = self._definition.get("offVariation")

        def serve(context: Context, memo: Memo) -> Outcome | None:
            stage, text = only or current(), subject(context)
            if text is not None:
                return stage.split[bisect_right(stage.ends, bucket(text))](context, memo)
            first = bisect_right(stage.ends, 0)
            served = len(stage.ends) if without_subject == "last" else first
            # If every subject gets the same share, as at 0%, then none is needed.
            is_only = first == bisect_right(stage.ends, _LAST_BUCKET)
            # A last weight of 0 could turn on a flag at 0%, and so could the caller's default after the fallthrough.
            can_turn_on = reason != "TARGETING_MATCH" if without_subject == "fallthrough" else served != first
            if is_only and can_turn_on:
                with suppress(InvalidFlagError):
                    outcome = stage.for_all[first](context, memo)
                    is_false = outcome.evaluation.value is False and stage.variations[served] != off_variation
                    if is_false or outcome.evaluation.variation == off_variation:
                        return outcome
            if without_subject == "fallthrough":
                return None
            return (stage.for_all if is_only and served == first else stage.unsplit)[served](context, memo)

        return serve

    def _shares(self, weights: list[Any], reason: Reason, rule_id: str | None, exposed: Subject | None) -> list[Decide]:
        return [self._fixed(weight["variation"], reason, rule_id, exposed) for weight in weights]

    def _off(self, reason: Reason) -> Decide:
        return self._fixed(self._definition.get("offVariation"), reason)

    def _fixed(
        self, variation: str | None, reason: Reason, rule_id: str | None = None, exposed: Subject | None = None
    ) -> Decide:
        if variation is not None and variation not in self._definition["variations"]:
            return raising(InvalidFlagError, f'The variation "{variation}" does not exist.')
        outcome = self._outcome(variation, reason, rule_id, exposed)
        return lambda _context, _memo: outcome

    def _outcome(
        self, variation: str | None, reason: Reason, rule_id: str | None = None, exposed: Subject | None = None
    ) -> Outcome:
        evaluation = Evaluation(self._definition["variations"].get(variation), variation, reason, rule_id)
        version = str(self._definition.get("version", ""))
        return Outcome(evaluation, self._tallies.of(self._key, evaluation), exposed, version)


@dataclass(frozen=True, slots=True)
class _Stage:
    """The weights of a rollout between two steps of its schedule."""

    ends: list[float]
    """The first bucket after each share, except the last."""
    variations: list[str]
    split: list[Decide]
    unsplit: list[Decide]
    """The shares for contexts without a subject."""
    for_all: list[Decide]
    """The same while a share has all the weight."""


def _without_subject(share: Decide) -> Decide:
    try:
        outcome = share({}, {})
    except InvalidFlagError:
        return share
    marked = replace(outcome, evaluation=replace(outcome.evaluation, subject_missing=True))
    return lambda _context, _memo: marked


def _starts(schedule: list[dict[str, Any]]) -> list[float]:
    return [-math.inf, *(required(to_instant(step["at"])) for step in schedule)]


def _schedule(stages: list[_Stage], starts: list[float], is_linear: bool, clock: Clock) -> Callable[[], _Stage]:
    def current() -> _Stage:
        now_ms = clock()
        index = bisect_right(starts, now_ms) - 1
        stage = stages[index]
        if not is_linear or index in (0, len(stages) - 1):
            return stage
        progress = (now_ms - starts[index]) / (starts[index + 1] - starts[index])
        ends = [end + (later - end) * progress for end, later in zip(stage.ends, stages[index + 1].ends, strict=True)]
        return _Stage(ends, stage.variations, stage.split, stage.unsplit, stage.for_all)

    return current
