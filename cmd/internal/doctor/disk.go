package doctor

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
)

const (
	// fullDisk is the free space below which the server refuses uploads.
	fullDisk = 1 << 30
	// lowDisk is the threshold of deploy/alerts.yml.
	lowDisk = 2 << 30
)

func (d *Doctor) checkDisk(ctx context.Context, r *result) error {
	if d.inMemory() {
		return r.skip("in memory")
	}
	folders := []string{d.Folder, filepath.Join(d.Folder, locate.FilesFolder)}
	if location := d.Settings.Backups.Folder; location != "" && !backup.IsURL(location) {
		folders = append(folders, location)
	}
	var seen []uint64
	var all, full, low []string
	for _, folder := range folders {
		stat, found := statOf(os.Stat(folder))
		if !found || slices.Contains(seen, uint64(stat.Dev)) { //nolint:unconvert // int32 on macOS
			continue
		}
		seen = append(seen, uint64(stat.Dev)) //nolint:unconvert // as above
		free, total, err := d.Space(folder)
		if err != nil {
			return err
		}
		line := fmt.Sprintf("%s of %s free in %s", size(free), size(total), folder)
		if all = append(all, line); free < fullDisk {
			full = append(full, line)
		} else if free < lowDisk {
			low = append(low, line)
		}
	}
	var metrics string // only the server's own writes find out that PostgreSQL's disk is full
	if d.Metrics != nil {
		metrics = d.Metrics(ctx)
	}
	advice := "Free some space or enlarge the disk."
	if d.db != nil && d.db.Health(ctx).Full || strings.Contains(metrics, "\nhubbub_database_disk_full 1\n") {
		full = append(full, "the database cannot write")
		advice += " Do not restart the server before that: it keeps unsaved messages in memory."
	}
	r.Summary = strings.Join(all, "; ")
	if len(full) > 0 {
		r.fail("disk_full", "A disk is full or has less than 1 GiB free, so uploads or backups fail.", advice, full...)
	}
	if len(low) > 0 {
		r.warn("disk_low", "A disk has less than 2 GiB free.", advice, low...)
	}
	d.checkOwners(r)
	return nil
}

func statOf(info fs.FileInfo, err error) (stat *syscall.Stat_t, found bool) {
	if err == nil {
		stat, found = info.Sys().(*syscall.Stat_t)
	}
	return stat, found
}

// checkOwners finds what root has left in the data folder of a server that runs as another user.
func (d *Doctor) checkOwners(r *result) {
	folder, found := statOf(os.Stat(d.Folder))
	if !found || folder.Uid == 0 {
		return
	}
	var foreign []string
	files := filepath.Join(d.Folder, locate.FilesFolder)
	for _, pattern := range []string{
		d.sqlite().File, d.sqlite().File + "-*", d.sqlite().File + ".lock", filepath.Join(d.Folder, "api-key"),
		files, filepath.Join(files, "??"), filepath.Join(files, "??", "*"),
	} {
		paths, _ := filepath.Glob(pattern)
		for _, path := range paths {
			const groupWritable = 0o020
			if stat, found := statOf(os.Stat(path)); found && stat.Uid == 0 && stat.Mode&groupWritable == 0 {
				foreign = append(foreign, path)
			}
		}
	}
	if len(foreign) > 0 {
		r.fail("files_foreign", "Some of the server's files belong to root, so it cannot change them.",
			fmt.Sprintf("Give them to the data folder's owner with `chown %d:%d`.", folder.Uid, folder.Gid), foreign...)
	}
}
