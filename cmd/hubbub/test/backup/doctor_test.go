package backup

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/doctor"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// findingsOf returns the codes of the findings that remain, except those about this machine's disk.
func findingsOf(checks []doctor.Check) (codes []string) {
	for _, check := range checks {
		for _, f := range check.Findings {
			if !f.Repaired && check.Name != "disk" {
				codes = append(codes, f.Code)
			}
		}
	}
	return codes
}

func diagnose(t *testing.T, args ...string) (codes []string, r cli.Result) {
	t.Helper()
	r = cli.Run(t, nil, append([]string{"doctor", "--json"}, args...)...)
	var report struct {
		State  string
		Checks []doctor.Check
	}
	require.NoError(t, json.Unmarshal([]byte(r.Stdout), &report), "%+v", r)
	assert.Equal(
		t,
		map[string]int{"ok": 0, "warning": cli.ExitWarnings, "error": cli.ExitProblems}[report.State],
		r.Code,
	)
	return findingsOf(report.Checks), r
}

// usedServer has a message with a file, and a backup of both.
type usedServer struct {
	*cli.Server
	boss      *testclient.Person
	data, key string
	args      []string // for commands
}

func startUsedServer(t *testing.T, settings string) usedServer {
	t.Helper()
	tier.All(t)
	u := usedServer{data: t.TempDir()}
	config := filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(config, []byte(settings), 0o600))
	u.args = []string{"--data=" + u.data}
	first := cli.StartServer(t, nil, "--data="+u.data, "--config="+config)
	boss := first.Owner(t, first.OwnersLink())
	session, err := first.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
	require.NoError(t, err)
	file, err := first.HTTPClient(session.Token).Upload(t.Context(), "minutes.txt", strings.NewReader("agreed"))
	require.NoError(t, err)
	_, err = boss.Post(t.Context(), client.PostParams{
		Conversation: boss.MustMakeRoom(
			"tea",
			client.RoomSettings{},
		).Conversation,
		Text:  "Oolong",
		Files: []string{file},
	})
	require.NoError(t, err)
	first.Signal(syscall.SIGTERM)
	u.Server = cli.StartServer(t, nil, "--data="+u.data, "--config="+config, "--backups="+t.TempDir(),
		"--limits=off") // tests poll
	u.Await(&u.Stderr, `(backup verified)`)
	u.boss, u.key = u.Connect(
		t,
		client.ConnectParams{Token: session.Token, Conversations: true},
	), file+".2" // blob 1 was the uploaded part
	return u
}

func (u usedServer) found(text string) int {
	u.Helper()
	posts, _, err := u.boss.Search(u.Context(), client.SearchParams{Text: text})
	require.NoError(u, err)
	return len(posts)
}

// checkInAdminView returns the results of check_data.
func (u usedServer) checkInAdminView() []doctor.Check {
	u.Helper()
	var run struct {
		Running bool
		Checks  []doctor.Check
	}
	u.boss.MustCall("check_data", map[string]any{"start": true}, &run)
	require.True(u, run.Running)
	wait.Until(u, "the check ends", func() bool {
		return u.boss.Call(u.Context(), "check_data", nil, &run) == nil && !run.Running
	})
	return run.Checks
}

func TestDoctorRepairsBesideRunningServer(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"SQLite and folder", "PostgreSQL and S3"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			var settings, bucketURL string
			var at storage.Location
			if kind != "SQLite and folder" {
				at.Postgres, bucketURL = database.PostgresURL(
					t,
				), "s3+http://key:secret@"+s3.Start(
					t,
				)+"/files/x?region=us-east-1"
				settings = "database: " + at.Postgres + "\nfiles: " + bucketURL
			}
			u := startUsedServer(t, settings)
			codes, _ := diagnose(t, u.args...)
			require.Empty(t, codes)

			var store blob.Store
			var err error
			if bucketURL != "" {
				store, err = blob.ParseBucket(bucketURL)
			} else {
				at.File = filepath.Join(u.data, databaseFile)
				store, err = blob.OpenFolder(filepath.Join(u.data, filesFolder))
			}
			require.NoError(t, err)
			for _, key := range []string{u.key, "stray.1"} {
				file, err := os.CreateTemp(t.TempDir(), "")
				require.NoError(t, err)
				_, err = file.WriteString("AGREED") // of the right size
				require.NoError(t, err)
				require.NoError(t, store.Put(t.Context(), key, file))
				require.NoError(t, file.Close())
			}
			db, err := storage.OpenShared(t.Context(), at)
			require.NoError(t, err)
			database.Exec(t, db, `DELETE FROM search WHERE rowid IN (SELECT id FROM posts)`)
			database.Exec(t, db, `INSERT INTO search (rowid, conversation, seq, words) VALUES (99999, 1, 77, 'gone')`)
			require.NoError(t, db.Close())

			want := []string{"search_outdated", "uploads_damaged", "uploads_orphaned"}
			codes, r := diagnose(t, u.args...)
			assert.Equal(t, want, codes)
			assert.Contains(t, r.Stdout, `minutes.txt\", message 1 in room \"tea`)
			shown := u.checkInAdminView()
			assert.Equal(t, want, findingsOf(shown))
			assert.NotContains(t, strings.Join(shown[3].Findings[0].Items, ""), "minutes", "it may be private")
			require.Zero(t, u.found("oolong"))

			assert.Contains(
				t,
				cli.Run(t, nil, append([]string{"doctor", "--repair"}, u.args...)...).Stdout,
				"Repaired.",
			)
			codes, _ = diagnose(t, u.args...)
			assert.Equal(t, []string{"uploads_orphaned"}, codes)
			assert.Equal(t, []int{1, 1}, []int{u.found("oolong"), u.found("minutes")})
		})
	}
}

