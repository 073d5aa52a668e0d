package records

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// Limits of the rules.
const (
	MaxGroups       = 100
	MaxGroupMembers = 1000
	MaxBlocks       = 1000 // per user
	MaxTimeouts     = 5000
)

// GroupPrefix and a group's ID are the owner of its records. It contains a space, so that is no user ID.
const GroupPrefix = "group "

// rule is what must hold among the records of a kind. A write checks it in its transaction, which excludes all other
// writers. It refuses only what makes things worse, so that records from before a rule stay usable.
type rule struct {
	noun            string // for error messages
	total, perOwner int    // limits; 0: none but the quota of networks
	uniqueName      bool   // no two values have the same [identity.NameKey]
	userSubject     bool   // the subject is not a deleted user
	// parent is the kind of a record that must exist, and whose deletion deletes this one. It has the same owner, or
	// else, if there is a parentPrefix, that and the subject.
	parent       Kind
	parentPrefix string
}

// rules has an entry for every kind. Records of any other cannot be written.
var rules = map[Kind]rule{
	"block":               {noun: "block", perOwner: MaxBlocks},
	"status":              {},
	"refusal":             {},
	"group":               {noun: "group", total: MaxGroups, uniqueName: true},
	"group_oidc":          {parent: "group"},
	"group_mentions":      {parent: "group"},
	"group_member":        {noun: "group member", perOwner: MaxGroupMembers, userSubject: true, parent: "group"},
	"room_group":          {parent: "group", parentPrefix: GroupPrefix},
	"room_group_issuer":   {},
	"timeout":             {noun: "timeout", total: MaxTimeouts},
	"timeout_details":     {},
	"timeout_address":     {},
	"ban_address":         {},
	"identity_hold":       {},
	"server_mute":         {},
	"dial_in":             {},
	"remote_token":        {},
	"remote_token_issuer": {},
	"retired_key":         {},
}

// isLive is the SQL condition for a record of the kind $1 that exists at the time $2.
const isLive = `kind = $1 AND value <> '' AND (expires_at = 0 OR expires_at > $2)`

// transaction is a write that has its change number, and thus excludes other writers.
type transaction struct {
	storage.Querier

	number, now int64
	writer      string // a user ID, for shared records
}

func begin(ctx context.Context, q storage.Querier) (transaction, error) {
	number, err := nextChange(ctx, q)
	return transaction{Querier: q, number: number, now: time.Now().UnixMilli()}, err
}

// scope is the set of records that a limit applies to. owner is "" for all of a kind.
type scope struct {
	kind  Kind
	owner string
	limit int
}

// write stores records, or returns a protocol error if that breaks a rule.
func (t transaction) write(ctx context.Context, network string, all []Record) error {
	before := make(map[scope]int)
	var users []string
	for _, r := range all {
		rule, declared := rules[r.Kind]
		if !declared {
			return fmt.Errorf("records of the kind %q have no entry in records.rules", r.Kind)
		}
		for _, of := range []scope{{r.Kind, "", rule.total}, {r.Kind, r.Owner, rule.perOwner}} {
			if _, counted := before[of]; counted || of.limit == 0 || r.Value == "" {
				continue
			}
			var err error
			if before[of], err = t.count(ctx, of); err != nil {
				return err
			}
		}
		if rule.userSubject && r.Value != "" {
			users = append(users, r.Subject)
		}
	}
	if erased, err := person.Erased(ctx, t, users); err != nil {
		return err
	} else if len(erased) > 0 {
		return wire.NotFound("user %q not found", erased[0])
	}
	for _, r := range all {
		if err := t.put(ctx, network, r); err != nil {
			return err
		}
	}
	return t.checkLimits(ctx, before)
}

func (t transaction) checkLimits(ctx context.Context, before map[scope]int) error {
	for of, earlier := range before {
		n, err := t.count(ctx, of)
		if err != nil {
			return err
		}
		if n > max(of.limit, earlier) {
			return wire.Conflict("%s limit reached (%d)", rules[of.kind].noun, of.limit)
		}
	}
	return nil
}

func (t transaction) count(ctx context.Context, of scope) (n int, err error) {
	query, args := `SELECT count(*) FROM records WHERE `+isLive, []any{string(of.kind), t.now}
	if of.owner != "" {
		query, args = query+` AND owner = $3`, append(args, of.owner)
	}
	if err := t.QueryRowContext(ctx, query, args...).Scan(&n); err != nil {
		return 0, fmt.Errorf("count %s records: %w", of.kind, err)
	}
	return n, nil
}

// put stores or deletes one record.
func (t transaction) put(ctx context.Context, network string, r Record) error {
	if r.Value == "" {
		if err := t.remove(
			ctx,
			`kind = $3 AND owner = $4 AND subject = $5`,
			string(r.Kind),
			r.Owner,
			r.Subject,
		); err != nil {
			return err
		}
		return t.removeChildren(ctx, r)
	}
	rule := rules[r.Kind]
	if rule.parent != "" {
		parent := Record{Kind: rule.parent, Owner: r.Owner}
		if rule.parentPrefix != "" {
			parent.Owner = rule.parentPrefix + r.Subject
		}
		if err := t.require(ctx, parent); err != nil {
			return err
		}
	}
	if rule.uniqueName {
		if err := t.checkUnique(ctx, r); err != nil {
			return err
		}
	}
	return t.store(ctx, network, r)
}

func (t transaction) removeChildren(ctx context.Context, parent Record) error {
	for kind, rule := range rules {
		if rule.parent != parent.Kind {
			continue
		}
		column := "owner"
		if rule.parentPrefix != "" {
			column = "subject"
		}
		key := strings.TrimPrefix(parent.Owner, rule.parentPrefix)
		if err := t.remove(ctx, `kind = $3 AND `+column+` = $4`, string(kind), key); err != nil {
			return err
		}
	}
	return nil
}

// require returns a not-found error unless a record exists.
func (t transaction) require(ctx context.Context, r Record) error {
	err := t.QueryRowContext(ctx, `SELECT 1 FROM records WHERE `+isLive+` AND owner = $3 AND subject = $4`,
		string(r.Kind), t.now, r.Owner, r.Subject).Scan(new(int))
	if errors.Is(err, sql.ErrNoRows) {
		return wire.NotFound("%s not found", rules[r.Kind].noun)
	}
	return err
}

func (t transaction) checkUnique(ctx context.Context, r Record) error {
	key, taken, kept := identity.NameKey(r.Value), false, false
	err := storage.Each(ctx, t, `SELECT owner, subject, value FROM records WHERE `+isLive, []any{string(r.Kind), t.now},
		func(scan func(...any) error) error {
			var other Record
			err := scan(&other.Owner, &other.Subject, &other.Value)
			if err != nil || identity.NameKey(other.Value) != key {
				return err
			}
			taken, kept = true, kept || other.Owner == r.Owner && other.Subject == r.Subject
			return nil
		})
	if err == nil && taken && !kept {
		return wire.Conflict("a %s of that name already exists", rules[r.Kind].noun)
	}
	return err
}
