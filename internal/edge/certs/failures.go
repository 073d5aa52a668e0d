package certs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/crypto/acme"
)

// Exponential backoff after failed orders. It starts short, for operators who just forgot to open a port. Let's Encrypt
// blocks names that fail more than five times an hour.
const (
	initialBackoff = 2 * time.Minute
	backoffFactor  = 3
	maxBackoff     = 12 * time.Hour
)

// failures counts the failed orders since the last certificate. It is in the Store, since the CA's rate limit covers
// all nodes.
type failures struct {
	Count int       `json:"count"`
	Last  time.Time `json:"last"`
	Next  time.Time `json:"next"` // no new order before this time
}

// backoff returns the delay before the next order. A server started after the last failure retries immediately, since
// the operator may have fixed the cause.
func (f failures) backoff(startedAt time.Time) time.Duration {
	if f.Last.Before(startedAt) {
		return 0
	}
	return min(max(0, time.Until(f.Next)), maxBackoff) // even if the clock was wrong then
}

// add returns the state after another failure.
func (f failures) add(err error) failures {
	wait := initialBackoff
	for range f.Count {
		wait = min(wait*backoffFactor, maxBackoff)
	}
	if refused, ok := errors.AsType[*acme.Error](err); ok {
		if retryAfter, ok := acme.RateLimit(refused); ok {
			wait = max(wait, retryAfter)
		}
	}
	now := time.Now()
	return failures{Count: f.Count + 1, Last: now, Next: now.Add(wait)}
}

// recordFailure records a failed order and returns the backoff.
func (o *Manager) recordFailure(ctx context.Context, before failures, err error) time.Duration {
	if ctx.Err() != nil {
		return 0 // shutting down
	}
	o.failures.Add(1)
	now := before.add(err)
	hint := "port 443 of this name must reach this server from the internet"
	if refused, ok := errors.AsType[*acme.Error](err); ok &&
		strings.HasSuffix(refused.ProblemType, ":externalAccountRequired") {
		hint = "this CA requires an external account binding: set --acme-binding"
	}
	o.cfg.Logger.Warn("failed to obtain certificate", "name", o.cfg.Name, "err", err, "hint", hint, "next attempt",
		now.Next.Round(time.Second))
	o.saveFailures(ctx, now)
	return time.Until(now.Next)
}

func (o *Manager) loadFailures(ctx context.Context) (f failures, err error) {
	stored, err := o.cfg.Store.Load(ctx, o.file("failures", "json"))
	if err != nil {
		return f, fmt.Errorf("load ACME backoff state: %w", err)
	}
	if json.Unmarshal(stored, &f) != nil {
		return failures{}, nil //nolint:nilerr // there were none
	}
	return f, nil
}

func (o *Manager) saveFailures(ctx context.Context, f failures) {
	encoded, err := json.Marshal(f)
	if err == nil {
		err = o.cfg.Store.Save(ctx, o.file("failures", "json"), encoded)
	}
	if err != nil {
		o.cfg.Logger.Warn("failed to store ACME backoff state", "name", o.cfg.Name, "err", err)
	}
}
