"""Matches patterns in linear time. The module `re` backtracks, and the bindings of RE2 need a compiler on Alpine."""

from typing import Final

from .pattern_syntax import Assertion, Character, Choice, Expression, Repetition, Sequence, is_word, parse

_TRANSITIONS_MAX: Final = 5000
"""Beyond it, a pattern forgets its states, and creates them again on demand."""


class _Node:
    """A node of a nondeterministic automaton (Thompson, 1968). Without a condition, all its edges are open."""

    def __init__(self, condition: Character | Assertion | None, *edges: "_Node") -> None:
        self.condition = condition
        self.edges = edges


_END: Final = _Node(None)


def _nodes_of(expression: Expression, after: _Node) -> _Node:
    match expression:
        case Sequence(parts):
            for part in reversed(parts):
                after = _nodes_of(part, after)
            return after
        case Choice(parts):
            return _Node(None, *(_nodes_of(part, after) for part in parts))
        case Repetition(part, least, most):
            rest = _Node(None, after)
            if most is None:
                rest.edges = (_nodes_of(part, rest), after)
            for _ in range(least, most or 0):
                rest = _Node(None, _nodes_of(part, rest), after)
            return _nodes_of(Sequence([part] * least), rest)
    return _Node(expression, after)


class _State(dict[str, "_State"]):
    """The nodes that a text has reached. It remembers the next state for each character, and for "" at the end."""

    def __init__(self, pattern: "Pattern", nodes: frozenset[_Node], before: str) -> None:
        self.pattern, self.nodes, self.before = pattern, nodes, before

    def __missing__(self, character: str) -> "_State":
        following = self[character] = self.pattern.step(self, character)
        return following


class Pattern:
    def __init__(self, source: str, ignores_case: bool) -> None:
        """Raises ValueError for syntax that only a node reads."""
        self._first = _nodes_of(parse(source, ignores_case), _END)
        self._forget()

    def occurs_in(self, text: str) -> bool:
        state = self._start
        for character in text:
            state = state[character]
        return _END in state[""].nodes

    def step(self, state: _State, character: str) -> _State:
        self._transitions += 1
        if self._transitions > _TRANSITIONS_MAX:
            self._forget()
        pending, visited, reached = [self._first, *state.nodes], set[_Node](), set[_Node]()
        while pending and _END not in visited:
            if (node := pending.pop()) in visited:
                continue
            visited.add(node)
            if isinstance(node.condition, Character):
                reached.update(node.edges if character and node.condition.holds(character) else ())
            elif node.condition is None or node.condition.holds(state.before, character):
                pending += node.edges
        # Assertions distinguish only these three kinds of characters.
        before = "\n" if character == "\n" else "a" if is_word(character) else " "
        nodes = frozenset([_END] if _END in visited else reached)
        return self._states.setdefault((nodes, before), _State(self, nodes, before))

    def _forget(self) -> None:
        self._states: dict[tuple[frozenset[_Node], str], _State] = {}
        self._start, self._transitions = _State(self, frozenset(), ""), 0
