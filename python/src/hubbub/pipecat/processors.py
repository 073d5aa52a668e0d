"""The transport's two ends in a pipeline."""

import asyncio
import time
from contextlib import suppress
from typing import Protocol

from pipecat.frames.frames import EndFrame, Frame, InterruptionFrame, OutputAudioRawFrame, StartFrame
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.transports.base_input import BaseInputTransport
from pipecat.transports.base_output import BaseOutputTransport
from pipecat.transports.base_transport import TransportParams

from hubbub import Client, HubbubError
from hubbub.messages import BYTES_PER_SAMPLE
from hubbub.pipecat.state import StatePublisher

# The server's queue makes a gap when it runs empty (docs/protocol/pcm.md).
_LEAD_SECONDS = 0.2


class Owner(Protocol):
    """What the processors need of their transport."""

    client: Client | None
    state_publisher: StatePublisher

    def processor_started(self, processor: FrameProcessor) -> None:
        """Notes that a processor is ready for audio."""

    async def cleanup(self) -> None:
        """Ends the session."""


class HubbubInput(BaseInputTransport):
    """Passes the room's audio into a pipeline."""

    def __init__(self, owner: Owner, params: TransportParams, name: str | None) -> None:
        super().__init__(params, name=name)
        self._owner = owner

    async def start(self, frame: StartFrame) -> None:
        """Starts taking audio."""
        await super().start(frame)
        await self.set_transport_ready(frame)
        self._owner.processor_started(self)

    async def cleanup(self) -> None:
        """Ends the session."""
        await self._owner.cleanup()
        await super().cleanup()  # type: ignore[no-untyped-call]


class HubbubOutput(BaseOutputTransport):
    """Plays a pipeline's audio in the room.

    It writes in real time, because Pipecat takes the end of the writing for the end of the agent's speech.
    """

    def __init__(self, owner: Owner, params: TransportParams, name: str | None) -> None:
        super().__init__(params, name=name)
        self._owner = owner
        self._plays_until = 0.0
        self._is_interruptible = True

    async def start(self, frame: StartFrame) -> None:
        """Starts taking audio."""
        await super().start(frame)
        await self.set_transport_ready(frame)
        self._owner.processor_started(self)

    async def stop(self, frame: EndFrame) -> None:
        """Waits until the last audio has been played."""
        await super().stop(frame)
        await asyncio.sleep(self._plays_until - time.monotonic())

    async def cleanup(self) -> None:
        """Ends the session."""
        await self._owner.cleanup()
        await super().cleanup()  # type: ignore[no-untyped-call]

    async def process_frame(self, frame: Frame, direction: FrameDirection) -> None:
        """Also empties the server's queue at an interruption."""
        await super().process_frame(frame, direction)
        if not isinstance(frame, InterruptionFrame) or not self._is_interruptible:
            return
        self._plays_until = 0.0
        if client := self._connected_client():
            with suppress(HubbubError):  # a lost connection empties the queue too
                await client.call("clear_audio")

    async def push_frame(self, frame: Frame, direction: FrameDirection = FrameDirection.DOWNSTREAM) -> None:
        """Also follows the agent's state. Frames pass here in step with the audio."""
        if direction is FrameDirection.DOWNSTREAM:
            self._owner.state_publisher.follow(frame)
        await super().push_frame(frame, direction)

    async def write_audio_frame(self, frame: OutputAudioRawFrame) -> bool:
        """Sends audio and reports whether that has worked. Audio during an outage is skipped, at the same pace."""
        duration = len(frame.audio) / BYTES_PER_SAMPLE / self.sample_rate
        self._plays_until = max(self._plays_until, time.monotonic()) + duration
        self._is_interruptible = frame.interruptible
        is_sent = False
        if client := self._connected_client():
            with suppress(HubbubError):  # the transport reports the outage
                await client.send_audio(frame.audio)
                is_sent = True
        await asyncio.sleep(self._plays_until - _LEAD_SECONDS - time.monotonic())
        return is_sent

    def _connected_client(self) -> Client | None:
        client = self._owner.client
        return client if client and client.is_connected else None
