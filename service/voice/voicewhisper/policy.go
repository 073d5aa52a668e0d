package voicewhisper

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

// isDeafened reports whether a participant has set the deafened attribute.
func isDeafened(p room.Participant) bool { return p.Attributes["deafened"] == "yes" }

// mayHear returns why a participant may not be in a whisper, or nil. within is the room that the whisper is confined
// to, if any.
func (s *Service) mayHear(own room.Participant, in, within string) error {
	switch {
	case s.Mode(in) == Off:
		return wire.Forbidden("voice whispers are turned off in this room")
	case within != "" && in != within:
		return wire.Forbidden("this voice whisper is limited to its sender's room")
	case isDeafened(own):
		return wire.Conflict("voice whispers are unavailable while you are deafened")
	}
	return nil
}

// mayJoin is mayHear for a session that is about to enter a whisper. It also keeps plaintext out of encrypted rooms,
// and ciphertext away from clients without a key. No lock is held.
func (s *Service) mayJoin(own room.Participant, seat caller.Seat, heardIn scope) error {
	switch encrypted := seat.Encrypted(); {
	case encrypted && heardIn.commit == "":
		return caller.NeedsPlaintext("an unencrypted voice whisper")
	case !encrypted && heardIn.commit != "":
		return wire.Conflict("an encrypted voice whisper needs an encrypted room").WithEncryption(wire.NotEncrypted)
	}
	return s.mayHear(own, seat.Room(), heardIn.within)
}

// isShielded reports whether a session's room has banned or muted a whisper's sender, who then cannot reach it from
// another room either. No lock is held.
func (s *Service) isShielded(seat caller.Seat, sender string) bool {
	return s.Access.RestrictionsOf(sender, seat.Room())&(policy.RoomBan|policy.ServerMute) != 0
}

// askPolicy returns why the access policy forbids the session to speak in its whisper, or nil. No lock is held.
func (m *member) askPolicy() error {
	who := caller.Viewer{Identity: m.client.Identify(), Network: m.client.Network}
	err := m.service.Access.Check(who, m.client.Seat, policy.VoiceWhisper, caller.Target{})
	if !m.isOpener() {
		return err
	}
	for _, user := range m.whisper.to { // only for blocks: a recipient who leaves the room does not end the whisper
		err = cmp.Or(err, m.service.Access.Check(who, nil, policy.Attend, caller.Target{Recipient: user}))
	}
	return err
}

// recheckLoop has every whisper's members checked again after each signal.
func (s *Service) recheckLoop(ctx context.Context, stale <-chan struct{}) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-stale:
		}
		s.mu.Lock()
		for _, w := range s.byID {
			s.changed(w)
		}
		s.mu.Unlock()
	}
}

// mayTalk stops the audio in the moment that the room changes a participant. askPolicy cannot run under its lock.
func mayTalk(own room.Participant) error {
	if own.Role == room.Listener {
		return wire.Forbidden("listeners may not send voice whispers")
	}
	return own.CheckVoice()
}

// heardBy counts the other users' whispers that a session is in. s.mu is held.
func (s *Service) heardBy(seat caller.Seat) (n int) {
	for _, m := range s.bySeat[seat] {
		if !m.isOpener() {
			n++
		}
	}
	return n
}

// mayStay reports whether the session may remain in the whisper. Service.mu is held.
func (m *member) mayStay() bool {
	if m.room == "" || m.service.mayHear(m.own, m.room, m.whisper.within) != nil {
		return false
	}
	if !m.isOpener() {
		return true
	}
	if slices.ContainsFunc(m.whisper.to, func(user string) bool { return m.service.HasBlocked(user, m.own.User) }) {
		return false
	}
	// A narrower grant ends the whisper, because its recipients were admitted under the wider one.
	grant := m.client.Identify().Grants.Whisper
	return mayTalk(m.own) == nil && m.denial == nil &&
		(grant == identity.WhisperAny || grant == identity.WhisperRoom && m.whisper.within != "")
}

// maySpeak returns why the session's role or grant forbids it to speak, or nil. A reply reaches every member, so the
// grant must cover them all. Service.mu is held.
func (m *member) maySpeak() error {
	var err error
	switch m.client.Identify().Grants.Whisper {
	case identity.WhisperAny:
	case identity.WhisperRoom:
		if m.outsiders {
			err = wire.Forbidden("token only allows whispers within the same room")
		}
	default:
		err = wire.Forbidden("token does not allow whispers")
	}
	return cmp.Or(mayTalk(m.own), err, m.denial)
}

// enforce applies the current rules to a member. It is called whenever one of their inputs changes, and does not block.
// s.mu is held.
func (s *Service) enforce(m *member) {
	if m.detached || m.own.ID == "" {
		return
	}
	if !m.mayStay() {
		s.evict(m)
		return
	}
	allowed := !m.muted && m.maySpeak() == nil
	s.announce(m, allowed && m.speaking)
	m.gate.Set(allowed && (m.speaking || s.Mode(m.room) != Shown))
}

// evict is [Service.end] for callers that hold s.mu, and perhaps a room's lock. The session's audio stops before it
// returns.
func (s *Service) evict(m *member) {
	s.detach(m)
	s.Tasks.Go(func() { s.leave(m) })
}

// update changes each of a session's memberships and enforces the rules on it.
func (s *Service) update(seat caller.Seat, change func(*member)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.bySeat[seat] {
		change(m)
		s.enforce(m)
		s.changed(m.whisper)
	}
}

// Updated implements [live.Observer].
func (s *Service) Updated(seat *live.Seat, own room.Participant) {
	s.update(seat, func(m *member) {
		switch {
		case mayTalk(own) != nil && m.speaking:
			m.muted, m.speaking = true, false // a later promotion must not reopen the microphone
		case m.own.Muted && !own.Muted:
			m.muted = false
		}
		m.own = own
	})
	if !isDeafened(own) {
		s.retry(own.User)
	}
}

// MutedByModerator implements [live.Observer]. As in the room, the user may speak again by choice.
func (s *Service) MutedByModerator(seat *live.Seat) {
	s.update(seat, func(m *member) { m.muted, m.speaking = true, false })
}

// Vacated implements [live.Observer].
func (s *Service) Vacated(seat *live.Seat) { s.update(seat, s.evict) }

// Disconnected removes a disconnected session from its whispers. It does not block.
func (s *Service) Disconnected(seat caller.Seat) { s.update(seat, s.evict) }

// GrantsChanged applies a session's new grants to its whispers. It does not block.
func (s *Service) GrantsChanged(seat caller.Seat) { s.update(seat, func(*member) {}) }

// Configured implements [live.Observer].
func (s *Service) Configured(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.membersIn(name) {
		s.enforce(m)
	}
}

// Joined implements [live.Observer]: a newcomer sees who is whispering already.
func (s *Service) Joined(name, user string) {
	if IsRoom(name) {
		return
	}
	s.retry(user)
	if s.Mode(name) != Shown {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.membersIn(name) {
		if m.whispering != nil {
			again := *m.whispering
			again.For = user
			s.indicators.Publish([]string{user}, again)
		}
	}
}

// membersIn returns the members whose sessions are in a room. s.mu is held.
func (s *Service) membersIn(name string) (found []*member) {
	for _, members := range s.bySeat {
		found = append(found, members...)
	}
	return slices.DeleteFunc(found, func(m *member) bool { return m.room != name })
}

// BlocksChanged ends the whispers of local senders whom a recipient has blocked. It does not block.
func (s *Service) BlocksChanged() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range slices.Concat(slices.Collect(maps.Values(s.bySeat))...) {
		s.enforce(m)
	}
}
