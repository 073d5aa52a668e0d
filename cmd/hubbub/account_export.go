package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"hubbub/cmd/internal/locate"
	"hubbub/internal/storage"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts/accountdb"
)

type exportAccountCommand struct {
	namedAccount
	Output string `short:"o" placeholder:"FILE" unset:"hubbub-LOGIN.zip" help:"The file to create, or - for standard output."`
	JSON   bool   `name:"json" help:"Write JSON without the uploaded files, as for a FILE that ends in .json."`
}

// Run writes what the account's user would download. It fails, after writing, if that lacks files.
func (c *exportAccountCommand) Run(stdout results) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	withFiles, extension := true, ".zip"
	if c.JSON || strings.EqualFold(filepath.Ext(c.Output), ".json") {
		withFiles, extension = false, ".json"
	}
	return c.with(func(db *storage.DB, a accountdb.Account) error {
		var missing int
		export := func(to io.Writer) (err error) {
			missing, err = c.export(ctx, db, to, a.User, withFiles)
			return err
		}
		name := c.Output
		if name == "-" {
			if err := export(stdout); err != nil {
				return err
			}
			return lacksFiles(missing)
		}
		if info, err := os.Stat(name); name == "" || err == nil && info.IsDir() {
			name = filepath.Join(name, "hubbub-"+a.Login+extension)
		}
		if err := createPrivate(name, export); err != nil {
			return fmt.Errorf("export account %q: %w", a.Login, err)
		}
		_, err := fmt.Fprintln(stdout, name)
		return errors.Join(err, lacksFiles(missing))
	})
}

// export returns the number of files that the export should have, and lacks.
func (c *exportAccountCommand) export(
	ctx context.Context, db *storage.DB, to io.Writer, user string, withFiles bool,
) (missing int, err error) {
	err = c.offline(ctx, db, func(r accountcommand.Runner) (err error) {
		missing, err = r.Export(ctx, to, user, withFiles)
		return err
	})
	if err != nil || !withFiles {
		return 0, err
	}
	srv, err := c.locate()
	if err != nil {
		return 0, err
	}
	if at, err := srv.Files(); err != nil || at != (locate.Files{}) {
		return missing, err
	}
	return filedb.Count(ctx, db, user) // without a file store, the export does not even list them
}

func lacksFiles(missing int) error {
	if missing == 0 {
		return nil
	}
	return fmt.Errorf("the export lacks %d of the account's files: "+
		"if they are in S3, set --files; otherwise run hubbub doctor", missing)
}

// createPrivate fills a new file that only its owner can read. A failure leaves no file.
func createPrivate(name string, fill func(io.Writer) error) error {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600) //nolint:gosec // operator-supplied path
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists: choose another --output", name)
	}
	if err != nil {
		return err
	}
	if err := errors.Join(fill(file), file.Close()); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	return nil
}
