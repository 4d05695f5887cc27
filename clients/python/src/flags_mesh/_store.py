import json
import logging
import os
import time
from collections.abc import Callable
from http.client import HTTPMessage
from pathlib import Path
from typing import Any, Final

from ._engine.outcomes import Tallies
from ._engine.ruleset import Definitions, Name, Ruleset, definitions_in
from ._transport import NodeError

log: Final = logging.getLogger("flags_mesh")

_FORMAT: Final = 1
_STAMP_DIGITS: Final = 32
_DELETIONS_MAX: Final = 100
AGREEMENT_SECONDS: Final = 10
"""Time for which a node must agree with its peers. It needs a few seconds to notice a partition."""


class Store:
    """The ruleset of a client. Only the thread of the follower changes it. Invariants:

    1. An older version replaces a newer one only if the mesh has lost the newer one, as after a restored backup.
    2. `is_ahead` is true while the client has a version that its node did not send.
    3. `root` changes after `ruleset`, so a process that forks in between receives the change again.
    """

    def __init__(self) -> None:
        self.tallies = Tallies()
        self.ruleset = Ruleset({}, self.tallies)
        self.root: str | None = None
        self.is_ahead = False
        self.listeners: list[Callable[[list[str]], object]] = []
        self._scope: list[str | None] = []
        self._deleted: dict[Name, str] = {}
        self._agreed_since: float | None = None

    def take(self, document: Any, headers: HTTPMessage | None = None) -> None:
        """Applies a whole ruleset or a change. Raises NodeError for other content."""
        if not isinstance(document, dict) or "flags" not in document or "root" not in document:
            raise NodeError("The response is not a ruleset.")
        if document.get("format", _FORMAT) > _FORMAT:
            raise NodeError(f"The ruleset has the format {document['format']}. Upgrade the client.")
        sent = definitions_in(document)
        if "removed" in document:
            definitions = self._changed(sent, document["removed"])
        else:
            scope = [document.get("namespace"), document.get("environment")]
            definitions = self._merged(sent, headers) if headers and scope == self._scope else sent
            self._scope = scope
        self.ruleset = Ruleset(definitions, self.tallies, self.ruleset)
        self.root = document["root"]
        for listener in list(self.listeners) if self.ruleset.changed_flags else ():
            try:
                listener(list(self.ruleset.changed_flags))
            except Exception:
                log.exception("a listener for changes of flags failed")

    def note_deleted(self, key: str) -> None:
        if held := self.ruleset.definitions.get(("flag", key)):
            self._deleted = dict([*self._deleted.items(), (("flag", key), _version(held))][-_DELETIONS_MAX:])

    def is_complete(self, headers: HTTPMessage) -> bool:
        """Returns whether no node of the mesh has a version that the sender of a response lacks."""
        if lacks_peers(headers):
            self._agreed_since = None
            return False
        self._agreed_since = self._agreed_since or time.monotonic()
        return "flags-peers" not in headers or time.monotonic() - self._agreed_since >= AGREEMENT_SECONDS

    def _changed(self, sent: Definitions, removed: dict[str, list[str]]) -> Definitions:
        definitions = dict(self.ruleset.definitions)
        for kind in ("flag", "segment"):
            for key in removed[f"{kind}s"]:
                definitions.pop((kind, key), None)
        for name, new in sent.items():
            is_older = _version(new)[:_STAMP_DIGITS] < _version(definitions.get(name, {}))[:_STAMP_DIGITS]
            if not is_older and not (self.is_ahead and self._is_deleted(name, new)):
                definitions[name] = new
        return definitions

    def _merged(self, sent: Definitions, headers: HTTPMessage) -> Definitions:
        held = self.ruleset.definitions
        # The ruleset compiles only new objects.
        sent = {name: held[name] if held.get(name) == new else new for name, new in sent.items()}
        if not self.is_ahead:
            self._agreed_since = None
        if self.is_complete(headers):
            self.is_ahead, self._deleted = False, {}
            return sent
        merged = {name: new for name, new in sent.items() if not self._is_deleted(name, new)}
        is_ahead = len(merged) < len(sent)
        # An absent definition was deleted, unless the node may not have received it.
        newest = "" if "flags-stale" in headers else max(map(_version, sent.values()), default="")
        for name, own in held.items():
            if name in merged:
                is_newer = _version(own) > _version(merged[name])
            else:
                is_newer = lacks_peers(headers) and _version(own) > newest and not self._is_deleted(name, own)
            if is_newer:
                merged[name], is_ahead = own, True
        self.is_ahead = is_ahead
        # The flags that the client keeps can refer to segments that the node does not send.
        return {name: own for name, own in held.items() if is_ahead and name[0] == "segment"} | merged

    def _is_deleted(self, name: Name, definition: dict[str, Any]) -> bool:
        return name in self._deleted and _version(definition) <= self._deleted[name]

    def restore(self, path: Path, requested: dict[str, str]) -> None:
        """Reads the cache of an earlier process, if there is one for this namespace and environment."""
        try:
            document = json.loads(path.read_bytes())
            if document["requested"] != requested:
                raise ValueError("it belongs to another namespace or environment")
            self.take(document)
            self._deleted = {("flag", key): version for key, version in document["deleted"].items()}
        except FileNotFoundError:
            pass
        except Exception as error:
            log.warning("cannot read the cache of flags %s: %s", path, error)

    def save(self, path: Path, requested: dict[str, str]) -> None:
        """Replaces the cache in one step, so that several processes can share it."""
        namespace, environment = self._scope
        document: dict[str, Any] = {"namespace": namespace, "environment": environment, "requested": requested}
        document |= {"root": self.root, "deleted": {key: version for (_, key), version in self._deleted.items()}}
        for wanted in ("flag", "segment"):
            document[f"{wanted}s"] = [own for (kind, _), own in self.ruleset.definitions.items() if kind == wanted]
        content = memoryview(json.dumps(document).encode())
        temporary = path.with_name(f"{path.name}.{os.urandom(4).hex()}")
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            # Rules can contain user ids. A buffered file would have a lock, which is not safe across a fork.
            with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb", buffering=0) as file:
                try:
                    while content:
                        content = content[file.write(content) :]
                    file.close()
                    temporary.replace(path)
                finally:
                    temporary.unlink(missing_ok=True)
        except OSError as error:
            log.warning("cannot write the cache of flags %s: %s", path, error)


def _version(definition: dict[str, Any]) -> str:
    return str(definition.get("version", ""))


def lacks_peers(headers: HTTPMessage) -> bool:
    return "flags-stale" in headers or headers.get("flags-peers") == "missing"
