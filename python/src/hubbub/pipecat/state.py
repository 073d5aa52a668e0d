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
    UserStoppedSpeakingFrame,
    VADUserStartedSpeakingFrame,
    VADUserStoppedSpeakingFrame,
)

from hubbub import Client, HubbubError

_ATTRIBUTE = "agentState"
# How long an answer is expected after the user has fallen silent, and after their turn has ended. Noise gets none.
_TRANSCRIPTION_SECONDS = 15.0
_ANSWER_SECONDS = 1.0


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
        self._expects_answer: asyncio.TimerHandle | None = None
        self._changed = asyncio.Event()

    @property
    def state(self) -> AgentState:
        """The present state."""
        if self._is_speaking:
            return AgentState.SPEAKING
        is_thinking = self._is_answering or self._expects_answer is not None
        return AgentState.THINKING if is_thinking else AgentState.LISTENING

    def follow(self, frame: Frame) -> None:
        """Notes a frame. It does not wait for the server."""
        before = self.state
        match frame:
            case VADUserStoppedSpeakingFrame():
                self._expect_answer(_TRANSCRIPTION_SECONDS)
            case UserStoppedSpeakingFrame() if self._expects_answer:
                self._expect_answer(_ANSWER_SECONDS)
            case VADUserStartedSpeakingFrame():
                self._stop_expecting()
            case BotStartedSpeakingFrame():
                self._is_speaking = True
                self._stop_expecting()
            case BotStoppedSpeakingFrame():
                self._is_speaking = False
            case LLMFullResponseStartFrame() | FunctionCallInProgressFrame():
                self._is_answering = True
                self._stop_expecting()
            case LLMFullResponseEndFrame() | InterruptionFrame():
                self._is_answering = False
        if self.state is not before:
            self._changed.set()

    def _expect_answer(self, seconds: float) -> None:
        self._stop_expecting()
        self._expects_answer = asyncio.get_running_loop().call_later(seconds, self._give_up_expecting)

    def _stop_expecting(self) -> None:
        if self._expects_answer:
            self._expects_answer.cancel()
        self._expects_answer = None

    def _give_up_expecting(self) -> None:
        self._expects_answer = None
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
