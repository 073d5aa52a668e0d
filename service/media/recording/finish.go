package recording

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/service/media/transcript/transcriptdb"
)

const (
	// pollInterval is how often a node checks for ended recordings.
	pollInterval = 5 * time.Second
	// heartbeatTimeout is how long a recording may lack heartbeats before its nodes are presumed dead.
	heartbeatTimeout = 4 * heartbeatInterval
	// flushGrace is how long after the last write other nodes have to write their last chunks. One that is cut off has
	// until the cluster forgets it.
	flushGrace = 10 * time.Second
	// claimTTL is how long a node has to build the file before another one tries.
	claimTTL = 10 * time.Minute
)

// finish finalizes ended recordings until the context is done.
func (r *Recordings) finish() {
	silent, claimed := heartbeatTimeout, claimTTL
	if !r.DB.Postgres() {
		silent, claimed = 0, 0 // no other process shares the database, so leftover recordings have ended
	}
	failing := false
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for ; ; silent, claimed = heartbeatTimeout, claimTTL {
		err := r.finishAll(r.ctx, time.Now(), silent, claimed)
		if err != nil && !failing && r.ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) {
			r.Log.Warn("failed to post recording, will retry", "err", err)
		}
		failing = err != nil
		select {
		case <-ticker.C:
		case <-r.waiting:
		case <-r.ctx.Done():
			return
		}
	}
}

// finishAll finalizes all recordings that have ended or lack a recent heartbeat.
func (r *Recordings) finishAll(ctx context.Context, now time.Time, silent, claimed time.Duration) error {
	over, err := recorddb.Ended(ctx, r.DB, now.Add(-silent), now.Add(-claimed))
	for _, found := range over {
		ready, failed := r.claim(ctx, &found, now, now.Add(-claimed))
		if failed == nil && ready {
			if failed = r.finishOne(ctx, found); failed != nil {
				failed = errors.Join(failed,
					r.DB.Write(ctx, func(q storage.Querier) error { return recorddb.Unclaim(ctx, q, found.ID) }))
			}
		}
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("recording %s of %s: %w", found.ID, found.Room, failed))
		}
	}
	return err
}

// finishOne builds and posts a recording's file. It is idempotent, so another node can retry after a crash.
func (r *Recordings) finishOne(ctx context.Context, of recorddb.Recording) error {
	f := archive{blobs: r.Blobs}
	defer f.discard()
	err := r.DB.Read(ctx, func(q storage.Querier) (err error) {
		if retains, err := recorddb.Retains(ctx, q, of.Conversation); err != nil || !retains {
			return cmp.Or(err, errNotRetained)
		}
		// Posting stores the sender's name, which must not undo a rename during the recording.
		known, err := person.GetAll(ctx, q, []string{of.Owner.ID})
		if err != nil {
			return err
		}
		if owner := known[of.Owner.ID]; owner.At.After(of.Began) {
			of.Owner = owner.Person
		}
		f.excluded, err = recorddb.Excluded(ctx, q, of.ID)
		return err
	})
	if errors.Is(err, errNotRetained) {
		return r.discard(ctx, of, err)
	}
	if err != nil {
		return err
	}
	if err := r.readChunks(ctx, of, &f); err != nil {
		return err
	}
	content, meta, err := f.finish(of)
	if err != nil {
		return err
	}
	defer blob.Discard(content)
	info, err := content.Stat()
	if err != nil {
		return err
	}
	u := filedb.Upload{Owner: of.Owner.ID, QuotaKey: of.Holder, Length: info.Size(), File: filedb.File{
		ID:        of.ID,
		Name:      files.FitName(of.Room+" "+of.Began.UTC().Format("2006-01-02 15-04")+".zip", files.MaxName),
		Type:      "application/zip",
		Size:      info.Size(),
		Kind:      filedb.KindFile,
		Recording: &meta,
	}}
	err = r.Files.StoreRecording(ctx, u, of.Conversation, content,
		func(q storage.Querier) error { return releaseSpace(ctx, q, of) })
	if err != nil {
		return err
	}
	err = r.Post(ctx, conversation.Recording{ID: of.ID, From: of.Owner, Conversation: of.Conversation, Room: of.Room})
	if errors.Is(err, postdb.ErrNotFound) || errors.Is(err, postdb.ErrNoFile) {
		return r.discard(ctx, of, err)
	}
	if err != nil {
		return err
	}
	err = r.DB.Write(ctx, func(q storage.Querier) error {
		if err := remove(ctx, q, of); err != nil || !of.Transcript {
			return err
		}
		stored, _ := r.Catalog.Find(of.Room)
		return transcriptdb.AddJob(ctx, q, of.ID, f.music(), f.hints(stored.Vocabulary), time.Now())
	})
	if err != nil {
		return err
	}
	if r.WakeTranscriber != nil {
		r.WakeTranscriber()
	}
	for _, t := range f.tracks {
		if dropped := t.timeline.surplus; dropped > 0 {
			r.Surplus.Add(float64(dropped))
			r.Log.Warn("dropped audio that a sender delivered faster than real time", "room", of.Room,
				"recording", of.ID, "user", t.user.ID, "packets", dropped)
		}
	}
	r.Log.Info("recording finished", "room", of.Room, "recording", of.ID,
		"length", time.Duration(meta.Duration)*time.Millisecond,
		"speakers", len(meta.Speakers), "end", meta.End)
	return nil
}

