package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// negotiationTimeout limits creating an SDP answer, which normally takes milliseconds.
const negotiationTimeout = 10 * time.Second

// connectTimeout is how long browsers take to try all ICE candidate pairs.
const connectTimeout = 15 * time.Second

// media is a negotiated PeerConnection that is not attached to a participant yet.
type media struct {
	peer   *sfu.Peer
	answer string // SDP
	kept   bool   // negotiated before the join, which then has no answer
}

// negotiateMedia answers an SDP offer, or returns nil if there is none. It runs before the room is locked, so that a
// malicious offer cannot stall the room.
func (rs *Rooms) negotiateMedia(ctx context.Context, name string, offer *sfu.Offer) (*media, error) {
	if offer == nil {
		return nil, nil
	}
	offer.Quality = rs.qualityOf(name)
	ctx, cancel := context.WithTimeout(ctx, negotiationTimeout)
	defer cancel()
	peer, answer, err := rs.cfg.SFU.NewPeer(ctx, *offer)
	if err != nil {
		return nil, fmt.Errorf("negotiate media: %w", err)
	}
	return &media{peer: peer, answer: answer}, nil
}

// warnUnlessConnected logs a warning if a new media connection is not established in time, often because of a firewall
// that the operator can open.
func (rs *Rooms) warnUnlessConnected(p *sfu.Peer, name string, who room.JoinRequest) {
	time.AfterFunc(connectTimeout, func() {
		if rs.ctx.Err() != nil || isClosed(p.Connected()) || isClosed(p.Done()) {
			return
		}
		rs.reportNoMedia("media connection not established", name, who)
	})
}

// reportNoMedia counts a WebRTC connection that was never established, and logs it at times.
func (rs *Rooms) reportNoMedia(message, name string, who room.JoinRequest) {
	rs.cfg.MediaTimeouts.Inc()
	rs.noMediaLog.Do(func() {
		rs.log.Warn(message, "room", name, "user", who.User, "name", who.Name, "address", who.Origin,
			"hint", likelyCause(rs.cfg.SFU.Reached()))
	})
}

// likelyCause returns a troubleshooting hint. If other clients have connected from the internet over UDP or TCP, at
// least one of the server's ports is open.
func likelyCause(udp, tcp bool) string {
	if udp || tcp {
		return "other clients have connected: run `hubbub check` from another machine to see that every media port " +
			"is open. If so, this participant's network blocks media, and only TURN on port 443, which comes with " +
			"--domain, gives them video"
	}
	return "no client has connected from the internet yet: a server or hosting firewall blocks the media ports, " +
		"or --media-ip is wrong; run `hubbub check` from another machine"
}

// sources returns the published tracks, as in replica.Seat.
func (md *media) sources() []string {
	if md == nil {
		return nil
	}
	return sourcesOf(md.peer)
}

func sourcesOf(p *sfu.Peer) []string {
	var sources []string
	for _, kind := range p.Sources() {
		sources = append(sources, string(kind))
	}
	return sources
}

// closeMedia closes media that was never attached. md may be nil.
func (rs *Rooms) closeMedia(md *media) {
	if md != nil {
		rs.closePeer(md.peer)
	}
}

// closePeer waits for the peer's goroutines, so no lock may be held.
func (rs *Rooms) closePeer(p *sfu.Peer) {
	if err := p.Close(); err != nil {
		rs.log.Warn("failed to close media connection", "err", err)
	}
}

// dropPeer closes a participant's media after the room is unlocked. p may be nil.
func (r *liveRoom) dropPeer(p *sfu.Peer) {
	if p != nil {
		r.afterUnlock(func() { r.rooms.closePeer(p) })
	}
}

// negotiate answers a subsequent offer, on the current PeerConnection if possible and otherwise by replacing it.
func (r *liveRoom) negotiate(
	ctx context.Context, seat *Seat, m *member, offer sfu.Offer, reply func(string, []sfu.Slot),
) error {
	err := r.renegotiate(ctx, seat, m, offer, reply)
	if !errors.Is(err, sfu.ErrOtherConnection) && !errors.Is(err, sfu.ErrClosed) {
		return err
	}
	md, err := r.rooms.negotiateMedia(ctx, r.name, &offer)
	if err != nil {
		return err
	}
	r.do(func() {
		var p room.Participant
		if p, err = r.check(m, seat); err != nil {
			return
		}
		if err = r.replaceMedia(m, md, p); err == nil {
			reply(md.answer, r.slots(m))
			m.slots.release(seat)
		}
	})
	if err != nil {
		r.rooms.closeMedia(md)
	}
	return err
}

