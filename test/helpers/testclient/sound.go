package testclient

import (
	"encoding/binary"
	"math"
	"strings"
	"time"
)

// Wave returns a WAV file with a sine tone: 16-bit mono PCM at 16 kHz. frequency is in Hz.
func Wave(frequency float64, lasts time.Duration) string {
	const rate = 16_000
	samples := int(lasts.Seconds() * rate)
	var file strings.Builder
	file.WriteString("RIFF")
	for _, part := range []any{
		uint32(36 + 2*samples), []byte("WAVEfmt "), uint32(16), uint16(1), uint16(1), uint32(rate), uint32(2 * rate),
		uint16(2), uint16(16),
		[]byte("data"), uint32(2 * samples),
	} {
		_ = binary.Write(&file, binary.LittleEndian, part) // writes to a Builder never fail
	}
	for i := range samples {
		_ = binary.Write(&file, binary.LittleEndian, int16(8000*math.Sin(2*math.Pi*frequency*float64(i)/rate)))
	}
	return file.String()
}
