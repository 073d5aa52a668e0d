package speechcorpus

import (
	"math"
	"math/rand/v2"
)

// A Noise returns n samples at an arbitrary level. Those in this file are synthetic.
type Noise func(r *rand.Rand, n int) []float32

func between(r *rand.Rand, low, high float64) float64 { return low + (high-low)*r.Float64() }

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func sine(frequency float64, i int) float64 {
	return math.Sin(2 * math.Pi * frequency * float64(i) / Rate)
}

// White is Gaussian noise.
func White(r *rand.Rand, n int) []float32 {
	pcm := make([]float32, n)
	for i := range pcm {
		pcm[i] = float32(r.NormFloat64())
	}
	return pcm
}

// Pink has the same power in each octave. It sums random values that are held for 1, 2, 4 and more samples.
func Pink(r *rand.Rand, n int) []float32 {
	pcm := make([]float32, n)
	for hold := 1; hold <= 256; hold *= 2 {
		var value float32
		for i := range pcm {
			if i%hold == hold/2 {
				value = float32(r.NormFloat64())
			}
			pcm[i] += value
		}
	}
	return highPass.apply(pcm, 50, 0.7)
}

// Hum is mains hum or its double, with up to 12 harmonics.
func Hum(r *rand.Rand, n int) []float32 {
	pcm, fundamental := make([]float32, n), pick(r, 50.0, 60, 100, 120)
	for harmonic := range pick(r, 1, 4, 12) {
		k, shift := float64(harmonic+1), r.IntN(Rate)
		for i := range pcm {
			pcm[i] += float32(sine(k*fundamental, i+shift) / k)
		}
	}
	return pcm
}

// Fan is a rush of air that pulses with the rotation, and the tone of the blades.
func Fan(r *rand.Rand, n int) []float32 {
	pcm := Mix(make([]float32, n), lowPass.apply(White(r, n), between(r, 400, 2000), 0.5), 0)
	rotation := between(r, 12, 40)
	for i := range pcm {
		pcm[i] = pcm[i]*float32(1+0.15*sine(rotation, i)) + float32(0.4*sine(7*rotation, i)+0.2*sine(14*rotation, i))
	}
	return pcm
}

func steady(r *rand.Rand, n int) []float32 { return pick[Noise](r, Hum, Fan, White, Pink)(r, n) }

// Breath is noise with three resonances that swells and fades within 0.3 to 1.2 s.
func Breath(r *rand.Rand, n int) []float32 {
	pcm, length := make([]float32, n), min(n, int(between(r, 0.3, 1.2)*Rate))
	for _, formant := range []float64{between(r, 400, 900), between(r, 1200, 1900), between(r, 2300, 3200)} {
		Mix(pcm, bandPass.apply(White(r, length), formant, between(r, 1, 5)), between(r, -10, 0))
	}
	for i := range length {
		pcm[i] *= float32(math.Sin(math.Pi * float64(i) / float64(length)))
	}
	return pcm
}

// Knocks are one to four blows on an object with four decaying resonances.
func Knocks(r *rand.Rand, n int) []float32 {
	blow, base, decay := White(r, Rate/2), between(r, 80, 400), between(r, 0.015, 0.09)*Rate
	for i := range blow {
		ring := sine(base, i) + sine(1.6*base, i)/2 + sine(2.7*base, i)/3 + sine(4.3*base, i)/4
		blow[i] = float32(float64(blow[i])*math.Exp(-float64(i)/60) + ring*math.Exp(-float64(i)/decay))
	}
	pcm := make([]float32, n)
	for at, left := 0, 1+r.IntN(4); at < n && left > 0; at, left = at+int(between(r, 0.12, 0.3)*Rate), left-1 {
		Mix(pcm[at:], blow, between(r, -4, 0))
	}
	return pcm
}

// CallTones is a busy, congestion, ringing or dial tone, a beep, or a series of DTMF keys.
func CallTones(r *rand.Rand, n int) []float32 {
	type cadence struct {
		low, high float64 // Hz; none for DTMF
		on, off   int     // ms
	}
	c := pick(r, []cadence{
		{480, 620, 500, 500}, {425, 0, 480, 480}, {400, 0, 375, 375}, {450, 0, 350, 350}, {480, 620, 250, 250},
		{440, 480, 2000, 4000}, {400, 450, 400, 200}, {425, 0, 1000, 4000}, {350, 440, 9000, 0}, {1000, 0, 400, 9000},
		{0, 0, 100, 100}, {0, 0, 160, 200}, {0, 0, 300, 150},
	}...)
	pcm, on, off := make([]float32, n), c.on*Rate/1000, c.off*Rate/1000
	for at := 0; at < n; at += on + off {
		low, high := c.low, c.high
		if low == 0 {
			low, high = pick(r, 697.0, 770, 852, 941), pick(r, 1209.0, 1336, 1477)
		}
		for i := range min(on, n-at) {
			pcm[at+i] = float32(sine(low, i) + sine(high, i))
		}
	}
	return pcm
}
