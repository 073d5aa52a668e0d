package grants

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/internal/storage"
)

// Source has the secrets of some kinds of grants. When it erases a user, it must keep those that have a [Table.Adopter].
type Source interface {
	// Grants lists those of persistent rooms, and for "" those of the server.
	Grants(ctx context.Context, rooms []string) ([]Grant, error)
	// RevokeGrant deletes one of them on all reachable nodes.
	RevokeGrant(ctx context.Context, g Grant) error
}

type source struct {
	Source

	kinds []Kind
}

// Include adds the source of some kinds. Call it before the server has clients.
func (t *Table) Include(from Source, kinds ...Kind) {
	t.sources.Store(new(append(slices.Clone(t.included()), source{from, kinds})))
}

func (t *Table) included() []source { return *cmp.Or(t.sources.Load(), new([]source)) }

// In returns a persistent room's grants, newest first. With an error, it returns those that it has found anyway.
func (t *Table) In(ctx context.Context, room string) ([]Grant, error) {
	return t.list(ctx, []string{room}, `room IN ($1, '')`, room)
}

// All is like In for all rooms and the server.
func (t *Table) All(ctx context.Context) ([]Grant, error) {
	return t.list(ctx, append(t.cfg.Rooms().Names(), ""), `TRUE`)
}

// IssuedBy returns the working grants that have a user's rights. A sign-up link appears once.
func (t *Table) IssuedBy(ctx context.Context, user string) ([]Grant, error) {
	all, err := t.list(ctx, append(t.cfg.Rooms().Names(), ""), `(issuer_user = $1 OR kind <> 'invitation')`, user)
	return slices.DeleteFunc(all, func(g Grant) bool {
		return user == "" || t.IssuerOf(g).User != user || g.Room != g.ref().Room || !t.Works(g)
	}), err
}

// InvitationsUsedBy returns the working invitations that a user has come by.
func (t *Table) InvitationsUsedBy(ctx context.Context, user string) ([]Grant, error) {
	all, err := t.list(
		ctx,
		nil,
		`room IN (SELECT u.room FROM grant_users u JOIN people p ON p.key = u.person WHERE p.id = $1)`,
		user,
	)
	if err != nil {
		return nil, err
	}
	uses, err := t.UsesBy(ctx, []string{user})
	return slices.DeleteFunc(all, func(g Grant) bool {
		isUsed := slices.ContainsFunc(uses, func(u User) bool { return u.Grant == g.ID && u.Room == g.Room })
		return g.Kind != Invitation || !isUsed || !t.Works(g)
	}), err
}

// list merges the sources' grants with the rows that match a condition.
func (t *Table) list(ctx context.Context, rooms []string, condition string, args ...any) (all []Grant, err error) {
	if t.cfg.DB == nil {
		return nil, nil
	}
	var rows map[ref]Grant
	err = t.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		rows, err = readRows(ctx, q, condition, args...)
		return err
	})
	for _, g := range rows {
		if _, persistent := t.cfg.Rooms().Title(g.Room); g.Kind == Invitation && persistent {
			g.via = rows[ref{g.Room, g.from}].Issuer
			all = append(all, g)
		}
	}
	for _, from := range t.included() {
		found, failure := from.Grants(ctx, rooms)
		for _, g := range found {
			g.Uses, g.LastUse = rows[g.ref()].Uses, rows[g.ref()].LastUse
			all = append(all, g)
		}
		err = cmp.Or(err, failure)
	}
	now := time.Now().UnixMilli()
	all = slices.DeleteFunc(all, func(g Grant) bool { return g.Expires != 0 && g.Expires <= now || t.IsRevoked(g) })
	slices.SortFunc(all, func(a, b Grant) int {
		return cmp.Or(cmp.Compare(b.CreatedAt, a.CreatedAt), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Room, b.Room))
	})
	return all, err
}

// Object is an AccessGrant of the protocol: a way into a room, or for a sign-up link into the server. It has no secret.
type Object struct {
	ID   string `json:"id"`
	Kind string `json:"kind" enum:"invitation,sign_up_link,listen_link,stream_key,pin"`
	// The room's name and display name. Absent for a sign-up link as such.
	Room  string `json:"room,omitempty"`
	Title string `json:"title,omitempty"`
	// The name of a stream key.
	Name string `json:"name,omitempty"`
	// The user whose rights it has. Absent for one from the command line or from before v0.1.0.
	By string `json:"by,omitempty"`
	// Unix times in milliseconds. Each is absent if there is none, or if an earlier release did not store it.
	CreatedAt int64 `json:"createdAt,omitempty"`
	Expires   int64 `json:"expires,omitempty"`
	LastUse   int64 `json:"lastUse,omitempty"`
	// How many users it has let in, or how often it has played, streamed or been dialed.
	Uses int `json:"uses"`
	// It admits nobody new, because `by` could not create it now or has a new password. See `adopt_grants`.
	Suspended bool `json:"suspended,omitempty"`
	// A listen link that plays nothing until a host resumes it.
	Paused bool `json:"paused,omitempty"`
}

// Describe returns grants as clients see them.
func (t *Table) Describe(all []Grant) []Object {
	objects := make([]Object, len(all))
	for i, g := range all {
		title, _ := t.cfg.Rooms().Title(g.Room)
		objects[i] = Object{
			ID: g.ID, Kind: string(g.Kind), Room: g.Room, Title: title, Name: g.Name, By: t.IssuerOf(g).User,
			CreatedAt: g.CreatedAt, Expires: g.Expires, LastUse: g.LastUse, Uses: g.Uses, Suspended: !t.Works(g),
			Paused: g.Paused,
		}
	}
	return objects
}
