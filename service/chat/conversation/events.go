package conversation

import (
	"encoding/json"
	"slices"

	"hubbub/api/online"
	"hubbub/service/chat/conversation/postdb"
)

// kindEvents is the topic for conversation events.
const kindEvents = "posts"

// event is a notification with its recipients. It travels between nodes as JSON.
type event struct {
	Conversation postdb.ID `json:"conversation"`
	// Room addresses everyone in the room and everyone who has opened its conversation.
	Room string `json:"room,omitempty"`
	// Only restricts delivery to those Users who may enter Room.
	Only bool `json:"only,omitempty"`
	// Users addresses all devices of these users.
	Users  []string `json:"users,omitempty"`
	Except string   `json:"except,omitempty"` // a session to skip
	// From is the sender, whom recipients may have blocked; see [core.publish].
	From string `json:"from,omitempty"`
	// Personal means that Frame is a message that differs between its readers.
	Personal bool `json:"personal,omitempty"`
	// Frame is for clients that support conversations.
	Frame json.RawMessage `json:"frame"`
	// Chat is for the room's other clients. If nil, they receive nothing.
	Chat json.RawMessage `json:"chat,omitempty"`
	// Last and LastAt describe the newest message in a room's conversation.
	Last   int   `json:"last,omitempty"`
	LastAt int64 `json:"lastAt,omitempty"`
	// Author is its sender.
	Author string `json:"author,omitempty"`
	// Revised also addresses those who are notified of all messages in Room.
	Revised bool `json:"revised,omitempty"`
	// Recount means that unread counts in Room may have dropped. It needs Last.
	Recount bool `json:"recount,omitempty"`
	// Followers also addresses everyone whose list has Room's conversation.
	Followers bool `json:"followers,omitempty"`
	// Everyone addresses all clients that support conversations.
	Everyone bool `json:"everyone,omitempty"`
	// Notify is the new notification level of Users.
	Notify postdb.Notify `json:"notify,omitempty"`
	// People is a group's new member list, or nil if unchanged.
	People []string `json:"people"`
}

// postEvent returns the event of a new or changed message, for everyone who has its conversation open.
func postEvent(o postObject, id postdb.ID, sc scope) event {
	return event{
		Conversation: id,
		Room:         sc.room,
		Users:        union(slices.Clone(sc.users)...),
		Personal:     len(o.Mentions)+len(o.Reactions) > 0,
		Frame:        noticePost.Frame(postResult{o}),
	}
}

// revisionEvent returns the event of an edited or deleted message of a conversation.
func revisionEvent(p postdb.Post, in postdb.Conversation, sc scope) event {
	e := postEvent(sharedPost(p), p.Conversation, sc)
	e.Revised = true
	if p.Deleted && sc.kind == postdb.Room {
		e.Recount, e.Last, e.LastAt = true, in.Last, in.LastAt.UnixMilli()
	}
	return e
}

// publish sends an event to clients on all nodes, except to users who have blocked its sender. Messages themselves
// have [online.NoSender], so that seq has no gaps, and pass a [reader] instead. It does not block.
func (s *core) publish(sender string, e event) {
	e.From = sender
	to := e.Users
	if e.Room != "" && !e.Only {
		to = nil
	}
	s.events.Publish(to, []event{e})
}

// announceErased lets clients drop what they have of a user. One event for each message would overflow their queues.
func (s *core) announceErased(user string) {
	s.publish(online.NoSender, event{Everyone: true, Frame: noticeErased.Frame(erasedEvent{user})})
}

// handleEvents delivers events to this node's clients.
func (s *core) handleEvents(events []event) {
	for _, e := range events {
		if reached := s.deliver(e); e.Last > 0 {
			s.recordActivity(e, reached)
		}
	}
}

// deliver sends an event to its recipients on this node. Room access is checked every time: it may have been revoked
// since a device subscribed, and a mentioned user may never have had it. It returns the clients that it addressed.
func (s *core) deliver(e event) map[*online.Client]struct{} {
	send := s.senderOf(e)
	notified := make(map[*online.Client]struct{})
	for _, user := range e.Users {
		for _, c := range s.Hub.Of(user) {
			if d := s.audience.device(c.Session); d != nil && e.People != nil {
				d.updateMembers(e.Conversation, e.People)
			} else if d != nil && e.Notify != "" {
				s.audience.setNotify(e.Conversation, d, e.Notify)
			}
			if e.Room != "" && !s.canRead(c, e.Room) {
				continue
			}
			notified[c] = struct{}{}
			if c.ReadsConversations && c.Session != e.Except {
				send(c)
			}
		}
	}
	if e.Room != "" && !e.Only {
		s.deliverToRoom(e, send, notified)
	}
	if e.Everyone {
		for _, c := range s.Hub.All() {
			if c.ReadsConversations {
				send(c)
			}
		}
	}
	return notified
}

// deliverToRoom sends an event to a room's participants and readers who are not notified yet, and adds them.
func (s *core) deliverToRoom(e event, send func(*online.Client), notified map[*online.Client]struct{}) {
	for _, c := range s.Hub.In(e.Room) {
		if _, already := notified[c]; already && c.ReadsConversations {
			continue
		}
		notified[c] = struct{}{}
		switch {
		case c.Session == e.Except:
		case c.ReadsConversations:
			send(c)
		case e.Chat != nil:
			c.Send(e.From, e.Chat)
		}
	}
	readers := s.audience.readersOf(e.Conversation)
	switch {
	case e.Followers:
		readers = append(readers, slices.DeleteFunc(s.audience.listers(), func(d *device) bool {
			return !d.ReadsConversations || !d.follows(e.Conversation)
		})...)
	case e.Last > 0 || e.Revised:
		readers = append(readers, s.audience.subscribersOf(e.Conversation)...)
	}
	for _, d := range readers {
		if _, already := notified[d.Client]; !already && d.Session != e.Except && s.canRead(d.Client, e.Room) {
			notified[d.Client] = struct{}{}
			send(d.Client)
		}
	}
}

// senderOf returns the function that sends an event's frame to a client.
func (s *core) senderOf(e event) func(*online.Client) {
	if !e.Personal {
		return func(c *online.Client) { c.Send(e.From, e.Frame) }
	}
	var shared struct {
		Params postResult `json:"params"`
	}
	if err := json.Unmarshal(e.Frame, &shared); err != nil {
		s.Log.Error("failed to decode a message event", "err", err)
		return func(*online.Client) {}
	}
	r := s.readerOf("")
	common := make(map[bool][]byte, 2) // by Mentioned, for the many readers whose view has nothing of their own
	return func(c *online.Client) {
		r.user, r.filter = c.User, s.Hub.FilterFor(c.User)
		o := r.in(scope{room: e.Room, users: e.Users}, c.Identify()).see(shared.Params.Post)
		isCommon := r.filter.IsEmpty() && slices.Equal(o.Mentions, shared.Params.Post.Mentions)
		frame := common[o.Mentioned]
		if !isCommon || frame == nil {
			frame = noticePost.Frame(postResult{o})
		}
		if isCommon {
			common[o.Mentioned] = frame
		}
		c.Send(e.From, frame)
	}
}

// union sorts and deduplicates user IDs.
func union(users ...string) []string {
	slices.Sort(users)
	return slices.Compact(users)
}
