package signaling

import (
	"container/list"
	"sync"
	"time"

	"hubbub/internal/quota"
)

const (
	// claimRetention is how long a node remembers a user's newest claim. It covers a device that sleeps overnight.
	claimRetention = 24 * time.Hour
	// maxPastClaims limits the claims remembered, at about 250 bytes each.
	maxPastClaims = 100_000
)

// pastClaims remembers each user's newest claim on this node beyond their sessions, so that a device which was offline
// does not return to a room after the user has talked elsewhere. It is safe for concurrent use.
type pastClaims struct {
	pool *quota.Pool

	mu     sync.Mutex
	byUser map[string]*list.Element
	byAge  list.List // of pastClaim, the oldest first
}

type pastClaim struct {
	claim   claim
	charged quota.Key
	expires time.Time
}

func newPastClaims(capacity int) *pastClaims {
	return &pastClaims{pool: quota.NewPool(capacity), byUser: make(map[string]*list.Element)}
}

// remember replaces a user's claim, unless that is newer. Beyond the network's quota, only sessions remember it.
func (p *pastClaims) remember(c claim, by quota.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expire()
	if earlier, ok := p.byUser[c.User]; ok {
		if !c.beats(pastClaimOf(earlier).claim) {
			return
		}
		p.remove(earlier)
	}
	if p.pool.Acquire(by, 1) {
		p.byUser[c.User] = p.byAge.PushBack(pastClaim{claim: c, charged: by, expires: time.Now().Add(claimRetention)})
	}
}

// newest returns the newer one of c and its user's remembered claim.
func (p *pastClaims) newest(c claim) claim {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expire()
	if entry, ok := p.byUser[c.User]; ok && pastClaimOf(entry).claim.beats(c) {
		return pastClaimOf(entry).claim
	}
	return c
}

func (p *pastClaims) expire() {
	now := time.Now()
	for p.byAge.Len() > 0 && now.After(pastClaimOf(p.byAge.Front()).expires) {
		p.remove(p.byAge.Front())
	}
}

func (p *pastClaims) remove(entry *list.Element) {
	past := pastClaimOf(entry)
	p.byAge.Remove(entry)
	delete(p.byUser, past.claim.User)
	p.pool.Release(past.charged, 1)
}

func pastClaimOf(entry *list.Element) pastClaim {
	past, _ := entry.Value.(pastClaim)
	return past
}
