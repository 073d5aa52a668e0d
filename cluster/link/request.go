package link

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quic-go/quic-go"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// Request sends a request, at most once, and returns the response. It dials the peer if necessary. kind has 1 to
// MaxKind bytes, body at most rpc.MaxBody. The deadline and cancellation of ctx propagate to the handler.
//
// Errors: *rpc.RemoteError if the handler failed; ErrUnreachable if nothing was sent; ErrLost if the connection ended
// before the response; ErrBusy, rpc.ErrTooLarge, ErrClosed; and those of ctx.
func (m *Mesh) Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error) {
	if err := checkKind(kind); err != nil {
		return nil, err
	}
	if len(body) > rpc.MaxBody {
		return nil, fmt.Errorf("request %s: %w: %d bytes", kind, rpc.ErrTooLarge, len(body))
	}
	response, err := m.roundTrip(ctx, to, opRequest, kind, body)
	m.metrics.sent.count(kind, err)
	if err != nil {
		return nil, fmt.Errorf("request %s to %s: %w", kind, to.Name, err)
	}
	return response, nil
}

// Ping makes a round trip to a peer, dialling it when there is no connection. Its errors are those
// of Request.
func (m *Mesh) Ping(ctx context.Context, to node.Process) error {
	if _, err := m.roundTrip(ctx, to, opPing, "", nil); err != nil {
		return fmt.Errorf("ping %s: %w", to.Name, err)
	}
	return nil
}

func checkKind(kind string) error {
	if kind == "" || len(kind) > MaxKind {
		return fmt.Errorf("link: kind must be 1 to %d bytes, got %q", MaxKind, kind)
	}
	return nil
}

// errNotSent means that the connection had ended before anything was sent on it. Another one may be
// tried.
var errNotSent = errors.New("nothing was sent")

// retries is how many connections are tried when they have just ended.
const retries = 3

func (m *Mesh) roundTrip(ctx context.Context, to node.Process, op byte, kind string, body []byte) ([]byte, error) {
	for try := 1; ; try++ {
		c, err := m.connect(ctx, to)
		if err != nil {
			return nil, err
		}
		response, err := c.exchange(ctx, op, kind, body)
		if errors.Is(err, errNotSent) && try < retries {
			continue
		}
		return response, err
	}
}

// openStream opens a QUIC stream. Its error is ctx's, or errNotSent with ErrLost.
func (c *connection) openStream(ctx context.Context) (*quic.Stream, error) {
	q, err := c.quic.OpenStreamSync(ctx)
	if ctx.Err() != nil {
		if err == nil {
			reset(q, resetCanceled)
		}
		return nil, context.Cause(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotSent, streamError(err))
	}
	return q, nil
}

// exchange sends a request or ping and reads the response.
func (c *connection) exchange(ctx context.Context, op byte, kind string, body []byte) ([]byte, error) {
	c.started.Add(1)
	c.active.Add(1)
	defer c.active.Add(-1)
	if op == opRequest { // pings bypass the limit, since they probe liveness
		select {
		case c.requests <- struct{}{}:
			defer func() { <-c.requests }()
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-c.quic.Context().Done():
			return nil, fmt.Errorf("%w: %w", errNotSent, ErrLost)
		}
	}
	q, err := c.openStream(ctx)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { reset(q, resetCanceled) })
	defer stop()

	message := appendPreamble(make([]byte, 0, 2+len(kind)+8+len(body)), op, kind)
	if op == opRequest {
		var timeout time.Duration
		if deadline, ok := ctx.Deadline(); ok {
			timeout = max(time.Until(deadline), time.Millisecond)
		}
		message = appendRequest(message, timeout, body)
	}
	var response []byte
	if _, err = q.Write(message); err == nil {
		_ = q.Close()
		response, err = readResponse(q)
	}
	q.CancelRead(resetClosed)
	if err == nil {
		return response, nil
	}
	q.CancelWrite(resetClosed)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return nil, exchangeError(err)
}

func exchangeError(err error) error {
	if remote, ok := errors.AsType[*rpc.RemoteError](err); ok {
		return remote
	}
	if errors.Is(err, ErrProtocol) {
		return err
	}
	if reset, ok := errors.AsType[*quic.StreamError](err); ok && reset.ErrorCode == resetClosed {
		return fmt.Errorf("%w: peer aborted the request", ErrLost)
	}
	return streamError(err)
}

// serveRequest handles an incoming request.
func (c *connection) serveRequest(q *quic.Stream, kind string) {
	defer c.served.Add(-1)
	if c.served.Add(1) > maxServed {
		c.mesh.metrics.served.count(kind, ErrBusy)
		reset(q, resetBusy)
		return
	}
	timeout, body, err := readRequest(q)
	if err != nil {
		c.mesh.metrics.served.count(kind, err)
		if errors.Is(err, ErrProtocol) {
			c.mesh.log.Warn("protocol violation by peer", "peer", c.peer, "err", err)
			reset(q, resetProtocol)
		} else {
			reset(q, resetClosed)
		}
		return
	}
	_ = q.SetReadDeadline(time.Time{})

	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	if timeout > 0 {
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	// A caller that gives up stops reading, which ends the stream's context.
	stop := context.AfterFunc(q.Context(), cancel)
	defer stop()

	response, err := c.mesh.cfg.Handler.ServeRequest(ctx, c.peer, kind, body)
	if err == nil && len(response) > rpc.MaxBody {
		err = fmt.Errorf("%w: response of %d bytes", rpc.ErrTooLarge, len(response))
	}
	c.mesh.metrics.served.count(kind, err)
	var message []byte
	if err != nil {
		message = encodeError(remoteError(err))
	} else {
		message = appendResponse(make([]byte, 0, 5+len(response)), response)
	}
	stop()
	_ = q.SetWriteDeadline(time.Now().Add(preambleTimeout))
	if _, err = q.Write(message); err != nil {
		reset(q, resetClosed)
		return
	}
	_ = q.Close()
	q.CancelRead(resetClosed)
}
