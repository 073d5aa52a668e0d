// Package privacy lets users decide who reaches them: by blocks, by refusing private conversations, and by their status.
package privacy

import (
	"cmp"
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
)

const (
	// KindBlock is a block. The owner has blocked the subject, and the value is the subject's name at that time.
	KindBlock records.Kind = "block"
	// kindStatus is a status other than Online. That of an invisible user has the subject invisible, which nodes of
	// earlier releases neither show nor overwrite.
	kindStatus records.Kind = "status"
	// kindRefusal has the subject "direct" or "groups".
	kindRefusal records.Kind = "refusal"
)

// Statuses. The values are part of the protocol.
const (
	Online       = "online"
	Idle         = "idle"
	DoNotDisturb = "dnd"
	invisible    = "invisible"
)

// Config holds the dependencies of a Service.
type Config struct {
	Records *records.Store
	// Names returns the users' names by ID, or a not-found error for an unknown user. It may block until ctx ends.
	Names func(ctx context.Context, c caller.Caller, users ...string) (map[string]string, error)
	// Changed is called on every node with the users whose blocks, refusals or status changed. It must not block.
	Changed func(users []string)
}

// Service stores blocks and statuses. It is safe for concurrent use, and its queries do not block.
type Service struct{ cfg Config }

// New returns a Service.
func New(cfg Config) *Service {
	cfg.Records.Subscribe(func(changed []records.Record) {
		var users []string
		for _, r := range changed {
			if r.Kind == KindBlock || r.Kind == kindStatus || r.Kind == kindRefusal {
				users = append(users, r.Owner)
			}
		}
		if slices.Sort(users); len(users) > 0 {
			cfg.Changed(slices.Compact(users))
		}
	})
	return &Service{cfg}
}

// HasBlocked reports whether a user has blocked another.
func (s *Service) HasBlocked(user, other string) bool {
	_, blocked := s.cfg.Records.Get(KindBlock, user, other)
	return blocked
}

// Blocked returns the users that a user has blocked, sorted by ID.
func (s *Service) Blocked(user string) []identity.User {
	blocked := []identity.User{}
	for _, r := range s.cfg.Records.Of(KindBlock, user) {
		blocked = append(blocked, identity.User{ID: r.Subject, Name: r.Value})
	}
	return blocked
}

// BlockedIDs is like Blocked, with only the IDs.
func (s *Service) BlockedIDs(user string) (ids []string) {
	for _, r := range s.cfg.Records.Of(KindBlock, user) {
		ids = append(ids, r.Subject)
	}
	return ids
}

// Status returns a user's status.
func (s *Service) Status(user string) string {
	r, _ := s.cfg.Records.Get(kindStatus, user, "")
	return cmp.Or(r.Value, Online)
}

// IsInvisible reports whether a user has chosen to appear offline.
func (s *Service) IsInvisible(user string) bool {
	_, is := s.cfg.Records.Get(kindStatus, user, invisible)
	return is
}

// Refusals reports whether a user refuses new direct messages, and being added to group chats.
func (s *Service) Refusals(user string) (direct, groups bool) {
	_, direct = s.cfg.Records.Get(kindRefusal, user, "direct")
	_, groups = s.cfg.Records.Get(kindRefusal, user, "groups")
	return direct, groups
}

// Export calls write with each user that a user has blocked.
func (s *Service) Export(_ context.Context, who identity.Identity, write func(any) error) error {
	for _, blocked := range s.Blocked(who.User.ID) {
		if err := write(blocked); err != nil {
			return err
		}
	}
	return nil
}

// DoNotDisturb reports whether a user's status is do not disturb. It does not block.
func (s *Service) DoNotDisturb(user string) bool { return s.Status(user) == DoNotDisturb }

type blockParams struct {
	// The user ID.
	User string `json:"user"`
}

// block stops a user's calls, private messages, voice whispers and notifications, and their audio in rooms. It ends
// a call between the two.
func (s *Service) block(ctx context.Context, c caller.Caller, in blockParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	if in.User == c.User.ID {
		return nil, wire.Invalid("user is the caller")
	}
	return func() (any, error) {
		if s.HasBlocked(c.User.ID, in.User) {
			return struct{}{}, nil
		}
		names, err := s.cfg.Names(ctx, c, in.User)
		if err != nil {
			return nil, err
		}
		return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network, records.Record{
			Kind:    KindBlock,
			Owner:   c.User.ID,
			Subject: in.User,
			Value:   cmp.Or(names[in.User], in.User),
			Expires: records.ExpiryFor(c.Identity),
		})
	}, nil
}

// unblock removes a block, if there is one.
func (s *Service) unblock(ctx context.Context, c caller.Caller, in blockParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network,
			records.Record{Kind: KindBlock, Owner: c.User.ID, Subject: in.User})
	}, nil
}

type statusParams struct {
	// `dnd` is do not disturb. `invisible` is like `online`, but lists show the user as offline.
	Status string `json:"status" enum:"online,idle,dnd,invisible"`
}

// setStatus sets the caller's status on all devices. Do not disturb refuses calls and stops push notifications.
func (s *Service) setStatus(ctx context.Context, c caller.Caller, in statusParams) (caller.Continuation, error) {
	r := records.Record{Kind: kindStatus, Owner: c.User.ID, Expires: records.ExpiryFor(c.Identity)}
	hidden := r
	hidden.Subject = invisible
	if in.Status == invisible {
		hidden.Value = invisible
	} else if in.Status != Online {
		r.Value = in.Status
	}
	return func() (any, error) { return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network, r, hidden) }, nil
}

type privacyParams struct {
	// Refuse direct messages and text whispers from users to whom the caller has never written.
	RefuseDirect *bool `json:"refuseDirect,omitempty"`
	// Refuse to be added to group chats and private rooms.
	RefuseGroups *bool `json:"refuseGroups,omitempty"`
}

// setPrivacy sets who can begin a private conversation with the caller. Omitted fields are unchanged. Server moderators
// and bots always can.
func (s *Service) setPrivacy(ctx context.Context, c caller.Caller, in privacyParams) (caller.Continuation, error) {
	var changes []records.Record
	for subject, refuses := range map[string]*bool{"direct": in.RefuseDirect, "groups": in.RefuseGroups} {
		r := records.Record{
			Kind:    kindRefusal,
			Owner:   c.User.ID,
			Subject: subject,
			Expires: records.ExpiryFor(c.Identity),
		}
		if refuses != nil && *refuses {
			r.Value = "refused"
		}
		if refuses != nil {
			changes = append(changes, r)
		}
	}
	return func() (any, error) { return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network, changes...) }, nil
}
