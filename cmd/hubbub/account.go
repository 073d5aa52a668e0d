package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/useradmin"
)

// accountCommand manages accounts without the web app.
type accountCommand struct {
	Create createCommand       `cmd:"" help:"Create an account."`
	List   listAccountsCommand `cmd:"" help:"List the accounts."`
	Reset  resetCommand        `cmd:"" help:"Print a password reset link for an account. Its page lists the account's invitations, links and keys, and asks which to keep."`

	Export  exportAccountCommand `cmd:"" help:"Export an account's data, as its user would download it."`
	Delete  deleteAccountCommand `cmd:"" help:"Delete an account with its messages and files."`
	Disable disableCommand       `cmd:"" help:"Sign an account out everywhere, and keep it from signing in."`
	Enable  enableCommand        `cmd:"" help:"Enable or approve an account."`
	Role    roleCommand          `cmd:"" help:"Change an account's server role."`
}

// accountFlags selects the database. The commands use it directly, which is safe while a server is running.
type accountFlags struct{ serverFlags }

type resetCommand struct {
	Login string `arg:"" help:"The account's login name."`
	accountFlags
}

// accountTimeout limits a command's use of the database.
const accountTimeout = time.Minute

// Run prints the link.
func (r *resetCommand) Run(stdout results) error {
	ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := r.open(ctx)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // the link is committed
	if err := checkNoRestore(db); err != nil {
		return err
	}
	link, err := r.resetLink(ctx, db, r.Login)
	if errors.Is(err, accountdb.ErrNotFound) {
		return fmt.Errorf("no account with login %q", r.Login)
	}
	if err != nil {
		return fmt.Errorf("create reset link: %w", err)
	}
	_, err = fmt.Fprintf(stdout, "%s\n", link)
	return err
}

// resetLink also works before the server's first start, with the address that its settings give.
func (r *accountFlags) resetLink(ctx context.Context, db *storage.DB, login string) (string, error) {
	srv, err := r.locate()
	if err != nil {
		return "", err
	}
	return useradmin.ResetLink(ctx, db, login, publicURL(srv.Settings, configuredAddr(srv.Settings.Listen)))
}

// configuredAddr is a listen address that has not been bound yet. It implements [net.Addr].
type configuredAddr string

func (configuredAddr) Network() string { return "tcp" }

func (a configuredAddr) String() string {
	if strings.HasPrefix(string(a), ":") {
		return "0.0.0.0" + string(a)
	}
	return string(a)
}

func (r *accountFlags) open(ctx context.Context) (*storage.DB, error) {
	srv, err := r.locate()
	if err != nil {
		return nil, err
	}
	at, err := srv.ExistingDatabase()
	if err != nil {
		return nil, err
	}
	return storage.OpenShared(ctx, at)
}

// checkNoRestore refuses a change that the next start would undo.
func checkNoRestore(db *storage.DB) error {
	if db.RestorePending() {
		return errors.New("a staged restore would undo this: restart the server first, or run hubbub restore --cancel")
	}
	return nil
}
