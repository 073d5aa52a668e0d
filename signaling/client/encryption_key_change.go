package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/keylink"
	"hubbub/signaling/client/e2ee"
)

// ErrKeyChanged means that a host has changed the key of an end-to-end encrypted room, and that the new one is not for
// this client.
var ErrKeyChanged = errors.New("this room's link was changed: ask for the new link")

// Key returns the room's key, which a host may have replaced since [NewEncryption]. It is up to date when the
// notification room_updated arrives.
func (e *Encryption) Key() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.group.Key()
}

// Err returns [ErrKeyChanged] once the Encryption is of no more use, and otherwise nil.
func (e *Encryption) Err() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.err
}

// follow takes the new key from a change, which may be nil. It reports whether the Encryption has the room's key.
func (e *Encryption) follow(change *KeyChange) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if change == nil || e.err != nil {
		return e.err == nil
	}
	before := e.group.Key()
	if !e.group.Follow(e2ee.KeyChange(*change)) {
		e.err = ErrKeyChanged
	}
	if e.err != nil || e.group.Key() != before {
		keylink.Guard(e.group.Key())
		e.signalChange()
	}
	return e.err == nil
}

// signalChange wakes those who wait for the group. e.mu must be held.
func (e *Encryption) signalChange() {
	close(e.changed)
	e.changed = make(chan struct{})
}

// ChangeKey replaces the key of the client's end-to-end encrypted room, which only a host may do, and returns the new
// one. It goes to every member who can follow, except the users in without. All other participants are removed.
func (c *Client) ChangeKey(ctx context.Context, without ...string) (string, error) {
	e := c.encryption()
	if e == nil {
		return "", errors.New("change_key: the client is not in an end-to-end encrypted room")
	}
	var proposal e2ee.Proposal
	recipients := []string{}
	err := e.await(ctx, func() bool {
		if slices.ContainsFunc(
			e.group.Status().Members,
			func(m e2ee.Member) bool { return m.Check == e2ee.NameChecking },
		) {
			return false
		}
		room := e.current.snapshot()
		p, users, ok := e.group.Propose(*c.connection().user.Load(), room.CreatedAt, e.lastSeq,
			func(user string) bool { return !slices.Contains(without, user) })
		for _, participant := range room.Participants {
			if slices.Contains(users, participant.User) {
				recipients = append(recipients, participant.ID)
			}
		}
		proposal = p
		return ok
	})
	if err != nil {
		return "", fmt.Errorf("change_key: %w", err)
	}
	if err := c.Call(ctx, "change_key", object{
		"keyId": proposal.KeyID, "newKeyId": proposal.NewKeyID, "commit": proposal.Commit, "history": proposal.History,
		"recipients": recipients,
	}, nil); err != nil {
		return "", err
	}
	// Whatever the server shows afterwards, the host does not stay on a key that they believe replaced.
	e.follow(new(KeyChange(proposal.KeyChange)))
	return e.Key(), e.Err()
}

// await calls done under e.mu, at once and after each change of the group, until it returns true.
func (e *Encryption) await(ctx context.Context, done func() bool) error {
	for {
		e.mu.Lock()
		err, changed := e.err, e.changed
		finished := err != nil || done()
		e.mu.Unlock()
		if finished {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// presentKeyPackage sends our current key package. It follows every message that was sealed under an earlier key, so
// that the server refuses those.
func (c *Client) presentKeyPackage(ctx context.Context, e *Encryption) error {
	e.sending.Lock()
	e.mu.Lock()
	_, keyPackage := e.group.JoinParams(*c.user.Load())
	e.mu.Unlock()
	pending, err := c.Start("update", object{"keyPackage": keyPackage})
	e.sending.Unlock()
	if err != nil {
		return err
	}
	return pending.Wait(ctx, nil)
}

// present sends our key package if a key change has outdated the one in the room. It returns nil, or a channel that is
// signaled when the next attempt may follow.
func (c *Client) present(room *keyedRoom) <-chan time.Time {
	e, user, state := room.encryption, *c.user.Load(), room.snapshot()
	if state.KeyChange == nil {
		return nil
	}
	e.mu.Lock()
	_, own := e.group.JoinParams(user)
	needed := e.current == room && e.err == nil &&
		slices.ContainsFunc(
			state.Participants,
			func(p Participant) bool { return p.User == user && p.KeyPackage != own },
		)
	e.mu.Unlock()
	if !needed {
		return nil
	}
	resume := make(chan time.Time, 1)
	go func() { // ends with the response, the connection or the timeout
		ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
		defer cancel()
		_ = c.presentKeyPackage(ctx, e) // repeated while the room lacks it
		time.AfterFunc(rotationRetry, func() { resume <- time.Now() })
	}()
	return resume
}