// renegotiate answers an offer on the current PeerConnection. The response carries the resulting slots, and no slot
// notification precedes it. It returns sfu.ErrClosed if the media is missing or closed.
func (r *liveRoom) renegotiate(
	ctx context.Context, seat *Seat, m *member, offer sfu.Offer, reply func(string, []sfu.Slot),
) error {
	var peer *sfu.Peer
	var err error
	r.do(func() {
		_, err = r.check(m, seat)
		switch {
		case err != nil:
		case m.peer == nil || isClosed(m.peer.Done()):
			err = fmt.Errorf("renegotiate: %w", sfu.ErrClosed)
		default:
			peer = m.peer
			offer.Quality = r.replica.Room().Quality()
			m.slots.hold()
		}
	})
	if err != nil {
		return err
	}
	within, cancel := context.WithTimeout(ctx, negotiationTimeout)
	defer cancel()
	answer, failed := peer.Negotiate(within, offer)
	r.do(func() {
		if r.members[m.id] != m || m.seat != seat || m.peer != peer {
			err = ConflictError("another session took over this seat or its media")
			return
		}
		if failed == nil {
			r.publish(m)
			reply(answer, r.slots(m))
		}
		m.slots.release(seat)
	})
	if failed != nil {
		return failed
	}
	return err
}

// replaceMedia replaces a member's media, unless md is nil.
func (r *liveRoom) replaceMedia(m *member, md *media, p room.Participant) error {
	if md == nil {
		return nil
	}
	if hasFallenBack(m.peer, md.peer) {
		r.rooms.reportNoMedia(
			"media connection not established, voice uses a WebSocket and has no video",
			r.name,
			m.who,
		)
	}
	r.dropPeer(m.peer)
	m.peer, m.slots = nil, nil
	if err := r.attach(m, md, p); err != nil {
		return err
	}
	r.publish(m)
	return nil
}

// hasFallenBack reports whether a client has given up on WebRTC before it ever connected.
func hasFallenBack(before, now *sfu.Peer) bool {
	return before != nil && !before.UsesWebSocket() && !isClosed(before.Connected()) && now.UsesWebSocket()
}

// publish replicates a member's track list if it has changed.
func (r *liveRoom) publish(m *member) {
	now := sourcesOf(m.peer)
	if seat, ok := r.replica.Seat(m.id); ok && seat.Media && slices.Equal(seat.Sources, now) {
		return
	}
	r.post(&request{command: replica.Command{
		Kind: replica.Publish, Participant: m.id, Session: m.seat.session, Sources: now,
	}})
}

// applyPermissions forwards a member's media as far as the participant's role and mute allow.
func (m *member) applyPermissions(p room.Participant) {
	if p.Restriction == room.Unrestricted { // the replica may lag behind this node's decision
		p.Restriction = m.room.rooms.restrictionOf(m.room.name, m.who)
	}
	open := !m.seat.withheld.Load()
	screenAudio := m.seat.separateScreenAudio && p.MayPublishScreenAudio()
	m.forward(open && p.MayPublish(), open && screenAudio, open && p.MayPublishVideo())
}

// stopForwarding blocks a member's audio and video.
func (m *member) stopForwarding() { m.forward(false, false, false) }

// depart is stopForwarding for a member that is about to be removed.
func (m *member) depart() {
	m.isDeparting = true
	m.stopForwarding()
}

func (m *member) forward(audio, screenAudio, video bool) {
	switch {
	case m.peer == nil:
	case m.seat.gate != nil:
		m.seat.gate.permit(m.peer, audio, video)
	default:
		m.peer.SetScreenAudioPublishing(screenAudio)
		m.peer.SetPublishing(audio)
		m.peer.SetVideoPublishing(video)
	}
}

// attach connects a member's new media to the room's router. If md is nil, the current media continues. Slot
// notifications are held until [slotFeed.release].
func (r *liveRoom) attach(m *member, md *media, p room.Participant) error {
	defer r.applyMix(m) // after the blocks
	defer r.applyBlocks(m)
	defer m.applyWatch()
	r.watchStalls()
	if md == nil {
		m.slots.hold()
		m.applyPermissions(p)
		return nil
	}
	feed := &slotFeed{encoder: r.rooms.cfg.Encoder, held: true}
	gated := m.seat.gate != nil || m.seat.withheld.Load()
	err := r.router.Attach(md.peer, sfu.Attachment{
		Participant:     p.ID,
		CSRC:            p.CSRC,
		Publishing:      p.MayPublish() && !gated,
		VideoPublishing: p.MayPublishVideo() && !gated,
		OnSlots:         feed.changed,
		OnExcess:        feed.exceeded,
		OnLayers:        feed.layersChanged,
		Watch:           m.seat.watchList(),
	})
	if err != nil {
		return err
	}
	m.peer, m.slots = md.peer, feed
	if gated || p.Screen {
		m.applyPermissions(p)
	}
	return nil
}

// Slots returns the slots of the session's media, nil if it has none.
func (s *Seat) Slots() (slots []sfu.Slot) {
	if m := s.current(); m != nil {
		m.room.mu.Lock()
		defer m.room.mu.Unlock()
		if _, err := m.room.check(m, s); err == nil && m.peer != nil {
			slots = m.room.slots(m)
		}
	}
	return slots
}

// slots returns a member's slots. A slot still assigned to a participant who just left is returned empty.
func (r *liveRoom) slots(m *member) []sfu.Slot {
	slots := m.peer.Slots()
	for i := range slots {
		if _, here := r.replica.Room().Participant(slots[i].Participant); !here {
			slots[i].Participant, slots[i].Source = "", ""
		}
	}
	return slots
}
