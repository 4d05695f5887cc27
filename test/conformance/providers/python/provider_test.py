"""The published Python provider against a node: python provider_test.py URL_OF_A_NODE URL_OF_NOBODY KEY."""

import sys
import unittest

from openfeature import api
from openfeature.contrib.provider.ofrep import OFREPProvider
from openfeature.evaluation_context import EvaluationContext

node, nobody, key = sys.argv[1:4]
user = EvaluationContext("user-7", {"plan": "pro"})


def client(url=node, secret=key):
    api.set_provider(OFREPProvider(url, headers_factory=lambda: {"X-API-Key": secret}, timeout=5.0))
    return api.get_client()


class Provider(unittest.TestCase):
    def test_a_key_with_a_slash_is_found(self):
        details = client().get_boolean_details("team/checkout", False, user)
        self.assertEqual((details.value, details.variant, details.reason), (True, "on", "STATIC"))

    def test_a_whole_number_is_an_int_and_no_float(self):
        self.assertEqual(client().get_integer_value("whole", 0, user), 5)
        details = client().get_float_details("whole", 1.0, user)
        self.assertEqual((details.value, details.error_code), (1.0, "TYPE_MISMATCH"))
        self.assertEqual(client().get_float_value("fraction", 1.0, user), 0.5)

    def test_a_flag_without_a_value_gives_the_default(self):
        details = client().get_string_details("valueless", "mine", user)
        self.assertEqual(details.value, "mine")

    def test_errors_give_the_default_and_say_why(self):
        for flag, context, code in [
            ("none/such", user, "FLAG_NOT_FOUND"),
            ("split", EvaluationContext(), "TARGETING_KEY_MISSING"),
        ]:
            details = client().get_boolean_details(flag, True, context)
            self.assertEqual((details.value, details.error_code), (True, code))

    def test_a_busy_program_gets_every_answer(self):
        flags = client()
        answers = [
            flags.get_boolean_value("team/checkout", False, EvaluationContext(f"user-{i}")) for i in range(2_000)
        ]
        self.assertEqual(answers.count(True), 2_000)

    def test_a_wrong_key_and_a_dead_node_give_the_default(self):
        for one in (lambda: client(secret="wrong"), lambda: client(url=nobody)):
            details = one().get_string_details("text", "mine", user)
            self.assertEqual((details.value, details.error_code), ("mine", "GENERAL"))
        self.assertEqual(client().get_string_value("text", "mine", user), "hello")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
