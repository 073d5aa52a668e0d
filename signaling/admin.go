package signaling

import (
	"context"

	"hubbub/service/admin/serverstatus"
	"hubbub/service/integration/webhook"
)

// newAdmin creates the service behind the admin view. It needs a database, since only accounts can be owners.
func (s *Server) newAdmin() *serverstatus.Service {
	var fileUsage func(context.Context) (used, limit int64, err error)
	if s.attached != nil {
		fileUsage = func(ctx context.Context) (used, limit int64, err error) {
			used, err = s.attached.Used(ctx)
			return used, s.attached.Limits().Total, err
		}
	}
	return serverstatus.New(s.ctx, serverstatus.Config{
		Host: s.cfg.Host, Nodes: s.cfg.Nodes, Rooms: s.rooms, Media: s.cfg.SFU, DB: s.cfg.Storage, FileUsage: fileUsage, Audit: s.audit,
		Webhooks:  func(ctx context.Context) (webhook.View, error) { return s.hooks.View(ctx) },
		Authorize: s.people.RequireOwner, Draining: s.Draining, Tasks: s.tasks,
	})
}
