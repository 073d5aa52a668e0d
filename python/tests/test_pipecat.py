import asyncio
import contextlib

import pytest
from pipecat.frames.frames import (
    InputAudioRawFrame,
    InterruptionFrame,
    LLMFullResponseStartFrame,
    OutputAudioRawFrame,
    TTSAudioRawFrame,
    UserStoppedSpeakingFrame,
    VADUserStoppedSpeakingFrame,
)
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.processors.frame_processor import FrameProcessor
from pipecat.workers.runner import WorkerRunner
from support import TIMEOUT_SECONDS, event, hears, pitch, token, tone

import hubbub
from hubbub.pipecat import HubbubTransport

HANDLERS = (
    "on_connected",
    "on_disconnected",
    "on_first_participant_joined",
    "on_participant_left",
    "on_call_started",
    "on_call_ended",
    "on_event",
)


class Ear(FrameProcessor):
    """Notes the pitch of the audio that enters the pipeline."""

    def __init__(self):
        super().__init__()
        self.pitches = asyncio.Queue()

    async def process_frame(self, frame, direction):
        await super().process_frame(frame, direction)
        if isinstance(frame, InputAudioRawFrame):
            self.pitches.put_nowait(pitch(frame.audio, frame.sample_rate))
        else:
            await self.push_frame(frame, direction)


class Agent:
    """A running pipeline."""

    def __init__(self, transport):
        self.transport = transport
        self.ear = Ear()
        self.worker = PipelineWorker(Pipeline([transport.input(), self.ear, transport.output()]))
        self.handled = {name: asyncio.Queue() for name in HANDLERS}
        self.errors = []
        for name, queue in self.handled.items():
            transport.add_event_handler(name, lambda _, *args, queue=queue: queue.put_nowait(args))
        self.worker.add_event_handler("on_pipeline_error", lambda _, frame: self.errors.append(frame.exception))
        self.running = asyncio.create_task(self.run())

    async def run(self):
        runner = WorkerRunner(handle_sigint=False)
        await runner.add_workers(self.worker)
        await runner.run()

    async def handler(self, name):
        return await asyncio.wait_for(self.handled[name].get(), TIMEOUT_SECONDS)

    async def handler_event(self, is_wanted):
        while not is_wanted(*await self.handler("on_event")):
            pass

    async def hears(self, frequency):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while await self.ear.pitches.get() != frequency:
                pass

    async def say(self, frequency, seconds):
        audio = tone(frequency, seconds, rate=22050)
        await self.worker.queue_frame(OutputAudioRawFrame(audio, sample_rate=22050, num_channels=1))

    async def ends(self):
        await asyncio.wait_for(self.running, TIMEOUT_SECONDS)


@pytest.fixture
async def start_agent(server):
    async with contextlib.AsyncExitStack() as stack:

        def start(*, url=server.url, credential=None, **options):
            agent = Agent(HubbubTransport(url, credential or token("bot:agent"), **options))
            stack.push_async_callback(agent.ends)
            stack.push_async_callback(agent.worker.cancel)
            return agent

        yield start


async def call_agent(caller):
    call = (await caller.call("call", to="bot:agent", media="audio"))["call"]
    await event(caller, "call", lambda params: params["call"]["state"] == "accepted")
    await caller.call("join", room=call["room"])
    return call


async def test_audio_and_participants_in_a_room(connect, start_agent):
    ada = await connect("bot:ada", "tea")
    agent = start_agent(room="tea")
    (first,) = await agent.handler("on_first_participant_joined")
    assert first["user"] == "bot:ada"
    await ada.send_audio(tone(700, 60))
    await agent.hears(700)
    await agent.say(400, 60)
    await hears(ada, 400)

    await ada.close()
    assert await agent.handler("on_participant_left") == (first, "left")


async def test_an_interruption_drops_the_rest_of_an_answer(connect, start_agent):
    ada = await connect("bot:ada", "tea")
    agent = start_agent(room="tea")
    await agent.handler("on_connected")
    client = agent.transport.client
    await agent.say(400, 2 * TIMEOUT_SECONDS)
    await hears(ada, 400)
    await client.send_audio(tone(400, 2 * TIMEOUT_SECONDS, rate=24000))  # only clear_audio removes this
    await agent.worker.queue_frame(InterruptionFrame())
    await hears(ada, 0)
    await agent.say(900, 60)
    await hears(ada, 900)


