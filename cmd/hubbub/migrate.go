package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/transfer"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/user/accounts/accountdb"
)

// migrateCommand copies a stopped server's SQLite database to PostgreSQL, and its files to S3.
type migrateCommand struct {
	folderFlags
	Database string `placeholder:"URL" required:"" help:"The empty PostgreSQL database to copy to."`
	Files    string `placeholder:"URL" unset:"files stay where they are" help:"The empty S3 bucket or folder to copy uploaded files to: s3://KEY:SECRET@HOST/BUCKET."`
}

// Run copies and verifies the data. The database is committed last, so a failed run can be repeated.
func (m *migrateCommand) Run(stdout results, stderr diagnostics) error {
	if err := settings.CheckDatabase(m.Database); err != nil || m.Database == "" {
		return &settings.Error{
			Setting: "database",
			Problem: "expected postgres://USER:PASSWORD@HOST/DATABASE. Percent-encode special characters in the password",
		}
	}
	var bucket *blob.Bucket
	if m.Files != "" && m.Files != settings.NoFiles {
		var err error
		if bucket, err = blob.ParseBucket(m.Files); err != nil {
			return &settings.Error{Setting: "files", Problem: err.Error()}
		}
	}
	at, err := m.source()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	err = m.migrate(ctx, at, bucket, stdout, &progressLog{to: stderr})
	if err != nil && ctx.Err() != nil {
		return errors.New("interrupted: run the same command again")
	}
	return err
}

// source returns the server's SQLite database, even if its configuration already names the target.
func (m *migrateCommand) source() (at storage.Location, err error) {
	srv, err := m.locate()
	if err != nil {
		return at, err
	}
	if err := srv.Unclear(); err != nil {
		return at, err
	}
	if srv.Settings.Data == settings.InMemory {
		return at, &settings.Error{Setting: "data", Problem: "a server with --data=memory has no database file"}
	}
	if _, err := os.Stat(srv.SQLite().File); err != nil {
		return at, fmt.Errorf("no database found in %s: set --data", srv.Folder)
	}
	// Copying the abandoned database elsewhere would lose what was added since. The same target is checked anyway.
	target := storage.Location{Postgres: m.Database}.String()
	if to := locate.MigratedTo(srv.Folder); to != "" && to != target {
		return at, fmt.Errorf("the data in %s was already migrated to %s. To copy it as it was then, delete %s",
			srv.Folder, to, filepath.Join(srv.Folder, locate.MigratedFile))
	}
	return srv.SQLite(), nil
}

