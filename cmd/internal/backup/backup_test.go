package backup

import (
	"context"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// TestOnlyFiledbStoresBlobs keeps [ListUploads] complete: a blob stored elsewhere would be in no backup.
func TestOnlyFiledbStoresBlobs(t *testing.T) {
	t.Parallel()
	put := regexp.MustCompile(`(?i)(blobs?|files|store)\.Put\(`)
	var found int
	for _, root := range []string{"api", "room", "server", "service", "signaling"} {
		require.NoError(t, filepath.WalkDir("../../../"+root, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			if text := logcapture.File(t, path); strings.Contains(text, `storage/blob"`) && put.MatchString(text) {
				found++
				assert.Equal(t, "../../../service/chat/files/filedb/upload.go", path)
			}
			return nil
		}))
	}
	require.Equal(t, 1, found)
}

// legacy makes a backup as earlier releases did, with hard links to the server's files.
func (s *site) legacy(file string, keys ...string) {
	s.t.Helper()
	require.NoError(s.t, os.MkdirAll(filepath.Dir(file), 0o700))
	require.NoError(s.t, storage.Backup(s.t.Context(), s.Database, file))
	require.NoError(s.t, storage.EditBackup(file, func(db *storage.DB) error {
		database.Exec(s.t, db, `DELETE FROM schema WHERE version_id >= $1`, manifestSchema)
		return nil
	}))
	for _, key := range keys {
		require.NoError(s.t, folder{}.link(s.Uploads.object(key).String(), blob.Path(file+FilesSuffix, key)))
	}
}

func TestLegacyBackupRestoresAndIsNotShared(t *testing.T) {
	t.Parallel()
	s, backups := newSite(t, "", ""), t.TempDir()
	s.legacy(filepath.Join(backups, "hubbub-20000101-000000", databaseFile),
		append(s.upload("abc", "hello"), s.upload("def", "only here")...)...)
	to := emptyServer(t, "", "")
	require.Empty(t, restore(t, to, backups).Lacking)
	require.Equal(t, "hello", read(t, to.Uploads.object("abc.1")))

	require.NoError(t, os.Remove(s.Uploads.object("def.1").String()))
	result, err := (&Repository{folder{root: backups}}).Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	require.Equal(t, []string{"def.1"}, keysOf(result.Rescued))
	write(t, s.Uploads.object("abc.1"), "jello")
	problems, err := result.Verify(t.Context(), nil)
	require.NoError(t, err)
	require.Empty(t, problems)
}

func TestLegacyLinkToUploadsIsReplaced(t *testing.T) {
	t.Parallel()
	s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
	s.upload("abc", "hello")
	write(t, s.Uploads.object("abd.1"), "part of an upload in progress")
	s.legacy(file)
	require.NoError(t, os.Symlink(s.Uploads.String(), file+FilesSuffix))
	result, err := s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	require.FileExists(t, s.Uploads.object("abd.1").String())
	require.NoError(t, os.RemoveAll(s.Uploads.String()))
	require.Equal(t, "hello", read(t, result.places("abc.1")[0]))
}

func TestFileKilledBetweenRenames(t *testing.T) {
	t.Parallel()
	s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
	first, err := s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	stale := read(t, first.manifest)
	s.upload("abc", "hello")
	_, err = s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	require.NoError(t, os.Rename(first.manifest.String(), first.nextManifest().String()))
	write(t, first.manifest, stale)
	require.Equal(t, 1, restore(t, emptyServer(t, "", ""), file).All)
	again, err := s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	require.Zero(t, again.Copied)
}

