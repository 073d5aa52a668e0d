package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
)

// maxMediaAttempts is how many replacements in a row may fail to connect before playback fails.
const maxMediaAttempts = 3

var errLeftRoom = errors.New("the client has left the room")

// seat is a session's room membership. Only session.run changes it, except for leaving and captions; room changes under session.mu.
type seat struct {
	room        string
	participant string // id
	muted       bool
	version     int    // of the room, at which muted was read
	media       *Media // nil: text only
	encryption  *Encryption
	attempts    int // failed replacements of media in a row
	leaving     atomic.Bool
	captions    atomic.Bool // see Client.SetCaptions
}

// liveMedia returns the seat's Media, or nil if there is none or it is closed.
func (st *seat) liveMedia() *Media {
	if st == nil || st.media == nil || st.media.state().err != nil {
		return nil
	}
	return st.media
}

func (s *session) currentSeat() *seat {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seat
}

// isOutside reports whether the session is known to be in another room than this one.
func (s *session) isOutside(room string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seat != nil && room != "" && s.seat.room != room
}

// dropSeat forgets the room, and ends playback with err.
func (s *session) dropSeat(err error) {
	s.mu.Lock()
	dropped := s.seat
	s.seat = nil
	if errors.Is(err, errLeftRoom) {
		s.lostEncryption.Store(nil)
	} else if dropped != nil {
		s.lostEncryption.Store(dropped.encryption)
	}
	s.mu.Unlock()
	if media := dropped.liveMedia(); media != nil {
		media.fail(err)
	}
}

// noteUpdate remembers the latest change to the session's own participant.
func (s *session) noteUpdate(e ParticipantEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.Participant.User == s.user {
		s.self = e
	}
}

// setTarget sets the room that st is to join, and brings st.muted up to date. It precedes each join.
func (s *session) setTarget(st *seat, room string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.self.Participant.ID == st.participant && s.self.Version > st.version {
		st.muted, st.version = s.self.Participant.Muted, s.self.Version
	}
	st.room = room
}

func (st *seat) noteJoined(r JoinResult) {
	st.participant, st.muted, st.version = r.Participant.ID, r.Participant.Muted, r.Room.Version
}

// join executes a program's join. media is nil unless p has its offer.
func (s *session) join(ctx context.Context, p JoinParams, media *Media) (r JoinResult, err error) {
	err = s.serialize(ctx, func(ctx context.Context, conn *Client) (err error) {
		if r, err = conn.Join(ctx, p); err != nil {
			return err
		}
		st := &seat{room: p.Room, media: media, encryption: p.Encryption}
		if previous := s.currentSeat(); p.Offer == "" && previous != nil && previous.room == p.Room {
			st.media = previous.media
			st.captions.Store(previous.captions.Load())
		} else if previous.liveMedia() != media {
			s.dropSeat(errors.New("another join has replaced this media"))
		}
		st.noteJoined(r)
		s.mu.Lock()
		s.seat = st
		s.mu.Unlock()
		if media == nil {
			return nil
		}
		return media.Answer(r.Answer)
	})
	return r, err
}

// leave executes a program's leave. If ctx ends first, as during an outage, completeLeave follows up.
func (s *session) leave(ctx context.Context) error {
	if st := s.currentSeat(); st != nil {
		st.leaving.Store(true)
	}
	return s.serialize(ctx, func(ctx context.Context, conn *Client) error {
		err := conn.LeaveRoom(ctx)
		if err == nil {
			s.dropSeat(errLeftRoom)
		}
		return err
	})
}

// completeLeave leaves the room if the program has asked to.
func (s *session) completeLeave(ctx context.Context, conn *Client) {
	if st := s.currentSeat(); st == nil || !st.leaving.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if conn.LeaveRoom(ctx) == nil {
		s.dropSeat(errLeftRoom)
	}
}

// restoreSeat joins the session's room on a new connection, and returns the replacement for its Media
// if that needs one. sameNode says that the node still has the session. An error means that another
// connection should try; if the room rejects the session, it continues outside.
func (s *session) restoreSeat(ctx context.Context, conn *sessionConn, sameNode bool) (next *Media, err error) {
	st := s.currentSeat()
	if st == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if st.leaving.Load() && !conn.hello.Resumed {
		s.dropSeat(errLeftRoom)
		return nil, nil
	}
	next, err = s.rejoin(ctx, conn.Client, st, sameNode)
	if isRejection(err) {
		s.dropSeat(fmt.Errorf("rejoining %s: %w", st.room, err))
		return nil, nil
	}
	return next, err
}

