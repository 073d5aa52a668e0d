// Package remotecontrol lets a hotkey tool press push-to-talk and toggle mute and deafen in a user's voice session, since a
// web page cannot see global keys. It authenticates with a token that can do nothing else.
//
// A press is a lease. Unless it is renewed, the client releases it, and so does the server.
package remotecontrol

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
)

// Actions. The values are part of the protocol.
const (
	press   = "press"
	release = "release"
	mute    = "mute"
	deafen  = "deafen"
	check   = "check"

	set        = "set"
	whisper    = "whisper"
	endWhisper = "end_whisper"
)

const (
	// kindFind and kindCommand are the RPCs that find a user's voice session on a node and send it a command.
	kindFind    = "remote session"
	kindCommand = "remote command"
	rpcTimeout  = 500 * time.Millisecond

	muteTimeout = 5 * time.Second
)

// Seat is what remote control needs of a client's seat in addition to [caller.Seat].
type Seat interface {
	// Update changes the participant's own state, and waits for the room's owner node or until ctx ends. It fails
	// outside a room. reply must not block.
	Update(ctx context.Context, change room.Change, reply func(room.Participant)) error
}

// Access applies the access policy. Its methods return protocol errors, and do not block.
type Access interface {
	// Check decides whether a user may do an action. It may take a room's lock.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// CheckIssuer decides whether the issuer of a credential may do an action.
	CheckIssuer(issuer policy.Issuer, action policy.Action, on caller.Target) error
}

// Config holds the dependencies of a Service. All are required.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	Records *records.Store
	Hub     *online.Hub
	Access  Access
	// Account returns the state of a user's account. It must not block.
	Account func(user string) (_ access.Account, known bool)
	// Network returns the network that a request is charged to.
	Network func(*http.Request) netip.Prefix
	// Changed is called on every node with a user whose token was created or revoked. It must not block.
	Changed func(user string)
	Guard   *task.Guard
	Log     *slog.Logger
}

// Service serves remote control. It is safe for concurrent use.
type Service struct {
	cfg  Config
	ctx  context.Context
	rate *quota.NetworkLimiter

	mu     sync.Mutex
	leases map[string]*lease // by user
}

// lease is a press of push-to-talk that has not ended.
type lease struct {
	client *online.Client
	timer  *time.Timer
	// opened means that the participant was muted before the press, so the press is why they are heard.
	opened bool
}

// New returns a Service that runs until ctx is done. Call it before the node joins the cluster.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg:    cfg,
		ctx:    ctx,
		rate:   quota.NewNetworkLimiter(time.Second/requestsPerSecond, requestBurst),
		leases: make(map[string]*lease),
	}
	rpc.Handle(cfg.Hub.Nodes, kindFind, func(_ context.Context, _ node.Process, user string) (location, error) {
		_, at := s.localSession(user)
		return at, nil
	})
	//nolint:contextcheck // a press expires after its request
	rpc.Handle(cfg.Hub.Nodes, kindCommand,
		func(_ context.Context, _ node.Process, c command) (outcome, error) { return s.deliver(c), nil })
	cfg.Records.Subscribe(func(changed []records.Record) {
		for _, r := range changed {
			if r.Kind == kindToken {
				s.end(r.Owner)
				cfg.Changed(r.Owner)
			}
		}
	})
	return s
}

// location says where a user's voice session is. It is sent between nodes as JSON.
type location struct {
	Node     node.Process `json:"node"`
	JoinedAt int64        `json:"joinedAt"` // Unix milliseconds; 0: there is no session
	// State is nil from a node of v0.2.0, which must get no action that it does not know: its clients would deafen.
	State *state `json:"state,omitempty"`
	// Away is set while the session has no connection. Its media may go on, but it gets no command.
	Away bool `json:"away,omitempty"`
}

// precedes reports whether a command goes to this session rather than to another.
func (l location) precedes(other location) bool {
	if l.JoinedAt == 0 || other.JoinedAt == 0 || l.Away == other.Away {
		return l.JoinedAt > other.JoinedAt
	}
	return other.Away
}

// command is an action for a user's voice session. It is sent between nodes as JSON.
type command struct {
	User   string        `json:"user"`
	Action string        `json:"action"`
	Hold   time.Duration `json:"hold"`         // of a press or a whisper
	On     *bool         `json:"on,omitempty"` // the state that a toggle is meant to reach
}

// silences reports whether the command mutes or deafens a session that is in some state.
func (c command) silences(now *state) bool {
	isOn := map[string]bool{mute: now.Muted, deafen: now.Deafened}
	before, toggles := isOn[c.Action]
	if c.On != nil {
		return toggles && *c.On
	}
	return toggles && !before
}

// outcome is the result of a command on one node. It is sent between nodes as JSON.
type outcome struct {
	Found   bool        `json:"found"`             // the user has a voice session
	Refusal *wire.Error `json:"refusal,omitempty"` // why the command has no effect there
}

// localSession returns the user's client on this node that joined a room last, or nil. A connected one comes first.
func (s *Service) localSession(user string) (found *online.Client, at location) {
	connected := s.cfg.Hub.Of(user)
	for _, c := range s.cfg.Hub.Known(user) {
		p, err := c.Seat.Participant()
		if err != nil || !c.SupportsRemote {
			continue
		}
		here := location{s.cfg.Hub.Nodes.Self(), p.JoinedAt.UnixMilli(), stateOf(p), !slices.Contains(connected, c)}
		if here.precedes(at) {
			found, at = c, here
		}
	}
	return found, at
}

