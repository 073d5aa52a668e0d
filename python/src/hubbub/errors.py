"""The exceptions of this package."""

from hubbub.messages import Json


class HubbubError(Exception):
    """The base of all exceptions of this package."""


class ConnectionLostError(HubbubError):
    """The server is unreachable, or the connection broke. The server may have executed a request that was under way."""


class SessionEndedError(HubbubError):
    """The client is not connected and will not reconnect.

    Attributes:
        close_code: The server's WebSocket close code, such as 4003 after a removal, or None.
    """

    def __init__(self, message: str, close_code: int | None = None) -> None:
        super().__init__(message)
        self.close_code = close_code


class RequestError(HubbubError):
    """The server refused a request. Codes without a subclass, such as 486, have this class.

    Attributes:
        code: The protocol's error code.
        reason: Its stable name, such as `busy`.
        data: Details, such as `locked` or `banned`.
        retry_after: The seconds to wait before a retry, or None.
    """

    def __init__(self, method: str, error: Json) -> None:
        super().__init__(f"{method}: {error['message']}")
        self.code: int = error["code"]
        self.data: Json = error.get("data") or {}
        self.reason: str = self.data.get("reason", "")
        self.retry_after: float | None = self.data["retryAfter"] / 1000 if "retryAfter" in self.data else None


class InvalidRequestError(RequestError):
    """The method is unknown, or a parameter is missing, invalid or too large."""


class UnauthorizedError(RequestError):
    """The token is missing, invalid or expired."""


class ForbiddenError(RequestError):
    """The token, the role, a ban or a lock does not allow the request."""


class NotFoundError(RequestError):
    """There is no such room, participant, user, call, message or file."""


class ConflictError(RequestError):
    """The request conflicts with the current state."""


class RateLimitedError(RequestError):
    """There were too many requests. Retry after `retry_after`."""


class UnavailableError(RequestError):
    """The server is shutting down, is overloaded, or has failed. Retry after `retry_after`."""


def request_error(method: str, error: Json) -> RequestError:
    """Returns the exception for the `error` of a response."""
    classes: dict[int, type[RequestError]] = {
        400: InvalidRequestError,
        401: UnauthorizedError,
        403: ForbiddenError,
        404: NotFoundError,
        409: ConflictError,
        413: InvalidRequestError,
        429: RateLimitedError,
        503: UnavailableError,
        -32601: InvalidRequestError,
        -32602: InvalidRequestError,
        -32603: UnavailableError,
    }
    return classes.get(error["code"], RequestError)(method, error)


TEMPORARY = (ConnectionLostError, RateLimitedError, UnavailableError)
"""The errors that a later attempt may not get."""
