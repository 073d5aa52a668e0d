package certs

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"
)

const (
	// retryInterval is the wait while another node is ordering or the Store is unavailable.
	retryInterval = 5 * time.Second
	// pollInterval is how often the Store is checked for a renewal by another node.
	pollInterval = time.Hour
)

// Run obtains a certificate and renews it when a third of its lifetime is left, until ctx ends.
func (o *Manager) Run(ctx context.Context) {
	unavailable := false
	for ctx.Err() == nil {
		wait, err := o.refresh(ctx)
		if err != nil && ctx.Err() == nil {
			if !unavailable {
				o.cfg.Logger.Warn("cannot order certificate: certificate store unavailable", "name", o.cfg.Name,
					"err", err)
			}
			wait = retryInterval
		}
		unavailable = err != nil
		o.sleep(ctx, wait)
	}
}

// sleep waits. Without a usable certificate, it returns early once another node has stored one.
func (o *Manager) sleep(ctx context.Context, wait time.Duration) {
	over := time.After(wait)
	poll := time.NewTicker(retryInterval)
	defer poll.Stop()
	for {
		select {
		case <-over:
			return
		case <-ctx.Done():
			return
		case <-poll.C:
			if ours := o.current.Load(); ours != nil && o.nextCheck(ours) > 0 {
				continue
			}
			if good, err := o.load(ctx); err == nil && good > 0 {
				return
			}
		}
	}
}

// refresh loads the stored certificate and orders one if it is missing or due. It returns the delay until the next
// refresh, or an error if the Store is unavailable.
func (o *Manager) refresh(ctx context.Context) (time.Duration, error) {
	wait, err := o.load(ctx)
	if ours := o.current.Load(); wait == 0 && ours != nil && o.nextCheck(ours) > 0 {
		// The Store is unavailable, or was when the certificate was issued.
		if err == nil {
			o.save(ctx, ours)
		}
		return o.nextCheck(ours), nil
	}
	if wait > 0 || err != nil {
		return wait, err
	}
	unlock, ok, err := o.cfg.Store.Lock(ctx, o.file("lock", "pem"), orderTimeout+time.Minute)
	if err != nil {
		return 0, fmt.Errorf("lock the order: %w", err)
	}
	if !ok {
		return retryInterval, nil
	}
	defer unlock()
	if wait, err := o.load(ctx); wait > 0 || err != nil {
		return wait, err // another node was faster
	}
	before, err := o.loadFailures(ctx)
	if wait := before.backoff(o.startedAt); wait > 0 || err != nil {
		return wait, err
	}
	o.markOrdering()
	ordering, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	ordered, err := o.order(ordering)
	if err != nil {
		return o.recordFailure(ctx, before, err), nil
	}
	if before.Count > 0 {
		o.saveFailures(ctx, failures{})
	}
	o.save(ctx, ordered)
	o.use(ordered)
	return o.nextCheck(ordered), nil
}

func (o *Manager) save(ctx context.Context, c *tls.Certificate) {
	encoded, err := encode(c)
	if err == nil {
		err = o.cfg.Store.Save(ctx, o.file("certificate", "pem"), encoded)
	}
	if err != nil {
		o.cfg.Logger.Warn("failed to store certificate, keeping it in memory only", "name", o.cfg.Name, "err", err)
	}
}

// load activates the stored certificate and returns nextCheck for it, or 0 if there is none.
func (o *Manager) load(ctx context.Context) (time.Duration, error) {
	// The Store re-encrypts a value only when it is loaded. Load the account key now, since the cluster key may be
	// rotated before the next renewal.
	_, _ = o.cfg.Store.Load(ctx, accountFile)
	stored, err := o.cfg.Store.Load(ctx, o.file("certificate", "pem"))
	if err != nil {
		return 0, fmt.Errorf("load the certificate: %w", err)
	}
	if stored == nil {
		return 0, nil
	}
	found, err := parse(stored)
	if err != nil {
		o.cfg.Logger.Warn("stored certificate is unreadable, ordering a new one", "name", o.cfg.Name, "err", err)
		return 0, nil
	}
	if time.Now().Before(found.Leaf.NotAfter) {
		o.use(found)
	}
	return o.nextCheck(found), nil
}

// nextCheck returns the delay until a certificate is checked again, or 0 if renewal is due.
func (o *Manager) nextCheck(c *tls.Certificate) time.Duration {
	lifetime := c.Leaf.NotAfter.Sub(c.Leaf.NotBefore)
	left := time.Until(c.Leaf.NotAfter) - lifetime/3
	return max(0, min(left, pollInterval))
}

func (o *Manager) use(c *tls.Certificate) {
	before := o.current.Swap(c)
	if before != nil && before.Leaf.Equal(c.Leaf) {
		return
	}
	o.cfg.Logger.Info("certificate", "name", o.cfg.Name, "until", c.Leaf.NotAfter)
	if o.isReady.CompareAndSwap(false, true) {
		close(o.ready)
	}
}
