"""A FastAPI service for tests. main.go is the same in Go, and client-service.ts starts both."""

import json
import os
from typing import Any

from fastapi import FastAPI

from flags_mesh import FlagsClient

options = json.loads(os.environ["CLIENT_OPTIONS"])
flags = FlagsClient.connect(
    options["urls"],
    api_key=options.get("apiKey"),
    cache=options.get("cache"),
    discover=options.get("discover", True),
    remote_timeout=options["remoteTimeoutMs"] / 1000,
    report_interval=1,
)
app = FastAPI()


def print_changes(keys: list[str]) -> None:
    for key in keys:
        if key.endswith("-export"):
            os.write(1, f"{os.getpid()} {key} {json.dumps(flags.is_enabled(key))}\n".encode())


flags.on_change(print_changes)


@app.post("/evaluate")
async def evaluate(body: dict[str, Any]) -> Any:
    result = await flags.evaluate_async(body["flag"], body["context"])
    return {"value": result.value, "variation": result.variation, "errorCode": result.error_code}


@app.post("/track")
def track(body: dict[str, Any]) -> None:
    flags.track(body["event"], body["context"], body["value"])


@app.post("/status")
def status() -> Any:
    now = flags.status
    return {"state": now.state, "node": now.node, "error": str(now.error or ""), "remoteFlags": now.remote_flags}
