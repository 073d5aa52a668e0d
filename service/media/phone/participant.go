package phone

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/user/directory"
	"hubbub/service/voice/moves"
	"hubbub/sfu"
)

const (
	// muteAbove is the number of participants above which a caller joins muted.
	muteAbove = 20
	// commandTimeout is how long * waits for the key that completes a command.
	commandTimeout = 5 * time.Second
	// checkInterval is how often a call is checked against the access policy.
	checkInterval = time.Second
	// maxUnattended ends an outgoing call in a room with only phones, since it costs money.
	maxUnattended = time.Minute
)

// participant is a call's stay in one room, and its live.Client. It is confined to the session's goroutine, except for
// who, name, seat, the channels and cancel.
type participant struct {
	*session
	who     identity.Identity
	name    string              // of the room
	ticket  *ticket             // nil in a room that a host has moved the caller to
	inviter string              // the issuer of the call's ticket, also after a move
	lines   []identity.Identity // of the caller's number, including who
	seat    *live.Seat
	peer    *sfu.Peer
	changed chan struct{} // signals a change of the room
	moved   chan string   // the room that a host has moved the caller to
	end     context.CancelCauseFunc

	self      room.Participant
	published map[string]string // its attributes
	presence  presence
	// barred means that another line of the number is server muted or timed out. The room silences only that one.
	barred  bool
	notices []prompt.Name // that apply now
	// informing is closed once the caller has heard the notices that applied when they joined, or that waited while
	// they were on hold. Until then, nobody hears them. It is nil from then on.
	informing <-chan struct{}
	// lastNotice is closed once the latest notice after joining has been played.
	lastNotice <-chan struct{}
}

func (p *participant) QuotaKey() quota.Key               { return quota.Key{User: p.who.User.ID} }
func (p *participant) Connected() bool                   { return true }
func (p *participant) Notify([]byte)                     { task.Wake(p.changed) }
func (p *participant) AcceptsBatches() bool              { return true }
func (p *participant) LeftRoom(string, room.LeaveReason) {}
func (p *participant) Replaced()                         { p.end(endWith(prompt.Goodbye, "replaced by another call")) }
func (p *participant) Removed() {
	p.end(endWith(prompt.Removed, "removed or banned by a host"))
}
func (p *participant) Ended() { p.end(endWith(prompt.Goodbye, "left the room")) }

// attend keeps the caller in a room, and in those that hosts move them to, and returns why that has ended.
func (ss *session) attend(t ticket) error {
	users, _, err := ss.cfg.Rooms.Roster(ss.stay, t.Room)
	name, muted, greeting, invited := t.Room, err != nil || len(users) > muteAbove, prompt.Joined, &t
	for {
		p := &participant{
			session: ss, name: name, ticket: invited, inviter: ss.cfg.Grants.IssuerOf(t.grant()).User,
			changed: make(chan struct{}, 1), moved: make(chan string, 1), presence: newPresence(),
		}
		next, err := p.visit(muted, greeting, t.isOutgoing())
		if err != nil {
			return err
		}
		name, muted, greeting, invited = next, p.self.Muted, prompt.Moved, nil
	}
}

// visit joins the room, and returns after leaving it: with the next room, or with why the call ends.
func (p *participant) visit(muted bool, greeting prompt.Name, outgoing bool) (next string, err error) {
	ctx, end := context.WithCancelCause(p.stay)
	defer end(nil)
	p.room, p.end, p.seat = p.name, end, live.NewSeat(identity.NewID(), p, live.Origin{})
	defer func() {
		p.seat.SetLeaveReason(objects.LeaveReasonOf(err))
		p.seat.Leave(context.WithoutCancel(ctx), "")
	}()
	if err := p.join(ctx, muted); err != nil {
		return "", cmp.Or(context.Cause(p.stay), refusal(err))
	}
	// If the invited room has just ended, the join has opened a new one.
	if p.ticket != nil && !p.pins.exists(ctx, p.ticket.destination) {
		return "", endWith(prompt.Refused, "the room has ended")
	}
	// Only since the join does this node know an ephemeral room's decisions.
	if err := p.recheck(); err != nil {
		return "", &farewell{prompt.Refused, err}
	}
	if !p.joined && p.onJoined != nil {
		p.onJoined()
	}
	p.joined = true
	defer p.register()()
	p.earpiece.Interrupt()
	p.earpiece.Listen(p.peer.Router(), p.self.ID)
	defer p.earpiece.Listen(nil, "")
	defer p.earpiece.SetSpeaking(false)
	defer p.microphone.Connect(nil)
	if err := p.greet(greeting); err != nil {
		return "", err
	}
	return p.run(ctx, outgoing)
}

