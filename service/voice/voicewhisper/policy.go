package voicewhisper

import (
	"cmp"
	"maps"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
)

// isDeafened reports whether a participant has set the deafened attribute.
func isDeafened(p room.Participant) bool { return p.Attributes["deafened"] == "yes" }

// mayHear returns why a participant may not be in a whisper, or nil. within is the room that the whisper is confined
// to, if any.
func (a *Service) mayHear(own room.Participant, in, within string) error {
	switch {
	case a.Mode(in) == Off:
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
func (a *Service) mayJoin(own room.Participant, seat caller.Seat, s scope) error {
	switch encrypted := seat.Encrypted(); {
	case encrypted && s.commit == "":
		return caller.NeedsPlaintext("an unencrypted voice whisper")
	case !encrypted && s.commit != "":
		return wire.Conflict("an encrypted voice whisper needs an encrypted room").WithEncryption(wire.NotEncrypted)
	}
	return a.mayHear(own, seat.Room(), s.within)
}

func mayTalk(own room.Participant) error {
	if own.Role == room.Listener {
		return wire.Forbidden("listeners may not send voice whispers")
	}
	return own.CheckVoice()
}

// heardBy counts the other users' whispers that a session is in. a.mu is held.
func (a *Service) heardBy(seat caller.Seat) (n int) {
	for _, p := range a.bySeat[seat] {
		if !p.isOpener() {
			n++
		}
	}
	return n
}

// mayStay reports whether the session may remain in the whisper. Service.mu is held.
func (p *member) mayStay() bool {
	if p.room == "" || p.service.mayHear(p.own, p.room, p.whisper.within) != nil {
		return false
	}
	if !p.isOpener() {
		return true
	}
	if slices.ContainsFunc(p.whisper.to, func(user string) bool { return p.service.HasBlocked(user, p.own.User) }) {
		return false
	}
	// A narrower grant ends the whisper, because its recipients were admitted under the wider one.
	grant := p.client.Identify().Grants.Whisper
	return mayTalk(p.own) == nil && (grant == identity.WhisperAny || grant == identity.WhisperRoom && p.whisper.within != "")
}

// maySpeak returns why the session's role or grant forbids it to speak, or nil. A reply reaches every member, so the
// grant must cover them all. Service.mu is held.
func (p *member) maySpeak() error {
	var err error
	switch p.client.Identify().Grants.Whisper {
	case identity.WhisperAny:
	case identity.WhisperRoom:
		if p.outsiders {
			err = wire.Forbidden("token only allows whispers within the same room")
		}
	default:
		err = wire.Forbidden("token does not allow whispers")
	}
	return cmp.Or(mayTalk(p.own), err)
}

// enforce applies the current rules to a member. It is called whenever one of their inputs changes, and does not block.
// a.mu is held.
func (a *Service) enforce(p *member) {
	if p.detached || p.own.ID == "" {
		return
	}
	if !p.mayStay() {
		a.evict(p)
		return
	}
	allowed := !p.muted && p.maySpeak() == nil
	a.announce(p, allowed && p.speaking)
	p.gate.Set(allowed && (p.speaking || a.Mode(p.room) != Shown))
}

// evict is [Service.end] for callers that hold a.mu, and perhaps a room's lock. The session's audio stops before it
// returns.
func (a *Service) evict(p *member) {
	a.detach(p)
	a.Tasks.Go(func() { a.leave(p) })
}

// update changes each of a session's memberships and enforces the rules on it.
func (a *Service) update(seat caller.Seat, change func(*member)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, p := range a.bySeat[seat] {
		change(p)
		a.enforce(p)
		a.changed(p.whisper)
	}
}

// Updated implements [live.Observer].
func (a *Service) Updated(seat *live.Seat, own room.Participant) {
	a.update(seat, func(p *member) {
		switch {
		case mayTalk(own) != nil && p.speaking:
			p.muted, p.speaking = true, false // a later promotion must not reopen the microphone
		case p.own.Muted && !own.Muted:
			p.muted = false
		}
		p.own = own
	})
	if !isDeafened(own) {
		a.retry(own.User)
	}
}

// MutedByModerator implements [live.Observer]. As in the room, the user may speak again by choice.
func (a *Service) MutedByModerator(seat *live.Seat) {
	a.update(seat, func(p *member) { p.muted, p.speaking = true, false })
}

// Vacated implements [live.Observer].
func (a *Service) Vacated(seat *live.Seat) { a.update(seat, a.evict) }

// Disconnected removes a disconnected session from its whispers. It does not block.
func (a *Service) Disconnected(seat caller.Seat) { a.update(seat, a.evict) }

// GrantsChanged applies a session's new grants to its whispers. It does not block.
func (a *Service) GrantsChanged(seat caller.Seat) { a.update(seat, func(*member) {}) }

// Configured implements [live.Observer].
func (a *Service) Configured(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, p := range a.membersIn(name) {
		a.enforce(p)
	}
}

// Joined implements [live.Observer]: a newcomer sees who is whispering already.
func (a *Service) Joined(name, user string) {
	if IsRoom(name) {
		return
	}
	a.retry(user)
	if a.Mode(name) != Shown {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, p := range a.membersIn(name) {
		if p.whispering != nil {
			again := *p.whispering
			again.For = user
			a.indicators.Publish([]string{user}, again)
		}
	}
}

// membersIn returns the members whose sessions are in a room. a.mu is held.
func (a *Service) membersIn(name string) (found []*member) {
	for _, members := range a.bySeat {
		found = append(found, members...)
	}
	return slices.DeleteFunc(found, func(p *member) bool { return p.room != name })
}

// BlocksChanged ends the whispers of local senders whom a recipient has blocked. It does not block.
func (a *Service) BlocksChanged() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, p := range slices.Concat(slices.Collect(maps.Values(a.bySeat))...) {
		a.enforce(p)
	}
}
