// Package records is a small key-value table that every node mirrors, for rules that requests and media consult without
// waiting for the database: blocks, timeouts, server mutes, groups and the like. Package mirror states the guarantees.
package records

import (
	"cmp"
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/task"
)

// Kind names a feature's records. The values are stored, and each needs an entry in rules.
type Kind string

// Record is a value about a subject, filed under an owner. Subject is empty where an owner has one record of a kind.
// Records travel between nodes as JSON.
type Record struct {
	Kind    Kind   `json:"kind"`
	Owner   string `json:"owner"`
	Subject string `json:"subject,omitempty"`
	Value   string `json:"value,omitempty"`   // writing "" deletes the record
	Expires int64  `json:"expires,omitempty"` // Unix milliseconds; 0: never
	Network string `json:"network,omitempty"` // set by Store.Write
}

// Key implements [mirror.Row]. Keys sort by kind, owner and subject.
func (r Record) Key() string { return string(r.Kind) + "\x00" + r.Owner + "\x00" + r.Subject }

func (r Record) isLive() bool {
	return r.Value != "" && (r.Expires == 0 || r.Expires > time.Now().UnixMilli())
}

// guestRetention limits a guest's records. Their ID ends after a day offline.
const guestRetention = 30 * 24 * time.Hour

// ExpiryFor returns the Expires of a user's own records.
func ExpiryFor(who identity.Identity) int64 {
	if !who.Guest {
		return 0
	}
	return time.Now().Add(guestRetention).UnixMilli()
}

const (
	// capacity limits the records that are charged to a network. One network may hold as many as remain free.
	capacity = 200_000
	// Per-network rate limit for writes, each of which every node reloads.
	writesPerSecond = 3
	writeBurst      = 50
)

// Config configures a Store.
type Config struct {
	DB    *storage.DB // nil: the store is empty and refuses writes
	Nodes rpc.Peers
	Tasks *task.Group
	Log   *slog.Logger
}

// Store is the table and its cache. It is safe for concurrent use. Reads do not block.
type Store struct {
	cfg    Config
	rate   *quota.NetworkLimiter
	mirror *mirror.Table[Record]

	mu          sync.RWMutex
	subscribers []func(changed []Record)
	loaded      bool
	table       map[Kind]map[string]map[string]Record // by kind, owner and subject
	byNetwork   map[string]int
	total       int
}

// New loads the records and keeps them current until ctx is done. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Store {
	s := &Store{
		cfg: cfg, rate: quota.NewNetworkLimiter(time.Second/writesPerSecond, writeBurst), loaded: cfg.DB == nil,
		table: make(map[Kind]map[string]map[string]Record), byNetwork: make(map[string]int),
	}
	s.mirror = mirror.NewTable(
		mirror.Config{Name: "records", Expire: s.sweep, Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log},
		mirror.Source[Record]{
			DB: cfg.DB, Read: s.since, Changed: s.apply, RevokedKind: "record revoked",
			NewRevocation: func() mirror.Revocation[Record] { return new(revocation) },
		})
	if cfg.DB != nil {
		s.mirror.Start(ctx)
	}
	return s
}

// Subscribe calls f with each batch of changed records, after reads reflect it. f must not write or block.
func (s *Store) Subscribe(f func(changed []Record)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subscribers = append(s.subscribers, f)
}

// Loaded reports whether this node knows the records. Until then, reads find none.
func (s *Store) Loaded() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.loaded
}

// Get returns a record, unless it is missing or has expired.
func (s *Store) Get(kind Kind, owner, subject string) (Record, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if r := s.table[kind][owner][subject]; r.isLive() {
		return r, true
	}
	return Record{}, false
}

// Of returns an owner's records, sorted by subject.
func (s *Store) Of(kind Kind, owner string) []Record {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return sorted(appendLive(nil, s.table[kind][owner]))
}

// All returns the records of a kind, sorted by owner and subject.
func (s *Store) All(kind Kind) []Record {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var all []Record
	for _, owned := range s.table[kind] {
		all = appendLive(all, owned)
	}
	return sorted(all)
}

func appendLive(to []Record, owned map[string]Record) []Record {
	for _, r := range owned {
		if r.isLive() {
			to = append(to, r)
		}
	}
	return to
}

func sorted(all []Record) []Record {
	slices.SortFunc(all, func(a, b Record) int {
		return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Subject, b.Subject))
	})
	return all
}

