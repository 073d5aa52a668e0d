package live

import "time"

// permitInterval is how often a viewer's permission to cause transcription is checked again.
const permitInterval = time.Second

// Permit decides whether a viewer of captions may cause the room to be transcribed. It gets the viewer's present seat,
// and runs without the room lock. Calls for one viewer do not overlap.
type Permit func(*Seat) bool

// permit is a viewer's Permit with its last result, which the room lock guards.
type permit struct {
	check   Permit
	granted bool
}

// mayTranscribe reports whether a local viewer may cause the room to be transcribed.
func (cs *captioning) mayTranscribe() bool {
	for _, p := range cs.permits {
		if p.granted {
			return true
		}
	}
	return false
}

// watchPermits checks the viewers' permits at an interval, for as long as there are any. The room must be locked.
func (cs *captioning) watchPermits() {
	r := cs.room
	if cs.checking || len(cs.permits) == 0 {
		return
	}
	cs.checking = true
	r.after(permitInterval, func() {
		seats := make(map[*permit]*Seat, len(cs.permits))
		for id, p := range cs.permits {
			seats[p] = cs.viewers[id].seat
		}
		r.afterUnlock(func() { cs.checkPermits(seats) })
	})
}

func (cs *captioning) checkPermits(seats map[*permit]*Seat) {
	granted := make(map[*permit]bool, len(seats))
	defer cs.room.do(func() {
		for p := range seats {
			p.granted = granted[p]
		}
		cs.checking = false
	})
	for p, seat := range seats {
		granted[p] = p.check(seat)
	}
}
