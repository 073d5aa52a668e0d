// Package grants is the one place that lists, checks and revokes the ways into a persistent room: invitations, sign-up
// links, listen links, stream keys and PINs.
//
// The table has every invitation that was created or used, and for all kinds their uses and what was decided about them.
// Decisions are mirrored, so a check never waits for the database. A secret stays with its feature, which is the kind's
// [Source]: an invitation is its own signed token, and nodes of v0.1.0 read the others from their own tables.
package grants

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
)

// Kind is a kind of credential. The values are stored, and part of the protocol.
type Kind string

// Kinds of grants.
const (
	Invitation Kind = "invitation"
	SignUpLink Kind = "sign_up_link"
	ListenLink Kind = "listen_link"
	StreamKey  Kind = "stream_key"
	PIN        Kind = "pin"
)

// Grant is a credential that its bearer can use without being its issuer. Times are Unix milliseconds, or 0.
type Grant struct {
	Kind Kind
	ID   string
	// Room is "" for a sign-up link as such. The link is also a grant of each room that it adds accounts to.
	Room      string
	Name      string // of a stream key
	Paused    bool   // a listen link that plays nothing until a host resumes it
	Issuer    policy.Issuer
	CreatedAt int64
	Expires   int64

	Uses    int
	LastUse int64

	// An invitation's claims: see [identity.Grants].
	issued int64
	from   string
	via    policy.Issuer
}

// OfInvitation returns the grant behind an invited guest's claims.
func OfInvitation(claims identity.Grants, expires time.Time) Grant {
	return Grant{
		Kind: Invitation, ID: claims.ID, Room: claims.Room, Issuer: claims.By, CreatedAt: claims.Created,
		Expires: caller.Millis(expires), issued: claims.Issued, from: claims.From, via: claims.Via,
	}
}

// Claims returns what decides where an invitation's guests are admitted.
func (g Grant) Claims() identity.Grants {
	claims := identity.InvitationTo(g.Room, time.UnixMilli(g.issued))
	claims.ID, claims.Created, claims.From = g.ID, g.CreatedAt, g.from
	return claims
}

// Action returns what the issuer must be allowed to do.
func (g Grant) Action() policy.Action {
	switch {
	case g.Kind == Invitation:
		return policy.Invite
	case g.Kind == SignUpLink && g.Room == "":
		return policy.ManageAccounts
	case g.Kind == SignUpLink:
		return policy.AssignRoles
	}
	return policy.Broadcast
}

// ref identifies a row.
type ref struct{ Room, ID string }

// Key implements [mirror.Row].
func (r ref) Key() string { return r.Room + "\x00" + r.ID }

func (g Grant) ref() ref {
	if g.Kind == SignUpLink {
		return ref{ID: g.ID}
	}
	return ref{g.Room, g.ID}
}

// allInvitations is the ID of the row whose revocation covers every older invitation to its room, stored or not.
const allInvitations = "*"

// decision is the mirrored part of a row. Times are Unix milliseconds, or 0.
type decision struct {
	ref

	Issuer    policy.Issuer // replaces that of the credential
	RevokedAt int64
	KeptAt    int64 // replaces an invitation's creation, so that it outlasts the revocation of all
}

// Access applies the access policy. No method blocks.
type Access interface {
	// CheckIssuer returns a protocol error unless the issuer of a credential may do an action now.
	CheckIssuer(issuer policy.Issuer, action policy.Action, on caller.Target) error
}

// Rooms are the persistent rooms. No method blocks.
type Rooms interface {
	// Names lists them.
	Names() []string
	// Title returns a room's display name, or false if the room is not persistent.
	Title(name string) (string, bool)
}

// Config configures a Table.
type Config struct {
	DB     *storage.DB // nil: the table is empty, and grants depend only on their issuers
	Access Access
	// Rooms is not called before the server has clients.
	Rooms func() Rooms
	// Account returns the state of an account. It must not block.
	Account func(user string) (_ access.Account, known bool)
	// Changed is called on every node after a decision. It must not block.
	Changed func()
	Nodes   rpc.Peers
	Queues  *behind.Set
	Tasks   *task.Group
	Log     *slog.Logger
}

// Table is the table of grants. It is safe for concurrent use, and only methods with a context block.
type Table struct {
	cfg       Config
	decisions *mirror.Table[decision]
	uses      *behind.Queue[use]
	sources   atomic.Pointer[[]source]
}

