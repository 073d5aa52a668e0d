package accountdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// maxBots is the limit per server.
const maxBots = 100

// Bot is a bot account as administrators see it.
type Bot struct {
	Account

	HasToken bool
}

// CreateBot creates a bot account that authenticates with a device token. It fails with ErrFull or ErrLoginTaken.
func (s *Store) CreateBot(ctx context.Context, a Account, token Device) (Account, error) {
	created, _, err := s.Create(ctx, a, "", token.CreatedAt)
	if err != nil {
		return created, err
	}
	return created, s.SetToken(ctx, created.User, a.Creator, &token)
}

func (s *Store) checkBotLimit(ctx context.Context, q storage.Querier) error {
	if err := s.db.Serialize(ctx, q, "bots"); err != nil {
		return err
	}
	count, err := storage.One[int](ctx, q, `SELECT count(*) FROM accounts WHERE maker <> ''`)
	if err == nil && count >= maxBots {
		return &LimitError{"bot", maxBots, "server"}
	}
	return err
}

// Bots returns all bots, ordered by name.
func (s *Store) Bots(ctx context.Context, now time.Time) (all []Bot, err error) {
	all, err = storage.All(ctx, s.db,
		`SELECT `+columns+`, EXISTS (SELECT 1 FROM devices d WHERE d.person = a.person AND d.used_at > $1)`+
			tables+`WHERE a.maker <> '' ORDER BY a.name_key, a.person`, []any{now.Add(-deviceIdleTTL).UnixMilli()},
		func(b *Bot) []any { return b.fields(&b.HasToken) })
	return all, wrap("list bots", err)
}

// SetToken replaces a bot's token, or revokes it if token is nil. It returns ErrNotFound if the user is not a bot.
// A bot whose creator is disabled passes to by.
func (s *Store) SetToken(ctx context.Context, user, by string, token *Device) error {
	return wrap("set bot token", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		if !a.IsBot() {
			return ErrNotFound
		}
		if _, err := revoke(ctx, q, user); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, `DELETE FROM devices WHERE person = $1`, a.key); err != nil || token == nil {
			return err
		}
		if _, err := q.ExecContext(ctx, `UPDATE accounts SET maker = $1 WHERE person = $2
			AND EXISTS (SELECT 1`+tables+`WHERE p.id = $3 AND a.state <> $4)`, by, a.key, a.Creator, Active); err != nil {
			return err
		}
		return addDevice(ctx, q, a.key, *token)
	}))
}

// RemoveBot deletes a bot. Its messages remain, under its name. It returns ErrNotFound if the user is not a bot.
func (s *Store) RemoveBot(ctx context.Context, user string) error {
	return wrap("remove bot", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		if !a.IsBot() {
			return ErrNotFound
		}
		if _, err := q.ExecContext(ctx, `DELETE FROM accounts WHERE person = $1`, a.key); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `UPDATE people SET seen_at = 0 WHERE key = $1`, a.key) // see person.Erased
		return err
	}))
}
