package session

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/internal/task"
	"hubbub/signaling/client"
)

// Event is one of the types below.
type Event any

type (
	// Message is a new or changed message.
	Message struct {
		Channel string
		Post    Post
	}
	// Renumbered signals that messages of an ephemeral room have another Seq or are gone, as after a network partition.
	// Discard those of the channel, and call [Session.History] again.
	Renumbered struct{ Channel string }
	// Changed signals a change in the channels or their participants.
	Changed struct{}
	// Typing signals that a user is typing.
	Typing struct {
		Channel string
		User    client.User
	}
	// Disconnected signals a lost connection and the delay until the next attempt.
	Disconnected struct{ Again time.Duration }
	// Reconnected signals a new connection. Missed messages are delivered before it.
	Reconnected struct{}
	// Note is a notice for the user.
	Note struct{ Text string }
	// Excluded signals that the session is out of an end-to-end encrypted room, and why.
	Excluded struct{ Channel, Text string }
)

// maxSeenWhispers limits the whisper IDs remembered for deduplication.
const maxSeenWhispers = 1000

// Post is a chat message. Its Conversation is "" in ephemeral channels.
type Post struct {
	client.Post

	// ID identifies a message of an ephemeral room, whose Seq can change. It is "" in other channels.
	ID string
	// Raw is the server's JSON, or nil in ephemeral channels.
	Raw json.RawMessage
	// FromBot is true for automated messages.
	FromBot bool

	// hidden marks a message of an encrypted room that only takes up its number there. whisper is set too if it is a
	// whisper to this user.
	hidden, whisper bool
}

// MentionsUser reports whether the message mentions user or everyone.
func (p Post) MentionsUser(user string) bool {
	return slices.Contains(p.Mentions, user) || slices.Contains(p.Mentions, "*")
}

// decode unmarshals server data and sanitizes all its strings.
func decode(raw json.RawMessage, v any) error {
	if err := json.Unmarshal(raw, v); err != nil {
		return fmt.Errorf("decode server message: %w", err)
	}
	plain.Clean(v)
	return nil
}

func decodePost(raw json.RawMessage) (Post, error) {
	p := Post{Raw: raw}
	err := decode(raw, &p.Post)
	p.FromBot = p.Automatic
	return p, err
}

// emit blocks until the event is queued. Only the run goroutine calls it.
func (s *Session) emit(ctx context.Context, e Event) {
	select {
	case s.events <- e:
	case <-ctx.Done():
	}
}

// tryEmit queues the event or signals an overflow. It does not block, because the connection's reader calls it.
func (s *Session) tryEmit(e Event) {
	select {
	case s.events <- e:
	default:
		task.Wake(s.overflow)
	}
}

const posted = "post" // notification method

// receive handles a connection's notifications in order.
func (s *Session) receive(n client.Notification) {
	if e := s.handleNotification(n); e != nil {
		s.tryEmit(e)
	}
}

// handleNotification updates the state and returns the event to emit, or nil.
func (s *Session) handleNotification(n client.Notification) Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch n.Method {
	case posted:
		var e struct{ Post json.RawMessage }
		if json.Unmarshal(n.Params, &e) != nil {
			return nil
		}
		post, err := decodePost(e.Post)
		if err != nil {
			return nil
		}
		return s.record(post.Conversation, post)
	case "chat":
		var m client.Message
		if n.Decode(&m) != nil || s.joinedRoom == "" {
			return nil
		}
		if post := s.open(m); s.roomLog.deliver(post) {
			return s.announce(roomID(s.joinedRoom), post)
		}
		return nil
	case "room_updated":
		var e struct{ Room client.RoomInfo }
		if n.Decode(&e) == nil && s.roomLog != nil {
			s.roomLog.setMerges(e.Room.Merges)
		}
		return s.followKey()
	case "whisper":
		var w client.Whisper
		if decode(n.Params, &w) != nil {
			return nil
		}
		return s.handleWhisper(w)
	case "conversation":
		var e struct{ Conversation json.RawMessage }
		if json.Unmarshal(n.Params, &e) != nil || s.handleConversation(e.Conversation) != nil {
			return nil
		}
	case "rooms":
		var e client.RoomsEvent
		if decode(n.Params, &e) != nil {
			return nil
		}
		s.setRooms(e.Rooms, e.Gone)
	case "read":
		var e client.ReadEvent
		if decode(n.Params, &e) != nil {
			return nil
		}
		if p := s.channels[e.Conversation]; p != nil {
			p.Read, p.Unread, p.Mentions = max(p.Read, e.Seq), e.Unread, e.Mentions
		}
	case "typing":
		var e client.TypingEvent
		if decode(n.Params, &e) != nil {
			return nil
		}
		return Typing{e.Conversation, e.User}
	case "participant_joined", "participant_updated":
		var e client.ParticipantEvent
		if decode(n.Params, &e) != nil || s.participants == nil {
			return nil
		}
		s.participants[e.Participant.ID] = e.Participant
		s.updateParticipants()
	case "participants":
		var e client.ParticipantsEvent
		if decode(n.Params, &e) != nil || s.participants == nil {
			return nil
		}
		for _, p := range append(e.Joined, e.Updated...) {
			s.participants[p.ID] = p
		}
		for _, left := range e.Left {
			delete(s.participants, left.ID)
		}
		s.updateParticipants()
	case "participant_left":
		var e client.LeftEvent
		if decode(n.Params, &e) != nil {
			return nil
		}
		delete(s.participants, e.ID)
		s.updateParticipants()
	case "reconnect":
		task.Wake(s.migrate)
		return nil
	default:
		return nil
	}
	return Changed{}
}