func TestDamagedBackupIsSkippedAndChangesNothing(t *testing.T) {
	t.Parallel()
	s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
	made := make([]Result, 3)
	for i := range made {
		var err error
		made[i], err = r.Add(t.Context(), s.Server, nil)
		require.NoError(t, err)
	}
	write(t, made[2].database, strings.Replace(read(t, made[2].database), "the declared size", "the declared SIZE", 1))
	write(t, made[1].manifest, strings.Replace(read(t, made[1].manifest), `"time":"2`, `"time":"3`, 1))
	candidates, err := Find(t.Context(), r.String())
	require.NoError(t, err)
	choice, err := Choose(t.Context(), candidates, nil)
	require.NoError(t, err)
	require.Equal(t, made[0].Name(), choice.Name())
	require.Len(t, choice.Skipped, 2)

	to := emptyServer(t, "", "")
	_, err = restoreFrom(t.Context(), to, filepath.Dir(made[2].String()), nil)
	require.ErrorContains(t, err, "has the wrong checksum")
	require.Zero(t, logcapture.Files(t, to.Data))
}

func TestRotationKeepsBackupOfNewerVersion(t *testing.T) {
	t.Parallel()
	s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
	newer := newBackup(r.store, "hubbub-20000101-000000/"+databaseFile)
	write(t, newer.manifest, `{"format":2}`)
	made, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	_, err = r.Rotate(t.Context(), made.Backup, 1)
	require.ErrorContains(t, err, "newer Hubbub")
	require.FileExists(t, newer.manifest.String())
}

func TestUploadDeletedDuringBackupIsNoProblem(t *testing.T) {
	t.Parallel()
	s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
	s.upload("abc", "hello")
	require.NoError(t, os.Remove(s.Uploads.object("abc.1").String()))
	result, err := s.WriteFile(t.Context(), file, func(step string, _, _ int64) {
		if step == "copying uploads" { // after the snapshot
			database.Exec(t, s.db, `DELETE FROM files`)
		}
	})
	require.NoError(t, err)
	require.Empty(t, result.Lacking)
	require.Empty(t, restore(t, emptyServer(t, "", ""), file).Lacking)
	require.Len(t, result.Gone, 1)
	found, err := Find(t.Context(), file)
	require.NoError(t, err)
	require.Equal(t, 1, found[0].Deleted)
}

func TestCheckAndRepair(t *testing.T) {
	t.Parallel()
	s := newSite(t, "", "")
	s.upload("abc", "hello", "thumbnail")
	made, err := s.WriteFile(t.Context(), filepath.Join(t.TempDir(), "backup"), nil)
	require.NoError(t, err)
	s.upload("new", "late")
	write(t, s.Uploads.object("abc.2"), "thumbNAIL")
	write(t, s.Uploads.object("new.1"), "")
	problems, all, err := s.Uploads.Check(t.Context(), s.db, made.Backup, nil)
	require.NoError(t, err)
	require.Equal(t, 3, all)
	require.Equal(t, []string{"abc.2", "new.1"}, keysOf(problems))
	_, err = s.Uploads.Repair(t.Context(), problems[0].Upload, []*Backup{made.Backup})
	require.NoError(t, err)
	require.Equal(t, "thumbnail", read(t, s.Uploads.object("abc.2")))
	_, err = s.Uploads.Repair(t.Context(), problems[1].Upload, []*Backup{made.Backup})
	require.ErrorIs(t, err, ErrNoCopy)
}

func TestCheckFindsUploadThatTheServerCannotRead(t *testing.T) {
	t.Parallel()
	s := newSite(t, "", "")
	s.upload("abc", "hello")
	require.NoError(t, os.Chmod(s.Uploads.object("abc.1").String(), 0))
	problems, _, err := s.Uploads.Check(t.Context(), s.db, nil, nil)
	require.NoError(t, err)
	require.Equal(t, []string{"abc.1"}, keysOf(problems))
	require.Contains(t, problems[0].Reason, "permission denied")
}