// release ends a press on all nodes, since the user may have joined a room elsewhere since.
func (s *Service) release(ctx context.Context, user string) outcome {
	c := command{User: user, Action: release}
	here := s.deliver(c) //nolint:contextcheck // a press expires after its request
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	return cmp.Or(append(rpc.CallAll[outcome](ctx, s.cfg.Hub.Nodes, kindCommand, c), here)...)
}

// find returns the session in the cluster that the user has joined last.
func (s *Service) find(ctx context.Context, user string) location {
	_, newest := s.localSession(user)
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	for _, at := range rpc.CallAll[location](ctx, s.cfg.Hub.Nodes, kindFind, user) {
		if at.precedes(newest) {
			newest = at
		}
	}
	return newest
}

// route delivers a command to the session at a location.
func (s *Service) route(ctx context.Context, at location, c command) outcome {
	nodes := s.cfg.Hub.Nodes
	if at.JoinedAt == 0 || at.Node == nodes.Self() {
		return s.deliver(c) //nolint:contextcheck // a press expires after its request
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	result, err := rpc.Call[outcome](ctx, nodes, at.Node, kindCommand, c)
	if err != nil {
		return outcome{Refusal: wire.Unavailable("the node of your voice session did not respond")}
	}
	return result
}

type controlEvent struct {
	// `mute` and `deafen` toggle. Only a participant with the attribute `inputMode` gets `whisper` and `end_whisper`.
	Action string `json:"action" enum:"press,release,mute,deafen,whisper,end_whisper"`
	// For `press` and `whisper`: the milliseconds after which the client must end it, unless another one renews it.
	Hold int64 `json:"hold,omitempty"`
	// For `mute` and `deafen`: the state that is wanted. A client that has it already should not toggle.
	On *bool `json:"on,omitempty"`
}

// The user's remote control acts. Only clients that connected with `remote` get it.
const noticeControl wire.Notice[controlEvent] = "remote_control"

// The user has pressed their remote control, and cannot be heard. Only clients that connected with `remote` get it.
const noticeRefused wire.Notice[controlEvent] = "remote_refused"

// refusal returns why an action cannot open a participant's microphone, or nil. Toggling mute also undeafens.
func (s *Service) refusal(c *online.Client, p room.Participant, action string) *wire.Error {
	who := caller.Viewer{Identity: c.Identify(), Network: c.Network}
	denied, _ := errors.AsType[*wire.Error](s.cfg.Access.Check(who, c.Seat, policy.Speak, caller.Target{}))
	now := stateOf(p)
	switch {
	case action == deafen || action == endWhisper:
	case action == whisper: // the client must withhold the microphone from the room in any case
	case denied != nil:
		return denied
	case action == press && now.Deafened:
		return wire.Conflict("you cannot speak: you are deafened")
	case action == press && now.InputMode == pushToTalk && now.Muted:
		return wire.Conflict("you cannot speak: you are muted")
	}
	return nil
}

// deliver sends a command to the user's voice session on this node.
func (s *Service) deliver(c command) outcome {
	client, at := s.localSession(c.User)
	if c.Action == release {
		s.end(c.User)
		return outcome{Found: client != nil && !at.Away}
	}
	if client == nil {
		return outcome{}
	}
	p, _ := client.Seat.Participant()
	if !p.Muted && c.silences(at.State) {
		// After the notification, which toggles. The client's connection may be down or stalled while its media flows.
		defer s.mute(c.User, client)
	}
	if at.Away {
		return outcome{Found: true, Refusal: errAway()}
	}
	if err := s.refusal(client, p, c.Action); err != nil {
		client.Send(online.NoSender, noticeRefused.Frame(controlEvent{Action: c.Action}))
		return outcome{Found: true, Refusal: err}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.leases[c.User]
	if before != nil && before.client != client { // it ends by its own timer
		before = nil
	}
	// A press renews it, and after a toggle the microphone is the user's choice.
	if before != nil && (c.Action == press || c.Action == mute) {
		before.timer.Stop()
		delete(s.leases, c.User)
	}
	if c.Action == press {
		l := &lease{client: client, opened: p.Muted || before != nil && before.opened}
		l.timer = time.AfterFunc(c.Hold, func() { s.cfg.Guard.Run(func() { s.expire(c.User, l) }) })
		s.leases[c.User] = l
	}
	client.Send(online.NoSender, noticeControl.Frame(controlEvent{c.Action, c.Hold.Milliseconds(), c.On}))
	return outcome{Found: true}
}

// end releases a user's press, if there is one. The client mutes itself.
func (s *Service) end(user string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.leases[user]; l != nil {
		l.timer.Stop()
		delete(s.leases, user)
		l.client.Send(online.NoSender, noticeControl.Frame(controlEvent{Action: release}))
	}
}

// expire ends a press whose release was lost. The server mutes too, in case the client is frozen or disconnected.
func (s *Service) expire(user string, l *lease) {
	s.mu.Lock()
	if s.leases[user] == l {
		delete(s.leases, user)
	}
	l.client.Send(online.NoSender, noticeControl.Frame(controlEvent{Action: release}))
	s.mu.Unlock()
	if l.opened {
		s.mute(user, l.client)
	}
}

// mute mutes a participant without their client.
func (s *Service) mute(user string, client *online.Client) {
	ctx, cancel := context.WithTimeout(s.ctx, muteTimeout)
	defer cancel()
	seat := s.cfg.SeatOf(client.Seat)
	if err := seat.Update(ctx, room.Change{Muted: new(true)}, func(room.Participant) {}); err != nil {
		s.cfg.Log.Debug("failed to mute for a remote control", "user", user, "err", err) // usually, they have left
	}
}
