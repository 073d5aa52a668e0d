"""Writes the audio that `make measure WHAT=voice-quality` plays into a folder.

The recordings are those of scripts/fetch-speech-corpus, which test/helpers/speechcorpus credits.
"""

import sys
from pathlib import Path

import numpy as np
import soundfile
from numpy.typing import NDArray

Audio = NDArray[np.float32]

RATE = 16_000
CORPUS = Path(__file__).parents[2] / ".cache/speech-corpus/usr/share"
LIBRIVOX = "pocketsphinx/test/data/librivox/sense_and_sensibility_01_austen_64kb-"
SENTENCES = {
    f"{LIBRIVOX}0870.wav": (
        "and mister john dashwood had then leisure to consider how much there might be prudently in his power "
        "to do for them"
    ),
    f"{LIBRIVOX}0880.wav": "he was not an ill disposed young man",
    f"{LIBRIVOX}0890.wav": "unless to be rather cold hearted and rather selfish is to be ill disposed",
    "codec2/raw/speech_orig_16k.wav": (
        "the birch canoe slid on the smooth planks glue the sheet to the dark blue background "
        "it's easy to tell the depth of a well four hours of steady work faced us"
    ),
    f"{LIBRIVOX}0920.wav": (
        "had he married a more a amiable woman he might have been made still more respectable than he was"
    ),
    f"{LIBRIVOX}0930.wav": "he might even have been made amiable himself",
}
TRANSCRIPT = " ".join(SENTENCES.values())

SPEECH_DBFS = -26
NOISE_DBFS = -31


def at_level(audio: Audio, dbfs: float) -> Audio:
    """Scales audio to an RMS level."""
    gain = 10 ** (dbfs / 20) / float(np.sqrt(np.mean(audio**2)))
    return (audio * gain).astype(np.float32)


def read(path: Path) -> Audio:
    """Reads a mono recording at RATE. Linear interpolation is enough, since only keystrokes have another rate."""
    audio, rate = soundfile.read(path, dtype="float32")
    positions = np.arange(0, len(audio), rate / RATE)
    return np.asarray(np.interp(positions, np.arange(len(audio)), audio), dtype=np.float32)


def office_noise(samples: int) -> Audio:
    """Returns a synthetic fan, and recorded typing that is equally loud."""
    random = np.random.default_rng(1)
    spectrum = np.fft.rfft(random.standard_normal(samples))
    frequencies = np.fft.rfftfreq(samples, 1 / RATE)
    fan = np.fft.irfft(spectrum / np.sqrt(np.maximum(frequencies, 100)), samples).astype(np.float32)
    strokes = [read(path) for path in sorted(CORPUS.glob("buckle/wav/2*.wav"))]
    typing = np.zeros(samples, dtype=np.float32)
    position = 0
    while position < samples:
        stroke = strokes[random.integers(len(strokes))][: samples - position]
        typing[position : position + len(stroke)] += stroke
        position += int(random.uniform(0.08, 0.4) * RATE)
    return at_level(at_level(fan, 0) + at_level(typing, 0), NOISE_DBFS)


def main(folder: Path) -> None:
    """Writes the passage clean, with noise, and as the alternating turns of two speakers."""
    sentences = [at_level(read(CORPUS / name), SPEECH_DBFS) for name in SENTENCES]
    clean = np.concatenate(sentences)
    first = np.concatenate([sentence * (turn % 2 == 0) for turn, sentence in enumerate(sentences)])
    files = {"clean": clean, "noisy": clean + office_noise(len(clean)), "first": first, "second": clean - first}
    folder.mkdir(parents=True, exist_ok=True)
    for name, audio in files.items():
        soundfile.write(folder / f"{name}.wav", audio, RATE)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
