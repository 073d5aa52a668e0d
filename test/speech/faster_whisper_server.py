"""Serves faster-whisper, the engine of Speaches, as OpenAI's transcription endpoint on loopback.

Usage: faster_whisper_server.py MODEL PORT, where MODEL is a name such as "base", or a CTranslate2 folder.
"""

import sys
from dataclasses import asdict
from typing import Annotated

import uvicorn
from fastapi import FastAPI, Form, UploadFile
from faster_whisper import WhisperModel


def main(model_name: str, port: int) -> None:
    """Responds with `verbose_json` to every request."""
    model = WhisperModel(model_name, compute_type="int8")

    def transcribe(
        file: UploadFile,
        language: Annotated[str | None, Form()] = None,
        prompt: Annotated[str | None, Form()] = None,
    ) -> dict[str, object]:
        found, info = model.transcribe(file.file, language=language, initial_prompt=prompt, temperature=0)
        segments = list(found)
        text = "".join(segment.text for segment in segments)
        return {"text": text, "language": info.language, "segments": [asdict(segment) for segment in segments]}

    app = FastAPI()
    app.add_api_route("/v1/audio/transcriptions", transcribe, methods=["POST"])
    uvicorn.run(app, host="127.0.0.1", port=port, log_level="warning")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