async def test_others_see_the_agents_state(connect, start_agent):
    ada = await connect("bot:ada", "tea")
    agent = start_agent(room="tea")

    async def shows(state):
        def has_state(params):
            return params["participant"]["attributes"].get("agentState") == state

        return (await event(ada, "participant_updated", has_state))["participant"]["attributes"]

    listening = await shows("listening")
    await agent.transport.client.call("update", attributes=listening | {"mood": "calm"})
    await event(ada, "participant_updated", lambda params: "mood" in params["participant"]["attributes"])
    await agent.worker.queue_frame(LLMFullResponseStartFrame())
    assert (await shows("thinking"))["mood"] == "calm"
    await agent.worker.queue_frame(TTSAudioRawFrame(tone(400, 60), sample_rate=16000, num_channels=1))
    await shows("speaking")
    await agent.worker.queue_frame(InterruptionFrame())
    await shows("listening")

    await agent.worker.queue_frame(VADUserStoppedSpeakingFrame())
    await shows("thinking")  # while the question is transcribed
    await agent.worker.queue_frame(UserStoppedSpeakingFrame())
    await shows("listening")  # no answer has followed


async def test_the_agent_speaks_again_after_a_server_mute(connect, start_agent):
    ada = await connect("bot:ada", "tea", role="host")
    agent = start_agent(room="tea")
    await agent.handler("on_connected")
    await ada.call("moderate", user="bot:agent", action="server_mute")
    await agent.handler_event(lambda item: item.params.get("participant", {}).get("serverMuted"))
    await ada.call("moderate", user="bot:agent", action="server_unmute")
    await agent.say(400, 60)
    await hears(ada, 400)


async def test_audio_is_sent_in_real_time(connect, start_agent):
    ada = await connect("bot:ada", "tea")
    agent = start_agent(room="tea")
    await agent.handler("on_connected")
    await agent.say(400, 150)
    await hears(ada, 400)
    # Without pacing, minutes would be queued.
    assert (await agent.transport.client.call("clear_audio"))["cleared"] < 30_000


async def test_a_lost_connection_does_not_end_the_pipeline(relay, connect, start_agent):
    ada = await connect("bot:ada", "tea")
    agent = start_agent(url=relay.url, room="tea")
    await agent.handler("on_connected")
    relay.cut()
    for state in ("reconnecting", "active"):
        await event(ada, "participant_updated", lambda params, state=state: params["participant"]["state"] == state)
    await agent.say(400, 60)
    await hears(ada, 400)
    assert agent.errors == []


async def test_a_removal_ends_the_pipeline(connect, start_agent):
    host = await connect("ada", "tea", role="host")
    agent = start_agent(room="tea")
    await agent.handler("on_connected")
    await host.call("moderate", user="bot:agent", action="remove")
    await agent.ends()
    await agent.handler("on_disconnected")
    assert [type(error) for error in agent.errors] == [hubbub.SessionEndedError]
    assert "removed" in str(agent.errors[0])


async def test_a_wrong_token_ends_the_pipeline_with_its_error(start_agent):
    agent = start_agent(credential="wrong", room="tea")
    await agent.ends()
    assert [type(error) for error in agent.errors] == [hubbub.UnauthorizedError]


async def test_one_call_is_answered_and_ends_the_pipeline(connect, start_agent):
    ada = await connect("bot:ada")
    agent = start_agent()
    await agent.handler("on_connected")
    call = await call_agent(ada)
    await agent.handler("on_call_started")
    await agent.handler("on_first_participant_joined")
    await agent.say(400, 60)
    await hears(ada, 400)

    await ada.call("hangup", call=call["id"])
    (ended,) = await agent.handler("on_call_ended")
    assert ended["state"] == "ended"
    await agent.ends()
    assert agent.errors == []


async def test_the_end_of_the_pipeline_hangs_up(connect, start_agent):
    ada = await connect("bot:ada")
    agent = start_agent()
    await agent.handler("on_connected")
    await call_agent(ada)
    await agent.say(400, 3)
    await agent.worker.stop_when_done()
    await hears(ada, 400)
    await event(ada, "call", lambda params: params["call"]["state"] == "ended")


@pytest.mark.parametrize("accept", [True, False])
async def test_placing_a_call(connect, start_agent, accept):
    ada = await connect("bot:ada")
    agent = start_agent(call="bot:ada")
    call = (await event(ada, "call"))["call"]
    await ada.call("answer", call=call["id"], accept=accept)
    if not accept:
        (ended,) = await agent.handler("on_call_ended")
        assert ended["state"] == "declined"
        await agent.ends()
        return
    await ada.call("join", room=call["room"])
    await agent.handler("on_call_started")
    await ada.send_audio(tone(700, 60))
    await agent.hears(700)
