package live

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
	"hubbub/room/occupancy"
	"hubbub/room/replica"
)

// RPC kinds.
const (
	kindRoster = "roster" // lists the users in a room
	kindRooms  = "rooms"  // lists the rooms that the node owns
)

// listTimeout limits list requests to other nodes.
const listTimeout = time.Second

// User is a user in a room. It is sent between nodes as JSON.
type User struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Room string `json:"room,omitempty"`
}

type rosterRequest struct {
	Room string `json:"room"`
	// Who, if set, requests an admission check for this user.
	Who *room.JoinRequest `json:"who,omitempty"`
}

type rosterResponse struct {
	Found bool   `json:"found"`
	Users []User `json:"users"`
	// Created is when the room opened, in Unix milliseconds.
	Created int64 `json:"created,omitempty"`
	// Recorded is set while the room is being recorded.
	Recorded     bool                 `json:"recorded,omitempty"`
	Encrypted    bool                 `json:"encrypted,omitempty"`
	Broadcast    room.BroadcastStatus `json:"broadcast,omitzero"`
	Transcribing bool                 `json:"transcribing,omitempty"`
	Refused      json.RawMessage      `json:"refused,omitempty"` // why Who may not join, from Encoder.EncodeError
}

func (rs *Rooms) serveRoster(_ context.Context, _ node.Process, q rosterRequest) (rosterResponse, error) {
	a := rosterResponse{Users: []User{}}
	rs.read(q.Room, func(state *replica.Replica) {
		a.Found, a.Recorded, a.Encrypted = true, state.Room().Recording().ID != "", state.Room().Encrypted()
		a.Broadcast = state.Room().Info().Broadcast
		a.Created = state.Room().Info().CreatedAt.UnixMilli()
		a.Transcribing = state.Room().Info().Transcribed()
		if q.Who != nil {
			if err := state.Room().Admissible(*q.Who); err != nil {
				a.Refused = rs.cfg.Encoder.EncodeError(err)
				return
			}
		}
		for _, p := range state.Room().Participants() {
			a.Users = append(a.Users, User{ID: p.User, Name: p.Name, Room: q.Room})
		}
	})
	return a, nil
}

// Roster lists a room's users on all nodes. It returns an [UnavailableError] if the owner node does not respond, which
// callers must not take for an empty room.
func (rs *Rooms) Roster(ctx context.Context, name string) (_ []User, open bool, _ error) {
	a, err := rs.queryRoster(ctx, rosterRequest{Room: name})
	return a.Users, a.Found, err
}

// CreatedAt returns when an occupied room, on any node, opened, in Unix milliseconds. It is 0 for any other room,
// and while the owner node does not respond.
func (rs *Rooms) CreatedAt(ctx context.Context, name string) int64 {
	if a, _ := rs.queryRoster(ctx, rosterRequest{Room: name}); len(a.Users) > 0 {
		return a.Created
	}
	return 0
}

// Preview is what a user learns about a room before joining.
type Preview struct {
	Users               []User
	Recorded, Encrypted bool
	Transcribing        bool
	Broadcast           room.BroadcastStatus
}

// Preview describes a room to a user who is about to join. If that user may not join, even with the key of an
// encrypted room, it returns the same error as Join.
func (rs *Rooms) Preview(ctx context.Context, name string, who room.JoinRequest) (Preview, error) {
	a, err := rs.queryRoster(ctx, rosterRequest{Room: name, Who: &who})
	switch {
	case err != nil:
		return Preview{}, err
	case a.Refused != nil:
		return Preview{}, RefusedError(a.Refused)
	case a.Found:
		return Preview{
			Users:        a.Users,
			Recorded:     a.Recorded,
			Encrypted:    a.Encrypted,
			Transcribing: a.Transcribing,
			Broadcast:    a.Broadcast,
		}, nil
	}
	settings, policy := rs.policy(name)
	opened := room.Restore(room.Snapshot{Name: name, Rules: policy.Rules}, room.Config{Limit: settings.Limit})
	return Preview{}, opened.Admissible(who)
}

