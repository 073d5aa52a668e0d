package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/doctor"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/internal/storage/disk"
	"hubbub/service/admin/serverstatus"
)

// Exit codes of doctor.
const (
	exitWarnings = 3
	exitProblems = 4
)

// exitCodeError ends a command that has printed its outcome.
type exitCodeError int

func (e exitCodeError) Error() string { return "exit code " + strconv.Itoa(int(e)) }

// doctorCommand checks and repairs a server's data.
type doctorCommand struct {
	Repair bool `help:"Fetch missing and damaged uploads from backups, and correct the search index. It deletes no data."`
	JSON   bool `name:"json" help:"Print JSON, with all affected files."`
	serverFlags
}

// doctorReport is the output of `hubbub doctor --json`.
type doctorReport struct {
	State   string         `json:"state"` // ok, warning or error
	Folder  string         `json:"folder"`
	Config  string         `json:"config,omitempty"`
	Running bool           `json:"running"`
	Checks  []doctor.Check `json:"checks"`
}

// Run prints each result when it is known.
func (c *doctorCommand) Run(stdout results, stderr diagnostics) error {
	srv, err := c.locate()
	if err != nil {
		return err
	}
	if bad, is := errors.AsType[*settings.Error](
		srv.Unclear(),
	); srv.Unclear() != nil &&
		(!is || bad.Setting != "config") {
		return srv.Unclear() // a bad configuration file is a finding
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	report := doctorReport{State: serverstatus.OK, Folder: srv.Folder, Config: srv.Config, Running: srv.Running}
	if !c.JSON {
		report.printHeading(stdout)
	}
	var db *storage.DB
	d := doctor.Doctor{
		Settings:      srv.Settings,
		Folder:        srv.Folder,
		Require:       srv.Require,
		Metrics:       func(ctx context.Context) string { return readMetrics(ctx, srv.AdminAddress) },
		Space:         disk.Space,
		Configuration: func(ctx context.Context) ([]error, []string) { return c.review(ctx, srv) },
		Open: func(ctx context.Context) (*storage.DB, error) {
			at, err := srv.ExistingDatabase()
			if err == nil {
				db, err = storage.OpenShared(ctx, at)
			}
			return db, err
		},
		Unknown: slices.Sorted(
			maps.Keys(srv.Unknown),
		),
		Repair:   c.Repair,
		Names:    true,
		Progress: backup.PrintProgress(stderr),
	}
	d.Run(ctx, func(check doctor.Check) {
		if report.add(check); !c.JSON {
			printCheck(stdout, check)
		}
	})
	if db != nil {
		err = db.Close()
	}
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	return errors.Join(err, report.conclude(stdout, c.JSON))
}

// readMetrics returns "" if no server responds at the admin address.
func readMetrics(ctx context.Context, address string) string {
	const timeout, limit = 3 * time.Second, 4 << 20
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/metrics", http.NoBody)
	if address == "" || err != nil {
		return ""
	}
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}} // without a proxy
	response, err := client.Do(request)
	if err != nil {
		return ""
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	text, _ := io.ReadAll(io.LimitReader(response.Body, limit))
	return string(text)
}

// review checks the settings as a whole only if all of them were found.
func (c *doctorCommand) review(ctx context.Context, srv *locate.Server) (invalid []error, doubtful []string) {
	if err := srv.Unclear(); err != nil {
		return []error{err}, nil
	}
	for _, name := range slices.Sorted(maps.Keys(srv.Invalid)) {
		invalid = append(invalid, srv.Invalid[name])
	}
	if len(invalid) > 0 || len(srv.Unknown) > 0 {
		return invalid, switches(srv)
	}
	cfg := *srv.Settings
	cfg.Config = srv.Config
	if cfg.ClusterListen != "" && cfg.Database == "" {
		cfg.Data = "" // locate has filled in the default
	}
	if c.Backups != "" {
		cfg.Backups = settings.Defaults().Backups // only for this run, and maybe a single backup
	}
	invalid, doubtful = reviewSettings(ctx, &cfg)
	for i, err := range invalid {
		invalid[i] = srv.Explain(err)
	}
	return invalid, slices.Concat(doubtful, switches(srv), unwritableFolders(srv))
}

// unwritableFolders describes the configured folders that are outside the systemd service's sandbox.
func unwritableFolders(srv *locate.Server) (warnings []string) {
	for _, folder := range []string{srv.Next.Data, srv.Next.Backups.Folder} {
		if obstacle := srv.Obstacle(folder); filepath.IsAbs(folder) && obstacle != "" {
			warnings = append(warnings, "the service cannot write to "+folder+": "+obstacle)
		}
	}
	return warnings
}

