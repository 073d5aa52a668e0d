"""The client: a session that outlives its connections."""

import asyncio
import logging
import random
from collections.abc import Awaitable, Callable
from functools import partial
from ssl import SSLContext
from typing import Any, Self

from hubbub.connection import CLOSE_AND_RESUME, CLOSE_LEAVE, Connection, dial, signaling_url
from hubbub.errors import TEMPORARY, ConnectionLostError, HubbubError, RequestError, SessionEndedError
from hubbub.inbox import Inbox
from hubbub.messages import Audio, AudioFormat, Event, Json
from hubbub.room import CHANGES, Room

Token = str | Callable[[], Awaitable[str]]
"""A token, or a function that returns a fresh one before the last expires."""

_CLOSE_REMOVED = 4003
_CLOSE_REPLACED = 4010
# A session is not resumed after these (docs/protocol/reconnecting.md).
_FINAL_CLOSE_CODES = frozenset({CLOSE_LEAVE, 1002, 1003, 1009, 4001, _CLOSE_REMOVED, _CLOSE_REPLACED})
_FIRST_BACKOFF_SECONDS = 0.5
_MAX_BACKOFF_SECONDS = 10.0
_AUDIO_CHUNK_BYTES = 1 << 20

_log = logging.getLogger("hubbub")