func (p *participant) join(ctx context.Context, muted bool) (err error) {
	if p.who, p.lines, err = p.admit(ctx, p.call.Party, p.name); err != nil {
		return err
	}
	if err := p.recheck(); err != nil {
		return err
	}
	p.defaultName = cmp.Or(p.defaultName, defaultName(p.call.Party, p.who.User.ID))
	p.who.User.Name = p.defaultName
	_, err = p.cfg.Join(ctx, p.seat, p.name, live.JoinRequest{
		Who:   p.joinRequest(p.name, p.shown(), p.ticket != nil && p.ticket.isOutgoing()),
		Offer: &sfu.Offer{Endpoint: sfu.Gateway},
		Muted: &muted,
		Reply: func(j live.Joined) { p.self = j.Participant },
	})
	if err != nil {
		return err
	}
	if p.peer = p.seat.Peer(); p.peer == nil {
		return errors.New("replaced by another call")
	}
	return nil
}

// recheck returns an error once the caller may not stay, and updates barred. An outage does not end a call.
func (p *participant) recheck() error {
	if r, _ := p.cfg.Catalog.Find(p.name); r.TextOnly {
		return errTextOnly
	}
	silenced, err := p.checkLines(p.lines, p.name)
	if err == nil && p.ticket != nil {
		err = p.cfg.checkTicket(*p.ticket)
	} else if err == nil && p.inviter != "" && p.cfg.Access.RestrictionsOf(p.inviter, "")&policy.ServerBan != 0 {
		err = wire.Forbidden("whoever invited this caller is banned from the server")
	}
	if err != nil && objects.ErrorOf(err).Code != http.StatusServiceUnavailable {
		return err
	}
	p.barred = slices.ContainsFunc(silenced, func(line identity.Identity) bool { return line.User != p.who.User })
	return nil
}

// refusal returns the prompt for a failed join.
func refusal(err error) error {
	switch e := objects.ErrorOf(err); {
	case e.Data.Locked:
		return &farewell{prompt.Locked, err}
	case e.Data.Reason == wire.RoomFull.Reason:
		return &farewell{prompt.Full, err}
	}
	return &farewell{prompt.Refused, err}
}

// greet queues the notices, and then the instructions.
func (p *participant) greet(greeting prompt.Name) error {
	self, info, err := p.seat.State()
	if err != nil {
		return &farewell{prompt.Goodbye, err}
	}
	p.self, p.notices = self, noticesFor(info, nil)
	for _, notice := range p.notices {
		p.informing = p.play(notice)
	}
	if p.play(greeting); !self.MayPublish() {
		p.play(prompt.Muted)
	}
	task.Wake(p.changed)
	return nil
}

// noticesFor returns the notices that apply after those before. No prompt says that transcription has ended, so its
// notice holds for the caller's stay, however often members turn captions off and on.
func noticesFor(info room.Info, before []prompt.Name) (notices []prompt.Name) {
	if info.Recording.ID != "" {
		notices = append(notices, prompt.Recorded)
	}
	if info.Transcribed() || slices.Contains(before, prompt.Transcribed) {
		notices = append(notices, prompt.Transcribed)
	}
	if info.Broadcast.OrNil() != nil {
		notices = append(notices, prompt.Broadcast)
	}
	return notices
}

// run serves the caller's keys and follows the room.
func (p *participant) run(ctx context.Context, outgoing bool) (next string, err error) {
	check := time.NewTicker(checkInterval)
	defer check.Stop()
	var starAt time.Time
	for attendedAt := time.Now(); ; {
		select {
		case <-ctx.Done():
			return "", context.Cause(ctx)
		case <-p.peer.Done():
			if ctx.Err() == nil {
				p.end(endWith(prompt.Goodbye, "media has failed"))
			}
		case next = <-p.moved:
			return next, nil
		case <-p.changed:
			p.follow(ctx)
		case <-p.informing:
			p.informing = nil
			p.follow(ctx)
		case key := <-p.call.Keys():
			if time.Since(starAt) < commandTimeout {
				p.command(ctx, key)
			}
			if starAt = (time.Time{}); key == '*' {
				starAt = time.Now()
			}
		case now := <-check.C:
			if err := p.recheck(); err != nil {
				return "", &farewell{prompt.Removed, err}
			}
			p.publishLine(ctx)
			p.followPresence()
			if p.barred || p.holdsUninformed() {
				p.follow(ctx)
			}
			if !outgoing || p.hasCompany() {
				attendedAt = now
			} else if now.Sub(attendedAt) >= maxUnattended {
				return "", endWith(prompt.Goodbye, "only phones are left in the room")
			}
		}
	}
}

