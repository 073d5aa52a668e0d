package server

import (
	"context"

	"hubbub/room/live"
	"hubbub/service/admin/serverstatus"
	"hubbub/service/voice/voicewhisper"
	"hubbub/signaling"
)

// statusRooms counts people rather than seats: a user in a voice whisper has a second seat there.
type statusRooms struct{ *live.Rooms }

// Participants implements [serverstatus.Rooms].
func (r statusRooms) Participants() int { return r.ParticipantsExcept(voicewhisper.IsRoom) }

func (r statusRooms) Connected() (all, webSockets int) { return r.ConnectedExcept(voicewhisper.IsRoom) }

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
		Rooms:    statusRooms{rooms.live},
		Media:    b.cfg.SFU,
		DB:       b.cfg.Storage,
		Audit:    b.audit,
		Confirm:  accounts.confirm,
		Draining: endpoint.Draining,
		Buffered: chat.conversations.Buffered,
		Tasks:    b.tasks,
		Log:      b.log,

		DatabaseID: accounts.databaseID,
		ClockSkew:  b.cfg.Nodes.ClockSkew,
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
