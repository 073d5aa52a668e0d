package postdb

import (
	"context"
	"crypto/rand"
	"strings"

	"hubbub/internal/spoiler"
	"hubbub/internal/storage"
)

// Link is a link preview. It is stored and deleted with its post.
type Link struct {
	URL   string `json:"url"`
	Title string `json:"title"`
	Text  string `json:"text,omitempty"`
	Site  string `json:"site,omitempty"`
	Key   string `json:"key,omitempty"` // secret in the image's URL; empty without an image
	Type  string `json:"type,omitempty"`
	Image []byte `json:"picture,omitempty"`
}

// AddLink attaches a preview, unless the text no longer shows the URL or the preview was removed.
func (s *Store) AddLink(ctx context.Context, id ID, seq int, link Link) (p Post, added bool, err error) {
	if len(link.Image) > 0 {
		link.Key = rand.Text()
	}
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		p, err = s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			added = !p.NoLink && strings.Contains(spoiler.Hide(p.Text), link.URL)
			if added {
				p.Link = &link
			}
			return added, nil
		})
		return err
	})
	return p, added && err == nil, err
}

// RemoveLink permanently removes a post's preview. by must be the author unless moderator is true.
func (s *Store) RemoveLink(ctx context.Context, id ID, seq int, by string, moderator bool) (p Post, err error) {
	return storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (Post, error) {
		return s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			if p.From.ID != by && !moderator {
				return false, ErrForbidden
			}
			changed = !p.NoLink
			p.Link, p.NoLink = nil, true
			return changed, nil
		})
	})
}

// LinkImage returns a post's preview with its image. Knowing the key grants access.
func (s *Store) LinkImage(ctx context.Context, id ID, seq int, key string) (link Link, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		p, err := find(ctx, q, id, seq)
		if err != nil {
			return err
		}
		if p.Link == nil || p.Link.Key == "" || p.Link.Key != key {
			return ErrNotFound
		}
		link = *p.Link
		return nil
	})
	return link, err
}