// hasCompany reports whether anyone other than a phone is in the room.
func (p *participant) hasCompany() bool {
	return slices.ContainsFunc(p.seat.Participants(),
		func(other room.Participant) bool { return !identity.IsPhoneID(other.User) })
}

// command handles the key after *. The keys are those of Zoom.
func (p *participant) command(ctx context.Context, key byte) {
	var change room.Change
	switch key {
	case '6':
		change.Muted = new(!p.self.Muted)
	case '9':
		change.Hand = new(!p.self.Hand)
	default:
		return
	}
	p.earpiece.Interrupt()
	if change.Muted != nil && (!maySpeak(p.self) || p.barred) {
		p.play(prompt.CannotUnmute)
		return
	}
	_ = p.seat.Update(ctx, change, func(room.Participant) {}) // the caller hears no confirmation, and tries again
	p.follow(ctx)
}

func maySpeak(p room.Participant) bool { return p.Role != room.Listener && !p.Silenced() }

// follow applies the room's state to the call, and announces what has changed.
func (p *participant) follow(ctx context.Context) {
	self, info, err := p.seat.State()
	if err != nil {
		return // the room says why, or is recovering
	}
	if (self.Role == room.Listener || p.barred) && !self.Muted { // or a promotion would open the microphone
		_ = p.seat.Update(
			ctx,
			room.Change{Muted: new(true)},
			func(updated room.Participant) { self = updated },
		) // retried at the next change
	}
	before, notices := p.self, noticesFor(info, p.notices)
	// What is still queued may no longer be true.
	if self.MayPublish() != before.MayPublish() || self.Hand != before.Hand {
		p.earpiece.Interrupt()
	}
	for _, notice := range notices {
		if !slices.Contains(p.notices, notice) {
			p.earpiece.Interrupt()
			p.lastNotice = p.play(notice)
		}
	}
	if p.holdsUninformed() {
		p.informing, p.lastNotice = p.lastNotice, nil
	}
	p.self, p.notices = self, notices
	p.announce(before)
	p.followPresence()
	p.earpiece.SetSpeaking(self.MayPublish())
	if self.MayPublish() && !p.barred && p.informing == nil {
		p.microphone.Connect(p.peer)
	} else {
		p.microphone.Connect(nil)
	}
}

// holdsUninformed reports whether the caller is on hold, where prompts wait, and has not heard a notice.
func (p *participant) holdsUninformed() bool {
	select {
	case <-p.lastNotice:
		return false
	default:
		return p.lastNotice != nil && p.call.Line.Status().Held
	}
}

// announce plays the prompts for a change of the caller's own state.
func (p *participant) announce(before room.Participant) {
	switch after := p.self; {
	case after.MayPublish() && !before.MayPublish():
		p.play(prompt.Unmuted)
	case !after.MayPublish() && before.MayPublish():
		p.play(prompt.Muted)
	case maySpeak(after) && !maySpeak(before):
		p.play(prompt.MayUnmute)
	}
	switch {
	case p.self.Hand && !before.Hand:
		p.play(prompt.HandRaised)
	case !p.self.Hand && before.Hand:
		p.play(prompt.HandLowered)
	}
}

// register makes the participant movable, until the result is called.
func (p *participant) register() func() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.attendees[p] = struct{}{}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.attendees, p)
	}
}

// In returns the callers of this node in a room, for moves.
func (s *Service) In(name string) (all []moves.Gateway) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p := range s.attendees {
		if p.name != name {
			continue
		}
		all = append(all, moves.Gateway{Identity: p.shown(), Move: func(to string) error {
			if r, _ := s.cfg.Catalog.Find(to); r.TextOnly {
				return errTextOnly
			}
			select {
			case p.moved <- to:
				return nil
			default:
				return wire.Conflict("they are already being moved")
			}
		}})
	}
	return all
}

// Describe returns a caller of this node who is in a room. It does not block.
func (s *Service) Describe(user string) (directory.Connection, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p := range s.attendees {
		if p.who.User.ID == user {
			return directory.Connection{Name: p.shown().User.Name}, true
		}
	}
	return directory.Connection{}, false
}
