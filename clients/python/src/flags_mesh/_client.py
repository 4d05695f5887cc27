import asyncio
import atexit
import os
import socket
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, replace
from functools import lru_cache
from os import getpid
from pathlib import Path
from typing import Any, Final, Literal, SupportsFloat, TypeAlias, TypeVar

from ._engine.flags import Flag
from ._engine.outcomes import InvalidFlagError, Memo, NeedsNodeError, Outcome
from ._evaluation import Context, Evaluation, Json, failure
from ._hosts import after_patches
from ._session import Session
from ._settings import Settings
from ._store import Store, log
from ._transport import NodeError

_Structure = TypeVar("_Structure", dict[str, Any], list[Any])
_Value = TypeVar("_Value")
_State: TypeAlias = Literal["starting", "ready", "stale", "closed"]

_NO_CONTEXT: Final[Context] = {}
_NOT_READY: Final = Evaluation(None, None, "DEFAULT", None, "PROVIDER_NOT_READY", "No node has sent the flags yet.")
_NOT_FOUND: Final = Evaluation(None, None, "DEFAULT", None, "FLAG_NOT_FOUND", "The flag does not exist.")
_UNKNOWN_KEYS_MAX: Final = 1000
"""Counted keys without a flag, so that generated keys cannot fill the memory."""
_KEY_CHARACTERS_MAX: Final = 128
_CATCH_UP_SECONDS: Final = 3
"""Time for which the first evaluations of a forked process wait for the changes since the flags of its parent."""


@dataclass(frozen=True)
class Status:
    state: _State
    """`starting`: evaluations return their defaults. `stale`: they use flags that can be outdated."""
    root: str | None
    """The version of the ruleset."""
    node: str | None
    error: NodeError | None
    warning: str | None
    """A probable mistake, such as an environment that no flag has."""
    remote_flags: tuple[str, ...]
    """The flags for which some evaluations wait for a node."""


