"""What a client receives: events and audio."""

from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]
"""An object of the protocol, with the protocol's field names."""

BYTES_PER_SAMPLE = 2
FRAME_MILLISECONDS = 20
_CSRC_BYTES = 4


@dataclass(frozen=True, slots=True)
class Event:
    """A notification of the server, or one of the client's own: `connected`, `disconnected` and `events_dropped`."""

    name: str
    params: Json


@dataclass(frozen=True, slots=True)
class Audio:
    """20 ms of mono, signed 16-bit little-endian PCM.

    Attributes:
        pcm: The samples.
        csrc: The `csrc` of the participant who speaks, or None for the room's mix.
    """

    pcm: bytes
    csrc: int | None = None


@dataclass(frozen=True, slots=True)
class AudioFormat:
    """The audio that a voice agent exchanges. A rate is a multiple of 50 from 8,000 to 48,000 Hz.

    Attributes:
        rate: The sample rate of received audio.
        send_rate: The sample rate of sent audio, if it differs.
        separate: Receives each speaker separately, in place of the room's mix.
    """

    rate: int = 16000
    send_rate: int | None = None
    separate: bool = False

    def params(self) -> Json:
        """Returns the parameters of `open_audio`."""
        return {"rate": self.rate, "sendRate": self.send_rate, "separate": self.separate}

    def decode(self, frame: bytes) -> Audio:
        """Returns the audio in a binary frame."""
        if not self.separate:
            return Audio(frame)
        return Audio(frame[_CSRC_BYTES:], int.from_bytes(frame[:_CSRC_BYTES], "little"))
