package transport

import "time"

const (
	// quietTicks is how many seconds of silence pass without a check. Most clients then never need one.
	quietTicks = 1
	// maxUnanswered is how many checks in a row, a second apart, a silent client may miss before it counts as stalled.
	maxUnanswered = 3
)

// Monitored is a Transport that notices when a connected client's packets stop. That never ends the connection.
type Monitored interface {
	// Monitor starts the detection. The client must respond to checks.
	Monitor()
	// Stalled reports whether the client's packets have stopped. It does not block.
	Stalled() bool
}

// Monitor implements Monitored.
func (t *lean) Monitor() { t.monitored.Store(true) }

// Stalled implements Monitored.
func (t *lean) Stalled() bool { return t.stalled.Load() }

// probe runs once a second, and reports whether the client has stalled. A muted client may send nothing for 6 s (RFC
// 7675, section 5.1), but responds to a check at any time (RFC 8445, section 7.3). Counting checks instead of time
// keeps a pause of the server from stalling all its clients.
func (p *leanPaths) probe(now time.Duration) (stalled bool) {
	previous := p.probedAt
	p.probedAt = now
	if p.current != nil {
		idle := p.current.idle(now)
		if p.current.lastSeen > previous {
			p.silentTicks = 0
			return false
		}
		if p.silentTicks >= quietTicks && idle < consentTimeout {
			p.sendCheck(now, p.current)
		}
	}
	p.silentTicks++
	return p.silentTicks > quietTicks+maxUnanswered
}
