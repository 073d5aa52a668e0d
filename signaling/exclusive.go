package signaling

import (
	"cmp"
	"context"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

const (
	// claimTimeout limits the wait for other nodes, during which a new voice session is not heard.
	claimTimeout = node.ShortestPause
	// maxClaimLead is how far a claim from a client may be ahead of this node's clock.
	maxClaimLead = 24 * time.Hour
)

// The user has entered voice in another `exclusive` session, so this one has left its room. The connection stays open.
const noticeVoiceMoved wire.Notice[voiceMoved] = "voice_moved"

// voiceMoved is a VoiceMovedEvent of the protocol: where the user has gone.
type voiceMoved struct {
	// The room that the user has entered, which may be a call's.
	Room string `json:"room"`
}

// claim is a user's entry into voice. The greatest stamp wins. That order is the same on all nodes, so claims may be
// concurrent, repeated or late.
type claim struct {
	User  string `json:"user"`
	Stamp int64  `json:"stamp"` // about the cluster's time, in Unix microseconds
	Room  string `json:"room"`
}

// beats reports whether c is newer. Nodes can issue the same stamp. For one room that does no harm: it seats a user once.
func (c claim) beats(other claim) bool {
	return cmp.Or(cmp.Compare(c.Stamp, other.Stamp), cmp.Compare(c.Room, other.Room)) > 0
}

// exclusiveVoice keeps a session out of voice unless it holds its user's newest claim. Every such session remembers the
// newest claim that it has seen, so that one which was displaced while disconnected cannot come back. [pastClaims] does
// so once the sessions have ended. A nil exclusiveVoice restricts nothing.
type exclusiveVoice struct {
	session *session
	// moving is held while the session joins a room or is taken out of one.
	moving sync.Mutex

	mu     sync.Mutex // acquired before a room's lock
	held   claim      // the session's own; zero if it has none
	newest claim
}

// join calls enter with the stamp of the session's claim. earlier is the stamp that a rejoining client has, or 0 for a
// new claim. A new claim displaces nobody unless enter succeeds, and is not heard until it has.
func (v *exclusiveVoice) join(ctx context.Context, room string, earlier int64, enter func(stamp int64) error) error {
	if v == nil {
		return enter(0)
	}
	if earlier > time.Now().Add(maxClaimLead).UnixMicro() {
		return wire.Invalid("claim is not from an earlier join")
	}
	v.moving.Lock()
	defer v.moving.Unlock()
	s, ss := v.session, v.session.sessions
	if held := v.stamp(); held != 0 && s.seat.Room() != "" {
		return enter(held)
	}
	defer v.applyToMedia()
	if earlier == 0 {
		c := ss.newClaim(s.User.ID, room)
		s.seat.Withhold(true)
		if err := enter(c.Stamp); err != nil {
			return err
		}
		v.assert(ctx, c)
		return nil
	}
	c := claim{User: s.User.ID, Stamp: earlier, Room: room}
	v.hold(c)
	newest := ss.applyClaim(c)
	if len(s.seat.ResumedSessions()) > 0 {
		// Its own node may have just failed, and audio must not wait for that.
		ss.tasks.Go(func() { ss.spreadClaim(ss.ctx, c) })
	} else if newest == c {
		newest = ss.spreadClaim(ctx, c)
	}
	if newest.beats(c) {
		e := wire.Conflict("you have entered voice in another session")
		e.Data.Elsewhere = newest.Room
		return e
	}
	v.applyToMedia()
	return enter(c.Stamp)
}

// ClaimVoice makes a session its user's only exclusive one in voice, before it has joined the room. It does nothing
// for a session that is in a room, which is the only one already. It waits for other nodes.
func (ss *Sessions) ClaimVoice(ctx context.Context, seat caller.Seat, room string) {
	v := sessionOf(seat).voice
	if v == nil {
		return
	}
	v.moving.Lock()
	defer v.moving.Unlock()
	if seat.Room() == "" {
		v.assert(ctx, ss.newClaim(v.session.User.ID, room))
	}
}

// assert takes a new claim, and applies it on all nodes.
func (v *exclusiveVoice) assert(ctx context.Context, c claim) {
	v.hold(c)
	v.session.sessions.pastClaims.remember(c, v.session.QuotaKey())
	v.session.sessions.applyClaim(c)
	v.session.sessions.spreadClaim(ctx, c)
}

func (v *exclusiveVoice) stamp() int64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.held.Stamp
}

