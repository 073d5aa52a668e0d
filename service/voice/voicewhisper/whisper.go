// Package voicewhisper implements voice whispers ("asides" in the protocol): private audio to selected users, whichever
// rooms they are in.
//
// Like a call, each whisper has its own room, and each member has a separate media connection to it. Its packets
// therefore cannot leak into the sender's room, on any node or at any time. That room also relays the audio between
// nodes.
//
// [Service] handles the methods. A [member] represents a session in the whisper's room. nodes.go has the inter-node
// events, policy.go decides who may hear and be heard, and invite.go repeats invitations.
package voicewhisper

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
)

const (
	// maxRecipients limits the recipients of one whisper.
	maxRecipients = 8
	// maxHeard limits the whispers that a session hears concurrently.
	maxHeard = 8
	// Rate limit for starting whispers, per network.
	startsPerSecond = 1
	startsBurst     = 30
)

// Values of a room's "asides" setting.
const (
	Hidden = "hidden" // others cannot tell that a participant is whispering
	Shown  = "shown"  // everyone in the room sees who is whispering
	Off    = "off"    // participants can neither send nor hear whispers
)

// roomPrefix starts the name of a whisper's room. It extends the prefix of call rooms, which every release hides from
// listings and refuses to join by name.
const roomPrefix = "call:aside:"

// IsRoom reports whether a room belongs to a voice whisper.
func IsRoom(name string) bool { return strings.HasPrefix(name, roomPrefix) }

// Access applies the access policy.
type Access interface {
	// Check returns a protocol error unless a user may do an action. It does not block, but may take a room's lock.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// RestrictionsOf returns a user's restrictions on the server and in a room, which may be "". It blocks like Check.
	RestrictionsOf(user, room string) policy.Restriction
	// Watch has f called whenever a result of Check may have changed. f must not block.
	Watch(f func())
}

// Config holds the dependencies of a Service.
type Config struct {
	// HasBlocked reports whether a user has blocked another. It must not block.
	HasBlocked func(user, other string) bool

	Access Access
	Hub    *online.Hub
	// Join adds a seat to a room, or renegotiates its media if it is there already. It waits for the room's owner node
	// or until ctx ends, and calls j.Reply before it succeeds.
	Join func(ctx context.Context, seat *live.Seat, room string, j live.JoinRequest) (entered bool, err error)
	// Observe registers the observer of all rooms. New calls it once.
	Observe func(live.Observer)
	// Mode returns a room's setting: Hidden, Shown or Off. It must not block.
	Mode  func(room string) string
	Tasks *task.Group // owns all goroutines
}

// Service manages the voice whispers with members on this node. It is safe for concurrent use.
type Service struct {
	Config

	events     *online.Topic[whisperEvent]
	indicators *online.Topic[indicator]
	retries    *online.Topic[retry]
	startRate  *quota.NetworkLimiter

	// mu may be acquired under a room's lock, so rooms must not be called while it is held.
	mu      sync.Mutex
	byID    map[string]*whisper
	bySeat  map[caller.Seat][]*member // by the session's seat in its room
	awaited map[string][]*whisper     // by recipient: whispers that the user cannot currently hear
}

// New starts the service, which runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		Config: cfg, startRate: quota.NewNetworkLimiter(time.Second/startsPerSecond, startsBurst),
		byID: make(map[string]*whisper), bySeat: make(map[caller.Seat][]*member), awaited: make(map[string][]*whisper),
	}
	cfg.Observe(s)
	s.retries = online.Subscribe(cfg.Hub, kindRetry, rpc.Momentary, s.onRetry)
	s.events = online.Subscribe(cfg.Hub, kindAside, rpc.Momentary, s.onEvent)
	s.indicators = online.Subscribe(cfg.Hub, kindWhispering, rpc.Momentary, s.onIndicator)
	stale := make(chan struct{}, 1)
	cfg.Access.Watch(func() { task.Wake(stale) })
	cfg.Tasks.Loop(ctx, func() { s.recheckLoop(ctx, stale) })
	cfg.Tasks.Loop(ctx, func() { task.Every(ctx, inviteInterval, s.watch) })
	return s
}

// whisper is one voice whisper, from one user to several.
type whisper struct {
	scope

	id     string
	from   identity.User
	to     []string // user IDs
	opener string   // the session that started it, on any node
	stale  atomic.Bool

	// Guarded by Service.mu:
	members   map[string]*member // local members, by session
	speaking  map[string]bool    // by user
	declined  map[string]bool    // local users who left and are not invited again
	invitedAt time.Time          // when local users were last invited
	present   []room.Participant // as of the last update
}

// scope determines the rooms in which a whisper can be heard.
type scope struct {
	// within is the room that end-to-end encryption or the opener's `whisper: room` grant confines it to; "" if there
	// is none.
	within string
	// commit is the whisper's key, encrypted for each of its users; "" if it is not end-to-end encrypted.
	commit string
}

func newWhisper(id string, from identity.User, to []string, opener string, heardIn scope) *whisper {
	return &whisper{
		id: id, from: from, to: to, opener: opener, scope: heardIn, invitedAt: time.Now(),
		members: make(map[string]*member), speaking: make(map[string]bool), declined: make(map[string]bool),
	}
}

// users returns the IDs of the sender and the recipients.
func (w *whisper) users() []string { return append([]string{w.from.ID}, w.to...) }

