package live

import (
	"context"
	"crypto/rand"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// Room returns the name of the session's room, "" outside of a room.
func (s *Seat) Room() string {
	if m := s.current(); m != nil {
		return m.room.name
	}
	return ""
}

// read calls f with the session's participant and the room model, under the room lock.
func (s *Seat) read(f func(room.Participant, *room.Room)) error {
	m := s.current()
	if m == nil {
		return replica.ErrNotSeated
	}
	m.room.mu.Lock()
	defer m.room.mu.Unlock()
	p, err := m.room.check(m, s)
	if err == nil {
		f(p, m.room.replica.Room())
	}
	return err
}

// Participant returns the session's participant.
func (s *Seat) Participant() (p room.Participant, err error) {
	err = s.read(func(own room.Participant, _ *room.Room) { p = own })
	return p, err
}

// State returns the session's participant together with its room.
func (s *Seat) State() (p room.Participant, info room.Info, err error) {
	err = s.read(func(own room.Participant, model *room.Room) { p, info = own, model.Info() })
	return p, info, err
}

// MayInvite reports whether all participants of the session's room may invite others.
func (s *Seat) MayInvite() (may bool) {
	// Outside of a room, may stays false.
	_ = s.read(func(_ room.Participant, model *room.Room) { may = model.Info().Inviting })
	return may
}

// RoomWith returns the name of the session's room if user is also in it, or "".
func (s *Seat) RoomWith(user string) (name string) {
	_ = s.read(func(_ room.Participant, model *room.Room) { // outside of a room it stays ""
		if _, here := model.ByUser(user); here {
			name = model.Info().Name
		}
	})
	return name
}

// History returns messages of the room, see [room.Room.History].
func (s *Seat) History(before, after, limit int) (messages []room.Message, err error) {
	err = s.read(func(_ room.Participant, model *room.Room) { messages = model.History(before, after, limit) })
	return messages, err
}

// execute submits a command for the session's participant to the owner node and waits for the outcome. If then is not
// nil, it runs before any later event is delivered.
func (s *Seat) execute(ctx context.Context, c replica.Command, then func(replica.Outcome)) error {
	m := s.current()
	if m == nil {
		return replica.ErrNotSeated
	}
	return m.room.request(ctx, func() (*request, error) {
		if _, err := m.room.check(m, s); err != nil {
			return nil, err
		}
		c.Session, c.Participant = s.session, m.id
		if c.Moderation != nil {
			c.Moderation.By = m.id
		}
		return &request{command: c, then: then}, nil
	})
}

// Receipt confirms a moderation request.
type Receipt struct {
	At      time.Time // unique per target
	Unsaved bool      // see replica.Outcome
}

// Posted confirms a message.
type Posted struct {
	room.Message

	Unsaved bool // see replica.Outcome
}

func postedOf(o replica.Outcome) Posted {
	switch {
	case o.Repeated != nil:
		return Posted{*o.Repeated, o.Unsaved}
	case len(o.Messages) > 0:
		return Posted{o.Messages[0], o.Unsaved}
	}
	return Posted{Unsaved: o.Unsaved}
}

// Unsaved reports whether the session's room has messages or restrictions that no other node of the cluster has yet.
func (s *Seat) Unsaved() bool {
	m := s.current()
	if m == nil {
		return false
	}
	m.room.mu.Lock()
	defer m.room.mu.Unlock()
	return m.room.core().IsOnlyCopy()
}

// SendChat broadcasts a message to the room. If the participant has used the nonce before, nothing is sent and reply
// gets the original message. automatic marks a bot's message.
func (s *Seat) SendChat(ctx context.Context, text, nonce string, automatic bool, reply func(Posted)) error {
	if nonce == "" {
		// The command may be resubmitted after a failover, so every message needs a nonce. Client nonces never start
		// with a zero byte.
		nonce = "\x00" + rand.Text()
	}
	return s.execute(ctx, replica.Command{Kind: replica.Chat, Text: text, Nonce: nonce, Automatic: automatic},
		func(o replica.Outcome) { reply(postedOf(o)) })
}

// Update changes the participant's own state, such as muted.
func (s *Seat) Update(ctx context.Context, change room.Change, reply func(room.Participant)) error {
	if change.KeyPackage != nil && s.agent.Load() {
		return errAgent
	}
	return s.execute(ctx, replica.Command{Kind: replica.Update, Change: &change}, func(o replica.Outcome) {
		reply(o.Participant)
	})
}

// Moderate performs a moderation request as the session's participant; o.By is filled in. reply gets the target's
// previous state, and must not block.
func (s *Seat) Moderate(ctx context.Context, o room.ModerationRequest, reply func(about Person, r Receipt)) error {
	return s.execute(ctx, replica.Command{Kind: replica.Moderate, Moderation: &o}, func(o replica.Outcome) {
		reply(moderationTarget(o), Receipt{time.UnixMilli(o.Entry.Time), o.Unsaved})
	})
}

// Renew applies the role of a refreshed token and updates the participant's address.
func (s *Seat) Renew(ctx context.Context, who room.JoinRequest) error {
	return s.execute(ctx, replica.Command{Kind: replica.Renew, Join: &replica.JoinParams{Request: who}}, nil)
}

// SetRole changes the participant's role without recording a decision. basis is the room's last decision about their
// user, as the caller knows it: if the owner node has a later one, nothing changes.
func (s *Seat) SetRole(ctx context.Context, role room.Role, basis room.Decision) error {
	override := room.RoleOverride{Role: role, Decision: basis}
	return s.execute(ctx, replica.Command{Kind: replica.Override, Override: &override}, nil)
}

// Negotiate answers a subsequent SDP offer. An offer from a new PeerConnection replaces the participant's media.
func (s *Seat) Negotiate(ctx context.Context, offer sfu.Offer, reply func(answer string, slots []sfu.Slot)) error {
	if s.agent.Load() {
		return errAgent
	}
	m := s.current()
	if m == nil {
		return replica.ErrNotSeated
	}
	return m.room.negotiate(ctx, s, m, offer, reply)
}

// leaveTimeout limits the wait for the owner node. The participant leaves regardless.
const leaveTimeout = 2 * time.Second

// Leave removes the participant from the named room, or from any room if name is "". The session gets no events from
// the room after Leave returns. It returns false if the session was not in that room.
func (s *Seat) Leave(ctx context.Context, name string) bool {
	m := s.current()
	if m == nil || name != "" && m.room.name != name {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	_ = m.room.request(ctx, func() (*request, error) { // the member is removed even on error
		if _, err := m.room.check(m, s); err != nil {
			return nil, err
		}
		m.depart()
		return s.requestFor(m, replica.Leave), nil
	})
	m.room.do(func() {
		if _, err := m.room.check(m, s); err == nil {
			m.room.remove(m)
			m.room.abandon(m.id, s.session)
		}
	})
	return true
}

// post submits a command for the session's participant, if any, without waiting for the outcome.
func (s *Seat) post(kind replica.Kind) {
	m := s.current()
	if m == nil {
		return
	}
	m.room.do(func() {
		if _, err := m.room.check(m, s); err != nil {
			return
		}
		m.room.post(s.requestFor(m, kind))
		if kind == replica.Leave && m.room.members[m.id] == m {
			m.room.remove(m)
		}
	})
}

// Disconnect marks the session as disconnected but resumable. It does not block on other nodes.
func (s *Seat) Disconnect() { s.post(replica.Disconnect) }

// Abandon removes the participant of a disconnected session. It does not block on other nodes.
func (s *Seat) Abandon() { s.post(replica.Leave) }

// Expire removes the participants of the session's room whose grace period has ended.
func (s *Seat) Expire() {
	if m := s.current(); m != nil {
		m.room.do(func() {
			if !m.room.ended && m.room.replica != nil {
				m.room.post(&request{command: replica.Command{Kind: replica.Expire}})
			}
		})
	}
}