func (m *migrateCommand) migrate(
	ctx context.Context, at storage.Location, bucket *blob.Bucket, stdout io.Writer, progress *progressLog,
) error {
	began, data, to := time.Now(), filepath.Dir(at.File), storage.Location{Postgres: m.Database}
	source, err := storage.OpenStopped(ctx, at)
	if errors.Is(err, storage.ErrInUse) {
		return fmt.Errorf("a server is using %s: stop it first", data)
	}
	if err != nil {
		return fmt.Errorf("open %s: %w", at, err)
	}
	defer source.Close() //nolint:errcheck // nothing was written
	key, err := certs.Folder(data).Load(ctx, keyFile)
	if err != nil {
		return fmt.Errorf("read invitation key: %w", err)
	}
	target, err := transfer.Open(ctx, m.Database)
	if errors.Is(err, transfer.ErrNotEmpty) {
		return fmt.Errorf("%s: %w. Create a new database, and start no server on it before the migration", to, err)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", to, err)
	}
	defer target.Close(ctx)
	files, lost, err := migrateFiles(ctx, source, filepath.Join(data, filesFolder), bucket, progress)
	if err != nil {
		return fmt.Errorf("--files: %w", err)
	}
	result, err := target.Copy(ctx, source, transfer.Options{
		Derived: postdb.DerivedTables(), Progress: progress.report,
		BeforeCommit: func(ctx context.Context, tx pgx.Tx) (err error) {
			if key != nil { // cluster nodes sign invitations with another key
				_, err = tx.Exec(ctx,
					`INSERT INTO settings (name, value) VALUES ($1, $2) ON CONFLICT (name) DO NOTHING`,
					string(accountdb.FormerKey), string(bytes.TrimSpace(key)))
			}
			return err
		},
	})
	if err != nil {
		return fmt.Errorf("%s: %w", to, err)
	}
	var rows int64
	for _, n := range result.Rows {
		rows += n
	}
	fmt.Fprintf(stdout,
		"Copied and verified %d rows in %d tables to %s in %s (accounts: %d, rooms: %d, messages: %d).\n",
		rows, len(result.Rows), to, time.Since(began).Round(100*time.Millisecond), result.Rows["accounts"],
		result.Rows["rooms"], result.Rows["posts"])
	if result.Repaired > 0 {
		fmt.Fprintf(stdout, "In %d texts, bytes that PostgreSQL cannot store were replaced by U+FFFD.\n",
			result.Repaired)
	}
	state := "is unchanged, and marked as migrated"
	if err := locate.MarkMigrated(data, to, m.Files); err != nil {
		state = fmt.Sprintf("is unchanged, and could not be marked as migrated (%v)", err)
	}
	_, err = fmt.Fprintf(stdout, "%s%s %s. Start the server with this --database from now on.\n", files, at, state)
	if err == nil && len(lost) > 0 {
		return fmt.Errorf("the migration is complete, but %d uploaded files were missing, such as %s. "+
			"Once the server runs, `hubbub doctor --repair` lists them and fetches them from a backup", len(lost), lost[0])
	}
	return err
}

// migrateFiles uploads the files to bucket, which may be nil, and returns lines for the summary. lost has the paths of
// the files that should have been uploaded and do not exist.
func migrateFiles(
	ctx context.Context, source *storage.DB, folder string, bucket *blob.Bucket, progress *progressLog,
) (summary string, lost []string, err error) {
	var missing, all int
	err = source.Read(ctx, func(q storage.Querier) (err error) {
		missing, all, err = filedb.Missing(ctx, q, func(key string) bool {
			_, err := os.Stat(blob.Path(folder, key))
			if err != nil {
				lost = append(lost, blob.Path(folder, key))
			}
			return err == nil
		})
		return err
	})
	if err != nil {
		return "", nil, err
	}
	if bucket == nil {
		if missing > 0 {
			summary = fmt.Sprintf(
				"%d of %d uploaded files are not in %s. If they are in S3 already, keep that --files. "+
					"Otherwise run `hubbub doctor --repair`.\n",
				missing,
				all,
				folder,
			)
		}
		if missing < all {
			summary += "Uploaded files remain in " + folder + ", which a cluster cannot use: it needs --files.\n"
		}
		return summary, nil, nil
	}
	if err := bucket.Check(ctx); err != nil {
		return "", nil, err
	}
	copied, err := bucket.Import(ctx, folder,
		func(done, total int64) { progress.report("copying uploads", done, total) })
	if errors.Is(err, blob.ErrNotEmpty) {
		err = fmt.Errorf("%w. Add a new folder to the URL, or omit --files if the server already uses this bucket", err)
	}
	return summary + fmt.Sprintf("Copied and verified %d objects to %s.\n", copied, bucket), lost, err
}

// progressInterval is the time between the progress lines of a step.
const progressInterval = 2 * time.Second

// progressLog prints a line when a step is complete, and periodically before.
type progressLog struct {
	to       io.Writer
	printed  time.Time
	finished string // the last complete step
}

func (p *progressLog) report(step string, done, total int64) {
	if p.printed.IsZero() {
		p.printed = time.Now()
	}
	if total == 0 || step == p.finished || done < total && time.Since(p.printed) < progressInterval {
		return
	}
	if p.printed = time.Now(); done >= total {
		p.finished = step
	}
	fmt.Fprintf(p.to, "%s: %d of %d\n", step, done, max(done, total))
}
