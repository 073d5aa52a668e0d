from hubbub import Audio, Event
from hubbub.inbox import MAX_AUDIO_FRAMES, MAX_EVENTS, Inbox


async def drain(inbox):
    inbox.close()
    items = []
    while item := await inbox.next():
        items.append(item)
    return items


async def test_dropped_audio_is_reported_in_its_place():
    inbox = Inbox()
    for _ in range(MAX_AUDIO_FRAMES + 5):
        inbox.add_audio(Audio(b"early"))
    inbox.add_event(Event("chat", {}))
    for _ in range(MAX_AUDIO_FRAMES - 1):
        await inbox.next()
    inbox.add_audio(Audio(b"late"))
    gap = Event("audio_gap", {"duration": 100})
    assert await drain(inbox) == [Audio(b"early"), Event("chat", {}), gap, Audio(b"late")]


async def test_dropped_events_are_counted():
    inbox = Inbox()
    for number in range(MAX_EVENTS + 3):
        inbox.add_event(Event("chat", {"seq": number}))
    items = await drain(inbox)
    assert items[:2] == [Event("events_dropped", {"count": 3}), Event("chat", {"seq": 3})]
    assert len(items) == MAX_EVENTS + 1
