package cluster

import (
	"context"
	"errors"
	"fmt"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// seat is one connection of a person to a node, with its media.
type seat struct {
	*testclient.Person

	person    *person
	number    int // of the person's connections
	node      *node
	record    *record
	reconnect chan client.ReconnectEvent // the server requested a reconnect
}

// dial opens a connection to a node.
func (p *person) dial(ctx context.Context, n *node) (*seat, error) {
	p.mu.Lock()
	p.connections++
	s := &seat{
		person:    p,
		number:    p.connections,
		node:      n,
		record:    newRecord(),
		reconnect: make(chan client.ReconnectEvent, 1),
	}
	p.mu.Unlock()
	var err error
	if s.Person, err = n.endpoint().WithAcks().Dial(
		ctx, p.t, client.Options{OnNotification: s.onNotification},
	); err != nil {
		return nil, err
	}
	p.mu.Lock()
	p.latestDialled = s.Client
	p.mu.Unlock()
	return s, nil
}

// onNotification handles notifications on the connection's read goroutine.
func (s *seat) onNotification(n client.Notification) {
	switch n.Method {
	case "reconnect":
		var e client.ReconnectEvent
		if n.Decode(&e) == nil {
			select {
			case s.reconnect <- e:
			default:
			}
		}
	case "whisper":
		var w client.Whisper
		if n.Decode(&w) == nil {
			s.person.show(w)
		}
	case "chat":
		var m client.Message
		if n.Decode(&m) == nil {
			s.person.chat.receive(m)
		}
	default:
		s.record.add(n)
	}
}

// join enters the room, with media of its own if the person has a voice, or with those of another
// seat (nil for none).
func (s *seat) join(ctx context.Context, room string, old *client.Media) error {
	mark := s.record.expect()
	params := client.JoinParams{Room: room}
	var err error
	if s.person.voice == nil || old != nil {
		s.Media = old
		s.Joined, err = s.Join(ctx, params)
	} else {
		s.Media, err = s.person.cluster.engine.NewMedia(
			client.MediaConfig{Slots: slots, OnPacket: s.person.audio.By(s.number)},
		)
		if err == nil {
			s.Joined, err = s.Media.Join(ctx, s.Client, params)
		}
	}
	if err == nil {
		s.applySnapshot(s.Joined.Room, mark)
		if s.Media != nil && old == nil {
			err = s.Media.Connected(ctx)
		}
	}
	if err != nil {
		return fmt.Errorf("joining %s on %s: %w", room, s.node.name, err)
	}
	return nil
}

// refresh requests a snapshot, like a client that detects a gap.
func (s *seat) refresh() error {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	mark := s.record.expect()
	r, err := s.Join(ctx, client.JoinParams{Room: s.Joined.Room.Name})
	if err == nil {
		s.applySnapshot(r.Room, mark)
	}
	return err
}

func (s *seat) applySnapshot(snapshot client.Room, mark int) {
	s.record.start(snapshot, mark)
	s.person.chat.setMerges(snapshot.Merges)
}

// abandon closes a seat that was replaced or never established.
func (s *seat) abandon() error {
	s.Abort()
	if s.Media != nil {
		return s.Media.Close()
	}
	return nil
}

// leave closes the connection with 1000, and then the media.
func (s *seat) leave() error {
	err := s.Leave()
	if s.Media != nil {
		err = errors.Join(err, s.Media.Close())
	}
	return err
}

// isOpen reports whether the connection is open.
func (s *seat) isOpen() bool { return !wait.IsClosed(s.Done()) }
