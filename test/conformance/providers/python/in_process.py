"""Evaluates in process with the published providers for Python, and prints each new result.

in_process.py PROTOCOL HOST PORT, where PROTOCOL is flagd or goff."""

import os
import sys
import time

from gofeatureflag_python_provider.options import GoFeatureFlagOptions
from gofeatureflag_python_provider.provider import GoFeatureFlagProvider
from openfeature import api
from openfeature.contrib.provider.flagd import FlagdProvider
from openfeature.contrib.provider.flagd.config import ResolverType
from openfeature.evaluation_context import EvaluationContext

protocol, host, port = sys.argv[1:4]
api_key = os.environ["FLAGS_API_KEY"]


def provider():
    if protocol == "flagd":
        return FlagdProvider(host=host, port=int(port), resolver_type=ResolverType.IN_PROCESS, selector=api_key)
    # The defaults of two minutes would only prolong the test. Seconds, of which the provider accepts only whole ones.
    options = {"api_key": api_key, "flag_config_poll_interval_seconds": 1, "data_flush_interval": 100}
    return GoFeatureFlagProvider(options=GoFeatureFlagOptions(endpoint=f"http://{host}:{port}", **options))


# On a busy machine, the provider receives the flags after its deadline. Until then, the program has its defaults.
api.set_provider(provider())
client = api.get_client()
while client.get_string_value("color", "none", EvaluationContext("user-8")) == "none":
    time.sleep(0.01)
last = None
while True:
    pro = client.get_string_value("color", "none", EvaluationContext("user-7", {"plan": "pro"}))
    free = client.get_string_value("color", "none", EvaluationContext("user-8"))
    if (pro, free) != last:
        last = (pro, free)
        print(pro, free, flush=True)
    time.sleep(0.01)
