from http.client import HTTPMessage
from types import SimpleNamespace
from typing import Any

from flags_mesh._nodes import Nodes


def test_a_client_continues_at_a_near_node_and_then_in_another_region() -> None:
    settings: Any = SimpleNamespace(urls=["http://eu-1"], discover=True)
    nodes = Nodes(settings)
    headers = HTTPMessage()
    headers["Flags-Nodes"] = "http://eu-2, http://eu-3, http://eu-4, http://eu-5, http://us-1, http://us-2"
    headers["Flags-Distant-Nodes"] = "http://us-1, http://us-2"
    nodes.learn(nodes.current, headers)
    tried = []
    for failures in range(1, 6):
        nodes.leave(nodes.current, failures)
        tried.append(nodes.current.removeprefix("http://")[:2])
    assert tried == ["eu", "eu", "us", "us", "eu"]
