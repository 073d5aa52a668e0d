package conversation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/internal/policy"
	"hubbub/service/chat/conversation/postdb"
)

// mayMessage returns an error unless the caller may send a user a direct message. It reads the database only for a user
// who refuses them from strangers, so during an outage that fails closed.
func (s *core) mayMessage(ctx context.Context, c caller.Caller, to string) error {
	if err := c.May(policy.Whisper, caller.Target{Recipient: to}); err != nil {
		return err
	}
	refusal := c.May(policy.Whisper, caller.Target{Recipient: to, Approach: policy.FirstMessage})
	if refusal == nil {
		return nil
	}
	if has, err := s.store.HasWritten(ctx, to, c.User.ID); err != nil || has {
		return err
	}
	return refusal
}

// mayAdd returns an error unless the caller may add all the users to a group chat.
func mayAdd(c caller.Caller, users []string) error {
	for _, user := range users {
		if err := c.May(policy.Whisper, caller.Target{Recipient: user, Approach: policy.Adding}); err != nil {
			return err
		}
	}
	return nil
}

// maySend returns an error unless the caller may put a text into a conversation, as a new message or an edit.
func (s *core) maySend(ctx context.Context, c caller.Caller, sc scope) error {
	if err := sc.mayWrite(c); err != nil {
		return err
	}
	if sc.kind == postdb.Direct {
		return s.mayMessage(ctx, c, sc.other(c.User.ID))
	}
	return sc.checkOwner(c)
}

// checkOwner keeps the owner of a group chat from using it to reach members whom their token does not let them whisper.
func (sc scope) checkOwner(c caller.Caller) error {
	if sc.owner != c.User.ID || c.Guest { // a guest has only inherited it
		return nil
	}
	for _, user := range sc.users {
		if err := c.May(policy.Write, caller.Target{Recipient: user, Approach: policy.OwnGroupChat}); err != nil {
			return err
		}
	}
	return nil
}

// mayMention reports whether a mention in a room may reach a user. Unless they are a contact, they must be in the room
// or follow it already, since the mention would bring it to them.
func (s *core) mayMention(ctx context.Context, c caller.Caller, room, user string) bool {
	if c.May(policy.Write, caller.Target{Recipient: user, Approach: policy.Mentioning}) == nil {
		return true
	}
	if c.Seat.RoomWith(user) == room {
		return true
	}
	found, _ := s.Rooms.ConversationOf(room)
	_, follows, err := s.store.Get(ctx, found.ID, user)
	return err == nil && follows
}
