"""A voice agent that converses, with local models and no API key. See docs/integrate/pipecat.md.

Usage: agent.py [ROOM]. Without a room, it answers calls. HUBBUB is the server's URL, and TOKEN a bot's token.
"""

import asyncio
import gc
import io
import os
import sys
import wave

from loguru import logger
from openai import APIError, AsyncOpenAI
from pipecat.audio.vad.silero import SileroVADAnalyzer
from pipecat.audio.vad.vad_analyzer import VADParams
from pipecat.frames.frames import ErrorFrame, TTSSpeakFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.processors.aggregators.llm_context import LLMContext
from pipecat.processors.aggregators.llm_response_universal import LLMContextAggregatorPair, LLMUserAggregatorParams
from pipecat.services.openai.llm import OpenAILLMService
from pipecat.services.openai.stt import OpenAISTTService
from pipecat.services.piper.tts import PiperTTSService
from pipecat.workers.runner import WorkerRunner

from hubbub import HubbubError
from hubbub.pipecat import HubbubTransport

MODELS = os.environ.get("MODELS", "http://localhost:8000/v1")
MODELS_KEY = os.environ.get("MODELS_KEY", "none")
WHISPER = os.environ.get("WHISPER", "openai/whisper-base")
LLM = os.environ.get("LLM", "HuggingFaceTB/SmolLM2-135M-Instruct")
VOICE = os.environ.get("VOICE", "en_US-ljspeech-medium")

GREETING = "Welcome! Ask me anything."
INSTRUCTION = "You are a helpful voice assistant. Answer in one or two short sentences, without lists."
# A long history makes every answer slower, and a room's would grow without end.
REMEMBERED_MESSAGES = 5
MAX_ANSWER_TOKENS = 80
# Whisper takes as long for a word as for a sentence, so a short pause must not split a question.
PAUSE_SECONDS = 0.5


async def load_models() -> None:
    """Uses each model once, so that nobody waits for a download, and a wrong setting shows at the start."""
    silence = io.BytesIO()
    with wave.open(silence, "wb") as file:
        file.setparams((1, 2, 16000, 0, "NONE", ""))
        file.writeframes(bytes(16000))
    async with AsyncOpenAI(base_url=MODELS, api_key=MODELS_KEY) as models:
        await models.audio.transcriptions.create(model=WHISPER, file=("silence.wav", silence.getvalue()))
        await models.chat.completions.create(model=LLM, messages=[{"role": "user", "content": "Hi"}], max_tokens=1)


def build_worker(transport: HubbubTransport) -> PipelineWorker:
    """Returns the pipeline of one conversation."""
    stt = OpenAISTTService(base_url=MODELS, api_key=MODELS_KEY, settings=OpenAISTTService.Settings(model=WHISPER))
    llm_settings = OpenAILLMService.Settings(
        model=LLM, system_instruction=INSTRUCTION, temperature=0, max_tokens=MAX_ANSWER_TOKENS
    )
    llm = OpenAILLMService(base_url=MODELS, api_key=MODELS_KEY, settings=llm_settings)
    tts = PiperTTSService(settings=PiperTTSService.Settings(voice=VOICE))
    context = LLMContext()
    detector = SileroVADAnalyzer(params=VADParams(stop_secs=PAUSE_SECONDS))
    # After an interruption whose transcript is empty or late, Pipecat would instruct the model to ask again
    # (pipecat/turns/empty_user_turn.py). One this small reads that aloud. A late transcript is still answered.
    user_params = LLMUserAggregatorParams(vad_analyzer=detector, empty_user_turn=None)
    turns = LLMContextAggregatorPair(context, user_params=user_params)
    pipeline = Pipeline([transport.input(), stt, turns.user(), llm, tts, transport.output(), turns.assistant()])
    worker = PipelineWorker(pipeline, idle_timeout_secs=None)

    async def greet(*_: object) -> None:
        await worker.queue_frame(TTSSpeakFrame(GREETING, append_to_context=False))

    async def forget(*_: object) -> None:
        context.set_messages(context.get_messages()[-REMEMBERED_MESSAGES:])

    transport.add_event_handler("on_first_participant_joined", greet)
    transport.add_event_handler("on_connected", lambda _: print("ready", flush=True))
    turns.assistant().add_event_handler("on_assistant_turn_stopped", forget)
    return worker


async def converse(room: str | None) -> None:
    """Stays in a room, or answers one call. It raises the error if the session fails."""
    worker = build_worker(HubbubTransport(os.environ["HUBBUB"], os.environ["TOKEN"], room=room))
    errors: list[ErrorFrame] = []
    worker.add_event_handler("on_pipeline_error", lambda _, frame: errors.append(frame))
    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(worker)
    await runner.run()
    task = asyncio.current_task()
    if task and task.cancelling():  # by Ctrl-C, which the runner swallows
        raise asyncio.CancelledError
    for error in errors:
        if isinstance(error.exception, HubbubError):
            raise error.exception


async def main(room: str | None) -> None:
    """Each call gets a new pipeline, so no caller meets the history of another."""
    await load_models()
    await converse(room)
    while room is None:
        gc.collect()  # the last pipeline's models are in reference cycles, and would pile up
        await converse(None)


if __name__ == "__main__":
    if not {"HUBBUB", "TOKEN"} <= os.environ.keys():
        sys.exit(__doc__)
    logger.remove()
    logger.add(sys.stderr, level=os.environ.get("LOG_LEVEL", "WARNING"))
    try:
        asyncio.run(main(sys.argv[1] if len(sys.argv) > 1 else None))
    except APIError as error:
        sys.exit(f"the model server at {MODELS} failed: {error}")
    except HubbubError as error:
        sys.exit(f"Hubbub: {error}")
    except KeyboardInterrupt:
        pass
