package filedb_test

import (
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/tasks"
	"hubbub/test/helpers/wait"
)

type stores struct {
	*filedb.Store

	t      *testing.T
	posts  *postdb.Store
	folder string
}

func open(t *testing.T, db *storage.DB) stores {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	ctx, running := tasks.Group(t)
	s := stores{t: t, folder: t.TempDir()}
	blobs, err := blob.OpenFolder(s.folder)
	require.NoError(t, err)
	s.Store = filedb.New(ctx, filedb.Config{
		DB: db, Blobs: blobs, Limits: filedb.Limits{File: 1 << 20, Person: 10 << 20, Total: 100 << 20}, Log: log,
	}, running)
	s.posts = postdb.New(ctx, postdb.Config{DB: db, Log: log}, running)
	return s
}

func room(t testing.TB, db *storage.DB, name string, keep int) (id postdb.ID) {
	t.Helper()
	require.NoError(t, db.Write(t.Context(), func(q storage.Querier) (err error) {
		id, err = postdb.CreateRoom(t.Context(), q, name, keep)
		return err
	}))
	return id
}

// begin starts an upload owned by ada.
func (s stores) begin(id string, length int64) filedb.Upload {
	s.t.Helper()
	require.NoError(s.t, s.Begin(s.t.Context(), filedb.Upload{
		File: filedb.File{ID: id, Name: id + " Übersicht.txt"}, Owner: "ada", QuotaKey: "user ada", Length: length,
	}))
	u, err := s.Upload(s.t.Context(), id, "ada")
	require.NoError(s.t, err)
	return u
}

// hello returns a five-byte temporary file, which the caller must discard.
func (s stores) hello() *os.File {
	s.t.Helper()
	content, err := s.Blobs.Create()
	require.NoError(s.t, err)
	_, err = content.WriteString("hello")
	require.NoError(s.t, err)
	return content
}

// file completes an upload that ada can attach.
func (s stores) file(id string) {
	s.t.Helper()
	content := s.hello()
	defer blob.Discard(content)
	require.NoError(s.t, s.Complete(s.t.Context(), s.begin(id, 5), content, nil))
}

func (s stores) say(in postdb.ID, file string) (postdb.Post, error) {
	s.t.Helper()
	p, _, err := s.posts.Append(postdb.Draft{
		Conversation: in, From: person.Person{ID: "ada", Name: "Ada"}, Files: []string{file},
	}).Wait(s.t.Context())
	return p, err
}

// left counts the blobs.
func (s stores) left() int { return logcapture.Files(s.t, s.folder) }

func TestFilesAreDeletedWithTheirMessages(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx := open(t, db), t.Context()
		tea := room(t, db, "tea", -1)
		milk := room(t, db, "milk", -1)
		for _, id := range []string{"deleted", "removed", "forgotten"} {
			s.file(id)
		}
		deleted, err := s.say(tea, "deleted")
		require.NoError(t, err)
		_, err = s.say(tea, "deleted")
		require.ErrorIs(t, err, postdb.ErrNoFile) // a file attaches to only one message
		_, err = s.say(milk, "removed")
		require.NoError(t, err)
		_, err = s.say(tea, "forgotten")
		require.NoError(t, err)
		found, _, err := s.posts.Search(ctx,
			postdb.Search{Rooms: []postdb.ID{tea, milk}, Text: "removed ubersicht", Limit: 5})
		require.NoError(t, err)
		require.Len(t, found, 1)
		require.Equal(t, "removed Übersicht.txt", found[0].Files[0].Name)
		require.Equal(t, 3, s.left())
		c, _, err := s.posts.Get(ctx, milk, "ada")
		require.NoError(t, err)
		latest := []postdb.Conversation{c}
		require.NoError(t, s.posts.AddLatest(ctx, latest))
		require.Len(t, latest[0].Latest.Files, 1)

		gone := func(id string, left int) {
			t.Helper()
			wait.Until(t, id+" is gone", func() bool {
				_, err := s.Get(ctx, id)
				s.Sweep()
				return err != nil && s.left() == left
			})
		}
		_, err = s.posts.Delete(ctx, tea, deleted.Seq, "ada", false)
		require.NoError(t, err)
		_, err = s.Get(ctx, "deleted")
		require.ErrorIs(t, err, filedb.ErrNotFound)
		gone("deleted", 2)
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error { return postdb.Remove(ctx, q, milk) }))
		s.posts.Sweep()
		gone("removed", 1)
		require.NoError(t, s.posts.EraseUser(ctx, "ada"))
		gone("forgotten", 0)
		wait.Until(t, "the space is free", func() bool {
			var taken int
			database.Scan(t, db, &taken, `SELECT COALESCE(sum(bytes), 0) FROM file_space`)
			return taken == 0
		})
	})
}

