package signaling

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"time"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/tracing"
)

const (
	// maxOutstanding limits a connection's background requests, which wait for another client or the database.
	maxOutstanding = 64
	// maxDBQueue limits the requests of all connections queued for the database.
	maxDBQueue = 20_000
	// dbTimeout limits a request's time in the database queue and its execution.
	dbTimeout = 10 * time.Second
)

// transport carries responses to a client: a WebSocket or one HTTP request. See [wire.Conn].
type transport interface {
	Respond(frame []byte)
	Start(f func()) bool
	WaitForSpace() bool
	Close(status wire.Status)
}

// limiter rate limits a client's requests. See [wire.Limiter].
type limiter interface {
	Admit(now time.Time, large bool) (wait time.Duration, flooding bool)
	Charge(now time.Time, bytes int)
}

// dispatcher dispatches one connection's requests in order. Only the connection's reader uses it.
type dispatcher struct {
	server      *Server
	transport   transport
	conn        *wire.Conn   // nil over HTTP
	from        netip.Addr   // the client's address
	network     netip.Prefix // see session.network
	browser     browserInfo
	limiter     limiter
	session     *session // nil before connect
	warned      bool     // an unknown parameter of this connection was logged
	outstanding chan struct{}
	dbBusy      chan struct{} // capacity 1: held while one of the client's requests uses the database
	log         *slog.Logger
}

func newDispatcher(s *Server, c *wire.Conn, from netip.Addr, network netip.Prefix) *dispatcher {
	return &dispatcher{
		server:      s,
		transport:   c,
		conn:        c,
		from:        from,
		network:     network,
		limiter:     wire.NewLimiter(),
		outstanding: make(chan struct{}, maxOutstanding),
		dbBusy:      make(chan struct{}, 1),
		log:         s.log,
	}
}

// request is a request being handled.
type request struct {
	*dispatcher
	wire.Request

	received      time.Time
	warnings      []string // about its params; added to the result
	replied       bool
	later         bool // the continuation runs in the background
	responseBytes int  // response size in bytes
	traced        tracing.Done
	audit         *pendingAudit // nil for most methods
}

// reply queues the response. A handler calls it to order the response relative to notifications. Otherwise the
// dispatcher responds with the handler's result.
func (c *request) reply(result any) {
	c.replied = true
	if !c.IsNotification() {
		frame := wire.WithWarnings(wire.Result(c.ID, result), c.warnings)
		c.responseBytes = len(frame)
		c.transport.Respond(frame)
	}
}

// finish responds with a handler's result or error.
func (c *request) finish(result any, err error) {
	failure := ""
	if err == nil && !c.later {
		c.recordAudit(result)
	}
	switch {
	case err != nil:
		e := objects.ErrorOf(err)
		if e.Code == wire.CodeInternal && !errors.Is(err, context.Canceled) {
			c.log.Error("request failed", "method", c.Method, "err", err)
		}
		c.fail(c.Request, e)
		failure = e.Data.Reason
	case !c.replied:
		c.reply(result)
	}
	if !c.later {
		c.traced(failure)
	}
}

// reserve takes a permit for a background request, or returns false. finishLater or release returns it.
func (c *request) reserve() bool {
	select {
	case c.outstanding <- struct{}{}:
		return true
	default:
		return false
	}
}

// release returns the permit taken by reserve.
func (c *request) release() { <-c.outstanding }

// finishLater runs f in the background, responds with its result and calls done. If the connection has closed, it only
// calls done.
func (c *request) finishLater(f func() (any, error), done func()) {
	later := *c // the reader keeps using c
	c.replied, c.later = true, true
	end := func() {
		done()
		later.release()
	}
	started := c.transport.Start(func() {
		defer end()
		later.complete(f)
		later.limiter.Charge(time.Now(), later.responseBytes)
	})
	if !started {
		end()
	}
}

// complete responds with the result of f. If f panics, it responds with an internal error and lets the panic propagate.
func (c *request) complete(f func() (any, error)) {
	completed := false
	defer func() {
		if !completed && !c.replied {
			c.fail(c.Request, wire.Internal())
		}
	}()
	c.finish(f())
	completed = true
}

// withDatabase runs a method that needs the database. It begins immediately and continues in the background.
// Continuations run one at a time per connection, once the client has read enough of the earlier, possibly large,
// responses. They also wait in the fair queue for the client's network and user.
func (c *request) withDatabase(ctx context.Context, begin func(context.Context) (caller.Continuation, error)) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, dbTimeout)
	quotaKey := c.session.QuotaKey()
	return c.inBackground(ctx, func(ctx context.Context) (caller.Continuation, error) {
		rest, err := begin(ctx)
		if err != nil || rest == nil {
			cancel()
			return nil, err
		}
		return func() (any, error) {
			defer cancel()
			came := time.Now()
			select {
			case c.dbBusy <- struct{}{}:
			case <-ctx.Done():
				return nil, wire.RateLimited(time.Second) // the client's earlier requests are still running
			}
			late := time.Since(came) > dbTimeout/2
			result, err := c.takeTurn(ctx, quotaKey, rest)
			if err != nil {
				<-c.dbBusy
				if late && ctx.Err() != nil {
					err = wire.RateLimited(time.Second) // its earlier requests used most of the timeout
				}
				return nil, err
			}
			last, ends := result.(caller.Last)
			if !ends {
				last.Result = result
			}
			return caller.Last{Result: last.Result, Then: func() {
				<-c.dbBusy
				if last.Then != nil {
					last.Then()
				}
			}}, nil
		}, nil
	})
}

