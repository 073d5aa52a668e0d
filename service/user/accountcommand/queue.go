package accountcommand

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	// pollInterval is how often a node looks for commands, and resultInterval how often Submit looks for the result.
	pollInterval, resultInterval = time.Second, 50 * time.Millisecond
	// takeTimeout is how long Submit waits for a node to take the command.
	takeTimeout = 4 * time.Second
	// runTimeout limits a command on a node.
	runTimeout = 45 * time.Second
	// maxAge keeps a node from running a command that was abandoned, or restored from a backup. It allows for clocks
	// that differ.
	maxAge = 2 * time.Minute

	// rowPrefix begins the name of a command's row in the table of settings.
	rowPrefix = "command "
)

// ErrNoNode means that no running node has taken a command, and that none will.
var ErrNoNode = errors.New("no running server has taken the command")

// row is a queued command. Each step replaces it only if it is unchanged, so exactly one process runs it.
type row struct {
	Command Command `json:"command"`
	At      int64   `json:"at"` // Unix milliseconds
	Taken   bool    `json:"taken,omitempty"`
	Done    bool    `json:"done,omitempty"`
	Error   string  `json:"error,omitempty"`
}

func (r row) String() string {
	text, _ := json.Marshal(r) // never fails for these types
	return string(text)
}

// Submit has a running node carry out a command, and waits for the result.
func Submit(ctx context.Context, db *storage.DB, c Command) error {
	name, queued := rowPrefix+identity.NewID(), row{Command: c, At: time.Now().UnixMilli()}
	_, err := write(ctx, db, `INSERT INTO settings (name, value) VALUES ($1, $2)`, name, queued.String())
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), takeTimeout)
		defer cancel()
		_, _ = write(ctx, db, `DELETE FROM settings WHERE name = $1`, name) // or a node does, after maxAge
	}()
	for deadline := time.Now().Add(takeTimeout); task.Sleep(ctx, resultInterval) == nil; {
		rows, err := load(ctx, db)
		if err != nil {
			return err
		}
		switch current, found := rows[name]; {
		case !found:
			return errors.New("the server has discarded the command as too old: check this machine's clock")
		case current.Error != "":
			return errors.New(current.Error)
		case current.Done:
			return nil
		case !current.Taken && time.Now().After(deadline):
			withdrawn, err := write(ctx, db, `DELETE FROM settings WHERE name = $1 AND value = $2`,
				name, queued.String())
			if err != nil {
				return err
			}
			if withdrawn {
				return ErrNoNode
			}
		}
	}
	return fmt.Errorf("the server has not reported a result, so run the command again: %w", ctx.Err())
}

// Serve runs submitted commands until ctx is done.
func (r Runner) Serve(ctx context.Context, log *slog.Logger) {
	task.Every(ctx, pollInterval, func() {
		ctx, cancel := context.WithTimeout(ctx, runTimeout+takeTimeout)
		defer cancel()
		rows, err := load(ctx, r.DB)
		if err != nil {
			return // the database reports its own outages
		}
		for name, queued := range rows {
			if err := r.take(ctx, name, queued); err != nil && !errors.Is(err, storage.ErrUnavailable) {
				log.Warn("failed to run an account command", "err", err)
			}
		}
	})
}

func (r Runner) take(ctx context.Context, name string, queued row) error {
	if time.Since(time.UnixMilli(queued.At)) > maxAge {
		_, err := write(ctx, r.DB, `DELETE FROM settings WHERE name = $1`, name)
		return err
	}
	if queued.Taken {
		return nil
	}
	const replace = `UPDATE settings SET value = $3 WHERE name = $1 AND value = $2`
	taken := queued
	taken.Taken = true
	if won, err := write(ctx, r.DB, replace, name, queued.String(), taken.String()); !won {
		return err
	}
	running, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	done := taken
	done.Done = true
	if err := r.Run(running, queued.Command); err != nil {
		done.Error = err.Error()
	}
	_, err := write(ctx, r.DB, replace, name, taken.String(), done.String())
	return err
}

// load returns the queued commands by name.
func load(ctx context.Context, db *storage.DB) (map[string]row, error) {
	values, err := storage.Map[string, string](ctx, db,
		`SELECT name, value FROM settings WHERE name LIKE '`+rowPrefix+`%'`)
	if err != nil {
		return nil, fmt.Errorf("read account commands: %w", err)
	}
	rows := make(map[string]row)
	for name, value := range values {
		var one row
		_ = json.Unmarshal([]byte(value), &one) // a damaged row has no time, and is discarded as too old
		rows[name] = one
	}
	return rows, nil
}

// write runs a statement, and reports whether it has changed a row.
func write(ctx context.Context, db *storage.DB, statement string, args ...any) (bool, error) {
	rows, err := storage.WriteValue(ctx, db, func(q storage.Querier) (int64, error) {
		return storage.Affected(q.ExecContext(ctx, statement, args...))
	})
	if err != nil {
		return false, fmt.Errorf("store an account command: %w", err)
	}
	return rows > 0, nil
}
