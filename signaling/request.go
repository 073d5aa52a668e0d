package signaling

import (
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/tracing"
)

// request is a request being handled. It implements [caller.Responder].
type request struct {
	*dispatcher
	wire.Request

	received      time.Time
	warnings      []string // about its params; added to the result
	replied       bool
	later         bool // the continuation runs in the background
	responseBytes int  // response size in bytes
	traced        tracing.Done
	succeeded     []func(result any) // from the modules' request hooks; nil for most methods
}

// Reply implements [caller.Responder].
func (c *request) Reply(result any) {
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
		for _, f := range c.succeeded {
			f(result)
		}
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
		c.Reply(result)
	}
	if !c.later {
		c.traced(failure)
	}
}

// Reserve implements [caller.Responder].
func (c *request) Reserve() error {
	select {
	case c.outstanding <- struct{}{}:
		return nil
	default:
		return wire.Unavailable("this connection already has %d pending requests", maxOutstanding)
	}
}

// Release implements [caller.Responder].
func (c *request) Release() { <-c.outstanding }

// FinishLater implements [caller.Responder].
func (c *request) FinishLater(f caller.Continuation, done func()) {
	later := *c // the reader keeps using c
	c.replied, c.later = true, true
	end := func() {
		done()
		later.Release()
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

// WithDatabase implements [caller.Responder].
// Continuations run one at a time per connection, once the client has read enough of the earlier, possibly large,
// responses. They also wait in the fair queue for the client's network and user. One that has its turn runs to its end
// even if the client disconnects, so that no change is half applied.
func (c *request) WithDatabase(
	ctx context.Context, begin func(context.Context) (caller.Continuation, error),
) (any, error) {
	quotaKey := c.session.QuotaKey()
	return c.InBackground(ctx, func(ctx context.Context) (caller.Continuation, error) {
		running, stopRunning := c.server.detach(ctx, dbTimeout)
		rest, err := begin(running)
		if err != nil || rest == nil {
			stopRunning()
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, dbTimeout)
		return func() (any, error) {
			defer stopRunning()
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

// detach returns a context with a request's values that ends with the server or after a timeout, but not with the
// request's connection.
func (s *Server) detach(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	stop := context.AfterFunc(s.ctx, cancel)
	return detached, func() {
		stop()
		cancel()
	}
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

// InBackground implements [caller.Responder].
func (c *request) InBackground(
	ctx context.Context, begin func(context.Context) (caller.Continuation, error),
) (any, error) {
	if err := c.Reserve(); err != nil {
		return nil, err
	}
	rest, err := begin(ctx)
	if err != nil || rest == nil {
		c.Release()
		return struct{}{}, err
	}
	then := func() {}
	c.FinishLater(func() (any, error) {
		result, err := rest()
		if last, ends := result.(caller.Last); ends && err == nil {
			result, then = last.Result, last.Then
		}
		return result, err
	}, func() { then() })
	return nil, nil
}

// LogAction implements [caller.Responder].
func (c *request) LogAction(event string, args ...any) {
	if c.session.Grants.Admin {
		c.log.Info(event, args...)
		return
	}
	c.server.sessions.journal.Write(c.network, event, args...)
}

// caller describes the client to services.
func (c *request) caller() caller.Caller {
	by := caller.Caller{
		Received: c.received,
		Origin:   c.browser.origin,
		QuotaKey: quota.Key{Network: c.network},
		Address:  c.from,
		Network:  c.network,
		OverHTTP: c.conn == nil,
		Guard:    c.server.features.Access,
	}
	if s := c.session; s != nil {
		by.Identity, by.Session, by.QuotaKey, by.Seat = s.Identity, s.id, s.QuotaKey(), s.seat
		by.Lineage = s.client.Lineage
	}
	return by
}

// run calls the request hooks and then the method.
func (c *request) run(ctx context.Context, m caller.Method) (result any, err error) {
	by := c.caller()
	if c.session != nil {
		if c.succeeded, err = c.server.hooks.request(by, c.Method, c.Params); err != nil {
			return nil, err
		}
	}
	if m.Inline != nil {
		return m.Inline(ctx, caller.Request{Caller: by, Responder: c}, c.Params)
	}
	begin := func(ctx context.Context) (caller.Continuation, error) { return m.Begin(ctx, by, c.Params) }
	if m.Flags.Has(wire.UsesDatabase) {
		return c.WithDatabase(ctx, begin)
	}
	return c.InBackground(ctx, begin)
}
