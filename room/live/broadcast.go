package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// Audience is this node's outside listeners of one room. They get the room's media only while the room's state counts
// them, so participants are notified before they are heard.
//
// An Audience ends when the room empties, so listeners never keep a room open. It is safe for concurrent use.
type Audience struct {
	room *liveRoom

	// Guarded by the room lock.
	count int
	feed  *sfu.Feed // nil while the listeners are not announced
	since time.Time // when feed was opened
	err   error     // why it has ended

	readers OutsideReaders
}

// broadcasting is a room's broadcast state on this node. Guarded by the room lock.
type broadcasting struct {
	room      *liveRoom
	audience  *Audience
	listeners announcement
}

// OpenAudience announces listeners to an occupied room on any node. There can be one Audience per room on a node, which
// the caller must close. It returns ErrEmptyRoom if the room has no participants.
func (rs *Rooms) OpenAudience(name string, listeners int, opener quota.Key) (*Audience, error) {
	r := rs.find(name)
	if r == nil {
		if rs.nodes.IsStandalone() {
			return nil, ErrEmptyRoom
		}
		if claim, known := rs.nodes.Directory.Known(name); !known || claim.Owner == rs.self {
			return nil, ErrEmptyRoom
		}
		var err error
		if r, err = rs.open(name, opener); err != nil {
			return nil, err
		}
	}
	a, err := &Audience{room: r, count: listeners}, error(nil)
	r.do(func() {
		switch {
		case r.ended:
			err = ErrEmptyRoom
		case r.features.broadcast.audience != nil:
			err = ConflictError("the room already has an audience on this node")
		default:
			r.features.broadcast.audience, r.features.broadcast.listeners.refused = a, false
		}
	})
	if err != nil {
		return nil, err
	}
	return a, nil
}

// SetListeners changes the number of listeners, which must be positive.
func (a *Audience) SetListeners(n int) { a.room.do(func() { a.count = n }) }

// Feed returns the room's media, or nil while the listeners are not announced. Once the Audience has ended it returns
// why: ErrEmptyRoom, an error that wraps room.ErrNeedsPlaintext, or the owner node's refusal.
func (a *Audience) Feed() (*sfu.Feed, error) {
	a.room.mu.Lock()
	defer a.room.mu.Unlock()
	return a.feed, a.err
}

// Close ends the Audience. It is idempotent.
func (a *Audience) Close() { a.room.do(func() { a.end(ErrEmptyRoom) }) }

func (a *Audience) end(why error) {
	if a.err != nil {
		return
	}
	a.err, a.room.features.broadcast.audience = why, nil
	a.setAnnounced(false)
}

func (a *Audience) setAnnounced(announced bool) {
	switch {
	case announced && a.feed == nil:
		a.feed, a.since = a.room.router.OpenFeed(), time.Now()
	case !announced && a.feed != nil:
		a.feed.Close()
		a.feed = nil
	}
}

func nodeID(p node.Process) string { return p.Name + "/" + p.Boot }

// sync makes the room's state count this node's listeners, and lets media reach them only while it does.
func (b *broadcasting) sync() {
	r := b.room
	if r.replica == nil || r.ended {
		return
	}
	b.blockStreams()
	state := r.replica.Room().Broadcast()
	r.router.SetPublic(state.Status().Public)
	if b.audience == nil && b.listeners.pending == nil && len(state.Listeners) == 0 {
		return
	}
	b.endUnlessAudible()
	b.announce()
	b.listeners.watchOrphans(r, nodesWithListeners, func(id string) *request {
		return broadcastRequest(room.BroadcastChange{Listeners: &room.NodeListeners{Node: id}})
	})
}

func (b *broadcasting) endUnlessAudible() {
	switch model := b.room.replica.Room(); {
	case b.audience == nil:
	case model.Encrypted():
		b.audience.end(fmt.Errorf("listening is %w", room.ErrNeedsPlaintext))
	case model.Len() == 0:
		b.audience.end(ErrEmptyRoom)
	}
}

func (b *broadcasting) announce() {
	r := b.room
	b.settle()
	self := room.NodeListeners{Node: nodeID(r.rooms.self)}
	if b.audience != nil {
		self.Count = b.audience.count
	}
	announced := func() int { return r.replica.Room().Broadcast().ListenersOn(self.Node) }
	if announced() != self.Count {
		b.listeners.send(r, broadcastRequest(room.BroadcastChange{Listeners: &self}))
		b.settle()
	}
	if b.audience != nil {
		b.audience.setAnnounced(announced() > 0)
	}
}

// settle ends the audience if the owner has refused its listeners.
func (b *broadcasting) settle() {
	if err := b.listeners.settle(b.room); err != nil && b.audience != nil {
		b.audience.end(fmt.Errorf("announce listeners: %w", err))
	}
}

func nodesWithListeners(model *room.Room) (nodes []string) {
	for _, l := range model.Broadcast().Listeners {
		nodes = append(nodes, l.Node)
	}
	return nodes
}

// blockStreams extends each member's block of a user to the streams whose keys that user has created.
func (b *broadcasting) blockStreams() {
	r := b.room
	for _, s := range r.replica.Room().Broadcast().Streams {
		p, here := r.replica.Room().Participant(s.Participant)
		if !here || s.Issuer == "" {
			continue
		}
		for _, m := range r.members {
			if i, blocked := slices.BinarySearch(m.blocked, p.User); !blocked && m.hasBlocked(s.Issuer) {
				m.blocked = slices.Insert(slices.Clone(m.blocked), i, p.User)
				r.ignoreBlocked(m)
			}
		}
	}
}

