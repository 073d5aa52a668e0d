package conversation

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/online"
	"hubbub/service/chat/conversation/postdb"
)

const (
	// maxOpened limits the rooms that a device subscribes to without joining them.
	maxOpened = 50
	// maxCachedScopes limits the conversations that a device can keep writing to during a database outage.
	maxCachedScopes = 1000
)

// device is a connected client with its conversation state.
type device struct {
	*online.Client

	// storing is closed when the client's newest message to a room is stored or has failed.
	storing atomic.Pointer[chan struct{}]

	order sequencer // orders the client's messages

	// Guarded by audience.mu.
	opened map[postdb.ID]struct{} // rooms that the client reads without joining
	lists  bool                   // the client has listed its conversations
	// subscribed are the rooms of which the user wants to be notified of every message.
	subscribed map[postdb.ID]struct{}

	// followsAll is set when an account has listed its conversations.
	followsAll atomic.Bool
	// viewing is the conversation that the user is viewing on this connection, or 0.
	viewing atomic.Int64

	mu         sync.Mutex
	scopes     map[postdb.ID]scope // writable conversations, as of the client's last request for each
	lastTyping time.Time           // when the last typing notification was sent
}

// typingInterval is the minimum time between typing notifications.
const typingInterval = time.Second

// allowTyping reports whether another typing notification is due.
func (d *device) allowTyping(now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now.Sub(d.lastTyping) < typingInterval {
		return false
	}
	d.lastTyping = now
	return true
}

// cacheScope lets the client write to a conversation during a database outage.
func (d *device) cacheScope(id postdb.ID, sc scope) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.scopes[id]; known || len(d.scopes) < maxCachedScopes {
		d.scopes[id] = sc
	}
}

// updateMembers applies a group's new member list. Removed users lose write access.
func (d *device) updateMembers(id postdb.ID, members []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Contains(members, d.User) {
		delete(d.scopes, id)
	} else if sc, known := d.scopes[id]; known {
		sc.users = members
		d.scopes[id] = sc
	}
}

// cachedScope returns what cacheScope stored.
func (d *device) cachedScope(id postdb.ID) (sc scope, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	sc, ok = d.scopes[id]
	return sc, ok
}

// sequencer preserves the order of requests that each block on something first.
type sequencer struct {
	mu   sync.Mutex
	last chan struct{} // closed when the last request has proceeded; initially nil
}

// enqueue appends a request. The caller waits for ready and calls next to let the following request proceed. It must
// call next even if it gives up.
func (q *sequencer) enqueue() (ready <-chan struct{}, next func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	ready = q.last
	if ready == nil {
		open := make(chan struct{})
		close(open)
		ready = open
	}
	mine := make(chan struct{})
	q.last = mine
	return ready, sync.OnceFunc(func() { close(mine) })
}

// audience tracks this node's devices: which are subscribed to a room's conversation without joining it, and which show
// a conversation list. It is safe for concurrent use.
type audience struct {
	mu        sync.Mutex
	bySession map[string]*device
	readers   map[postdb.ID]map[*device]struct{} // by opened room; no entry is empty
	// subscribers is the inverse of device.subscribed; no entry is empty.
	subscribers map[postdb.ID]map[*device]struct{}
}

func newAudience() *audience {
	return &audience{
		bySession:   make(map[string]*device),
		readers:     make(map[postdb.ID]map[*device]struct{}),
		subscribers: make(map[postdb.ID]map[*device]struct{}),
	}
}

// Begin registers a connected client until End is called.
func (s *core) Begin(c *online.Client) {
	a := s.audience
	a.mu.Lock()
	defer a.mu.Unlock()
	a.bySession[c.Session] = &device{
		Client:     c,
		scopes:     make(map[postdb.ID]scope),
		opened:     make(map[postdb.ID]struct{}),
		subscribed: make(map[postdb.ID]struct{}),
	}
}

// End unregisters a disconnected client.
func (s *core) End(c *online.Client) {
	s.AwaitStored(c.Session)
	a := s.audience
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.bySession[c.Session]
	if d == nil {
		return
	}
	delete(a.bySession, c.Session)
	for id := range d.opened {
		a.close(id, d)
	}
	for id := range d.subscribed {
		a.unsubscribe(id, d)
	}
}

// device returns a session's device, or nil if it has disconnected.
func (a *audience) device(session string) *device {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.bySession[session]
}

// open subscribes a device to a room's messages. At maxOpened, another subscription is evicted.
func (a *audience) open(id postdb.ID, d *device) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.bySession[d.Session] != d {
		return // disconnected
	}
	for other := range d.opened {
		if len(d.opened) < maxOpened {
			break
		}
		a.close(other, d)
	}
	d.opened[id] = struct{}{}
	if a.readers[id] == nil {
		a.readers[id] = make(map[*device]struct{})
	}
	a.readers[id][d] = struct{}{}
}

// close unsubscribes a device from a room's messages. a.mu must be held.
func (a *audience) close(id postdb.ID, d *device) {
	delete(d.opened, id)
	delete(a.readers[id], d)
	if len(a.readers[id]) == 0 {
		delete(a.readers, id)
	}
}

// readersOf returns the devices that have opened a room.
func (a *audience) readersOf(id postdb.ID) []*device {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Keys(a.readers[id]))
}

// setNotify records a user's notification level in a room. With postdb.NotifyAll, a device that shows the conversation
// list gets each new message without opening the room.
func (a *audience) setNotify(id postdb.ID, d *device, level postdb.Notify) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case level != postdb.NotifyAll:
		a.unsubscribe(id, d)
	case a.bySession[d.Session] == d && d.lists && d.ReadsConversations && len(d.subscribed) < maxConversations:
		d.subscribed[id] = struct{}{}
		if a.subscribers[id] == nil {
			a.subscribers[id] = make(map[*device]struct{})
		}
		a.subscribers[id][d] = struct{}{}
	}
}

// unsubscribe undoes setNotify. a.mu must be held.
func (a *audience) unsubscribe(id postdb.ID, d *device) {
	delete(d.subscribed, id)
	delete(a.subscribers[id], d)
	if len(a.subscribers[id]) == 0 {
		delete(a.subscribers, id)
	}
}

// subscribersOf returns the devices that want every message of a room.
func (a *audience) subscribersOf(id postdb.ID) []*device {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Keys(a.subscribers[id]))
}

// addLister subscribes a client that shows its conversation list to activity in rooms.
func (a *audience) addLister(d *device) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d.lists = true
}

// listers returns the devices that show a conversation list.
func (a *audience) listers() []*device {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(a.bySession)), func(d *device) bool { return !d.lists })
}
