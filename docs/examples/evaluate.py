"""Evaluates a flag over OFREP. pip install openfeature-sdk openfeature-provider-ofrep

The provider returns the default if FLAGS_URL fails, so use a load balancer. python/shop.py needs none.
"""

import os

import requests
from openfeature import api
from openfeature.contrib.provider.ofrep import OFREPProvider
from openfeature.evaluation_context import EvaluationContext

url, headers = os.environ["FLAGS_URL"], {"X-API-Key": os.environ.get("FLAGS_API_KEY", "")}
api.set_provider(OFREPProvider(url, headers_factory=lambda: headers, timeout=1))
flags = api.get_client()

user = EvaluationContext("user-1", {"country": "DE"})
print("new-checkout:", flags.get_boolean_value("new-checkout", False, user))

# track() of OpenFeature sends nothing with this provider.
events = [{"event": "purchase", "context": {"targetingKey": "user-1", "country": "DE"}, "value": 9.5}]
requests.post(f"{url}/track", json={"events": events}, headers=headers, timeout=1).raise_for_status()
