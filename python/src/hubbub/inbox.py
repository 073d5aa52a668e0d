"""The bounded queue between a connection and the program that reads it."""

import asyncio
from collections import deque

from hubbub.messages import FRAME_MILLISECONDS, Audio, Event

MAX_AUDIO_FRAMES = 500
MAX_EVENTS = 10_000


class Inbox:
    """Holds events and audio in their order of arrival.

    Adding never waits, so responses arrive even while the program does not read. What is dropped is reported in its
    place, by `audio_gap {duration}` or `events_dropped {count}`.
    """

    def __init__(self) -> None:
        self._items: deque[Event | Audio] = deque()
        self._audio_frames = 0
        self._dropped_frames = 0
        self._dropped_events = 0
        self._is_closed = False
        self._changed = asyncio.Event()

    def add_audio(self, audio: Audio) -> None:
        """Adds a frame. A full queue takes none until it is half empty, so that there are few gaps."""
        limit = MAX_AUDIO_FRAMES // 2 if self._dropped_frames else MAX_AUDIO_FRAMES
        if self._audio_frames >= limit:
            self._dropped_frames += 1
            return
        if self._dropped_frames:
            self.add_event(Event("audio_gap", {"duration": self._dropped_frames * FRAME_MILLISECONDS}))
            self._dropped_frames = 0
        self._items.append(audio)
        self._audio_frames += 1
        self._changed.set()

    def add_event(self, event: Event) -> None:
        """Adds an event. A full queue drops its oldest event, and the audio before that."""
        while len(self._items) - self._audio_frames >= MAX_EVENTS:
            if isinstance(self._take_oldest(), Event):
                self._dropped_events += 1
        self._items.append(event)
        self._changed.set()

    def close(self) -> None:
        """Makes `next` return None after the remaining items."""
        self._is_closed = True
        self._changed.set()

    async def next(self) -> Event | Audio | None:
        """Waits for the next item."""
        while not self._items:
            if self._is_closed:
                return None
            self._changed.clear()
            await self._changed.wait()
        if self._dropped_events:
            report = Event("events_dropped", {"count": self._dropped_events})
            self._dropped_events = 0
            return report
        return self._take_oldest()

    def _take_oldest(self) -> Event | Audio:
        item = self._items.popleft()
        if isinstance(item, Audio):
            self._audio_frames -= 1
        return item
