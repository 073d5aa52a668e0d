package doctor

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage/blob"
	"hubbub/service/admin/serverstatus"
	"hubbub/service/chat/files/filedb"
)

// keysPerQuery is how many stored files are looked up in the database together.
const keysPerQuery = 256

// hasUploads reports whether the server has a persistent file store.
func (d *Doctor) hasUploads() bool {
	cfg := d.Settings
	return cfg.Files != settings.NoFiles && !d.inMemory() &&
		(cfg.Files != "" || cfg.ClusterListen == "" && cfg.Data != settings.InMemory)
}

func (d *Doctor) checkUploads(ctx context.Context, r *result) error {
	if !d.hasUploads() {
		return r.skip("not stored")
	}
	if !d.intact {
		return r.skip(needsDatabase)
	}
	if err := d.Require("files"); err != nil {
		return err
	}
	uploads, err := backup.OpenUploads(d.Settings.Files, d.Folder)
	if err != nil {
		return err
	}
	_, backups, _ := d.listBackups(ctx) // checkBackups reports an error
	var hashes *backup.Backup
	if i := slices.IndexFunc(backups, func(b *backup.Backup) bool { return !b.Legacy && b.Err == nil }); i >= 0 {
		hashes = backups[i]
	}
	problems, all, err := uploads.Check(ctx, d.db, hashes, d.Progress)
	if err != nil {
		return err
	}
	if r.Summary = count(all, "file") + " in " + uploads.String(); hashes == nil && all > 0 {
		r.Summary += " (sizes only: no backup has their checksums)"
	}
	if d.Repair && len(problems) > 0 {
		problems, err = d.repairUploads(ctx, r, uploads, problems, backups)
	}
	d.reportUploads(r, problems, len(backups) > 0 && !d.Repair)
	if err != nil {
		return err
	}
	return d.checkOrphans(ctx, r)
}

// repairUploads returns the problems that remain.
func (d *Doctor) repairUploads(
	ctx context.Context, r *result, uploads *backup.Uploads, problems []backup.Problem, from []*backup.Backup,
) (remaining []backup.Problem, err error) {
	var repaired []backup.Problem
	for i, p := range problems {
		d.progress("repairing uploads")(int64(i), int64(len(problems)))
		if _, err = uploads.Repair(ctx, p.Upload, from); err == nil {
			repaired = append(repaired, p)
		} else if errors.Is(err, backup.ErrNoCopy) {
			remaining, err = append(remaining, p), nil
		} else {
			remaining = append(remaining, problems[i:]...)
			break
		}
	}
	if len(repaired) > 0 {
		r.add(Finding{
			Code: "uploads_damaged", Severity: serverstatus.Error, Count: len(repaired), Items: d.describe(repaired),
			Message:  "Fetched " + count(len(repaired), "missing or damaged file") + " from backups.",
			Repaired: true,
		})
	}
	return remaining, err
}

func (d *Doctor) reportUploads(r *result, problems []backup.Problem, repairable bool) {
	if len(problems) == 0 {
		return
	}
	f := Finding{
		Code: "uploads_damaged", Severity: serverstatus.Error, Count: len(problems), Items: d.describe(problems),
		Message: "Found " + count(len(problems), "missing or damaged file") + ".",
		Advice:  "Run `hubbub doctor --repair` to fetch them from a backup.",
	}
	if !repairable {
		f.Code = "uploads_lost"
		f.Advice = "No scheduled backup has them. Check that their disk is mounted, or run " +
			"`hubbub doctor --repair --backups=PATH` with another backup. Otherwise, delete their messages."
	}
	r.add(f)
}

func (d *Doctor) describe(problems []backup.Problem) []string {
	items := make([]string, len(problems))
	for i, p := range problems {
		if items[i] = p.Key + ": " + p.Reason; d.Names {
			items[i] = p.String()
		}
	}
	return items
}

// checkOrphans reports stored files that the database does not know. They may belong to a newer database than a
// restored one, or to another server, so they are never deleted.
func (d *Doctor) checkOrphans(ctx context.Context, r *result) error {
	store := blob.Lister(blob.FolderAt(filepath.Join(d.Folder, locate.FilesFolder)))
	if d.Settings.Files != "" {
		bucket, err := blob.ParseBucket(d.Settings.Files)
		if err != nil {
			return err
		}
		store = bucket
	}
	var batch, orphans []string
	var listed int64
	lookUp := func() error {
		keys, err := filedb.Orphans(ctx, d.db, batch)
		listed += int64(len(batch))
		d.progress("looking for unused files")(listed, 0)
		batch = batch[:0]
		for _, key := range keys {
			if content, err := store.Get(ctx, key, 0); err == nil { // not deleted meanwhile
				_ = content.Close()
				orphans = append(orphans, store.Locate(key))
			}
		}
		return err
	}
	err := store.EachKey(ctx, func(key string) error {
		if batch = append(batch, key); len(batch) < keysPerQuery {
			return nil
		}
		return lookUp()
	})
	if err == nil {
		err = lookUp()
	}
	if err != nil {
		return fmt.Errorf("look for unused files: %w", err)
	}
	if len(orphans) > 0 {
		r.add(Finding{
			Code: "uploads_orphaned", Severity: serverstatus.Warning, Count: len(orphans), Items: orphans,
			Message: "Found " + count(len(orphans), "stored file") + " that the database does not refer to.",
			Advice: "This is normal after restoring an older backup. Delete them yourself if no newer database " +
				"and no other server needs them.",
		})
	}
	return nil
}
