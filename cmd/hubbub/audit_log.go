package main

import (
	"context"
	"errors"
	"io"
	"time"

	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/admin/auditexport"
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
func (c *auditLogCommand) Run(stdout io.Writer) error {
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
	if a, err := findAccount(opening, db, c.User); err == nil { // deleted and token users have only an ID
		filter.User = a.User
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
