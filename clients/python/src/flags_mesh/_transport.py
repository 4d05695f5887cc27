"""HTTP requests to nodes, with the standard library."""

import encodings.idna  # noqa: F401  # A fork during a later import would leave the lock of the module held.
import gzip
import os
import socket
import ssl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from http.client import HTTPConnection, HTTPException, HTTPMessage, HTTPResponse, HTTPSConnection
from json import loads
from typing import Any, Final, NamedTuple
from urllib.parse import quote, urlencode, urlsplit

from ._settings import VERSION, Settings

_CHUNK_BYTES: Final = 65_536
_IDLE_CONNECTIONS_MAX: Final = 8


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
    query: Mapping[str, str] = {}
    headers: Mapping[str, str] = {}


class Stream(NamedTuple):
    headers: HTTPMessage
    socket: socket.socket
    lines: Iterator[bytes]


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
        } | ({"x-api-key": settings.api_key} if settings.api_key else {})
        self._idle: list[tuple[str, HTTPConnection]] = []
        self._sockets: set[socket.socket] = set()

    def send(self, node: str, request: Request) -> tuple[HTTPMessage, Any]:
        """Returns the headers and the JSON of the response, or None if it has no body. Raises NodeError."""
        with _as_node_error(node):
            while connection := self._take_idle(node):
                # The node may have closed it. Requests of the client are safe to repeat.
                with suppress(ConnectionError, ssl.SSLEOFError):
                    return self._exchange(node, connection, request)
            return self._exchange(node, self._connect(node, request.timeout), request)

    @contextmanager
    def stream(self, node: str, request: Request) -> Iterator[Stream]:
        with _as_node_error(node):
            connection = self._connect(node, request.timeout)
            sock = connection.sock
            try:
                with self._begin(node, connection, request) as response:
                    yield Stream(response.headers, sock, _lines(response))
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
        for sock in self._sockets:
            with suppress(OSError):
                os.close(sock.detach())

    def _take_idle(self, node: str) -> HTTPConnection | None:
        """Returns an unused connection to the node. Closes those to other nodes that it finds first."""
        with suppress(IndexError):
            while True:
                target, connection = self._idle.pop()
                if target == node:
                    return connection
                self._sockets.discard(connection.sock)
                connection.close()
        return None

    def _connect(self, node: str, timeout: float) -> HTTPConnection:
        url = urlsplit(node)
        host = url.netloc.rpartition("@")[2]
        if url.scheme == "https":
            self._ssl_context = self._ssl_context or ssl.create_default_context()
            connection: HTTPConnection = HTTPSConnection(host, timeout=timeout, context=self._ssl_context)
        else:
            connection = HTTPConnection(host, timeout=timeout)
        connection.response_class = _Response
        connection.connect()
        self._sockets.add(connection.sock)
        return connection

    def _exchange(self, node: str, connection: HTTPConnection, request: Request) -> tuple[HTTPMessage, Any]:
        sock, is_reusable = connection.sock, False
        try:
            sock.settimeout(request.timeout)
            with self._begin(node, connection, request) as response:
                body = _body_of(response)
            is_reusable = not response.will_close and len(self._idle) < _IDLE_CONNECTIONS_MAX
            return response.headers, loads(body) if body else None
        finally:
            if is_reusable:
                self._idle.append((node, connection))
            else:
                self._sockets.discard(sock)
                connection.close()

    def _begin(self, node: str, connection: HTTPConnection, request: Request) -> HTTPResponse:
        target = f"{urlsplit(node).path}{request.path}?{urlencode({**self._settings.scope, **request.query})}"
        body = request.body.encode() if request.body else None
        connection.request("POST" if body else "GET", target, body, {**self._headers, **request.headers})
        response = connection.getresponse()
        if response.status < 300 or response.status == 304:
            return response
        detail, retry_after = "", response.headers.get("retry-after", "")
        with response, suppress(ValueError, KeyError, TypeError):
            detail = loads(_body_of(response))["detail"]
        message = f"{node} returns {response.status}. {detail}".strip()
        raise NodeError(message, response.status, int(retry_after) if retry_after.isdecimal() else 0)


@contextmanager
def _as_node_error(node: str) -> Iterator[None]:
    try:
        yield
    except (OSError, HTTPException, EOFError, ValueError) as error:
        raise NodeError(f"Cannot use {node}: {error}") from error


def _body_of(response: HTTPResponse) -> bytes:
    body = response.read()
    return gzip.decompress(body) if response.headers.get("content-encoding") == "gzip" else body


def _lines(response: HTTPResponse) -> Iterator[bytes]:
    rest = b""
    while chunk := response.read1(_CHUNK_BYTES):
        *lines, rest = (rest + chunk).split(b"\n")
        if len(rest) > 16 * _CHUNK_BYTES:
            raise ValueError("an event is too large")
        for line in lines:
            yield line.rstrip(b"\r")
