"""The one call of a transport."""

import asyncio
from contextlib import suppress
from enum import Enum, auto

from hubbub import Client, ConflictError, ConnectionLostError, HubbubError, Json, NotFoundError, RequestError

_ONGOING = ("ringing", "accepted")
_HANG_UP_SECONDS = 2


class CallState(Enum):
    """How far a transport's call has come."""

    WAITING = auto()
    RINGING = auto()
    JOINED = auto()
    OVER = auto()


class OneCall:
    """Places or answers one call, and declines all others.

    Attributes:
        state: How far the call has come.
        call: The protocol's latest description of the call.
    """

    def __init__(self, client: Client) -> None:
        self._client = client
        self.state = CallState.WAITING
        self.call: Json = {}

    async def place(self, user: str) -> None:
        """Rings a user."""
        placed = await self._client.call("call", to=user, media="audio")
        self.call = placed["call"]
        self.state = CallState.RINGING

    async def catch_up(self, calls: list[Json]) -> None:
        """Applies the `calls` of a `connect` result. A call that an earlier process has answered continues here."""
        if self.call and all(call["id"] != self.call["id"] for call in calls):
            self._finish(self.call | {"state": "ended"})
        for call in calls:
            await self.follow(call | {"elsewhere": False})

    async def follow(self, call: Json) -> None:
        """Applies a `call` event."""
        # The caller may have hung up, which a later event reports. A reconnect is followed by `catch_up`.
        with suppress(ConflictError, NotFoundError, ConnectionLostError):
            await self._follow(call)

    async def hang_up(self) -> None:
        """Ends the call, if it goes on and the server is reachable."""
        if self.state in (CallState.RINGING, CallState.JOINED) and self._client.is_connected:
            with suppress(HubbubError, TimeoutError):
                await asyncio.wait_for(self._client.call("hangup", call=self.call["id"]), _HANG_UP_SECONDS)

    async def _follow(self, call: Json) -> None:
        is_available = call["state"] in _ONGOING and not call.get("elsewhere")
        rings_here = call["state"] == "ringing" and call["to"]["id"] == self._client.session["user"]["id"]
        if self.state is CallState.WAITING and is_available:
            self.call = call
            self.state = CallState.RINGING
        if call["id"] != self.call.get("id") or self.state is CallState.OVER:
            if rings_here and is_available:
                await self._client.call("answer", call=call["id"], accept=False)
            return
        self.call = call
        if not is_available:
            self._finish(call)
        elif rings_here:
            await self._answer(call)
        elif call["state"] == "accepted" and self.state is CallState.RINGING:
            await self._client.call("join", room=call["room"], takeOver=True)
            self.state = CallState.JOINED

    async def _answer(self, call: Json) -> None:
        try:
            await self._client.call("answer", call=call["id"], accept=True)
        except RequestError as refusal:
            if refusal.reason != "busy":
                raise
            self._finish(call)

    def _finish(self, call: Json) -> None:
        """Ends the transport's work, unless an incoming call has ended before it began."""
        own_id = self._client.session["user"]["id"]
        is_missed = self.state is CallState.RINGING and call["to"]["id"] == own_id
        self.state = CallState.WAITING if is_missed else CallState.OVER
        self.call = {} if is_missed else call
