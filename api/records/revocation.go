package records

import (
	"context"
	"errors"
	"net/netip"

	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/storage"
)

// Revoke deletes the record of a credential, like Write. It succeeds even while the database is unavailable.
func (s *Store) Revoke(ctx context.Context, by netip.Prefix, r Record) error {
	known, found := s.Get(r.Kind, r.Owner, r.Subject)
	ctx, cancel := context.WithTimeout(ctx, mirror.WriteTimeout)
	defer cancel()
	err := s.Write(ctx, by, Deleted(r)...)
	if _, refused := errors.AsType[*wire.Error](err); err == nil || refused || !found {
		return err
	}
	return s.mirror.Revoke(
		ctx,
		revocation{Record{Kind: r.Kind, Owner: r.Owner, Subject: r.Subject, Value: known.Value}},
	)
}

// Unsaved counts the revocations that wait for the database.
func (s *Store) Unsaved() int { return len(s.mirror.Unsaved()) }

// revocation is the [mirror.Revocation] that deletes a record, unless its value has been replaced.
type revocation struct{ Record }

func (v revocation) Restrict(r Record) *Record {
	if r.Value == v.Value {
		return nil
	}
	return &r
}

func (v revocation) Save(ctx context.Context, q storage.Querier) error {
	t, err := begin(ctx, q)
	if err != nil {
		return err
	}
	return t.remove(ctx, `kind = $3 AND owner = $4 AND subject = $5 AND value = $6`,
		string(v.Kind), v.Owner, v.Subject, v.Value)
}
