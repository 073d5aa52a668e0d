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

// Caption is a notification for those who read captions. It bypasses the room's log, and may be lost during a failover
// unless it has an Utterance. It is sent between nodes as JSON.
type Caption struct {
	// Users are the speaker and the sender. Participants who have blocked one of them do not get it.
	Users []string        `json:"users"`
	Frame json.RawMessage `json:"frame"`
	// Utterance identifies speech that the server transcribes. It has at most two captions: one with Gap that announces
	// it, and one without that resolves it.
	Utterance string `json:"utterance,omitempty"`
	// Gap is the frame that readers get if the utterance is not resolved in time, for whatever reason.
	Gap json.RawMessage `json:"gap,omitempty"`
	// Began and Ended say when the words in Frame were spoken. Readers who have arrived since do not get it. Those who
	// arrived in between get Missed instead, if it is set.
	Began  time.Time       `json:"began,omitzero"`
	Ended  time.Time       `json:"ended,omitzero"`
	Missed json.RawMessage `json:"missed,omitempty"`

	// Draft names a client's utterance, of which more captions follow if Partial is set. SendCaption derives Began from
	// them.
	Draft   string `json:"-"`
	Partial bool   `json:"-"`
}

// frameFor returns what a reader gets who has been in the room since some time, or nil.
func (c Caption) frameFor(since time.Time) []byte {
	switch {
	case c.Began.IsZero() || !since.After(c.Began):
		return c.Frame
	case since.Before(c.Ended):
		return c.Missed
	}
	return nil
}

// readerGrace is how long a public room still shows as transcribed after its last outside reader has left. Visitors come
// and go, and each new start would notify everyone, and interrupt phone callers with a prompt.
const readerGrace = time.Minute

// captioning is a room's caption state on this node. Guarded by the room lock.
type captioning struct {
	viewers       map[string]*member // by participant ID
	permits       map[string]*permit // of the viewers who have one
	checking      bool               // a check of the permits is scheduled or running
	pending       *request           // announces this node's demand
	refused       bool               // the owner has rejected the last demand
	orphans       *time.Timer
	transcription *transcription
	utterances    map[string]*utterance // the recent ones, by ID
	readOutside   bool                  // an outside reader caused transcription at the last sync
	graceUntil    time.Time             // see readerGrace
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
		c.Began = m.drafts.began(c)
		r.relayCaption(c, r.rooms.self)
	}
	return err
}

// relayCaption delivers a caption locally, and passes it on along the streams between the owner node and its followers,
// except to the node that it came from. Older nodes ignore the frame.
func (r *liveRoom) relayCaption(c Caption, from node.Process) {
	if r.replica == nil || !r.replica.Room().Captions().Wanted {
		r.forgetUtterance(c.Utterance)
		return
	}
	if c.Utterance != "" && !r.trackUtterance(c, from == r.rooms.self) {
		return
	}
	r.showCaption(c)
	for p, stream := range r.core().Peers() {
		// A follower passes on only its own captions, and the owner only to nodes with readers.
		if p != from && (!r.core().Owns() || r.replica.Room().CaptionDemandOf(nodeID(p)).Wanted) {
			r.write(stream, roomFrame{Caption: &c})
		}
	}
}

// showCaption delivers a caption to this node's readers.
func (r *liveRoom) showCaption(c Caption) {
	model := r.replica.Room()
	for _, m := range r.captioning.viewers {
		p, _ := model.Participant(m.id)
		if frame := c.frameFor(p.JoinedAt); frame != nil && !slices.ContainsFunc(c.Users, m.hasBlocked) {
			m.seat.client.Notify(frame)
		}
	}
	if outside := r.outsideReaders(); outside.Show != nil {
		if frame := c.frameFor(r.broadcasting.audience.since); frame != nil {
			outside.Show(frame, model.Info().Broadcast.ShowSpeakers)
		}
	}
}

// OutsideReaders are the listeners of an [Audience] who read captions. The zero value means that there are none.
type OutsideReaders struct {
	// Show gets each caption's frame, and whether they may learn who speaks. It runs under the room lock, and must not
	// block.
	Show func(frame []byte, named bool)
	// MayTranscribe is set if one of them may cause the room to be transcribed.
	MayTranscribe bool
}

// SetReaders replaces the Audience's readers, and reports whether the room is being transcribed. Like its media, they
// get captions only while the room's state counts the listeners.
func (a *Audience) SetReaders(readers OutsideReaders) (transcribing bool) {
	a.room.do(func() {
		a.readers = readers
		transcribing = a.feed != nil && a.room.replica.Room().NeedsTranscription()
	})
	return transcribing
}

func (r *liveRoom) outsideReaders() OutsideReaders {
	if a := r.broadcasting.audience; a != nil && a.feed != nil {
		return a.readers
	}
	return OutsideReaders{}
}

func (r *liveRoom) hasReaders() bool {
	return len(r.captioning.viewers) > 0 || r.outsideReaders().Show != nil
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

// awaitsReaders reports whether readerGrace is running. It ends early with the room or its listen link.
func (r *liveRoom) awaitsReaders() bool {
	return time.Now().Before(r.captioning.graceUntil) && r.replica != nil && r.replica.Room().Len() > 0 &&
		r.replica.Room().Info().Broadcast.Public
}

// followOutsideReaders starts readerGrace when the last of them leaves.
func (r *liveRoom) followOutsideReaders() {
	c, had := &r.captioning, r.captioning.readOutside
	c.readOutside = r.rooms.cfg.Transcriber != nil && r.outsideReaders().MayTranscribe
	if had && !c.readOutside && node.AllHave(r.rooms.nodes.Others(), node.Merging) {
		c.graceUntil = time.Now().Add(readerGrace)
		r.after(readerGrace, func() {}) // for the sync that follows
	}
}

func (r *liveRoom) captionDemand() room.CaptionDemand {
	if !r.hasReaders() && r.awaitsReaders() {
		return room.CaptionDemand{Node: nodeID(r.rooms.self), Wanted: true, Engine: true, Idle: true}
	}
	return room.CaptionDemand{
		Node:   nodeID(r.rooms.self),
		Wanted: r.hasReaders(),
		Engine: r.rooms.cfg.Transcriber != nil && (r.captioning.mayTranscribe() || r.outsideReaders().MayTranscribe),
	}
}

func demandRequest(d room.CaptionDemand) *request {
	return &request{command: replica.Command{Kind: replica.Captions, Captions: &d}}
}

// syncCaptions makes the room's state show whether this node has viewers. It runs after every change, with the room
// locked.
func (r *liveRoom) syncCaptions() {
	c := &r.captioning
	if r.followOutsideReaders(); r.replica == nil || r.ended ||
		!r.hasReaders() && c.pending == nil && len(r.replica.Room().CaptionDemands()) == 0 {
		return
	}
	r.watchPermits()
	if c.pending != nil && !r.requests.has(c.pending.command.Request) {
		select {
		case err := <-c.pending.result:
			if err != nil {
				c.refused = true
			}
		default:
		}
		c.pending = nil
	}
	demand := r.captionDemand()
	if c.pending == nil && r.hasOwner() && !c.refused &&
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
	latest := r.core().Latest()
	if latest == nil || r.ended {
		return nil
	}
	for _, d := range latest.Room().CaptionDemands() {
		if !r.isPeer(d.Node) {
			nodes = append(nodes, d.Node)
		}
	}
	return nodes
}