// takeTurn runs a continuation once the database's fair queue admits it.
func (c *request) takeTurn(ctx context.Context, quotaKey quota.Key, rest caller.Continuation) (any, error) {
	if !c.transport.WaitForSpace() {
		return nil, context.Canceled
	}
	done, ok := c.server.dbQueue.Acquire(ctx, quotaKey)
	if !ok {
		return nil, wire.RateLimited(time.Second)
	}
	defer done()
	return rest()
}

// inBackground begins a method immediately and runs its continuation concurrently with later requests.
func (c *request) inBackground(ctx context.Context, begin func(context.Context) (caller.Continuation, error)) (any, error) {
	if !c.reserve() {
		return nil, wire.Unavailable("this connection already has %d pending requests", maxOutstanding)
	}
	rest, err := begin(ctx)
	if err != nil || rest == nil {
		c.release()
		return struct{}{}, err
	}
	then := func() {}
	c.finishLater(func() (any, error) {
		result, err := rest()
		if last, ends := result.(caller.Last); ends && err == nil {
			result, then = last.Result, last.Then
		}
		return result, err
	}, func() { then() })
	return nil, nil
}

// caller describes the client to services.
func (c *request) caller() caller.Caller {
	s := c.session
	if s == nil {
		return caller.Caller{Received: c.received, Origin: c.browser.origin, QuotaKey: quota.Key{Network: c.network}}
	}
	return caller.Caller{Identity: s.Identity, Received: c.received, Session: s.id, Origin: c.browser.origin, QuotaKey: s.QuotaKey(), Seat: s.seat, CheckBlocks: c.server.privacy.CheckBlocks}
}

// serve reads until the connection ends, then ends the session or holds it for the grace period.
func (d *dispatcher) serve() {
	ctx, cancel := context.WithCancel(d.server.ctx)
	defer cancel()
	unconnected := time.AfterFunc(connectTimeout, func() { d.conn.Close(closeUnauthorized) })
	defer unconnected.Stop()

	var err error
	for err == nil && d.conn.WaitForSpace() {
		var frame []byte
		if frame, err = d.conn.Read(); err == nil {
			d.conn.Run(func() { d.dispatch(ctx, frame) })
			if d.session != nil {
				unconnected.Stop()
			}
		}
	}
	status := d.conn.HangUp()
	d.server.metrics.closed(status, err)
	if d.session == nil {
		return
	}
	if d.server.posts != nil {
		d.server.posts.End(d.session.client)
	}
	d.server.sessions.disconnected(d.session, disconnectKindOf(err))
}

func (d *dispatcher) dispatch(ctx context.Context, frame []byte) {
	now := time.Now()
	req, rejection := wire.Decode(frame)
	if wait, flooding := d.admit(now, req.Method); wait > 0 {
		if flooding {
			d.transport.Close(closeFlooding)
			return
		}
		rejection = wire.RateLimited(wait)
	}
	if rejection != nil {
		d.fail(req, rejection)
		return
	}
	m, known := d.server.methods[req.Method]
	switch {
	case !known:
		d.fail(req, wire.UnknownMethod(req.Method))
		return
	case d.session == nil && !m.Flags.Has(wire.BeforeConnect):
		d.fail(req, wire.Unauthorized("connect first"))
		return
	case d.conn == nil && m.Flags.Has(wire.NeedsConnection):
		d.fail(req, needsConnection(req.Method))
		return
	}
	if d.session != nil {
		d.session.adopt()
	}
	warnings := m.Warnings(req.Params)
	if len(warnings) > 0 && !d.warned {
		d.warned = true
		d.server.sessions.journal.Write(d.network, "request has an unknown parameter", "warning", warnings[0])
	}
	d.run(ctx, &request{dispatcher: d, Request: req, received: now, warnings: warnings}, m.run)
}

// admit applies the connection's rate limit: see [wire.Limiter.Admit].
func (d *dispatcher) admit(now time.Time, method string) (wait time.Duration, flooding bool) {
	if d.server.cfg.Unlimited {
		return 0, false
	}
	return d.limiter.Admit(now, d.server.methods[method].Flags.Has(wire.LargeResponse))
}

func (d *dispatcher) run(ctx context.Context, c *request, run handler) {
	d.server.metrics.received(c.Method)
	ctx, c.traced = d.server.cfg.Tracer.Request(ctx, c.Method)
	c.audit = c.prepareAudit()
	c.complete(func() (any, error) {
		if isBarredByTimeout(c.Method, c.Params) {
			if err := c.checkTimeout(); err != nil {
				return nil, err
			}
		}
		return run(ctx, c, c.Params)
	})
	d.limiter.Charge(c.received, c.responseBytes)
}

// fail counts an error and sends it, unless the request is a notification.
func (d *dispatcher) fail(req wire.Request, e *wire.Error) {
	d.server.metrics.failed(e)
	if !req.IsNotification() {
		d.transport.Respond(wire.Failure(req.ID, e))
	}
}
