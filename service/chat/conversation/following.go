package conversation

import (
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/service/chat/conversation/postdb"
)

// followsAll reports whether a user follows every room that they may read. Bots and the users of access tokens follow
// only the rooms that they open, or are mentioned in.
func followsAll(who identity.Identity) bool { return who.Device != "" && !who.Bot }

// follow adds a room to the caller's conversation list. Guests have no persistent list.
func (s *core) follow(ctx context.Context, c caller.Caller, id postdb.ID) error {
	switch {
	case c.Guest:
		return nil
	case followsAll(c.Identity):
		return s.store.FollowRooms(ctx, c.User.ID, []postdb.ID{id})
	}
	return s.store.Follow(ctx, id, caller.PersonOf(c.Identity))
}

// listed returns the caller's conversations and the rooms that they follow and may still read.
func (s *core) listed(ctx context.Context, c caller.Caller) ([]postdb.Conversation, error) {
	if followsAll(c.Identity) {
		var rooms []postdb.ID
		for _, room := range s.readable(c) {
			rooms = append(rooms, room.ID)
		}
		if err := s.store.FollowRooms(ctx, c.User.ID, rooms); err != nil {
			return nil, err
		}
	}
	found, err := s.store.List(ctx, c.User.ID, maxConversations)
	return slices.DeleteFunc(found, func(one postdb.Conversation) bool {
		return one.Kind == postdb.Room && (!s.IsPersistent(one.Room) || s.mayRead(one.Room, c) != nil)
	}), err
}
