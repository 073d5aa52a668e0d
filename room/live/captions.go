package live

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

// Caption is a notification for the participants who read captions. It bypasses the room's log: it is not retained,
// and may be lost during a failover. It is sent between nodes as JSON.
type Caption struct {
	// Users are the speaker and the sender. Participants who have blocked one of them do not get it.
	Users []string        `json:"users"`
	Frame json.RawMessage `json:"frame"`
}

// captioning is a room's caption state on this node. Guarded by the room lock.
type captioning struct {
	viewers       map[string]*member // by participant ID
	permits       map[string]*permit // of the viewers who have one
	checking      bool               // a check of the permits is scheduled or running
	pending       *request           // announces this node's demand
	refusedBy     owner              // rejected the last announcement
	orphans       *time.Timer
	transcription *transcription
}

// WatchCaptions starts or stops sending the room's captions to the session. The choice lasts while the participant
// stays on this node and device. The session causes transcription only while check, which may be nil, allows it. It does
// not block; announced waits until the room's state shows a new demand.
func (s *Seat) WatchCaptions(watch bool, check Permit) (announced func(context.Context) error, err error) {
	m := s.current()
	if m == nil {
		return nil, replica.ErrNotSeated
	}
	var p *permit
	if watch && check != nil {
		p = &permit{check: check, granted: check(s)}
	}
	r := m.room
	r.do(func() {
		if _, err = r.check(m, s); err != nil {
			return
		}
		if r.setViewer(m, watch); p != nil {
			r.captioning.permits[m.id] = p
		}
	})
	return r.awaitDemand, err
}

// awaitDemand repeats this node's demand unless the room's state has it, to learn the outcome.
func (r *liveRoom) awaitDemand(ctx context.Context) error {
	err := r.request(ctx, func() (*request, error) {
		demand := r.captionDemand()
		if !demand.Wanted || demand == r.replica.Room().CaptionDemandOf(demand.Node) {
			return nil, errAnnounced
		}
		return demandRequest(demand), nil
	})
	if _, refused := errors.AsType[RefusedError](err); refused {
		return errOlderRelease
	}
	if errors.Is(err, errAnnounced) || errors.Is(err, errRoomEnded) {
		return nil
	}
	return err
}

// errAnnounced ends a request that needs no command.
var errAnnounced = errors.New("nothing to announce")

// Captions returns the demand for captions in the session's room.
func (s *Seat) Captions() (now room.Captions) {
	_ = s.read(func(_ room.Participant, model *room.Room) { now = model.Captions() }) // none outside a room
	return now
}

// SendCaption sends a caption to the viewers on all nodes. compose runs under the room lock, and must not block.
func (s *Seat) SendCaption(compose func(own room.Participant, model *room.Room) (Caption, error)) error {
	m := s.current()
	if m == nil {
		return replica.ErrNotSeated
	}
	r := m.room
	r.mu.Lock()
	defer r.mu.Unlock()
	own, err := r.check(m, s)
	if err != nil {
		return err
	}
	c, err := compose(own, r.replica.Room())
	if err == nil {
		r.relayCaption(c, r.rooms.self)
	}
	return err
}

// relayCaption delivers a caption locally, and passes it on along the streams between the owner node and its followers,
// except to the node that it came from. Older nodes ignore the frame.
func (r *liveRoom) relayCaption(c Caption, from node.Process) {
	if r.replica == nil || !r.replica.Room().Captions().Wanted {
		return
	}
	for _, m := range r.captioning.viewers {
		if !slices.ContainsFunc(c.Users, m.hasBlocked) {
			m.seat.client.Notify(c.Frame)
		}
	}
	switch o := r.owner.(type) {
	case *localOwner:
		for p, f := range o.followers {
			if p != from && f.welcomed && o.latest.Room().CaptionDemandOf(nodeID(p)).Wanted {
				f.write(roomFrame{Caption: &c})
			}
		}
	case *remoteOwner:
		if from == r.rooms.self {
			_ = writeFrame(o.stream, roomFrame{Caption: &c}) // follow handles stream errors
		}
	}
}

func (m *member) hasBlocked(user string) bool {
	_, blocked := slices.BinarySearch(m.blocked, user)
	return blocked
}

func (r *liveRoom) setViewer(m *member, watch bool) {
	c := &r.captioning
	switch {
	case !watch:
		delete(c.viewers, m.id)
		delete(c.permits, m.id)
	case c.viewers == nil:
		c.viewers, c.permits = map[string]*member{m.id: m}, make(map[string]*permit)
	default:
		c.viewers[m.id] = m
	}
}

func (r *liveRoom) captionDemand() room.CaptionDemand {
	wanted := len(r.captioning.viewers) > 0
	return room.CaptionDemand{
		Node:   nodeID(r.rooms.self),
		Wanted: wanted,
		Engine: r.rooms.cfg.Transcriber != nil && r.captioning.mayTranscribe(),
	}
}

func demandRequest(d room.CaptionDemand) *request {
	return &request{command: replica.Command{Kind: replica.Captions, Captions: &d}}
}

// syncCaptions makes the room's state show whether this node has viewers. It runs after every change, with the room
// locked.
func (r *liveRoom) syncCaptions() {
	c := &r.captioning
	if r.replica == nil || r.ended ||
		len(c.viewers) == 0 && c.pending == nil && len(r.replica.Room().CaptionDemands()) == 0 {
		return
	}
	r.watchPermits()
	if c.pending != nil && !r.requests.has(c.pending.command.Request) {
		select {
		case err := <-c.pending.result:
			if err != nil {
				c.refusedBy = r.owner
			}
		default:
		}
		c.pending = nil
	}
	demand := r.captionDemand()
	if c.pending == nil && r.owner != nil && r.owner != c.refusedBy &&
		demand != r.replica.Room().CaptionDemandOf(demand.Node) {
		c.pending = demandRequest(demand)
		r.post(c.pending)
	}
	if c.orphans != nil || len(r.orphanedDemands()) == 0 {
		return
	}
	c.orphans = r.after(orphanGrace, func() {
		c.orphans = nil
		for _, id := range r.orphanedDemands() {
			r.post(demandRequest(room.CaptionDemand{Node: id}))
		}
	})
}

// orphanedDemands returns, on the owner node, the nodes that want captions but no longer follow it.
func (r *liveRoom) orphanedDemands() (nodes []string) {
	o, isLocal := r.owner.(*localOwner)
	if !isLocal || !o.isSequencing() {
		return nil
	}
	for _, d := range o.latest.Room().CaptionDemands() {
		if !o.hasNode(d.Node) {
			nodes = append(nodes, d.Node)
		}
	}
	return nodes
}

// hasNode reports whether a node, given by its nodeID, is the owner or one of its followers.
func (o *localOwner) hasNode(id string) bool {
	for p := range o.followers {
		if id == nodeID(p) {
			return true
		}
	}
	return id == nodeID(o.room.rooms.self)
}
