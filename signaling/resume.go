package signaling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
	"hubbub/room/live"
)

// Inter-node RPC kinds.
const (
	kindSession = "session" // look up a session
	kindEnded   = "ended"   // sessions have ended permanently
	kindClaim   = "claim"   // a user has entered voice

	kindRecentClaims = "recent-claims" // the claims since a time
)

const (
	// sessionTimeout limits a session lookup, which a client waits for.
	sessionTimeout = 1500 * time.Millisecond
	// homeTimeout is the part of it for the session's own node, which has often just failed.
	homeTimeout = 400 * time.Millisecond
	// joinTimeout is how long a resume waits for this node to join its cluster.
	joinTimeout = 3 * time.Second
	// detectionTime is how long gossip may take to find a node dead.
	detectionTime = 5 * time.Second

	// maxResumes and resumeTime configure Sessions.resumes.
	maxResumes    = 32
	resumeTime    = 250 * time.Millisecond
	maxResumeWait = 5 * time.Second
)

// identified is who a client is, and what has become of its earlier session.
type identified struct {
	who     identity.Identity
	origin  live.Origin
	removal string // see [Sessions.endOf]
	// unverified means that only a resume token says that the device is signed in.
	unverified bool
}

// verifyDevice ends a resumed session whose device has been signed out. The session must have begun, or the check would
// not find it. It waits for the result if no node could vouch for the earlier session.
func (ss *Sessions) verifyDevice(ctx context.Context, s *session, found identified) error {
	switch accounts := ss.auth.accounts; {
	case !found.unverified || accounts == nil:
	case !found.origin.Lost:
		accounts.Recheck(found.who)
	default:
		if accounts.AwaitRecheck(ctx, found.who); s.isVoid() {
			ss.disconnected(s, left)
			return wire.Unauthorized("%s", closeSignedOut.Text)
		}
	}
	return nil
}

// identify authenticates a client and finds the session it resumes. An invalid resume token is tolerated if the client
// has other credentials. With a valid token of the same user, the resumed session takes that token's grants.
func (ss *Sessions) identify(ctx context.Context, by credentials) (identified, error) {
	byToken, withToken, refused := ss.auth.byToken(ctx, by)
	valid := withToken && refused == nil
	var lost error
	if by.resume != "" {
		var who identity.Identity
		var origin live.Origin
		if who, origin, lost = ss.resume(ctx, by.resume); lost == nil && (!valid || who.Renew(byToken)) {
			return identified{who: who, origin: origin, unverified: who.Device != "" && !valid}, nil
		}
	}
	removal, _ := errors.AsType[endedError](lost)
	switch {
	case errors.Is(lost, errNodeBusy):
		return identified{}, wire.Unavailable("%v: try again", lost)
	case valid:
		return identified{who: ss.auth.restoreGuest(ctx, byToken, by.guest), removal: string(removal)}, nil
	case withToken:
		return identified{}, refused
	case errors.Is(lost, errNodeTimeout) && (!by.named || !ss.tokens.HaveGuests()):
		return identified{}, wire.Unavailable("%v: try again", lost)
	case !ss.tokens.HaveGuests():
		return identified{}, wire.Unauthorized("a token is needed")
	case !by.named && by.resume != "":
		return identified{}, wire.Unauthorized("%v", errInvalidResume)
	case !by.named:
		return identified{}, wire.InvalidParams("name is missing")
	}
	guest, err := ss.tokens.Guest(by.name)
	if err != nil {
		return identified{}, err
	}
	return identified{who: ss.auth.restoreGuest(ctx, guest, by.guest), removal: string(removal)}, nil
}

// Reasons why a session cannot be resumed.
var (
	errInvalidResume = errors.New("invalid or expired resume token")
	// errNodeTimeout means that the session's node is alive but did not respond in time.
	errNodeTimeout = errors.New("the node of the session is not responding")
	// errNodeBusy is errNodeTimeout for a node that is only slow. It will respond, so a new session would needlessly
	// cost the user their role and mute.
	errNodeBusy = fmt.Errorf("%w in time", errNodeTimeout)
)

// endedError means that a session has ended permanently. Its value is the removal of [Sessions.endOf].
type endedError string

func (endedError) Error() string { return errInvalidResume.Error() }

// resume finds a resume token's session on any node. The error is errInvalidResume, errNodeTimeout or an endedError.
func (ss *Sessions) resume(ctx context.Context, resume string) (who identity.Identity, origin live.Origin, err error) {
	claimed, err := ss.tokens.ReadResume(resume)
	if err != nil {
		return identity.Identity{}, live.Origin{}, errInvalidResume
	}
	s := ss.registry.find(claimed.ID)
	if s == nil {
		origin, err = ss.resumeElsewhere(ctx, &claimed)
		origin.Lineage = claimed.Lineage
		return claimed.Identity, origin, err
	}
	if s.User.ID != claimed.User.ID {
		return identity.Identity{}, live.Origin{}, errInvalidResume
	}
	origin = s.seat.NextOrigin()
	origin.Lineage = claimed.Lineage
	return s.identity(), origin, nil
}

// sessionRequest queries a node about a session that a client wants to resume.
type sessionRequest struct {
	Sessions []string `json:"sessions"` // the session to resume, then its predecessors
	User     string   `json:"user"`
	// Void means that another session has taken over the participant.
	Void bool `json:"void,omitempty"`
}

