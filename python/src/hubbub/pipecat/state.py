"""What the agent is doing, as the other participants see it."""

import asyncio
from contextlib import suppress
from enum import StrEnum

from pipecat.frames.frames import (
    BotStartedSpeakingFrame,
    BotStoppedSpeakingFrame,
    Frame,
    FunctionCallInProgressFrame,
    InterruptionFrame,
    LLMFullResponseEndFrame,
    LLMFullResponseStartFrame,
)

from hubbub import Client, HubbubError

_ATTRIBUTE = "agentState"


class AgentState(StrEnum):
    """The values of the participant attribute (docs/protocol/rooms.md)."""

    LISTENING = "listening"
    THINKING = "thinking"
    SPEAKING = "speaking"


class StatePublisher:
    """Derives the agent's state from the frames that leave the pipeline's output, and publishes it."""

    def __init__(self) -> None:
        self._is_speaking = False
        self._is_answering = False
        self._changed = asyncio.Event()

    @property
    def state(self) -> AgentState:
        """The present state."""
        if self._is_speaking:
            return AgentState.SPEAKING
        return AgentState.THINKING if self._is_answering else AgentState.LISTENING

    def follow(self, frame: Frame) -> None:
        """Notes a frame. It does not wait for the server."""
        before = self.state
        match frame:
            case BotStartedSpeakingFrame():
                self._is_speaking = True
            case BotStoppedSpeakingFrame():
                self._is_speaking = False
            case LLMFullResponseStartFrame() | FunctionCallInProgressFrame():
                self._is_answering = True
            case LLMFullResponseEndFrame() | InterruptionFrame():
                self._is_answering = False
        if self.state is not before:
            self._changed.set()

    def refresh(self) -> None:
        """Publishes the state again, for a participant that may be new."""
        self._changed.set()

    async def run(self, client: Client) -> None:
        """Publishes each change until it is cancelled. The agent's other attributes are kept."""
        while await self._changed.wait():
            self._changed.clear()
            if client.room:
                attributes = client.room.own["attributes"] | {_ATTRIBUTE: self.state}
                with suppress(HubbubError):  # the next change or connection repeats it
                    await client.call("update", attributes=attributes)
