from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_network
from typing import Any, Final

_MAPPED_BITS: Final = 96
"""Bits before the IPv4 address in a mapped IPv6 address."""


def to_address(value: Any) -> IPv4Address | IPv6Address | None:
    """Parses an IP address. IPv4 in the forms `::ffff:10.0.0.1` and `::10.0.0.1` counts as IPv4."""
    if type(value) is not str:
        return None
    text, has_zone, zone = value.partition("%")
    try:
        if ":" not in text:
            return IPv4Address(value)
        if has_zone and not (zone.isascii() and zone.isalnum()):
            return None
        if text.startswith("::") and text.count(":") == 2 and "." in text:
            return IPv4Address(text[2:])
        address = IPv6Address(text)
    except ValueError:
        return None
    return address.ipv4_mapped or address


def to_block(value: str) -> IPv4Network | IPv6Network | None:
    text, _, prefix = value.partition("/")
    address = to_address(text)
    if address is None:
        return None
    bits = int(prefix) if prefix else address.max_prefixlen
    if address.version == 4 and bits >= _MAPPED_BITS:
        bits -= _MAPPED_BITS
    return ip_network((address, bits), strict=False)
