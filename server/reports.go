package server

import (
	"context"

	"hubbub/api/caller"
	"hubbub/room/live"
	"hubbub/service/admin/reports"
	"hubbub/service/chat/conversation"
	"hubbub/signaling"
)

var _ reports.Seat = (*live.Seat)(nil)

// newReports adds the reports of messages and users. It needs a database.
func newReports(
	b *base, users userArea, hooks webhooks, rooms roomArea, conversations *conversation.Service,
) *reports.Service {
	cfg := reports.Config{
		SeatOf:        func(s caller.Seat) reports.Seat { return signaling.LiveSeat(s) },
		DB:            b.cfg.Storage,
		Hub:           b.hub,
		Guard:         users.access,
		Conversations: conversations,
		Rooms:         rooms.catalog,
		Names:         users.directory.Names,
		Ranks:         users.ranks,
		IssuerOf: func(ctx context.Context, user string) string {
			return users.directory.Connected(ctx, user)[user].Issuer
		},
		Tasks: b.tasks,
		Log:   b.log,
	}
	if hooks.Hooks != nil {
		cfg.OnReport = hooks.ReportCreated
	}
	service := reports.New(b.ctx, cfg)
	b.add(service.Module())
	return service
}
