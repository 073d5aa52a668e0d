package fakestt

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/speechcorpus"
)

const frameSamples = utterance.Rate / 50

// Speech returns a human voice that talks without a pause, too softly for the Engine to recognize anything.
func Speech(d time.Duration) []float32 {
	words := speechcorpus.Sentence()[utterance.Rate*28/100 : utterance.Rate*290/100]
	pcm := Silence(d)
	return speechcorpus.Mix(pcm, slices.Repeat(words, len(pcm)/len(words)+1), -28)
}

// Phrase returns Speech with a short tone every half second. It must last at least 250 ms. The frequency should be a
// multiple of 100 Hz, up to 2,000.
func Phrase(frequency float64, d time.Duration) []float32 {
	pcm, tone := Speech(d), Tone(frequency, 60*time.Millisecond)
	for at := utterance.Rate * 18 / 100; at+len(tone) <= len(pcm); at += utterance.Rate / 2 {
		for i, sample := range tone {
			pcm[at+i] += sample
		}
	}
	return pcm
}

// Tone returns a steady sound, which is not speech.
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
