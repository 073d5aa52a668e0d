package accounts

import (
	"sync"

	"hubbub/api/caller"
	"hubbub/api/identity"
)

// pendingSignOuts tracks devices with an in-flight request that may sign them out. The device is deleted from the
// database before the response is sent, and a recheck must not end its sessions in between, or the response is lost.
// The zero value is ready to use. It is safe for concurrent use.
type pendingSignOuts struct {
	mu      sync.Mutex
	devices map[string]bool // true once a recheck found the device signed out
}

func (l *pendingSignOuts) begin(device string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.devices == nil {
		l.devices = make(map[string]bool)
	}
	if _, running := l.devices[device]; !running {
		l.devices[device] = false
	}
}

// postpone defers ending a device's sessions if it has a request in flight, and reports whether it did.
func (l *pendingSignOuts) postpone(device string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, running := l.devices[device]
	if running {
		l.devices[device] = true
	}
	return running
}

// end finishes a request and reports whether a sign-out was postponed.
func (l *pendingSignOuts) end(device string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer delete(l.devices, device)
	return l.devices[device]
}

// respondBeforeSignOut wraps the continuation of a method that may sign out the caller's device, so that the session
// ends only after the response.
func (p *Service) respondBeforeSignOut(who identity.Identity, cont caller.Continuation) caller.Continuation {
	responded := func() {
		if p.signOuts.end(who.Device) {
			p.endSessions(deviceRef{device: who.Device, user: who.User.ID})
		}
	}
	return func() (result any, err error) {
		p.signOuts.begin(who.Device)
		defer func() {
			if last, ends := result.(caller.Last); ends && err == nil {
				result = caller.Last{Result: last.Result, Then: func() { defer responded(); last.Then() }}
				return
			}
			responded()
			if err != nil {
				p.Recheck(who) // the method may have failed after removing the device
			}
		}()
		return cont()
	}
}
