package conversation

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

// guestPrefix starts guest IDs. A guest who signs up keeps the ID.
const guestPrefix = "guest-"

// scope determines who receives a conversation's events.
type scope struct {
	kind  postdb.Kind
	room  string   // for room conversations
	users []string // member IDs, for other conversations
	owner string   // of a group chat
	// people are the members with their names, as far as they are known.
	people []person.Person
}

func scopeOf(c postdb.Conversation) scope {
	sc := scope{kind: c.Kind, room: c.Room, people: c.People, owner: c.Owner}
	for _, p := range c.People {
		sc.users = append(sc.users, p.ID)
	}
	return sc
}

var errNoConversation = wire.NotFound("conversation not found")

// networkOf returns the network by which a guest may be banned. A download has only its quota key.
func networkOf(c caller.Caller) netip.Prefix { return cmp.Or(c.Network, c.QuotaKey.Network) }

// mayRead returns an error unless the caller may read a room's messages.
func (s *core) mayRead(room string, c caller.Caller) error {
	return s.Rooms.Admit(room, c.Identity, networkOf(c))
}

// readable returns the persistent rooms whose messages the caller may read.
func (s *core) readable(c caller.Caller) []postdb.RoomConversation {
	return s.Rooms.ReadableConversations(c.Identity, networkOf(c))
}

// canRead reports whether a client outside a room may receive its messages.
func (s *core) canRead(c *online.Client, room string) bool {
	return s.Rooms.Admit(room, c.Identify(), c.Network) == nil
}

// find returns a conversation that the caller may read. Others are reported as not found.
func (s *core) find(ctx context.Context, c caller.Caller, id postdb.ID) (postdb.Conversation, error) {
	found, member, err := s.store.Get(ctx, id, c.User.ID)
	switch {
	case errors.Is(err, postdb.ErrNotFound):
		return found, errNoConversation
	case err != nil:
		return found, err
	case found.Kind == postdb.Room:
		if _, persistent := s.Rooms.ConversationOf(found.Room); !persistent {
			return found, errNoConversation
		}
		if err := s.mayRead(found.Room, c); err != nil {
			return found, err
		}
		if !member && followsAll(c.Identity) {
			if err := s.follow(ctx, c, id); err != nil {
				return found, err
			}
			if found, _, err = s.store.Get(ctx, id, c.User.ID); err != nil {
				return found, toProtocolError(err)
			}
		}
	case !member:
		return found, errNoConversation
	}
	if d := s.audience.device(c.Session); d != nil {
		d.cacheScope(id, scopeOf(found))
	}
	return found, nil
}

// MayRead returns an error unless the caller may read the conversation.
func (s *core) MayRead(ctx context.Context, c caller.Caller, conversation int64) error {
	_, err := s.find(ctx, c, postdb.ID(conversation))
	return err
}

// cachedScope returns a conversation's scope without querying the database. It knows rooms and the conversations that
// the client has used. It returns false for others, and if the caller may not write.
func (s *core) cachedScope(c caller.Caller, d *device, id postdb.ID) (sc scope, ok bool) {
	sc, known := d.cachedScope(id)
	if known {
		return sc, sc.kind != postdb.Room || s.mayRead(sc.room, c) == nil
	}
	for _, room := range s.readable(c) {
		if room.ID == id {
			sc = scope{kind: postdb.Room, room: room.Room}
			d.cacheScope(id, sc)
			return sc, true
		}
	}
	return scope{}, false
}

// resolveScope returns the scope of a conversation, or an error unless the caller may send to it. During a database
// outage it falls back to cachedScope.
func (s *core) resolveScope(ctx context.Context, c caller.Caller, d *device, id postdb.ID) (scope, error) {
	var found postdb.Conversation
	err := s.outage.try(ctx, func(ctx context.Context) (err error) {
		found, err = s.find(ctx, c, id)
		return err
	})
	sc, cached := scopeOf(found), false
	if errors.Is(err, storage.ErrUnavailable) {
		sc, cached = s.cachedScope(c, d, id)
	}
	if err != nil && !cached {
		return scope{}, err
	}
	if err := s.maySend(ctx, c, sc); err != nil {
		return scope{}, err
	}
	if !cached {
		s.introduce(ctx, c.User.ID, found)
	}
	return sc, nil
}

// connected returns a user connected to this node, who may not be in the database.
func (s *core) connected(user string) (who person.Person, is bool) {
	for _, c := range s.Hub.Of(user) {
		return caller.PersonOf(c.Identify()), true
	}
	return who, false
}

// lookUp finds a user in the database, or else among this node's connections. For other users known is false, and Guest
// is inferred from the ID.
func (s *core) lookUp(ctx context.Context, user string) (who person.Person, known bool, err error) {
	err = s.Storage.Read(ctx, func(q storage.Querier) (err error) {
		who, known, err = person.Get(ctx, q, user)
		return err
	})
	if err == nil && !known {
		if here, is := s.connected(user); is {
			return here, true, nil
		}
		who = person.Person{ID: user, Name: user, Guest: strings.HasPrefix(user, guestPrefix)}
	}
	return who, known, err
}

// direct returns the direct conversation between two users. It returns false for two guests, whose messages are not
// persisted. An unknown recipient counts against the network's rate limit.
func (s *core) direct(
	ctx context.Context, from person.Person, to string, network netip.Prefix,
) (found postdb.Conversation, persisted bool, err error) {
	target, known, err := s.lookUp(ctx, to)
	if err != nil || from.Guest && target.Guest || to == from.ID {
		return found, false, err
	}
	if !known {
		if wait := s.unknownUserLimit.Admit(time.Now(), network); wait > 0 {
			return found, false, wire.RateLimited(wait)
		}
	}
	found, err = s.store.OpenDirect(ctx, from, target)
	return found, err == nil, err
}

// deviceOf returns the caller's device.
func (s *core) deviceOf(c caller.Caller) (*device, error) {
	d := s.audience.device(c.Session)
	if d == nil {
		return nil, wire.Conflict("connection closed")
	}
	return d, nil
}

// parseID parses a conversation ID from request params.
func parseID(text string) (postdb.ID, error) {
	id, ok := postdb.ParseID(text)
	if !ok {
		return 0, errNoConversation
	}
	return id, nil
}

// checkBlocks returns an error for a direct conversation in which either user has blocked the other.
func (sc scope) checkBlocks(c caller.Caller) error {
	if sc.kind != postdb.Direct {
		return nil
	}
	return c.May(policy.Write, caller.Target{Recipient: sc.other(c.User.ID)})
}

// mayWrite returns an error if a block or an announcement room keeps the caller from writing.
func (sc scope) mayWrite(c caller.Caller) error {
	if sc.kind == postdb.Room {
		return c.May(policy.PostInRoom, caller.Target{Room: sc.room})
	}
	return sc.checkBlocks(c)
}

// isModeratedBy reports whether the caller may act on the messages of others.
func (sc scope) isModeratedBy(c caller.Caller) bool {
	return sc.kind == postdb.Room && c.May(policy.ModerateMessages, caller.Target{Room: sc.room}) == nil
}

// moderates reports whether a message in a room is another user's. If so, it returns an error unless the caller may
// change it.
func (s *core) moderates(ctx context.Context, c caller.Caller, sc scope, message seqParams) (bool, error) {
	if sc.kind != postdb.Room {
		return false, nil
	}
	author, _, err := s.Author(ctx, message.Conversation, message.Seq)
	if err != nil || author == c.User.ID {
		return false, err
	}
	return true, c.May(policy.ModerateMessages, caller.Target{Room: sc.room})
}
