"""The service of the contract, with FastAPI. See ../README.md."""

import ctypes
import json
import os
import sys
import threading
from copy import deepcopy
from dataclasses import asdict
from typing import Any

from fastapi import FastAPI
from openfeature import api
from openfeature.evaluation_context import EvaluationContext
from openfeature.event import ProviderEvent
from openfeature.exception import OpenFeatureError
from openfeature.track import TrackingEventDetails

from flags_mesh import FlagsClient
from flags_mesh.openfeature import FlagsMeshProvider

options = json.loads(os.environ["CLIENT_OPTIONS"])
flags = FlagsClient.connect(
    options["urls"],
    api_key=options.get("apiKey"),
    namespace=options.get("namespace"),
    environment=options.get("environment"),
    cache=options.get("cache"),
    discover=options.get("discover", True),
    remote_timeout=options["remoteTimeoutMs"] / 1000,
    report_interval=1,
    serverless=options.get("serverless", False),
)
changed: list[str] = []
unblocked = threading.Semaphore(0)
app = FastAPI()


def print_changes(keys: list[str]) -> None:
    for key in keys:
        if key.endswith("-export"):
            os.write(1, f"{os.getpid()} {key} {json.dumps(flags.is_enabled(key, {'targetingKey': 'ann'}))}\n".encode())


flags.on_change(print_changes)


@app.post("/evaluate")
async def evaluate(body: dict[str, Any]) -> Any:
    result = await flags.evaluate_async(body["flag"], body["context"])
    response = {"value": deepcopy(result.value), "variation": result.variation, "errorCode": result.error_code}
    if isinstance(result.value, dict):
        result.value["color"] = "red"
    return response


@app.post("/track")
def track(body: dict[str, Any]) -> None:
    flags.track(body["event"], body["context"], body["value"])


@app.post("/status")
def status() -> Any:
    now = flags.status
    return {"state": now.state, "node": now.node, "error": str(now.error or ""), "warning": now.warning}


@app.post("/call")
async def call(body: dict[str, Any]) -> Any:
    flags.refresh()
    try:
        return await evaluate(body)
    finally:
        flags.flush()


@app.post("/close")
def close() -> None:
    flags.close()


class UnprintableExit(SystemExit):
    def __repr__(self) -> str:
        raise AttributeError


def exit_unprintably(_keys: object) -> None:
    raise UnprintableExit


@app.post("/fault/listener")
def add_failing_listener() -> None:
    flags.on_change(exit_unprintably)
    flags.on_change(lambda _: sys.exit("The database is down."))


@app.post("/fault/block")
def add_blocking_listener() -> None:
    flags.on_change(lambda keys: "block" in keys and unblocked.acquire())


@app.post("/fault/unblock")
def unblock_listener() -> None:
    unblocked.release()


@app.post("/fault/{kind}")
def raise_in_threads(kind: str) -> None:
    error = ctypes.py_object({"interrupt": KeyboardInterrupt, "memory": MemoryError}[kind])
    for thread in threading.enumerate():
        if thread.name.startswith("flags-mesh"):
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread.ident or 0), error)


@app.post("/provider/start")
def start_provider() -> Any:
    api.add_handler(
        ProviderEvent.PROVIDER_CONFIGURATION_CHANGED, lambda event: changed.extend(event.flags_changed or ())
    )
    try:
        api.set_provider_and_wait(FlagsMeshProvider(flags))
    except OpenFeatureError:
        return {"started": False}
    return {"started": True}


@app.post("/provider/status")
def provider_status() -> Any:
    return {"status": api.get_client().get_provider_status(), "changed": changed}


@app.post("/provider/evaluate")
def provider_evaluate(body: dict[str, Any]) -> Any:
    get_details = getattr(api.get_client(), f"get_{body['type'].lower()}_details")
    details = get_details(
        body["flag"], float(body["fallback"]) if body["type"] == "Float" else body["fallback"], user_in(body)
    )
    return {**asdict(details), "errorCode": details.error_code, "flagMetadata": details.flag_metadata}


@app.post("/provider/track")
def provider_track(body: dict[str, Any]) -> None:
    api.get_client().track(body["event"], user_in(body), TrackingEventDetails(body["value"]))


@app.post("/provider/stop")
def stop_provider() -> None:
    api.shutdown()


def user_in(body: dict[str, Any]) -> EvaluationContext:
    return EvaluationContext(body["context"].get("targetingKey"), body["context"])