// New loads the decisions and keeps them current until ctx is done. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Table {
	t := &Table{cfg: cfg}
	if cfg.DB == nil {
		return t
	}
	t.decisions = mirror.NewTable(
		mirror.Config{Name: "grants", Expire: t.sweep, Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log},
		mirror.Source[decision]{
			DB: cfg.DB, Read: t.decisionsSince, Changed: func([]mirror.Change[decision]) { cfg.Changed() },
			RevokedKind: "grant revoked", RevokesAbsent: true,
			NewRevocation: func() mirror.Revocation[decision] { return new(revocation) },
		})
	t.decisions.Start(ctx)
	t.uses = t.newUseQueue()
	cfg.Tasks.Loop(ctx, func() { t.uses.Run(ctx) })
	return t
}

func (t *Table) decisionAt(r ref) (d decision) {
	if t.decisions != nil {
		d, _ = t.decisions.Get(r.Key())
	}
	return d
}

// IssuerOf returns the user whose rights a grant has now.
func (t *Table) IssuerOf(g Grant) policy.Issuer {
	return cmp.Or(t.decisionAt(g.ref()).Issuer, g.Issuer)
}

// IsRevoked reports whether a grant has been revoked, or the invitation from which a guest has passed it on.
func (t *Table) IsRevoked(g Grant) bool {
	own := t.decisionAt(g.ref())
	if own.RevokedAt != 0 || g.Kind != Invitation {
		return own.RevokedAt != 0
	}
	all := t.decisionAt(ref{g.Room, allInvitations}).RevokedAt
	return all != 0 && max(g.CreatedAt, own.KeptAt) <= all ||
		g.from != "" && !t.isAdopted(g) && t.decisionAt(ref{g.Room, g.from}).RevokedAt != 0
}

// Adopter returns the user who has taken a grant over from its creator, if any.
func (t *Table) Adopter(g Grant) (_ policy.Issuer, adopted bool) {
	issuer := t.IssuerOf(g)
	return issuer, issuer.User != g.Issuer.User
}

func (t *Table) isAdopted(g Grant) bool { return t.IssuerOf(g).User != g.Issuer.User }

// Loaded reports whether this node knows the stored decisions.
func (t *Table) Loaded() bool { return t.decisions == nil || t.decisions.Loaded() }

// Check returns a protocol error if a grant is revoked, or those behind it may not do an action in its room now.
func (t *Table) Check(g Grant, action policy.Action) error {
	if !t.Loaded() {
		return wire.Unavailable("database unavailable, permissions are not loaded yet")
	}
	if t.IsRevoked(g) {
		return wire.Unauthorized("a host has revoked it")
	}
	in := caller.Target{Room: g.Room}
	if err := t.cfg.Access.CheckIssuer(t.IssuerOf(g), action, in); err != nil || t.isAdopted(g) {
		return err
	}
	return t.cfg.Access.CheckIssuer(t.IssuerOf(Grant{ID: g.from, Room: g.Room, Issuer: g.via}), action, in)
}

// CheckInvitation is Check for an invited guest.
func (t *Table) CheckInvitation(claims identity.Grants, action policy.Action) error {
	return t.Check(OfInvitation(claims, time.Time{}), action)
}

// Opens reports whether claims are for a room that was created at some time. An invitation from before then is only if a
// host has kept it since.
func (t *Table) Opens(claims identity.Grants, room string, created time.Time) bool {
	return claims.Names(room, created) || claims.Room == room && t.WasKept(claims, created)
}

// WasKept reports whether a host has explicitly kept an invitation after a time.
func (t *Table) WasKept(claims identity.Grants, after time.Time) bool {
	return t.decisionAt(ref{claims.Room, claims.ID}).KeptAt > after.UnixMilli()
}

// Works reports whether a grant admits new bearers.
func (t *Table) Works(g Grant) bool {
	whole := g
	whole.Room = g.ref().Room
	return t.Check(g, g.Action()) == nil && t.Check(whole, whole.Action()) == nil
}

// IssueTime returns the `created` of a new invitation to a room. It follows the last revocation of all, whatever the
// nodes' clocks say.
func (t *Table) IssueTime(room string) int64 {
	return max(time.Now().UnixMilli(), t.decisionAt(ref{room, allInvitations}).RevokedAt+1)
}

// Unsaved counts the revocations that wait for the database.
func (t *Table) Unsaved() int {
	if t.decisions == nil {
		return 0
	}
	return len(t.decisions.Unsaved())
}
