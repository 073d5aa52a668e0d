// Package doctor checks a server's configuration and data, for `hubbub doctor` and the admin view. The server may be
// running: checks only read, and repairs use short transactions.
package doctor

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/redact"
	"hubbub/internal/storage"
	"hubbub/service/admin/serverstatus"
)

type (
	// Check is the result of one check.
	Check = serverstatus.Check
	// Finding is a problem with its remedy.
	Finding = serverstatus.Finding
)

// Doctor checks one server, once.
type Doctor struct {
	Settings *settings.Server
	Folder   string // the data folder
	// Configuration returns what is wrong with the settings, and valid ones that are unlikely to be meant.
	Configuration func(context.Context) (invalid []error, doubtful []string)
	// Unknown names the server's settings whose values were not found.
	Unknown []string
	// Require returns an error if the value of a setting is in doubt.
	Require func(setting ...string) error
	// Open returns the database. The Doctor does not close it.
	Open func(context.Context) (*storage.DB, error)
	// Space is disk.Space.
	Space func(path string) (free, size uint64, err error)
	// Metrics returns those of the running server, or "". It is nil within that server.
	Metrics func(context.Context) string

	Repair bool
	// Names allows findings to contain the names of files and rooms, which may be private.
	Names    bool
	Progress backup.Progress // optional

	db           *storage.DB // nil if it cannot be used
	intact       bool        // the database's tables are undamaged
	searchDamage []string
	starting     bool // see CheckBackupsAtStart
}

// Run passes each result to report. It stops when ctx is done.
func (d *Doctor) Run(ctx context.Context, report func(Check)) {
	type step struct {
		name string
		run  func(context.Context, *result) error
	}
	steps := []step{
		{"configuration", d.checkConfiguration},
		{"database", d.checkDatabase},
		{"search", d.checkSearch},
		{"uploads", d.checkUploads},
		{"backups", d.checkBackups},
		{"disk", d.checkDisk},
		{"restore", d.checkRestore},
	}
	if d.Settings.TranscribeURL != "" {
		steps = append(steps, step{"speech", d.checkSpeech})
	}
	for _, step := range steps {
		r := &result{Name: step.name, State: serverstatus.OK, Findings: []Finding{}}
		err := step.run(ctx, r)
		if ctx.Err() != nil {
			return
		}
		r.end(err)
		report(Check(*r))
	}
}

// result is a Check in progress.
type result Check

func (r *result) add(f Finding) {
	for i, item := range f.Items {
		f.Items[i] = redact.Credentials(item)
	}
	r.Findings = append(r.Findings, f)
	if !f.Repaired && r.State != serverstatus.Error {
		r.State = f.Severity
	}
}

func (r *result) fail(code, message, advice string, items ...string) {
	r.add(Finding{Code: code, Severity: serverstatus.Error, Message: message, Advice: advice, Items: items})
}

func (r *result) warn(code, message, advice string, items ...string) {
	r.add(Finding{Code: code, Severity: serverstatus.Warning, Message: message, Advice: advice, Items: items})
}

// end records the error, if any, that has ended the check.
func (r *result) end(err error) {
	if err != nil {
		r.fail("check_failed", "The check could not be completed.", "Remove the cause and check again.", err.Error())
	}
}

func (r *result) skip(why string) error {
	r.State, r.Summary = serverstatus.Skipped, why
	return nil
}

const needsDatabase = "needs an intact database"

func (d *Doctor) progress(step string) func(done, total int64) {
	return func(done, total int64) {
		if d.Progress != nil {
			d.Progress(step, done, total)
		}
	}
}

func (d *Doctor) sqlite() storage.Location {
	return storage.Location{File: filepath.Join(d.Folder, locate.DatabaseFile)}
}

// inMemory reports whether the server stores nothing.
func (d *Doctor) inMemory() bool {
	return d.Settings.Data == settings.InMemory && d.Settings.Database == ""
}

func (d *Doctor) checkConfiguration(ctx context.Context, r *result) error {
	invalid, doubtful := d.Configuration(ctx)
	if len(d.Unknown) > 0 {
		r.Summary = "checked in part, without the values of " + strings.Join(d.Unknown, ", ")
	}
	var items []string
	for _, err := range invalid {
		items = append(items, err.Error())
	}
	if len(items) > 0 {
		r.fail("config_invalid", "The server would not start with its configuration.",
			"Correct it before the next restart.", items...)
	}
	if len(doubtful) > 0 {
		r.warn("config_doubtful", "Some settings are probably not what was meant.", "Review them.", doubtful...)
	}
	return nil
}

func (d *Doctor) checkRestore(_ context.Context, r *result) error {
	if d.Settings.Database != "" || d.inMemory() {
		return r.skip("only for SQLite")
	}
	if storage.RestoreInterrupted(d.sqlite()) {
		r.warn("restore_pending", "A restore was interrupted. The next start replaces the database with a backup.",
			"Start the server.")
		return nil
	}
	expires, pending := storage.PendingRestore(d.sqlite())
	if !pending || time.Now().After(expires) {
		r.Summary = "none pending"
		return nil
	}
	r.warn("restore_pending",
		fmt.Sprintf("A restore is pending until %s. The next start replaces the database with a backup.",
			expires.Format("2006-01-02 15:04 MST")),
		"Restart the server to apply it, or run `hubbub restore --cancel`.")
	return nil
}

// count returns a number with a noun whose plural ends in s.
func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}

func size(bytes uint64) string {
	if bytes >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}
