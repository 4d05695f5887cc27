"""Prints the nanoseconds per evaluation of each SDK in each round, as JSON. main.ts passes the arguments."""

import json
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from growthbook import GrowthBook
from ldclient import Config, Context, LDClient
from UnleashClient import UnleashClient

from flags_mesh import FlagsClient

url, keys, users, rounds = sys.argv[1], json.loads(sys.argv[2]), json.loads(sys.argv[3]), int(sys.argv[4])

flags = FlagsClient.connect([url], api_key=keys["flags"], timeout=60)
addresses = dict.fromkeys(("base_uri", "stream_uri", "events_uri"), f"{url}/ld")
launchdarkly = LDClient(Config(keys["launchdarkly"], diagnostic_opt_out=True, **addresses), start_wait=60)
cache = tempfile.TemporaryDirectory()
unleash = UnleashClient(
    f"{url}/api", "bench", custom_headers={"Authorization": keys["unleash"]}, cache_directory=cache.name
)
unleash.initialize_client()
growthbook = GrowthBook(features=json.loads(Path(__file__).with_name("growthbook.json").read_text()))


def ask_growthbook(attributes: dict[str, Any]) -> bool:
    growthbook.set_attributes(attributes)
    return growthbook.is_on("checkout")


# Each SDK gets contexts in its own form, which the measurement does not include.
sdks: dict[str, tuple[Callable[[Any], bool], list[Any]]] = {
    "flags": (lambda c: flags.is_enabled("checkout", c), [{"targetingKey": user["id"], **user} for user in users]),
    "launchdarkly": (
        lambda c: launchdarkly.variation("checkout", c, False),
        [Context.from_dict({"kind": "user", "key": user["id"], **user}) for user in users],
    ),
    "unleash": (
        lambda c: unleash.is_enabled("checkout", c),
        [{"userId": user["id"], "properties": user} for user in users],
    ),
    "growthbook": (ask_growthbook, users),
}
results = {name: {"on": sum(map(ask, contexts)), "ns": []} for name, (ask, contexts) in sdks.items()}
for _ in range(rounds):
    for name, (ask, contexts) in sdks.items():
        started = time.thread_time_ns()
        for context in contexts * 5:
            ask(context)
        results[name]["ns"].append((time.thread_time_ns() - started) / (5 * len(contexts)))
        # Lets the threads of the SDK finish, which would slow down the next one.
        time.sleep(0.05)
print(json.dumps(results))
launchdarkly.close()
unleash.destroy()
