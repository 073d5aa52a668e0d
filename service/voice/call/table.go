package call

import (
	"cmp"
	"container/heap"
	"container/list"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"hubbub/api/online"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/task"
)

const (
	// maxKnownCalls limits the calls that a node tracks, including finished ones.
	maxKnownCalls = 20_000
	// reportInterval is the retry interval for reporting a call's end to an unavailable store.
	reportInterval = time.Second
	// watchInterval is how often a node checks that a ringing call's caller is still connected.
	watchInterval = time.Second
)

// table holds local users' calls, each in the state last sent to them. A call never regresses to an earlier state,
// however late an event arrives. It is safe for concurrent use, and its lock is acquired before all others.
type table struct {
	shared Store // may be nil
	// local holds calls between users of this node: all calls if there is no shared store, otherwise those started
	// while it was unavailable.
	local         *MemoryStore
	renewInterval time.Duration // how often an accepted call's lease is renewed
	changed       chan struct{} // capacity 1: a timer may now fire sooner

	mu       sync.Mutex
	calls    map[string]*knownCall
	active   map[string][]*knownCall // unfinished calls by user ID; never empty
	finished list.List               // of *knownCall, in finishing order
	timers   timerHeap               // all calls
}

// knownCall is one call in the table.
type knownCall struct {
	call       Call
	due        time.Time // next timer; only table.schedule changes it
	unreported bool      // finished, but not yet in the store

	accepted   time.Time // when this node saw it accepted; zero before
	ringsUntil time.Time // by this node's clock
	absent     time.Time // since when the caller of a ringing call, or a party to an accepted one, is gone; or zero

	// unannounced means that the call was read from the store before its announcement arrived. Only the devices in
	// shown know about it.
	unannounced bool
	shown       []*online.Client
	// bystanders are the lineages of the local sessions that saw another one place or answer the call.
	bystanders []string

	index        int           // in the timer heap
	finishedElem *list.Element // element of finished; nil while active
}

// timerHeap orders calls by due time (container/heap).
type timerHeap []*knownCall

func (a timerHeap) Len() int           { return len(a) }
func (a timerHeap) Less(i, j int) bool { return a[i].due.Before(a[j].due) }
func (a timerHeap) Swap(i, j int) {
	a[i], a[j] = a[j], a[i]
	a[i].index, a[j].index = i, j
}

// Push implements heap.Interface.
func (a *timerHeap) Push(x any) {
	known := x.(*knownCall)
	known.index = len(*a)
	*a = append(*a, known)
}

// Pop implements heap.Interface.
func (a *timerHeap) Pop() any {
	last := len(*a) - 1
	known := (*a)[last]
	(*a)[last] = nil
	*a = (*a)[:last]
	return known
}

func newTable(shared Store, limits Limits, grace time.Duration) *table {
	return &table{
		shared: shared, local: NewMemoryStore(limits, time.Now),
		renewInterval: RenewInterval(grace), changed: make(chan struct{}, 1),
		calls: make(map[string]*knownCall), active: make(map[string][]*knownCall),
	}
}

// count returns how many calls are in a state.
func (t *table) count(state State) (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, known := range t.calls {
		if known.call.State == state {
			n++
		}
	}
	return n
}

// accepted returns the calls that are in progress.
func (t *table) accepted() (calls []Call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, known := range t.calls {
		if known.call.State == Accepted {
			calls = append(calls, known.call)
		}
	}
	return calls
}

// storeOf returns the store that holds a call.
func (t *table) storeOf(id string) Store {
	if t.shared == nil || t.isLocal(id) {
		return t.local
	}
	return t.shared
}

// isLocal reports whether only this node has a call.
func (t *table) isLocal(id string) bool {
	_, err := t.local.Get(context.Background(), id) // does not block
	return err == nil
}

// progress ranks the states. A call never moves to a lower rank.
func progress(s State) int {
	switch s {
	case Ringing:
		return 0
	case Accepted:
		return 1
	default:
		return 2
	}
}

