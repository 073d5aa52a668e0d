package whisper

import (
	"sync"
	"time"

	"hubbub/internal/quota"
)

const (
	// receiptTimeout is how long a sender waits for an acknowledgement before getting the status "stored".
	receiptTimeout = 2 * time.Second
	// maxAwaited limits the senders waiting for an acknowledgement. Each takes a goroutine.
	maxAwaited = 20_000
)

// receipts routes acknowledgements to waiting senders. It is safe for concurrent use.
type receipts struct {
	permits *quota.Pool // one per waiting sender

	mu      sync.Mutex
	awaited map[string]*receipt // by whisper ID
}

// receipt is the pending acknowledgement of one whisper. It has several waiting senders if the request was retried.
type receipt struct {
	id, to       string
	senders      int           // guarded by receipts.mu
	acknowledged chan struct{} // closed when one of the recipient's devices has the whisper
	acknowledge  func()
}

func newReceipts() *receipts {
	return &receipts{permits: quota.NewPool(maxAwaited), awaited: make(map[string]*receipt)}
}

// claim returns a whisper's receipt, which the caller must release, or nil if the sender's quota is exhausted.
func (r *receipts) claim(id, to string, by quota.Key) *receipt {
	if !r.permits.Acquire(by, 1) {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	rcpt := r.awaited[id]
	if rcpt == nil {
		acknowledged := make(chan struct{})
		rcpt = &receipt{
			id:           id,
			to:           to,
			acknowledged: acknowledged,
			acknowledge:  sync.OnceFunc(func() { close(acknowledged) }),
		}
		r.awaited[id] = rcpt
	}
	rcpt.senders++
	return rcpt
}

// release returns the permit of a sender that is done waiting.
func (r *receipts) release(rcpt *receipt, by quota.Key) {
	r.permits.Release(by, 1)
	r.mu.Lock()
	defer r.mu.Unlock()
	if rcpt.senders--; rcpt.senders == 0 {
		delete(r.awaited, rcpt.id)
	}
}

// acknowledge records that one of a user's devices has received a whisper.
func (r *receipts) acknowledge(user, id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if rcpt := r.awaited[id]; rcpt != nil && rcpt.to == user {
		rcpt.acknowledge()
	}
}
