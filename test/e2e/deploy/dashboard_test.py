"""The dashboard, read by Grafana's own types, and its queries, read by Prometheus. See scripts/ci/deploy.sh."""

import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from grafana_foundation_sdk.cog import plugins
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models.dashboard import Dashboard

file = Path(__file__).parents[3] / "docs/grafana-dashboard.json"


def not_understood(dashboard: dict) -> list[str]:
    """Paths of what Grafana's types leave out or change when they read the dashboard and write it again."""
    written = json.loads(JSONEncoder().encode(Dashboard.from_json(dashboard)))
    return list(differences(dashboard, written, ""))


def differences(was, now, path: str):
    if isinstance(was, dict) and isinstance(now, dict):
        for key, value in was.items():
            yield from differences(value, now.get(key), f"{path}.{key}")
    elif isinstance(was, list) and isinstance(now, list) and len(was) == len(now):
        for index, pair in enumerate(zip(was, now, strict=True)):
            yield from differences(*pair, f"{path}[{index}]")
    elif was != now:
        yield path


class DashboardTest(unittest.TestCase):
    def setUp(self):
        plugins.register_default_plugins()
        self.dashboard = json.loads(file.read_text())

    def test_grafana_knows_all_of_it(self):
        self.assertEqual(not_understood(self.dashboard), [])

    def test_what_grafana_does_not_know_would_show(self):
        panel = next(panel for panel in self.dashboard["panels"] if panel["type"] == "timeseries")
        panel["fieldConfig"]["defaults"]["unti"] = "s"
        self.assertEqual([path.rsplit(".", 1)[-1] for path in not_understood(self.dashboard)], ["unti"])

    @unittest.skipUnless(shutil.which("promtool"), "there is no promtool here")
    def test_each_query_is_one(self):
        queries = [target["expr"] for panel in self.dashboard["panels"] for target in panel.get("targets", [])]
        self.assertGreater(len(queries), 15)
        # Grafana replaces these variables before it sends a query.
        plain = [re.sub(r"\$__\w+", "5m", query).replace("$job", "flags") for query in queries]
        rules = [{"record": f"query_{index}", "expr": query} for index, query in enumerate(plain)]
        with tempfile.NamedTemporaryFile("w", suffix=".json") as rules_file:
            json.dump({"groups": [{"name": "dashboard", "rules": rules}]}, rules_file)
            rules_file.flush()
            check = subprocess.run(["promtool", "check", "rules", rules_file.name], capture_output=True, text=True)
        self.assertEqual(check.returncode, 0, check.stderr)


if __name__ == "__main__":
    unittest.main()
