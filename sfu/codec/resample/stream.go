package resample

// Stream converts a stream between any two rates, with a polyphase filter. It is not safe for concurrent use.
type Stream struct {
	up, down int         // the ratio of the rates, in lowest terms
	phases   [][]float32 // the filter for each position between two input samples; nil if the rates are equal
	input    []float32   // the end of the previous input, then the current one
}

// NewStream returns a Stream. Its filter grows with the denominator of the rates' ratio.
func NewStream(from, to int) *Stream {
	if from == to {
		return &Stream{}
	}
	divisor := from
	for rest := to; rest != 0; {
		divisor, rest = rest, divisor%rest
	}
	s := &Stream{up: to / divisor, down: from / divisor}
	cutoff := bandwidth * min(1, float64(to)/float64(from))
	reach := int(lobes/cutoff) + 1
	for phase := range s.up {
		taps := make([]float32, 2*reach)
		for i := range taps {
			taps[i] = float32(kernel(float64(i-reach+1)-float64(phase)/float64(s.up), cutoff))
		}
		s.phases = append(s.phases, taps)
	}
	return s
}

// Fresh returns a new Stream between the same rates, which shares the filter.
func (s *Stream) Fresh() *Stream { return &Stream{up: s.up, down: s.down, phases: s.phases} }

// Append appends the converted samples to out. The duration of in must be a whole number of output samples.
func (s *Stream) Append(out, in []float32) []float32 {
	if s.phases == nil {
		return append(out, in...)
	}
	if s.input == nil {
		s.input = make([]float32, len(s.phases[0])-1)
	}
	s.input = append(s.input, in...)
	for at := 0; at < len(in)*s.up; at += s.down {
		taps := s.phases[at%s.up]
		window := s.input[at/s.up:][:len(taps)]
		var even, odd float32 // two sums do not wait for each other
		for i := 0; i < len(taps)-1; i += 2 {
			even, odd = even+taps[i]*window[i], odd+taps[i+1]*window[i+1]
		}
		out = append(out, even+odd)
	}
	s.input = s.input[:copy(s.input, s.input[len(in):])]
	return out
}
