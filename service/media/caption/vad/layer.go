package vad

const (
	blockSize = narrow
	maxInputs = kernel * bins
	// group is how many inputs one pass over a block of outputs takes. More would not fit the registers of amd64.
	group = 8
)

// block has the weights from one input to consecutive outputs. Its fixed size saves bounds checks.
type block = [blockSize]float32

// layer is a matrix and a bias. The matrix is stored by input, so that zeros cost nothing: most inputs are padding or
// were cut off by a ReLU.
type layer struct {
	inputs int
	blocks []block // [outputs/blockSize][inputs]
	bias   []float32
}

// convolve applies the layer and a ReLU to every stride-th window of in. Both slices are consecutive steps, of which
// the first and last are padding. out must be zero.
func (l *layer) convolve(out, in []float32, stride int) {
	outputs := len(l.bias)
	for step := range len(out)/outputs - 2 {
		sums := out[(step+1)*outputs:][:outputs]
		l.add(sums, in[step*stride*l.inputs/kernel:][:l.inputs])
		for i, sum := range sums {
			sums[i] = max(sum, 0)
		}
	}
}

// add adds the layer's response to out.
func (l *layer) add(out, in []float32) {
	// The last group is filled up with zeros.
	var (
		values  [maxInputs + group]float32
		indexes [maxInputs + group]uint16
		n       int
	)
	for i, value := range in {
		if value != 0 {
			values[n], indexes[n] = value, uint16(i)
			n++
		}
	}
	for b := range len(out) / blockSize {
		for i := 0; i < n; i += group {
			accumulate((*block)(out[b*blockSize:]), l.blocks[b*l.inputs:],
				(*[group]uint16)(indexes[i:]), (*[group]float32)(values[i:]))
		}
	}
	for i, bias := range l.bias {
		out[i] += bias
	}
}

// accumulate is where nearly all time goes. It touches only the caller's stack and immutable weights, and the race
// detector would slow it down until tests lose audio.
//
//go:norace
func accumulate(out *block, blocks []block, indexes *[group]uint16, values *[group]float32) {
	w0, w1, w2, w3 := &blocks[indexes[0]], &blocks[indexes[1]], &blocks[indexes[2]], &blocks[indexes[3]]
	w4, w5, w6, w7 := &blocks[indexes[4]], &blocks[indexes[5]], &blocks[indexes[6]], &blocks[indexes[7]]
	x0, x1, x2, x3 := values[0], values[1], values[2], values[3]
	x4, x5, x6, x7 := values[4], values[5], values[6], values[7]
	for i := range out {
		out[i] += (x0*w0[i] + x1*w1[i] + (x2*w2[i] + x3*w3[i])) + (x4*w4[i] + x5*w5[i] + (x6*w6[i] + x7*w7[i]))
	}
}
