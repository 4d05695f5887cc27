"""Tests the published SDK for Python. Arguments: URL of the node, file with the cases."""

import json
import logging
import sys
from pathlib import Path

from ldclient import Context, datasystem
from ldclient.client import LDClient
from ldclient.config import Config

node, projects = f"{sys.argv[1]}/ld", json.loads(Path(sys.argv[2]).read_bytes())
logging.getLogger("ldclient").setLevel(logging.ERROR)
asked, wrong = 0, []

for number, project in enumerate(projects):
    addresses = {"base_uri": node, "stream_uri": node, "events_uri": node}
    # Clients use a stream, polling and the newer protocol (FDv2) in turn.
    newer = datasystem.default().build() if number % 3 == 2 else None
    client = LDClient(
        Config(project["key"], stream=number % 3 == 0, datasystem_config=newer, **addresses), start_wait=30
    )
    for test in project["tests"]:
        asked += 1
        found = client.variation_detail(test["flag"], Context.from_dict(test["context"]), None)
        if found.variation_index != test["variation"]:
            wrong.append(f"{project['name']}: {test}: {found.variation_index} {found.reason}")
    client.close()

print(f"{asked - len(wrong)} of {asked} cases passed", *wrong[:20], sep="\n")
sys.exit(1 if wrong or asked < 5000 else 0)
