// Package recording records the audio of persistent rooms.
//
// [Control] serves the method that starts and stops them, also on a node that does not record.
//
// Each node captures the Opus packets of its own participants without decoding them (writer.go) and persists them every
// half second, so a crash loses only the last moment. When the recording ends, one node aligns the packets
// (timeline.go), builds the file and posts it to the room's conversation (finish.go). A recording whose room or starter
// is deleted is discarded (discard.go). Audio of muted participants, listeners, voice whispers and calls never reaches
// this package.
package recording

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/sfu"
)

const (
	// MaxLength is the longest recording.
	MaxLength = 4 * time.Hour

	collectInterval = 100 * time.Millisecond
	writeInterval   = 500 * time.Millisecond
	// heartbeatInterval is how often a node writes during silence.
	heartbeatInterval = 5 * time.Second
	// writeTimeout limits each database write.
	writeTimeout = 10 * time.Second
	// shutdownTimeout limits the final flush.
	shutdownTimeout = 3 * time.Second
	// reserveStep is the increment in which storage is reserved.
	reserveStep = 1 << 20
	// maxRunning limits concurrent recordings per node.
	maxRunning = 200
)

// Config configures Recordings.
type Config struct {
	DB      *storage.DB
	Files   Files
	Blobs   blob.Store // provides temporary files
	Rooms   Rooms
	Catalog Catalog
	// RestrictionsOf returns a user's restrictions on the server and in a room. It must not block.
	RestrictionsOf func(user, room string) policy.Restriction
	// LanguageOf returns the language that a participant of a room speaks, or "". It does not wait for other nodes.
	LanguageOf func(room, participant string) string
	// Post posts a stored recording to its room's conversation. It must be idempotent. postdb.ErrNotFound and
	// postdb.ErrNoFile discard the recording; other errors are retried.
	Post func(context.Context, conversation.Recording) error
	Lost prometheus.Counter // packets dropped while the database was unavailable
	// Surplus counts the packets dropped because their sender delivered more audio than time passed.
	Surplus prometheus.Counter
	// WakeTranscriber reports a queued transcript, and must not block. It is nil without a speech-to-text service.
	WakeTranscriber func()
	// CheckTranscript returns a protocol error if a user's transcript would have to wait for a quota. It does not block,
	// and is set with WakeTranscriber.
	CheckTranscript func(user string) error
	Nodes           rpc.Peers
	Tasks           *task.Group
	Log             *slog.Logger
}

// Recordings manages this node's recordings. It implements live.Recorder and is safe for concurrent use.
type Recordings struct {
	Config

	ctx     context.Context
	ready   chan struct{} // wakes the write loop
	begun   chan struct{} // wakes the collect loop
	waiting chan struct{} // wakes the finish loop

	mu      sync.Mutex
	writers map[string]*writer // by the recording's id
}

// New starts Recordings, which run until ctx is done.
func New(ctx context.Context, cfg Config) *Recordings {
	r := &Recordings{
		Config:  cfg,
		ctx:     ctx,
		ready:   make(chan struct{}, 1),
		begun:   make(chan struct{}, 1),
		waiting: make(chan struct{}, 1),
		writers: make(map[string]*writer),
	}
	rpc.Handle(cfg.Nodes, kindWriting, r.handleWriting)
	cfg.Tasks.Loop(ctx, r.collect)
	cfg.Tasks.Loop(ctx, r.write)
	cfg.Tasks.Loop(ctx, r.finish)
	return r
}

