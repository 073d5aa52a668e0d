package voicewhisper

import (
	"cmp"
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/sfu"
)

type beginParams struct {
	// The recipients' user IDs.
	To []string `json:"to"`
	// The SDP offer of a dedicated PeerConnection, with a microphone and one slot per recipient.
	Offer string `json:"offer"`
	// The whisper's key, encrypted for the sender and each recipient. Required in end-to-end encrypted rooms, and
	// refused elsewhere.
	Commit string `json:"commit,omitempty"`
}

// maxCommit has room for the sender and maxRecipients.
const maxCommit = 1024

// scopeOf returns where a new whisper can be heard.
func scopeOf(c caller.Caller, in beginParams) (scope, error) {
	result := scope{commit: in.Commit}
	if in.Commit != "" {
		if err := caller.CheckOpaque("commit", in.Commit, maxCommit); err != nil {
			return result, err
		}
	}
	if in.Commit != "" || c.Grants.Whisper == identity.WhisperRoom {
		result.within = c.Seat.Room()
	}
	return result, nil
}

// beginResult is an AsideResult of the protocol: a voice whisper that has started.
type beginResult struct {
	// The SDP answer.
	Answer string `json:"answer"`
	Aside  Object `json:"aside"`
}

// begin starts a voice whisper to the given users. It ends the session's previous one.
func (s *Service) begin(ctx context.Context, c caller.Caller, in beginParams) (caller.Continuation, error) {
	to := slices.Compact(slices.Sorted(slices.Values(in.To)))
	switch {
	case len(to) == 0 || len(to) > maxRecipients:
		return nil, wire.Invalid("to has %d users, must be 1 to %d", len(to), maxRecipients)
	case slices.Contains(to, c.User.ID):
		return nil, wire.Invalid("to must not include yourself")
	case in.Offer == "":
		return nil, wire.Invalid("offer is empty")
	}
	for _, user := range to {
		if err := identity.CheckIdentifier("to", user); err != nil {
			return nil, err
		}
		if err := c.May(policy.VoiceWhisper, caller.Target{Recipient: user}); err != nil {
			return nil, err
		}
	}
	own, err := c.Seat.Participant()
	if err != nil {
		return nil, err
	}
	heardIn, err := scopeOf(c, in)
	if err := cmp.Or(err, mayTalk(own), s.mayJoin(own, c.Seat, heardIn)); err != nil {
		return nil, err
	}
	client, err := s.clientOf(c)
	if err != nil {
		return nil, err
	}
	if wait := s.startRate.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	return func() (any, error) {
		w := newWhisper(identity.NewID(), c.User, to, c.Session, heardIn)
		s.mu.Lock()
		for _, earlier := range s.bySeat[c.Seat] {
			if earlier.isOpener() {
				s.evict(earlier)
			}
		}
		s.byID[w.id] = w
		m := s.newMember(w, client, c.QuotaKey)
		s.mu.Unlock()
		answer, err := s.enter(ctx, m, c, in.Offer)
		if err != nil {
			return nil, err
		}
		started := w.object()
		started.People = append(started.People, Person{ID: c.User.ID, Name: c.User.Name})
		// Invite after responding, so that the response cannot be older than the first update.
		return caller.Last{Result: beginResult{answer, started}, Then: func() {
			s.responded(m, started)
			s.inviteMissing(w, nil)
		}}, nil
	}, nil
}

type joinParams struct {
	// The voice whisper's ID.
	Aside string `json:"aside"`
	// As for `aside`.
	Offer string `json:"offer"`
}

// joinResult is an AsideAnswer of the protocol.
type joinResult struct {
	// The SDP answer.
	Answer string `json:"answer"`
}

// join joins a voice whisper addressed to the user, or replaces the session's media connection to it.
func (s *Service) join(ctx context.Context, c caller.Caller, in joinParams) (caller.Continuation, error) {
	if in.Offer == "" {
		return nil, wire.Invalid("offer is empty")
	}
	w := s.find(in.Aside)
	if w == nil || !w.isFor(c.User.ID) || s.isShielded(c.Seat, w.from.ID) {
		return nil, errNoWhisper
	}
	own, err := c.Seat.Participant()
	if err != nil {
		return nil, err
	}
	if err := s.mayJoin(own, c.Seat, w.scope); err != nil {
		return nil, err
	}
	client, err := s.clientOf(c)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		s.mu.Lock()
		m := w.members[c.Session]
		if m == nil && c.User.ID == w.from.ID || m != nil && m.detached || s.byID[w.id] != w {
			s.mu.Unlock()
			return nil, errNoWhisper
		}
		if m == nil && s.heardBy(c.Seat) >= maxHeard {
			s.mu.Unlock()
			return nil, wire.Conflict("this session already hears %d voice whispers: leave one first", maxHeard)
		}
		if m == nil {
			m = s.newMember(w, client, c.QuotaKey)
			delete(w.declined, c.User.ID)
		}
		s.mu.Unlock()
		answer, err := s.enter(ctx, m, c, in.Offer)
		if err != nil {
			return nil, err
		}
		return caller.Last{Result: joinResult{answer}, Then: func() { s.responded(m, Object{}) }}, nil
	}, nil
}

