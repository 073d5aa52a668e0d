package conversation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// isExempt reports whether the caller reaches users whatever they refuse: a server moderator, or one of the bots that
// those create.
func isExempt(c caller.Caller, to string) bool {
	return to == c.User.ID || c.Bot || c.RankIn("") >= policy.Moderator
}

// refusal looks like a block, which clients know how to report.
func refusal(what string) error {
	err := wire.Forbidden("this user does not accept %s from you", what)
	err.Data.Blocked = true
	return err
}

// mayMessage returns an error if a user refuses direct messages and has never written to the caller. Only then does it
// read the database, so during an outage it fails closed.
func (s *core) mayMessage(ctx context.Context, c caller.Caller, to string) error {
	if refuses, _ := s.Privacy.Refusals(to); !refuses || isExempt(c, to) {
		return nil
	}
	if has, err := s.store.HasWritten(ctx, to, c.User.ID); err != nil || has {
		return err
	}
	return refusal("direct messages")
}

// mayAdd returns an error unless the caller may add all the users to a group chat.
func (s *core) mayAdd(c caller.Caller, users []string) error {
	for _, user := range users {
		if err := c.May(policy.Whisper, caller.Target{Recipient: user}); err != nil {
			return err
		}
		if _, refuses := s.Privacy.Refusals(user); refuses && !isExempt(c, user) {
			return refusal("group chats")
		}
	}
	return nil
}
