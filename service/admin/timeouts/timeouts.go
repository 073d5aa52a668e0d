// Package timeouts lets server moderators bar a user from speaking and writing, on the whole server, for a chosen time.
package timeouts

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/user/directory"
)

const (
	// kindUser is a user's timeout. Its value is their name.
	kindUser records.Kind = "timeout"
	// kindDetails belongs to a user's timeout with the same expiry. Its value is a details as JSON.
	kindDetails records.Kind = "timeout_details"
	// kindAddress extends a timeout to later guests from the user's network, which owns the record. Its subject is
	// the user, and its value the start in Unix milliseconds.
	kindAddress records.Kind = "timeout_address"

	minDuration = time.Second
	maxDuration = 28 * 24 * time.Hour
	maxReason   = 200 // code points
	// checkInterval is how often active timeouts are applied again, which also ends the expired ones.
	checkInterval = time.Second
)

// details are what earlier releases do not store about a timeout.
type details struct {
	Reason string      `json:"reason,omitempty"`
	Rank   policy.Rank `json:"rank"` // of whoever imposed it
}

// detailsOf returns the details of a timeout, or the zero value if an older node has set it.
func detailsOf(store *records.Store, timeout records.Record) (d details) {
	if stored, found := store.Get(kindDetails, timeout.Owner, ""); found && stored.Expires == timeout.Expires {
		_ = json.Unmarshal([]byte(stored.Value), &d) // without them, the timeout still holds
	}
	return d
}

// Directory resolves user IDs. Its methods may block until ctx ends.
type Directory interface {
	// AddressesOf returns the networks that a user is connected from, or has left recently.
	AddressesOf(ctx context.Context, user string) []string
	// Connected returns those of the users who are connected to any node.
	Connected(ctx context.Context, users ...string) map[string]directory.Connection
	// Names returns the users' names by ID, or a not-found error for an unknown user.
	Names(ctx context.Context, c caller.Caller, users ...string) (map[string]string, error)
}

// Config holds the dependencies of a Service. All are required.
type Config struct {
	DB      *storage.DB
	Records *records.Store
	Users   Directory
	Hub     *online.Hub
	// RankOf returns a user's rank. admin is whether one of their sessions has that grant. It must not block.
	RankOf func(user string, admin bool) policy.Rank
	// ApplyRestrictions makes the rooms query [Of] for their local participants. It does not wait for other nodes.
	ApplyRestrictions func()
	// Changed is called with a local client whose timeout has begun, changed or ended. It must not block.
	Changed func(*online.Client)
	Tasks   *task.Group
	Log     *slog.Logger
}

// Service stores and applies timeouts. It is safe for concurrent use.
type Service struct {
	cfg  Config
	wake chan struct{}

	mu      sync.Mutex
	until   map[*online.Client]int64 // of the local clients in a timeout, as last reported
	unsaved []records.Record         // see noteAddress
}

// New starts a Service that runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, wake: make(chan struct{}, 1)}
	cfg.Records.Subscribe(func(changed []records.Record) {
		if slices.ContainsFunc(changed, func(r records.Record) bool { return r.Kind == kindUser }) {
			s.apply()
			task.Wake(s.wake)
		}
	})
	cfg.Tasks.Loop(ctx, func() { s.watch(ctx) })
	return s
}

// watch applies the timeouts periodically while there are any.
func (s *Service) watch(ctx context.Context) {
	for {
		for active := true; active; {
			active = len(s.cfg.Records.All(kindUser)) > 0
			s.apply()
			s.saveAddresses(ctx)
			if active && task.Sleep(ctx, checkInterval) != nil {
				return
			}
		}
		select {
		case <-s.wake:
		case <-ctx.Done():
			return
		}
	}
}

func (s *Service) apply() {
	s.cfg.ApplyRestrictions()
	s.mu.Lock()
	defer s.mu.Unlock()
	current := make(map[*online.Client]int64)
	for _, c := range s.cfg.Hub.All() {
		until := Of(s.cfg.Records, c.User, c.Network.String(), c.Identify().Since).Until
		if until != 0 {
			current[c] = until
		}
		if until != s.until[c] {
			s.cfg.Changed(c)
		}
		if until > s.until[c] {
			s.noteAddress(c, until)
		}
	}
	s.until = current
}

// Of returns the timeout that applies to a user, or the zero value. since is when a guest was first seen, and zero for
// other users. It does not block.
func Of(store *records.Store, user, network string, since time.Time) access.Timeout {
	own, _ := store.Get(kindUser, user, "")
	timeout := access.Timeout{Until: own.Expires, Reason: detailsOf(store, own).Reason, Name: own.Value}
	if since.IsZero() {
		return timeout
	}
	for _, r := range store.Of(kindAddress, network) {
		if start, err := strconv.ParseInt(r.Value, 10, 64); err == nil && since.UnixMilli() >= start {
			cause, _ := store.Get(kindUser, r.Subject, "")
			timeout.Until = max(timeout.Until, min(r.Expires, cause.Expires))
		}
	}
	return timeout
}
