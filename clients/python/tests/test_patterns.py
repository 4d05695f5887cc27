import os
from random import Random

import re2

from flags_mesh._engine.patterns import Pattern

TOKENS = r"""a b k A é ß Σ 1 _ - . . * + ? *? {2} {1,} {0,2} {0} { } , | | ( ( ) ) ) (?: (?i: (?i) (?-i) (?m) (?s)
(?P<n> ^ $ \A \z \b \B [ [ [^ ] ] ] a-k A-Z [:alpha:] [:^lower:] [:punct:] \d \D \s \S \w \W \pL \P{Lu} \n \. \] \\
\x41 \x{e9} \Q \E \101 \p{Greek} \P{Latin} \p{^Cyrillic} \p{Any}"""


def test_each_pattern_has_the_results_of_re2() -> None:
    random, compared = Random(os.environ.get("FUZZ_SEED", "1")), 0
    while compared < 10_000:
        source = "".join(random.choices(TOKENS.split(), k=random.randint(1, 7)))
        options = re2.Options()
        options.case_sensitive, options.log_errors = random.random() < 0.7, False
        try:
            reference = re2.compile(source, options)
        except re2.error:
            continue
        pattern = Pattern(source, not options.case_sensitive)
        compared += 1
        # RE2 also tests `\B` between the bytes of a character, which nodes do not.
        characters = "aabkAKB1_-. \n]{" + ("" if r"\B" in source else "éÉжςΣ\u212a😀")
        for _ in range(20):
            text = "".join(random.choices(characters, k=random.randint(0, 5)))
            assert pattern.occurs_in(text) == bool(reference.search(text)), (source, options.case_sensitive, text)


def test_a_pattern_with_more_states_than_it_keeps_still_matches() -> None:
    pattern, text = Pattern("a[ab]{20}c", False), "".join(Random(1).choices("ab", k=20_000))
    assert [pattern.occurs_in(f"{text}{first}{'b' * 20}c") for first in "ab"] == [True, False]
