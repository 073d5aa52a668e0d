package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/charmbracelet/x/term"

	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/server"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts/accountdb"
)

// namedAccount is what the commands on one account share.
type namedAccount struct {
	Login string `arg:"" help:"The account's login name, or its user ID."`
	accountFlags
}

// with opens the database and finds the account.
func (n *namedAccount) with(use func(*storage.DB, accountdb.Account) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := n.open(ctx)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // every change is committed
	a, err := findAccount(ctx, db, n.Login)
	switch {
	case errors.Is(err, accountdb.ErrNotFound):
		return fmt.Errorf("no account with login %q: see `hubbub account list`", n.Login)
	case err != nil:
		return err
	case a.IsBot():
		return fmt.Errorf("%q is a bot: manage it in Server settings, or with change_bot and remove_bot", n.Login)
	}
	return use(db, a)
}

func findAccount(ctx context.Context, db *storage.DB, loginOrID string) (accountdb.Account, error) {
	byID, err := accountdb.New(db).ByUser(ctx, loginOrID)
	if err != nil && !errors.Is(err, accountdb.ErrNotFound) {
		return byID, err
	}
	byLogin, loginErr := accountdb.New(db).ByLogin(ctx, loginOrID)
	switch {
	case err != nil || loginErr != nil && !errors.Is(loginErr, accountdb.ErrNotFound):
		return byLogin, loginErr
	case loginErr == nil && byLogin.User != byID.User: // earlier releases accepted such a login
		return accountdb.Account{}, fmt.Errorf("%q is the user ID of %s, and the login of the user %s: name either",
			loginOrID, byID.Login, byLogin.User)
	}
	return byID, nil
}

// offline calls use with the server's services in this process.
func (n *namedAccount) offline(ctx context.Context, db *storage.DB, use func(accountcommand.Runner) error) error {
	srv, err := n.locate()
	if err != nil {
		return err
	}
	at, err := srv.Files()
	if err != nil {
		return err
	}
	var files blob.Store
	if at.Bucket != nil {
		files = at.Bucket
	} else if at.Folder != "" {
		files = blob.SharedFolder(at.Folder)
	}
	return server.Offline(ctx, db, files, use)
}

// carryOut has a running node run a command, or else runs it here. live reports which.
func (n *namedAccount) carryOut(db *storage.DB, c accountcommand.Command) (live bool, err error) {
	// An interruption withdraws a command that no node has taken.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, accountTimeout)
	defer cancel()
	if err := checkNoRestore(db); err != nil {
		return false, err
	}
	if live, err = n.mayBeServed(db); err != nil {
		return false, err
	}
	if live {
		if err := accountcommand.Submit(ctx, db, c); !errors.Is(err, accountcommand.ErrNoNode) {
			return true, err
		}
	}
	err = n.offline(ctx, db, func(r accountcommand.Runner) error { return r.Run(ctx, c) })
	if refusal, is := errors.AsType[*wire.Error](err); is {
		err = errors.New(refusal.Message)
	}
	return false, err
}

// mayBeServed is false if no server can be using the database. That of PostgreSQL may run on any machine.
func (n *namedAccount) mayBeServed(db *storage.DB) (bool, error) {
	if db.Postgres() {
		return true, nil
	}
	srv, err := n.locate()
	if err != nil {
		return false, err
	}
	at, err := srv.ExistingDatabase()
	if err != nil {
		return false, err
	}
	return storage.InUse(at)
}

// change changes the account, and prints what it is afterwards.
func (n *namedAccount) change(stdout io.Writer, c accountcommand.Command, outcome string) error {
	return n.with(func(db *storage.DB, a accountdb.Account) error {
		c.User = a.User
		if _, err := n.carryOut(db, c); err != nil {
			return fmt.Errorf("change account %q: %w", a.Login, err)
		}
		_, err := fmt.Fprintf(stdout, "%s %s\n", a.Login, outcome)
		return err
	})
}

type disableCommand struct{ namedAccount }

// Run disables the account.
func (c *disableCommand) Run(stdout results) error {
	return c.change(stdout, accountcommand.Command{State: new(accountdb.Disabled)}, "is disabled and signed out")
}

type enableCommand struct{ namedAccount }

// Run enables the account.
func (c *enableCommand) Run(stdout results) error {
	return c.change(stdout, accountcommand.Command{State: new(accountdb.Active)}, "is active")
}

type roleCommand struct {
	namedAccount
	Role string `arg:"" enum:"member,moderator,owner" help:"The server role: member, moderator or owner."`
}

// Run sets the role.
func (c *roleCommand) Run(stdout results) error {
	return c.change(stdout, accountcommand.Command{Role: new(accountdb.Role(c.Role))}, "has the role "+c.Role)
}

type deleteAccountCommand struct {
	namedAccount
	Yes bool `help:"Delete without asking."`
}

// Run deletes the account, after a confirmation.
func (c *deleteAccountCommand) Run(stdout results, stderr diagnostics) error {
	return c.with(func(db *storage.DB, a accountdb.Account) error {
		if err := c.confirm(a, stderr); err != nil {
			return err
		}
		live, err := c.carryOut(db, accountcommand.Command{User: a.User, Delete: true})
		if err != nil {
			return fmt.Errorf("delete account %q: %w", a.Login, err)
		}
		if !live {
			fmt.Fprintln(stderr, "No server has responded. Once one runs, it removes the account's files "+
				"from storage and finishes erasing its messages.")
		}
		_, err = fmt.Fprintf(stdout, "%s is deleted\n", a.Login)
		return err
	})
}

func (c *deleteAccountCommand) confirm(a accountdb.Account, stderr io.Writer) error {
	if c.Yes {
		return nil
	}
	fmt.Fprintf(stderr, "This deletes the account %s (%s, %s) with its profile, roles, messages, direct messages, "+
		"reactions, files and recordings. It cannot be undone.\n", a.Login, a.Name, a.Role)
	if !term.IsTerminal(os.Stdin.Fd()) {
		return errors.New("nothing was deleted: confirm with --yes")
	}
	fmt.Fprint(stderr, "Type the login to confirm: ")
	typed, _ := bufio.NewReader(os.Stdin).ReadString('\n') // a failure confirms nothing
	if !strings.EqualFold(strings.TrimSpace(typed), a.Login) {
		return errors.New("nothing was deleted")
	}
	return nil
}
