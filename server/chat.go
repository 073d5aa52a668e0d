package server

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/endpoint"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage/blob"
	"hubbub/service/admin/reports"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/emoji"
	"hubbub/service/chat/files"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/chat/linkpreview"
	"hubbub/service/chat/push"
	"hubbub/service/chat/roomchat"
	"hubbub/service/chat/whisper"
	"hubbub/service/chat/whisper/whispersend"
	"hubbub/service/integration/bots"
	"hubbub/service/media/recording/mixdown"
	"hubbub/service/media/transcript"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/signaling"
)

const (
	// maxImageQueue limits the images waiting to be resized.
	maxImageQueue = 64
	// usageTimeout limits the query for the total size of stored files.
	usageTimeout = 2 * time.Second
)

// chatArea has what later areas need of stored messages. It is the zero value without a database.
type chatArea struct {
	conversations *conversation.Service
	inbox         *whisper.Database
	reports       *reports.Service
	files         *filedb.Store // nil if uploads are disabled
	transcripts   files.Transcripts
	imageQueue    *quota.FairQueue // images are resized one at a time, since each takes a lot of memory
}

func newChat(b *base, users userArea, hooks webhooks, rooms roomArea, endpoint *signaling.Server) chatArea {
	b.hub.SetBlocks(users.privacy.BlockedIDs)
	if b.cfg.Translator != nil {
		b.add(b.cfg.Translator.Module())
	}
	if !b.hasDatabase() {
		whispers := newWhispers(b, rooms, whisper.Config{Inbox: b.cfg.Inbox})
		b.add(whispersend.Module(whispers, nil), whispers.Module(), files.Disabled())
		return chatArea{}
	}
	inbox := whisper.NewDatabase(b.cfg.Storage, whisper.DefaultLimits(), time.Now)
	whispers := newWhispers(b, rooms, whisper.Config{
		Inbox:    inbox,
		Legacy:   b.cfg.Inbox,
		Messages: conversation.Reviser{Posts: postdb.Finder{DB: b.cfg.Storage}, Hub: b.hub},
	})
	area := chatArea{
		inbox:       inbox,
		files:       newFileStore(b),
		transcripts: transcript.Reader{DB: b.cfg.Storage},
		imageQueue:  quota.NewFairQueue(1, maxImageQueue),
	}
	cfg := conversation.Config{
		Storage: b.cfg.Storage,
		Hub:     b.hub,
		Rooms:   rooms.catalog,
		Groups:  users.groups,
		Modules: b.moduleList,

		AccountsNamed: accountsNamed(accountdb.New(b.cfg.Storage)),
		Online:        func(ctx context.Context) ([]string, error) { return b.back.onlineUsers.get()(ctx) },
		SlowMode: func(room string) time.Duration {
			found, _ := rooms.catalog.Find(room)
			return time.Duration(found.SlowMode) * time.Second
		},
		RankOf: func(ctx context.Context, ids ...string) policy.Rank {
			return slices.Max(slices.Collect(maps.Values(users.ranks(ctx, ids...))))
		},
		Whispers: whispers,
		Inbox:    inbox,
		Notifier: b.back.notifier.get,
		OnMessage: func(p postdb.Post, room string, users []string) {
			b.back.messageSent.emit(bots.Message{
				From:         identity.User{ID: p.From.ID, Name: p.From.Name},
				Text:         p.Text,
				Room:         room,
				Users:        users,
				Conversation: p.Conversation.String(),
				Seq:          p.Seq,
			})
		},
		OnDeparted: func(id string, users []string) { b.back.membersDeparted.emit(formerMembers{id, users}) },
		Queues:     b.queues,
		Tasks:      b.tasks,
		Log:        b.log,
	}
	if !b.cfg.NoPreviews {
		cfg.FetchPreview = linkpreview.New(b.cfg.AllowRequestsTo).Fetch
	}
	if hooks.Hooks != nil {
		cfg.WebhookQueue, cfg.WebhookOrder = hooks.Hooks, hooks.Hooks
	}
	if area.files != nil {
		cfg.OnFilesReleased = area.files.Sweep
	}
	conversations := conversation.New(b.ctx, cfg)
	area.conversations = conversations
	b.back.retentionChanged.subscribe(func(struct{}) { conversations.Store().Sweep() })
	b.metrics.count("waiting_posts", "Messages buffered while the database is unavailable.", conversations.Buffered)
	b.add(conversations.Module(endpoint.Auth().QuotaNetwork))
	b.add(whispersend.Module(whispers, conversations.Sending), whispers.Module())
	addFiles(b, endpoint.Auth(), area)
	addEmoji(b, area)
	addBots(b, rooms, conversations)
	area.reports = newReports(b, users, hooks, rooms, conversations)
	return area
}

