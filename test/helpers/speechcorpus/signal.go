package speechcorpus

import (
	"math"
	"slices"
	"time"

	"hubbub/sfu/codec"
)

// FrameSamples is the length of an Opus frame, and the resolution of labels: 20 ms.
const FrameSamples = Rate / 50

func samples(d time.Duration) int { return int(d * Rate / time.Second) }

func fromDB(db float64) float64 { return math.Pow(10, db/20) }

func rms(pcm []float32) float64 {
	var energy float64
	for _, sample := range pcm {
		energy += float64(sample) * float64(sample)
	}
	return math.Sqrt(energy / float64(max(len(pcm), 1)))
}

// active labels the frames that are within 25 dB of the loudest, and returns their RMS amplitude.
func active(pcm []float32) (labels []bool, level float64) {
	var levels []float64
	for frame := range slices.Chunk(pcm, FrameSamples) {
		levels = append(levels, rms(frame))
	}
	threshold := slices.Max(levels) * fromDB(-25)
	var energy, count float64
	for _, level := range levels {
		labels = append(labels, level >= threshold)
		if level >= threshold {
			energy, count = energy+level*level, count+1
		}
	}
	return labels, math.Sqrt(energy / count)
}

// Mix adds pcm to the beginning of dst, at an active level in dBFS, and returns dst.
func Mix(dst, pcm []float32, db float64) []float32 {
	_, level := active(pcm)
	gain := float32(fromDB(db) / level)
	for i := range min(len(dst), len(pcm)) {
		dst[i] += gain * pcm[i]
	}
	return dst
}

// filter is a kind of biquad from Robert Bristow-Johnson's Audio EQ Cookbook.
type filter int

const (
	lowPass filter = iota
	highPass
	bandPass
)

// apply filters pcm in place, and returns it.
func (f filter) apply(pcm []float32, frequency, q float64) []float32 {
	sin, cos := math.Sincos(2 * math.Pi * frequency / Rate)
	alpha := sin / (2 * q)
	b := [...][3]float64{
		lowPass:  {(1 - cos) / 2, 1 - cos, (1 - cos) / 2},
		highPass: {(1 + cos) / 2, -1 - cos, (1 + cos) / 2},
		bandPass: {alpha, 0, -alpha},
	}[f]
	var x1, x2, y1, y2 float64
	for i, sample := range pcm {
		x := float64(sample)
		y := (b[0]*x + b[1]*x1 + b[2]*x2 + 2*cos*y1 - (1-alpha)*y2) / (1 + alpha)
		x1, x2, y1, y2, pcm[i] = x, x1, y, y1, float32(y)
	}
	return pcm
}

// telephoneBand limits pcm to 300 to 3,400 Hz, in place.
func telephoneBand(pcm []float32) []float32 {
	for _, q := range []float64{0.51, 0.6, 0.9, 2.56} { // an eighth-order Butterworth filter
		lowPass.apply(highPass.apply(pcm, 300, q), 3400, q)
	}
	return pcm
}

// resample converts pcm from a rate to Rate with a Hann-windowed sinc.
func resample(pcm []float32, rate int) []float32 {
	if rate == Rate {
		return pcm
	}
	step := float64(rate) / Rate
	cutoff := min(1, 1/step)
	reach := 16 / cutoff
	out := make([]float32, len(pcm)*Rate/rate)
	for i := range out {
		at := float64(i) * step
		for j := max(int(at-reach)+1, 0); j < min(int(at+reach), len(pcm)); j++ {
			weight := cutoff
			if x := math.Pi * (float64(j) - at); x != 0 {
				weight = math.Sin(cutoff*x) / x * (1 + math.Cos(x/reach)) / 2
			}
			out[i] += pcm[j] * float32(weight)
		}
	}
	return out
}

// throughOpus returns pcm as the server would decode it, in whole frames.
func throughOpus(pcm []float32) (decoded []float32, err error) {
	encoder, decoder := codec.NewMonoEncoder(Rate, 32_000), codec.NewMonoDecoder(Rate)
	for frame := range slices.Chunk(pcm[:len(pcm)/FrameSamples*FrameSamples], FrameSamples) {
		for i, sample := range frame {
			frame[i] = min(max(sample, -1), 1)
		}
		packet, err := encoder.Encode(frame)
		if err != nil {
			return nil, err
		}
		if decoded, err = decoder.Decode(decoded, packet); err != nil {
			return nil, err
		}
	}
	return decoded, nil
}
