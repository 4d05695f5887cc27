import ssl
import zlib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

VERSION: Final = "0.6.0"


@dataclass(frozen=True)
class Settings:
    """The options of `FlagsClient.connect`. Raises ValueError if one is invalid."""

    urls: tuple[str, ...]
    api_key: str | None = field(repr=False)
    namespace: str | None
    environment: str | None
    cache: Path | None
    discover: bool
    instance: str
    remote_timeout: float
    report_interval: float
    ssl_context: ssl.SSLContext | None
    serverless: bool

    def __post_init__(self) -> None:
        if not self.urls:
            raise ValueError("urls must name at least one node, such as http://127.0.0.1:8080.")
        for url in self.urls:
            if not is_node_url(url):
                raise ValueError(f"{url!r} is not the URL of a node, such as http://127.0.0.1:8080.")
        if self.api_key and not (self.api_key.isascii() and self.api_key.isprintable()):
            raise ValueError("api_key contains characters that no key has.")
        if self.remote_timeout <= 0 or self.report_interval <= 0:
            raise ValueError("remote_timeout and report_interval must be positive numbers of seconds.")

    @property
    def scope(self) -> dict[str, str]:
        """The query parameters of all requests. The node takes missing ones from the key."""
        names = {"namespace": self.namespace, "environment": self.environment}
        return {name: value for name, value in names.items() if value}

    @property
    def key_digest(self) -> str:
        """Identifies the API key in the cache, or is empty if the options leave nothing for the key to select."""
        return "" if self.namespace and self.environment else f"{zlib.crc32((self.api_key or '').encode()):x}"


def is_node_url(url: str) -> bool:
    try:
        parts = urlsplit(url)
        return parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False