// isFor reports whether a user is the sender or a recipient.
func (w *whisper) isFor(user string) bool { return user == w.from.ID || slices.Contains(w.to, user) }

// Object is an Aside of the protocol: a voice whisper, which only selected users hear.
type Object struct {
	ID string `json:"id"`
	// The user who started it.
	From identity.User `json:"from"`
	// The recipients' user IDs.
	To []string `json:"to"`
	// The sender and the recipients who are currently connected to it.
	People []Person `json:"people"`
	// The ID of the user whose audio each of your slots carries, by the slot's mid.
	Slots map[string]string `json:"slots,omitempty"`
	// You may not speak here: you are a listener in your room, or your `whisper` grant does not cover
	// everyone in `people`.
	ListenOnly bool `json:"listenOnly,omitempty"`
	// A moderator has stopped your audio. `speak_aside` resumes it.
	Muted bool `json:"muted,omitempty"`
	// The key of an end-to-end encrypted whisper, encrypted for each of its users.
	Commit string `json:"commit,omitempty"`
	// The whisper has ended.
	Ended bool `json:"ended,omitempty"`
}

// Person is an AsidePerson of the protocol: a member of a voice whisper.
type Person struct {
	// The user ID.
	ID       string `json:"id"`
	Name     string `json:"name"`
	Speaking bool   `json:"speaking"`
}

func (w *whisper) object() Object {
	return Object{ID: w.id, From: w.from, To: w.to, People: []Person{}, Commit: w.commit}
}

// Event is an AsideEvent of the protocol.
type Event struct {
	Aside Object `json:"aside"`
}

// You are invited to a voice whisper, or one that you are in has changed.
const noticeAside wire.Notice[Event] = "aside"

// changed schedules an update for the whisper's local members. It does not block.
func (s *Service) changed(w *whisper) {
	if !w.stale.Swap(true) {
		s.Hub.Enqueue(func() {
			w.stale.Store(false)
			s.sendUpdates(w)
		})
	}
}

// sendUpdates sends each local member its current view, if that has changed. It ends the whisper when the sender is
// gone.
func (s *Service) sendUpdates(w *whisper) {
	members := s.membersOf(w)
	present := participants(members)
	if len(present) == 0 {
		return // no local session has joined yet
	}
	if !hasUser(present, w.from.ID) {
		s.close(w)
		return
	}
	s.mu.Lock()
	maps.DeleteFunc(w.speaking, func(user string, _ bool) bool { return !hasUser(present, user) })
	grown := slices.ContainsFunc(present, func(p room.Participant) bool {
		return !slices.ContainsFunc(w.present, func(known room.Participant) bool { return known.ID == p.ID })
	})
	w.present = present
	s.mu.Unlock()
	for _, m := range members {
		slots, outsiders := m.slots(present), m.hasOutsiders(present)
		denial, shielded := m.askPolicy(), s.isShielded(m.client.Seat, w.from.ID)
		s.mu.Lock()
		m.outsiders, m.denial = outsiders, denial
		if shielded && !m.detached && !m.isOpener() {
			s.evict(m)
		}
		s.enforce(m)
		if grown && m.announced { // the newcomer's node may have missed it
			s.publishSpeaking(m)
		}
		if view := m.view(present, slots); m.ready && !m.detached && !equal(m.shown, view) {
			m.shown = view
			m.client.Send(online.NoSender, noticeAside.Frame(Event{view}))
		}
		s.mu.Unlock()
	}
}

func equal(one, other Object) bool {
	return one.ID == other.ID && one.Muted == other.Muted && one.ListenOnly == other.ListenOnly &&
		slices.Equal(one.People, other.People) && maps.Equal(one.Slots, other.Slots)
}

func hasUser(present []room.Participant, user string) bool {
	return slices.ContainsFunc(present, func(p room.Participant) bool { return p.User == user })
}

// participants returns the connected participants of the members' whisper room.
func participants(members []*member) []room.Participant {
	for _, m := range members {
		if present := m.seat.Participants(); len(present) > 0 {
			return slices.DeleteFunc(present, func(one room.Participant) bool { return one.State != room.Active })
		}
	}
	return nil
}

func (s *Service) membersOf(w *whisper) []*member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(w.members))
}

// find returns a whisper known to this node, or nil.
func (s *Service) find(id string) *whisper {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byID[id]
}

// close ends a whisper for its local members.
func (s *Service) close(w *whisper) {
	s.mu.Lock()
	s.forget(w)
	members := slices.Collect(maps.Values(w.members))
	for _, m := range members {
		s.detach(m)
	}
	s.mu.Unlock()
	for _, m := range members {
		s.leave(m)
	}
}

// forget removes a whisper from this node's indexes. s.mu is held.
func (s *Service) forget(w *whisper) {
	if s.byID[w.id] == w {
		delete(s.byID, w.id)
	}
	for _, user := range w.to {
		unlist(s.awaited, user, w)
	}
}

// unlist removes a value from an index, which has no empty entries.
func unlist[K, V comparable](index map[K][]V, key K, value V) {
	if rest := slices.DeleteFunc(slices.Clone(index[key]), func(v V) bool { return v == value }); len(rest) > 0 {
		index[key] = rest
	} else {
		delete(index, key)
	}
}
