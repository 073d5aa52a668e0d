package fakestt

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/service/media/caption/utterance"
)

const frameSamples = utterance.Rate / 50

// Phrase returns four syllables a second. The frequency should be a multiple of 100 Hz, up to 2,000.
func Phrase(frequency float64, d time.Duration) []float32 {
	pcm := Tone(frequency, d)
	for i := range pcm {
		pcm[i] *= float32(math.Abs(math.Sin(4 * math.Pi * float64(i) / utterance.Rate)))
	}
	return pcm
}

// Tone returns a steady sound.
func Tone(frequency float64, d time.Duration) []float32 {
	pcm := Silence(d)
	for i := range pcm {
		pcm[i] = float32(0.3 * math.Sin(2*math.Pi*frequency*float64(i)/utterance.Rate))
	}
	return pcm
}

// Silence returns digital silence.
func Silence(d time.Duration) []float32 { return make([]float32, d*utterance.Rate/time.Second) }

// FromWave reads a 16-bit mono WAV file with the plain header of 44 bytes.
func FromWave(wave []byte) []float32 { return FromRaw(wave[44:]) }

// FromRaw reads 16-bit little-endian PCM.
func FromRaw(raw []byte) []float32 {
	pcm := make([]float32, len(raw)/2)
	for i := range pcm {
		pcm[i] = float32(int16(binary.LittleEndian.Uint16(raw[2*i:]))) / math.MaxInt16
	}
	return pcm
}

// recognize returns the frequencies that are loud in any frame, in order of appearance, such as "400 700".
func recognize(pcm []float32) string {
	var words []string
	for frame := range slices.Chunk(pcm, frameSamples) {
		for frequency := 100; frequency <= 2000; frequency += 100 {
			var re, im float64
			for i, sample := range frame {
				sin, cos := math.Sincos(2 * math.Pi * float64(frequency*i) / utterance.Rate)
				re, im = re+float64(sample)*cos, im+float64(sample)*sin
			}
			if word := strconv.Itoa(frequency); 2*math.Hypot(re, im)/frameSamples > 0.15 &&
				!slices.Contains(words, word) {
				words = append(words, word)
			}
		}
	}
	return strings.Join(words, " ")
}
