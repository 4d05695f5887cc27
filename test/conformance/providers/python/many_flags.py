"""Starts flagd's provider with 10,000 flags: many_flags.py URL_OF_A_NODE FLAGD_PORT."""

import json
import os
import sys
import time
from urllib.request import Request, urlopen

# The default of 500 ms would test the speed of the machine. The program prints the time instead.
DEADLINE_MS = 60_000


def flag(index):
    conditions = [
        {"attribute": "country", "op": "in", "values": ["DE", "AT"]},
        {"attribute": "plan", "op": "eq", "values": [["free", "pro", "team"][index % 3]]},
    ]
    rules = [{"if": {"all": conditions}, "serve": {"variation": "on"}}]
    return {"key": f"flag-{index}", "enabled": True, "rules": rules, "fallthrough": {"variation": "off"}}


def import_flags(url):
    body = json.dumps({"flags": [flag(index) for index in range(10_000)]}).encode()
    urlopen(Request(f"{url}/import", body, {"content-type": "application/json"}), timeout=120).read()


def start(port):
    """Ends with 0 if the provider returns the right values."""
    from openfeature import api
    from openfeature.contrib.provider.flagd import FlagdProvider
    from openfeature.contrib.provider.flagd.config import ResolverType
    from openfeature.evaluation_context import EvaluationContext

    begun = time.monotonic()
    provider = FlagdProvider(
        host="127.0.0.1", port=port, resolver_type=ResolverType.IN_PROCESS, deadline_ms=DEADLINE_MS
    )
    api.set_provider_and_wait(provider)
    print(f"Ready with 10,000 flags after {time.monotonic() - begun:.2f} s", flush=True)
    user = EvaluationContext("user-7", {"country": ["CH", "AT"], "plan": "pro"})
    values = [api.get_client().get_boolean_value(f"flag-{index}", False, user) for index in (0, 1, 9_997, 9_998)]
    # Ends the threads of the provider, too.
    os._exit(0 if values == [False, True, True, False] else 1)


if __name__ == "__main__":
    url, port = sys.argv[1], int(sys.argv[2])
    import_flags(url)
    start(port)
