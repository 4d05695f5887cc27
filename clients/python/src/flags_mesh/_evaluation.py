from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal, TypeAlias

Context: TypeAlias = Mapping[str, Any]
"""The attributes of a user or another subject. `targetingKey` identifies it."""

Json: TypeAlias = bool | int | float | str | list[Any] | dict[str, Any] | None

Reason: TypeAlias = Literal["STATIC", "TARGETING_MATCH", "SPLIT", "DEFAULT", "DISABLED", "ERROR"]


@dataclass(frozen=True, slots=True)
class Evaluation:
    """The result of a flag for a context. Without a `variation`, the default of the caller applies."""

    value: Json
    variation: str | None
    reason: Reason
    rule_id: str | None = None
    error_code: str | None = None
    """An error code of OpenFeature: FLAG_NOT_FOUND, PROVIDER_NOT_READY, PARSE_ERROR or GENERAL."""
    error_details: str | None = None
    subject_missing: bool = field(default=False, compare=False, repr=False)
    """True if a percentage has decided for a context without its subject, such as `targetingKey`."""


def failure(code: str, details: str) -> Evaluation:
    return Evaluation(None, None, "ERROR", error_code=code, error_details=details)
