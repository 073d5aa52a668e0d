"""An asyncio client for Hubbub bots and voice agents."""

from hubbub.client import Client, Token
from hubbub.errors import (
    ConflictError,
    ConnectionLostError,
    ForbiddenError,
    HubbubError,
    InvalidRequestError,
    NotFoundError,
    RateLimitedError,
    RequestError,
    SessionEndedError,
    UnauthorizedError,
    UnavailableError,
)
from hubbub.messages import Audio, AudioFormat, Event, Json
from hubbub.room import Room

__all__ = [
    "Audio",
    "AudioFormat",
    "Client",
    "ConflictError",
    "ConnectionLostError",
    "Event",
    "ForbiddenError",
    "HubbubError",
    "InvalidRequestError",
    "Json",
    "NotFoundError",
    "RateLimitedError",
    "RequestError",
    "Room",
    "SessionEndedError",
    "Token",
    "UnauthorizedError",
    "UnavailableError",
]
