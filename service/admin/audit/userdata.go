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

// UserData exports a user's own actions with their IP addresses, and erases their logins. It needs a database.
func (l *Log) UserData() userdata.Provider {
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
		Erase: func(ctx context.Context, user string) error {
			if err := l.flush(ctx); err != nil {
				return err
			}
			return auditdb.EraseLogins(ctx, l.cfg.DB, user)
		},
	}
}
