package audit

import (
	"context"
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/service/admin/audit/auditdb"
)

// exportedEntry is an entry in its actor's export. It leaves out what concerns other users.
type exportedEntry struct {
	Time    time.Time  `json:"time"`
	Action  string     `json:"action"`
	Address netip.Addr `json:"address,omitzero"`
}

// userData exports a user's own actions with their IP addresses, and erases their logins. It needs a database.
func (l *Log) userData() userdata.Provider {
	return userdata.Provider{
		Name: "auditLog",
		Export: func(ctx context.Context, who identity.Identity, write func(any) error) error {
			return auditdb.Each(ctx, l.List, auditdb.Query{User: who.User.ID}, func(e auditdb.Entry) error {
				if e.Actor != who.User.ID {
					return nil
				}
				return write(exportedEntry{e.At.UTC(), e.Action, e.Address})
			})
		},
		Erase: func(ctx context.Context, user string) error { return auditdb.EraseLogins(ctx, l.cfg.DB, user) },
	}
}

// redact does to a queued event what the erasure of its actor does to a stored one.
func redact(e auditdb.Event, erased func(user string) bool) (auditdb.Event, bool) {
	if erased(e.Actor) && e.HasLogins() {
		e.Details = nil
	}
	return e, true
}