// record stores a call's state and returns, in order, the states that are new to local users. If the table is full, it
// evicts the oldest finished call, or drops the new call if none has finished. The caller holds the lock.
func (t *table) record(c Call, now time.Time) (updates []Call) {
	known := t.calls[c.ID]
	placed := known != nil && known.call.Pending() && known.call.State == Ringing && !c.Pending()
	if known != nil && !placed && progress(c.State) <= progress(known.call.State) {
		return nil
	}
	if known == nil && len(t.calls) >= maxKnownCalls {
		if t.finished.Len() == 0 {
			return nil
		}
		t.remove(t.finished.Front().Value.(*knownCall))
	}
	if placed && c.State != Ringing { // the event of its placing is late or lost
		between := c
		between.State = Ringing
		updates = append(updates, between)
	}
	if known != nil && known.call.State == Ringing && c.State == Ended {
		// Only accepted calls can end, so the Accepted event is late or lost.
		between := c
		between.State = Accepted
		updates = append(updates, between)
	}
	if known != nil {
		c.State, c.PlacedBy = c.State.after(known.call.State), cmp.Or(c.PlacedBy, known.call.PlacedBy)
		t.remove(known)
	}
	noted := &knownCall{call: c, due: now.Add(t.renewInterval)}
	if known != nil {
		noted.accepted, noted.bystanders = known.accepted, known.bystanders
	}
	if c.State == Accepted {
		noted.accepted = now
	}
	switch {
	case c.State.Finished():
		noted.due = now.Add(FinishedRetention)
	case c.State == Ringing:
		// Capped, in case the clock of the caller's node is wrong.
		noted.ringsUntil = now.Add(min(c.Expires.Sub(now), c.ringTime()))
		noted.due = earlier(now.Add(watchInterval), noted.ringsUntil)
	}
	t.add(noted)
	task.Wake(t.changed)
	return append(updates, c)
}

// add inserts a call into all indexes. The caller holds the lock.
func (t *table) add(known *knownCall) {
	t.calls[known.call.ID] = known
	heap.Push(&t.timers, known)
	if known.call.State.Finished() {
		known.finishedElem = t.finished.PushBack(known)
		return
	}
	for _, user := range []string{known.call.From, known.call.To} {
		t.active[user] = append(t.active[user], known)
	}
}

// remove deletes a call from all indexes. The caller holds the lock.
func (t *table) remove(known *knownCall) {
	delete(t.calls, known.call.ID)
	heap.Remove(&t.timers, known.index)
	if known.finishedElem != nil {
		t.finished.Remove(known.finishedElem)
		return
	}
	for _, user := range []string{known.call.From, known.call.To} {
		rest := slices.DeleteFunc(t.active[user], func(o *knownCall) bool { return o == known })
		if len(rest) == 0 {
			delete(t.active, user)
		} else {
			t.active[user] = rest
		}
	}
}

// schedule resets a call's timer. The caller holds the lock.
func (t *table) schedule(known *knownCall, due time.Time) {
	known.due = due
	heap.Fix(&t.timers, known.index)
}

// duration returns the time since a call was accepted, or 0 if unknown. It prefers this node's clock.
func (t *table) duration(c Call, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.calls[c.ID]; known != nil && !known.accepted.IsZero() {
		return now.Sub(known.accepted)
	}
	return c.Duration(now)
}

// recordFound records a call read from the store when a device connected, and returns the states to send to the user's
// other devices. A new ringing call is held back: its announcement is in flight, and must not reach the caller before
// the response to their request. The caller holds the lock.
func (t *table) recordFound(c Call, now time.Time) (updates []Call) {
	_, before := t.calls[c.ID]
	updates = t.record(c, now)
	if before || c.State != Ringing || len(updates) == 0 {
		return updates
	}
	t.calls[c.ID].unannounced = true
	return nil
}

// markShown records that a device receives its user's calls in the connect response. The caller holds the lock.
func (t *table) markShown(to *online.Client) {
	for _, known := range t.active[to.User] {
		if known.unannounced {
			known.shown = append(known.shown, to)
		}
	}
}

// announced records a call's announcement. For the first announcement of a call that was read from the store, it
// returns true and the devices that already know the call. The caller holds the lock.
func (t *table) announced(id string) (shown []*online.Client, first bool) {
	known := t.calls[id]
	if known == nil || !known.unannounced {
		return nil, false
	}
	shown, known.shown, known.unannounced = known.shown, nil, false
	return shown, true
}

func (t *table) find(id string) (Call, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	known := t.calls[id]
	if known == nil {
		return Call{}, false
	}
	return known.call, true
}

