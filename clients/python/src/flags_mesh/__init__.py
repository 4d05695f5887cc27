"""Evaluates the feature flags of a Flags mesh in process."""

from ._client import FlagsClient, Status
from ._evaluation import Context, Evaluation, Json, Reason
from ._settings import VERSION
from ._transport import NodeError

__all__ = ["Context", "Evaluation", "FlagsClient", "Json", "NodeError", "Reason", "Status"]
__version__ = VERSION