// newWhispers completes a configuration that has the stores.
func newWhispers(b *base, rooms roomArea, cfg whisper.Config) *whisper.Whispers {
	cfg.Nodes, cfg.Hub, cfg.ProcessOf = b.cfg.Nodes, b.hub, rooms.live.NodeOf
	cfg.Tasks, cfg.Log = b.tasks, b.log
	cfg.Counts = b.metrics.counters("signaling_whispers_total", "Whispers sent, by status.", "status")
	return whisper.New(b.ctx, cfg)
}

// newFileStore returns nil if uploads are disabled.
func newFileStore(b *base) *filedb.Store {
	if b.cfg.Files == nil {
		return nil
	}
	store := filedb.New(b.ctx, filedb.Config{
		DB:     b.cfg.Storage,
		Blobs:  blob.LogOutages(b.cfg.Files, b.log),
		Limits: b.cfg.FileLimits,
		Log:    b.log,
	}, b.tasks)
	b.reloaded.subscribe(func(to Changes) { store.SetLimits(to.FileLimits) })
	b.metrics.measure("files_limit_bytes", "Storage limit for all files (--files-total).", func() float64 {
		return float64(store.Limits().Total)
	})
	b.metrics.measure(
		"files_bytes",
		"Total size of stored files. NaN while the database is unavailable.",
		func() float64 {
			ctx, cancel := context.WithTimeout(b.ctx, usageTimeout)
			defer cancel()
			used, err := store.Used(ctx)
			if err != nil {
				return math.NaN()
			}
			return float64(used)
		},
	)
	return store
}

func addFiles(b *base, auth *signaling.Auth, chat chatArea) {
	if chat.files == nil {
		b.add(files.Disabled())
		return
	}
	b.add(files.New(files.Config{
		Store:       chat.files,
		Identify:    auth.Identify,
		Source:      auth.SourceNetwork,
		MayRead:     chat.conversations.MayRead,
		Network:     auth.QuotaNetwork,
		Mixer:       mixdown.NewMixer(),
		Transcripts: chat.transcripts,
		ImageQueue:  chat.imageQueue,
		Refused:     b.metrics.counters("signaling_refused_files_total", "Rejected uploads, by reason.", "reason"),
		Log:         b.log,
	}).Module())
}

func addEmoji(b *base, chat chatArea) {
	cfg := emoji.Config{Hub: b.hub, DB: b.cfg.Storage}
	if chat.files != nil {
		cfg.Uploads = chat.files
	}
	b.add(emoji.New(cfg).Module())
}

func addRoomChat(b *base, rooms roomArea, chat chatArea, voice voiceArea) {
	cfg := roomchat.Config{
		SeatOf:   func(s caller.Seat) roomchat.Seat { return signaling.LiveSeat(s) },
		Announce: rooms.live.Announce,
		HasGrown: voice.rings.HasGrown,
		OnMessage: func(m roomchat.Message) {
			b.back.messageSent.emit(
				bots.Message{From: m.From, Text: m.Text, Room: m.Room, ID: m.ID, Network: m.Network},
			)
		},
	}
	if b.hasDatabase() {
		cfg.Conversations = chat.conversations.RoomChat
	}
	b.add(roomchat.New(cfg).Module())
}

// newPush returns the routes of Web Push, which are served with those of accounts.
func newPush(b *base, users userArea, chat chatArea, voice voiceArea) []endpoint.Endpoint {
	if !b.hasDatabase() {
		b.back.reachable.set(func(context.Context, string) (string, bool) { return "", false })
		return nil
	}
	notifier := push.New(b.ctx, push.Config{
		DB:            b.cfg.Storage,
		Nodes:         b.cfg.Nodes,
		Conversations: chat.conversations.Reading,
		Calls:         voice.calls,
		Rings:         voice.rings,
		Privacy:       users.privacy,
		Address:       b.cfg.Address,
		Allowed:       b.cfg.AllowRequestsTo,
		Tasks:         b.tasks,
		Counts:        b.metrics.counters("signaling_pushes_total", "Web Push delivery attempts, by result.", "result"),
		Log:           b.log,
	})
	b.back.notifier.set(notifier)
	b.back.reachable.set(notifier.Reachable)
	b.back.callChanged.subscribe(notifier.Called)
	b.back.ringChanged.subscribe(notifier.Called)
	b.add(notifier.Module())
	return notifier.Endpoints()
}