// ofUser returns a user's active calls, oldest first. The caller holds the lock.
func (t *table) ofUser(user string, now time.Time) []Call {
	var calls []Call
	for _, known := range t.active[user] {
		if c := known.call; c.State == Accepted || now.Before(c.Expires) {
			calls = append(calls, c)
		}
	}
	slices.SortFunc(calls, func(a, b Call) int { return a.Expires.Compare(b.Expires) })
	return calls
}

// ringingFrom returns the ringing calls that a user has placed.
func (t *table) ringingFrom(user string) []Call {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(t.ofUser(user, time.Now()), func(c Call) bool {
		return c.From != user || c.State != Ringing || c.Pending()
	})
}

// isBusy reports whether a user is in an accepted call, as far as this node knows.
func (t *table) isBusy(user string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.ofUser(user, time.Now()), func(c Call) bool {
		return c.State == Accepted
	})
}

// reportLater schedules writing a call's final state to its store.
func (t *table) reportLater(id string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.calls[id]; known != nil {
		known.unreported = true
		t.schedule(known, now.Add(reportInterval))
		task.Wake(t.changed)
	}
}

// reported records that the store has the call's final state.
func (t *table) reported(id string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.calls[id]; known != nil {
		known.unreported = false
		t.schedule(known, now.Add(FinishedRetention))
	}
}

// trackAbsence records whether the users that a call needs are present, and returns for how long one has been gone.
func (t *table) trackAbsence(id string, present bool, now time.Time) (absent time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	known := t.calls[id]
	switch {
	case known == nil:
		return 0
	case present:
		known.absent = time.Time{}
		return 0
	case known.absent.IsZero():
		known.absent = now
	}
	return now.Sub(known.absent)
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func (t *table) forget(id string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.calls[id]; known != nil {
		t.remove(known)
	}
}

// takeDue returns copies of the calls whose timers have fired and the time of the next timer. It reschedules each
// returned call.
func (t *table) takeDue(now time.Time) (due []knownCall, next time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.timers) > 0 && !now.Before(t.timers[0].due) {
		known := t.timers[0]
		due = append(due, *known)
		again := now.Add(t.renewInterval)
		switch {
		case known.unreported, known.call.State == Ringing && !now.Before(known.ringsUntil):
			again = now.Add(reportInterval)
		case known.call.State == Ringing:
			again = earlier(now.Add(watchInterval), known.ringsUntil)
		}
		t.schedule(known, again)
	}
	next = now.Add(time.Hour)
	if len(t.timers) > 0 {
		next = t.timers[0].due
	}
	slices.SortFunc(due, func(a, b knownCall) int { return cmp.Compare(a.call.ID, b.call.ID) })
	return due, next
}

// read returns a user's active calls from both stores, or the local ones and the error of the shared store.
func (t *table) read(ctx context.Context, user string) ([]Call, error) {
	calls, err := t.local.OfUser(ctx, user)
	if err != nil || t.shared == nil {
		return calls, err
	}
	shared, err := t.shared.OfUser(ctx, user)
	return append(calls, shared...), err
}

// readPatiently repeats read while the shared store's outage may be a brief one, and returns what it has found.
func (t *table) readPatiently(ctx context.Context, user string) []Call {
	const retryInterval, patience = 100 * time.Millisecond, 5 * time.Second // one outage can follow another
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		calls, err := t.read(ctx, user)
		if !errors.Is(err, sharedstore.ErrJustLost) || task.Sleep(ctx, retryInterval) != nil {
			return calls
		}
	}
}

// renewInStore renews an accepted call's lease. A call started during an outage of the shared store moves there on
// recovery, after which the parties can switch nodes.
func (t *table) renewInStore(ctx context.Context, c Call) (Call, error) {
	if t.shared == nil {
		return t.local.Renew(ctx, c)
	}
	current, err := t.shared.Renew(ctx, c)
	if err == nil && current.State == Ringing {
		// A Create that timed out has taken effect, or a failover of the store has lost the answer.
		current.PlacedBy, current.AnsweredBy, current.AnsweredAt = c.PlacedBy, c.AnsweredBy, c.AnsweredAt
		current, _, err = t.shared.Transition(ctx, current, Accepted)
	}
	if err != nil {
		if t.isLocal(c.ID) {
			return t.local.Renew(ctx, c)
		}
		return current, err
	}
	if local, moved := t.local.Withdraw(c.ID); moved && local.State.Finished() {
		// It was hung up concurrently.
		current, _, err = t.shared.Transition(ctx, current, local.State)
	}
	return current, err
}
