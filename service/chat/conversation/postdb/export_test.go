package postdb

import "hubbub/internal/storage"

// DB returns the store's database.
func (s *Store) DB() *storage.DB { return s.cfg.DB }

// Failed returns an append that has failed with err.
func Failed(err error) *PendingAppend {
	a := &PendingAppend{done: make(chan struct{}), err: err}
	close(a.done)
	return a
}
