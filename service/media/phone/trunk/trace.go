package trunk

import (
	"log/slog"
	"sync/atomic"

	"golang.org/x/time/rate"
)

const (
	// The rate limit of the trace. A call takes about 30 messages with keys by INFO, and 10 without.
	tracesPerSecond, traceBurst = 20, 500

	// The directions of a traced message.
	sent, received = "out", "in"
)

// tracer logs SIP messages without their secrets. It is safe for concurrent use.
type tracer struct {
	enabled  atomic.Bool
	redactor redactor
	logger   *slog.Logger
	limit    *rate.Limiter
	omitted  atomic.Int64 // by the limit, since the last logged message
}

// log costs nothing while the trace is off. defect is empty unless the message is malformed.
func (t *tracer) log(direction string, peer hop, message []byte, defect string) {
	if !t.enabled.Load() {
		return
	}
	if !t.limit.Allow() {
		t.omitted.Add(1)
		return
	}
	args := []any{"direction", direction, "transport", peer.transport, "peer", peer.address}
	if defect != "" {
		args = append(args, "malformed", defect)
	}
	if omitted := t.omitted.Swap(0); omitted > 0 {
		args = append(args, "omitted", omitted)
	}
	t.logger.Info("SIP trace", append(args, "sip", t.redactor.redact(message))...)
}
