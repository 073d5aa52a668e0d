package serverstatus

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/admin/audit"
	"hubbub/service/admin/audit/auditdb"
)

const auditPage = 100

type auditParams struct {
	// The `id` of the last entry of the previous page.
	Before int `json:"before,omitempty" range:"-9223372036854775808,9223372036854775807"`
	// An action such as `sign_in.failed`, or a group such as `sign_in`.
	Action string `json:"action,omitempty"`
	// A user ID, as the actor, the target, or one of several users whom the action concerns.
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
	// Only entries from this Unix time in milliseconds on.
	Since int `json:"since,omitempty" range:"0,9007199254740991"`
	// Only entries before this Unix time in milliseconds.
	Until int `json:"until,omitempty" range:"0,9007199254740991"`
}

type auditResult struct {
	// Up to 100 entries, newest first.
	Entries []auditEntry `json:"entries"`
	// How long entries are retained, in milliseconds. 0: the audit log is off.
	Retention int64 `json:"retention"`
}

// auditEntry is an AuditEntry of the protocol: an administrative or security event.
type auditEntry struct {
	ID int64 `json:"id"`
	// Unix time in milliseconds.
	Time int64 `json:"time"`
	// What happened, as in `account.created`. New actions may be added.
	Action string `json:"action"`
	// Absent for the server itself, the command line and failed sign-ins. The name is empty for API keys and deleted
	// users.
	Actor *identity.User `json:"actor,omitempty"`
	// The client's IP address.
	Address string         `json:"address,omitempty"`
	Target  *identity.User `json:"target,omitempty"`
	Room    string         `json:"room,omitempty"`
	// Parameters of the action. `omitted` counts earlier events that exceeded a rate limit.
	Details map[string]any `json:"details,omitempty"`
}

// auditLog returns a page of the server's audit log. Requires the owner role or an API key.
func (s *Service) auditLog(ctx context.Context, c caller.Caller, in auditParams) (caller.Continuation, error) {
	query := auditdb.Query{
		Before: int64(in.Before), Action: in.Action, User: in.User, Room: in.Room,
		Since: int64(in.Since), Until: int64(in.Until), Limit: auditPage,
	}
	if err := audit.CheckQuery(query); err != nil {
		return nil, err
	}
	return s.authorized(ctx, c, func() (any, error) {
		found, err := s.cfg.Audit.List(ctx, query)
		if errors.Is(err, storage.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
			return nil, wire.Unavailable("database unavailable")
		}
		result := auditResult{
			Entries:   make([]auditEntry, len(found)),
			Retention: s.cfg.Audit.Retention().Milliseconds(),
		}
		for i, e := range found {
			result.Entries[i] = auditEntry{
				ID:      e.ID,
				Time:    e.At.UnixMilli(),
				Action:  e.Action,
				Actor:   userOf(e.Actor, e.ActorName),
				Target:  userOf(e.Target, e.TargetName),
				Room:    e.Room,
				Details: e.Details,
			}
			if e.Address.IsValid() {
				result.Entries[i].Address = e.Address.String()
			}
		}
		return result, err
	})
}

func userOf(id, name string) *identity.User {
	if id == "" {
		return nil
	}
	return &identity.User{ID: id, Name: name}
}
