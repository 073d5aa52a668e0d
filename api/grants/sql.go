package grants

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

// nextChange allocates a change number, which blocks other writers until the transaction ends.
func nextChange(ctx context.Context, q storage.Querier) (number int64, err error) {
	if err := q.QueryRowContext(ctx, `UPDATE grant_changes SET last = last + 1 RETURNING last`).
		Scan(&number); err != nil {
		return 0, fmt.Errorf("allocate grant change number: %w", err)
	}
	return number, nil
}

func (t *Table) decisionsSince(ctx context.Context, after int64) (b mirror.Batch[decision], err error) {
	err = t.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		b.Last, err = storage.One[int64](ctx, q, `SELECT last FROM grant_changes`)
		if err != nil || b.Last == after {
			return err
		}
		b.Rows, err = storage.All(ctx, q, `SELECT room, id, issuer, revoked_at, kept_at FROM grants WHERE changed > $1`,
			[]any{after},
			func(d *decision) []any {
				return []any{&d.Room, &d.ID, storage.JSON(&d.Issuer), &d.RevokedAt, &d.KeptAt}
			})
		return err
	})
	return b, err
}

func readRows(ctx context.Context, from storage.Reader, condition string, args ...any) (map[ref]Grant, error) {
	rows := make(map[ref]Grant)
	err := storage.Each(ctx, from,
		`SELECT room, id, kind, issuer, created_at, expires_at, uses, used_at, issued, passed_from
		FROM grants WHERE id <> '*' AND `+condition, args,
		func(scan func(...any) error) error {
			var g Grant
			err := scan(&g.Room, &g.ID, &g.Kind, storage.JSON(&g.Issuer), &g.CreatedAt, &g.Expires, &g.Uses, &g.LastUse,
				&g.issued, &g.from)
			rows[g.ref()] = g
			return err
		})
	if err != nil {
		return nil, fmt.Errorf("read grants: %w", err)
	}
	return rows, nil
}

// HasUnlisted reports whether a room may have working invitations that are not stored: from an earlier release, from
// its time as an ephemeral room, or beyond a limit.
func (t *Table) HasUnlisted(ctx context.Context, room string) (has bool, err error) {
	return storage.One[bool](ctx, t.cfg.DB,
		`SELECT EXISTS (SELECT 1 FROM grants WHERE room = $1 AND id = $2 AND (revoked_at = 0 OR uses > 0))`,
		room, allInvitations)
}

// MarkUnlisted makes [Table.HasUnlisted] true for a room, until all its invitations are revoked. The row of that
// revocation has no other use for its column `uses`.
func MarkUnlisted(ctx context.Context, q storage.Querier, room string) error {
	if err := insert(ctx, q, Grant{Kind: Invitation, ID: allInvitations, Room: room}, ""); err != nil {
		return err
	}
	if _, err := q.ExecContext(
		ctx,
		`UPDATE grants SET uses = 1 WHERE room = $1 AND id = $2 AND revoked_at <> 0`,
		room,
		allInvitations,
	); err != nil {
		return fmt.Errorf("mark unlisted invitations: %w", err)
	}
	return nil
}

// counts are the rows that count against a new one.
type counts struct{ ofUser, ofRoom, ofNetwork, total int }

func count(ctx context.Context, q storage.Querier, g Grant, network string) (n counts, err error) {
	err = q.QueryRowContext(ctx, `SELECT count(*) FILTER (WHERE issuer_user = $1 AND revoked_at = 0), count(*),
			(SELECT count(*) FROM grants WHERE network = $2), (SELECT count(*) FROM grants)
		FROM grants WHERE room = $3 AND kind = $4 AND id <> '*' AND (expires_at = 0 OR expires_at > $5)`,
		g.Issuer.User, network, g.ref().Room, g.Kind, time.Now().UnixMilli(),
	).Scan(&n.ofUser, &n.ofRoom, &n.ofNetwork, &n.total)
	if err != nil {
		return n, fmt.Errorf("count grants: %w", err)
	}
	return n, nil
}

// insert stores a grant unless it has a row. A source keeps the issuer of its own.
func insert(ctx context.Context, q storage.Querier, g Grant, network string) error {
	if g.Kind != Invitation {
		g.Issuer, g.CreatedAt = policy.Issuer{}, time.Now().UnixMilli()
	}
	if _, err := q.ExecContext(ctx, `
		INSERT INTO grants (room, id, kind, issuer, issuer_user, network, created_at, expires_at, issued, passed_from)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) ON CONFLICT DO NOTHING`,
		g.ref().Room, g.ID, g.Kind, string(wire.Encode(g.Issuer)), g.Issuer.User, network, g.CreatedAt, g.Expires,
		g.issued, g.from); err != nil {
		return fmt.Errorf("store grant: %w", err)
	}
	return nil
}

