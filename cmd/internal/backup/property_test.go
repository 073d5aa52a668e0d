package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/internal/storage"
	"hubbub/internal/storage/transfer"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/s3"
)

// jobVariable makes the test binary run one job, during which it is killed.
const jobVariable = "BACKUP_TEST_JOB"

// job is a backup with rotation, or a restore.
type job struct {
	Restore      bool
	Database     storage.Location
	Data, Files  string
	Target       string
	IsFile       bool
	Keep         int
	KillAtReport int64 // 0: never
	KillAfter    time.Duration
}

func TestMain(m *testing.M) {
	if text := os.Getenv(jobVariable); text != "" {
		var j job
		kill := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
		err := json.Unmarshal([]byte(text), &j)
		var reports atomic.Int64
		time.AfterFunc(j.KillAfter, kill)
		if err == nil {
			_, err = j.run(context.Background(), func(string, int64, int64) {
				if reports.Add(1) == j.KillAtReport {
					kill()
				}
			})
		}
		if err == nil {
			kill()
		}
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func (j job) run(ctx context.Context, progress Progress) (result Result, err error) {
	s := Server{Database: j.Database, Data: j.Data}
	if s.Uploads, err = OpenUploads(j.Files, j.Data); err != nil {
		return result, err
	}
	if j.Restore {
		restored, err := restoreFrom(ctx, s, j.Target, progress)
		return Result{Lacking: restored.Lacking}, err
	}
	if j.IsFile {
		return s.WriteFile(ctx, j.Target, progress)
	}
	r, err := OpenRepository(j.Target)
	if err != nil {
		return result, err
	}
	if result, err = r.Add(ctx, s, progress); err == nil {
		_, err = r.Rotate(ctx, result.Backup, j.Keep)
	}
	return result, err
}

// world is a server, its backups, and a model of both.
type world struct {
	*site

	r        *rapid.T
	places   places
	job      job
	files    int
	contents map[string]string // of the uploads that the database references, by key
	deleted  []string
	bad      map[string]bool // on the server
	saved    map[string]bool // the newest backup is known to have an intact copy
	killed   bool            // a backup
	// states are the messages that the newest backup may have.
	states []string
}

// places hands out empty databases and bucket folders. Without a server, it hands out "".
type places struct {
	t        *testing.T
	s3       string
	postgres bool
	count    *int
}

func (p places) database(r *rapid.T) string {
	if !p.postgres || !rapid.Bool().Draw(r, "postgres") {
		return ""
	}
	return database.PostgresURL(p.t)
}

func (p places) bucket(r *rapid.T, label string) string {
	if p.s3 == "" || !rapid.Bool().Draw(r, label) {
		return ""
	}
	*p.count++
	return fmt.Sprintf("s3+http://key:secret@%s/files/%d?region=us-east-1", p.s3, *p.count)
}

// machine returns the locations of an empty server.
func (p places) machine(r *rapid.T) (s Server, files string) {
	files = p.bucket(r, "uploads in S3")
	s = emptyServer(p.t, p.database(r), files)
	if files == "" && rapid.Bool().Draw(r, "uploads behind a link") {
		require.NoError(r, os.Symlink(p.t.TempDir(), s.Uploads.String()))
	}
	return s, files
}

// TestBackupsRestore checks that, whatever the layout, the damage and the kills, a backup restores to the same contents
// except for the uploads that it names, and that it names none of which an intact copy existed.
func TestBackupsRestore(t *testing.T) {
	t.Parallel()
	t.Run("local", func(t *testing.T) {
		t.Parallel()
		checkWorlds(t, places{}, 12)
	})
	t.Run("servers", func(t *testing.T) {
		t.Parallel()
		checkWorlds(t, places{s3: s3.Start(t), postgres: true, count: new(int)}, 20)
	})
}

// checkWorlds tries fewer cases than rapid's default, since each takes up to a second. BACKUP_TEST_ALL lifts that.
func checkWorlds(t *testing.T, p places, cases int) {
	t.Helper()
	p.t = t
	if p.postgres {
		database.PostgresURL(t) // skips the test here if it must
	}
	failed := os.Getenv("BACKUP_TEST_ALL") != ""
	rapid.Check(t, func(r *rapid.T) {
		if cases--; cases < 0 && !failed {
			return
		}
		defer func() { failed = failed || r.Failed() }() // so that shrinking runs
		w := newWorld(r, p)
		defer w.db.Close() //nolint:errcheck // temporary
		steps := []func(){w.add, w.add, w.delete, w.damageServer, w.damageBackups, w.backUp, w.backUp, w.killBackup}
		w.add()
		for range rapid.IntRange(3, 9).Draw(r, "steps") {
			steps[rapid.IntRange(0, 999).Draw(r, "step")*7%len(steps)]()
		}
		w.restore(w.finalBackup())
	})
}

func newWorld(r *rapid.T, p places) *world {
	server, files := p.machine(r)
	w := &world{
		site: &site{t: p.t, Server: server}, r: r, places: p,
		contents: map[string]string{}, bad: map[string]bool{}, saved: map[string]bool{},
	}
	if server.Database.File != "" {
		require.NoError(r, os.WriteFile(server.Database.File, emptyDatabase(p.t), 0o600))
	}
	var err error
	w.db, err = storage.Open(p.t.Context(), server.Database, slog.New(slog.DiscardHandler))
	require.NoError(r, err)
	w.claim("key")
	write(p.t, object{folder{root: w.Data}, invitationKeyFile}, "invitation key")
	w.job = job{
		Database: w.Database, Data: w.Data, Files: files, Target: p.bucket(r, "backups in S3"),
		Keep: rapid.IntRange(1, 2).Draw(r, "keep"),
	}
	if w.job.Target == "" {
		w.job.Target = filepath.Join(p.t.TempDir(), "backup")
		w.job.IsFile = rapid.Bool().Draw(r, "single file")
	}
	return w
}

func (w *world) add() {
	for range rapid.IntRange(1, 3).Draw(w.r, "uploads") {
		w.files++
		contents := rapid.SliceOfN(rapid.StringN(2, 20, -1), 1, 2).Draw(w.r, "contents")
		for i, key := range w.upload(fmt.Sprint("file", w.files), contents...) {
			w.contents[key] = contents[i]
		}
		database.Exec(w.t, w.db,
			`INSERT INTO posts (conversation, seq, change, id, sender, at, body, details, reactions)
			VALUES (2, $1, 1, $2, 1, 1, $3, '', '')`, w.files, w.files+1, fmt.Sprintf("%q 茶", contents[0]))
	}
}

// pick returns "" if there are no uploads.
func (w *world) pick() string {
	if len(w.contents) == 0 {
		return ""
	}
	return rapid.SampledFrom(slices.Sorted(maps.Keys(w.contents))).Draw(w.r, "key")
}

func (w *world) delete() {
	id, _, _ := strings.Cut(w.pick(), ".")
	database.Exec(w.t, w.db, `DELETE FROM files WHERE id = $1`, id)
	for _, key := range []string{id + ".1", id + ".2"} {
		if _, ok := w.contents[key]; ok {
			w.deleted = append(w.deleted, key)
			delete(w.contents, key)
			require.NoError(w.r, w.Uploads.store.remove(w.t.Context(), w.Uploads.object(key).name))
		}
	}
}

// damage removes, empties or, if its hash is known, alters an object.
func (w *world) damage(o object, key string) {
	switch how := rapid.SampledFrom([]string{"alter", "remove", "empty"}).Draw(w.r, "damage"); {
	case how == "alter" && w.saved[key]:
		altered := []byte(w.contents[key])
		altered[0] ^= 1
		write(w.t, o, string(altered))
	case how == "remove":
		require.NoError(w.r, o.store.remove(w.t.Context(), o.name))
	default:
		write(w.t, o, "")
	}
}

func (w *world) damageServer() {
	if key := w.pick(); key != "" {
		w.damage(w.Uploads.object(key), key)
		w.bad[key] = true
	}
}

// damageBackups damages every copy of an upload.
func (w *world) damageBackups() {
	if key := w.pick(); w.saved[key] {
		backups, err := Find(w.t.Context(), w.job.Target)
		require.NoError(w.r, err)
		for _, b := range backups {
			w.damage(b.places(key)[0], key)
		}
		delete(w.saved, key)
	}
}

func messages(t require.TestingT, at storage.Location) (all string) {
	require.NoError(t, storage.Peek(at, func(db *storage.DB) error {
		return db.Read(context.Background(), func(q storage.Querier) error {
			return q.QueryRowContext(context.Background(),
				`SELECT string_agg(body, '|' ORDER BY conversation, seq) FROM posts`).Scan(&all)
		})
	}))
	return all
}

func (w *world) backUp() { w.finalBackup() }

// finalBackup returns the keys that the backup lacks.
func (w *world) finalBackup() (lacking []string) {
	result, err := w.job.run(w.t.Context(), nil)
	require.NoError(w.r, err)
	lacking = keysOf(result.Lacking)
	require.Equal(w.r, len(w.contents), result.All)
	unsaved := 0
	for key := range w.contents {
		lacks := slices.Contains(lacking, key)
		require.False(w.r, lacks && (!w.bad[key] || w.saved[key]), "an intact copy of %s existed", key)
		require.Equal(w.r, w.bad[key], lacks || slices.Contains(keysOf(result.Rescued), key), "%s is named", key)
		if !w.saved[key] {
			unsaved++
		}
		w.saved[key] = !lacks
	}
	require.LessOrEqual(w.r, result.Copied, unsaved, "unchanged uploads are not copied again")
	_, remote := result.database.store.(bucket)
	if !remote {
		requirePrivate(w.r, filepath.Dir(w.job.Target))
	}
	if !remote || w.job.Keep == 1 && !w.killed {
		for _, key := range w.deleted {
			require.Equal(w.r, "(missing)", read(w.t, result.places(key)[0]))
		}
	}
	w.states = []string{messages(w.r, w.Database)}
	return lacking
}

// kill runs a job in a process that is killed at a random point, or at its end.
func (w *world) kill(j job) {
	j.KillAtReport = rapid.Int64Range(0, 6).Draw(w.r, "kill at report")
	j.KillAfter = time.Duration(rapid.IntRange(0, 999).Draw(w.r, "kill after")*37%150) * time.Millisecond
	text, err := json.Marshal(j)
	require.NoError(w.r, err)
	child := exec.Command(os.Args[0])
	child.Env = append(os.Environ(), jobVariable+"="+string(text), "TMPDIR="+w.t.TempDir())
	output, err := child.CombinedOutput()
	require.EqualError(w.r, err, "signal: killed", "%s", output)
}

// killBackup checks that the newest backup is the one from before, or a complete new one.
func (w *world) killBackup() {
	w.kill(w.job)
	w.killed = true
	backups, err := Find(w.t.Context(), w.job.Target)
	if len(w.states) == 0 && (errors.Is(err, errNone) || errors.Is(err, os.ErrNotExist)) {
		return
	}
	require.NoError(w.r, err)
	w.states = append(w.states, messages(w.r, w.Database))
	problems, err := backups[0].Verify(w.t.Context(), nil)
	require.NoError(w.r, err)
	for _, key := range keysOf(problems) {
		require.False(w.r, w.saved[key] && w.contents[key] != "", "%s was lost", key)
	}
	to := emptyServer(w.t, "", "")
	_, err = restoreFrom(w.t.Context(), to, w.job.Target, nil)
	require.NoError(w.r, err)
	require.Contains(w.r, w.states, messages(w.r, to.Database))
}

// restore brings the server back on an empty machine, possibly after a killed attempt.
func (w *world) restore(lacking []string) {
	to, files := w.places.machine(w.r)
	j := job{Restore: true, Database: to.Database, Data: to.Data, Files: files, Target: w.job.Target}
	killed := rapid.Bool().Draw(w.r, "kill the restore")
	if killed {
		w.kill(j)
	}
	result, err := j.run(w.t.Context(), nil)
	if !killed || !errors.Is(err, transfer.ErrNotEmpty) { // otherwise the killed one had committed
		require.NoError(w.r, err)
		require.ElementsMatch(w.r, lacking, keysOf(result.Lacking))
	}
	require.Equal(w.r, w.states[0], messages(w.r, to.Database))
	require.Equal(w.r, "invitation key", read(w.t, object{folder{root: to.Data}, invitationKeyFile}))
	for key, content := range w.contents {
		if slices.Contains(lacking, key) {
			content = "(missing)"
		}
		require.Equal(w.r, content, read(w.t, to.Uploads.object(key)), key)
	}
}
