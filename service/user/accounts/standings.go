package accounts

import (
	"context"
	"errors"
	"sync"
	"time"

	"hubbub/api/access"
	"hubbub/api/identity"
	"hubbub/internal/task"
	"hubbub/service/user/accounts/accountdb"
)

const (
	// reloadInterval bounds how long a node that missed an event has an outdated standing or setting.
	reloadInterval = time.Minute
	retryInterval  = time.Second // during a database outage
)

// standings is this node's copy of every account's standing. Reads of the database are numbered as they begin, and a
// result never replaces that of a later read. The zero value is ready to use. It is safe for concurrent use.
type standings struct {
	mu       sync.RWMutex
	byUser   map[string]numberedStanding
	lastRead uint64
	complete uint64 // the number of the last read of all accounts, or 0
}

type numberedStanding struct {
	accountdb.Standing

	read uint64
}

// begin numbers a read. Call it before the query.
func (t *standings) begin() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastRead++
	return t.lastRead
}

func (t *standings) get(user string) (_ accountdb.Standing, known bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	entry, found := t.byUser[user]
	return entry.Standing, found || t.complete != 0
}

// set stores the result of a read, and reports whether it differs.
func (t *standings) set(read uint64, user string, to accountdb.Standing) (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.byUser[user]
	if read < max(before.read, t.complete) {
		return false
	}
	if t.byUser == nil {
		t.byUser = make(map[string]numberedStanding)
	}
	t.byUser[user] = numberedStanding{to, read}
	return before.Standing != to
}

// setAll stores the result of a read of all accounts, and reports whether it differs, and for which known users.
func (t *standings) setAll(read uint64, all map[string]accountdb.Standing) (changed bool, users []string) {
	next := make(map[string]numberedStanding, len(all))
	for user, standing := range all {
		next[user] = numberedStanding{standing, read}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for user, entry := range t.byUser {
		if entry.read > read {
			next[user] = entry
		}
		if next[user].Standing != entry.Standing {
			users = append(users, user)
		}
	}
	changed = len(users) > 0 || len(next) != len(t.byUser) || t.complete == 0
	t.byUser, t.complete = next, read
	return changed, users
}

// Standing returns what the access policy needs to know of a user's account. known is false until the database has
// been read. It does not block.
func (s *Service) Standing(user string) (_ access.Account, known bool) {
	standing, known := s.standings.get(user)
	account := access.Account{Rank: standing.Rank, Active: standing.Active}
	if standing.RevokedAt != 0 {
		account.PasswordChanged = time.UnixMilli(standing.RevokedAt)
	}
	return account, known
}

// setStanding stores the result of a read of an account, which is the zero Account if there is none.
func (s *Service) setStanding(read uint64, user string, a accountdb.Account) {
	if s.standings.set(read, user, a.Standing()) {
		s.standingsChanged(user)
	}
}

// standingsChanged also rechecks the users' sessions, which are outdated if this node has missed an event.
func (s *Service) standingsChanged(users ...string) {
	s.cfg.AccessChanged()
	for _, user := range users {
		for _, device := range s.cfg.Sessions.Devices(user) {
			s.Recheck(identity.Identity{User: identity.User{ID: user}, Device: device})
		}
	}
}

// readAccount reads an account from the database, and updates its standing.
func (s *Service) readAccount(ctx context.Context, user string) (accountdb.Account, error) {
	read := s.standings.begin()
	a, err := s.store.ByUser(ctx, user)
	if err == nil || errors.Is(err, accountdb.ErrNotFound) {
		s.setStanding(read, user, a)
	}
	return a, err
}

// reloadAll reads the settings and all standings. On error the previous values remain.
func (s *Service) reloadAll(ctx context.Context) error {
	if err := s.loadSettings(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	read := s.standings.begin()
	all, err := s.store.Standings(ctx)
	if err != nil {
		return err
	}
	if changed, users := s.standings.setAll(read, all); changed {
		s.standingsChanged(users...)
	}
	return nil
}

// reloadLoop calls reloadAll periodically, and after a failure until it succeeds. err is that of the last call.
func (s *Service) reloadLoop(ctx context.Context, err error) {
	for {
		if err != nil {
			_ = task.Sleep(ctx, retryInterval) // reloadAll fails if ctx is done
		} else {
			select {
			case <-ctx.Done():
			case <-s.stale:
			case <-time.After(reloadInterval):
			}
		}
		if ctx.Err() != nil {
			return
		}
		err = s.reloadAll(ctx)
	}
}