// switches describes the stores that the running server leaves at its next start.
func switches(srv *locate.Server) (warnings []string) {
	for _, name := range slices.Sorted(slices.Values(srv.Switching)) {
		warnings = append(warnings, "the next start switches to another --"+name+", without moving the data there")
	}
	return warnings
}

// reviewSettings is `hubbub config check`, without its warnings about choices such as guest mode.
func reviewSettings(ctx context.Context, cfg *settings.Server) (invalid []error, doubtful []string) {
	var warnings bytes.Buffer
	log := slog.New(slog.NewJSONHandler(&warnings, &slog.HandlerOptions{Level: slog.LevelWarn}))
	err := checkSettings(cfg)
	if err == nil {
		err = checkEnvironment(ctx, cfg, log)
	}
	if err != nil {
		invalid = append(invalid, err)
	}
	warnAboutMistakes(cfg, log)
	for lines := json.NewDecoder(&warnings); ; {
		var line struct{ Msg, Err, Hint string }
		if lines.Decode(&line) != nil {
			return invalid, doubtful
		}
		parts := slices.DeleteFunc(
			[]string{line.Msg, line.Err, line.Hint},
			func(part string) bool { return part == "" },
		)
		doubtful = append(doubtful, strings.Join(parts, "; "))
	}
}

func (r *doctorReport) add(check doctor.Check) {
	r.Checks = append(r.Checks, check)
	if check.State == serverstatus.Error || check.State == serverstatus.Warning && r.State == serverstatus.OK {
		r.State = check.State
	}
}

func (r *doctorReport) printHeading(to io.Writer) {
	state := "not running"
	if r.Running {
		state = "running"
	}
	if r.Config != "" {
		state += ", configured in " + r.Config
	}
	fmt.Fprintf(to, "Server in %s (%s)\n\n", r.Folder, state)
}

// shownItems limits the items of a finding without --json.
const shownItems = 20

func printCheck(to io.Writer, check doctor.Check) {
	const indent = "          "
	fmt.Fprintf(to, "%-8s%s\n", check.State, strings.TrimSuffix(check.Name+": "+check.Summary, ": "))
	for _, f := range check.Findings {
		fmt.Fprintf(to, "%s%s\n", indent, f.Message)
		for _, item := range f.Items[:min(len(f.Items), shownItems)] {
			fmt.Fprintf(to, "%s- %s\n", indent, strings.Map(withoutControl, item))
		}
		if more := len(f.Items) - shownItems; more > 0 {
			fmt.Fprintf(to, "%s- and %d more (--json lists all)\n", indent, more)
		}
		if f.Repaired {
			f.Advice = "Repaired."
		}
		fmt.Fprintf(to, "%s%s\n", indent, f.Advice)
	}
}

func withoutControl(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

// conclude prints the end of the report, and returns its exit code as an error.
func (r *doctorReport) conclude(to io.Writer, asJSON bool) (err error) {
	verdict, code := "No problems found.", exitCodeError(0)
	switch r.State {
	case serverstatus.Warning:
		verdict, code = "No errors, but there are warnings.", exitWarnings
	case serverstatus.Error:
		verdict, code = "There are errors.", exitProblems
	}
	if asJSON {
		encoder := json.NewEncoder(to)
		encoder.SetIndent("", "  ")
		err = encoder.Encode(r)
	} else {
		_, err = fmt.Fprintf(to, "\n%s\n", verdict)
	}
	if err == nil && code != 0 {
		return code
	}
	return err
}

// checkFromServer returns the checks for the admin view. They read the settings again, as a restart would.
func checkFromServer(
	cfg *settings.Server, args arguments, database *storage.DB,
) func(context.Context, func(doctor.Check)) {
	folder, _ := dataFolder(cfg.Data) // absent only without data
	return func(ctx context.Context, report func(doctor.Check)) {
		d := doctor.Doctor{
			Settings: cfg, Folder: string(folder), Space: disk.Space,
			Require: func(...string) error { return nil },
			Open:    func(context.Context) (*storage.DB, error) { return database, nil },
			Configuration: func(ctx context.Context) ([]error, []string) {
				var environment reloadEnvironment
				if err := environment.refresh(); err != nil {
					return []error{err}, nil
				}
				next, err := args.settings(settings.NewSourcesWith(environment.get))
				if err != nil {
					return []error{err}, nil
				}
				return reviewSettings(ctx, next)
			},
		}
		d.Run(ctx, report)
	}
}
