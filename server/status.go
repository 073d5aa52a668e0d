package server

import (
	"context"

	"hubbub/service/admin/serverstatus"
	"hubbub/signaling"
)

// addServerStatus adds the service behind the admin view. It needs a database, since only accounts can be owners.
func addServerStatus(
	b *base, hooks webhooks, rooms roomArea, endpoint *signaling.Server, chat chatArea, accounts accountArea,
) {
	if !b.hasDatabase() {
		return
	}
	cfg := serverstatus.Config{
		Host:     b.cfg.Host,
		Nodes:    b.cfg.Nodes,
		Rooms:    rooms.live,
		Media:    b.cfg.SFU,
		DB:       b.cfg.Storage,
		Audit:    b.audit,
		Confirm:  accounts.confirm,
		Draining: endpoint.Draining,
		Tasks:    b.tasks,
	}
	if hooks.Hooks != nil {
		cfg.Webhooks = hooks.View
	}
	if chat.files != nil {
		cfg.FileUsage = func(ctx context.Context) (used, limit int64, err error) {
			used, err = chat.files.Used(ctx)
			return used, chat.files.Limits().Total, err
		}
	}
	b.add(serverstatus.New(b.ctx, cfg).Module())
}
