package broadcast

import (
	"bufio"
	"context"
	"math/rand/v2"
	"net/http"
	"time"

	"hubbub/api/wire"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

const (
	// leadIn is the number of silent frames that a stream starts with. They fill the player's buffer, so that it starts
	// at once and survives as much jitter.
	leadIn = 25
	// minPacket pads the stream to its mono bitrate. Players buffer by bytes, and would otherwise stall in silence.
	minPacket = monoBitrate / 8 / 50
	// writeTimeout drops a listener that has stopped reading.
	writeTimeout = 5 * time.Second
)

// listen streams the room's mix as Ogg Opus, with silence while nobody speaks. It ends when the token is revoked or
// expires.
func (s *Service) listen(w http.ResponseWriter, r *http.Request) error {
	g, err := s.admitListener(r)
	if err != nil {
		return err
	}
	if r.Method == http.MethodHead {
		setStreamHeaders(w.Header())
		return nil
	}
	p, err := s.tuneIn(g)
	if err != nil {
		return err
	}
	defer p.leave()
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	defer context.AfterFunc(p.ctx, func() { cancel(context.Cause(p.ctx)) })()
	batches, unsubscribe := p.station.subscribe(cancel)
	defer unsubscribe()

	setStreamHeaders(w.Header())
	out := newOggStream(w, g.room)
	defer out.close()
	silence := make([][]byte, leadIn)
	for i := range silence {
		silence[i] = []byte(codec.Silence)
	}
	recheck := time.NewTicker(recheckInterval)
	defer recheck.Stop()
	for err = out.write(silence); err == nil; {
		select {
		case batch := <-batches:
			err = out.write(batch)
		case <-recheck.C:
			err = s.recheck(ctx, g)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	p.cancel(err)
	return nil
}

func setStreamHeaders(h http.Header) {
	h.Set("Content-Type", "audio/ogg")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Accept-Ranges", "none")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("X-Accel-Buffering", "no") // nginx would hold the stream back
}

// oggStream writes packets to an HTTP response as they come.
type oggStream struct {
	response wire.DeadlineWriter
	buffer   *bufio.Writer
	ogg      *oggopus.Writer
	position int64
	padded   [minPacket]byte
}

func newOggStream(w http.ResponseWriter, title string) *oggStream {
	// The server's read timeout would cancel the request. If deadlines are unsupported, there is none.
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	s := &oggStream{response: wire.DeadlineWriter{ResponseWriter: w, Timeout: writeTimeout}}
	s.buffer = bufio.NewWriterSize(s.response, 2048)
	s.ogg = oggopus.NewWriter(s.buffer, rand.Uint32(), oggopus.Tag{Name: "TITLE", Value: title})
	return s
}

// write sends packets of 20 ms as one page.
func (s *oggStream) write(packets [][]byte) error {
	for _, packet := range packets {
		if len(packet) < minPacket {
			packet, _ = opus.Pad(append(s.padded[:0], packet...), minPacket) // on failure it is unchanged
		}
		if err := s.ogg.Write(s.position, packet); err != nil {
			return err
		}
		s.position += codec.FrameSamples
	}
	if err := s.ogg.Flush(); err != nil {
		return err
	}
	if err := s.buffer.Flush(); err != nil {
		return err
	}
	return http.NewResponseController(s.response.ResponseWriter).Flush()
}

// close marks the end of the stream, unless writing has failed.
func (s *oggStream) close() {
	if s.ogg.Close(s.position+codec.FrameSamples) == nil && s.buffer.Flush() == nil {
		s.response.Done()
	}
}
