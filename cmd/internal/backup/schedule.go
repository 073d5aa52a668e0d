package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/disk"
	"hubbub/internal/task"
)

// Names in the folder of backups. Nothing else there is touched.
const (
	nameLayout = "hubbub-20060102-150405" // a verified backup, by its time in UTC
	partial    = "hubbub-partial"         // is being written
	incomplete = "hubbub-incomplete"      // the last one that lacked uploads; its database is intact
	database   = "hubbub.db"              // in each of those
)

const (
	// retryInterval is the longest wait after a failure.
	retryInterval = time.Hour
	// reserve is the disk space in bytes that a backup leaves free, since the server may use the same disk.
	reserve = 64 << 20
)

// Config configures a Schedule.
type Config struct {
	Source

	Folder   string
	Interval time.Duration
	Keep     int // verified backups
	Log      *slog.Logger
}

// Schedule makes periodic backups and rotates them. It is a [prometheus.Collector], and safe for concurrent use.
type Schedule struct {
	cfg Config

	mu       sync.Mutex
	last     time.Time
	failure  error // of the last attempt
	failures int
}

// NewSchedule creates the folder, and continues the schedule of the backups in it.
func NewSchedule(cfg Config) (*Schedule, error) {
	if err := os.MkdirAll(cfg.Folder, 0o700); err != nil {
		return nil, err
	}
	s := &Schedule{cfg: cfg}
	times, err := s.list()
	for _, at := range times {
		if !at.After(time.Now()) { // a wrong clock must not suspend the schedule
			s.last = at
		}
	}
	return s, err
}

// list returns the times of the verified backups, oldest first.
func (s *Schedule) list() (times []time.Time, err error) {
	entries, err := os.ReadDir(s.cfg.Folder)
	for _, entry := range entries {
		if at, err := time.Parse(nameLayout, entry.Name()); err == nil && entry.IsDir() &&
			at.Format(nameLayout) == entry.Name() {
			times = append(times, at)
		}
	}
	return times, err
}

func (s *Schedule) path(at time.Time) string {
	return filepath.Join(s.cfg.Folder, at.UTC().Format(nameLayout))
}

// Status returns the time of the newest verified backup, or zero, and the error of the last attempt.
func (s *Schedule) Status() (last time.Time, failure error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last, s.failure
}

// Run makes backups until ctx is done. An overdue one starts immediately.
func (s *Schedule) Run(ctx context.Context) {
	last, _ := s.Status()
	for due := last.Add(s.cfg.Interval); task.Sleep(ctx, max(0, time.Until(due))) == nil; {
		now := time.Now()
		err := s.backUp(ctx, now)
		if ctx.Err() != nil {
			return
		}
		s.mu.Lock()
		if s.failure = err; err == nil {
			s.last, due = now, now.Add(s.cfg.Interval)
		} else {
			s.failures++
			due = time.Now().Add(min(s.cfg.Interval, retryInterval))
		}
		s.mu.Unlock()
		if err != nil {
			s.cfg.Log.Error("backup failed", "err", err, "retry", due)
			continue
		}
		s.cfg.Log.Info("backup verified", "file", filepath.Join(s.path(now), database), "took", time.Since(now))
		if err := s.rotate(now); err != nil {
			s.cfg.Log.Warn("failed to delete old backups", "err", err)
		}
	}
}

// backUp gives a backup its name only after it is verified.
func (s *Schedule) backUp(ctx context.Context, now time.Time) error {
	work := filepath.Join(s.cfg.Folder, partial)
	if err := os.RemoveAll(work); err != nil {
		return err
	}
	if err := os.MkdirAll(work, 0o700); err != nil {
		return err
	}
	defer os.RemoveAll(work) //nolint:errcheck // the next attempt reports it
	if err := s.checkSpace(); err != nil {
		return err
	}
	file := filepath.Join(work, database)
	if last, _ := s.Status(); !last.IsZero() && s.cfg.Files != "" {
		// Uploads are immutable, so backups share them as hard links, also on another disk than the server's.
		err := blob.Mirror(filepath.Join(s.path(last), database+FilesSuffix), file+FilesSuffix, false, nil)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("link the uploads of the previous backup: %w", err)
		}
	}
	files, err := s.cfg.Write(ctx, file)
	if err != nil {
		return err
	}
	if err := storage.VerifyBackup(ctx, file); err != nil {
		return err
	}
	if files.Missing > 0 {
		kept := filepath.Join(s.cfg.Folder, incomplete)
		return errors.Join(
			fmt.Errorf(
				"%d of %d uploaded files are missing from %s; the rest is in %s",
				files.Missing,
				files.All,
				s.cfg.Files,
				kept,
			),
			os.RemoveAll(kept),
			os.Rename(work, kept),
		)
	}
	if err := os.Rename(work, s.path(now)); err != nil {
		return err
	}
	folder, err := os.Open(s.cfg.Folder)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close()) // before rotation deletes an older one
}

func (s *Schedule) checkSpace() error {
	info, err := os.Stat(s.cfg.Database.File)
	if err != nil {
		return err
	}
	if free, _, unknown := disk.Space(s.cfg.Folder); unknown == nil && free < uint64(info.Size())+reserve {
		return fmt.Errorf("the disk of %s has %d MiB free, and the database has %d MiB", s.cfg.Folder, free>>20,
			info.Size()>>20)
	}
	return nil
}

// rotate deletes the oldest backups beyond Keep. It ignores those dated after the one that was just made.
func (s *Schedule) rotate(now time.Time) error {
	times, err := s.list()
	for len(times) > 0 && times[len(times)-1].After(now) {
		times = times[:len(times)-1]
	}
	for _, at := range times[:max(0, len(times)-s.cfg.Keep)] {
		// Renamed first, so that a half-deleted backup does not look like a good one.
		doomed := filepath.Join(s.cfg.Folder, partial)
		err = errors.Join(err, os.Rename(s.path(at), doomed), os.RemoveAll(doomed))
	}
	return errors.Join(err, os.RemoveAll(filepath.Join(s.cfg.Folder, incomplete)))
}

var (
	lastDesc = prometheus.NewDesc(
		"hubbub_backup_last_success_timestamp_seconds",
		"Time of the newest verified backup in --backups, as a Unix timestamp; 0 if there is none.",
		nil,
		nil,
	)
	intervalDesc = prometheus.NewDesc(
		"hubbub_backup_interval_seconds",
		"Time between scheduled backups (--backup-interval).",
		nil,
		nil,
	)
	failuresDesc = prometheus.NewDesc(
		"hubbub_backup_failures_total",
		"Scheduled backups that failed or did not pass verification.",
		nil,
		nil,
	)
)

// Describe implements [prometheus.Collector].
func (s *Schedule) Describe(to chan<- *prometheus.Desc) { prometheus.DescribeByCollect(s, to) }

// Collect implements [prometheus.Collector].
func (s *Schedule) Collect(to chan<- prometheus.Metric) {
	s.mu.Lock()
	last, failures := s.last, s.failures
	s.mu.Unlock()
	to <- prometheus.MustNewConstMetric(lastDesc, prometheus.GaugeValue, float64(max(0, last.Unix())))
	to <- prometheus.MustNewConstMetric(intervalDesc, prometheus.GaugeValue, s.cfg.Interval.Seconds())
	to <- prometheus.MustNewConstMetric(failuresDesc, prometheus.CounterValue, float64(failures))
}