// Deleted returns the records with their values cleared, which Write deletes.
func Deleted(all ...Record) []Record {
	deleted := slices.Clone(all)
	for i := range deleted {
		deleted[i].Value = ""
	}
	return deleted
}

// Write stores records in one transaction and applies them on all nodes. They count against the rate limit and the
// quota of a valid network. A caller that passes the zero Prefix must bound its records itself, or by a rule. It
// returns a protocol error, and stores nothing, if they break the rule of their kind.
//
// The network is stored. For records that are not deleted with the user at that address, use [Store.WriteShared].
func (s *Store) Write(ctx context.Context, by netip.Prefix, all ...Record) error {
	return s.write(ctx, quota.Key{Network: by}, nil, all)
}

// WriteShared is like Write, for records that outlast their writer. [Store.EraseUser] erases only the address.
func (s *Store) WriteShared(ctx context.Context, by quota.Key, all ...Record) error {
	return s.write(ctx, by, nil, all)
}

// Update is like Write, but returns a not-found error unless a record with the key of existing is still stored.
func (s *Store) Update(ctx context.Context, by netip.Prefix, existing Record, all ...Record) error {
	return s.write(ctx, quota.Key{Network: by}, &existing, all)
}

func (s *Store) write(ctx context.Context, by quota.Key, existing *Record, all []Record) error {
	if len(all) == 0 {
		return nil
	}
	if s.cfg.DB == nil {
		return wire.Unavailable("this requires a database")
	}
	network := ""
	if by.Network.IsValid() {
		network = by.Network.String()
		if wait := s.rate.Admit(time.Now(), by.Network); wait > 0 {
			return wire.RateLimited(wait)
		}
		if !s.hasQuota(network, all) {
			return wire.Unavailable("the quota of blocks and other settings for this address is exhausted")
		}
	}
	return s.commit(ctx, func(t transaction) error {
		if existing != nil {
			if err := t.require(ctx, *existing); err != nil {
				return err
			}
		}
		t.writer = by.User
		return t.write(ctx, network, all)
	})
}

func (s *Store) hasQuota(network string, all []Record) bool {
	added := 0
	for _, r := range all {
		if _, exists := s.Get(r.Kind, r.Owner, r.Subject); !exists && r.Value != "" {
			added++
		}
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	return added == 0 || s.byNetwork[network]+added <= capacity-s.total
}

// EraseUser deletes the records that a user owns or is the subject of, and their address from those they wrote.
func (s *Store) EraseUser(ctx context.Context, user string) error {
	return s.commit(ctx, func(t transaction) error {
		if err := t.eraseWriter(ctx, user); err != nil {
			return err
		}
		return t.remove(ctx, `(owner = $3 OR subject = $3)`, user)
	})
}

// commit runs a transaction and has all nodes load it.
func (s *Store) commit(ctx context.Context, f func(transaction) error) error {
	return s.mirror.Commit(ctx, func(q storage.Querier) error {
		t, err := begin(ctx, q)
		if err != nil {
			return err
		}
		return f(t)
	})
}

// apply indexes the changes and notifies the subscribers.
func (s *Store) apply(changes []mirror.Change[Record]) {
	changed := make([]Record, len(changes))
	s.mu.Lock()
	for i, c := range changes {
		s.index(c.Before, c.After)
		changed[i] = cmp.Or(c.After, Record{Kind: c.Before.Kind, Owner: c.Before.Owner, Subject: c.Before.Subject})
	}
	s.loaded = true
	subscribers := s.subscribers
	s.mu.Unlock()
	for _, f := range subscribers {
		f(changed)
	}
}

// index replaces a record. Either may be the zero value. s.mu is held.
func (s *Store) index(before, r Record) {
	if owners := s.table[before.Kind]; before.Value != "" {
		s.count(before.Network, -1)
		if delete(owners[before.Owner], before.Subject); len(owners[before.Owner]) == 0 {
			delete(owners, before.Owner)
		}
	}
	if r.Value == "" {
		return
	}
	s.count(r.Network, 1)
	if s.table[r.Kind] == nil {
		s.table[r.Kind] = make(map[string]map[string]Record)
	}
	if s.table[r.Kind][r.Owner] == nil {
		s.table[r.Kind][r.Owner] = make(map[string]Record, 1)
	}
	s.table[r.Kind][r.Owner][r.Subject] = r
}

func (s *Store) count(network string, change int) {
	s.total += change
	if s.byNetwork[network] += change; s.byNetwork[network] == 0 {
		delete(s.byNetwork, network)
	}
}
