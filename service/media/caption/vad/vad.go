// Package vad is a voice activity detector (VAD). It runs the neural network of Silero VAD 6 for 16 kHz audio: a
// spectrogram, four convolutions and an LSTM cell. It does no I/O.
//
// The weights in silero.bin are by the Silero Team (https://github.com/snakers4/silero-vad), under the MIT license in
// silero.LICENSE. extract.go reproduces the file.
package vad

import "math"

// FrameSamples is the length of the frames that a Detector judges: 32 ms at 16 kHz.
const FrameSamples = 512

// After ten seconds or more of loud noise, the LSTM's state makes the network miss about half of all single words. The
// state is therefore cleared after idleFrames in a row below idleProbability.
const (
	idleFrames      = 94 // 3 s
	idleProbability = 0.3
)

// Detector judges the consecutive frames of one stream. The zero value is the beginning of a stream. It is not safe for
// concurrent use.
type Detector struct {
	context      [contextSamples]int16 // the end of the previous frame
	hidden, cell [wide]float32
	idle         int // frames since the last that may have been speech
}

// Probability returns the probability that the next frame is speech. Only the first call in a process allocates.
func (d *Detector) Probability(frame *[FrameSamples]int16) float32 {
	m := loadModel()

	// Each array has a step of zeros at both ends, which is the padding of the convolution that reads it.
	var (
		spectra [(steps + 2) * bins]float32
		first   [(steps + 2) * wide]float32
		second  [(steps/2 + 2) * narrow]float32
		third   [3 * narrow]float32
		fourth  [3 * wide]float32
	)
	m.stft.magnitudes(spectra[bins:], &d.context, frame)
	copy(d.context[:], frame[FrameSamples-contextSamples:])
	m.encoder[0].convolve(first[:], spectra[:], 1)
	m.encoder[1].convolve(second[:], first[:], 2)
	m.encoder[2].convolve(third[:], second[:], 2)
	m.encoder[3].convolve(fourth[:], third[:], 1)

	var gates [4 * wide]float32 // input, forget, cell and output, as in torch.nn.LSTMCell
	m.input.add(gates[:], fourth[wide:2*wide])
	m.recurrent.add(gates[:], d.hidden[:])
	logit := m.outputBias
	for i := range wide {
		d.cell[i] = sigmoid(gates[wide+i])*d.cell[i] + sigmoid(gates[i])*tanh(gates[2*wide+i])
		d.hidden[i] = sigmoid(gates[3*wide+i]) * tanh(d.cell[i])
		logit += m.output[i] * max(d.hidden[i], 0)
	}
	probability := sigmoid(logit)
	if d.idle++; probability >= idleProbability {
		d.idle = 0
	} else if d.idle == idleFrames {
		*d = Detector{context: d.context}
	}
	return probability
}

// sigmoid limits its argument, so that products of gates do not become subnormal numbers, which are slow.
func sigmoid(x float32) float32 { return float32(1 / (1 + math.Exp(-float64(max(x, -20))))) }

func tanh(x float32) float32 { return 2*sigmoid(2*x) - 1 }