// start starts a recording for a caller who may do so.
func (r *Recordings) start(
	ctx context.Context, c caller.Caller, seat Seat, in recordParams,
) (caller.Continuation, error) {
	name := seat.Room()
	found, persistent := r.Catalog.Find(name)
	switch {
	case in.Transcript && r.WakeTranscriber == nil:
		return nil, wire.Unavailable("this server has no speech-to-text service, so it cannot write a transcript")
	case !persistent:
		return nil, wire.Conflict("only persistent rooms can be recorded")
	case found.Keep == 0:
		return nil, wire.Conflict("this room retains no messages, so its recording would be lost: change `keep` first")
	case seat.Recording().ID != "":
		return nil, wire.Conflict("%s", room.ErrRecorded)
	case r.running() >= maxRunning:
		return nil, wire.Unavailable("concurrent recording limit reached")
	}
	if in.Transcript {
		if err := r.CheckTranscript(c.User.ID); err != nil {
			return nil, err
		}
	}
	if err := r.Catalog.MayChange(name, c.QuotaKey); err != nil {
		return nil, err
	}
	rec := recorddb.Recording{
		ID:           rand.Text(),
		Conversation: int64(found.Conversation),
		Room:         name,
		Owner:        caller.PersonOf(c.Identity),
		Holder:       found.Maker,
		Space:        reserveStep,
		Began:        time.Now(),
		Transcript:   in.Transcript,
	}
	if rec.Holder == "" {
		rec.Holder = c.User.ID
	}
	return func() (any, error) { return struct{}{}, r.begin(ctx, seat, rec) }, nil
}

func (r *Recordings) begin(ctx context.Context, seat Seat, rec recorddb.Recording) error {
	err := r.DB.Write(ctx, func(q storage.Querier) error {
		if err := r.Files.Reserve(ctx, q, rec.Holder, rec.Conversation, rec.Space); err != nil {
			return err
		}
		return recorddb.Begin(ctx, q, rec)
	})
	if errors.Is(err, filedb.ErrQuota) {
		return wire.StorageFull.Error("not enough storage for a recording: delete files or recordings")
	}
	if err != nil {
		return err
	}
	err = seat.Record(ctx,
		room.Recording{ID: rec.ID, By: rec.Owner.ID, Name: rec.Owner.Name, Transcript: rec.Transcript})
	if err != nil {
		return errors.Join(err, r.forget(context.WithoutCancel(ctx), rec))
	}
	r.Log.Info("recording started", "room", rec.Room, "by", rec.Owner.ID, "recording", rec.ID)
	return nil
}

// forget deletes a recording's state, but not its file.
func (r *Recordings) forget(ctx context.Context, gone recorddb.Recording) error {
	return r.DB.Write(ctx, func(q storage.Querier) error { return remove(ctx, q, gone) })
}

func remove(ctx context.Context, q storage.Querier, gone recorddb.Recording) error {
	if err := releaseSpace(ctx, q, gone); err != nil {
		return err
	}
	return recorddb.Remove(ctx, q, gone.ID)
}

// releaseSpace releases a recording's reserved storage.
func releaseSpace(ctx context.Context, q storage.Querier, of recorddb.Recording) error {
	space, err := recorddb.ReleaseSpace(ctx, q, of.ID)
	if err != nil || space == 0 {
		return err
	}
	return filedb.Unreserve(ctx, q, of.Holder, space)
}

func (r *Recordings) running() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.writers)
}

func (r *Recordings) all() []*writer {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make([]*writer, 0, len(r.writers))
	for _, w := range r.writers {
		all = append(all, w)
	}
	return all
}

