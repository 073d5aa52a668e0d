package webhookdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// Stage is how far the queued events of a call have come. It never decreases.
type Stage int

// The stages of a call, in order.
const (
	Unreported Stage = iota
	Ringing
	Accepted
	Finished
)

// Call is the last queued state of a call.
type Call struct {
	ID    string
	Stage Stage
	Owner string // the process that queued it
	Body  string // JSON
}

// AdvanceCall moves a call forward to c.Stage, and returns the stage that it had. A call that is
// already at that stage or past it is not changed. The call stays locked until the transaction ends.
func AdvanceCall(ctx context.Context, q storage.Querier, c Call, now time.Time) (before Stage, err error) {
	err = q.QueryRowContext(ctx, `INSERT INTO webhook_calls (id, stage, owner, at, body) VALUES ($1, 0, '', 0, '')
		ON CONFLICT (id) DO UPDATE SET stage = webhook_calls.stage RETURNING stage`, c.ID).Scan(&before)
	if err != nil || before >= c.Stage {
		return before, wrap("lock a call", err)
	}
	if c.Stage == Finished {
		c.Body = ""
	}
	_, err = q.ExecContext(ctx, `UPDATE webhook_calls SET stage = $1, owner = $2, at = $3, body = $4 WHERE id = $5`,
		int(c.Stage), c.Owner, now.UnixMilli(), c.Body, c.ID)
	return before, wrap("store the state of a call", err)
}

// OpenCalls returns the calls whose end is not queued yet.
func OpenCalls(ctx context.Context, q storage.Querier) (calls []Call, err error) {
	calls, err = storage.All(ctx, q, `SELECT id, stage, owner, body FROM webhook_calls WHERE stage < $1 ORDER BY id`,
		[]any{int(Finished)}, func(c *Call) []any { return []any{&c.ID, &c.Stage, &c.Owner, &c.Body} })
	return calls, wrap("read open calls", err)
}
