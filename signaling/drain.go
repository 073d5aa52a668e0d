package signaling

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/task"
)

const (
	drainInterval    = 50 * time.Millisecond
	maxHandOverPause = 500 * time.Millisecond
)

// The client should open a new connection and then close this one.
const noticeReconnect wire.Notice[reconnectNotice] = "reconnect"

type reconnectNotice struct {
	// The node is shutting down, or the session's token is about to expire.
	Reason string `json:"reason" enum:"draining,token"`
	// The deadline, in milliseconds from now.
	After int64 `json:"after"`
}

// Drain rejects new sessions, asks all clients to reconnect elsewhere and hands rooms over, until the node is empty or
// ctx ends. Without another node it returns immediately. Call [Server.Shutdown] afterwards.
func (s *Server) Drain(ctx context.Context) {
	s.draining.Store(true)
	for _, m := range s.modules {
		if m.Drain.Begin != nil {
			m.Drain.Begin()
		}
	}
	s.cfg.Nodes.SetDraining()
	if !s.HasDrainTarget() {
		return
	}
	for _, m := range s.modules {
		if m.Drain.Migrate != nil {
			m.Drain.Migrate()
		}
	}
	s.migrate(ctx)
	for _, m := range s.modules {
		if m.Drain.End != nil {
			m.Drain.End(ctx)
		}
	}
}

// migrate moves clients and rooms until none are left, no other node can take them, or ctx ends.
func (s *Server) migrate(ctx context.Context) {
	var handingOver sync.WaitGroup
	defer handingOver.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var allAsked atomic.Bool
	handingOver.Go(func() { s.handOverRooms(ctx, &allAsked) })

	deadline, _ := ctx.Deadline()
	tick := time.NewTicker(drainInterval)
	defer tick.Stop()
	queue := drainQueue[departure]{began: time.Now(), lastCall: time.Now().Add(time.Until(deadline) / 2)}
	queued := make(map[*online.Client]bool)
	for {
		for _, d := range s.departures(queued) { // every time, since a session may have just started
			queue.add(d)
		}
		for _, d := range queue.next(time.Now()) {
			d.askToReconnect("draining", time.Until(deadline))
		}
		allAsked.Store(len(queue.waiting) == 0)
		if s.clients() == 0 && !s.cfg.Rooms.NeedNode() || !s.HasDrainTarget() {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// departure is a session that a draining node asks to reconnect.
type departure struct {
	*session

	room string // that it was in; may be empty
}

func (d departure) hasMoved() bool { return !d.Connected() || d.seat.Room() != d.room }

// departures returns the connected sessions that are not in queued, and adds them to it. Those of a room are adjacent,
// so that its audio is split between nodes only briefly.
func (s *Server) departures(queued map[*online.Client]bool) (found []departure) {
	for _, client := range s.sessions.hub.All() {
		if leaving := sessionOf(client.Seat); !queued[client] && leaving.Connected() {
			queued[client] = true
			found = append(found, departure{leaving, leaving.seat.Room()})
		}
	}
	slices.SortFunc(found, func(a, b departure) int { return strings.Compare(b.room, a.room) })
	return found
}

// handOverRooms keeps offering this node's rooms to the others until ctx ends. Looking at thousands of rooms takes
// time, which the pauses limit to a part of a core.
func (s *Server) handOverRooms(ctx context.Context, allAsked *atomic.Bool) {
	for ctx.Err() == nil {
		began := time.Now()
		s.cfg.Rooms.HandOver(ctx, !allAsked.Load())
		_ = task.Sleep(ctx, min(max(drainInterval, 4*time.Since(began)), maxHandOverPause)) // the loop checks ctx
	}
}

// clients counts the WebSockets and the modules' own clients.
func (s *Server) clients() int {
	n := s.connections()
	for _, m := range s.modules {
		if m.Drain.Clients != nil {
			n += m.Drain.Clients()
		}
	}
	return n
}

// askToReconnect asks a client to replace its connection within a deadline. Its media continues meanwhile.
func (s *session) askToReconnect(reason string, within time.Duration) {
	s.seat.MarkMigrating()
	s.Notify(noticeReconnect.Frame(reconnectNotice{Reason: reason, After: max(0, within.Milliseconds())}))
}

// HasDrainTarget reports whether another node can take over.
func (s *Server) HasDrainTarget() bool {
	for _, n := range s.cfg.Nodes.Others() {
		if !n.Draining {
			return true
		}
	}
	return false
}

// Draining reports whether new sessions are refused.
func (s *Server) Draining() bool { return s.draining.Load() || s.Stopping() }
