package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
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

// maxRepairFailures ends a repair whose storage is probably unavailable.
const maxRepairFailures = 10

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
	r.Summary = count(all, "file") + " in " + uploads.String()
	if hashes == nil {
		listed, _ := backup.ListUploads(ctx, d.db) // Check has reported an error
		if n := len(slices.DeleteFunc(listed, func(u backup.Upload) bool { return u.SHA256 != "" })); n > 0 {
			r.Summary += fmt.Sprintf(" (sizes only for %d: no backup has their checksums)", n)
		}
	}
	var repairable, lost []backup.Problem
	if d.Repair {
		lost, err = d.repairUploads(ctx, r, uploads, problems, backups)
	} else {
		for i, p := range problems {
			d.progress("looking for copies in backups")(int64(i), int64(len(problems)))
			if backup.HasCopy(ctx, p.Upload, backups) {
				repairable = append(repairable, p)
			} else {
				lost = append(lost, p)
			}
		}
	}
	d.reportUploads(r, repairable, true)
	d.reportUploads(r, lost, false)
	if err != nil {
		return err
	}
	return d.checkOrphans(ctx, r, backups)
}

// repairUploads returns the problems of which no backup has a copy, and an error for those it could not write.
func (d *Doctor) repairUploads(
	ctx context.Context, r *result, uploads *backup.Uploads, problems []backup.Problem, from []*backup.Backup,
) (remaining []backup.Problem, err error) {
	var repaired []backup.Problem
	var failures []error
	for i, p := range problems {
		d.progress("repairing uploads")(int64(i), int64(len(problems)))
		switch _, err := uploads.Repair(ctx, p.Upload, from); {
		case err == nil:
			repaired = append(repaired, p)
		case errors.Is(err, backup.ErrNoCopy):
			remaining = append(remaining, p)
		default:
			failures = append(failures, fmt.Errorf("repair %s: %w", p.Key, err))
		}
		if left := len(problems) - i - 1; len(failures) == maxRepairFailures && left > 0 {
			failures = append(failures, fmt.Errorf("stopped with %s left", count(left, "file")))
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
	return remaining, errors.Join(failures...)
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
		local := filepath.Join(d.Folder, locate.FilesFolder)
		if _, err := os.Stat(local); err == nil && d.Settings.Files != "" {
			f.Advice = "Look for them in " + local + " first, which the server uses without --files. " + f.Advice
		}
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
func (d *Doctor) checkOrphans(ctx context.Context, r *result, backups []*backup.Backup) error {
	staged, err := backup.StagedUploads(ctx, d.sqlite())
	if err != nil {
		return err
	}
	store := blob.FolderAt(filepath.Join(d.Folder, locate.FilesFolder))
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
	err = store.EachKey(ctx, func(key string) error {
		if staged[key] {
			return nil
		}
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
	return d.reportOrphans(ctx, r, orphans, backups)
}

func (d *Doctor) reportOrphans(ctx context.Context, r *result, orphans []string, backups []*backup.Backup) error {
	if len(orphans) == 0 {
		return nil
	}
	foreign, empty, err := backup.Foreign(ctx, d.db, backups)
	if err != nil {
		return err
	}
	f := Finding{
		Code: "uploads_orphaned", Severity: serverstatus.Warning, Count: len(orphans), Items: orphans,
		Message: "Found " + count(len(orphans), "stored file") + " that the database does not refer to.",
		Advice: "This is normal after restoring an older backup. Delete them yourself if no newer database " +
			"and no other server needs them.",
	}
	if empty || len(foreign) > 0 {
		f.Code = "uploads_unclaimed"
		f.Advice = "The server may have lost its database. Keep the files, and run `hubbub restore`."
	}
	r.add(f)
	return nil
}