func broadcastRequest(c room.BroadcastChange) *request {
	return &request{command: replica.Command{Kind: replica.Broadcast, Broadcast: &c}}
}

// configure applies the policy's listen link. This node owns the room, which must be locked.
func (b *broadcasting) configure(now room.Broadcast, policy Policy) {
	r := b.room
	if now.StoredLink != policy.ListenLink || policy.Persistent && len(now.Keys) > 0 {
		r.post(broadcastRequest(room.BroadcastChange{StoredLink: &policy.ListenLink}))
	}
	if policy.ListenLink && now.StoredSpeakers != policy.ShowSpeakers {
		r.post(broadcastRequest(room.BroadcastChange{ShowSpeakers: &policy.ShowSpeakers}))
	}
	if link, found := room.LinkAmong(now.Keys); found {
		suspended := link.Secret == policy.SuspendedLink
		if suspended != link.Suspended {
			r.post(broadcastRequest(room.BroadcastChange{Suspended: &suspended}))
		}
	}
}

// ListenLinks returns the listen links of the ephemeral rooms on this node, by room.
func (rs *Rooms) ListenLinks() map[string]room.BroadcastKey {
	links := make(map[string]room.BroadcastKey)
	for name, r := range rs.all() {
		r.read(func(state *replica.Replica) {
			if link, found := room.LinkAmong(state.Room().Broadcast().Keys); found {
				links[name] = link
			}
		})
	}
	return links
}

// PublicSpeakers returns the unmuted participants with these IDs, in join order. It returns false unless the local
// replica, and so every participant, knows that the listen page names them.
func (rs *Rooms) PublicSpeakers(name string, ids []string) (speakers []room.Participant, shown bool) {
	rs.read(name, func(state *replica.Replica) {
		if shown = state.Room().Info().Broadcast.ShowSpeakers; !shown {
			return
		}
		for _, id := range ids {
			if p, here := state.Room().Participant(id); here && p.MayPublish() {
				speakers = append(speakers, p)
			}
		}
	})
	slices.SortFunc(speakers, func(a, b room.Participant) int {
		return cmp.Or(a.JoinedAt.Compare(b.JoinedAt), cmp.Compare(a.ID, b.ID))
	})
	return speakers, shown
}

// ChangeBroadcast adds or removes a key of the session's ephemeral room.
func (s *Seat) ChangeBroadcast(ctx context.Context, c room.BroadcastChange) error {
	err := s.execute(ctx, replica.Command{Kind: replica.Broadcast, Broadcast: &c}, nil)
	if errors.Is(err, errRoomEnded) {
		return replica.ErrNotSeated
	}
	return err
}

// AnnounceStream marks the session's participant as a [room.Stream].
func (s *Seat) AnnounceStream(ctx context.Context, issuer string) error {
	own, err := s.Participant()
	if err != nil {
		return err
	}
	return s.ChangeBroadcast(ctx, room.BroadcastChange{AddStream: &room.Stream{Participant: own.ID, Issuer: issuer}})
}

// IsStream reports whether the session's participant is marked as a [room.Stream].
func (s *Seat) IsStream() (is bool) {
	// Outside of a room, it is none.
	_ = s.read(func(own room.Participant, model *room.Room) { is = model.Broadcast().IsStream(own.ID) })
	return is
}

type keysResponse struct {
	Keys []room.BroadcastKey `json:"keys"`
}

// kindBroadcastKeys is the RPC that returns the keys of an ephemeral room.
const kindBroadcastKeys = "broadcast_keys"

func (rs *Rooms) serveBroadcastKeys(_ context.Context, _ node.Process, q replicaRequest) (a keysResponse, _ error) {
	rs.read(q.Room, func(state *replica.Replica) { a.Keys = state.Room().Broadcast().Keys })
	return a, nil
}

// BroadcastKeys returns the stream keys and the listen link of an ephemeral room on any node. Do not modify them.
func (rs *Rooms) BroadcastKeys(ctx context.Context, name string) ([]room.BroadcastKey, error) {
	if r := rs.find(name); r != nil && r.hasReplica() || rs.nodes.IsStandalone() {
		a, err := rs.serveBroadcastKeys(ctx, rs.self, replicaRequest{Room: name})
		return a.Keys, err
	}
	claim, known := rs.nodes.Directory.Known(name)
	if !known || claim.Owner == rs.self {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	a, err := rpc.Call[keysResponse](ctx, rs.nodes, claim.Owner, kindBroadcastKeys, replicaRequest{Room: name})
	if err != nil {
		return nil, errOwnerUnavailable
	}
	return a.Keys, nil
}

// Peer returns the session's media connection, or nil.
func (s *Seat) Peer() (peer *sfu.Peer) {
	if m := s.current(); m != nil {
		m.room.mu.Lock()
		defer m.room.mu.Unlock()
		if _, err := m.room.check(m, s); err == nil {
			peer = m.peer
		}
	}
	return peer
}

// IsLocked reports whether the local replica of a room is locked.
func (rs *Rooms) IsLocked(name string) (locked bool) {
	rs.read(name, func(state *replica.Replica) { locked = state.Room().Info().Locked })
	return locked
}
