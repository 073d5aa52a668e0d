package g722

// The exponents that turn a band's logarithmic scale into its step size.
const lowShift, highShift = 8, 10

// band is the adaptive quantizer and predictor of one sub-band. Encoder and decoder evolve it identically.
type band struct {
	scale        int32 // logarithm of the step size
	estimate     int32 // of the next sample
	zeroEstimate int32 // the part of it that the zeros contribute

	poles        [2]int32
	zeros        [6]int32
	differences  [6]int32 // newest first
	wasNegative  [2]bool  // signs of the partially reconstructed signal, newest first
	lastRestored int32
}

// step is SCALEL and SCALEH.
func (b *band) step(shift int32) int32 {
	mantissa := powersOfTwo[b.scale>>6&31]
	if shift -= b.scale >> 11; shift < 0 {
		return mantissa << -shift << 2
	}
	return mantissa >> shift << 2
}

// adaptLow is INVQAL and LOGSCL. It uses only four bits of the code, as the modes with lower bitrates do.
func (b *band) adaptLow(code byte) {
	b.predict(b.step(lowShift) * lowLevels4[code>>2] >> 15)
	b.scale = min(max(b.scale*127>>7+lowScaleSteps[code>>2], 0), 18432)
}

// adaptHigh is INVQAH and LOGSCH.
func (b *band) adaptHigh(code byte) {
	b.predict(b.step(highShift) * highLevels[code] >> 15)
	b.scale = min(max(b.scale*127>>7+highScaleSteps[code&1], 0), 22528)
}

// predict updates the predictor with a quantized difference, and estimates the next sample.
func (b *band) predict(difference int32) {
	b.adaptPoles(b.zeroEstimate+difference < 0)
	b.adaptZeros(difference)
	restored := saturate(b.estimate + difference)
	poleEstimate := saturate(b.poles[0]*saturate(2*restored)>>15 + b.poles[1]*saturate(2*b.lastRestored)>>15)
	b.lastRestored, b.estimate = restored, saturate(poleEstimate+b.zeroEstimate)
}

// adaptPoles is UPPOL2 and UPPOL1.
func (b *band) adaptPoles(negative bool) {
	first, second := agreement(negative, b.wasNegative[0]), agreement(negative, b.wasNegative[1])
	b.wasNegative = [2]bool{negative, b.wasNegative[0]}
	pull := min(-first*saturate(4*b.poles[0]), 32767)
	b.poles[1] = min(max(pull>>7+128*second+b.poles[1]*32512>>15, -12288), 12288)
	stable := 15360 - b.poles[1]
	b.poles[0] = min(max(192*first+b.poles[0]*32640>>15, -stable), stable)
}

// adaptZeros is UPZERO and FILTEZ.
func (b *band) adaptZeros(difference int32) {
	var gain, sum int32
	if difference != 0 {
		gain = 128
	}
	shifted := difference
	for i, earlier := range b.differences {
		b.zeros[i] = saturate(gain*agreement(difference < 0, earlier < 0) + b.zeros[i]*32640>>15)
		sum += b.zeros[i] * saturate(2*shifted) >> 15
		b.differences[i], shifted = shifted, earlier
	}
	b.zeroEstimate = saturate(sum)
}

// agreement is the product of two signs.
func agreement(a, b bool) int32 {
	if a == b {
		return 1
	}
	return -1
}
