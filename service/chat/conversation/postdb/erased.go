package postdb

import (
	"context"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// AnyErased reports whether one of the users was erased, or is being erased.
func (s *Store) AnyErased(ctx context.Context, users ...string) (bool, error) {
	erased, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) ([]string, error) {
		return person.Erased(ctx, q, users)
	})
	return len(erased) > 0, err
}

func (s *Store) isErased(a *PendingAppend) bool {
	return s.cfg.IsErased != nil && s.cfg.IsErased(a.draft)
}
