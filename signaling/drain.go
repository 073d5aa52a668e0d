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
	s.phone.Drain()
	if s.cfg.Nodes.IsStandalone() {
		return
	}
	s.cfg.Nodes.Members.SetDraining(true)
	if !s.hasDrainTarget() {
		return
	}
	s.broadcasts.Close()
	defer s.whispers.HandOver(ctx)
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
		s.rooms.HandOver(ctx)
		if s.connections()+s.phone.Calls() == 0 && !s.rooms.NeedNode() || !s.hasDrainTarget() {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// askToReconnect asks a client to replace its connection within a deadline. Its media continues meanwhile.
func (s *session) askToReconnect(reason string, within time.Duration) {
	s.seat.MarkMigrating()
	s.Notify(noticeReconnect.Frame(reconnectNotice{Reason: reason, After: max(0, within.Milliseconds())}))
}

// hasDrainTarget reports whether another node can take over.
func (s *Server) hasDrainTarget() bool {
	for _, n := range s.cfg.Nodes.Others() {
		if !n.Draining {
			return true
		}
	}
	return false
}

// Draining reports whether new sessions are refused.
func (s *Server) Draining() bool { return s.draining.Load() || s.Stopping() }
