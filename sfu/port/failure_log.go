package port

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"syscall"
	"time"

	"hubbub/sfu/metrics"
)

const (
	// failureLogInterval is the minimum time between logs of the same failure.
	failureLogInterval = time.Minute
	// maxFailureKinds limits the distinct errnos tracked. Further ones share an entry.
	maxFailureKinds = 16
)

// failureLog is a rate-limited logger. It logs the first failure of each kind, then at most one per failureLogInterval
// with the number suppressed. It is safe for concurrent use.
type failureLog struct {
	log     *slog.Logger
	message string

	mu    sync.Mutex
	kinds map[syscall.Errno]*failureKind
}

type failureKind struct {
	logged     time.Time
	suppressed int // failures suppressed since then
}

// report logs err unless its errno was logged recently. Errors without an errno count as one kind.
func (f *failureLog) report(err error) {
	var kind syscall.Errno
	_ = errors.As(err, &kind)
	f.mu.Lock()
	defer f.mu.Unlock()
	k := f.kinds[kind]
	if k == nil && len(f.kinds) >= maxFailureKinds {
		kind = 0
		k = f.kinds[kind]
	}
	if k == nil {
		k = &failureKind{}
		if f.kinds == nil {
			f.kinds = make(map[syscall.Errno]*failureKind)
		}
		f.kinds[kind] = k
	}
	if !k.logged.IsZero() && time.Since(k.logged) < failureLogInterval {
		k.suppressed++
		return
	}
	f.log.Warn(f.message, "err", err, "repeated", k.suppressed)
	k.logged, k.suppressed = time.Now(), 0
}

// panicMessage is logged when the packet of an unknown sender causes a panic.
const panicMessage = "panic while demultiplexing a packet, dropping it"

// recoverPanic must be deferred while a packet's sender is unknown. It logs at most once a minute, since anyone can
// send such packets.
func (f *failureLog) recoverPanic(counters *metrics.Worker) {
	if v := recover(); v != nil {
		counters.Panics.Add(1)
		f.report(fmt.Errorf("panic: %v\n%s", v, debug.Stack()))
	}
}
