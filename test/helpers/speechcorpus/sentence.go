package speechcorpus

import (
	_ "embed"
	"encoding/binary"
	"math"
)

// Rate is the sample rate of all audio.
const Rate = 16_000

const waveHeader = 44

// sentence is from LibriVox's public-domain reading of "Sense and Sensibility", as excerpted by CMU Sphinx: it is
// sense_and_sensibility_01_austen_64kb-0930.wav of Debian's pocketsphinx-testdata.
//
//go:embed sentence.wav
var sentence string

// Sentence returns 3.3 s of a human voice, with a short pause at each end. It needs no download.
func Sentence() []float32 { return fromRaw([]byte(sentence[waveHeader:])) }

// fromRaw reads 16-bit little-endian PCM.
func fromRaw(raw []byte) []float32 {
	pcm := make([]float32, len(raw)/2)
	for i := range pcm {
		pcm[i] = float32(int16(binary.LittleEndian.Uint16(raw[2*i:]))) / -math.MinInt16
	}
	return pcm
}
