package voicewhisper

import (
	"slices"
	"sync"
	"sync/atomic"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
)

// member is one session in a voice whisper. It acts as a separate [live.Client] towards the whisper's room, because the
// session is in another room at the same time.
type member struct {
	service  *Service
	whisper  *whisper
	client   *online.Client // also holds the session's seat in its own room
	quotaKey quota.Key
	seat     *live.Seat
	gate     live.Gate // of seat
	left     atomic.Bool

	joining sync.Mutex // held while media is negotiated

	// Guarded by Service.mu:
	room       string           // the session's room
	own        room.Participant // the session's participant there; zero until it is known
	outsiders  bool             // the whisper includes a user who is not in that room
	speaking   bool             // the client has sent speak_aside
	muted      bool             // a moderator has stopped the audio
	announced  bool             // the other members were notified that this one speaks
	whispering *indicator       // the indicator sent to the session's room; nil if not whispering
	detached   bool             // the member has left, or is about to
	ready      bool             // the client has the response to its request, so it can get updates
	shown      Object           // the last update
}

// newMember adds a session to a whisper. Its audio is not forwarded before [Service.enter]. a.mu is held.
func (a *Service) newMember(s *whisper, c *online.Client, quotaKey quota.Key) *member {
	p := &member{service: a, whisper: s, client: c, quotaKey: quotaKey, room: c.Seat.Room(), outsiders: c.Session != s.opener}
	p.seat = live.NewGatedSeat(identity.NewID(), p, &p.gate)
	s.members[c.Session] = p
	a.bySeat[c.Seat] = append(a.bySeat[c.Seat], p)
	return p
}

func (p *member) isOpener() bool { return p.client.Session == p.whisper.opener }

// hasOutsiders reports whether one of these users is not in the session's room. No lock is held.
func (p *member) hasOutsiders(present []room.Participant) bool {
	return slices.ContainsFunc(present, func(other room.Participant) bool { return p.client.Seat.RoomWith(other.User) == "" })
}

// slots returns the users in the session's slots, by mid. No lock is held.
func (p *member) slots(present []room.Participant) map[string]string {
	users := make(map[string]string)
	for _, slot := range p.seat.Slots() {
		if i := slices.IndexFunc(present, func(one room.Participant) bool { return one.ID == slot.Participant }); i >= 0 {
			users[slot.Mid] = present[i].User
		}
	}
	return users
}

// view returns the whisper as this session sees it. Service.mu is held.
func (p *member) view(present []room.Participant, slots map[string]string) Object {
	view := p.whisper.object()
	view.Slots, view.Muted, view.ListenOnly = slots, p.muted, p.maySpeak() != nil
	for _, one := range present {
		view.People = append(view.People, Person{ID: one.User, Name: one.Name, Speaking: p.whisper.speaking[one.User]})
	}
	return view
}

// QuotaKey implements [live.Client].
func (p *member) QuotaKey() quota.Key { return p.quotaKey }

// Connected implements [live.Client].
func (p *member) Connected() bool { return !p.left.Load() }

// Notify implements [live.Client]. It replaces notifications about the whisper's room with an update of the whisper.
func (p *member) Notify([]byte) { p.service.changed(p.whisper) }

// AcceptsBatches implements [live.Client].
func (p *member) AcceptsBatches() bool { return false }

// Replaced implements [live.Client]. Ended follows.
func (p *member) Replaced() {}

// Removed implements [live.Client]. Whispers have no moderators.
func (p *member) Removed() {}

// LeftRoom implements [live.Client].
func (p *member) LeftRoom(string, room.LeaveReason) {}

// Ended implements [live.Client]: another of the user's devices has joined the whisper.
func (p *member) Ended() { p.service.end(p) }

// end removes a member. If it started the whisper, the whisper ends for everyone.
func (a *Service) end(p *member) {
	a.mu.Lock()
	a.detach(p)
	a.mu.Unlock()
	a.leave(p)
}

// detach permanently stops a member's audio. [Service.leave] must follow. a.mu is held.
func (a *Service) detach(p *member) {
	if p.detached {
		return
	}
	s := p.whisper
	p.detached = true
	p.gate.Set(false)
	a.announce(p, false)
	unlist(a.bySeat, p.client.Seat, p)
	if p.isOpener() {
		a.events.Publish(s.users(), whisperEvent{Aside: s.id, Ended: true})
	}
}

// leave closes a detached member's media, removes it and notifies its client. No lock is held.
func (a *Service) leave(p *member) {
	if p.left.Swap(true) {
		return
	}
	p.seat.Abandon()
	final := p.whisper.object()
	final.Ended = true
	a.mu.Lock() // orders the end after the last update and before the next invitation
	defer a.mu.Unlock()
	delete(p.whisper.members, p.client.Session)
	if !p.isOpener() {
		a.await(p.whisper, p.client.User)
	}
	p.client.Send(noticeAside.Frame(Event{final}))
}
