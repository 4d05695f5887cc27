"""A provider for OpenFeature. Needs the package `openfeature-sdk`."""

from collections.abc import Callable
from contextlib import suppress
from typing import Any, TypeAlias, TypeVar

from openfeature.evaluation_context import EvaluationContext
from openfeature.event import ProviderEventDetails
from openfeature.exception import ErrorCode, GeneralError, ProviderFatalError
from openfeature.flag_evaluation import FlagResolutionDetails, Reason
from openfeature.provider import AbstractProvider, Metadata
from openfeature.track import TrackingEventDetails

from ._client import FlagsClient
from ._evaluation import Context, Evaluation
from ._transport import NodeError

_Value = TypeVar("_Value")
_Context: TypeAlias = EvaluationContext | None


class FlagsMeshProvider(AbstractProvider):
    """Evaluates with a client, which its caller closes."""

    def __init__(self, client: FlagsClient) -> None:
        super().__init__()
        self._client = client
        self._signaled = "starting"

    def get_metadata(self) -> Metadata:
        return Metadata(name="flags-mesh")

    def initialize(self, evaluation_context: EvaluationContext) -> None:
        """Fails without flags. The provider becomes ready when a node sends them."""
        self._signaled = "starting" if self._client._state() == "starting" else "ready"
        self._client._store.listeners.append(self._on_change)
        self._client._store.contact_listeners.append(self._on_contact)
        if self._signaled == "starting":
            error = self._client.status.error or NodeError("No node has sent the flags yet.")
            raise (ProviderFatalError if error.status in (401, 403) else GeneralError)(str(error))

    def shutdown(self) -> None:
        with suppress(ValueError):
            self._client._store.listeners.remove(self._on_change)
            self._client._store.contact_listeners.remove(self._on_contact)
        # The client keeps the reports that no node accepts.
        with suppress(NodeError):
            self._client.flush()

    def _on_change(self, keys: list[str]) -> None:
        self.emit_provider_configuration_changed(ProviderEventDetails(keys))

    def _on_contact(self) -> None:
        earlier, self._signaled = self._signaled, self._client._state()
        if earlier != self._signaled == "ready":
            self.emit_provider_ready(ProviderEventDetails())
        elif earlier != self._signaled == "stale":
            self.emit_provider_stale(ProviderEventDetails(message="The flags can be outdated."))

    def track(
        self,
        tracking_event_name: str,
        evaluation_context: _Context = None,
        tracking_event_details: TrackingEventDetails | None = None,
    ) -> None:
        value = tracking_event_details.value if tracking_event_details else None
        self._client.track(tracking_event_name, _attributes(evaluation_context), value)

    def resolve_boolean_details(
        self, flag_key: str, default_value: bool, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[bool]:
        return self._resolve(flag_key, default_value, evaluation_context, _of_type(bool))

    def resolve_string_details(
        self, flag_key: str, default_value: str, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[str]:
        return self._resolve(flag_key, default_value, evaluation_context, _of_type(str))

    def resolve_integer_details(
        self, flag_key: str, default_value: int, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[int]:
        return self._resolve(flag_key, default_value, evaluation_context, _of_type(int))

    def resolve_float_details(
        self, flag_key: str, default_value: float, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[float]:
        return self._resolve(flag_key, default_value, evaluation_context, _to_float)

    def resolve_object_details(
        self, flag_key: str, default_value: Any, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[Any]:
        return self._resolve(flag_key, default_value, evaluation_context, _of_type(dict, list))

    async def resolve_boolean_details_async(
        self, flag_key: str, default_value: bool, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[bool]:
        return await self._resolve_async(flag_key, default_value, evaluation_context, _of_type(bool))

    async def resolve_string_details_async(
        self, flag_key: str, default_value: str, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[str]:
        return await self._resolve_async(flag_key, default_value, evaluation_context, _of_type(str))

    async def resolve_integer_details_async(
        self, flag_key: str, default_value: int, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[int]:
        return await self._resolve_async(flag_key, default_value, evaluation_context, _of_type(int))

    async def resolve_float_details_async(
        self, flag_key: str, default_value: float, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[float]:
        return await self._resolve_async(flag_key, default_value, evaluation_context, _to_float)

    async def resolve_object_details_async(
        self, flag_key: str, default_value: Any, evaluation_context: _Context = None
    ) -> FlagResolutionDetails[Any]:
        return await self._resolve_async(flag_key, default_value, evaluation_context, _of_type(dict, list))

    def _resolve(
        self, key: str, default: _Value, context: _Context, convert: Callable[[Any], Any]
    ) -> FlagResolutionDetails[_Value]:
        return self._details(key, default, self._client.evaluate(key, _attributes(context)), convert)

    async def _resolve_async(
        self, key: str, default: _Value, context: _Context, convert: Callable[[Any], Any]
    ) -> FlagResolutionDetails[_Value]:
        return self._details(key, default, await self._client.evaluate_async(key, _attributes(context)), convert)

    def _details(
        self, key: str, default: _Value, evaluation: Evaluation, convert: Callable[[Any], Any]
    ) -> FlagResolutionDetails[_Value]:
        if evaluation.error_code:
            code = ErrorCode.__members__.get(evaluation.error_code, ErrorCode.GENERAL)
            return FlagResolutionDetails(default, code, evaluation.error_details, Reason.ERROR)
        if evaluation.subject_missing:
            message = "The context lacks the subject of the rollout: targetingKey, or the attributes in bucketBy."
            return FlagResolutionDetails(default, ErrorCode.TARGETING_KEY_MISSING, message, Reason.ERROR)
        value = default if evaluation.value is None else convert(evaluation.value)
        if value is None and evaluation.value is not None:
            message = f'The variation "{evaluation.variation}" has another type.'
            return FlagResolutionDetails(default, ErrorCode.TYPE_MISMATCH, message, Reason.ERROR)
        metadata = self._client.metadata(key) | ({"ruleId": evaluation.rule_id} if evaluation.rule_id else {})
        return FlagResolutionDetails(value, None, None, Reason(evaluation.reason), evaluation.variation, metadata)


def _attributes(context: _Context) -> Context:
    if context is None:
        return {}
    return (
        {**context.attributes, "targetingKey": context.targeting_key} if context.targeting_key else context.attributes
    )


def _of_type(*kinds: type) -> Callable[[Any], Any]:
    return lambda value: value if type(value) in kinds else None


def _to_float(value: Any) -> float | None:
    return float(value) if type(value) in (int, float) else None
