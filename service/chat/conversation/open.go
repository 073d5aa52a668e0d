package conversation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

type openParams struct {
	// The other user's ID, for a direct conversation.
	User string `json:"user,omitempty"`
	// The other members' IDs, for a new group.
	Users []string `json:"users,omitempty"`
	// The group's name.
	Name string `json:"name,omitempty"`
	// The name of a persistent room.
	Room *string `json:"room,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in openParams) Escalation(caller.Caller) policy.Action {
	if len(in.Users) > 1 || len(in.Users) == 1 && in.Name != "" {
		return policy.CreateGroupChat
	}
	return ""
}

// Weight implements [caller.Weighted]. A new group chat notifies each member.
func (in openParams) Weight() int { return min(len(in.Users), postdb.MaxMembers) }

// open returns a direct or room conversation, or creates a group of up to 50 members.
func (s *membership) open(ctx context.Context, c caller.Caller, in openParams) (caller.Continuation, error) {
	user, users, name := in.User, in.Users, in.Name
	d, err := s.deviceOf(c)
	if err != nil {
		return nil, err
	}
	if len(users) == 1 && name == "" {
		user, users = users[0], nil
	}
	switch {
	case in.Room != nil:
		return func() (any, error) { return s.openRoom(ctx, c, d, *in.Room) }, nil
	case user != "":
		if err := identity.CheckIdentifier("user", user); err != nil {
			return nil, err
		}
		if err := c.May(policy.OpenDirect, caller.Target{Recipient: user}); err != nil {
			return nil, err
		}
		return func() (any, error) { return s.openDirect(ctx, c, user) }, nil
	case len(users) == 0:
		return nil, wire.InvalidParams("one of user, users and room is required")
	}
	if err := checkGroup(name, users); err != nil {
		return nil, err
	}
	if err := mayAdd(c, users); err != nil {
		return nil, err
	}
	if wait := s.unknownUserLimit.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	return func() (any, error) { return s.openGroup(ctx, c, users, name) }, nil
}

func checkGroup(name string, users []string) error {
	if len(users) >= postdb.MaxMembers {
		return wire.Invalid("a group can have at most %d members", postdb.MaxMembers)
	}
	for _, user := range users {
		if err := identity.CheckIdentifier("users", user); err != nil {
			return err
		}
	}
	if name == "" {
		return nil
	}
	if err := identity.CheckName(name); err != nil {
		return err
	}
	return nil
}

func (s *membership) openRoom(ctx context.Context, c caller.Caller, d *device, name string) (any, error) {
	room, persistent := s.Rooms.ConversationOf(name)
	if !persistent {
		return nil, wire.NotFound("room not found")
	}
	if err := s.mayRead(name, c); err != nil {
		return nil, err
	}
	id := room.ID
	if d.ReadsConversations {
		s.audience.open(id, d)
	}
	if err := s.follow(ctx, c, id); err != nil {
		return nil, err
	}
	return s.describe(ctx, c, id)
}

// describe returns a conversation that the caller may read, as a result.
func (s *core) describe(ctx context.Context, c caller.Caller, id postdb.ID) (any, error) {
	found, err := s.find(ctx, c, id)
	if err != nil {
		return nil, err
	}
	one := []postdb.Conversation{found}
	if err := s.store.AddLatest(ctx, one); err != nil {
		return nil, err
	}
	return conversationResult{conversationOnWire(one[0])}, nil
}

func (s *membership) openDirect(ctx context.Context, c caller.Caller, user string) (any, error) {
	found, persisted, err := s.direct(ctx, caller.PersonOf(c.Identity), user, c.QuotaKey.Network)
	switch {
	case err != nil:
		return nil, err
	case !persisted:
		return nil, wire.Forbidden("messages between guests are not stored: use whisper")
	}
	return s.describe(ctx, c, found.ID)
}

// resolveUsers looks up users by ID. An unknown ID is an error, so that groups cannot be filled with nonexistent users.
func (s *membership) resolveUsers(ctx context.Context, users []string) ([]person.Person, error) {
	known, err := storage.ReadValue(ctx, s.Storage, func(q storage.Querier) (map[string]person.Seen, error) {
		return person.GetAll(ctx, q, users)
	})
	if err != nil {
		return nil, err
	}
	found := make([]person.Person, 0, len(users))
	for _, user := range users {
		who, is := known[user]
		if !is {
			who.Person, is = s.connected(user)
		}
		if !is {
			return nil, wire.NotFound("user %q not found", user)
		}
		found = append(found, who.Person)
	}
	return found, nil
}

func (s *membership) openGroup(ctx context.Context, c caller.Caller, users []string, name string) (any, error) {
	with, err := s.resolveUsers(ctx, users)
	if err != nil {
		return nil, err
	}
	created, err := s.store.OpenGroup(ctx, caller.PersonOf(c.Identity), with, name)
	if err != nil {
		return nil, toProtocolError(err)
	}
	s.introduce(ctx, c.User.ID, created)
	return s.describe(ctx, c, created.ID)
}