func (v *exclusiveVoice) hold(c claim) {
	v.session.sessions.watchPauses()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.held = c
}

// applyToMedia forwards the session's media if it holds a claim.
func (v *exclusiveVoice) applyToMedia() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.session.seat.Withhold(v.held.Stamp == 0)
}

// learn records a claim and returns the newest one. If that beats the session's own, its media stops before learn
// returns.
func (v *exclusiveVoice) learn(c claim) claim {
	v.mu.Lock()
	defer v.mu.Unlock()
	if c.beats(v.newest) {
		v.newest = c
	}
	if v.held.Stamp != 0 && v.newest.beats(v.held) {
		v.held = claim{}
		v.session.seat.Withhold(true)
		v.session.sessions.tasks.Go(v.displace)
	}
	return v.newest
}

// displace takes a session that has lost its claim out of its room and calls.
func (v *exclusiveVoice) displace() {
	v.moving.Lock()
	defer v.moving.Unlock()
	if v.stamp() != 0 {
		return // it has joined again
	}
	s, ss, to := v.session, v.session.sessions, v.learn(claim{}).Room
	if s.seat.Room() != "" {
		s.Notify(noticeVoiceMoved.Frame(voiceMoved{Room: to}))
	}
	ss.hooks.displaced(s.client, to)
	ss.hooks.leaving(s.client)
	s.seat.StopDraining()
	if s.seat.Leave(ss.ctx, "") && s.Connected() {
		ss.setRoom(ss.ctx, s, "")
	}
}

// clusterTime converts a time of this node's clock, so that a wrong clock neither wins nor loses claims.
func (ss *Sessions) clusterTime(local time.Time) time.Time { return local.Add(-ss.nodes.ClockSkew()) }

// newClaim returns a claim that beats all that this node knows of a user.
func (ss *Sessions) newClaim(user, room string) claim {
	for {
		last := ss.lastClaim.Load()
		if stamp := max(ss.clusterTime(time.Now()).UnixMicro(), last+1); ss.lastClaim.CompareAndSwap(last, stamp) {
			return claim{User: user, Stamp: max(stamp, ss.applyClaim(claim{User: user}).Stamp+1), Room: room}
		}
	}
}

// applyClaim gives this node's sessions of a user the newest among a claim and those known here, and returns it.
func (ss *Sessions) applyClaim(c claim) claim {
	c = ss.pastClaims.newest(c)
	for applied := (claim{}); applied != c; {
		applied = c
		for _, client := range ss.hub.Known(c.User) {
			if v := sessionOf(client.Seat).voice; v != nil {
				if newest := v.learn(c); newest.beats(c) {
					c = newest
				}
			}
		}
	}
	return c
}

// spreadClaim applies a claim on the other nodes, and their newest one here, which it returns. A node that does not
// respond gets the claim later.
func (ss *Sessions) spreadClaim(ctx context.Context, c claim) claim {
	if ss.nodes.IsStandalone() {
		return c
	}
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	others := len(ss.nodes.Others())
	responses := rpc.CallAll[claim](ctx, ss.nodes, kindClaim, c)
	if len(responses) < others || len(ss.nodes.Absent()) > 0 {
		ss.tasks.Go(func() {
			ctx, cancel := context.WithTimeout(ss.ctx, sessionTimeout)
			defer cancel()
			ss.nodes.Broadcast(ctx, kindClaim, c.User, c)
		})
	}
	newest := c
	for _, theirs := range responses {
		if theirs.beats(newest) {
			newest = theirs
		}
	}
	return ss.applyClaim(newest)
}

func (ss *Sessions) handleClaim(_ context.Context, _ node.Process, c claim) (claim, error) {
	return ss.applyClaim(c), nil
}
