package voicewhisper

import (
	"cmp"
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/sfu"
)

// Methods returns the service's protocol methods.
func (a *Service) Methods() []caller.Method {
	return []caller.Method{
		caller.Serve[beginResult]("aside", a.begin, wire.NeedsConnection),
		caller.Serve[joinResult]("join_aside", a.join, wire.NeedsConnection),
		caller.Serve[struct{}]("speak_aside", a.speak, wire.NeedsConnection),
		caller.Serve[struct{}]("leave_aside", a.leaveWhisper, wire.NeedsConnection),
	}
}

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
	s := scope{commit: in.Commit}
	if in.Commit != "" {
		if err := caller.CheckOpaque("commit", in.Commit, maxCommit); err != nil {
			return s, err
		}
	}
	if in.Commit != "" || c.Grants.Whisper == identity.WhisperRoom {
		s.within = c.Seat.Room()
	}
	return s, nil
}

// beginResult is an AsideResult of the protocol: a voice whisper that has started.
type beginResult struct {
	// The SDP answer.
	Answer string `json:"answer"`
	Aside  Object `json:"aside"`
}

// begin starts a voice whisper to the given users. It ends the session's previous one.
func (a *Service) begin(ctx context.Context, c caller.Caller, in beginParams) (caller.Continuation, error) {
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
		if err := c.MayWhisper(user); err != nil {
			return nil, err
		}
	}
	own, err := c.Seat.Participant()
	if err != nil {
		return nil, err
	}
	heardIn, err := scopeOf(c, in)
	if err := cmp.Or(err, a.mayJoin(own, c.Seat, heardIn), mayTalk(own)); err != nil {
		return nil, err
	}
	client, err := a.clientOf(c)
	if err != nil {
		return nil, err
	}
	if wait := a.startRate.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	return func() (any, error) {
		s := newWhisper(identity.NewID(), c.User, to, c.Session, heardIn)
		a.mu.Lock()
		for _, earlier := range a.bySeat[c.Seat] {
			if earlier.isOpener() {
				a.evict(earlier)
			}
		}
		a.byID[s.id] = s
		p := a.newMember(s, client, c.QuotaKey)
		a.mu.Unlock()
		answer, err := a.enter(ctx, p, c, in.Offer)
		if err != nil {
			return nil, err
		}
		now := s.object()
		now.People = append(now.People, Person{ID: c.User.ID, Name: c.User.Name})
		// Invite after responding, so that the response cannot be older than the first update.
		return caller.Last{Result: beginResult{answer, now}, Then: func() {
			a.responded(p, now)
			a.inviteMissing(s, nil)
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
func (a *Service) join(ctx context.Context, c caller.Caller, in joinParams) (caller.Continuation, error) {
	if in.Offer == "" {
		return nil, wire.Invalid("offer is empty")
	}
	s := a.find(in.Aside)
	if s == nil || !s.isFor(c.User.ID) {
		return nil, errNoWhisper
	}
	own, err := c.Seat.Participant()
	if err != nil {
		return nil, err
	}
	if err := a.mayJoin(own, c.Seat, s.scope); err != nil {
		return nil, err
	}
	client, err := a.clientOf(c)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		a.mu.Lock()
		p := s.members[c.Session]
		if p == nil && c.User.ID == s.from.ID || p != nil && p.detached || a.byID[s.id] != s {
			a.mu.Unlock()
			return nil, errNoWhisper
		}
		if p == nil && a.heardBy(c.Seat) >= maxHeard {
			a.mu.Unlock()
			return nil, wire.Conflict("this session already hears %d voice whispers: leave one first", maxHeard)
		}
		if p == nil {
			p = a.newMember(s, client, c.QuotaKey)
			delete(s.declined, c.User.ID)
		}
		a.mu.Unlock()
		answer, err := a.enter(ctx, p, c, in.Offer)
		if err != nil {
			return nil, err
		}
		return caller.Last{Result: joinResult{answer}, Then: func() { a.responded(p, Object{}) }}, nil
	}, nil
}

// responded enables updates once the client has the response to its request. known is the state in that response.
func (a *Service) responded(p *member, known Object) {
	a.mu.Lock()
	p.ready, p.shown = true, known
	a.mu.Unlock()
	a.changed(p.whisper)
}

var errNoWhisper = wire.NotFound("no such voice whisper")

// enter connects a member's media and returns the SDP answer.
func (a *Service) enter(ctx context.Context, p *member, c caller.Caller, offer string) (answer string, err error) {
	p.joining.Lock()
	defer p.joining.Unlock()
	own, err := c.Seat.Participant()
	if err == nil {
		a.mu.Lock()
		if p.own.ID == "" { // otherwise Updated has reported a state that is at least as new
			p.own = own
		}
		a.enforce(p)
		a.mu.Unlock()
		// Everyone is a speaker in the whisper's room: the gate follows the role in the session's room.
		_, err = a.Rooms.Join(ctx, p.seat, roomPrefix+p.whisper.id, live.JoinRequest{
			Who:   room.JoinRequest{User: c.User.ID, Name: c.User.Name, Role: room.Speaker, RoleFixed: true},
			Offer: &sfu.Offer{SDP: offer, Remote: c.HasRemoteOrigin()},
			Reply: func(j live.Joined) { answer = j.Answer },
		})
	}
	if err != nil && p.seat.Room() == "" {
		a.end(p)
		return "", err
	}
	if p.left.Load() { // the whisper ended in the meantime
		p.seat.Abandon()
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
func (a *Service) speak(_ context.Context, c caller.Caller, in speakParams) (caller.Continuation, error) {
	p, err := a.memberOf(c, in.Aside)
	if err != nil {
		return nil, err
	}
	outsiders := in.Speaking && p.hasOutsiders(participants([]*member{p}))
	a.mu.Lock()
	defer a.mu.Unlock()
	if p.detached {
		return nil, errNoWhisper
	}
	if in.Speaking {
		p.outsiders = outsiders
		if err = p.maySpeak(); err == nil && p.muted {
			p.muted, p.shown = false, Object{} // the client gets an update even if another mute follows
		}
	}
	p.speaking = in.Speaking && err == nil
	a.enforce(p)
	a.changed(p.whisper)
	return nil, err
}

type leaveParams struct {
	// The voice whisper's ID.
	Aside string `json:"aside"`
}

// leaveWhisper leaves a voice whisper, and the user is not invited to it again. If the session started the whisper, it
// ends for everyone.
func (a *Service) leaveWhisper(_ context.Context, c caller.Caller, in leaveParams) (caller.Continuation, error) {
	s := a.find(in.Aside)
	if s == nil || !s.isFor(c.User.ID) {
		return nil, errNoWhisper
	}
	a.mu.Lock()
	s.declined[c.User.ID] = true
	p := s.members[c.Session]
	a.mu.Unlock()
	if p != nil {
		a.end(p)
	}
	return nil, nil
}

func (a *Service) memberOf(c caller.Caller, id string) (*member, error) {
	if s := a.find(id); s != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		if p := s.members[c.Session]; p != nil {
			return p, nil
		}
	}
	return nil, errNoWhisper
}

// clientOf returns the connection that a request arrived on.
func (a *Service) clientOf(c caller.Caller) (*online.Client, error) {
	clients := a.Hub.Of(c.User.ID)
	i := slices.IndexFunc(clients, func(one *online.Client) bool { return one.Session == c.Session })
	if i < 0 {
		return nil, wire.Conflict("the connection is closed")
	}
	return clients[i], nil
}
