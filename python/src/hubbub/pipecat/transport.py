"""The transport: one session, in one room or one call."""

import asyncio
from contextlib import suppress
from ssl import SSLContext
from typing import Literal

from loguru import logger
from pipecat.frames.frames import BotConnectedFrame, CancelWorkerFrame, ClientConnectedFrame, InputAudioRawFrame
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.transports.base_transport import BaseTransport, TransportParams

from hubbub import Audio, AudioFormat, Client, ConnectionLostError, Event, Json, RequestError, SessionEndedError, Token
from hubbub.connection import signaling_url
from hubbub.pipecat.calls import CallState, OneCall
from hubbub.pipecat.processors import HubbubInput, HubbubOutput
from hubbub.pipecat.state import StatePublisher

_HANDLERS = (
    "on_connected",
    "on_disconnected",
    "on_first_participant_joined",
    "on_participant_joined",
    "on_participant_left",
    "on_call_started",
    "on_call_ended",
    "on_event",
)
_DEFAULT_RATE = 16000


class HubbubParams(TransportParams):
    """Pipecat's transport parameters, with audio on by default. Audio is mono, and there is no video."""

    audio_in_enabled: bool = True
    audio_out_enabled: bool = True
    audio_in_channels: Literal[1] = 1
    audio_out_channels: Literal[1] = 1


