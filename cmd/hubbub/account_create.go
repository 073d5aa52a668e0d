package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"hubbub/api/wire"
	"hubbub/cmd/internal/locate"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/useradmin"
)

// createCommand creates an account, also before the server's first start.
type createCommand struct {
	Login         string `arg:"" help:"The account's login name."`
	Name          string `placeholder:"NAME" unset:"the login" help:"The display name."`
	Role          string `default:"member" enum:"member,moderator,owner" help:"The server role: member, moderator or owner."`
	PasswordStdin bool   `help:"Read the password from the first line of standard input. Without it, a link to set one is printed."`
	accountFlags
}

// Run prints the user ID, and without a password also a reset link.
func (c *createCommand) Run(stdout results) error {
	var secret *string
	if c.PasswordStdin {
		line, err := bufio.NewReader(io.LimitReader(os.Stdin, 4096)).ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read the password: %w", err)
		}
		secret = new(strings.TrimRight(strings.TrimPrefix(line, "\uFEFF"), "\r\n"))
	}
	ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := c.openOrCreate(ctx)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // the account is committed
	if err := checkNoRestore(db); err != nil {
		return err
	}
	a, err := useradmin.Create(ctx, db,
		accountdb.Account{Login: c.Login, Name: cmp.Or(c.Name, c.Login), Role: accountdb.Role(c.Role)}, secret)
	if invalid, is := errors.AsType[*wire.Error](err); is {
		err = errors.New(invalid.Message)
	}
	if err != nil {
		return fmt.Errorf("create account %q: %w", c.Login, err)
	}
	if _, err := fmt.Fprintln(stdout, a.User); err != nil || secret != nil {
		return err
	}
	link, err := c.resetLink(ctx, db, a.Login)
	if err != nil {
		return fmt.Errorf("create reset link: %w", err)
	}
	_, err = fmt.Fprintln(stdout, link)
	return err
}

// openOrCreate creates the database if flags or a configuration name one that no server has used yet.
func (c *createCommand) openOrCreate(ctx context.Context) (*storage.DB, error) {
	log := slog.New(slog.DiscardHandler)
	srv, err := c.locate()
	if err != nil {
		return nil, err
	}
	at, err := srv.ExistingDatabase()
	if errors.Is(err, locate.ErrNoDatabase) && srv.Named {
		err = createDatabase(ctx, at, log)
	}
	if err != nil {
		return nil, err
	}
	db, err := storage.OpenShared(ctx, at)
	if errors.Is(err, storage.ErrNoSchema) && at.Postgres != "" {
		return storage.Open(ctx, at, log)
	}
	return db, err
}

func createDatabase(ctx context.Context, at storage.Location, log *slog.Logger) error {
	if err := os.MkdirAll(filepath.Dir(at.File), 0o700); err != nil {
		return err
	}
	db, err := storage.Open(ctx, at, log)
	if err != nil {
		return err
	}
	return errors.Join(db.Close(), storage.ChownDatabase(at))
}