class Client:
    """A session on a Hubbub server. Open it with `async with`, and read its events and audio with `async for`.

    It reconnects by itself and returns to its room. The loop ends after `close`, and raises `SessionEndedError` if the
    server ends the session or stays unreachable.

    Args:
        url: The server's URL, such as `https://voice.example.org`.
        token: A bot's token, an access token or an invitation.
        name: The display name of a guest.
        audio: Makes the client a voice agent.
        max_outage: The seconds after which reconnecting is given up, or None for no limit.
        ssl: The TLS settings, as for a private certificate authority.

    Attributes:
        session: The result of the latest `connect`, with `user` and `limits`.
        room: The room that the client is in.
    """

    def __init__(
        self,
        url: str,
        token: Token | None = None,
        *,
        name: str | None = None,
        audio: AudioFormat | None = None,
        max_outage: float | None = 120,
        ssl: SSLContext | None = None,
    ) -> None:
        self.session: Json = {}
        self.room: Room | None = None
        self._url = signaling_url(url)
        self._token = token if token is None or callable(token) else _clean_token(token)
        self._name = name
        self._audio = audio
        self._max_outage = max_outage
        self._ssl = ssl
        self._inbox = Inbox()
        self._connection: Connection | None = None
        # Requests wait for this. It is also set at the end, to wake them.
        self._ready = asyncio.Event()
        self._ended: SessionEndedError | None = None
        self._is_closed = False
        self._keeper: asyncio.Task[None] | None = None
        self._chores: set[Callable[[], Awaitable[None]]] = set()
        self._has_chores = asyncio.Event()
        # A connection that this client's own `join` on another one may have closed with 4010.
        self._superseded: Connection | None = None

    async def __aenter__(self) -> Self:
        await self.connect()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Event | Audio:
        self._require_opened()
        item = await self._inbox.next()
        if item is not None:
            return item
        if self._ended and not self._is_closed:
            raise self._ended
        raise StopAsyncIteration

    @property
    def is_connected(self) -> bool:
        """Whether a request would be sent without waiting."""
        return self._ready.is_set() and self._ended is None

    async def connect(self) -> None:
        """Opens the session. This first attempt is not retried."""
        if self._keeper or self._is_closed:
            raise HubbubError("a client connects only once: create a new one")
        await self._enter()
        self._keeper = asyncio.create_task(self._keep_session(), name="hubbub session")

    async def close(self) -> None:
        """Leaves the room and ends the session."""
        self._is_closed = True
        self._end(SessionEndedError("the client is closed"))
        if self._keeper:
            self._keeper.cancel()
            await asyncio.wait([self._keeper])
        if self._connection:
            await self._connection.close(CLOSE_LEAVE)

    async def call(self, method: str, /, **params: Any) -> Json:
        """Calls a method of the protocol and returns its result. It waits while the client reconnects.

        Raises:
            RequestError: The server has refused the request.
            ConnectionLostError: The connection broke before the response. The request is not repeated.
            SessionEndedError: The session has ended.
        """
        if method == "leave":
            self.room = None  # at once, so that no reconnect returns to the room
        connection = await self._ready_connection()
        return await connection.request(method, params, partial(self._note_result, method))

    async def send_audio(self, pcm: bytes | bytearray | memoryview) -> None:
        """Queues mono, signed 16-bit little-endian PCM on the server, which plays it in real time."""
        if self._audio is None:
            raise HubbubError("send_audio needs a client with audio=AudioFormat()")
        data = memoryview(pcm).cast("B")
        connection = await self._ready_connection()
        for start in range(0, len(data), _AUDIO_CHUNK_BYTES):
            await connection.send_binary(data[start : start + _AUDIO_CHUNK_BYTES])

    def _require_opened(self) -> None:
        if self._keeper is None and not self._is_closed:
            raise HubbubError("the client is not connected: open it with `async with`")

    async def _ready_connection(self) -> Connection:
        self._require_opened()
        while not self._ready.is_set():
            await self._ready.wait()
        if self._ended:
            raise self._ended
        return self._current()

    def _current(self) -> Connection:
        if self._connection is None:
            raise HubbubError("the client is not connected")
        return self._connection

    def _end(self, reason: SessionEndedError) -> None:
        self._ended = self._ended or reason
        self.room = None
        self._inbox.close()
        self._ready.set()

    # Receiving

    def _receive(self, connection: Connection, message: Event | bytes) -> None:
        # During a move from a draining node, both connections get the user's notifications.
        current = self._connection
        is_duplicate = current is not None and current is not connection and not current.reader.done()
        if is_duplicate or self._ended:
            return
        if isinstance(message, bytes):
            if self._audio:
                self._inbox.add_audio(self._audio.decode(message))
        elif message.name == "reconnect":
            self._schedule(self._renew_token if message.params["reason"] == "token" else self._leave_draining_node)
        elif message.name in CHANGES and self.room:
            self._change_room(self.room, message)
        else:
            self._inbox.add_event(message)

    def _change_room(self, room: Room, change: Event) -> None:
        if room.is_own_departure(change):
            self.room = None
        elif change.params["version"] == room.version + 1:
            room.apply(change)
        else:
            self._schedule(self._refresh_room)  # which reports this change too
            return
        self._inbox.add_event(change)

    def _note_result(self, method: str, result: Json) -> None:
        match method:
            case "join":
                self._set_room(Room(result))
            case "leave":
                self.room = None
            case "renew":
                self.session = self.session | result

    def _set_room(self, room: Room) -> None:
        if self.room and self.room.name == room.name:
            for change in room.changes_since(self.room):
                self._inbox.add_event(change)
        self.room = room

    def _lose_room(self, room: Room, refusal: RequestError) -> None:
        departure = {"id": room.own_id, "reason": "refused", "message": str(refusal)}
        self._inbox.add_event(Event("participant_left", departure))
        self.room = None

    # Keeping the session. One task does all of this, so no two steps overlap.

    def _schedule(self, chore: Callable[[], Awaitable[None]]) -> None:
        self._chores.add(chore)
        self._has_chores.set()

    async def _keep_session(self) -> None:
        try:
            while True:
                await self._has_chores.wait()
                self._has_chores.clear()
                if self._current().reader.done():
                    await self._reconnect()
                while self._chores:
                    await self._retry(self._chores.pop())
        except SessionEndedError as error:
            self._end(error)
        except Exception as error:  # noqa: BLE001 - the program gets it as the cause
            ended = SessionEndedError(f"cannot continue the session: {error}")
            ended.__cause__ = error
            self._end(ended)
        await self._current().close(CLOSE_LEAVE)

    async def _retry(self, chore: Callable[[], Awaitable[None]]) -> None:
        """Repeats a chore until it succeeds, or a reconnect makes it unnecessary."""
        reader = self._current().reader
        backoff = _FIRST_BACKOFF_SECONDS
        while not reader.done():
            try:
                await chore()
            except TEMPORARY as error:
                await asyncio.wait([reader], timeout=_delay(backoff, error))
                backoff = min(2 * backoff, _MAX_BACKOFF_SECONDS)
            else:
                return

    def _note_closed(self, reader: asyncio.Task[None]) -> None:
        if reader is self._current().reader and not self._ended:
            self._ready.clear()
            self._has_chores.set()

    def _require_resumable(self, connection: Connection) -> None:
        if not connection.reader.done():
            return
        connection.reader.result()  # raises if the reader itself has failed
        is_own_doing = connection is self._superseded and connection.close_code == _CLOSE_REPLACED
        if connection.close_code in _FINAL_CLOSE_CODES and not is_own_doing:
            raise SessionEndedError(connection.close_reason, connection.close_code)

    async def _reconnect(self) -> None:
        lost = self._current()
        self._require_resumable(lost)
        self._chores.clear()
        self._inbox.add_event(Event("disconnected", {"reason": lost.close_reason}))
        backoff = _FIRST_BACKOFF_SECONDS
        failure: Exception | None = None
        try:
            async with asyncio.timeout(self._max_outage):
                while self._current() is lost:
                    await asyncio.sleep(_delay(backoff, failure))
                    backoff = min(2 * backoff, _MAX_BACKOFF_SECONDS)
                    try:
                        await self._enter()
                    except TEMPORARY as error:
                        failure = error
        except TimeoutError:
            raise SessionEndedError(f"no connection for {self._max_outage} s: {failure}") from failure

    async def _leave_draining_node(self) -> None:
        old = self._current()
        try:
            await self._enter()
        finally:
            if self._current() is not old:
                await old.close(CLOSE_LEAVE)  # the session has moved, so this ends nothing
            elif not old.reader.done():
                self._ready.set()

    async def _renew_token(self) -> None:
        if not callable(self._token):
            return
        token = await self._fresh_token()
        if token is None:
            raise ConnectionLostError("the token function has failed")  # repeated until the token expires
        await self._current().request("renew", {"token": token}, partial(self._note_result, "renew"))

    async def _refresh_room(self) -> None:
        await self._rejoin(self._current(), lambda: None, is_new_session=False)

    async def _fresh_token(self) -> str | None:
        if not callable(self._token):
            return self._token
        try:
            return _clean_token(await self._token())
        except Exception:
            if not self.session:
                raise
            _log.exception("the token function has failed")
            return None  # the resume token may suffice

    async def _enter(self) -> None:
        """Opens or continues the session on a new connection, which then replaces the current one."""
        credentials = {
            "token": await self._fresh_token(),
            "name": self._name,
            "resume": self.session.get("resume"),
            "guest": self.session.get("guest"),
        }
        connection = await dial(self._url, self._ssl, self._receive)
        try:
            session = await connection.request("connect", credentials)
            if "removed" in session:
                raise SessionEndedError(session["removed"], _CLOSE_REMOVED)
            if self._audio:
                await connection.request("open_audio", self._audio.params())
            if old := self._connection:
                self._ready.clear()
                await old.finish_requests()
                self._require_resumable(old)
                self._superseded = old
            adopt = partial(self._adopt, connection, session)
            await self._rejoin(connection, adopt, is_new_session=not session.get("resumed"))
        except BaseException:
            if connection is not self._connection:
                await connection.close(CLOSE_AND_RESUME if self.session else CLOSE_LEAVE)
            raise

    async def _rejoin(self, connection: Connection, on_settled: Callable[[], None], *, is_new_session: bool) -> None:
        """Joins the client's room again, if it has one. `on_settled` runs before any event of that room."""
        room = self.room
        if room is None:
            on_settled()
            return
        params: Json = {"room": room.name}
        is_muted = room.own.get("muted", False)
        if is_muted or is_new_session:  # a resumed session may find its room reopened
            params["muted"] = is_muted

        def on_joined(result: Json) -> None:
            on_settled()
            if self.room is room:  # unless the program has left meanwhile
                self._set_room(Room(result))

        try:
            await connection.request("join", params, on_joined)
        except TEMPORARY:
            raise
        except RequestError as refusal:
            on_settled()
            if self.room is room:
                self._lose_room(room, refusal)

    def _adopt(self, connection: Connection, session: Json) -> None:
        self._connection = connection
        self.session = session
        self._inbox.add_event(Event("connected", session))
        connection.reader.add_done_callback(self._note_closed)
        self._ready.set()


def _clean_token(token: str) -> str:
    """Returns a token without the line break that a file or a response ends with."""
    if not token.strip():
        raise ValueError("the token is empty")
    return token.strip()


def _delay(backoff: float, failure: Exception | None) -> float:
    """Returns the seconds before a retry. The jitter spreads the clients of a restarted server."""
    asked = failure.retry_after if isinstance(failure, RequestError) else None
    return (asked or 0) + random.uniform(0, backoff)  # noqa: S311 - no secret