// rejoin keeps the PeerConnection if the server still has it, and offers a new one otherwise.
func (s *session) rejoin(ctx context.Context, conn *Client, st *seat, sameNode bool) (*Media, error) {
	media := st.liveMedia()
	if media != nil && sameNode && !media.needsReplacement() {
		s.setTarget(st, st.room)
		r, err := conn.Join(ctx, JoinParams{Room: st.room, Muted: st.muted, Encryption: st.encryption})
		if err == nil && r.Participant.ID == st.participant {
			st.noteJoined(r)
			return nil, nil
		}
		if err != nil && Code(err) != CodeConflict {
			return nil, err
		}
	}
	// A draining node keeps forwarding the old PeerConnection until its connection is closed.
	if media != nil && (sameNode || s.latest().Err() != nil) {
		media.pauseUntilReplaced()
	}
	return s.enter(ctx, conn, st, st.room)
}

// enter joins a room, with a replacement for the seat's Media if it has one.
func (s *session) enter(ctx context.Context, conn *Client, st *seat, room string) (next *Media, err error) {
	s.setTarget(st, room)
	params := JoinParams{Room: room, Muted: st.muted, Encryption: st.encryption}
	var r JoinResult
	if media := st.liveMedia(); media == nil {
		r, err = conn.Join(ctx, params)
	} else if next, err = media.newReplacement(); err == nil {
		if r, err = next.Join(ctx, conn, params); err != nil {
			_ = next.Close() // never used
		}
	}
	if err != nil {
		return nil, err
	}
	st.noteJoined(r)
	st.restoreCaptions(conn)
	return next, nil
}

// adopt waits for a replacement to connect, and hands it to the seat's Media. If it does not connect,
// repairMedia tries again. next may be nil.
func (s *session) adopt(ctx context.Context, next *Media) {
	if next == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	st := s.currentSeat()
	if err := next.Connected(ctx); err != nil {
		st.discard(next, err)
		return
	}
	st.attempts = 0
	st.media.replace(next)
}

// discard closes a replacement that failed.
func (st *seat) discard(next *Media, err error) {
	_ = next.Close() // never used
	st.media.pauseUntilReplaced()
	if st.attempts++; st.attempts >= maxMediaAttempts || isRejection(err) {
		st.media.fail(fmt.Errorf("reconnecting the media: %w", err))
	}
}

// repairMedia replaces a PeerConnection that has failed while the WebSocket works. It uses negotiate,
// which unlike join cannot re-enter a room that the server has taken the session out of.
func (s *session) repairMedia(ctx context.Context, conn *Client) {
	st := s.currentSeat()
	media := st.liveMedia()
	if media == nil || !media.needsReplacement() || conn.Err() != nil {
		return
	}
	next, err := media.newReplacement()
	if err != nil {
		media.fail(err)
		return
	}
	negotiating, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if _, err := next.Renegotiate(negotiating, conn); err != nil {
		st.discard(next, err)
		return
	}
	s.adopt(ctx, next)
}

// move follows a host's move, and returns to the old room if the new one refuses
// (docs/protocol/moderation.md). If the connection breaks, restoreSeat completes the move.
func (s *session) move(ctx context.Context, conn *Client, e MovedEvent) {
	st := s.currentSeat()
	if st == nil || st.room != e.From || st.leaving.Load() || e.ID == s.lastMove || st.encryption != nil {
		return
	}
	s.lastMove = e.ID
	if e.Resume != "" {
		s.resume = e.Resume
	}
	if media := st.liveMedia(); media != nil {
		media.pauseUntilReplaced()
	}
	s.setTarget(st, e.Room)
	moving, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	var next *Media
	err := conn.LeaveRoom(moving)
	if err == nil {
		next, err = s.enter(moving, conn, st, e.Room)
	}
	if Code(err) != 0 {
		next, err = s.enter(moving, conn, st, e.From)
	}
	switch {
	case err == nil:
		s.adopt(ctx, next)
	case isRejection(err):
		s.dropSeat(fmt.Errorf("moving to %s: %w", e.Room, err))
	case ctx.Err() == nil && !isConnectionError(err):
		conn.Abort() // a timeout or a busy server: reconnecting retries with backoff
	}
}
