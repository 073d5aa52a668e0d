package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/admin/auditexport"
	"hubbub/service/user/accounts/accountdb"
)

// auditLogCommand exports the audit log, also while a server is running.
type auditLogCommand struct {
	Format string `default:"csv" enum:"csv,jsonl" help:"The format: csv, or jsonl for one JSON object per line."`
	Action string `placeholder:"ACTION" help:"Only this action, such as sign_in.failed, or group, such as sign_in."`
	User   string `placeholder:"LOGIN" help:"Only entries about this login or user ID."`
	Room   string `placeholder:"NAME" help:"Only entries about this room."`
	Since  string `placeholder:"TIME" help:"Only entries from this UTC day or time on: 2027-01-31 or 2027-01-31T18:00:00+08:00."`
	Until  string `placeholder:"TIME" help:"Only entries up to the end of this UTC day, or before this time."`
	accountFlags
}

// Run prints the entries, newest first.
func (c *auditLogCommand) Run(stdout results, stderr diagnostics) error {
	filter, format, err := auditexport.Request{
		Format: c.Format, Action: c.Action, Room: c.Room, Since: c.Since, Until: c.Until,
	}.Parse()
	if invalid, is := errors.AsType[*wire.Error](err); is {
		return errors.New(invalid.Message)
	}
	opening, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := c.open(opening)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // the entry is committed
	filter.User = c.User
	a, noAccount := findAccount(opening, db, c.User)
	if noAccount != nil && !errors.Is(noAccount, accountdb.ErrNotFound) {
		return noAccount
	}
	if noAccount == nil { // deleted and token users have only an ID
		filter.User = a.User
	}
	if err := c.checkKnown(opening, db, noAccount == nil, stderr); err != nil {
		return err
	}
	details := auditexport.Details(filter, format)
	details["via"] = "cli"
	err = auditdb.Add(opening, db,
		auditdb.Event{At: time.Now(), Class: auditdb.Admin, Action: "server.audit_exported", Details: details})
	if err != nil {
		return err
	}
	list := func(ctx context.Context, q auditdb.Query) ([]auditdb.Entry, error) { return auditdb.List(ctx, db, q) }
	return auditexport.Write(context.Background(), stdout, list, filter, format)
}

// checkKnown warns about a user or a room that no entry mentions, since a typo would look like an empty log.
func (c *auditLogCommand) checkKnown(ctx context.Context, db *storage.DB, isAccount bool, stderr io.Writer) error {
	warnIfNone := func(q auditdb.Query, warning, name string) error {
		q.Limit = 1
		entries, err := auditdb.List(ctx, db, q)
		if err == nil && len(entries) == 0 {
			fmt.Fprintf(stderr, "Warning: %s %q.\n", warning, name)
		}
		return err
	}
	var err error
	if c.User != "" && !isAccount {
		err = warnIfNone(auditdb.Query{User: c.User}, "no account has the login, and no entry has the user ID", c.User)
	}
	if c.Room != "" && err == nil {
		err = warnIfNone(auditdb.Query{Room: c.Room}, "no entry mentions the room", c.Room)
	}
	return err
}
