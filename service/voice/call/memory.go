package call

import (
	"container/list"
	"context"
	"slices"
	"sync"
	"time"

	"hubbub/internal/quota"
)

// memorySweepInterval is how often a MemoryStore drops expired calls.
const memorySweepInterval = time.Second

// MemoryStore is an in-memory Store for a single node.
type MemoryStore struct {
	limits Limits
	now    func() time.Time

	mu       sync.Mutex
	calls    map[string]*memoryCall
	ofUser   map[string]map[string]*memoryCall // no entry is empty
	permits  *quota.Pool                       // held by active calls
	finished list.List                         // of *memoryCall, in finishing order
	swept    time.Time
}

type memoryCall struct {
	Call
	expiresAt    time.Time
	hasPermit    bool          // holds a permit
	finishedElem *list.Element // element of finished; nil while active
}

// NewMemoryStore returns an empty store that uses now as its clock.
func NewMemoryStore(limits Limits, now func() time.Time) *MemoryStore {
	return &MemoryStore{
		limits: limits, now: now, permits: quota.NewPool(limits.Total),
		calls: make(map[string]*memoryCall), ofUser: make(map[string]map[string]*memoryCall),
	}
}

// Create implements Store.
func (m *MemoryStore) Create(_ context.Context, c Call) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	m.sweep(now)
	var busy, callerBusy, duplicate bool
	started, waiting, sameNetwork := 0, 0, 0
	for _, other := range m.ofUser[c.To] {
		busy = busy || other.State == Accepted
		if other.State == Ringing && other.To == c.To {
			waiting++
			if c.Network.IsValid() && other.Network == c.Network {
				sameNetwork++
			}
		}
	}
	for _, other := range m.ofUser[c.From] {
		switch {
		case other.State == Accepted:
			callerBusy = true
		case other.State == Ringing && other.Involves(c.To):
			duplicate = true
		case other.From == c.From:
			started++
		}
	}
	switch {
	case busy:
		return ErrBusy
	case callerBusy:
		return ErrInCall
	case duplicate:
		return ErrExists
	case started >= m.limits.PerCaller:
		return ErrTooMany
	case sameNetwork >= m.limits.PerCallee-waiting:
		return ErrBusy
	case !m.permits.Acquire(quotaKeyOf(c), 1):
		return ErrFull
	}
	c.State = Ringing
	m.put(c, true, now)
	return nil
}

// Transition implements Store.
func (m *MemoryStore) Transition(_ context.Context, c Call, to State) (Call, bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	m.sweep(now)
	known := m.calls[c.ID]
	switch {
	case known == nil:
		return Call{}, false, ErrNoCall
	case known.State != c.State, to == Ringing && !c.ringsAnew(known.Call):
		return known.Call, false, nil
	case !to.Finished() && (m.isInCall(c.From) || m.isInCall(c.To)):
		return known.Call, false, ErrBusy
	}
	if !to.Finished() {
		known.Call = c
	}
	known.State, known.Grown = to, c.Grown
	known.expiresAt = m.expiryOf(known.Call, now)
	if to.Finished() {
		m.finish(known)
	}
	return known.Call, true, nil
}

// Renew implements Store.
func (m *MemoryStore) Renew(_ context.Context, c Call) (Call, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	known := m.calls[c.ID]
	switch {
	case known == nil:
		// The call already existed, so restore it even without a permit.
		m.put(c, m.permits.Acquire(quotaKeyOf(c), 1), now)
		return c, nil
	case known.State == Accepted:
		known.expiresAt = m.expiryOf(known.Call, now)
	}
	return known.Call, nil
}

// Get implements Store.
func (m *MemoryStore) Get(_ context.Context, id string) (Call, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(m.now())
	known := m.calls[id]
	if known == nil {
		return Call{}, ErrNoCall
	}
	return known.Call, nil
}

// OfUser implements Store.
func (m *MemoryStore) OfUser(_ context.Context, user string) ([]Call, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(m.now())
	var calls []Call
	for _, c := range m.ofUser[user] {
		if !c.State.Finished() {
			calls = append(calls, c.Call)
		}
	}
	return calls, nil
}

// Withdraw removes a call that has moved to another store and returns its last state, or false if it is unknown.
func (m *MemoryStore) Withdraw(id string) (Call, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.calls[id]
	if known == nil {
		return Call{}, false
	}
	m.forget(known)
	return known.Call, true
}

// hasAccepted reports whether any of the users is in an accepted call.
func (m *MemoryStore) hasAccepted(users ...string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(m.now())
	return slices.ContainsFunc(users, m.isInCall)
}

func (m *MemoryStore) isInCall(user string) bool {
	for _, c := range m.ofUser[user] {
		if c.State == Accepted {
			return true
		}
	}
	return false
}

func (m *MemoryStore) expiryOf(c Call, now time.Time) time.Time {
	return now.Add(m.limits.TTL(c, now))
}

// quotaKeyOf charges a call to the caller's network. Limits.PerCaller covers the user.
func quotaKeyOf(c Call) quota.Key { return quota.Key{Network: c.Network} }

// release returns a call's permit.
func (m *MemoryStore) release(c *memoryCall) {
	if c.hasPermit {
		m.permits.Release(quotaKeyOf(c.Call), 1)
		c.hasPermit = false
	}
}

// finish records a finished call, evicting the oldest one if there are too many.
func (m *MemoryStore) finish(c *memoryCall) {
	m.release(c)
	c.finishedElem = m.finished.PushBack(c)
	if m.finished.Len() > m.limits.Total {
		m.forget(m.finished.Front().Value.(*memoryCall))
	}
}

// put adds a call.
func (m *MemoryStore) put(c Call, hasPermit bool, now time.Time) {
	entry := &memoryCall{Call: c, expiresAt: m.expiryOf(c, now), hasPermit: hasPermit}
	m.calls[c.ID] = entry
	for _, user := range []string{c.From, c.To} {
		if m.ofUser[user] == nil {
			m.ofUser[user] = make(map[string]*memoryCall)
		}
		m.ofUser[user][c.ID] = entry
	}
}

// sweep drops expired calls. It scans at most about twice Limits.Total.
func (m *MemoryStore) sweep(now time.Time) {
	if now.Sub(m.swept).Abs() < memorySweepInterval {
		return
	}
	m.swept = now
	for _, c := range m.calls {
		if !now.Before(c.expiresAt) {
			m.forget(c)
		}
	}
}

func (m *MemoryStore) forget(c *memoryCall) {
	delete(m.calls, c.ID)
	m.release(c)
	if c.finishedElem != nil {
		m.finished.Remove(c.finishedElem)
	}
	for _, user := range []string{c.From, c.To} {
		delete(m.ofUser[user], c.ID)
		if len(m.ofUser[user]) == 0 {
			delete(m.ofUser, user)
		}
	}
}
