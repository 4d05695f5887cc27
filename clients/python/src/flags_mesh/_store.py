import json
import logging
import os
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from ._engine.outcomes import Tallies
from ._engine.ruleset import Definitions, Ruleset, definitions_in
from ._settings import Settings
from ._transport import NodeError

log: Final = logging.getLogger("flags_mesh")

_FORMAT: Final = 1
_STAMP_DIGITS: Final = 32
_NO_POSITION: Final = "none"


class Store:
    """The ruleset of a client. `position` changes last, so a process that forks in between receives a change again."""

    def __init__(self) -> None:
        self.tallies = Tallies()
        self.ruleset = Ruleset({}, self.tallies)
        self.root: str | None = None
        self.position = _NO_POSITION
        self.warning: str | None = None
        self.listener_failure: str | None = None
        self.has_contact = False
        """False while the flags are only those of the cache."""
        self.listeners: list[Callable[[list[str]], object]] = []
        self.contact_listeners: list[Callable[[], object]] = []
        self._scope: list[str | None] = []

    def take(self, document: Any) -> None:
        """Applies a whole ruleset or a change. Raises NodeError for other content."""
        if not isinstance(document, dict) or "flags" not in document or "root" not in document:
            raise NodeError("The response is not a ruleset.")
        if document.get("format", _FORMAT) > _FORMAT:
            raise NodeError(f"The ruleset has the format {document['format']}. Upgrade the client.")
        self.ruleset = Ruleset(self._definitions_after(document), self.tallies, self.ruleset)
        self._scope = [document.get("namespace"), document.get("environment")]
        self.root, self.position = document["root"], document.get("position", _NO_POSITION)

    def on_change(self, keys: list[str]) -> None:
        self.listener_failure = None
        for listener in list(self.listeners):
            self._call(listener, list(keys))

    def on_contact(self) -> None:
        """Call it after each success and failure of a node, which can change the status."""
        for listener in list(self.contact_listeners):
            self._call(listener)

    def _call(self, listener: Callable[..., object], *arguments: object) -> None:
        try:
            listener(*arguments)
        except BaseException as error:
            # During `refresh`, Ctrl-C and `sys.exit` are meant for the caller.
            if not isinstance(error, Exception) and threading.current_thread() is threading.main_thread():
                raise
            # Describing the error runs application code, which can fail too.
            self.listener_failure = f"A listener failed: {type(error).__name__}"
            with suppress(Exception):
                self.listener_failure = f"A listener failed: {error!r}"
            with suppress(Exception):
                log.exception("a listener for changes of flags failed")

    def _definitions_after(self, document: dict[str, Any]) -> Definitions:
        held, removed, ahead = self.ruleset.definitions, document.get("removed"), document.get("ahead")
        definitions = dict(held) if removed else {}
        for kind in ("flag", "segment"):
            for key in removed[f"{kind}s"] if removed else ():
                definitions.pop((kind, key), None)
        for name, new in definitions_in(document).items():
            # The write that the node lacks can have deleted a flag.
            own = held.get(name, {"version": ahead} if name[0] == "flag" else {})
            if not ahead or _stamp(new) >= _stamp(own):
                # The ruleset compiles only new objects.
                definitions[name] = own if own == new else new
        return definitions

    def restore(self, path: Path, settings: Settings) -> None:
        """Reads the cache of an earlier process, if there is one for this namespace and environment."""
        try:
            document = json.loads(path.read_bytes())
            if document["requested"] != settings.scope:
                raise ValueError("it belongs to another namespace or environment")
            # Caches from earlier releases have no digest.
            digest = document.get("keyDigest")
            if digest not in (None, settings.key_digest):
                raise ValueError(
                    "it was written with another API key. Set namespace and environment to keep it when keys change"
                )
            self.take(document)
            if settings.api_key and (digest or "") != settings.key_digest:
                log.warning("using the cache %s, which may belong to another API key's environment or namespace", path)
        except FileNotFoundError:
            pass
        except Exception as error:
            log.warning("cannot read the cache of flags %s: %s", path, error)

    def save(self, path: Path, settings: Settings) -> None:
        """Replaces the cache in one step, so that several processes can share it."""
        namespace, environment = self._scope
        document: dict[str, Any] = {"namespace": namespace, "environment": environment, "requested": settings.scope}
        document["keyDigest"] = settings.key_digest
        # Released clients, which can share the file, expect `deleted`.
        document |= {"root": self.root, "position": self.position, "deleted": {}}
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


def _stamp(definition: dict[str, Any]) -> str:
    return str(definition.get("version", ""))[:_STAMP_DIGITS]
