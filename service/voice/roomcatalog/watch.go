package roomcatalog

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room/occupancy"
)

const (
	// watchInterval is the time between notifications, and watchMaxAge how stale their content may be.
	watchInterval = time.Second
	watchMaxAge   = watchInterval / 2
	// maxUpdates limits the rooms per notification. The rest follow in later ones.
	maxUpdates = 100
	// maxSpeaking limits updates in which only the active speakers changed. With a thousand watchers they would cost
	// more than the audio.
	maxSpeaking = 20
)

// watch publishes room list updates. They are computed once for all clients, and only while there are watchers.
type watch struct {
	mu       sync.Mutex
	watchers map[caller.Seat]struct{}
	// published is the state last sent, before filtering per viewer.
	published map[string]*row
	running   bool
}

// Watch subscribes a client to the room list until Unwatch or disconnection. reply is called with the current list
// before the first notification.
func (r *List) Watch(ctx context.Context, seat caller.Seat, reply func(wire.Encoded)) {
	w := &r.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	var occupancy map[string]*occupancy.Occupancy
	for !w.running && occupancy == nil { // otherwise published has it
		w.mu.Unlock()
		occupancy = r.cfg.Occupancy.Occupancy(ctx, 0)
		w.mu.Lock()
	}
	if !w.running {
		w.published, w.watchers, w.running = rows(
			r.current.Load(),
			occupancy,
			r.cfg.WaitingBroadcast,
		), make(
			map[caller.Seat]struct{},
		), true
		r.cfg.Tasks.Loop(r.ctx, r.watchLoop)
	}
	w.watchers[seat] = struct{}{}
	reply(listed(w.published, r.cfg.Identify(seat)))
}

// Unwatch ends a subscription. It is idempotent.
func (r *List) Unwatch(seat caller.Seat) {
	r.watch.mu.Lock()
	defer r.watch.mu.Unlock()
	delete(r.watch.watchers, seat)
}

// watchLoop publishes updates until no watchers remain.
func (r *List) watchLoop() {
	ticker := time.NewTicker(watchInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-r.ctx.Done():
			return
		}
		if !r.watch.hasWatchers() {
			return
		}
		occupancy := r.cfg.Occupancy.Occupancy(r.ctx, watchMaxAge)
		r.watch.publish(rows(r.current.Load(), occupancy, r.cfg.WaitingBroadcast), r.cfg.Identify)
	}
}

func (w *watch) hasWatchers() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for seat := range w.watchers {
		if !seat.Connected() {
			delete(w.watchers, seat)
		}
	}
	if len(w.watchers) == 0 {
		w.published, w.running = nil, false
	}
	return w.running
}

// update is a changed room. Either side may be nil.
type update struct{ before, after *row }

func (w *watch) publish(current map[string]*row, identify func(caller.Seat) Viewer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	changed := w.diff(current)
	if len(changed) == 0 {
		return
	}
	// Most viewers see the same changes and share one frame.
	frames := make(map[string][]byte)
	for seat := range w.watchers {
		who := identify(seat)
		view := make([]byte, 0, 2*len(changed))
		for _, n := range changed {
			view = n.appendView(view, who)
		}
		frame, known := frames[string(view)]
		if !known {
			frame = encodeUpdates(changed, who)
			frames[string(view)] = frame
		}
		if frame != nil {
			seat.Notify(frame)
		}
	}
}

// diff records and returns the changes since the last update.
func (w *watch) diff(current map[string]*row) (changed []update) {
	var speaking []update
	for name, l := range current {
		before := w.published[name]
		switch {
		case before == nil || before.entry != l.entry || before.waiting != l.waiting ||
			!samePeople(before.occupancy, l.occupancy):
			changed = append(changed, update{before, l})
		case before.occupancy != l.occupancy:
			speaking = append(speaking, update{before, l})
		}
	}
	for name, before := range w.published {
		if current[name] == nil {
			changed = append(changed, update{before: before})
		}
	}
	changed = append(changed, speaking[:min(len(speaking), maxSpeaking)]...)
	changed = changed[:min(len(changed), maxUpdates)]
	for _, n := range changed {
		if n.after == nil {
			delete(w.published, n.before.name)
		} else {
			w.published[n.after.name] = n.after
		}
	}
	return changed
}

// samePeople compares two occupancies, ignoring active speakers.
func samePeople(a, b *occupancy.Occupancy) bool {
	if a == b {
		return true
	}
	return a != nil && b != nil && a.Participants == b.Participants && a.Broadcast.Public == b.Broadcast.Public &&
		a.Broadcast.ShowSpeakers == b.Broadcast.ShowSpeakers && a.Recorded == b.Recorded &&
		a.Transcribing == b.Transcribing &&
		slices.EqualFunc(a.People, b.People, func(p, q occupancy.Occupant) bool {
			p.Speaking = q.Speaking
			return p == q
		})
}

// Markers in a view key.
const (
	nothing = byte('-')
	isGone  = byte('x')
)

// appendView appends the viewer's key for a room: the first letter of their role, or a marker.
func (n update) appendView(view []byte, who Viewer) []byte {
	if n.after != nil {
		if role, ok := n.after.visible(who); ok {
			if role == "" {
				return append(view, '.')
			}
			return append(view, role[0])
		}
	}
	if n.before != nil {
		if _, ok := n.before.visible(who); ok {
			return append(view, isGone)
		}
	}
	return append(view, nothing)
}

// Changes to the room list, for watchers. Sent at most once a second.
const noticeRooms wire.Notice[roomsEvent[summaryObject]] = "rooms"

// roomsEvent has the changed rooms.
type roomsEvent[R summaryObject | json.RawMessage] struct {
	Rooms []R `json:"rooms"`
	// The names of rooms that left the list.
	Gone []string `json:"gone"`
}

// encodeUpdates returns a viewer's notification, or nil if nothing visible changed.
func encodeUpdates(changed []update, who Viewer) []byte {
	published := roomsEvent[json.RawMessage]{Rooms: []json.RawMessage{}, Gone: []string{}}
	for _, n := range changed {
		switch n.appendView(nil, who)[0] {
		case nothing:
		case isGone:
			published.Gone = append(published.Gone, n.before.name)
		default:
			role, _ := n.after.visible(who)
			published.Rooms = append(published.Rooms, n.after.json(role))
		}
	}
	if len(published.Rooms)+len(published.Gone) == 0 {
		return nil
	}
	return wire.Notification(string(noticeRooms), published)
}
