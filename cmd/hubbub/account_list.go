package main

import (
	"context"
	"encoding/json"
	"fmt"
	"text/tabwriter"
	"time"

	"hubbub/service/user/accounts/accountdb"
)

type listAccountsCommand struct {
	JSON bool `name:"json" help:"Print one JSON object per account."`
	accountFlags
}

// listedAccount is a line of `hubbub account list --json`.
type listedAccount struct {
	User    string          `json:"user"`
	Login   string          `json:"login"`
	Name    string          `json:"name"`
	Role    accountdb.Role  `json:"role"`
	State   accountdb.State `json:"state"`
	Created time.Time       `json:"created"`
	Seen    time.Time       `json:"seen,omitzero"`
}

const accountsPerQuery = 1000

// Run prints the accounts, ordered by login.
func (l *listAccountsCommand) Run(stdout results) error {
	ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
	defer cancel()
	db, err := l.open(ctx)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // nothing was written
	table, lines := tabwriter.NewWriter(stdout, 0, 0, 2, ' ', 0), json.NewEncoder(stdout)
	if !l.JSON {
		fmt.Fprintln(table, "LOGIN\tROLE\tSTATE\tSEEN\tUSER\tNAME")
	}
	for query := (accountdb.Query{Limit: accountsPerQuery}); ; {
		page, err := accountdb.New(db).List(ctx, query)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			return table.Flush()
		}
		for _, a := range page {
			query.After = a.Login
			if l.JSON {
				if err := lines.Encode(
					listedAccount{a.User, a.Login, a.Name, a.Role, a.State, a.CreatedAt.UTC(), a.SeenAt.UTC()},
				); err != nil {
					return err
				}
				continue
			}
			seen := "never"
			if !a.SeenAt.IsZero() {
				seen = a.SeenAt.Format(time.DateOnly)
			}
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", a.Login, a.Role, a.State, seen, a.User, a.Name)
		}
	}
}
