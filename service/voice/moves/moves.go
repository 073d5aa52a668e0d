// Package moves lets a host move participants to another room.
//
// The server does not move a client itself, because the client has to send a new offer. It checks that each user may join
// the destination and sends them the moved notification. A move is broadcast to all nodes, and each notifies its own
// clients. Nodes remember it for as long as a disconnected client may resume, and notify that client then.
package moves

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
)

const (
	// Rate limit per network. Every move is broadcast to all nodes.
	movesPerSecond = 1
	movesBurst     = 20

	// maxUsers limits the users listed in one move.
	maxUsers = 500
	// maxRecent limits the moves that a node remembers; the oldest are evicted.
	maxRecent = 1000
	// disconnectDetection is how long a broken connection can go unnoticed.
	disconnectDetection = 30 * time.Second
	// moveTimeout limits the wait for other nodes.
	moveTimeout = 3 * time.Second
)

// PersistentRooms is the catalog of persistent rooms. No method blocks.
type PersistentRooms interface {
	// MayChange charges a change to the rate limit, and returns a protocol error if that is exceeded.
	MayChange(room string, by quota.Key) error
	// Moderated queues an entry for a room's audit log. It does nothing for an ephemeral room.
	Moderated(
		room string,
		by identity.Identity,
		o room.ModerationRequest,
		about live.Person,
		reason string,
		at time.Time,
	)
}

// Config holds the dependencies of Moves.
type Config struct {
	// RankOf returns a user's rank. admin is whether their session has that grant. It must not block.
	RankOf          func(user string, admin bool) policy.Rank
	Nodes           rpc.Peers
	PersistentRooms PersistentRooms
	// In returns the local clients with a participant in the room, including disconnected ones.
	In func(room string) []*online.Client
	// Gateways returns the local participants of a room who have no client. It may be nil.
	Gateways func(room string) []Gateway
	// Admit returns the error that the user would get when joining the room from that network.
	Admit func(ctx context.Context, who identity.Identity, network netip.Prefix, room string) error
	// IsEncrypted reports whether a room is end-to-end encrypted.
	IsEncrypted func(ctx context.Context, room string) bool
	// IsFree reports whether a room has no host, so that the first to join becomes one.
	IsFree func(ctx context.Context, room string) bool
	// Extend replaces a client's grants and returns its new resume token.
	Extend func(c *online.Client, who identity.Identity) (resume string, err error)
	// Grace is the grace period in which a client may resume.
	Grace time.Duration
	Log   *slog.Logger
}

// Moves executes hosts' move requests. It is safe for concurrent use.
type Moves struct {
	cfg  Config
	rate *quota.NetworkLimiter

	mu     sync.Mutex
	recent []recentMove // oldest first
}

type recentMove struct {
	moveRequest

	at time.Time
}

// New creates the service. Call it before cfg.Nodes starts.
func New(cfg Config) *Moves {
	m := &Moves{cfg: cfg, rate: quota.NewNetworkLimiter(time.Second/movesPerSecond, movesBurst)}
	rpc.Handle(cfg.Nodes, kindMove, func(ctx context.Context, _ node.Process, req moveRequest) ([]outcome, error) {
		return m.execute(ctx, req), nil
	})
	return m
}

// kindMove is the RPC that asks a node to move its clients. Earlier releases do not implement it.
const kindMove = "move"

// moveRequest is a move as sent between nodes.
type moveRequest struct {
	ID   string        `json:"id"`
	From string        `json:"from"`
	To   string        `json:"to"`
	By   identity.User `json:"by"`
	// Users lists the user IDs to move; nil means everyone but By.
	Users []string `json:"users,omitempty"`
	// Invites extends guests' invitations to the destination room.
	Invites bool `json:"invites,omitempty"`
	// Rank is the highest that By may overrule, or 0 from an earlier release.
	Rank policy.Rank `json:"rank,omitempty"`
}

func (req moveRequest) appliesTo(user string) bool {
	if req.Users == nil {
		return user != req.By.ID
	}
	return slices.Contains(req.Users, user)
}