func TestFilesExpireWithMessageRetention(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	s, ctx := open(t, db), t.Context()
	tea := room(t, db, "tea", -1)
	s.file("old")
	s.file("fleeting")
	_, _, err := s.posts.Append(postdb.Draft{
		Conversation: tea, From: person.Person{ID: "ada"}, Files: []string{"old"}, Time: time.Now().AddDate(0, 0, -8),
	}).Wait(ctx)
	require.NoError(t, err)
	require.NoError(t, db.Write(ctx, func(q storage.Querier) error { return postdb.SetRetention(ctx, q, tea, 7) }))
	s.posts.Sweep()
	wait.Until(t, "the old file is gone", func() bool { _, err := s.Get(ctx, "old"); return err != nil })

	// With retention off, users who are present can still download the file.
	water := room(t, db, "water", 0)
	_, err = s.say(water, "fleeting")
	require.NoError(t, err)
	_, err = s.Get(ctx, "fleeting")
	require.NoError(t, err)
}

func TestOnlyOneAppendPerOffsetSucceeds(t *testing.T) {
	t.Parallel()
	s, ctx := open(t, database.Open(t, storage.Location{Memory: true})), t.Context()
	u := s.begin("a", 5)
	var kept atomic.Int32
	var sending sync.WaitGroup
	for range 10 {
		part := s.hello()
		sending.Go(func() {
			defer blob.Discard(part)
			if err := s.Append(ctx, u, part, 5); err == nil {
				kept.Add(1)
			} else {
				assert.ErrorIs(t, err, filedb.ErrOffset)
			}
		})
	}
	sending.Wait()
	require.EqualValues(t, 1, kept.Load())
	require.Equal(t, 1, s.left())
}

func TestDeletedUploadStaysDeleted(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx := open(t, db), t.Context()
		// Deleted while a part is in flight.
		u := s.begin("a", 10)
		part := s.hello()
		defer blob.Discard(part)
		require.NoError(t, s.Remove(ctx, "ada", "a"))
		require.ErrorIs(t, s.Append(ctx, u, part, 5), filedb.ErrOffset)
		_, err := s.Upload(ctx, "a", "ada")
		require.ErrorIs(t, err, filedb.ErrNotFound)

		// Deleted while it is being attached.
		s.file("b")
		tea := room(t, db, "tea", -1)
		err = db.Write(ctx, func(q storage.Querier) error {
			free, err := filedb.FindUnattached(ctx, q, []string{"b"})
			require.NoError(t, err)
			require.Len(t, free, 1)
			if _, err := q.ExecContext(
				ctx,
				`UPDATE files SET expires_at = 0 WHERE id = 'b'`,
			); err != nil { // as Remove on another node
				return err
			}
			return filedb.Attach(ctx, q, []filedb.File{free["b"].File}, int64(tea), 1, true)
		})
		require.ErrorIs(t, err, filedb.ErrNotFound)
	})
}

func TestMissingCountsAbsentBlobs(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	s := open(t, db)
	s.file("a")
	s.file("b")
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		missing, all, err := filedb.Missing(t.Context(), q, func(key string) bool { return key == "a.1" })
		require.Equal(t, []int{1, 2}, []int{missing, all})
		return err
	}))
}
