// Package g722 implements ITU-T G.722 at 64 kbit/s: two samples at 16 kHz per byte. A filter bank splits the signal
// into two bands, which ADPCM codes with six and two bits. Comments name the blocks of the recommendation.
package g722

// Rate is the sample rate in Hz. RTP timestamps nevertheless count at 8 kHz (RFC 3551, section 4.5.2).
const Rate = 16000

// Encoder encodes one stream. The zero value is ready to use.
type Encoder struct {
	filter    filterBank
	low, high band
}

// Encode appends the codes of pcm, whose length must be even.
func (e *Encoder) Encode(codes []byte, pcm []int16) []byte {
	for i := 0; i+1 < len(pcm); i += 2 {
		even, odd := e.filter.push(int32(pcm[i]), int32(pcm[i+1]))
		low := quantizeLow(saturate((odd+even)>>14-e.low.estimate), e.low.step(lowShift))
		high := quantizeHigh(saturate((odd-even)>>14-e.high.estimate), e.high.step(highShift))
		e.low.adaptLow(low)
		e.high.adaptHigh(high)
		codes = append(codes, high<<6|low)
	}
	return codes
}

// Decoder decodes one stream. The zero value is ready to use.
type Decoder struct {
	filter    filterBank
	low, high band
}

// Decode appends the samples of codes. Every byte is a valid code.
func (d *Decoder) Decode(pcm []int16, codes []byte) []int16 {
	for _, code := range codes {
		low := limit(d.low.estimate + d.low.step(lowShift)*lowLevels6[code&0x3f]>>15)
		high := limit(d.high.estimate + d.high.step(highShift)*highLevels[code>>6]>>15)
		d.low.adaptLow(code & 0x3f)
		d.high.adaptHigh(code >> 6)
		even, odd := d.filter.push(low+high, low-high)
		pcm = append(pcm, int16(saturate(odd>>11)), int16(saturate(even>>11)))
	}
	return pcm
}

// filterBank is the delay line of the quadrature mirror filters.
type filterBank [24]int32

// push adds two samples and returns the filter's sums over the even and the odd taps.
func (f *filterBank) push(first, second int32) (even, odd int32) {
	copy(f[:], f[2:])
	f[22], f[23] = first, second
	for i := range filterTaps {
		even += f[2*i] * filterTaps[i]
		odd += f[2*i+1] * filterTaps[11-i]
	}
	return even, odd
}

// magnitude is the one's complement absolute value that the quantizers compare.
func magnitude(difference int32) int32 { return difference ^ difference>>31 }

// quantizeLow is QUANTL.
func quantizeLow(difference, step int32) byte {
	interval := byte(1)
	for _, threshold := range &lowThresholds {
		if magnitude(difference) < threshold*step>>12 {
			break
		}
		interval++
	}
	switch {
	case difference >= 0:
		return 62 - interval
	case interval < 3:
		return 64 - interval
	}
	return 34 - interval
}

// quantizeHigh is QUANTH.
func quantizeHigh(difference, step int32) (code byte) {
	if difference >= 0 {
		code = 2
	}
	if magnitude(difference) < highThreshold*step>>12 {
		code++
	}
	return code
}

func saturate(v int32) int32 { return min(max(v, -32768), 32767) }

// limit is LIMIT.
func limit(v int32) int32 { return min(max(v, -16384), 16383) }
