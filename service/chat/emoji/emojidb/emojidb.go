// Package emojidb stores the names of custom emoji. Their images are stored by filedb.
package emojidb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/files/filedb"
)

// Errors returned in addition to those of storage and filedb.
var (
	ErrNotFound  = errors.New("emoji not found")
	ErrNameTaken = errors.New("emoji name is taken")
	ErrTooMany   = errors.New("emoji limit reached")
)

// Max caps the emoji of a server, because clients load the whole list.
const Max = 250

// Emoji is a custom emoji. Its ID is that of its file.
type Emoji struct{ ID, Name string }

// List returns all emoji, the oldest first.
func List(ctx context.Context, from storage.Reader) (all []Emoji, err error) {
	all, err = storage.All(ctx, from, `SELECT file, name FROM custom_emoji ORDER BY added_at, file`, nil,
		func(e *Emoji) []any { return []any{&e.ID, &e.Name} })
	if err != nil {
		return nil, fmt.Errorf("list emoji: %w", err)
	}
	return all, nil
}

// Add turns a user's unattached upload into an emoji. The transaction must be rolled back after an error.
func Add(ctx context.Context, q storage.Querier, owner string, image filedb.File, name string) error {
	// First, since it serializes the limit check.
	if err := filedb.Share(ctx, q, owner, image); err != nil {
		return err
	}
	var present int
	if err := q.QueryRowContext(ctx, `SELECT count(*) FROM custom_emoji`).Scan(&present); err != nil {
		return fmt.Errorf("count emoji: %w", err)
	}
	if present >= Max {
		return ErrTooMany
	}
	_, err := q.ExecContext(ctx, `INSERT INTO custom_emoji (file, name, added_at) VALUES ($1, $2, $3)`,
		image.ID, name, time.Now().UnixMilli())
	return describe("add", err)
}

// Rename changes an emoji's name, and returns the previous one.
func Rename(ctx context.Context, q storage.Querier, id, name string) (previous string, err error) {
	// The update locks the row.
	err = q.QueryRowContext(ctx, `UPDATE custom_emoji SET name = name WHERE file = $1 RETURNING name`, id).
		Scan(&previous)
	if err == nil {
		_, err = q.ExecContext(ctx, `UPDATE custom_emoji SET name = $1 WHERE file = $2`, name, id)
	}
	return previous, describe("rename", err)
}

// Remove deletes an emoji, releases its file, and returns its name.
func Remove(ctx context.Context, q storage.Querier, id string) (name string, err error) {
	err = q.QueryRowContext(ctx, `DELETE FROM custom_emoji WHERE file = $1 RETURNING name`, id).Scan(&name)
	if err != nil {
		return "", describe("remove", err)
	}
	return name, filedb.ReleaseShared(ctx, q, id)
}

func describe(operation string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, sql.ErrNoRows):
		return ErrNotFound
	case storage.IsDuplicate(err):
		return ErrNameTaken
	}
	return fmt.Errorf("%s emoji: %w", operation, err)
}
