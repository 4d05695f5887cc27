"""HTTP requests to nodes, with the standard library."""

import encodings.idna  # noqa: F401  # A fork during a later import would leave the lock of the module held.
import gzip
import os
import socket
import ssl
import time
import zlib
from base64 import b64encode
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from http.client import HTTPConnection, HTTPException, HTTPMessage, HTTPResponse, HTTPSConnection
from json import loads
from typing import Any, Final, NamedTuple
from urllib.parse import SplitResult, quote, unquote, urlencode, urlsplit
from urllib.request import getproxies_environment, proxy_bypass

from ._hosts import detach_event_loop
from ._settings import VERSION, Settings

_CHUNK_BYTES: Final = 65_536
_EVENT_BYTES_MAX: Final = 256 << 20
_IDLE_CONNECTIONS_MAX: Final = 8
_IDLE_SECONDS: Final = 5
"""Gateways forget idle connections without closing them, as while a function is frozen."""


class NodeError(Exception):
    """A node is unreachable, or has rejected a request. `status` is its HTTP status, or 0 without a response."""

    def __init__(self, message: str, status: int = 0, retry_after: float = 0) -> None:
        super().__init__(message)
        self.status = status
        self.retry_after = retry_after


class Request(NamedTuple):
    path: str
    timeout: float
    """Seconds without progress."""
    body: str | None = None
    headers: Mapping[str, str] = {}
    is_report: bool = False
    """Nodes confirm a report with 202, so any other success comes from a proxy."""


class Stream(NamedTuple):
    headers: HTTPMessage
    socket: socket.socket
    events: Iterator[tuple[str, str]]
    """The name and the data of each event. Both are empty for a comment."""


class _UnlockedReader:
    """Replaces `io.BufferedReader`, whose lock a waiting thread holds. A forked process crashes when it frees one."""

    def __init__(self, sock: socket.socket) -> None:
        # Keeps the socket open until `close`, as `http.client` expects.
        self._raw = sock.makefile("rb", buffering=0)
        self._buffer = bytearray()

    def makefile(self, _mode: str) -> "_UnlockedReader":
        return self

    def _fill(self) -> bool:
        data = self._raw.read(_CHUNK_BYTES) or b""
        self._buffer += data
        return bool(data)

    def _take(self, size: int) -> bytes:
        data = bytes(self._buffer[:size])
        del self._buffer[:size]
        return data

    def readline(self, limit: int) -> bytes:
        while b"\n" not in self._buffer and len(self._buffer) < limit and self._fill():
            pass
        return self._take(self._buffer.find(b"\n", 0, limit) + 1 or limit)

    def read(self, size: int = -1) -> bytes:
        while (size < 0 or len(self._buffer) < size) and self._fill():
            pass
        return self._take(len(self._buffer) if size < 0 else size)

    def read1(self, size: int) -> bytes:
        if not self._buffer:
            self._fill()
        return self._take(size)

    def flush(self) -> None:
        pass

    def close(self) -> None:
        self._raw.close()


class _Response(HTTPResponse):
    def __init__(self, sock: Any, *args: Any, **options: Any) -> None:
        reader: Any = _UnlockedReader(sock)
        super().__init__(reader, *args, **options)


