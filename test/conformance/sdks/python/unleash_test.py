"""Tests the published SDK for Python. Arguments: URL of the node, file with the cases."""

import json
import logging
import sys
import tempfile
from pathlib import Path

from UnleashClient import UnleashClient

node, cases = sys.argv[1], json.loads(Path(sys.argv[2]).read_bytes())
logging.getLogger("UnleashClient").setLevel(logging.ERROR)
# With the 279 cases, more than 2,000 evaluations.
rounds = 8
asked, wrong = 0, []


def answer(variant):
    """Returns the properties that the specification defines."""
    return {name: variant.get(name) for name in ("name", "payload", "enabled", "feature_enabled")}


for number, specification in enumerate(cases):
    client = UnleashClient(
        url=f"{node}/api",
        app_name="test",
        instance_id=str(number),
        custom_headers={"Authorization": specification["key"]},
        cache_directory=tempfile.mkdtemp(),
    )
    client.initialize_client()
    for case in specification["tests"] * rounds:
        asked += 1
        if client.is_enabled(case["toggleName"], case["context"]) != case["expectedResult"]:
            wrong.append(f"{specification['name']}: {case['description']}")
    for case in specification["variantTests"] * rounds:
        asked += 1
        found = client.get_variant(case["toggleName"], case["context"])
        if answer(found) != answer(case["expectedResult"]):
            wrong.append(f"{specification['name']}: {case['description']}: {found}")
    client.destroy()

print(f"{asked - len(wrong)} of {asked} cases passed", *wrong, sep="\n")
sys.exit(1 if wrong or asked < 279 * rounds else 0)