class HubbubTransport(BaseTransport):
    """Connects a pipeline to a room or a call. Without `room` and `call`, it answers the next call.

    It cancels the pipeline when the call or the session ends, so no caller meets the context of an earlier one.

    Args:
        url: The server's URL.
        token: A bot's token, or an access token with `hubbub.agent`.
        room: The room to join.
        call: The ID of the user to call.
        params: The audio settings.
        ssl: The TLS settings, as for a private certificate authority.

    Attributes:
        client: The session, once the pipeline has started. Use it for requests; the transport reads its events.
    """

    def __init__(
        self,
        url: str,
        token: Token,
        *,
        room: str | None = None,
        call: str | None = None,
        params: HubbubParams | None = None,
        ssl: SSLContext | None = None,
    ) -> None:
        if room is not None and call is not None:
            raise ValueError("a transport is in a room or in a call: pass only one of them")
        super().__init__()
        self.client: Client | None = None
        self.state_publisher = StatePublisher()
        self._url = signaling_url(url)
        self._token = token
        self._room = room
        self._callee = call
        self._params = params or HubbubParams()
        self._ssl = ssl
        self._input: HubbubInput | None = None
        self._output: HubbubOutput | None = None
        self._started: set[FrameProcessor] = set()
        self._session: asyncio.Task[None] | None = None
        self._present: dict[str, Json] = {}
        self._has_met_anybody = False
        self._reported_drop: str | None = None
        self._is_silenced = False
        for handler in _HANDLERS:
            self._register_event_handler(handler)

    def input(self) -> HubbubInput:
        """Returns the first processor of the pipeline."""
        self._input = self._input or HubbubInput(self, self._params, self._input_name)
        return self._input

    def output(self) -> HubbubOutput:
        """Returns the processor that plays the pipeline's audio."""
        self._output = self._output or HubbubOutput(self, self._params, self._output_name)
        return self._output

    def processor_started(self, processor: FrameProcessor) -> None:
        """Connects once both ends have started, so that nobody talks to an agent that is still loading."""
        self._started.add(processor)
        are_all_started = all(end in self._started for end in (self._input, self._output) if end)
        if are_all_started and self._session is None:
            self._session = asyncio.create_task(self._run(self._input or processor), name="hubbub transport")

    async def cleanup(self) -> None:
        """Hangs up and ends the session."""
        if self._session:
            if not self._session.cancelling():
                self._session.cancel()
            await asyncio.wait([self._session])
        await super().cleanup()  # type: ignore[no-untyped-call]

    async def _run(self, head: FrameProcessor) -> None:
        audio = AudioFormat(
            rate=self._input.sample_rate if self._input else _DEFAULT_RATE,
            send_rate=self._output.sample_rate if self._output else None,
        )
        try:
            async with Client(self._url, self._token, audio=audio, ssl=self._ssl) as client:
                self.client = client
                await head.push_frame(BotConnectedFrame())
                await self._serve(client)
        except Exception as error:  # noqa: BLE001 - the pipeline gets it
            await head.push_error(f"Hubbub: {error}", exception=error, force_treat_as_permanent=True)
        finally:
            if self.client:
                await self._call_event_handler("on_disconnected")
        await head.push_frame(CancelWorkerFrame(), FrameDirection.UPSTREAM)

    async def _serve(self, client: Client) -> None:
        publishing = asyncio.create_task(self.state_publisher.run(client), name="hubbub agent state")
        try:
            if self._room is None:
                await self._serve_call(client)
            else:
                await self._serve_room(client, self._room)
        finally:
            publishing.cancel()
            await asyncio.wait([publishing])

    async def _serve_room(self, client: Client, room: str) -> None:
        await client.call("join", room=room)
        await self._call_event_handler("on_connected")
        await self._enter(client)
        async for item in client:
            departure = self._own_departure(item)
            await self._handle(item)
            if departure and departure["reason"] == "left":
                return
            if departure:
                raise SessionEndedError(f"no longer in the room: {departure.get('message', departure['reason'])}")

    def _own_departure(self, item: Event | Audio) -> Json | None:
        match item:
            case Event("participant_left", {"id": gone}) if gone not in self._present:
                return item.params if self.client and self.client.room is None else None
        return None

    async def _serve_call(self, client: Client) -> None:
        one = OneCall(client)
        await self._call_event_handler("on_connected")
        try:
            async for item in client:
                before = one.state
                await self._follow_call(one, item)
                if before is not CallState.JOINED and one.state is CallState.JOINED:
                    await self._call_event_handler("on_call_started", one.call)
                    await self._enter(client)
                await self._handle(item)
                if one.state is CallState.OVER:
                    await self._call_event_handler("on_call_ended", one.call)
                    return
        finally:
            await one.hang_up()

    async def _follow_call(self, one: OneCall, item: Event | Audio) -> None:
        match item:
            case Event("connected") if self._callee is not None and one.state is CallState.WAITING:
                await one.place(self._callee)
            case Event("connected", session):
                await one.catch_up(session.get("calls") or [])
            case Event("call", {"call": call}):
                await one.follow(call)

    async def _handle(self, item: Event | Audio) -> None:
        if isinstance(item, Audio):
            if self._input:
                frame = InputAudioRawFrame(audio=item.pcm, sample_rate=self._input.sample_rate, num_channels=1)
                await self._input.push_audio_frame(frame)
            return
        match item:
            case Event("participant_joined", {"participant": participant}):
                await self._meet(participant)
            case Event("participant_updated"):
                await self._unmute_when_allowed()
            case Event("participant_left", {"id": gone, "reason": reason}) if gone in self._present:
                await self._call_event_handler("on_participant_left", self._present.pop(gone), reason)
            case Event("audio_dropped", {"reason": reason}) if reason != self._reported_drop:
                self._reported_drop = reason
                logger.warning(f"{self}: the agent is not heard: {reason}")
            case Event("audio_played"):
                self._reported_drop = None
            case Event("connected"):
                self.state_publisher.refresh()
                await self._unmute_when_allowed()
            case Event("disconnected", {"reason": reason}):
                logger.warning(f"{self}: reconnecting: {reason}")
        await self._call_event_handler("on_event", item)

    async def _unmute_when_allowed(self) -> None:
        """Unmutes after a server mute or a timeout has ended. The server leaves that to each participant."""
        client = self.client
        if client is None or client.room is None:
            return
        if client.room.own.get("serverMuted"):
            self._is_silenced = True
        elif self._is_silenced:
            with suppress(ConnectionLostError, RequestError):  # the next event repeats it
                await client.call("update", muted=False)
                self._is_silenced = False

    async def _enter(self, client: Client) -> None:
        self.state_publisher.refresh()
        await self._unmute_when_allowed()
        if client.room:
            for participant in client.room.others().values():
                await self._meet(participant)

    async def _meet(self, participant: Json) -> None:
        if participant["id"] in self._present:
            return
        self._present[participant["id"]] = participant
        if not self._has_met_anybody:
            self._has_met_anybody = True
            if self._input:
                await self._input.push_frame(ClientConnectedFrame())
            await self._call_event_handler("on_first_participant_joined", participant)
        await self._call_event_handler("on_participant_joined", participant)
