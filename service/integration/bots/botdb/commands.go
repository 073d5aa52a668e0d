// Package botdb stores the slash commands registered by bots.
package botdb

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
)

// Command is a slash command registered by a bot.
type Command struct {
	Name  string // without the /, in lower case
	About string // description; empty for button-only commands
	Bot   Bot
}

// Bot is an active bot account.
type Bot struct {
	ID, Name  string
	Moderates bool // is a server moderator
}

// TakenError is a command name already registered by another bot.
type TakenError string

func (e TakenError) Error() string { return "another bot has the command /" + string(e) }

// Store is safe for concurrent use.
type Store struct {
	db *storage.DB
}

// New returns a Store backed by db.
func New(db *storage.DB) *Store { return &Store{db} }

// Set replaces a bot's commands, given as a map from name to description. It may return a TakenError.
func (s *Store) Set(ctx context.Context, bot string, commands map[string]string) error {
	return s.db.Write(ctx, func(q storage.Querier) error {
		if _, err := q.ExecContext(
			ctx, `DELETE FROM bot_commands WHERE person = (SELECT key FROM people WHERE id = $1)`, bot,
		); err != nil {
			return fmt.Errorf("delete bot commands: %w", err)
		}
		for _, name := range slices.Sorted(maps.Keys(commands)) {
			_, err := q.ExecContext(ctx,
				`INSERT INTO bot_commands (name, person, about) SELECT $1, key, $2 FROM people WHERE id = $3`, name,
				commands[name], bot)
			if storage.IsDuplicate(err) {
				return TakenError(name)
			}
			if err != nil {
				return fmt.Errorf("insert bot command: %w", err)
			}
		}
		return nil
	})
}

const selectCommands = `SELECT c.name, c.about, p.id, a.name, a.role FROM bot_commands c
	JOIN accounts a ON a.person = c.person JOIN people p ON p.key = c.person WHERE a.state = 'active' `

// All returns the commands of all bots, sorted by name.
func (s *Store) All(ctx context.Context) ([]Command, error) {
	return s.list(ctx, selectCommands+`ORDER BY c.name`)
}

// Find looks up a command by name.
func (s *Store) Find(ctx context.Context, name string) (Command, bool, error) {
	found, err := s.list(ctx, selectCommands+`AND c.name = $1`, name)
	if err != nil || len(found) == 0 {
		return Command{}, false, err
	}
	return found[0], true, nil
}

func (s *Store) list(ctx context.Context, query string, args ...any) (all []Command, err error) {
	err = storage.Each(ctx, s.db, query, args, func(scan func(...any) error) error {
		var c Command
		var role accountdb.Role
		err := scan(&c.Name, &c.About, &c.Bot.ID, &c.Bot.Name, &role)
		c.Bot.Moderates = role == accountdb.Moderator
		all = append(all, c)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list bot commands: %w", err)
	}
	return all, nil
}
