package conversation

import (
	"context"
	"errors"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/service/chat/conversation/postdb"
)

type lookingParams struct {
	// Omit it if the user is viewing none.
	Conversation *string `json:"conversation,omitempty"`
}

// looking records which conversation the user is viewing on this connection, until the next `looking`. It can be sent
// as a notification.
func (s *Reading) looking(_ context.Context, c caller.Caller, in lookingParams) (caller.Continuation, error) {
	id := postdb.ID(0)
	if in.Conversation != nil {
		var err error
		if id, err = parseID(*in.Conversation); err != nil {
			return nil, err
		}
	}
	d, err := s.deviceOf(c)
	if err != nil {
		return nil, err
	}
	d.viewing.Store(int64(id))
	return func() (any, error) { return struct{}{}, nil }, nil
}

// IsViewing reports whether a user is viewing a conversation on a connection to this node.
func (s *Reading) IsViewing(user string, id postdb.ID) bool {
	return slices.ContainsFunc(s.Hub.Of(user), func(c *online.Client) bool {
		d := s.audience.device(c.Session)
		return d != nil && d.viewing.Load() == int64(id)
	})
}

// NotifyUser sends a notification to all of a user's connections except one session. It does not block.
func (s *Reading) NotifyUser(user, except string, frame []byte) {
	s.publish(online.NoSender, event{Users: []string{user}, Except: except, Frame: frame})
}

// View returns a user's view of a conversation, or false if they may not read it.
func (s *Reading) View(ctx context.Context, who identity.Identity, id postdb.ID) (postdb.Conversation, bool, error) {
	found, err := s.find(ctx, caller.Caller{Identity: who}, id)
	if _, refused := errors.AsType[*wire.Error](err); refused {
		return found, false, nil
	}
	return found, err == nil, err
}

// Digest is a NewsResult of the protocol: the content of a push notification for a conversation.
type Digest struct {
	Conversation conversationObject `json:"conversation"`
	// Up to 3 unread messages, newest last.
	Posts []postObject `json:"posts"`
	// The user's unread count across all conversations.
	Unread int `json:"unread"`
}

// maxDigestPosts is how many messages fit in a notification.
const maxDigestPosts = 3

// IsAllBlocked reports whether a user's blocks leave nothing to notify them of in a conversation that View returned.
func (s *Reading) IsAllBlocked(ctx context.Context, who identity.Identity, found postdb.Conversation) (bool, error) {
	if s.readerOf(who.User.ID).filter.IsEmpty() {
		return false, nil
	}
	unread, err := s.news(ctx, who, found)
	return len(unread) == 0, err
}

// news returns the user's unread messages in a conversation, filtered by their notification level and blocks.
func (s *Reading) news(ctx context.Context, who identity.Identity, found postdb.Conversation) ([]postdb.Post, error) {
	unread, err := s.store.UnreadMentions(ctx, found, who.User.ID, maxDigestPosts)
	if err != nil {
		return nil, err
	}
	if found.Notify == postdb.NotifyAll {
		newest, err := s.store.Posts(ctx, postdb.Query{Conversation: found.ID, Limit: defaultPage})
		if err != nil {
			return nil, err
		}
		for _, post := range newest {
			if post.Seq > found.Read &&
				!slices.ContainsFunc(unread, func(other postdb.Post) bool { return other.Seq == post.Seq }) {
				unread = append(unread, post)
			}
		}
		slices.SortFunc(unread, func(a, b postdb.Post) int { return a.Seq - b.Seq })
	}
	r := s.readerOf(who.User.ID)
	unread = slices.DeleteFunc(unread, func(post postdb.Post) bool {
		return post.From.ID == who.User.ID || post.IsQuiet() || r.filter.Drops(post.From.ID)
	})
	return unread[max(len(unread)-maxDigestPosts, 0):], nil
}

// UnreadDigest returns what a notification about a conversation shows.
func (s *Reading) UnreadDigest(ctx context.Context, who identity.Identity, id postdb.ID) (any, error) {
	found, err := s.find(ctx, caller.Caller{Identity: who}, id)
	if err != nil {
		return nil, err
	}
	unread, err := s.news(ctx, who, found)
	if err != nil {
		return nil, err
	}
	digest := Digest{Conversation: conversationOnWire(found), Posts: s.readerOf(who.User.ID).posts(unread)}
	all, err := s.listed(ctx, caller.Caller{Identity: who})
	for _, c := range all {
		switch c.Notify {
		case postdb.NotifyAll:
			digest.Unread += c.Unread
		case postdb.NotifyMentions:
			digest.Unread += c.Mentions
		case postdb.NotifyNothing:
		}
	}
	return digest, err
}
