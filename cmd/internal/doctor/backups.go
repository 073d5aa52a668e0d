package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/service/admin/serverstatus"
)

// backupDelay is how long after it is due a backup may take, with its retries.
const backupDelay = 2 * time.Hour

// listBackups returns where the backups are, and the backups, newest first. --backups may also name a single one.
func (d *Doctor) listBackups(ctx context.Context) (where string, backups []*backup.Backup, err error) {
	location := d.Settings.Backups.Folder
	if err := d.Require("backups"); err != nil || location == "" {
		return "", nil, err
	}
	if err := settings.CheckBackupArgument(location); err != nil {
		return "", nil, &settings.Error{Setting: "backups", Problem: err.Error()}
	}
	repository, err := backup.OpenRepository(location)
	if err != nil {
		return "", nil, err
	}
	if backups, err = repository.List(ctx); len(backups) == 0 {
		if single, findErr := backup.Find(ctx, location); findErr == nil {
			backups, err = single, nil
		}
	}
	return repository.String(), backups, err
}

// CheckBackupsAtStart is the check of backups for a starting server. It needs only Settings and Require. It reads no
// backup's content, and leaves a failed, overdue or first backup to the schedule, which is about to make it.
func (d *Doctor) CheckBackupsAtStart(ctx context.Context, db *storage.DB) []Finding {
	if d.Settings.Backups.Folder != "" {
		select {
		case <-db.Opened():
			d.db, d.intact = db, true
		case <-ctx.Done():
		}
	}
	d.starting = true
	var r result
	r.end(d.checkBackups(ctx, &r))
	return r.Findings
}

func (d *Doctor) checkBackups(ctx context.Context, r *result) error {
	if d.inMemory() {
		return r.skip("in memory")
	}
	where, backups, err := d.listBackups(ctx)
	switch {
	case err != nil:
		return err
	case where == "":
		r.warn("backups_off", "No backups are scheduled.", "Set `backups` to a folder on another disk, or to a bucket.")
		return nil
	}
	var failure string
	if !d.starting {
		failure = backup.LastFailure(d.Folder)
	}
	if failure != "" {
		r.fail("backup_failed", "The server's last backup, or the deletion of old ones, has failed.",
			"Remove the cause. The server's user must be able to read, write and delete there. "+
				"This stays until the next scheduled backup succeeds. A restart retries it.", failure)
	}
	if backups, err = d.withoutForeign(ctx, r, backups); err != nil {
		return err
	}
	if len(backups) == 0 {
		if repository, err := backup.OpenRepository(d.Settings.Backups.Folder); err == nil && repository.Absent() {
			advice := "Check that its disk is mounted, and restart the server."
			if d.starting {
				advice = "That is normal before the first backup. Otherwise, check that its disk is mounted."
			}
			r.warn("backups_absent", "The folder for backups does not exist.", advice, where)
		} else if failure == "" && !d.starting {
			r.warn("backups_none", "There is no backup yet.",
				"A running server makes the first within minutes. If it does not, its log says why.", where)
		}
		return nil
	}
	if d.starting {
		return nil
	}
	newest := backups[0]
	lacking, err := newest.Verify(ctx, d.Progress)
	if err != nil || len(lacking) > 0 { // a newer backup may have replaced it meanwhile
		if _, again, _ := d.listBackups(ctx); len(again) > 0 && again[0].Time.After(newest.Time) {
			backups, newest = again, again[0]
			lacking, err = newest.Verify(ctx, d.Progress)
		}
	}
	r.Summary = count(len(backups), "backup") + " in " + where
	switch {
	case err != nil:
		r.fail("backup_damaged", "The newest backup could not be verified.",
			"Check its storage, and make a new backup with `hubbub backup`.", newest.String()+": "+err.Error())
	case len(lacking) > 0:
		advice := "The next backup copies those that are intact on the server."
		if backup.IsURL(where) { // a backup trusts a shared object whose ETag and date are unchanged
			advice = "Delete the damaged ones from hubbub-files/ in the bucket, if the server has them intact. " + advice
		}
		r.add(Finding{
			Code: "backup_incomplete", Severity: serverstatus.Warning, Count: len(lacking), Items: d.describe(lacking),
			Message: "The newest backup lacks an intact copy of " + count(len(lacking), "file") + ".",
			Advice:  advice,
		})
	}
	if last := backups[len(backups)-1]; last.InFuture() {
		r.warn("backup_future", "A backup is dated in the future, so it is not rotated or taken as the newest.",
			"Check this machine's clock. If it is right, delete that backup.", last.String())
	}
	d.checkAge(r, newest.Time)
	return nil
}

// withoutForeign reports the backups of another server's data, and returns the others.
func (d *Doctor) withoutForeign(ctx context.Context, r *result, backups []*backup.Backup) ([]*backup.Backup, error) {
	if !d.intact {
		return backups, nil
	}
	backups, err := backup.WithoutStrays(ctx, d.db, backups)
	if err != nil {
		return nil, err
	}
	foreign, empty, err := backup.Foreign(ctx, d.db, backups)
	if err != nil || len(foreign) == 0 {
		return backups, err
	}
	f := Finding{
		Code: "backups_foreign", Severity: serverstatus.Warning, Count: len(foreign),
		Message: "Found " + count(len(foreign), "backup") + " of other data than this server's.",
		Advice: "If this server has lost its data, restore the first with `hubbub restore`. " +
			"Otherwise move them elsewhere.",
	}
	if empty {
		f.Severity = serverstatus.Error
	}
	for _, b := range foreign {
		f.Items = append(f.Items, b.String())
	}
	r.add(f)
	return slices.DeleteFunc(backups, func(b *backup.Backup) bool { return slices.Contains(foreign, b) }), nil
}

func (d *Doctor) checkAge(r *result, last time.Time) {
	if last.IsZero() {
		return
	}
	at := last.Local().Format("2006-01-02 15:04 MST")
	r.Summary += ", the newest from " + at
	if time.Since(last) > time.Duration(d.Settings.Backups.Interval)+backupDelay {
		r.warn("backup_overdue", fmt.Sprintf("The newest backup is from %s, so one is overdue.", at),
			"Check that the server is running. Its log says why backups fail.")
	}
}
