package vad

import (
	_ "embed"
	"encoding/binary"
	"math"
	"sync"
)

// The network's layers have one of two widths, and its convolutions read three steps.
const narrow, wide, kernel = 64, 128, 3

// weights has little-endian float32 tensors in PyTorch's layout. It is not paged in until it is read.
//
//go:embed silero.bin
var weights string

// model is immutable, and shared by all Detectors.
type model struct {
	stft             stft
	encoder          [4]layer
	input, recurrent layer // of the LSTM cell
	output           []float32
	outputBias       float32
}

var loadModel = sync.OnceValue(func() *model {
	r := tensorReader(weights)
	return &model{
		stft: newSTFT(),
		encoder: [...]layer{
			r.layer(wide, bins, kernel), r.layer(narrow, wide, kernel),
			r.layer(narrow, narrow, kernel), r.layer(wide, narrow, kernel),
		},
		input:      r.layer(4*wide, wide, 1),
		recurrent:  r.layer(4*wide, wide, 1),
		output:     r.floats(wide),
		outputBias: r.floats(1)[0],
	}
})

// tensorReader is the unread part of weights.
type tensorReader string

func (r *tensorReader) floats(n int) []float32 {
	values := make([]float32, n)
	for i := range values {
		values[i] = math.Float32frombits(binary.LittleEndian.Uint32([]byte((*r)[:4])))
		*r = (*r)[4:]
	}
	return values
}

// layer reads weights of the shape [outputs][channels][taps], and their bias.
func (r *tensorReader) layer(outputs, channels, taps int) layer {
	inputs := channels * taps
	blocks := make([]block, outputs/blockSize*inputs)
	for i, weight := range r.floats(outputs * inputs) {
		output, channel, tap := i/inputs, i%inputs/taps, i%taps
		blocks[output/blockSize*inputs+tap*channels+channel][output%blockSize] = weight
	}
	return layer{inputs: inputs, blocks: blocks, bias: r.floats(outputs)}
}