// Begin implements live.Recorder.
func (r *Recordings) Begin(name string, rec room.Recording, tap *sfu.Tap) {
	w := newWriter(name, rec, tap,
		func(id string) (room.Participant, string, bool) { return r.Rooms.Participant(name, id) })
	if rec.Transcript {
		w.languageOf = func(id string) string { return r.LanguageOf(name, id) }
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writers[w.id] = w
	task.Wake(r.begun)
	task.Wake(r.ready)
}

// End implements live.Recorder.
func (r *Recordings) End(ended room.Recording, reason live.RecordingEnd, at time.Time) {
	for _, w := range r.all() {
		if w.ID == ended.ID {
			w.end(reason, at)
		}
	}
	task.Wake(r.ready)
}

// collect periodically drains the audio taps, while there are any.
func (r *Recordings) collect() {
	for {
		select {
		case <-r.tickWhileRecording(collectInterval):
		case <-r.begun:
		case <-r.ctx.Done():
			return
		}
		for _, w := range r.all() {
			w.collect()
		}
	}
}

// tickWhileRecording returns nil without writers.
func (r *Recordings) tickWhileRecording(interval time.Duration) <-chan time.Time {
	if len(r.all()) == 0 {
		return nil
	}
	return time.After(task.UntilTick(interval))
}

// write persists audio until the context is done, then flushes the rest.
func (r *Recordings) write() {
	for {
		select {
		case <-r.tickWhileRecording(writeInterval):
		case <-r.ready:
		case <-r.ctx.Done():
			ctx, cancel := context.WithTimeout(context.WithoutCancel(r.ctx), shutdownTimeout)
			for _, w := range r.all() {
				w.end(live.Elsewhere, time.Now())
				r.save(ctx, w)
			}
			cancel()
			return
		}
		for _, w := range r.all() {
			ctx, cancel := context.WithTimeout(r.ctx, writeTimeout)
			r.save(ctx, w)
			cancel()
		}
	}
}

// save persists a writer's pending data. Failed writes are retried on the next call.
func (r *Recordings) save(ctx context.Context, w *writer) {
	now := time.Now()
	endedAt := w.endedAt()
	ended := !endedAt.IsZero()
	if ended {
		w.collect()
	}
	p, due := w.next(now, ended)
	settings, persistent := r.Catalog.Find(w.room)
	if !ended && (settings.TextOnly || r.RestrictionsOf(w.By, w.room)&(policy.RoomBan|policy.ServerBan) != 0) {
		r.Rooms.StopRecording(w.room, w.ID)
	}
	// The cached retention may be stale, so it only makes the database decide sooner.
	if !due && persistent && settings.Keep != 0 {
		return
	}
	var stored recorddb.Recording
	cause := w.cause(now)
	add := func(q storage.Querier) (err error) {
		if stored, err = recorddb.Add(ctx, q, p, now); err != nil {
			return err
		}
		if retains, err := recorddb.Retains(ctx, q, stored.Conversation); err != nil || !retains {
			return cmp.Or(err, errNotRetained)
		}
		if stored.Bytes > stored.Space && cause == "" {
			if err := r.Files.Reserve(ctx, q, stored.Holder, stored.Conversation, reserveStep); err != nil {
				return err
			}
			err = recorddb.AddSpace(ctx, q, p.Recording, reserveStep)
		}
		if err == nil && cause != "" {
			err = recorddb.End(ctx, q, p.Recording, cause, cmp.Or(endedAt, now))
		}
		return err
	}
	err := r.DB.Write(ctx, add)
	if errors.Is(err, filedb.ErrQuota) {
		cause = filedb.EndFull
		err = r.DB.Write(ctx, add)
	}
	if errors.Is(err, errNotRetained) {
		err = cmp.Or(r.discard(ctx, stored, err), recorddb.ErrGone)
	}
	gone := errors.Is(err, recorddb.ErrGone)
	if err != nil && !gone {
		if !w.failing {
			r.Log.Warn("failed to persist recording, buffering audio", "room", w.room, "err", err)
		}
		w.failing = true
		return
	}
	if gone && w.failing {
		r.Log.Warn("dropping buffered audio of a recording that was posted or discarded meanwhile", "room", w.room,
			"recording", w.ID, "bytes", len(p.Content))
	}
	w.failing = false
	r.Lost.Add(float64(w.written(p, now)))
	if ended || gone {
		r.mu.Lock()
		delete(r.writers, w.id)
		r.mu.Unlock()
		task.Wake(r.waiting)
	}
	if !ended && (gone || cause != "" || !stored.Ended.IsZero()) {
		r.Rooms.StopRecording(w.room, w.ID)
	}
}