// responded enables updates once the client has the response to its request. known is the state in that response.
func (s *Service) responded(m *member, known Object) {
	s.mu.Lock()
	m.ready, m.shown = true, known
	s.mu.Unlock()
	s.changed(m.whisper)
}

var errNoWhisper = wire.NotFound("no such voice whisper")

// enter connects a member's media and returns the SDP answer.
func (s *Service) enter(ctx context.Context, m *member, c caller.Caller, offer string) (answer string, err error) {
	m.joining.Lock()
	defer m.joining.Unlock()
	own, err := c.Seat.Participant()
	if err == nil {
		denial := m.askPolicy()
		s.mu.Lock()
		m.denial = denial
		if m.own.ID == "" { // otherwise Updated has reported a state that is at least as new
			m.own = own
		}
		s.enforce(m)
		s.mu.Unlock()
		// Everyone is a speaker in the whisper's room: the gate follows the role in the session's room.
		_, err = s.Join(ctx, m.seat, roomPrefix+m.whisper.id, live.JoinRequest{
			Who:   room.JoinRequest{User: c.User.ID, Name: c.User.Name, Role: room.Speaker, RoleFixed: true},
			Offer: &sfu.Offer{SDP: offer, Remote: c.HasRemoteOrigin(), From: c.Address},
			Reply: func(j live.Joined) { answer = j.Answer },
		})
	}
	if err != nil && m.seat.Room() == "" {
		s.end(m)
		return "", err
	}
	if m.left.Load() { // the whisper ended in the meantime
		m.seat.Abandon()
		return "", errNoWhisper
	}
	return answer, err
}

type speakParams struct {
	// The voice whisper's ID.
	Aside    string `json:"aside"`
	Speaking bool   `json:"speaking"`
}

// speak signals that the user starts or stops whispering. An error means that their audio is not forwarded.
func (s *Service) speak(_ context.Context, c caller.Caller, in speakParams) (caller.Continuation, error) {
	m, err := s.memberOf(c, in.Aside)
	if err != nil {
		return nil, err
	}
	outsiders := in.Speaking && m.hasOutsiders(participants([]*member{m}))
	denial := m.askPolicy()
	s.mu.Lock()
	defer s.mu.Unlock()
	if m.detached {
		return nil, errNoWhisper
	}
	if in.Speaking {
		m.outsiders, m.denial = outsiders, denial
		if err = m.maySpeak(); err == nil && m.muted {
			m.muted, m.shown = false, Object{} // the client gets an update even if another mute follows
		}
	}
	m.speaking = in.Speaking && err == nil
	s.enforce(m)
	s.changed(m.whisper)
	return nil, err
}

type leaveParams struct {
	// The voice whisper's ID.
	Aside string `json:"aside"`
	// Keep inviting the user. Set it unless they chose to leave, for example before a reload.
	Temporary bool `json:"temporary,omitempty"`
}

// leaveWhisper leaves a voice whisper. Unless that is temporary, the user is not invited to it again. If the session
// started the whisper, it ends for everyone.
func (s *Service) leaveWhisper(_ context.Context, c caller.Caller, in leaveParams) (caller.Continuation, error) {
	w := s.find(in.Aside)
	if w == nil || !w.isFor(c.User.ID) {
		return nil, errNoWhisper
	}
	s.mu.Lock()
	if !in.Temporary {
		w.declined[c.User.ID] = true
	}
	m := w.members[c.Session]
	s.mu.Unlock()
	if m != nil {
		s.end(m)
	}
	return nil, nil
}

func (s *Service) memberOf(c caller.Caller, id string) (*member, error) {
	if w := s.find(id); w != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		if m := w.members[c.Session]; m != nil {
			return m, nil
		}
	}
	return nil, errNoWhisper
}

// clientOf returns the connection that a request arrived on.
func (s *Service) clientOf(c caller.Caller) (*online.Client, error) {
	clients := s.Hub.Of(c.User.ID)
	i := slices.IndexFunc(clients, func(one *online.Client) bool { return one.Session == c.Session })
	if i < 0 {
		return nil, wire.Conflict("the connection is closed")
	}
	return clients[i], nil
}