class FlagsClient:
    """Evaluates flags in process. Create one with `connect`, and share it between threads, tasks and forks.

    Evaluations never raise. They wait only once after a fork, and for the flags in `status.remote_flags`.
    """

    def __init__(self, store: Store, session: Session | None) -> None:
        self._store = store
        self._session = session
        self._pid: int | None = getpid()
        """The process whose flags are current."""
        self._forked: dict[int, Session] = {}
        self._unknown_keys: set[str] = set()
        self._is_closed = False

    @classmethod
    def connect(
        cls,
        urls: Sequence[str],
        *,
        api_key: str | None = None,
        namespace: str | None = None,
        environment: str | None = None,
        cache: str | os.PathLike[str] | None = None,
        timeout: float = 5,
        discover: bool = True,
        instance: str | None = None,
        remote_timeout: float = 0.25,
        report_interval: float = 60,
        ssl_context: ssl.SSLContext | None = None,
        serverless: bool = False,
    ) -> "FlagsClient":
        """Returns a client when a node has sent the flags, at the latest after `timeout`.

        Raises ValueError for invalid options. If no node responds, the client continues to try in the background.

        Args:
            urls: Nodes or a load balancer. One reachable URL is sufficient, because nodes name each other.
            api_key: A key with the role `evaluate`.
            namespace: By default the only namespace of the key, or `default`.
            environment: By default the only environment of the key, or `default`.
            cache: A file from which the client starts if no node responds. Processes can share it.
            timeout: Seconds to wait for the first node.
            discover: False uses only `urls`.
            instance: The name of this machine in receipts, by default the host name. The client adds the process id.
            remote_timeout: Seconds to wait for a node that evaluates a flag of `status.remote_flags`.
            report_interval: Maximum seconds between reports of usage and events.
            ssl_context: For a private certificate authority.
            serverless: For functions, which run only during a request. The client has no threads and no stream. Call
                `refresh` before each request and `flush` after it. Both report failures only in `status` and the log.
        """
        settings = Settings(
            urls=tuple(url.strip().rstrip("/") for url in (urls.split(",") if isinstance(urls, str) else urls)),
            api_key=api_key and api_key.strip(),
            namespace=namespace,
            environment=environment,
            cache=Path(cache).absolute() if cache else None,
            discover=discover,
            instance=instance or socket.gethostname(),
            remote_timeout=remote_timeout,
            report_interval=report_interval,
            ssl_context=ssl_context,
            serverless=serverless,
        )
        store = Store()
        if settings.cache:
            store.restore(settings.cache, settings)
        session = Session(settings, store)
        client = cls(store, session)
        _open_clients.add(client)
        if not session.start():
            client._pid = None
            session.follower.refresh()
        elif not session.follower.settled.wait(timeout) and timeout > 0:
            log.warning("no node has sent the flags yet")
        return client

    @classmethod
    def fixed(cls, values: Mapping[str, Json]) -> "FlagsClient":
        """Returns a client for unit tests, which serves these values to all contexts and contacts no node."""
        settings = {"enabled": True, "fallthrough": {"variation": "fixed"}}
        flags = [{"key": key, "variations": {"fixed": value}, **settings} for key, value in values.items()]
        store = Store()
        store.take({"root": "", "flags": flags})
        return cls(store, None)

    def is_enabled(self, key: str, context: Context | None = None, default: bool = False) -> bool:
        """Returns the value of a boolean flag. Like all getters, it returns `default` without a value of its type."""
        value = self._evaluate(key, context).value
        return value if type(value) is bool else _default(key, value, default)

    def get_string(self, key: str, context: Context | None, default: str) -> str:
        value = self._evaluate(key, context).value
        return value if type(value) is str else _default(key, value, default)

    def get_int(self, key: str, context: Context | None, default: int) -> int:
        value = self._evaluate(key, context).value
        return (
            int(value)
            if type(value) is int or (type(value) is float and value.is_integer())
            else _default(key, value, default)
        )

    def get_float(self, key: str, context: Context | None, default: float) -> float:
        value = self._evaluate(key, context).value
        return float(value) if type(value) is int or type(value) is float else _default(key, value, default)

    def get_object(self, key: str, context: Context | None, default: _Structure) -> _Structure:
        """Returns a copy of a JSON object or list."""
        value: Any = self._evaluate(key, context).value
        return (
            deepcopy(value)
            if isinstance(value, list if isinstance(default, list) else dict)
            else _default(key, value, default)
        )

    def evaluate(self, key: str, context: Context | None = None) -> Evaluation:
        """Returns the value with its variation and reason."""
        evaluation = self._evaluate(key, context)
        if isinstance(evaluation.value, dict | list):
            return replace(evaluation, value=deepcopy(evaluation.value))
        return evaluation

    async def evaluate_async(self, key: str, context: Context | None = None) -> Evaluation:
        """Evaluates without blocking the event loop. Only the flags in `status.remote_flags` need this method."""
        flag = self._store.ruleset.flags.get(key)
        if flag and flag.needs_node:
            return await asyncio.to_thread(self.evaluate, key, context)
        return self.evaluate(key, context)

    def metadata(self, key: str) -> dict[str, str | float | bool]:
        """Returns the metadata of a flag, with its `version`."""
        definition = self._store.ruleset.definitions.get(("flag", key), {})
        version = {"version": definition["version"]} if "version" in definition else {}
        return {**version, **definition.get("metadata", {})}

    def track(self, event: str, context: Context, value: SupportsFloat | None = None) -> None:
        """Records an event for experiments and guards. The client sends it in the background."""
        if session := self._own_session():
            session.reporter.add({"event": event} if value is None else {"event": event, "value": value}, context)

    def on_change(self, listener: Callable[[list[str]], object]) -> Callable[[], None]:
        """Calls `listener` in a background thread with the keys of changed flags. Returns a function that ends this."""
        self._store.listeners.append(listener)
        return lambda: self._store.listeners.remove(listener)

    @property
    def status(self) -> Status:
        session, root, state = self._own_session(), self._store.root, self._state()
        remote_flags = tuple(sorted(key for key, flag in self._store.ruleset.flags.items() if flag.needs_node))
        if session is None:
            return Status(state, root, None, None, None, remote_flags)
        error = session.follower.error or session.remote.error or session.reporter.error
        warning = session.follower.notifier.warning or self._store.warning or self._store.listener_failure
        return Status(state, root, session.nodes.current, error, warning, remote_flags)

    def refresh(self) -> None:
        """Asks a node for changes. Only a `serverless` client needs this. Reports a failure in `status` and the log."""
        if session := self._own_session():
            session.follower.refresh()

    def flush(self) -> None:
        """Sends usage and events now. If no node accepts them, keeps them, and raises NodeError unless `serverless`."""
        if session := self._own_session():
            try:
                session.reporter.flush()
            except NodeError as error:
                if not session.settings.serverless:
                    raise
                session.reporter.fail(error)

    def close(self) -> None:
        """Sends the last reports and disconnects. Later evaluations use the last flags. Also runs at a normal exit."""
        session = self._own_session()
        self._session, self._is_closed = None, True
        _open_clients.discard(self)
        if session:
            session.close()

    def __enter__(self) -> "FlagsClient":
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def _state(self) -> _State:
        if (session := self._session) is None:
            return "closed" if self._is_closed else "ready"
        if self._store.root is None:
            return "starting"
        return "ready" if time.monotonic() < session.follower.fresh_until else "stale"

    def _evaluate(self, key: str, context: Context | None) -> Evaluation:
        # Servers that fork in C, such as uWSGI, do not call the hooks of Python.
        if getpid() != self._pid:
            self._catch_up()
        flag = self._store.ruleset.flags.get(key)
        if flag is None:
            return self._unknown(key)
        if context is None:
            context = _NO_CONTEXT
        memo: Memo = {}
        try:
            outcome = flag.decide(context, memo)
        except NeedsNodeError:
            return self._ask_node(flag, context)
        except InvalidFlagError as error:
            outcome = flag.failed("PARSE_ERROR", str(error))
        except Exception as error:
            outcome = flag.failed("GENERAL", f"Cannot read the context: {error!r}")
        outcome.tally.count += 1
        if outcome.exposed:
            self._expose(key, outcome, context)
        if memo:
            for (kind, referenced), result in memo.items():
                if kind == "flag":
                    result.tally.count += 1
                    self._expose(referenced, result, context)
        return outcome.evaluation

    def _expose(self, key: str, outcome: Outcome, context: Context) -> None:
        if outcome.exposed and (session := self._session):
            subject = (outcome.version, outcome.exposed(context))
            session.reporter.expose(key, outcome.evaluation.variation, subject, context)

    def _unknown(self, key: str) -> Evaluation:
        if self._store.root is None:
            return _NOT_READY
        is_valid = isinstance(key, str) and 0 < len(key) <= _KEY_CHARACTERS_MAX
        if is_valid and key not in self._unknown_keys and len(self._unknown_keys) < _UNKNOWN_KEYS_MAX:
            self._unknown_keys.add(key)
            log.warning("the flag %r does not exist, so its default applies", key)
        if key in self._unknown_keys:
            self._store.tallies.of(key, _NOT_FOUND).count += 1
        return _NOT_FOUND

    def _ask_node(self, flag: Flag, context: Context) -> Evaluation:
        session = self._session
        if session is None:
            return failure("GENERAL", "The flag needs a node, and the client is closed.")
        try:
            return session.remote.evaluate(flag, context)
        except Exception as error:
            return failure("GENERAL", f"Cannot evaluate the flag at a node: {error!r}")

    def _catch_up(self) -> None:
        """Waits for the stream of a forked process. No receipt has counted the process before."""
        session = self._own_session()
        if session and not session.settings.serverless:
            if not session.start() or session.is_in_listener:
                return
            session.follower.settled.wait(_CATCH_UP_SECONDS if self._store.root is not None else 0)
        self._pid = getpid()

    def _own_session(self) -> Session | None:
        """Returns the session of this process. Replaces an inherited one, without a lock that a fork could copy."""
        inherited, pid = self._session, getpid()
        if inherited is None or inherited.pid == pid:
            # Without a master, the process that has loaded the application becomes a worker of uWSGI.
            if inherited and self._pid is None:
                inherited.start()
            return inherited
        created = Session(inherited.settings, self._store, inherited)
        session = self._forked.setdefault(pid, created)
        if session is created:
            inherited.transport.abandon()
            # The parent reports its own evaluations.
            for tally in self._store.tallies.copy().values():
                tally.reported = tally.count
            self._session, self._forked = session, {pid: session}
            session.start()
        return session


def _default(key: str, value: Json, default: _Value) -> _Value:
    if value is not None:
        _warn_of_type(key, type(value).__name__)
    return default


@lru_cache(maxsize=1000)
def _warn_of_type(key: str, type_name: str) -> None:
    log.warning("the flag %r has a value of type %s, which does not fit, so its default applies", key, type_name)


_open_clients: Final[set[FlagsClient]] = set()


def _after_fork() -> None:
    for client in list(_open_clients):
        if client._session:
            client._session.transport.abandon()
    after_patches(_reconnect_all)


def _reconnect_all() -> None:
    for client in list(_open_clients):
        client._own_session()


@atexit.register
def _close_all() -> None:
    for client in list(_open_clients):
        # A process that has not used an inherited client has nothing to report.
        if client._session and client._session.pid == getpid():
            client.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
