package accounts

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/service/user/accounts/accountdb"
)

// kindAccountEvent is the cluster RPC that carries an accountEvent.
const kindAccountEvent = "people"

// publishTimeout limits the wait for other nodes.
const publishTimeout = 1500 * time.Millisecond

// accountEvent says what changed. Each node then reloads it from the database.
type accountEvent struct {
	Server bool   `json:"server,omitempty"` // server settings changed
	User   string `json:"user,omitempty"`   // account that changed
	// SignedOut means that Device was signed out, or all devices except Device if Others is set. Otherwise the user
	// signed in on Device.
	SignedOut bool   `json:"signedOut,omitempty"`
	Device    string `json:"device,omitempty"`
	Others    bool   `json:"others,omitempty"`
	// Check makes the receiver recheck the user's devices against the database.
	Check bool `json:"check,omitempty"`
}

// ForRetry implements [rpc.Perishable]. A late event must not sign out devices that signed in since, nor restore one
// that signed out.
func (event accountEvent) ForRetry() any {
	if event.Others {
		return accountEvent{User: event.User, Check: true}
	}
	event.Check = event.Device != "" && !event.SignedOut
	return event
}

// publish delivers an event to all nodes. It blocks until they have applied it, or for publishTimeout; slower nodes
// receive it later.
func (p *Service) publish(ctx context.Context, event accountEvent) {
	ctx = context.WithoutCancel(ctx)
	if event.User != "" && event == (accountEvent{User: event.User}) {
		p.reportUpdate(ctx, event.User)
	}
	_ = p.applyEvent(ctx, event) // on a database error, devices are reloaded when they next connect
	ctx, cancel := context.WithTimeout(ctx, publishTimeout)
	defer cancel()
	p.cfg.Nodes.Broadcast(ctx, kindAccountEvent, event.User, event)
}

func (p *Service) handleEvent(ctx context.Context, _ node.Process, event accountEvent) (struct{}, error) {
	return struct{}{}, p.applyEvent(ctx, event)
}

// applyEvent reloads what changed and updates this node's sessions. It fails if the database is unavailable.
func (p *Service) applyEvent(ctx context.Context, event accountEvent) error {
	ctx, cancel := context.WithTimeout(ctx, dbTimeout)
	defer cancel()
	p.reads.invalidate()
	switch {
	case event.Server:
		return p.loadSettings(ctx)
	case event.SignedOut:
		ended := func(device string) bool { return (device == event.Device) != event.Others }
		p.evict(event.User, ended)
		p.cfg.Sessions.SignOut(event.User, ended)
		return nil
	}
	if err := p.reloadAccount(ctx, event.User, event.Device); err != nil || !event.Check {
		return err
	}
	return p.checkDevices(ctx, event.User)
}

// reloadAccount applies the current account to the user's sessions. Guest sessions move to the given device.
func (p *Service) reloadAccount(ctx context.Context, user, device string) error {
	var a accountdb.Account
	err := p.reads.do(func() (err error) {
		a, err = p.store.ByUser(ctx, user)
		return err
	}, func() {
		for _, id := range p.devicesOf(user) {
			if cached, found := p.deviceCache.Peek(id); found {
				cached.account = a
				p.deviceCache.Add(id, cached)
			}
		}
		p.cfg.Sessions.Renew(cachedDevice{account: a}.identity(device))
		p.watchers.publish(personOnWire(a))
	})
	if err != nil {
		p.isUnavailable(err)
		p.evict(user, func(string) bool { return true }) // force a database lookup next time
	}
	if errors.Is(err, accountdb.ErrNotFound) {
		return nil
	}
	return err
}

// checkDevices rechecks each of the user's devices that is cached or has a session on this node.
func (p *Service) checkDevices(ctx context.Context, user string) error {
	devices := append(p.devicesOf(user), p.cfg.Sessions.Devices(user)...)
	slices.Sort(devices)
	for _, device := range slices.Compact(devices) {
		if !p.recheck(ctx, deviceRef{device: device, user: user}) {
			return errUnavailable
		}
	}
	return ctx.Err()
}