// outcome is the result of a move for one user.
type outcome struct {
	User  identity.User `json:"user"`
	Guest bool          `json:"guest,omitempty"`
	// Away means that the user is disconnected and will be notified on resume.
	Away    bool        `json:"away,omitempty"`
	Refused *wire.Error `json:"refused,omitempty"`
}

// execute notifies the local clients that a move applies to.
func (m *Moves) execute(ctx context.Context, req moveRequest) []outcome {
	m.remember(req)
	outcomes := []outcome{}
	for _, c := range m.cfg.In(req.From) {
		if !req.appliesTo(c.User) {
			continue
		}
		who := c.Identify()
		outcomes = append(outcomes, outcome{
			User: who.User, Guest: who.Guest, Away: !c.Seat.Connected(), Refused: m.moveClient(ctx, req, c, who),
		})
	}
	return append(outcomes, m.moveGateways(ctx, req)...)
}

// moveClient sends a client the moved notification, or returns why its user cannot move.
func (m *Moves) moveClient(ctx context.Context, req moveRequest, c *online.Client, who identity.Identity) *wire.Error {
	if req.Rank != 0 && !policy.MayRestrict(req.Rank, m.cfg.RankOf(c.User, who.Grants.Admin)) {
		return wire.Forbidden("this user ranks above you")
	}
	if !c.SupportsMoves {
		return wire.Conflict("their client does not support moves")
	}
	invited := req.Invites && who.Guest && !who.Grants.MayEnter(req.To)
	if invited {
		who.Grants.Also = req.To
	}
	if err := m.cfg.Admit(ctx, who, c.Network, req.To); err != nil {
		return objects.ErrorOf(err)
	}
	event := movedEvent{ID: req.ID, From: req.From, Room: req.To, By: req.By}
	if invited {
		resume, err := m.cfg.Extend(c, who)
		if err != nil {
			m.cfg.Log.Error("failed to extend guest invitation for move", "err", err)
			return wire.Internal()
		}
		event.Resume = resume
	}
	c.Send(online.NoSender, noticeMoved.Frame(event))
	return nil
}

func (m *Moves) remember(req moveRequest) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.prune()
	if len(m.recent) >= maxRecent {
		m.recent = slices.Delete(m.recent, 0, 1)
	}
	m.recent = append(m.recent, recentMove{req, time.Now()})
}

// prune drops moves that no client can still resume into.
func (m *Moves) prune() {
	first := slices.IndexFunc(m.recent,
		func(req recentMove) bool { return time.Since(req.at) < m.cfg.Grace+disconnectDetection })
	if first < 0 {
		first = len(m.recent)
	}
	m.recent = slices.Delete(m.recent, 0, first)
}

// Resumed repeats a move to a client that has resumed in a room, since it may have missed the notification on any node.
// Clients deduplicate by the move's ID. A move does not apply to participants who joined after it.
func (m *Moves) Resumed(ctx context.Context, c *online.Client, room string) {
	participant, err := c.Seat.Participant()
	if err != nil {
		return
	}
	m.mu.Lock()
	m.prune()
	var req moveRequest // the most recent one
	for _, r := range m.recent {
		if r.From == room && r.appliesTo(c.User) && !participant.JoinedAt.After(r.at) {
			req = r.moveRequest
		}
	}
	m.mu.Unlock()
	if req.ID == "" {
		return
	}
	if refused := m.moveClient(ctx, req, c, c.Identify()); refused != nil {
		m.cfg.Log.Info("resumed client was not moved", "room", req.To, "user", c.User, "err", refused)
	}
}

// movedEvent is a request to move to another room.
type movedEvent struct {
	// Identifies the move; ignore duplicates.
	ID string `json:"id"`
	// The source room.
	From string `json:"from"`
	// The destination room.
	Room string `json:"room"`
	// The host who requested the move.
	By identity.User `json:"by"`
	// Replaces the session's `resume` token when a guest's invitation was extended to the destination.
	Resume string `json:"resume,omitempty"`
}

// A host asks the client to move: `leave` the current room and `join` the other. Only sent to clients that connect with
// `moves`.
const noticeMoved wire.Notice[movedEvent] = "moved"
