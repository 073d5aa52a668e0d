// Package filedb stores message attachments: metadata in the database and content in a [blob.Store]. A file belongs to
// its uploader until it is attached, and then to the message.
package filedb

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/task"
)

// Errors returned in addition to those of storage and blob.
var (
	ErrNotFound          = errors.New("file not found")
	ErrIncomplete        = errors.New("upload is incomplete")
	ErrOffset            = errors.New("upload offset mismatch")
	ErrParts             = errors.New("upload has too many parts")
	ErrTooManyUnattached = errors.New("too many unattached files")
	ErrQuota             = errors.New("file quota exceeded")
)

// File is a PostFile of the protocol: a message attachment, such as an image or voice message.
//
// The database stores it in the same form.
type File struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// The media type that the server detected.
	Type string `json:"type"`
	// In bytes.
	Size int64  `json:"size"`
	Kind string `json:"kind" enum:"image,video,audio,voice,file"`
	// An image's displayed size in pixels.
	Width  int `json:"width,omitempty"`
	Height int `json:"height,omitempty"`
	// The size of the thumbnail, if there is one.
	Preview *Size `json:"preview,omitempty"`
	// A voice message's duration in milliseconds.
	Duration int64 `json:"duration,omitempty"`
	// Up to 100 levels of a voice message, one byte each, in base64.
	Waveform []byte `json:"waveform,omitempty"`
	// Set for a room recording.
	Recording *Recording `json:"recording,omitempty"`
}

// File kinds.
const (
	KindImage = "image"
	KindVideo = "video"
	KindAudio = "audio"
	KindVoice = "voice" // a voice message
	KindFile  = "file"
)

// Size is a PictureSize of the protocol, in pixels.
type Size struct {
	Width  int `json:"width"`
	Height int `json:"height"`
}

const (
	// unattachedTTL is how long an unattached file is retained.
	unattachedTTL = 24 * time.Hour
	// ephemeralTTL is how long a file is retained if its message is not stored.
	ephemeralTTL = time.Hour
	// maxUnattached limits unattached files per quota key: ten messages' worth.
	maxUnattached = 100
	// overhead is the quota charged per file for its thumbnail and row.
	overhead = 16 << 10
)

// Limits are in bytes.
type Limits struct {
	File   int64 // per file
	Person int64 // per user, or for all guests of a network
	Total  int64 // per server
	Room   int64 // recordings per room; 0 disables recording
}

// Config configures a Store.
type Config struct {
	DB     *storage.DB
	Blobs  blob.Store
	Limits Limits // initial; see [Store.SetLimits]
	Log    *slog.Logger
}

// Store is safe for concurrent use.
type Store struct {
	Config

	limits atomic.Pointer[Limits]
	freed  chan struct{} // wakes the sweeper
}

// New returns a Store whose sweeper runs in tasks until ctx is done.
func New(ctx context.Context, cfg Config, tasks *task.Group) *Store {
	s := &Store{Config: cfg, freed: make(chan struct{}, 1)}
	s.SetLimits(cfg.Limits)
	tasks.Loop(ctx, func() { s.sweep(ctx) })
	return s
}

// Limits returns the limits for new files.
func (s *Store) Limits() Limits { return *s.limits.Load() }

// SetLimits changes the limits. Existing files are unaffected.
func (s *Store) SetLimits(to Limits) { s.limits.Store(&to) }

func millis(t time.Time) int64 { return t.UnixMilli() }