// claim reports whether this node should finalize a recording now.
func (r *Recordings) claim(
	ctx context.Context, of *recorddb.Recording, now, claimed time.Time,
) (ready bool, err error) {
	if r.isBuffered(ctx, of.ID) {
		return false, nil
	}
	if of.Ended.IsZero() {
		of.Ended, of.Cause = of.Heartbeat, filedb.EndLost
	}
	err = r.DB.Write(ctx, func(q storage.Querier) error {
		ready = false
		writing, err := recorddb.Writing(ctx, q, of.ID)
		flushing := of.Cause != filedb.EndLost && now.Sub(of.Heartbeat) < flushGrace
		if err != nil || writing && (flushing || len(r.Nodes.Absent()) > 0) {
			return err
		}
		ready, err = recorddb.Claim(ctx, q, of.ID, now, claimed)
		return err
	})
	return ready, err
}

// kindWriting asks a node whether it has a writer for a recording.
const kindWriting = "recording writer"

// isBuffered reports whether a node still writes a recording. One that cannot reach the database shows no heartbeat.
func (r *Recordings) isBuffered(ctx context.Context, id string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return r.isWriting(id) || slices.Contains(rpc.CallAll[bool](ctx, r.Nodes, kindWriting, id), true)
}

func (r *Recordings) handleWriting(_ context.Context, _ node.Process, id string) (bool, error) {
	return r.isWriting(id), nil
}

func (r *Recordings) isWriting(id string) bool {
	return slices.ContainsFunc(r.all(), func(w *writer) bool { return w.ID == id })
}

// readBatch is the number of chunks per query.
const readBatch = 100

// readChunks adds all chunks of a recording to the archive.
func (r *Recordings) readChunks(ctx context.Context, of recorddb.Recording, f *archive) error {
	for last := (recorddb.Chunk{}); ; {
		pieces, err := recorddb.Chunks(ctx, r.DB, of.ID, last, readBatch)
		if err != nil {
			return err
		}
		for _, last = range pieces {
			if err := f.add(last); errors.Is(err, errCorruptChunk) {
				r.Log.Error("skipping corrupt recording chunk", "recording", of.ID, "writer", last.Writer,
					"number", last.Number)
			} else if err != nil {
				return err
			}
		}
		if len(pieces) < readBatch {
			return nil
		}
	}
}
