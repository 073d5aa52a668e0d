package server

import (
	"hubbub/room/live"
	"hubbub/service/admin/reports"
	"hubbub/service/chat/conversation"
)

var _ reports.Seat = (*live.Seat)(nil)

// newReports adds the reports of messages and users. It needs a database.
func newReports(b *base, users userArea, rooms roomArea, conversations *conversation.Service) *reports.Service {
	service := reports.New(b.ctx, reports.Config{
		DB:            b.cfg.Storage,
		Hub:           b.hub,
		Guard:         users.access,
		Conversations: conversations,
		Rooms:         rooms.catalog,
		Names:         users.directory.Names,
		Tasks:         b.tasks,
		Log:           b.log,
	})
	b.add(service.Module())
	return service
}
