package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/signaling/client"
)

// list fetches the rooms and conversations and subscribes to changes.
func (s *Session) list(ctx context.Context, conn *client.Client) error {
	var rooms []client.RoomView
	if err := callField(ctx, conn, "rooms", map[string]any{"watch": true}, "rooms", &rooms); err != nil &&
		!refused(err) {
		return err
	}
	var conversations []json.RawMessage
	if err := callField(ctx, conn, "conversations", nil, "conversations", &conversations); err != nil && !refused(err) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setRooms(rooms, nil)
	for _, raw := range conversations {
		if _, err := s.setConversation(raw); err != nil {
			return err
		}
	}
	return nil
}

// refused reports whether err is an error response from the server, as when it has no database or the token lacks
// permission.
func refused(err error) bool {
	_, isResponse := errors.AsType[*client.Error](err)
	return isResponse
}

// callField calls a method and decodes one field of its result.
func callField(ctx context.Context, conn *client.Client, method string, params any, field string, result any) error {
	var fields map[string]json.RawMessage
	if err := conn.Call(ctx, method, params, &fields); err != nil {
		return err
	}
	return decode(fields[field], result)
}

// Enter opens a room. A persistent room is joined as a participant only if visibly is set; an ephemeral one always is.
// Joining leaves the previously joined room. The room may be given as its link.
func (s *Session) Enter(ctx context.Context, nameOrLink string, visibly bool) (Channel, error) {
	room, err := s.roomOf(nameOrLink)
	if err != nil {
		return Channel{}, err
	}
	persistent, err := s.openIfPersistent(ctx, room)
	if err != nil {
		return Channel{}, err
	}
	if !persistent || visibly {
		if err := s.do(ctx, func(conn *client.Client) error { return s.join(ctx, conn, room) }); err != nil {
			return Channel{}, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return *s.room(room, s.opened[room]), nil
}

// openIfPersistent opens a room's conversation if it has one. A room with a key has none, whatever the server says.
func (s *Session) openIfPersistent(ctx context.Context, room string) (bool, error) {
	if s.HasKey(room) {
		return false, nil
	}
	err := s.do(ctx, func(conn *client.Client) error { return s.openRoom(ctx, conn, room) })
	if code := client.Code(err); refused(err) && code != client.CodeForbidden && code != client.CodeInvalid {
		return false, nil
	}
	return err == nil, err
}

// openRoom opens a persistent room's conversation.
func (s *Session) openRoom(ctx context.Context, conn *client.Client, room string) error {
	var raw json.RawMessage
	if err := callField(
		ctx, conn, "open_conversation", client.OpenParams{Room: room}, "conversation", &raw,
	); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p, err := s.setConversation(raw)
	if err == nil && p != nil {
		s.opened[room] = p.ID
	}
	return err
}

// join joins a room without media.
func (s *Session) join(ctx context.Context, conn *client.Client, room string) error {
	s.switching.Lock()
	defer s.switching.Unlock()
	s.mu.Lock()
	before, encryptionBefore := s.joinedRoom, s.encryption
	encryption, err := s.encryptionFor(room)
	s.mu.Unlock()
	if err != nil {
		return err
	}
	if before != "" && (before != room || encryption != encryptionBefore) {
		if err := conn.LeaveRoom(ctx); err != nil && client.Code(err) != client.CodeConflict {
			return err
		}
		s.forgetRoom()
	}
	joined, err := conn.Join(ctx, client.JoinParams{Room: room, Muted: true, Encryption: encryption})
	if err != nil {
		return err
	}
	if s.cfg.Automatic {
		if _, err := conn.Update(ctx, client.Change{Attributes: &map[string]string{"automatic": "yes"}}); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.roomLog == nil {
		s.roomLog = newRoomLog(joined)
	} else {
		s.roomLog.stale, s.roomLog.merges = true, joined.Room.Merges
	}
	s.joinedRoom, s.participants = room, make(map[string]client.Participant, len(joined.Room.Participants))
	for _, p := range joined.Room.Participants {
		s.participants[p.ID] = sanitized(p)
	}
	if encryption != nil && encryption != s.encryption {
		s.joinedKey = s.keys[room]
	}
	s.encryption = encryption
	s.room(room, s.opened[room]).Encrypted = encryption != nil
	s.updateParticipants()
	if event := s.followKey(); event != nil {
		s.tryEmit(event)
	}
	return nil
}

// Online lists the online users or, without permission for that, those in the joined room.
func (s *Session) Online(ctx context.Context) ([]client.OnlineUser, error) {
	var users []client.OnlineUser
	err := s.do(ctx, func(conn *client.Client) (err error) {
		users, err = conn.Users(ctx, "")
		return err
	})
	s.mu.Lock()
	room := s.joinedRoom
	s.mu.Unlock()
	if client.Code(err) == client.CodeForbidden && room != "" {
		err = s.do(ctx, func(conn *client.Client) (err error) {
			users, err = conn.Users(ctx, room)
			return err
		})
	}
	for i := range users {
		users[i] = sanitized(users[i])
	}
	slices.SortFunc(users, func(a, b client.OnlineUser) int {
		return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return users, err
}

func sortUsers(users []client.User) {
	slices.SortFunc(users,
		func(a, b client.User) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
}

// channelsWithGaps returns the IDs of the channels that need a catch-up.
func (s *Session) channelsWithGaps(now time.Time) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var ids []string
	for id, t := range s.trackers {
		if t.needsCatchUp(now) {
			ids = append(ids, id)
		}
	}
	return ids
}

// FindUser finds one user by name or ID among online users and accounts.
func (s *Session) FindUser(ctx context.Context, name string) (client.User, error) {
	found := make(map[string]client.User)
	online, err := s.Online(ctx)
	if err != nil && !refused(err) {
		return client.User{}, err
	}
	for _, u := range online {
		if u.ID == name || strings.EqualFold(u.Name, name) {
			found[u.ID] = client.User{ID: u.ID, Name: u.Name}
		}
	}
	accounts, err := s.Find(ctx, name)
	if err != nil {
		return client.User{}, err
	}
	for _, u := range accounts {
		if strings.EqualFold(u.Name, name) || len(accounts) == 1 {
			found[u.ID] = u
		}
	}
	for _, u := range found {
		if len(found) == 1 {
			return u, nil
		}
	}
	if len(found) > 1 {
		return client.User{}, fmt.Errorf("%d users are named %s: use the user ID", len(found), name)
	}
	return client.User{}, fmt.Errorf("no user named %s", name)
}
