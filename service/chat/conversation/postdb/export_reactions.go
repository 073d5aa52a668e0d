package postdb

import (
	"context"
	"fmt"

	"hubbub/internal/storage"
)

// OwnReaction is a reaction in its user's export. The message belongs to someone else, so it is only referred to.
type OwnReaction struct {
	Conversation string `json:"conversation"`
	Seq          int    `json:"seq"`
	Emoji        string `json:"emoji"`
}

// ExportReactions calls write with each of a user's reactions.
func (s *Store) ExportReactions(ctx context.Context, who string, write func(any) error) error {
	var in ID
	for last := (OwnReaction{}); ; {
		var page []OwnReaction
		args := []any{who, int64(in), last.Seq, last.Emoji, markedPage}
		err := storage.Each(ctx, s.cfg.DB, `SELECT conversation, seq, emoji FROM reactions
			WHERE person = (SELECT key FROM people WHERE id = $1) AND (conversation, seq, emoji) > ($2, $3, $4)
			ORDER BY conversation, seq, emoji LIMIT $5`, args,
			func(scan func(...any) error) error {
				err := scan(&in, &last.Seq, &last.Emoji)
				page = append(page, OwnReaction{in.String(), last.Seq, last.Emoji})
				return err
			})
		if err != nil {
			return fmt.Errorf("export reactions: %w", err)
		}
		for _, reaction := range page {
			if err := write(reaction); err != nil {
				return err
			}
		}
		if len(page) < markedPage {
			return nil
		}
	}
}
