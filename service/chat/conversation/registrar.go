package conversation

import (
	"context"
	"net/netip"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
)

const (
	// registrarQueueSize limits the users waiting to be persisted. Any others are persisted with their first message.
	registrarQueueSize = 10_000
	// registrarBatchSize is the number of users per write. After a restart all of them reconnect together.
	registrarBatchSize = 256
	// registerTimeout limits how long a connection waits for the write, in case the database is unavailable.
	registerTimeout = time.Second
	// lastSeenRefresh is how stale a user's last-seen time may get.
	lastSeenRefresh = 24 * time.Hour
	// Per-network rate limit for new users. Some applications generate a user per visitor, and others connect all their
	// users through one server.
	newUserBurst      = 2000
	newUsersPerSecond = 5
)

// registration is a connecting user.
type registration struct {
	person.Person
	from netip.Prefix
}

// registrar persists access token users when they first connect, so that others can message them.
type registrar struct {
	service *core
	queue   *behind.Queue[registration]
	limiter *quota.NetworkLimiter
}

func newRegistrar(s *core) *registrar {
	r := &registrar{service: s, limiter: quota.NewNetworkLimiter(time.Second/newUsersPerSecond, newUserBurst)}
	r.queue = behind.New(s.Queues, behind.Config[registration]{
		Name: "connected users", DB: s.Storage, Limit: registrarQueueSize, Batch: registrarBatchSize, Expendable: true,
		Write:  r.write,
		Redact: func(a registration, erased func(string) bool) (registration, bool) { return a, !erased(a.ID) },
	})
	return r
}

// RegisterUser is called on connect, before the response is sent. Accounts are already persisted, and guests are
// persisted with their first message.
func (s *core) RegisterUser(ctx context.Context, who identity.Identity, from netip.Prefix) {
	if who.Guest || who.Device != "" {
		return
	}
	receipt, _ := s.registrar.queue.Add(registration{caller.PersonOf(who), from})
	if s.outage.recentlyFailed() || s.outage.active() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, registerTimeout)
	defer cancel()
	_ = receipt.Wait(ctx) // the user connects in any case
}

// write stores users who are new, were renamed, or have a stale last-seen time.
func (r *registrar) write(ctx context.Context, batch []registration, commit behind.Commit) error {
	ids := make([]string, len(batch))
	for i, one := range batch {
		ids[i] = one.ID
	}
	var known map[string]person.Seen
	err := r.service.outage.try(ctx, func(ctx context.Context) error {
		return r.service.Storage.Read(ctx, func(q storage.Querier) (err error) {
			known, err = person.GetAll(ctx, q, ids)
			return err
		})
	})
	if err != nil {
		return err
	}
	now := time.Now()
	var changed []person.Person
	for _, one := range batch {
		before, found := known[one.ID]
		switch {
		case found && before.Person == one.Person && now.Sub(before.At) < lastSeenRefresh:
		case !found && r.limiter.Admit(now, one.from) > 0: // persisted with their first message
		default:
			changed = append(changed, one.Person)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return commit(func(q storage.Querier) error {
		_, err := person.UpsertAll(ctx, q, changed, now)
		return err
	})
}
