"""Forks while the stream is busy. Needs a node without keys in FLAGS_URL, which scripts/ci/clients.sh starts."""

import json
import os
import subprocess
import sys
from pathlib import Path
from urllib.request import Request, urlopen

import pytest

URL = os.environ.get("FLAGS_URL", "")


def call(method: str, path: str, body: object = None) -> dict[str, object]:
    data = None if body is None else json.dumps(body).encode()
    with urlopen(Request(URL + path, data, {"content-type": "application/json"}, method=method)) as response:
        return dict(json.load(response))


@pytest.mark.skipif(not URL, reason="needs a node in FLAGS_URL")
@pytest.mark.parametrize("fork", ["with-hooks", "without-hooks", "gevent"])
def test_each_forked_process_follows_changes_and_reports_only_its_own_evaluations(fork: str, tmp_path: Path) -> None:
    key = f"{fork}-{os.getpid()}"
    call("PUT", f"/flags/{key}", {"enabled": True})
    program = [sys.executable, str(Path(__file__).with_name("forking_program.py")), URL, fork, key, str(tmp_path)]
    if fork == "gevent":
        program[1:1] = ["-m", "gevent.monkey"]
    environment = os.environ | {"PYTHONPATH": str(Path(__file__).parents[1] / "src")}
    ended = subprocess.run(program, env=environment, capture_output=True, text=True, timeout=240)
    assert ended.returncode == 0, ended.stderr
    assert "Traceback" not in ended.stderr
    assert call("GET", f"/flags/{key}/usage")["evaluations"] == int(ended.stdout)
