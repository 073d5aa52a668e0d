package vad

import (
	"math"
	"math/bits"
	"math/cmplx"
)

// The network reads a frame between the end of the previous one and a reflection of its own end, in four windows.
const (
	contextSamples = 64
	windowSamples  = 256
	hop            = windowSamples / 2
	steps          = FrameSamples / hop
	bins           = windowSamples/2 + 1
)

// stft is a short-time Fourier transform. The ONNX file has it as a convolution with a Hann-windowed Fourier basis, for
// which an FFT is a cheaper equivalent.
type stft struct {
	window   [windowSamples]float64 // also scales samples to the range of -1 to 1
	twiddles [windowSamples / 2]complex128
}

func newSTFT() (s stft) {
	for i := range s.window {
		s.window[i] = (1 - math.Cos(2*math.Pi*float64(i)/windowSamples)) / 2 / -math.MinInt16
	}
	for i := range s.twiddles {
		s.twiddles[i] = cmplx.Rect(1, -2*math.Pi*float64(i)/windowSamples)
	}
	return s
}

// magnitudes writes the spectrum of each step to out.
func (s *stft) magnitudes(out []float32, context *[contextSamples]int16, frame *[FrameSamples]int16) {
	var samples [contextSamples + FrameSamples + contextSamples]int16
	copy(samples[:], context[:])
	copy(samples[contextSamples:], frame[:])
	for i := range contextSamples {
		samples[contextSamples+FrameSamples+i] = frame[FrameSamples-2-i]
	}
	// One complex FFT transforms two real windows, which its symmetry separates.
	for step := 0; step < steps; step += 2 {
		var z [windowSamples]complex128
		for i, w := range &s.window {
			z[bits.Reverse8(uint8(i))] = complex(w*float64(samples[step*hop+i]), w*float64(samples[(step+1)*hop+i]))
		}
		s.fft(&z)
		for k := range bins {
			mirror := cmplx.Conj(z[(windowSamples-k)%windowSamples])
			out[step*bins+k], out[(step+1)*bins+k] = magnitude(z[k]+mirror)/2, magnitude(z[k]-mirror)/2
		}
	}
}

// fft transforms z, which is in bit-reversed order, in place.
func (s *stft) fft(z *[windowSamples]complex128) {
	for half := 1; half < windowSamples; half *= 2 {
		for k := range half {
			twiddle := s.twiddles[k*(windowSamples/2/half)]
			for i := k; i < windowSamples; i += 2 * half {
				odd := twiddle * z[i+half]
				z[i], z[i+half] = z[i]+odd, z[i]-odd
			}
		}
	}
}

func magnitude(z complex128) float32 { return float32(math.Sqrt(real(z)*real(z) + imag(z)*imag(z))) }
