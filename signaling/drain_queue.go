package signaling

import (
	"slices"
	"time"
)

const (
	// maxMoving limits the clients that move at a time, so that the other nodes keep forwarding audio and responding.
	maxMoving = 128
	// moveTime is how long a client counts as moving. One that takes longer may ignore the request.
	moveTime = time.Second
)

// mover is a client of a draining node.
type mover interface {
	// hasMoved reports whether the other nodes have done their part for it.
	hasMoved() bool
}

// drainQueue paces the requests to reconnect. However slowly clients follow them, all have been asked by lastCall.
type drainQueue[M mover] struct {
	began, lastCall time.Time

	waiting []M
	moving  []asked[M]
	asked   int
}

type asked[M mover] struct {
	client M
	at     time.Time
}

func (q *drainQueue[M]) add(client M) { q.waiting = append(q.waiting, client) }

// next returns the clients to ask now.
func (q *drainQueue[M]) next(now time.Time) []M {
	q.moving = slices.DeleteFunc(q.moving,
		func(a asked[M]) bool { return a.client.hasMoved() || now.Sub(a.at) >= moveTime })
	count := min(max(maxMoving-len(q.moving), q.overdue(now)), len(q.waiting))
	clients := q.waiting[:count]
	q.waiting, q.asked = q.waiting[count:], q.asked+count
	for _, client := range clients {
		q.moving = append(q.moving, asked[M]{client, now})
	}
	return clients
}

// overdue returns how many more clients an even pace would have asked by now.
func (q *drainQueue[M]) overdue(now time.Time) int {
	if !now.Before(q.lastCall) {
		return len(q.waiting)
	}
	share := float64(now.Sub(q.began)) / float64(q.lastCall.Sub(q.began))
	return max(0, int(share*float64(q.asked+len(q.waiting)))-q.asked)
}