class Transport:
    """The connections of one process. It follows no redirects, which could send the key to another host."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._ssl_context = settings.ssl_context
        self._headers = {
            "user-agent": f"flags-mesh-python/{VERSION}",
            # Nodes keep 64 characters.
            "flags-instance": f"{quote(settings.instance)[:55]}:{os.getpid()}",
            "content-type": "application/json",
            "accept-encoding": "gzip",
        } | ({"x-api-key": settings.api_key} if settings.api_key else {})
        self._idle: list[tuple[str, HTTPConnection, float]] = []
        self._proxies: dict[str, SplitResult | None] = {}
        self.is_abandoned = False
        self._sockets: set[socket.socket] = set()

    def send(self, node: str, request: Request) -> tuple[HTTPMessage, Any]:
        """Returns the headers and the JSON of the response, or None for the status 304. Raises NodeError."""
        with self._failures_of(node):
            while connection := self._take_idle(node):
                # The node may have closed it. Requests of the client are safe to repeat.
                with suppress(ConnectionError, ssl.SSLEOFError):
                    return self._exchange(node, connection, request)
            return self._exchange(node, self._connect(node, request.timeout), request)

    @contextmanager
    def stream(self, node: str, request: Request) -> Iterator[Stream]:
        with self._failures_of(node):
            connection = self._connect(node, request.timeout)
            sock = connection.sock
            try:
                with self._begin(node, connection, request) as response:
                    yield Stream(response.headers, sock, _events(response))
            finally:
                self._sockets.discard(sock)
                connection.close()

    def close(self) -> None:
        """Ends all connections, and wakes the threads that wait for them."""
        for sock in list(self._sockets):
            with suppress(OSError):
                socket.socket.shutdown(sock, socket.SHUT_RDWR)
        self._take_idle("")

    def abandon(self) -> None:
        """Closes the copies of the connections in a forked process. The parent continues to use them."""
        self.is_abandoned = True
        has_greenlets = detach_event_loop()
        while self._sockets:
            descriptor = self._sockets.pop().detach()
            if descriptor >= 0 and has_greenlets:
                # A greenlet still watches this number, so a new connection must not get it.
                with socket.socket() as unconnected:
                    os.dup2(unconnected.fileno(), descriptor, inheritable=False)
            elif descriptor >= 0:
                os.close(descriptor)

    def _take_idle(self, node: str) -> HTTPConnection | None:
        """Returns an unused connection to the node. Closes those to other nodes that it finds first."""
        with suppress(IndexError):
            while True:
                target, connection, since = self._idle.pop()
                if target == node and time.time() - since < _IDLE_SECONDS:
                    return connection
                self._sockets.discard(connection.sock)
                connection.close()
        return None

    @contextmanager
    def _failures_of(self, node: str) -> Iterator[None]:
        """Converts errors. After a failure at a proxy, the next attempt is direct."""
        proxy = self._proxies.get(node)
        try:
            yield
        except (NodeError, OSError, HTTPException, EOFError, ValueError, zlib.error) as error:
            if proxy:
                self._proxies[node] = None
            if isinstance(error, NodeError):
                raise
            raise NodeError(f"Cannot use {node}: {error}") from error

    def _connect(self, node: str, timeout: float) -> HTTPConnection:
        url, proxy = urlsplit(node), self._proxies.get(node)
        host = _host_of(proxy or url)
        if url.scheme == "https":
            self._ssl_context = self._ssl_context or ssl.create_default_context()
            connection: HTTPConnection = HTTPSConnection(host, timeout=timeout, context=self._ssl_context)
            if proxy:
                connection.set_tunnel(_host_of(url), headers=_credentials_of(proxy))
        else:
            connection = HTTPConnection(host, timeout=timeout)
        connection.response_class = _Response
        try:
            connection.connect()
        except OSError:
            # The proxy of a company often cannot reach its internal servers, so it comes second.
            self._proxies[node] = _proxy_for(url)
            raise
        if self.is_abandoned:
            connection.close()
            raise NodeError("The connection belongs to the parent process.")
        self._sockets.add(connection.sock)
        return connection

    def _exchange(self, node: str, connection: HTTPConnection, request: Request) -> tuple[HTTPMessage, Any]:
        sock, is_reusable = connection.sock, False
        try:
            sock.settimeout(request.timeout)
            with self._begin(node, connection, request) as response:
                body = _body_of(response)
            is_reusable = not response.will_close and len(self._idle) < _IDLE_CONNECTIONS_MAX
            if response.status == 304:
                return response.headers, None
            if not isinstance(content := loads(body), dict):
                raise ValueError("the response is not a JSON object")
            return response.headers, content
        finally:
            if is_reusable:
                self._idle.append((node, connection, time.time()))
            else:
                self._sockets.discard(sock)
                connection.close()

    def _begin(self, node: str, connection: HTTPConnection, request: Request) -> HTTPResponse:
        url, proxy, headers = urlsplit(node), self._proxies.get(node), {**self._headers, **request.headers}
        target = f"{url.path}{request.path}?{urlencode(self._settings.scope)}"
        if proxy and url.scheme == "http":
            target, headers = f"http://{_host_of(url)}{target}", headers | _credentials_of(proxy)
        body = request.body.encode() if request.body else None
        connection.request("POST" if body else "GET", target, body, headers)
        response = connection.getresponse()
        is_success = response.status == 202 if request.is_report else response.status < 300
        if is_success or (response.status == 304 and not body):
            return response
        detail, retry_after = "", response.headers.get("retry-after", "")
        with response, suppress(ValueError, KeyError, TypeError):
            detail = loads(_body_of(response))["detail"]
        message = f"{node} returns {response.status}. {detail}".strip()
        raise NodeError(message, response.status, int(retry_after) if retry_after.isdecimal() else 0)


def _host_of(url: SplitResult) -> str:
    return url.netloc.rpartition("@")[2]


def _proxy_for(url: SplitResult) -> SplitResult | None:
    proxy = getproxies_environment().get(url.scheme)
    return urlsplit(proxy if "://" in proxy else f"//{proxy}") if proxy and not proxy_bypass(_host_of(url)) else None


def _credentials_of(proxy: SplitResult) -> dict[str, str]:
    user = unquote(proxy.netloc.rpartition("@")[0])
    return {"proxy-authorization": f"Basic {b64encode(user.encode()).decode()}"} if user else {}


def _body_of(response: HTTPResponse) -> bytes:
    body = response.read()
    return gzip.decompress(body) if response.headers.get("content-encoding") == "gzip" else body


def _events(response: HTTPResponse) -> Iterator[tuple[str, str]]:
    is_gzip = response.headers.get("content-encoding") == "gzip"
    decoder, line, fields = zlib.decompressobj(16 + zlib.MAX_WBITS), bytearray(), {}
    while chunk := response.read1(_CHUNK_BYTES):
        *ends, rest = (decoder.decompress(chunk) if is_gzip else chunk).split(b"\n")
        for end in ends:
            name, colon, value = (line + end).decode().partition(":")
            line.clear()
            fields[name] = value.strip()
            if not colon:
                yield fields.pop("event", ""), fields.pop("data", "")
        line += rest
        if len(line) > _EVENT_BYTES_MAX:
            raise ValueError("an event is too large")
