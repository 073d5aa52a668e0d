package session

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"hubbub/signaling/client"
)

// Channel is a room, a direct conversation or a group conversation.
type Channel struct {
	// ID is the conversation ID, or "room:NAME", "user:ID" or "whisper:ID" for an ephemeral channel.
	ID       string
	Kind     Kind
	Name     string // display name
	Room     string // room name, for rooms
	Topic    string
	Users    []client.User // members, or the first of a room's current participants
	Count    int           // participants in the room
	Last     int           // Seq of the newest message
	LastAt   int64
	Read     int
	Unread   int
	Mentions int  // unread mentions
	Muted    bool // notifications are muted
	Joined   bool // the user has joined the room
	// Encrypted marks an end-to-end encrypted room, and the whispers within one.
	Encrypted bool
}

// Kind is the type of a channel.
type Kind string

// Channel kinds.
const (
	Room   Kind = "room"
	Direct Kind = "direct"
	Group  Kind = "group"
)

// Persistent reports whether the server stores the channel's messages.
func (p Channel) Persistent() bool { return !strings.Contains(p.ID, ":") }

func roomID(room string) string { return "room:" + room }

func userID(user string) string { return "user:" + user }

// Channels returns all known channels: rooms by name, then conversations by most recent activity.
func (s *Session) Channels() []Channel {
	s.mu.Lock()
	defer s.mu.Unlock()
	channels := make([]Channel, 0, len(s.channels))
	for _, p := range s.channels {
		channels = append(channels, *p)
	}
	slices.SortFunc(channels, func(a, b Channel) int {
		switch {
		case a.Kind == Room && b.Kind == Room:
			return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
		case a.Kind == Room:
			return -1
		case b.Kind == Room:
			return 1
		}
		return cmp.Or(cmp.Compare(b.LastAt, a.LastAt), cmp.Compare(a.ID, b.ID))
	})
	return channels
}

// Channel returns the channel with the given ID.
func (s *Session) Channel(id string) (Channel, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.channels[id]; p != nil {
		return *p, true
	}
	return Channel{}, false
}

// room returns a room's channel, creating it if needed. s.mu must be held.
func (s *Session) room(name, conversation string) *Channel {
	id := roomID(name)
	if conversation != "" {
		delete(s.channels, id) // the room has become persistent
		id = conversation
	}
	p := s.channels[id]
	if p == nil {
		p = &Channel{ID: id, Kind: Room, Name: name, Room: name}
		s.channels[id] = p
	}
	return p
}

// setRooms applies a room list update. s.mu must be held.
func (s *Session) setRooms(rooms []client.RoomView, gone []string) {
	for _, r := range rooms {
		conversation, topic := "", ""
		if r.Lasting != nil && s.keys[r.Name] == "" {
			conversation, topic = r.Lasting.Conversation, r.Lasting.Topic
		}
		p := s.room(r.Name, conversation)
		p.Topic, p.Count, p.Joined = topic, r.Participants, r.Name == s.joinedRoom
		p.Encrypted = s.keys[r.Name] != "" || r.Encrypted && !p.Joined
		p.Users = p.Users[:0:0]
		for _, person := range r.People {
			p.Users = append(p.Users, client.User{ID: person.ID, Name: person.Name})
		}
	}
	for _, name := range gone {
		for id, p := range s.channels {
			if p.Kind == Room && p.Room == name && name != s.joinedRoom {
				delete(s.channels, id)
			}
		}
	}
}

// setConversation applies a full or partial conversation update. s.mu must be held.
func (s *Session) setConversation(raw json.RawMessage) (*Channel, error) {
	var c client.Conversation
	if err := decode(raw, &c); err != nil {
		return nil, err
	}
	if c.Left {
		delete(s.channels, c.ID)
		delete(s.trackers, c.ID)
		return nil, nil
	}
	p := s.channels[c.ID]
	if c.Kind == "" { // partial update: a room has new messages
		if p != nil && c.Last > p.Last {
			p.Last, p.LastAt = c.Last, c.LastAt
			p.Unread = max(p.Unread, c.Last-p.Read)
		}
		return p, nil
	}
	if c.Kind == string(Room) {
		p = s.room(c.Room, c.ID)
	} else if p == nil {
		p = &Channel{ID: c.ID}
		s.channels[c.ID] = p
	}
	p.Kind = Kind(c.Kind)
	p.Last, p.LastAt, p.Read, p.Unread, p.Mentions = c.Last, c.LastAt, c.Read, c.Unread, c.Mentions
	p.Muted = c.Notify == "nothing"
	if p.Kind != Room {
		p.Users, p.Name = c.People, c.Name
		switch {
		case p.Kind == Direct && len(c.People) < 2:
			p.Name = "Deleted user"
		case p.Name == "":
			p.Name = s.nameOf(c.People)
		}
	}
	if s.trackers[c.ID] == nil {
		s.trackers[c.ID] = &changeTracker{contiguous: c.Changes}
	}
	s.trackers[c.ID].newest = max(s.trackers[c.ID].newest, c.Changes)
	return p, nil
}

// firstChanges is how many changes of a new conversation may still be undelivered.
const firstChanges = 3

// handleConversation applies a pushed conversation update. Its counters may already include a message that arrives
// later. s.mu must be held.
func (s *Session) handleConversation(raw json.RawMessage) error {
	p, err := s.setConversation(raw)
	if err != nil || p == nil || p.Kind != Direct {
		return err
	}
	if t := s.trackers[p.ID]; t != nil && !s.announced[p.ID] {
		t.contiguous = max(0, t.contiguous-1)
		if t.contiguous < firstChanges {
			t.contiguous = 0
		}
	}
	s.announced[p.ID] = true
	return nil
}

// nameOf names a conversation after its other members. s.mu must be held.
func (s *Session) nameOf(people []client.User) string {
	var names []string
	for _, u := range people {
		if u.ID != s.hello.User.ID {
			names = append(names, u.Name)
		}
	}
	if len(names) == 0 {
		return s.hello.User.Name
	}
	return strings.Join(names, ", ")
}
