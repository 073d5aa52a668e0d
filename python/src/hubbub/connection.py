"""JSON-RPC over one WebSocket."""

import asyncio
import itertools
import json
from collections.abc import Callable
from dataclasses import dataclass
from ssl import SSLContext
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed, WebSocketException
from websockets.typing import Subprotocol

from hubbub.errors import ConnectionLostError, request_error
from hubbub.messages import Event, Json

CLOSE_LEAVE = 1000
CLOSE_AND_RESUME = 3000

_MAX_FRAME_BYTES = 64 << 20
# The server closes the connection after a larger request (docs/reference/limits.md).
_MAX_REQUEST_BYTES = 65_536
# As the server does, the client gives up on a connection after 25 s of silence.
_PING_INTERVAL_SECONDS = 10
_PING_TIMEOUT_SECONDS = 15
_CLOSE_TIMEOUT_SECONDS = 2

Receiver = Callable[["Connection", Event | bytes], None]
ResultHandler = Callable[[Json], None]


def signaling_url(server: str) -> str:
    """Returns the WebSocket URL of a server. Raises ValueError for anything but an HTTP or WebSocket URL."""
    parts = urlsplit(server.strip())
    scheme = {"http": "ws", "https": "wss", "ws": "ws", "wss": "wss"}.get(parts.scheme)
    if scheme is None or not parts.netloc:
        raise ValueError(f"the server's URL must begin with http:// or https://, but is {server!r}")
    prefix = parts.path.rstrip("/").removesuffix("/v1/signal")
    return urlunsplit((scheme, parts.netloc, prefix + "/v1/signal", "", ""))


async def dial(url: str, ssl: SSLContext | None, receive: Receiver) -> "Connection":
    """Opens a connection, which calls `receive` with each notification and binary frame."""
    # For a wss:// URL, websockets refuses ssl=None instead of using its default.
    options: dict[str, Any] = {"ssl": ssl} if ssl else {}
    try:
        socket = await connect(
            url,
            subprotocols=[Subprotocol("hubbub.v1")],
            compression=None,
            max_size=_MAX_FRAME_BYTES,
            ping_interval=_PING_INTERVAL_SECONDS,
            ping_timeout=_PING_TIMEOUT_SECONDS,
            close_timeout=_CLOSE_TIMEOUT_SECONDS,
            **options,
        )
    except (OSError, WebSocketException) as error:
        raise ConnectionLostError(f"cannot connect to {url}: {error}") from error
    return Connection(socket, receive)


@dataclass(frozen=True, slots=True)
class _Request:
    method: str
    on_result: ResultHandler | None
    response: asyncio.Future[Json]


class Connection:
    """One WebSocket. It owns the task `reader`, which ends when the socket closes."""

    def __init__(self, socket: ClientConnection, receive: Receiver) -> None:
        self._socket = socket
        self._receive = receive
        self._ids = itertools.count(1)
        self._requests: dict[int, _Request] = {}
        self.reader = asyncio.create_task(self._read(), name="hubbub reader")

    @property
    def close_code(self) -> int | None:
        """The server's close code, once the connection is closed."""
        return self._socket.close_code

    @property
    def close_reason(self) -> str:
        """Why the connection has closed."""
        return self._socket.close_reason or "the connection was lost"

    async def request(self, method: str, params: Json, on_result: ResultHandler | None = None) -> Json:
        """Sends a request and returns its result.

        `on_result` runs before any later notification is passed on, also if the caller has stopped waiting.
        """
        request_id = next(self._ids)
        text = json.dumps(
            {"jsonrpc": "2.0", "id": request_id, "method": method, "params": params},
            allow_nan=False,
            ensure_ascii=False,
        ).encode()
        if len(text) > _MAX_REQUEST_BYTES:
            message = f"the request has {len(text)} bytes, must be at most {_MAX_REQUEST_BYTES}"
            raise request_error(method, {"code": 413, "message": message, "data": {"reason": "too_large"}})
        request = _Request(method, on_result, asyncio.get_running_loop().create_future())
        self._requests[request_id] = request
        try:
            await self._send(text, is_text=True)
            return await request.response
        finally:
            request.response.cancel()

    async def send_binary(self, frame: memoryview) -> None:
        """Sends a binary frame."""
        await self._send(frame, is_text=False)

    async def finish_requests(self) -> None:
        """Waits briefly for the responses that are still due."""
        responses = [request.response for request in self._requests.values()]
        if responses:
            await asyncio.wait(responses, timeout=_CLOSE_TIMEOUT_SECONDS)

    async def close(self, code: int) -> None:
        """Closes the socket, and waits for the reader."""
        await self._socket.close(code)
        await asyncio.wait([self.reader])

    async def _send(self, frame: bytes | memoryview, *, is_text: bool) -> None:
        try:
            await self._socket.send(frame, text=is_text)
        except ConnectionClosed as error:
            raise ConnectionLostError(self.close_reason) from error

    async def _read(self) -> None:
        try:
            while True:
                self._dispatch(await self._socket.recv())
        except ConnectionClosed:
            pass
        finally:
            for request in self._requests.values():
                if not request.response.done():
                    request.response.set_exception(ConnectionLostError(f"{request.method}: {self.close_reason}"))
            self._requests.clear()

    def _dispatch(self, frame: str | bytes) -> None:
        if isinstance(frame, bytes):
            self._receive(self, frame)
            return
        message = json.loads(frame)
        if "method" in message:
            self._receive(self, Event(message["method"], message.get("params") or {}))
        elif message.get("id") in self._requests:
            self._settle(self._requests[message["id"]], message)
            del self._requests[message["id"]]

    @staticmethod
    def _settle(request: _Request, message: Json) -> None:
        is_refused = "error" in message
        if request.on_result and not is_refused:
            request.on_result(message["result"])
        if request.response.done():
            return
        if is_refused:
            request.response.set_exception(request_error(request.method, message["error"]))
        else:
            request.response.set_result(message["result"])
