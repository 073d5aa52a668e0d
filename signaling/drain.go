package signaling

import (
	"context"
	"time"

	"hubbub/api/online"
	"hubbub/api/wire"
)

const drainInterval = 50 * time.Millisecond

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
	deadline, _ := ctx.Deadline()
	tick := time.NewTicker(drainInterval)
	defer tick.Stop()
	notified := make(map[*online.Client]struct{})
	for {
		for _, leaving := range s.sessions.hub.All() {
			// Rescan every time, since a session may have just started.
			s := sessionOf(leaving.Seat)
			if _, already := notified[leaving]; !already && s.Connected() {
				notified[leaving] = struct{}{}
				s.askToReconnect("draining", time.Until(deadline))
			}
		}
		s.cfg.Rooms.HandOver(ctx)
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
