package postdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// Ref identifies a post.
type Ref struct {
	Conversation ID
	Seq          int
}

// Finder looks up single posts. It needs no running [Store].
type Finder struct{ DB *storage.DB }

// At returns the referenced posts that are still retained, including deleted ones.
func (f Finder) At(ctx context.Context, refs []Ref) (found map[Ref]Post, err error) {
	hits := make([]hit, len(refs))
	for i, p := range refs {
		hits[i] = hit{conversation: p.Conversation, seq: p.Seq}
	}
	found = make(map[Ref]Post, len(refs))
	err = f.DB.Read(ctx, func(q storage.Querier) error {
		posts, err := findAll(ctx, q, hits)
		for _, p := range posts {
			found[Ref{p.Conversation, p.Seq}] = p.Post
		}
		return err
	})
	return found, err
}

// FindByNonce returns the direct message sent with a nonce, or false if it is not stored (yet).
func (f Finder) FindByNonce(ctx context.Context, from, to, nonce string) (ref Ref, found bool, err error) {
	err = f.DB.Read(ctx, func(q storage.Querier) error {
		people, err := person.FindAll(ctx, q, []string{from, to})
		if err != nil || people[from] == 0 || people[to] == 0 {
			return err
		}
		if ref.Conversation, err = findUnique(ctx, q, directKey(people[from], people[to])); err != nil ||
			ref.Conversation == 0 {
			return err
		}
		err = q.QueryRowContext(ctx, `SELECT seq FROM sent WHERE key = $1`, nonceKey(ref.Conversation, from, nonce)).
			Scan(&ref.Seq)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("find message by nonce: %w", err)
		}
		found = true
		return nil
	})
	return ref, found, err
}
