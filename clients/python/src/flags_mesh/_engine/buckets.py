"""The hashes of percentages. Each assigns a subject to a bucket from 0 to below 10,000."""

import math
from collections.abc import Callable
from hashlib import sha1
from typing import Any, Final, Literal, NamedTuple, TypeAlias

from mmh3 import mmh3_32_uintdigest as murmur32

from .._evaluation import Context
from .operators import Clock
from .values import any_text, compile_attribute, is_number, subject_text, to_json, utf8, utf16

BUCKETS: Final = 10_000
_UNLEASH_VARIANT_SEED: Final = 86_028_157

Subject: TypeAlias = Callable[[Context], str | None]


class Buckets(NamedTuple):
    subject: Subject
    bucket: Callable[[str], float]
    without_subject: Literal["first", "last", "fallthrough"]
    """What a rollout serves to a context without a subject: its first or last weight, or the default rule."""


def compile_buckets(bucketing: dict[str, Any], flag_key: str, clock: Clock) -> Buckets:
    """Raises ValueError for an unknown algorithm."""
    match bucketing.get("algorithm", "flags"):
        case "flags":
            return own_buckets(bucketing, flag_key, seed=0)
        case "flagd":
            return _flagd(bucketing, flag_key)
        case "goff":
            return _goff(bucketing, flag_key)
        case "launchdarkly":
            return _launchdarkly(bucketing, flag_key)
        case "unleash" | "unleashVariants":
            return _unleash(bucketing, flag_key, clock)
        case other:
            raise ValueError(f"the algorithm {other}")


def own_buckets(bucketing: dict[str, Any], flag_key: str, seed: int) -> Buckets:
    bucket_by = bucketing.get("bucketBy", "targetingKey")
    names = [bucket_by] if isinstance(bucket_by, str) else bucket_by
    first, reads = names[0], [compile_attribute(name) for name in names]
    suffix = f":{bucketing.get('salt', flag_key)}"

    def subject(context: Context) -> str | None:
        usual = context.get(first)
        if type(usual) is str and usual:
            return usual
        for read in reads:
            if text := subject_text(read(context)):
                return text
        return None

    def bucket(text: str) -> float:
        text += suffix
        return murmur32(text.encode() if text.isascii() else utf8(text), seed) % BUCKETS

    return Buckets(subject, bucket, "last")


def _flagd(bucketing: dict[str, Any], flag_key: str) -> Buckets:
    salt, parts = bucketing.get("salt", flag_key), bucketing.get("buckets", BUCKETS)
    read = compile_attribute(bucketing.get("bucketBy", "targetingKey"))
    missing = "" if "bucketBy" in bucketing else None
    return Buckets(
        lambda context: any_text(read(context)) or missing,
        lambda text: (murmur32(utf8(salt + text)) * parts >> 32) * BUCKETS // parts,
        "fallthrough",
    )


def _goff(bucketing: dict[str, Any], flag_key: str) -> Buckets:
    salt, parts = bucketing.get("salt", flag_key), bucketing.get("buckets", BUCKETS)
    read = compile_attribute(bucketing.get("bucketBy", "targetingKey"))

    def bucket(text: str) -> float:
        fnv1a = 0x811C9DC5
        for byte in utf8(salt + text):
            fnv1a = (fnv1a ^ byte) * 0x01000193 & 0xFFFFFFFF
        return int(fnv1a % (parts * 10) // 10 * BUCKETS // parts)

    return Buckets(
        lambda context: value or None if type(value := read(context)) is str else None, bucket, "fallthrough"
    )


def _launchdarkly(bucketing: dict[str, Any], flag_key: str) -> Buckets:
    salt = bucketing.get("salt", f"{flag_key}.{flag_key}")
    read = compile_attribute(bucketing.get("bucketBy", "targetingKey"))

    def subject(context: Context) -> str | None:
        value = read(context)
        if type(value) is str:
            return value
        return subject_text(value) if is_number(value) and value % 1 == 0 else None

    def bucket(text: str) -> float:
        share = int(sha1(utf8(f"{salt}.{text}"), usedforsecurity=False).hexdigest()[:15], 16) / 2**60
        return math.floor(share * BUCKETS * 10) / 10

    return Buckets(subject, bucket, "first")


def _unleash(bucketing: dict[str, Any], flag_key: str, clock: Clock) -> Buckets:
    selects_variant = bucketing["algorithm"] == "unleashVariants"
    seed, parts = (_UNLEASH_VARIANT_SEED, 1000) if selects_variant else (0, 100)
    parts = bucketing.get("buckets", parts)
    prefix = f"{bucketing.get('salt', flag_key)}:"
    name = bucketing.get("bucketBy", "default")
    usual = ["targetingKey", "sessionId", "remoteAddress"] if selects_variant else ["targetingKey", "sessionId"]
    special: dict[str, list[str]] = {"default": usual, "random": []}
    reads = [compile_attribute(attribute) for attribute in special.get(name, [name])]

    def subject(context: Context) -> str | None:
        for read in reads:
            if (value := read(context)) not in (None, ""):
                return any_text(value)
        if not selects_variant and name not in special:
            return None
        # Stands for a random number, but is the same in all clients within a millisecond.
        values = (to_json(context[attribute]) for attribute in sorted(context, key=utf16))
        return any_text([clock(), *(value for value in values if type(value) is str or is_number(value))])

    return Buckets(subject, lambda text: murmur32(utf8(prefix + text), seed) % parts * BUCKETS // parts, "last")
