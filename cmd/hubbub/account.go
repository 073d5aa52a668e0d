package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/useradmin"
)

// accountCommand manages accounts without the web app.
type accountCommand struct {
	Create createCommand       `cmd:"" help:"Create an account."`
	List   listAccountsCommand `cmd:"" help:"List the accounts."`
	Reset  resetCommand        `cmd:"" help:"Print a password reset link for an account."`
}

// accountFlags selects the database. The commands use it directly, which is safe while a server is running.
type accountFlags struct {
	Data     string `placeholder:"FOLDER" unset:"the local server's folder" help:"The server's data folder."`
	Database string `placeholder:"URL" unset:"SQLite in --data" help:"The server's PostgreSQL URL."`
}

type resetCommand struct {
	Login string `arg:"" help:"The account's login name."`
	accountFlags
}

// accountTimeout limits a command's use of the database.
const accountTimeout = time.Minute

// Run prints the link.
func (r *resetCommand) Run(stdout io.Writer) error {
	ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := r.open(ctx)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // the link is committed
	link, err := useradmin.ResetLink(ctx, db, r.Login)
	if errors.Is(err, accountdb.ErrNotFound) {
		return fmt.Errorf("no account with login %q", r.Login)
	}
	if err != nil {
		return fmt.Errorf("create reset link: %w", err)
	}
	_, err = fmt.Fprintf(stdout, "%s\n", link)
	return err
}

func (r *accountFlags) open(ctx context.Context) (*storage.DB, error) {
	at, err := r.location()
	if err != nil {
		return nil, err
	}
	return storage.OpenShared(ctx, at)
}

// location returns --database if set, otherwise the local server's SQLite database.
func (r *accountFlags) location() (storage.Location, error) {
	if r.Database == "" {
		at, found, err := findDatabase(r.Data)
		if err == nil && !found {
			err = fmt.Errorf("no database found in %s: set --data or --database", filepath.Dir(at.File))
		}
		return at, err
	}
	if err := settings.CheckDatabase(r.Database); err != nil {
		return storage.Location{}, &settings.Error{Setting: "database", Problem: err.Error()}
	}
	return storage.Location{Postgres: r.Database}, nil
}
