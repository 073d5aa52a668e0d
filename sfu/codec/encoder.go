package codec

import (
	"errors"
	"fmt"
	"slices"

	"github.com/thesyncim/gopus"
)

const (
	// complexity 4 is the highest without CELT's pitch pre-filter (libopus, celt/celt_encoder.c), which matters only at
	// low bitrates.
	complexity = 4
	// silentTail is the number of silent frames that are still encoded, so that the previous sound fades out.
	silentTail = 3
	// maxPacket is the size of the largest frame with its TOC byte (RFC 6716, section 3.2.1).
	maxPacket = 1276
)

type encoder struct {
	cfg     EncoderConfig
	library *gopus.Encoder // nil before the first sound and after a fault
	stereo  bool
	silent  int // consecutive silent frames, up to silentTail
	buffer  [maxPacket]byte
}

// NewEncoder returns an Encoder of CELT packets. Digital silence costs it almost nothing.
func NewEncoder(cfg EncoderConfig) Encoder { return &encoder{cfg: cfg, silent: silentTail} }

// Encode implements Encoder.
func (e *encoder) Encode(frame []float32, stereo bool) (packet []byte, err error) {
	defer recoverInto(&err, func() { e.library = nil })
	switch {
	case slices.ContainsFunc(frame, func(sample float32) bool { return sample != 0 }):
		e.silent = 0
	case e.silent == silentTail:
		return append(e.buffer[:0], Silence...), nil
	default:
		e.silent++
	}
	if e.library == nil || e.stereo != stereo {
		if err := e.configure(stereo); err != nil {
			e.library = nil
			return nil, fmt.Errorf("configure Opus encoder: %w", err)
		}
	}
	n, err := e.library.Encode(frame, e.buffer[:])
	if err != nil {
		return nil, fmt.Errorf("encode Opus: %w", err)
	}
	return e.buffer[:n], nil
}

func (e *encoder) configure(stereo bool) (err error) {
	if e.library == nil {
		e.library, err = gopus.NewEncoder(
			gopus.EncoderConfig{SampleRate: Rate, Channels: Channels, Application: gopus.ApplicationLowDelay},
		)
		if err != nil {
			return err
		}
		e.library.SetVBR(!e.cfg.Constant)
	}
	e.stereo = stereo
	channels, bitrate := 1, e.cfg.MonoBitrate
	if stereo {
		channels, bitrate = Channels, e.cfg.StereoBitrate
	}
	return errors.Join(e.library.SetComplexity(complexity), e.library.SetForceChannels(channels),
		e.library.SetBitrate(bitrate))
}