// record announces a message of a conversation. It returns nil for a duplicate. s.mu must be held.
func (s *Session) record(channel string, post Post) Event {
	t := s.trackers[channel]
	if t == nil {
		t = &changeTracker{contiguous: max(0, post.Change-1)}
		s.trackers[channel] = t
	}
	if post.Seq > 0 && !t.add(post.Change, time.Now()) {
		return nil
	}
	return s.announce(channel, post)
}

// announce updates the unread counts for a new or changed message, and returns its event or nil. s.mu must be held.
func (s *Session) announce(channel string, post Post) Event {
	if post.whisper {
		return s.receiveWhisper(post)
	}
	if post.hidden {
		return nil
	}
	if p := s.channels[channel]; p != nil && (post.Seq > p.Last || post.ID != "") {
		if p.Persistent() { // count skipped messages now: they will be below Last when they arrive
			p.Unread += max(0, post.Seq-1-max(p.Last, p.Read))
		}
		p.Last, p.LastAt = max(p.Last, post.Seq), max(p.LastAt, post.Time)
		switch {
		case post.From.ID == s.hello.User.ID:
		case post.Seq > p.Read || post.ID != "":
			p.Unread++
			if post.MentionsUser(s.hello.User.ID) {
				p.Mentions++
			}
		}
	}
	return Message{channel, post}
}

// fromMessage converts an ephemeral room's chat message. s.mu must be held.
func (s *Session) fromMessage(m client.Message) Post {
	return Post{
		Post:    client.Post{Seq: m.Seq, Change: m.Seq, From: m.User, Time: m.Time, Kind: "text", Text: m.Text},
		ID:      m.ID,
		FromBot: s.participants[m.Participant].Attributes["automatic"] != "",
	}
}

// handleWhisper acknowledges a whisper. It returns an event unless the whisper also arrives as a conversation message.
// s.mu must be held.
func (s *Session) handleWhisper(w client.Whisper) Event {
	if s.conn != nil {
		_ = s.conn.NotifyAck(w.ID) // otherwise redelivered on the next connection
	} else {
		s.unacked = append(s.unacked, w.ID)
	}
	if w.Conversation != "" || s.seenWhispers[w.ID] {
		return nil
	}
	if len(s.seenWhispers) >= maxSeenWhispers {
		clear(s.seenWhispers)
	}
	s.seenWhispers[w.ID] = true
	p := s.whisperChannel(w.From)
	p.Last++
	p.LastAt = w.Time
	p.Unread++
	p.Mentions++
	return Message{
		p.ID,
		Post{
			Post: client.Post{
				Seq:    p.Last,
				Change: p.Last,
				From:   w.From,
				Time:   w.Time,
				Kind:   "text",
				Text:   w.Text,
				Room:   w.Room,
			},
		},
	}
}

// whisperChannel returns the ephemeral channel for whispers with a user. s.mu must be held.
func (s *Session) whisperChannel(with client.User) *Channel {
	id := userID(with.ID)
	p := s.channels[id]
	if p == nil {
		p = &Channel{ID: id, Kind: Direct, Name: with.Name, Users: []client.User{with}}
		s.channels[id] = p
	}
	return p
}

// updateParticipants refreshes the joined room's participant list. s.mu must be held.
func (s *Session) updateParticipants() {
	for _, p := range s.channels {
		if p.Kind != Room || p.Room != s.joinedRoom {
			continue
		}
		p.Joined, p.Count, p.Users = true, len(s.participants), make([]client.User, 0, len(s.participants))
		for _, person := range s.participants {
			p.Users = append(p.Users, client.User{ID: person.User, Name: person.Name})
		}
		sortUsers(p.Users)
	}
}
