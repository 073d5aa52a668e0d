// Package accountcommand carries out what the operator asks of an account on the command line.
//
// A running node must do it, since only nodes can end sessions and update each other's caches. The command line leaves
// the command in the database (queue.go), so that access to the database remains its only credential, and no port has
// to be reachable. If no node takes the command, the command line runs it itself.
package accountcommand

import (
	"context"
	"fmt"
	"io"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accountdb"
)

// Command deletes an account, or changes its role or state. It travels between processes as JSON.
type Command struct {
	User   string           `json:"user"`
	Delete bool             `json:"delete,omitempty"`
	Role   *accountdb.Role  `json:"role,omitempty"`
	State  *accountdb.State `json:"state,omitempty"`
}

// PersonalData is package personaldata's service. Its methods block on the database, and check no permission.
type PersonalData interface {
	Delete(ctx context.Context, user string) error
	Export(ctx context.Context, to io.Writer, user string, withFiles bool) (missing int, err error)
}

// Runner runs and audits commands in this process.
type Runner struct {
	DB   *storage.DB
	Data PersonalData
	// Change changes an account on all nodes. It blocks on the database.
	Change func(ctx context.Context, user string, role *accountdb.Role, state *accountdb.State) error
}

// Run carries out a command.
func (r Runner) Run(ctx context.Context, c Command) error {
	if c.Delete {
		if err := r.Data.Delete(ctx, c.User); err != nil {
			return err
		}
		return r.audit(ctx, "account.deleted", c.User, map[string]any{})
	}
	if err := r.Change(ctx, c.User, c.Role, c.State); err != nil {
		return err
	}
	details := make(map[string]any)
	if c.Role != nil {
		details["role"] = *c.Role
	}
	if c.State != nil {
		details["state"] = *c.State
	}
	return r.audit(ctx, "account.changed", c.User, details)
}

// Export writes an account's data, once the audit log has recorded that.
func (r Runner) Export(ctx context.Context, to io.Writer, user string, withFiles bool) (missing int, err error) {
	if err := r.audit(ctx, "account.exported", user, map[string]any{}); err != nil {
		return 0, err
	}
	return r.Data.Export(ctx, to, user, withFiles)
}

func (r Runner) audit(ctx context.Context, action, user string, details map[string]any) error {
	details["via"] = "cli"
	event := auditdb.Event{At: time.Now(), Class: auditdb.Admin, Action: action, Target: user, Details: details}
	if err := auditdb.Add(ctx, r.DB, event); err != nil {
		return fmt.Errorf("record %s in the audit log: %w", action, err)
	}
	return nil
}
