package accountdb

import (
	"context"
	"database/sql"
	"errors"
	"strconv"

	"hubbub/internal/storage"
)

// Setting is the name of a server-wide setting.
type Setting string

// Settings used by this package.
const (
	ServerName    Setting = "name"
	Registration  Setting = "registration" // sign-up policy
	RoomCreation  Setting = "room creation"
	Transcription Setting = "transcription"
	RetentionDays Setting = "retention days" // of all messages
	SigningKey    Setting = "signing key"    // shared by all nodes
	Address       Setting = "address"        // public URL of the web app
	// LimitNewcomers is "true" or "false", and PausedAfter is in Unix milliseconds: see access.Newcomers.
	LimitNewcomers Setting = "limit newcomers"
	PausedAfter    Setting = "paused after"
	// FormerKey is the ID:SECRET that signed invitations before `hubbub migrate`.
	FormerKey Setting = "former key"
)

// Settings returns the settings that are set.
func (s *Store) Settings(ctx context.Context) (values map[Setting]string, err error) {
	placeholders, names := storage.List([]Setting{
		ServerName, Registration, RoomCreation, Transcription, RetentionDays, LimitNewcomers, PausedAfter, SigningKey,
		Address, FormerKey,
	})
	values, err = storage.Map[Setting, string](ctx, s.db,
		`SELECT name, value FROM settings WHERE name IN `+placeholders, names...)
	return values, wrap("read settings", err)
}

// Forever is the value of RetentionDays that deletes nothing.
const Forever = -1

// ParseRetention converts the stored value of RetentionDays. Anything but a positive number deletes nothing.
func ParseRetention(value string) (days int) {
	if days, err := strconv.Atoi(value); err == nil && days > 0 {
		return days
	}
	return Forever
}

// Retention reads RetentionDays within a transaction.
func Retention(ctx context.Context, q storage.Querier) (days int, err error) {
	var value string
	err = q.QueryRowContext(ctx, `SELECT COALESCE((SELECT value FROM settings WHERE name = $1), '')`, RetentionDays).
		Scan(&value)
	return ParseRetention(value), wrap("read the retention period", err)
}

// Set stores settings.
func (s *Store) Set(ctx context.Context, values map[Setting]string) error {
	return wrap("update settings", s.db.Write(ctx, func(q storage.Querier) error {
		for name, value := range values {
			_, err := q.ExecContext(ctx, `
				INSERT INTO settings (name, value) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = excluded.value`, name, value)
			if err != nil {
				return err
			}
		}
		return nil
	}))
}

// SetOnce stores a setting unless it is already set, and returns the effective value.
func (s *Store) SetOnce(ctx context.Context, name Setting, value string) (current string, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		if _, err := q.ExecContext(
			ctx, `INSERT INTO settings (name, value) VALUES ($1, $2) ON CONFLICT (name) DO NOTHING`, name, value,
		); err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `SELECT value FROM settings WHERE name = $1`, name).Scan(&current)
	})
	return current, wrap("set "+string(name), err)
}

// Avatar is a profile image.
type Avatar struct {
	Type    string // image/jpeg or image/png
	Content []byte
}

// SetAvatar stores an account's avatar under a new ID, or removes it if p is nil.
func (s *Store) SetAvatar(ctx context.Context, user, id string, p *Avatar) error {
	return wrap("store avatar", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		return setAvatar(ctx, q, a, id, p)
	}))
}

func setAvatar(ctx context.Context, q storage.Querier, a Account, id string, p *Avatar) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM pictures WHERE person = $1`, a.key); err != nil {
		return err
	}
	named := sql.NullString{String: id, Valid: p != nil}
	_, err := q.ExecContext(ctx, `UPDATE accounts SET picture = $1 WHERE person = $2`, named, a.key)
	if err == nil && p != nil {
		_, err = q.ExecContext(ctx, `INSERT INTO pictures (id, person, type, content) VALUES ($1, $2, $3, $4)`, id,
			a.key, p.Type, p.Content)
	}
	return err
}

// Avatar returns the avatar with the given ID.
func (s *Store) Avatar(ctx context.Context, id string) (p Avatar, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		err := q.QueryRowContext(ctx, `SELECT type, content FROM pictures WHERE id = $1`, id).Scan(&p.Type, &p.Content)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrNotFound
		}
		return err
	})
	return p, wrap("read avatar", err)
}