type sessionResponse struct {
	Node      node.Process `json:"node"`
	Resumable bool         `json:"resumable"` // the node holds the session
	Seated    bool         `json:"seated"`    // it is in a room that the node has a replica of
	Ended     bool         `json:"ended"`     // permanently
	// Removal is as in [Sessions.endOf]. Earlier releases omit it.
	Removal string `json:"removal,omitempty"`
	// Current is a resume token with the session's present grants. Earlier releases omit it.
	Current string `json:"current,omitempty"`
	// Silenced is for a node that has started after it was announced. Earlier releases omit it.
	Silenced live.Silenced `json:"silenced,omitzero"`
}

// resumeElsewhere checks whether another node's session may be resumed. That node decides. If it does not respond, the
// session may be resumed if any node has it in a room. A session in no room may be resumed within the grace period
// after its node is gone. If that node responds, r gets the session's present grants, which a renewal may have changed.
func (ss *Sessions) resumeElsewhere(ctx context.Context, r *identity.Resume) (live.Origin, error) {
	removal, ended := ss.endOf(r.User.ID, r.ID)
	if ss.nodes.IsStandalone() || r.Node == ss.nodes.Self() {
		return live.Origin{}, endedError(removal)
	}
	ss.awaitCluster(ctx)
	ctx, cancel := context.WithTimeout(ctx, sessionTimeout)
	defer cancel()
	q := sessionRequest{Sessions: append([]string{r.ID}, r.Continues...), User: r.User.ID}
	if _, alive := ss.nodes.Find(r.Node); alive && !ss.hasJustFailed(r.Node) {
		ctx, cancel := context.WithTimeout(ctx, homeTimeout)
		a, err := rpc.Call[sessionResponse](ctx, ss.nodes, r.Node, kindSession, q)
		cancel()
		ss.rooms.Silencings.Remember(a.Silenced)
		if err == nil && (!a.Resumable || removal != "") {
			return live.Origin{}, endedError(cmp.Or(a.Removal, removal))
		}
		if err == nil {
			return live.Origin{Sessions: q.Sessions}, ss.adoptCurrent(r, a.Current)
		}
	}
	if removal != "" {
		return live.Origin{}, endedError(removal)
	}
	// A draining node is busy with all its clients, which are migrating rather than cut off.
	home, alive := ss.nodes.Find(r.Node)
	origin := live.Origin{Sessions: q.Sessions, Lost: !alive || !home.Draining}
	if ss.rooms.IsSeated(q.User, q.Sessions) {
		return origin, nil
	}
	for a := range rpc.Responses[sessionResponse](ctx, ss.nodes, kindSession, q) {
		ss.rooms.Silencings.Remember(a.Silenced)
		if a.Seated {
			return origin, nil
		}
		removal, ended = cmp.Or(removal, a.Removal), ended || a.Ended
	}
	_, alive = ss.nodes.Find(r.Node)
	switch {
	case ended:
		return origin, endedError(removal)
	case ss.nodes.HasDeparted(r.Node, ss.grace):
		return origin, nil
	case alive && ss.nodes.IsLinked(r.Node):
		return origin, errNodeBusy
	case alive:
		return origin, errNodeTimeout
	}
	return origin, errInvalidResume
}

// awaitCluster waits briefly while a node that has just started knows no other node that it could ask.
func (ss *Sessions) awaitCluster(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	ss.nodes.AwaitReady(ctx)
}

// hasJustFailed reports whether a node is silent, although gossip may not say so yet.
func (ss *Sessions) hasJustFailed(p node.Process) bool {
	return ss.nodes.HasDeparted(p, detectionTime) && !ss.nodes.IsLinked(p)
}

// awaitResumeTurn makes the clients of a stopped node resume one after the other. It asks them to retry if that takes long.
func (ss *Sessions) awaitResumeTurn(ctx context.Context) (done func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, maxResumeWait)
	defer cancel()
	if done, err = ss.resumes.Take(ctx, task.Normal); err != nil {
		return nil, wire.Unavailable("the node is busy with other clients that resume: try again")
	}
	return done, nil
}

func (ss *Sessions) adoptCurrent(r *identity.Resume, token string) error {
	if token == "" {
		return nil
	}
	current, err := ss.tokens.ReadResume(token)
	if err != nil {
		return errInvalidResume
	}
	r.Identity = current.Identity
	return nil
}

// handleSession reports a session's state to another node, and ends it if that node has taken over its participant.
func (ss *Sessions) handleSession(_ context.Context, _ node.Process, q sessionRequest) (sessionResponse, error) {
	a := sessionResponse{Node: ss.nodes.Self(), Seated: ss.rooms.IsSeated(q.User, q.Sessions)}
	if len(q.Sessions) > 0 && !q.Void {
		a.Removal, a.Ended = ss.endOf(q.User, q.Sessions[0])
		a.Silenced = ss.rooms.Silencings.Find(q.Sessions)
	}
	for _, id := range q.Sessions {
		s := ss.registry.find(id)
		if s == nil || s.User.ID != q.User {
			continue
		}
		a.Resumable = true
		if q.Void {
			ss.retire(s)
		} else if id == q.Sessions[0] {
			a.Current, _ = s.resumeTokenFor(s.identity()) // without it, the client's token applies
		}
	}
	return a, nil
}

// retireElsewhere ends sessions on other nodes after a local session has resumed them. It does not block.
func (ss *Sessions) retireElsewhere(user string, ids []string) {
	if ss.nodes.IsStandalone() || len(ids) == 0 {
		return
	}
	ss.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(ss.ctx, sessionTimeout)
		defer cancel()
		q := sessionRequest{Sessions: ids, User: user, Void: true}
		ss.nodes.Broadcast(ctx, kindSession, user, q)
	})
}
