package tokenusers

import (
	"context"
	"time"

	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
)

// kindUserEvent is the cluster RPC that carries a userEvent.
const kindUserEvent = "token_user"

// userEvent says that the ban of a user without an account may have changed.
type userEvent struct {
	User string `json:"user"`
	// Disconnect ends the user's sessions even without a ban.
	Disconnect bool `json:"disconnect,omitempty"`
}

// mirroredBan is what nodes need of a ban. It is sent between them as JSON.
type mirroredBan struct {
	User    string    `json:"user"`
	Expires time.Time `json:"expires,omitzero"` // zero: never
}

// Key implements [mirror.Row].
func (b mirroredBan) Key() string { return b.User }

// BansLoaded reports whether this node knows the bans. It does not block.
func (s *Service) BansLoaded() bool { return s.bans.Loaded() }

// IsBanned reports whether a user without an account is known to be banned from the server. It does not block.
func (s *Service) IsBanned(user string) bool {
	b, found := s.bans.Get(user)
	return found && (b.Expires.IsZero() || time.Now().Before(b.Expires))
}

// CheckBan returns a protocol error if a user without an account is banned from the server, or if that is unknown. A
// guest passes in that case, since they could take a new ID. It does not block.
func (s *Service) CheckBan(who identity.Identity) error {
	switch {
	case who.Device != "":
	case !who.Guest && !who.Key && !s.bans.Loaded():
		return wire.Unavailable("database unavailable, bans are not loaded yet")
	case s.IsBanned(who.User.ID):
		refused := wire.Forbidden("this user is banned from the server")
		refused.Data.Banned = true
		return refused
	}
	return nil
}

func (s *Service) readBans(ctx context.Context, _ int64) (mirror.Batch[mirroredBan], error) {
	found, err := s.store.Bans(ctx, "", 2*accountdb.MaxBans, time.Now()) // earlier releases could exceed the limit
	return batchOf(found), err
}

func batchOf(bans []accountdb.Ban, deleted ...string) mirror.Batch[mirroredBan] {
	batch := mirror.Batch[mirroredBan]{Deleted: deleted}
	for _, b := range bans {
		batch.Rows = append(batch.Rows, mirroredBan{b.User, b.Expires.UTC()})
	}
	return batch
}

// bansChanged ends the sessions of newly banned users.
func (s *Service) bansChanged(changes []mirror.Change[mirroredBan]) {
	for _, c := range changes {
		if c.After.User != "" {
			s.cfg.Disconnect(c.After.User, room.Banned)
		}
	}
	s.cfg.BansChanged()
}

func (s *Service) handleUserEvent(ctx context.Context, _ node.Process, event userEvent) (struct{}, error) {
	if event.Disconnect {
		s.cfg.Disconnect(event.User, room.Removed)
		return struct{}{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, accounts.DBTimeout)
	defer cancel()
	apply := s.bans.BeginRead()
	found, err := s.store.BansOf(ctx, event.User, time.Now())
	if err != nil {
		s.bans.Invalidate()
		return struct{}{}, err
	}
	apply(batchOf(found, event.User))
	return struct{}{}, nil
}

// publishUserEvent applies an event on all nodes. It fails if this node could not apply the event.
func (s *Service) publishUserEvent(ctx context.Context, event userEvent) error {
	ctx = context.WithoutCancel(ctx)
	_, err := s.handleUserEvent(ctx, s.cfg.Nodes.Self(), event)
	ctx, cancel := context.WithTimeout(ctx, accounts.PublishTimeout)
	defer cancel()
	s.cfg.Nodes.Broadcast(ctx, kindUserEvent, event.User, event)
	return err
}