func TestStagedRestoreIsLoggedAndExpires(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
		s.upload("abc", "deleted later")
		s.upload("def", "lost later")
		_, err := s.WriteFile(t.Context(), file, nil)
		require.NoError(t, err)
		database.Exec(t, s.db, `DELETE FROM files WHERE id = 'abc'`)
		require.NoError(t, os.RemoveAll(s.Uploads.String()))
		require.True(t, restore(t, s.Server, file).Waiting)
		require.NoError(t, os.Chtimes(s.Database.File+".restored", time.Now(), time.Now())) // virtual time

		var log logcapture.Text
		ctx, cancel := context.WithTimeout(t.Context(), storage.RestoreTTL+time.Minute)
		defer cancel()
		s.WatchRestore(ctx, slog.New(slog.NewTextHandler(&log, nil)))
		require.Regexp(t, `^.*restore staged.*\n.*expired.*\n$`, log.String())
		require.ErrorIs(t, s.CancelRestore(t.Context()), ErrNotStaged)
		require.Equal(t, "(missing)", read(t, s.Uploads.object("abc.1")))
		require.Equal(t, "lost later", read(t, s.Uploads.object("def.1")))
		var actions string
		database.Scan(t, s.db, &actions, `SELECT group_concat(action, ' ' ORDER BY id) FROM audit_log`)
		require.Equal(t, "server.restore_staged server.restore_cancelled", actions)
	})
}

func TestUploadDeletedWhileRestoreIsBeingStaged(t *testing.T) {
	t.Parallel()
	s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
	s.upload("abc", "hello")
	_, err := s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	restored, err := restoreFrom(t.Context(), s.Server, file, func(step string, _, _ int64) {
		if step == "restoring the database" {
			assert.NoError(t, os.RemoveAll(s.Uploads.object("abc.1").String()))
		}
	})
	require.NoError(t, err)
	require.True(t, restored.Waiting)
	require.Equal(t, "hello", read(t, s.Uploads.object("abc.1")))
}

func TestBackupWithoutItsManifestIsRotated(t *testing.T) {
	t.Parallel()
	s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
	old, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	require.NoError(t, os.Remove(old.manifest.String()))
	made, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	_, err = r.Rotate(t.Context(), made.Backup, 1)
	require.NoError(t, err)
	require.NoFileExists(t, old.String())
}

func TestBackupsWithinASecondKeepTheirOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
		for range 3 {
			made, err := r.Add(t.Context(), s.Server, nil)
			require.NoError(t, err)
			_, err = r.Rotate(t.Context(), made.Backup, 1)
			require.NoError(t, err)
			names, err := r.names(t.Context())
			require.NoError(t, err)
			require.Equal(t, []string{made.Name()}, names)
		}
	})
}

func TestLinkToBackupIsFollowed(t *testing.T) {
	t.Parallel()
	s, link, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "link"), filepath.Join(t.TempDir(), "backup")
	require.NoError(t, os.Symlink(file, link))
	for _, id := range []string{"abc", "def"} {
		s.upload(id, "hello")
		_, err := s.WriteFile(t.Context(), link, nil)
		require.NoError(t, err)
	}
	require.True(t, isLink(link))
	restored := restore(t, emptyServer(t, "", ""), link)
	require.Equal(t, 2, restored.All)
	require.Empty(t, restored.Lacking)
}

func TestRootGivesFilesToServer(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		t.Skip("needs root")
	}
	s, to := newSite(t, "", ""), emptyServer(t, "", "")
	service := &owner{61234, 61234}
	require.NoError(t, service.give(s.Data))
	require.NoError(t, service.give(to.Data))
	s.upload("abc", "hello")
	write(t, object{folder{root: s.Data}, invitationKeyFile}, "key")
	s.Settings = map[string]string{"hubbub.yaml": "domain: example.org"}
	s.Backups = filepath.Join(t.TempDir(), "backups")
	r := &Repository{folder{root: s.Backups}}
	_, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	restore(t, to, r.String())
	for _, root := range []string{r.String(), to.Data} {
		require.NoError(t, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			assert.Equal(t, service, ownerOf(path), path)
			return err
		}))
	}
}

func TestRestoresExcludeEachOther(t *testing.T) {
	t.Parallel()
	s, file := newSite(t, "", ""), filepath.Join(t.TempDir(), "backup")
	_, err := s.WriteFile(t.Context(), file, nil)
	require.NoError(t, err)
	unlock, err := lockFolder(s.Data)
	require.NoError(t, err)
	defer unlock()
	_, err = restoreFrom(t.Context(), s.Server, file, nil)
	require.ErrorContains(t, err, "another restore is running")
}