func TestDoctorRebuildsDamagedSearchIndexOfStoppedServer(t *testing.T) {
	t.Parallel()
	u := startUsedServer(t, "")
	for i, damage := range []string{
		`DELETE FROM search_data WHERE id > 10`, `UPDATE search_data SET block = x'ffffffffffffffff' WHERE id = 10`,
	} {
		db, err := storage.OpenShared(t.Context(), storage.Location{File: filepath.Join(u.data, databaseFile)})
		require.NoError(t, err)
		database.Exec(t, db, damage)
		require.NoError(t, db.Close())
		if i == 0 {
			codes, _ := diagnose(t, append(u.args, "--repair")...)
			assert.Equal(t, []string{"search_damaged"}, codes, "the server is running")
			u.Signal(syscall.SIGTERM)
		}
		_, r := diagnose(t, append(u.args, "--repair")...)
		assert.Contains(t, r.Stdout, `"repaired": true`, damage)
		codes, r := diagnose(t, u.args...)
		assert.Empty(t, codes, r.Stdout)
	}
}

func TestDoctorNamesEachProblem(t *testing.T) {
	t.Parallel()
	u := startUsedServer(t, "")
	file, config := filepath.Join(u.data, databaseFile), filepath.Join(t.TempDir(), "other.yaml")
	expect := func(want string, more ...string) {
		t.Helper()
		codes, r := diagnose(t, append(more, u.args...)...)
		assert.Contains(t, codes, want, r.Stdout)
	}
	copied := filepath.Join(t.TempDir(), "copy.db")
	cli.Run(t, nil, append([]string{"backup", copied}, u.args...)...).Printed(t)
	cli.Run(t, nil, append([]string{"restore", copied}, u.args...)...).Printed(t)
	expect("restore_pending")
	var status struct{ RestoreExpires int64 }
	u.boss.MustCall("server_status", nil, &status)
	assert.Positive(t, status.RestoreExpires)
	u.Signal(syscall.SIGTERM)

	require.NoError(t, os.Remove(blob.Path(filepath.Join(u.data, filesFolder), u.key)))
	expect("uploads_lost", "--repair", "--backups="+t.TempDir())
	expect("backups_none", "--backups="+t.TempDir())
	codes, _ := diagnose(t, append(u.args, "--repair", "--backups="+copied)...)
	assert.Equal(t, []string{"restore_pending"}, codes, "a manual backup has it")
	require.NoError(t, os.Truncate(copied, 8192))
	expect("backup_damaged", "--backups="+copied)

	for content, want := range map[string]string{
		"domian: x": "config_invalid", "room-limit: 0": "config_invalid", "audit-retention: 0": "config_doubtful",
	} {
		require.NoError(t, os.WriteFile(config, []byte(content), 0o600))
		expect(want, "--config="+config)
	}
	require.NoError(t, os.WriteFile(config, []byte("room-limit: 5"), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(u.data, addressFile), []byte("https://voice.example.org/\n"), 0o600))
	_, private := diagnose(t, "--data="+u.data, "--config="+config)
	assert.Contains(t, private.Stdout, "is a private server's")

	db, err := storage.OpenShared(t.Context(), storage.Location{File: file})
	require.NoError(t, err)
	database.Exec(t, db, `DROP INDEX posts_change`)
	require.NoError(t, db.Close())
	expect("database_incomplete")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	clear(content[len(content)/2:])
	require.NoError(t, os.WriteFile(file, content, 0o600))
	expect("database_damaged")
	require.NoError(t, os.Remove(file))
	expect("database_missing")
	assert.NoFileExists(t, file)
}