// ensure gives a grant that is in use a row, and reports whether there was room for it.
func ensure(ctx context.Context, q storage.Querier, g Grant) (stored bool, err error) {
	if err := q.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM grants WHERE room = $1 AND id = $2)`,
		g.ref().Room, g.ID).Scan(&stored); err != nil || stored {
		return stored, err
	}
	if n, err := count(ctx, q, g, ""); err != nil || n.ofRoom >= 2*maxPerRoom || n.total >= maxRows {
		return false, err
	}
	return true, insert(ctx, q, g, "")
}

func setIssuer(ctx context.Context, q storage.Querier, g Grant, issuer policy.Issuer, number int64) error {
	if stored, err := ensure(ctx, q, g); err != nil {
		return err
	} else if !stored {
		return wire.Unavailable("too many links have been created here: try again tomorrow")
	}
	if _, err := q.ExecContext(ctx, `UPDATE grants SET issuer = $1, issuer_user = $2, network = '', passed_from = '',
		changed = $3 WHERE room = $4 AND id = $5`,
		string(wire.Encode(issuer)), issuer.User, number, g.ref().Room, g.ID); err != nil {
		return fmt.Errorf("change the issuer of a grant: %w", err)
	}
	return nil
}

// revocation ends an invitation, or all up to a time. It is also the [mirror.Revocation] for that.
type revocation struct {
	ref

	At int64
}

func (r revocation) Restrict(d decision) *decision {
	d.ref, d.RevokedAt = r.ref, max(d.RevokedAt, r.At)
	return &d
}

func (r revocation) Save(ctx context.Context, q storage.Querier) error {
	number, err := nextChange(ctx, q)
	if err != nil {
		return err
	}
	if _, err := q.ExecContext(ctx, `INSERT INTO grants (room, id, kind, created_at, revoked_at, changed)
		VALUES ($1, $2, $3, $4, $4, $5) ON CONFLICT (room, id) DO UPDATE
		SET revoked_at = excluded.revoked_at, changed = excluded.changed, uses = 0
		WHERE grants.revoked_at < excluded.revoked_at`,
		r.Room, r.ID, Invitation, r.At, number); err != nil {
		return fmt.Errorf("revoke invitation: %w", err)
	}
	return nil
}

// revokeInvitations also deletes the rows that the revocation covers.
func revokeInvitations(ctx context.Context, q storage.Querier, all revocation, except []Grant) error {
	number, err := nextChange(ctx, q)
	if err != nil {
		return err
	}
	var created, kept, revoked int64 // by nodes whose clocks may be ahead
	if err := q.QueryRowContext(ctx, `SELECT coalesce(max(created_at), 0), coalesce(max(kept_at), 0),
		coalesce(max(revoked_at), 0) FROM grants WHERE room = $1`, all.Room).Scan(&created, &kept, &revoked); err != nil {
		return fmt.Errorf("find the newest invitation: %w", err)
	}
	all.At = max(all.At, created, kept, revoked+1)
	for _, g := range except {
		if _, err := q.ExecContext(ctx, `UPDATE grants SET kept_at = $1, changed = $2 WHERE room = $3 AND id = $4`,
			all.At+1, number, g.Room, g.ID); err != nil {
			return fmt.Errorf("keep invitation: %w", err)
		}
	}
	if _, err := q.ExecContext(ctx, `DELETE FROM grants WHERE room = $1 AND kind = $2 AND id <> '*' AND kept_at <= $3`,
		all.Room, Invitation, all.At); err != nil {
		return fmt.Errorf("delete revoked invitations: %w", err)
	}
	return all.Save(ctx, q)
}

func erase(ctx context.Context, q storage.Querier, user string) error {
	number, err := nextChange(ctx, q)
	if err == nil {
		_, err = q.ExecContext(ctx, `UPDATE grants SET issuer = '{}', issuer_user = '', network = '', revoked_at = $1,
			changed = $2 WHERE issuer_user = $3 AND issuer_user <> ''`, time.Now().UnixMilli(), number, user)
	}
	if err == nil {
		_, err = q.ExecContext(
			ctx,
			`DELETE FROM grant_users WHERE person IN (SELECT key FROM people WHERE id = $1)`,
			user,
		)
	}
	if err != nil {
		return fmt.Errorf("erase a user's grants: %w", err)
	}
	return nil
}

// longestInvitation is how long the revocations of a deleted room are kept, since its name can be used again.
const longestInvitation = 366 * 24 * time.Hour

// sweep deletes the rows of grants that are gone. Nodes drop their decisions with the next full load.
func (t *Table) sweep(ctx context.Context) error {
	now, exists, swept := time.Now(), make(map[ref]bool), make(map[Kind]bool)
	for _, from := range t.included() {
		found, err := from.Grants(ctx, append(t.cfg.Rooms().Names(), ""))
		for _, g := range found {
			exists[g.ref()] = true
		}
		for _, kind := range from.kinds {
			swept[kind] = err == nil
		}
	}
	return t.cfg.DB.Write(ctx, func(q storage.Querier) error {
		rows, err := readRows(ctx, q, `kind <> 'invitation' AND created_at < $1`, now.Add(-time.Hour).UnixMilli())
		for r, g := range rows {
			if err == nil && swept[g.Kind] && !exists[r] {
				_, err = q.ExecContext(ctx, `DELETE FROM grants WHERE room = $1 AND id = $2`, r.Room, r.ID)
			}
		}
		if err == nil {
			_, err = q.ExecContext(
				ctx,
				`DELETE FROM grants WHERE kind = 'invitation' AND (expires_at > 0 AND expires_at < $1
				OR expires_at = 0 AND revoked_at < $2 AND room NOT IN (SELECT name FROM rooms WHERE removed_at = 0))`,
				now.UnixMilli(),
				now.Add(-longestInvitation).UnixMilli(),
			)
		}
		return err
	})
}
