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
// and go, and each new start would notify everyone.
const readerGrace = time.Minute

// captioning is a room's caption state on this node. Guarded by the room lock.
type captioning struct {
	room          *liveRoom
	viewers       map[string]*member // by participant ID
	permits       map[string]*permit // of the viewers who have one
	checking      bool               // a check of the permits is scheduled or running
	demand        announcement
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
		r.features.captions.setViewer(m, watch)
		if p != nil {
			r.features.captions.permits[m.id] = p
		}
	})
	return r.features.captions.awaitDemand, err
}

// awaitDemand repeats this node's demand unless the room's state has it, to learn the outcome.
func (cs *captioning) awaitDemand(ctx context.Context) error {
	r := cs.room
	err := r.request(ctx, func() (*request, error) {
		demand := cs.wanted()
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
		r.features.captions.relay(c, r.rooms.self)
	}
	return err
}

// relay delivers a caption locally, and passes it on along the streams between the owner node and its followers,
// except to the node that it came from.
func (cs *captioning) relay(c Caption, from node.Process) {
	r := cs.room
	if r.replica == nil || !r.replica.Room().Captions().Wanted {
		cs.forgetUtterance(c.Utterance)
		return
	}
	if c.Utterance != "" && !cs.trackUtterance(c, from == r.rooms.self) {
		return
	}
	cs.show(c)
	for p, stream := range r.core().Peers() {
		if p != from && cs.isReadOn(p) {
			r.write(stream, roomFrame{Caption: &c})
		}
	}
}

// show delivers a caption to this node's readers.
func (cs *captioning) show(c Caption) {
	r := cs.room
	model := r.replica.Room()
	for _, m := range cs.viewers {
		p, _ := model.Participant(m.id)
		if frame := c.frameFor(p.JoinedAt); frame != nil && !slices.ContainsFunc(c.Users, m.hasBlocked) {
			m.seat.client.Notify(frame)
		}
	}
	if outside := cs.outsideReaders(); outside.Show != nil {
		if frame := c.frameFor(r.features.broadcast.audience.since); frame != nil {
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

func (cs *captioning) outsideReaders() OutsideReaders {
	if a := cs.room.features.broadcast.audience; a != nil && a.feed != nil {
		return a.readers
	}
	return OutsideReaders{}
}

func (cs *captioning) hasReaders() bool {
	return len(cs.viewers) > 0 || cs.outsideReaders().Show != nil
}

func (m *member) hasBlocked(user string) bool {
	_, blocked := slices.BinarySearch(m.blocked, user)
	return blocked
}

func (cs *captioning) setViewer(m *member, watch bool) {
	switch {
	case !watch:
		delete(cs.viewers, m.id)
		delete(cs.permits, m.id)
	case cs.viewers == nil:
		cs.viewers, cs.permits = map[string]*member{m.id: m}, make(map[string]*permit)
	default:
		cs.viewers[m.id] = m
	}
}

// awaitsReaders reports whether readerGrace is running. It ends early with the room or its listen link.
func (cs *captioning) awaitsReaders() bool {
	r := cs.room
	return time.Now().Before(cs.graceUntil) && r.replica != nil && r.replica.Room().Len() > 0 &&
		r.replica.Room().Info().Broadcast.Public
}

// followOutsideReaders starts readerGrace when the last of them leaves.
func (cs *captioning) followOutsideReaders() {
	r := cs.room
	had := cs.readOutside
	cs.readOutside = r.rooms.cfg.Transcriber != nil && cs.outsideReaders().MayTranscribe
	if had && !cs.readOutside {
		cs.graceUntil = time.Now().Add(readerGrace)
		r.after(readerGrace, func() {}) // for the sync that follows
	}
}

func (cs *captioning) wanted() room.CaptionDemand {
	r := cs.room
	if !cs.hasReaders() && cs.awaitsReaders() {
		return room.CaptionDemand{Node: nodeID(r.rooms.self), Wanted: true, Engine: true, Idle: true}
	}
	return room.CaptionDemand{
		Node:   nodeID(r.rooms.self),
		Wanted: cs.hasReaders(),
		Engine: r.rooms.cfg.Transcriber != nil && (cs.mayTranscribe() || cs.outsideReaders().MayTranscribe),
	}
}

func demandRequest(d room.CaptionDemand) *request {
	return &request{command: replica.Command{Kind: replica.Captions, Captions: &d}}
}

// isReadOn reports whether a peer is sent captions. The owner gets all, and passes them on to nodes with readers.
func (cs *captioning) isReadOn(peer node.Process) bool {
	r := cs.room
	return !r.core().Owns() || r.replica.Room().CaptionDemandOf(nodeID(peer)).Wanted
}

// isUnused reports whether no node has readers, and this one has nothing to withdraw.
func (cs *captioning) isUnused() bool {
	return !cs.hasReaders() && cs.demand.pending == nil && len(cs.room.replica.Room().CaptionDemands()) == 0
}

// sync makes the room's state show whether this node has readers.
func (cs *captioning) sync() {
	r := cs.room
	cs.followOutsideReaders()
	if r.replica == nil || r.ended || cs.isUnused() {
		return
	}
	cs.watchPermits()
	_ = cs.demand.settle(r) // awaitDemand reports a refusal
	if demand := cs.wanted(); demand != r.replica.Room().CaptionDemandOf(demand.Node) {
		cs.demand.send(r, demandRequest(demand))
	}
	cs.demand.watchOrphans(r, nodesWithDemand,
		func(id string) *request { return demandRequest(room.CaptionDemand{Node: id}) })
}

func nodesWithDemand(model *room.Room) (nodes []string) {
	for _, d := range model.CaptionDemands() {
		nodes = append(nodes, d.Node)
	}
	return nodes
}
