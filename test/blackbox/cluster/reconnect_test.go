package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// move is a change of connection.
type move struct {
	asked    bool // by `reconnect`; otherwise the connection broke
	from, to string
	began    time.Time // time of the request or disconnect
	back     time.Time // time of rejoining with media
}

// maintainConnection behaves like a real client: it follows `reconnect`, resumes after a disconnect and requests a snapshot after a
// gap.
func (p *person) maintainConnection() {
	for {
		s := p.seat()
		asked := s.reconnect
		if p.ignoresDrain {
			asked = nil
		}
		select {
		case <-p.leaving:
			return
		case <-s.record.gap:
			p.refresh(s)
		case e := <-asked:
			p.migrate(s, time.Duration(e.After*float64(time.Millisecond)))
		case <-s.Done():
			if final(s.Err()) || p.ignoresDrain || !p.reconnect(s) {
				return
			}
		}
	}
}

// refresh retries the snapshot request, since the room may be failing over.
func (p *person) refresh(s *seat) {
	var err error
	again := func() bool { err = s.refresh(); return err == nil || !s.isOpen() || p.isLeaving() }
	if !poll(wait.Timeout, again) {
		p.recordError("requesting a snapshot: %v", err)
	}
}

// final reports whether a connection has closed permanently.
func final(err error) bool {
	switch client.CloseCode(err) {
	case client.CloseUnauthorized, client.CloseRemoved, client.CloseReplaced, 1000:
		return true
	}
	return false
}

// migrate migrates to another node, make-before-break.
func (p *person) migrate(old *seat, after time.Duration) {
	m := move{asked: true, from: old.node.name, began: time.Now()}
	s := p.resume(old, p.others(old.node), m.began.Add(after))
	if s == nil {
		return // once the old connection ends, maintainConnection falls back to resuming
	}
	m.to, m.back = s.node.name, time.Now()
	// Both microphones are open until the old connection ends, as the one track of a browser is in
	// both its PeerConnections.
	p.take(s)
	if p.voice != nil {
		p.voice.Into(old.Media, s.Media)
		// The old connection is no longer needed once the new one receives audio.
		poll(time.Second, func() bool { return p.audio.HeardBy(s.number) })
		p.voice.Into(s.Media)
	}
	if err := old.leave(); err != nil && s.isOpen() {
		p.recordError("leaving %s: %v", old.node.name, err)
	}
	p.recordMove(m)
}

// reconnect resumes after a disconnect, trying other nodes first. It reports whether it succeeded within the grace
// period.
func (p *person) reconnect(old *seat) bool {
	m := move{from: old.node.name, began: time.Now()}
	s := p.resume(old, append(p.others(old.node), old.node), m.began.Add(grace))
	if s == nil {
		return false
	}
	m.to, m.back = s.node.name, time.Now()
	p.take(s)
	if old.Media != s.Media {
		if err := old.abandon(); err != nil {
			p.recordError("ending the old media: %v", err)
		}
	}
	p.recordMove(m)
	return true
}

func (p *person) recordMove(m move) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.moves = append(p.moves, m)
}

// others returns the nodes to try when n fails, those started after it first, so that clients
// spread.
func (p *person) others(n *node) []*node {
	all := p.cluster.members
	i := slices.Index(all, n)
	return slices.Concat(all[i+1:], all[:i])
}

// resume tries the nodes in turn until one accepts, the deadline passes or the client leaves.
func (p *person) resume(old *seat, nodes []*node, deadline time.Time) *seat {
	var problem error
	for ; time.Now().Before(deadline); sleep(50 * time.Millisecond) {
		for _, n := range nodes {
			var s *seat
			if s, problem = p.resumeOn(n, old); problem == nil {
				return s
			}
			if code := client.Code(problem); code == client.CodeUnauthorized || code == client.CodeForbidden {
				p.recordError("resuming: %v", problem)
				return nil
			}
		}
		if p.isLeaving() {
			return nil
		}
	}
	p.recordError("could not resume from %s: %v", old.node.name, problem)
	return nil
}

// resumeOn resumes a seat on a node.
func (p *person) resumeOn(n *node, old *seat) (*seat, error) {
	// This limits how long media wait for a node that has died in the meantime.
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	s, err := p.dial(ctx, n)
	if err != nil {
		return nil, err
	}
	s.Hello, err = s.Connect(ctx, client.ConnectParams{Resume: cmp.Or(p.resumeToken, old.Hello.Resume)})
	if err == nil && !s.Hello.Resumed {
		err = fmt.Errorf("%s has not resumed the session", n.name)
	}
	if err == nil {
		// If the resume succeeds but its response is lost, earlier resume tokens are invalid.
		p.resumeToken = s.Hello.Resume
	}
	if err == nil && p.room != "" {
		if n == old.node {
			err = s.join(ctx, p.room, old.Media)
		}
		if n != old.node || client.Code(err) == client.CodeConflict {
			err = s.join(ctx, p.room, nil)
		}
	}
	if err != nil {
		if s.Media == old.Media {
			s.Media = nil // stays the old seat's
		}
		return nil, errors.Join(err, s.abandon())
	}
	return s, nil
}
