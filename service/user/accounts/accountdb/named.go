package accountdb

import (
	"context"
	"slices"

	"hubbub/internal/storage"
)

const (
	namesPerQuery = 256
	maxNamed      = "500" // accounts per query
)

// Named returns the active accounts whose name or login is one of names, ignoring case. The oldest come first, so that
// later namesakes cannot crowd them out.
func (s *Store) Named(ctx context.Context, names []string) (found []Account, err error) {
	keys := make([]string, len(names))
	for i, name := range names {
		keys[i] = searchKey(name)
	}
	err = s.db.Read(ctx, func(q storage.Querier) error {
		for part := range slices.Chunk(keys, namesPerQuery) {
			list, args := storage.List(part)
			some, err := storage.All(ctx, q, `SELECT `+columns+tables+`WHERE a.state = '`+string(Active)+`'
				AND (a.name_key IN `+list+` OR a.login_key IN `+list+`) ORDER BY a.created_at LIMIT `+maxNamed, args,
				func(a *Account) []any { return a.fields() })
			if err != nil {
				return err
			}
			found = append(found, some...)
		}
		return nil
	})
	return found, wrap("find accounts by name", err)
}
