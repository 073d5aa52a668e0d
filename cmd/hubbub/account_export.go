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

	"hubbub/internal/storage"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts/accountdb"
)

type exportAccountCommand struct {
	namedAccount
	Output string `short:"o" placeholder:"FILE" unset:"hubbub-LOGIN.zip" help:"The file to create, or - for standard output."`
	JSON   bool   `name:"json" help:"Write JSON without the uploaded files, as for a FILE that ends in .json."`
}

// Run writes what the account's user would download.
func (c *exportAccountCommand) Run(stdout io.Writer) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	withFiles, extension := true, ".zip"
	if c.JSON || strings.EqualFold(filepath.Ext(c.Output), ".json") {
		withFiles, extension = false, ".json"
	}
	return c.with(func(db *storage.DB, a accountdb.Account) error {
		export := func(to io.Writer) error {
			return c.offline(ctx, db, func(r accountcommand.Runner) error {
				return r.Export(ctx, to, a.User, withFiles)
			})
		}
		name := c.Output
		if name == "-" {
			return export(stdout)
		}
		if info, err := os.Stat(name); name == "" || err == nil && info.IsDir() {
			name = filepath.Join(name, "hubbub-"+a.Login+extension)
		}
		if err := createPrivate(name, export); err != nil {
			return fmt.Errorf("export account %q: %w", a.Login, err)
		}
		_, err := fmt.Fprintln(stdout, name)
		return err
	})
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
