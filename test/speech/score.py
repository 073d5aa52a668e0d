"""Scores the recordings of `make measure WHAT=voice-quality` in a folder, and prints a Markdown table."""

import json
import sys
from pathlib import Path

import jiwer
import numpy as np
import soundfile
from speechmos import dnsmos, plcmos
from transformers import pipeline

from passage import RATE, SPEECH_DBFS, TRANSCRIPT, Audio, at_level

# Whisper would guess the words of a gap from their context. This model writes only what it hears.
RECOGNIZER = "facebook/wav2vec2-base-960h"
# PLCMOS and DNSMOS were trained on clips of about 10 s.
CLIP_SAMPLES = 9 * RATE


class Scorer:
    """Rates one recording of the passage."""

    def __init__(self) -> None:
        self._recognize = pipeline("automatic-speech-recognition", model=RECOGNIZER)

    def cells(self, audio: Audio) -> list[str]:
        """Returns PLCMOS, the overall score of DNSMOS, and the word error rate."""
        # The scores depend on the level, which a listener's volume control would even out.
        audio = np.clip(at_level(audio, SPEECH_DBFS), -1, 1)
        clips = np.array_split(audio, len(audio) // CLIP_SAMPLES)
        np.random.seed(1)  # PLCMOS averages random raters
        concealment = np.mean([plcmos.run(clip, RATE)["plcmos"] for clip in clips])
        overall = np.mean([dnsmos.run(clip, RATE)["ovrl_mos"] for clip in clips])
        heard = self._recognize(audio)["text"].lower()
        return [f"{concealment:.2f}", f"{overall:.2f}", f"{100 * jiwer.wer(TRANSCRIPT, heard):.0f} %"]


def print_row(title: str, *sides: list[str]) -> None:
    """Prints each measure in one cell: Hubbub's figure, and the direct call's in parentheses."""
    cells = [ours + "".join(f" ({other})" for other in others) for ours, *others in zip(*sides, strict=True)]
    print("|", " | ".join([title, *cells]), "|", flush=True)


def main(folder: Path) -> None:
    """Prints a row for each original file, and for each case in `recordings.jsonl`."""
    scorer = Scorer()
    cases: dict[str, list[Audio]] = {}
    for name in ("clean", "noisy"):
        cases[f"the original file, {name}"] = [soundfile.read(folder / f"{name}.wav", dtype="float32")[0]]
    for line in (folder / "recordings.jsonl").read_text().splitlines():
        recording = json.loads(line)
        cases.setdefault(recording["title"], []).append(np.fromfile(folder / recording["file"], dtype="<f4"))
    print("| case: Hubbub (direct call) | PLCMOS | DNSMOS | word errors |\n|---|--:|--:|--:|")
    for title, recordings in cases.items():
        print_row(title, *map(scorer.cells, recordings))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
