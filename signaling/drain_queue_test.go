package signaling

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

type fakeMover struct{ moved bool }

func (m *fakeMover) hasMoved() bool { return m.moved }

func queueOf(clients int, began time.Time, span time.Duration) *drainQueue[*fakeMover] {
	q := &drainQueue[*fakeMover]{began: began, lastCall: began.Add(span)}
	for range clients {
		q.add(new(fakeMover))
	}
	return q
}

func TestDrainAsksMoreClientsAsOthersHaveMoved(t *testing.T) {
	now := time.Now()
	q := queueOf(1000, now, time.Hour)
	first := q.next(now)
	assert.Len(t, first, maxMoving)
	assert.Empty(t, q.next(now))
	first[0].moved, first[7].moved = true, true
	assert.Len(t, q.next(now), 2)
	assert.Len(t, q.next(now.Add(moveTime)), maxMoving, "clients that ignore the request hold up nobody")
}

func TestDrainAsksAllClientsEvenlyByTheLastCall(t *testing.T) {
	began := time.Now()
	q := queueOf(20_000, began, 30*time.Second)
	asked := 0
	for elapsed := time.Duration(0); elapsed <= 30*time.Second; elapsed += drainInterval {
		batch := q.next(began.Add(elapsed))
		assert.LessOrEqual(t, len(batch), maxMoving)
		asked += len(batch)
	}
	assert.Equal(t, 20_000, asked)
}