func (rs *Rooms) queryRoster(ctx context.Context, q rosterRequest) (rosterResponse, error) {
	a, _ := rs.serveRoster(ctx, rs.self, q) // never fails
	if len(a.Users) > 0 || a.Refused != nil || rs.nodes.IsStandalone() {
		return a, nil
	}
	claim, known := rs.nodes.Directory.Known(q.Room)
	if known && claim.Owner == rs.self {
		return a, nil // it may be empty, and still recorded
	}
	if !known {
		if claim.Owner, known = rs.findOrphan(q.Room, false); !known {
			return rosterResponse{}, nil
		}
	}
	owner, alive := rs.nodes.Members.Find(claim.Owner.Name)
	if !alive {
		return rosterResponse{}, errOwnerUnavailable
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	a, err := rpc.Call[rosterResponse](ctx, rs.nodes, owner.Process, kindRoster, q)
	if err != nil {
		rs.log.Debug("roster request failed", "err", err)
		return rosterResponse{}, errOwnerUnavailable
	}
	return a, nil
}

func (rs *Rooms) serveRooms(context.Context, node.Process, struct{}) (map[string]int, error) {
	return rs.sizes((*liveRoom).isOwn), nil
}

// List returns the participant count of every non-empty room in the cluster, by name.
func (rs *Rooms) List(ctx context.Context) map[string]int {
	all := rs.sizes(func(r *liveRoom) bool { return !r.isStandby() })
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	maps.Copy(all, rs.countRemote(ctx))
	return all
}

// countRemote returns the participant counts of rooms owned by other nodes.
func (rs *Rooms) countRemote(ctx context.Context) map[string]int {
	all := make(map[string]int)
	for _, remote := range rpc.CallAll[map[string]int](ctx, rs.nodes, kindRooms, struct{}{}) {
		maps.Copy(all, remote)
	}
	return all
}

// Occupancy returns the occupancy of every room in the cluster, no older than age.
func (rs *Rooms) Occupancy(ctx context.Context, age time.Duration) map[string]*occupancy.Occupancy {
	return rs.tracker.All(ctx, age)
}

// speakingWithin is how long a participant counts as speaking after their last speech, so that a client polling once
// per second misses no speaker.
const speakingWithin = time.Second

// visitOwned calls visit for each room that this node owns, unless it is empty and not recorded.
func (rs *Rooms) visitOwned(visit func(name string, model *room.Room, speaking []string)) {
	for name, r := range rs.all() {
		r.read(func(state *replica.Replica) {
			if !r.ended && r.core().Owns() && (state.Room().Len() > 0 || state.Room().Recording().ID != "") {
				visit(name, state.Room(), r.router.Speakers(speakingWithin))
			}
		})
	}
}

// sizes returns the cluster-wide participant counts of the local rooms that match include.
func (rs *Rooms) sizes(include func(*liveRoom) bool) map[string]int {
	sizes := make(map[string]int)
	for name, r := range rs.all() {
		n := 0
		r.read(func(state *replica.Replica) { n = state.Room().Len() })
		if n > 0 && include(r) {
			sizes[name] = n
		}
	}
	return sizes
}

// Len counts the rooms on this node, without those of which it is only the standby.
func (rs *Rooms) Len() (n int) {
	for _, r := range rs.all() {
		if !r.isStandby() {
			n++
		}
	}
	return n
}

// Participants counts the local participants, including disconnected ones.
func (rs *Rooms) Participants() int {
	return rs.ParticipantsExcept(func(string) bool { return false })
}

// ParticipantsExcept is like Participants, without the rooms whose name matches skip.
func (rs *Rooms) ParticipantsExcept(skip func(name string) bool) int {
	n := 0
	for name, r := range rs.all() {
		if !skip(name) {
			n += len(r.seats())
		}
	}
	return n
}

// ConnectedExcept counts the local participants whose media has connected, and those among them who use a WebSocket. It
// leaves out the rooms whose name matches skip.
func (rs *Rooms) ConnectedExcept(skip func(name string) bool) (all, webSockets int) {
	for name, r := range rs.all() {
		if skip(name) {
			continue
		}
		r.read(func(*replica.Replica) {
			for _, m := range r.members {
				if m.peer == nil || !isClosed(m.peer.Connected()) {
					continue
				}
				all++
				if m.peer.UsesWebSocket() {
					webSockets++
				}
			}
		})
	}
	return all, webSockets
}

// Seats returns the local seats in a room.
func (rs *Rooms) Seats(name string) []*Seat {
	if r := rs.find(name); r != nil {
		return r.seats()
	}
	return nil
}

// Participants returns the participants of the session's room, or nil outside a room.
func (s *Seat) Participants() (participants []room.Participant) {
	_ = s.read(func(_ room.Participant, model *room.Room) { participants = model.Participants() })
	return participants
}

// ParticipantIDs returns the IDs of the participants of the session's room, or nil if it has more than limit.
func (s *Seat) ParticipantIDs(limit int) (ids []string, err error) {
	err = s.read(func(_ room.Participant, model *room.Room) {
		if model.Len() <= limit {
			for _, p := range model.First(limit) {
				ids = append(ids, p.ID)
			}
		}
	})
	return ids, err
}

// NodeOf returns the node through which a user is connected to a room.
func (rs *Rooms) NodeOf(name, user string) (p node.Process, found bool) {
	rs.read(name, func(state *replica.Replica) {
		if member, here := state.Room().ByUser(user); here {
			var seat replica.Seat
			seat, found = state.Seat(member.ID)
			p = seat.Process
		}
	})
	return p, found
}
