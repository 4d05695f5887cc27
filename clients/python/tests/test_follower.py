from http.client import HTTPMessage
from types import SimpleNamespace
from typing import Any

from flags_mesh._follower import Follower
from flags_mesh._store import Store
from flags_mesh._transport import NodeError


def test_a_client_continues_at_a_near_node_and_then_in_another_region() -> None:
    settings: Any = SimpleNamespace(urls=["http://eu-1"], discover=True)
    transport: Any = None
    follower = Follower(settings, Store(), transport, None)
    # A stopped follower does not wait between its attempts.
    follower.stop()
    headers = HTTPMessage()
    headers["Flags-Nodes"] = "http://eu-2, http://eu-3, http://eu-4, http://eu-5, http://us-1, http://us-2"
    headers["Flags-Distant-Nodes"] = "http://us-1, http://us-2"
    follower._learn(headers)
    tried = []
    for _ in range(5):
        follower._fail_over(NodeError("no response"))
        tried.append(follower.node.removeprefix("http://")[:2])
    assert tried == ["eu", "eu", "us", "us", "eu"]
