package session

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hubbub/cmd/internal/roomlink"
	"hubbub/signaling/client"
)

// keyChangedReason is the reason of the close frame for a client that a key change leaves out.
const keyChangedReason = "the room's link was changed"

// whisperID is the channel of the end-to-end encrypted whispers with a user. Their other messages never appear in it.
func whisperID(user string) string { return "whisper:" + user }

// IsWhispers reports whether a channel has the whispers of an end-to-end encrypted room.
func IsWhispers(channel string) bool { return strings.HasPrefix(channel, whisperID("")) }

// SetKey makes the session enter a room only with this key, and so never unencrypted.
func (s *Session) SetKey(room, key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys[room] = key
	delete(s.opened, room)
}

// HasKey reports whether the session has a room's key.
func (s *Session) HasKey(room string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.keys[room] != ""
}

// Link returns the current link of the joined room, with its key if it has one. It is "" outside a room.
func (s *Session) Link() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.joinedRoom == "" {
		return ""
	}
	return roomlink.Link{Server: s.cfg.Server, Room: s.joinedRoom, Key: s.keys[s.joinedRoom]}.String()
}

// roomOf returns the room that a name or a link to this server stands for, and remembers the link's key.
func (s *Session) roomOf(text string) (string, error) {
	if !roomlink.IsLink(text) {
		return text, nil
	}
	link, err := roomlink.Parse(text)
	switch {
	case err != nil:
		return "", err
	case link.Room == "" || link.Server != s.cfg.Server:
		return "", fmt.Errorf("this is not a link to a room on %s", s.cfg.Server)
	case link.Key != "":
		s.SetKey(link.Room, link.Key)
	}
	return link.Room, nil
}

// encryptionFor returns what to join a room with: nil unless it has a key. s.mu must be held.
func (s *Session) encryptionFor(room string) (*client.Encryption, error) {
	switch key := s.keys[room]; {
	case key == "":
		return nil, nil
	case s.joinedRoom == room && s.encryption != nil && s.encryption.Key() == key:
		return s.encryption, nil
	default:
		return client.NewEncryption(room, key)
	}
}

// followKey returns an event if the joined room's key has changed. s.mu must be held.
func (s *Session) followKey() Event {
	switch e := s.encryption; {
	case e == nil:
	case e.Err() != nil:
		return Excluded{
			roomID(s.joinedRoom),
			fmt.Sprintf("You are no longer in %s: %s", s.joinedRoom, Explain(e.Err())),
		}
	case e.Key() != s.joinedKey:
		s.joinedKey = e.Key()
		s.keys[s.joinedRoom] = s.joinedKey
		return Note{"A host changed the room's link. Type :link to see the new one."}
	}
	return nil
}

// open decrypts a message of the joined room. s.mu must be held.
func (s *Session) open(m client.Message) Post {
	if s.encryption == nil {
		return s.fromMessage(sanitized(m))
	}
	// Under another Seq, [client.Encryption.Read] would refuse it as a replay.
	if known := s.roomLog.posts[sanitized(m).ID]; known != nil && (!known.hidden || known.whisper) {
		post := known.Post
		post.Seq, post.Change = m.Seq, m.Seq
		return post
	}
	opened, ok := s.encryption.Read(m)
	m.Text, m.User.Name = opened.Text.Text, opened.Name
	whisper := opened.Whisper
	post := s.fromMessage(sanitized(m))
	post.hidden = !ok || whisper
	// The server cannot enforce a block on a whisper whose recipient it does not know.
	post.whisper = ok && whisper && !slices.ContainsFunc(s.hello.UserState.Blocked,
		func(u client.User) bool { return u.ID == m.User.ID })
	return post
}

// receiveWhisper returns the event for a decrypted whisper. s.mu must be held.
func (s *Session) receiveWhisper(post Post) Event {
	p := s.encryptedWhispers(post.From)
	p.Last++
	p.LastAt = post.Time
	p.Unread++
	p.Mentions++
	post.Seq, post.Change, post.Room = p.Last, p.Last, s.joinedRoom
	post.hidden, post.whisper = false, false
	return Message{p.ID, post}
}

// openEncryptedWhispers returns false outside an encrypted room.
func (s *Session) openEncryptedWhispers(with client.User) (Channel, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.encryption == nil {
		return Channel{}, false
	}
	return *s.encryptedWhispers(with), true
}

// encryptedWhispers returns the channel of the encrypted whispers with a user. s.mu must be held.
func (s *Session) encryptedWhispers(with client.User) *Channel {
	id := whisperID(with.ID)
	if s.channels[id] == nil {
		s.channels[id] = &Channel{ID: id, Kind: Direct, Name: with.Name, Users: []client.User{with}, Encrypted: true}
	}
	return s.channels[id]
}

// sendEphemeral sends to a room's chat or as a whisper. It refuses unless the connection is where the channel says, so
// that text for an encrypted channel never leaves unencrypted.
func (s *Session) sendEphemeral(ctx context.Context, conn *client.Client, p Channel, d Draft, post *Post) error {
	s.switching.RLock()
	defer s.switching.RUnlock()
	s.mu.Lock()
	joined, encrypted := s.joinedRoom, s.encryption != nil
	s.mu.Unlock()
	switch {
	case p.Kind == Room && (p.Room != joined || p.Encrypted && !encrypted):
		return fmt.Errorf("you are not in %s", p.Name)
	case p.Kind == Room:
		r, err := conn.Chat(ctx, d.Text, d.Nonce)
		post.ID, post.Seq, post.Change, post.Time = sanitized(r).ID, r.Seq, r.Seq, r.Time
		return err
	case p.Encrypted && !encrypted:
		return errors.New("you have left the end-to-end encrypted room of this conversation")
	}
	_, to, _ := strings.Cut(p.ID, ":")
	r, err := conn.Whisper(ctx, to, d.Text, d.Nonce)
	post.Time = r.Time
	return err
}

// explainEncryption says what to do about a refusal that encryption causes. It returns "" for other errors.
func explainEncryption(e *client.Error) string {
	if e.KeyChanged {
		return ""
	}
	return map[string]string{
		"key_required":  "this room is end-to-end encrypted: use its full link, with the key after #k=",
		"wrong_key":     "this link has the wrong key: ask someone in the room for its link",
		"not_encrypted": "the link is for an end-to-end encrypted room, but an unencrypted room has that name",
	}[e.Encryption]
}

// lostRoom forgets the joined room and returns the event that says why.
func (s *Session) lostRoom(why string) Event {
	s.mu.Lock()
	room, encrypted := s.joinedRoom, s.encryption != nil
	s.mu.Unlock()
	s.forgetRoom()
	if encrypted {
		return Excluded{roomID(room), why}
	}
	return Note{why}
}

// removalText explains a close frame with [client.CloseRemoved].
func removalText(reason error) string {
	if Explain(reason) == keyChangedReason {
		return "The room's link was changed. Ask for the new one."
	}
	return "A moderator removed you from the room."
}
