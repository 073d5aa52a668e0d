// Package soundboard lets participants play short sounds to a room.
//
// Sounds are not sent as media. Clients preload them and play them on a notification, so everyone hears them together.
// Built-in sounds ship with the client. Users with an account can add custom sounds to a persistent room. For players
// and phone callers, each node adds the sounds to its own mixes of the room.
package soundboard

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/soundboard/sounddb"
)

// BuiltIn returns the names of the built-in sounds.
func BuiltIn() []string {
	return []string{"bell", "drum", "fanfare", "applause", "trombone", "crickets", "pop", "laser"}
}

// Playback rate limits, as refill interval and burst.
const (
	userInterval, userBurst = 5 * time.Second, 6
	roomInterval, roomBurst = 2 * time.Second, 12
)

// Rooms is the catalog of persistent rooms. No method blocks.
type Rooms interface {
	// Find returns a persistent room, or false for any other name.
	Find(name string) (roomdb.Room, bool)
	// RoleFor returns the role that a user joins a persistent room with, or false for an ephemeral room.
	RoleFor(name string, who identity.Identity) (room.Role, bool)
}

// Access decides what users may do in rooms. No method blocks, and all errors are protocol errors.
type Access interface {
	// Admit returns an error unless the user may enter a room and read its content.
	Admit(name string, who identity.Identity, network netip.Prefix) error
	// MayChange charges a change to the rate limit, and returns an error if that is exceeded.
	MayChange(name string, by quota.Key) error
}

// Uploads stores the files of custom sounds.
type Uploads interface {
	// Get reads a file's metadata from the database. The error is filedb.ErrNotFound if there is no such file.
	Get(ctx context.Context, id string) (filedb.Stored, error)
	// Open returns a file's content, which the caller must close. Its reads block until ctx ends at the latest.
	Open(ctx context.Context, file filedb.Stored) *blob.Reader
	// Sweep schedules the deletion of released files. It does not block.
	Sweep()
}

// Config holds the dependencies of Sounds.
type Config struct {
	Hub    *online.Hub
	Rooms  Rooms
	Access Access
	Mixes  Mixes
	DB     *storage.DB
	Tasks  *task.Group
	Log    *slog.Logger
	// Uploads is optional. Without it, no sounds can be added.
	Uploads Uploads
}

// Sounds is the soundboard service. It is safe for concurrent use.
type Sounds struct {
	cfg     Config
	ctx     context.Context
	played  *online.Topic[playedEvent]
	changed *online.Topic[string] // the name of a room
	byUser  *quota.Limiter[string]
	byRoom  *quota.Limiter[string]
	clips   clipCache
	loading chan struct{} // a semaphore
}

// Cluster event kinds. Nodes of earlier releases do not know them.
const (
	kindPlayed  = "sound played"
	kindChanged = "sounds changed"
)

// playedEvent announces a played sound to other nodes.
type playedEvent struct {
	Room  string        `json:"room"`
	Sound string        `json:"sound"`
	By    identity.User `json:"by"`
}

// New returns the service. Call it before the node joins the cluster.
func New(ctx context.Context, cfg Config) *Sounds {
	s := &Sounds{
		cfg:     cfg,
		ctx:     ctx,
		loading: make(chan struct{}, maxLoading),
		byUser:  quota.NewLimiter[string](userInterval, userBurst),
		byRoom:  quota.NewLimiter[string](roomInterval, roomBurst),
	}
	s.played = online.Subscribe(cfg.Hub, kindPlayed, rpc.Momentary, func(n playedEvent) {
		s.byRoom.AdmitAmount(time.Now(), n.Room, 1)
		s.notifyLocal(n)
	})
	s.changed = online.Subscribe(cfg.Hub, kindChanged, rpc.Lasting, func(name string) {
		frame := noticeChanged.Frame(soundsChangedEvent{Room: name})
		for _, c := range cfg.Hub.In(name) {
			c.Send(online.NoSender, frame)
		}
	})
	return s
}

// play plays a sound to everyone in a room, unless the caller or the room is over its rate limit. Only
// sounds that are played count. Guests get a new id with each visit, so those of a network count as
// one person.
func (s *Sounds) play(c caller.Caller, n playedEvent) error {
	person, now := c.User.ID, time.Now()
	if c.Guest && c.QuotaKey.Network.IsValid() {
		person = c.QuotaKey.Network.String()
	}
	if wait := s.byUser.AdmitAmount(now, person, 1); wait > 0 {
		return wire.RateLimited(wait)
	}
	if wait := s.byRoom.AdmitAmount(now, n.Room, 1); wait > 0 {
		s.byUser.Refund(person, 1)
		return wire.RateLimited(wait)
	}
	s.cfg.Hub.Enqueue(func() { s.notifyLocal(n) })
	s.played.PublishRemote(nil, n)
	return nil
}

// notifyLocal sends a played sound to the room's clients and mixes on this node.
func (s *Sounds) notifyLocal(n playedEvent) {
	frame := noticePlayed.Frame(soundEvent{Sound: n.Sound, By: n.By})
	for _, c := range s.cfg.Hub.In(n.Room) {
		c.Send(n.By.ID, frame)
	}
	s.playInMixes(n)
}

type soundEvent struct {
	// A built-in sound's name, or the id of one of the room's.
	Sound string `json:"sound"`
	// Who plays it.
	By identity.User `json:"by"`
}

type soundsChangedEvent struct {
	Room string `json:"room"`
}

const (
	// A participant played a sound, which clients should play immediately. The sender receives it too.
	noticePlayed wire.Notice[soundEvent] = "sound"
	// The room's custom sounds changed. Reload them with `sounds`.
	noticeChanged wire.Notice[soundsChangedEvent] = "sounds_changed"
)

// Export calls write with each sound that a user has added to a room.
func (s *Sounds) Export(ctx context.Context, who identity.Identity, write func(any) error) error {
	all, err := sounddb.Of(ctx, s.cfg.DB, who.User.ID)
	for _, one := range all {
		if err := write(one); err != nil {
			return err
		}
	}
	return err
}

// Forget removes all sounds that a user has added.
func (s *Sounds) Forget(ctx context.Context, user string) error {
	err := s.cfg.DB.Write(ctx, func(q storage.Querier) error { return sounddb.Forget(ctx, q, user) })
	s.sweep()
	return err
}

// sweep schedules the deletion of the files of removed sounds.
func (s *Sounds) sweep() {
	if s.cfg.Uploads != nil {
		s.cfg.Uploads.Sweep()
	}
}

func isBuiltIn(sound string) bool { return slices.Contains(BuiltIn(), sound) }
