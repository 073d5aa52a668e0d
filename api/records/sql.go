package records

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/mirror"
	"hubbub/internal/storage"
)

// nextChange allocates a change number, which blocks other writers until the transaction ends.
func nextChange(ctx context.Context, q storage.Querier) (number int64, err error) {
	if err := q.QueryRowContext(ctx, `UPDATE record_changes SET last = last + 1 RETURNING last`).
		Scan(&number); err != nil {
		return 0, fmt.Errorf("allocate record change number: %w", err)
	}
	return number, nil
}

func (t transaction) store(ctx context.Context, network string, r Record) error {
	_, err := t.ExecContext(
		ctx,
		`INSERT INTO records (kind, owner, subject, value, network, expires_at, changed, writer)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (kind, owner, subject) DO UPDATE
		SET value = excluded.value, network = excluded.network, expires_at = excluded.expires_at,
			changed = excluded.changed, writer = excluded.writer`,
		string(r.Kind),
		r.Owner,
		r.Subject,
		r.Value,
		network,
		r.Expires,
		t.number,
		t.writer,
	)
	if err != nil {
		return fmt.Errorf("store %s record: %w", r.Kind, err)
	}
	return nil
}

// remove deletes the records that match a condition, whose placeholders begin with $3. Their rows stay, so that all
// nodes notice.
func (t transaction) remove(ctx context.Context, condition string, args ...any) error {
	_, err := t.ExecContext(
		ctx,
		`UPDATE records SET value = '', network = '', writer = '', expires_at = $1, changed = $2
		WHERE value <> '' AND `+condition,
		append([]any{t.now, t.number}, args...)...)
	if err != nil {
		return fmt.Errorf("delete records: %w", err)
	}
	return nil
}

// eraseWriter removes a user's ID and address from the shared records that they wrote.
func (t transaction) eraseWriter(ctx context.Context, user string) error {
	_, err := t.ExecContext(ctx, `UPDATE records SET network = '', writer = '', changed = $1
		WHERE writer = $2 AND writer <> ''`, t.number, user)
	if err != nil {
		return fmt.Errorf("erase the writer of records: %w", err)
	}
	return nil
}

// since returns the records changed after a change number.
func (s *Store) since(ctx context.Context, after int64) (b mirror.Batch[Record], err error) {
	if err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		b.Last, err = storage.One[int64](ctx, q, `SELECT last FROM record_changes`)
		if err != nil || b.Last == after {
			return err
		}
		return storage.Each(ctx, q,
			`SELECT kind, owner, subject, value, network, expires_at FROM records WHERE changed > $1`, []any{after},
			func(scan func(...any) error) error {
				var r Record
				err := scan(&r.Kind, &r.Owner, &r.Subject, &r.Value, &r.Network, &r.Expires)
				if r.Value == "" {
					b.Deleted = append(b.Deleted, r.Key())
				} else {
					b.Rows = append(b.Rows, r)
				}
				return err
			})
	}); err != nil {
		return b, fmt.Errorf("read records: %w", err)
	}
	return b, nil
}

// sweep removes the rows that expired or were deleted long enough ago for all nodes to have noticed.
func (s *Store) sweep(ctx context.Context) error {
	return s.cfg.DB.Exec(ctx, `DELETE FROM records WHERE expires_at > 0 AND expires_at < $1`,
		time.Now().Add(-mirror.TombstoneRetention).UnixMilli())
}
