// Package emoji manages the server's custom emoji, as described in docs/protocol/emoji.md.
//
// Messages and reactions refer to an emoji as the text :name:, which clients replace with its image. The images are
// files that every user may download.
package emoji

import (
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/chat/emoji/emojidb"
	"hubbub/service/chat/files/filedb"
)

// Each change is sent to every client, so a user's changes are rate-limited. The burst allows a full import.
const changeInterval, changeBurst = time.Second, emojidb.Max + 50

// Uploads stores the images.
type Uploads interface {
	// Get reads a file's metadata from the database. The error is filedb.ErrNotFound if there is no such file.
	Get(ctx context.Context, id string) (filedb.Stored, error)
	// Sweep schedules the deletion of released files. It does not block.
	Sweep()
}

// Config holds the dependencies of Service.
type Config struct {
	Hub *online.Hub
	DB  *storage.DB
	// Uploads is optional. Without it, there are no emoji.
	Uploads Uploads
}

// Service is safe for concurrent use.
type Service struct {
	cfg     Config
	changed *online.Topic[emojiChangedEvent]
	changes *quota.Limiter[string] // by user
}

type emojiChangedEvent struct {
	Emoji emojiObject `json:"emoji"`
	// Set if it was removed. Otherwise it is new or renamed.
	Removed bool `json:"removed,omitempty"`
}

// A custom emoji was created, renamed or removed. Every client receives it.
const noticeChanged wire.Notice[emojiChangedEvent] = "emoji_changed"

// kindChanged is the cluster event kind. Nodes of earlier releases do not know it.
const kindChanged = "emoji changed"

// New returns the service. Call it before the node joins the cluster.
func New(cfg Config) *Service {
	return &Service{
		cfg:     cfg,
		changes: quota.NewLimiter[string](changeInterval, changeBurst),
		changed: online.Subscribe(cfg.Hub, kindChanged, rpc.Lasting, func(event emojiChangedEvent) {
			frame := noticeChanged.Frame(event)
			for _, c := range cfg.Hub.All() {
				c.Send(online.NoSender, frame)
			}
		}),
	}
}

// Module returns the methods of custom emoji.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Custom emoji",
		Methods: []caller.Method{
			caller.Serve[customEmojiResult]("custom_emoji", policy.Read, s.list, wire.UsesDatabase),
			caller.Serve[createEmojiResult]("create_emoji", policy.ManageEmoji, s.create, wire.UsesDatabase),
			caller.Serve[renameEmojiResult]("rename_emoji", policy.ManageEmoji, s.rename, wire.UsesDatabase),
			caller.Serve[removeEmojiResult]("remove_emoji", policy.ManageEmoji, s.remove, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec()},
	}
}
