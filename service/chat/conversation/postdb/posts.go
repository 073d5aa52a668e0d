package postdb

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/files/filedb"
)

const maxPage = 200 // posts per response

// details holds a post's rarely set fields, stored as JSON.
type details struct {
	Reply    int          `json:"reply,omitempty"`
	Edited   int64        `json:"edited,omitempty"` // Unix ms
	Deleted  bool         `json:"deleted,omitempty"`
	Purged   bool         `json:"purged,omitempty"`
	Mentions []string     `json:"mentions,omitempty"`
	Room     string       `json:"room,omitempty"`
	Imported bool         `json:"imported,omitempty"`
	Program  bool         `json:"program,omitempty"` // Post.Automatic
	Call     *callDetails `json:"call,omitempty"`

	Names   []MentionName   `json:"names,omitempty"`
	Removed *removedDetails `json:"removed,omitempty"`
	Readers *Readers        `json:"readers,omitempty"`

	Files  []filedb.File `json:"files,omitempty"`
	Link   *Link         `json:"link,omitempty"`
	NoLink bool          `json:"nolink,omitempty"`
	Pinned int64         `json:"pinned,omitempty"` // Unix ms
}

type removedDetails struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

type callDetails struct {
	Media    string `json:"media"`
	State    string `json:"state"`
	Duration int64  `json:"ms,omitempty"`

	Grown  bool     `json:"grown,omitempty"`
	Ring   bool     `json:"ring,omitempty"`
	Room   string   `json:"room,omitempty"`
	Start  int64    `json:"start,omitempty"`
	People []string `json:"people,omitempty"`
}

// The details of a deleted post, and of a purged one.
const (
	deletedDetails = `{"deleted":true}`
	purgedDetails  = `{"deleted":true,"purged":true}`
)

// detailsOf returns "" for most posts.
func detailsOf(p Post) string {
	d := details{
		Reply: p.Reply, Deleted: p.Deleted, Mentions: p.Mentions, Room: p.Room, Program: p.Automatic, Files: p.Files,
		Link: p.Link, NoLink: p.NoLink, Names: p.MentionNames, Purged: p.Purged, Readers: p.Readers,
		Imported: p.Imported,
	}
	if !p.Pinned.IsZero() {
		d.Pinned = p.Pinned.UnixMilli()
	}
	if !p.Edited.IsZero() {
		d.Edited = p.Edited.UnixMilli()
	}
	if c := p.Call; c != nil {
		d.Call = &callDetails{c.Media, c.State, c.Duration.Milliseconds(), c.Grown, c.Ring, c.Room, c.Start, c.People}
	}
	if p.Removed != nil {
		d.Removed = &removedDetails{p.Removed.ID, p.Removed.Name}
	}
	return asJSON(d)
}

// IsQuiet reports whether a post never counts as unread: it is deleted, imported, or a call that was not missed.
func (p Post) IsQuiet() bool { return p.Deleted || p.Imported || p.Call != nil && !p.Call.missed() }

// missed reports whether the callee did not get to answer. Of a group chat's members, any may have missed its call.
func (c Call) missed() bool { return c.State == CallMissed || c.State == CallCancelled || c.Start != 0 }

func quietOf(p Post) int {
	if p.IsQuiet() {
		return 1
	}
	return 0
}

// asJSON returns "" for an empty value.
func asJSON(v any) string {
	text, err := json.Marshal(v)
	if empty := string(text); err != nil || empty == "{}" || empty == "[]" || empty == "null" {
		return "" // these types always encode
	}
	return string(text)
}

func (p *Post) setDetails(text string) error {
	p.Kind = KindText
	if text == "" {
		return nil
	}
	var d details
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		return fmt.Errorf("decode details of post %d in %s: %w", p.Seq, p.Conversation, err)
	}
	p.Reply, p.Deleted, p.Mentions, p.Room, p.Automatic = d.Reply, d.Deleted, d.Mentions, d.Room, d.Program
	p.Files, p.MentionNames, p.Readers = d.Files, d.Names, d.Readers
	p.Link, p.NoLink, p.Purged, p.Imported = d.Link, d.NoLink, d.Purged, d.Imported
	if d.Pinned != 0 {
		p.Pinned = time.UnixMilli(d.Pinned)
	}
	if d.Edited != 0 {
		p.Edited = time.UnixMilli(d.Edited)
	}
	if d.Removed != nil {
		p.Removed = &person.Person{ID: d.Removed.ID, Name: d.Removed.Name}
	}
	if c := d.Call; c != nil {
		p.Kind = KindCall
		duration := time.Duration(c.Duration) * time.Millisecond
		p.Call = &Call{c.Media, c.State, duration, c.Grown, c.Ring, c.Room, c.Start, c.People}
	}
	return nil
}

// stored is a post with its row keys.
type stored struct {
	Post
	id, sender int64
	at         *lockedRow // set by [Store.revise]
}

const (
	columns = `SELECT p.conversation, p.seq, p.change, p.id, p.sender, p.at, p.body, p.details, p.reactions,
		COALESCE(u.id, ''), COALESCE(u.name, ''), COALESCE(u.guest, 0) `
	fromPosts = columns + `FROM posts p LEFT JOIN people u ON u.key = p.sender `
)

// load runs a query that selects the columns above.
func load(ctx context.Context, q storage.Querier, query string, args ...any) (posts []stored, err error) {
	err = storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
		var p stored
		var details, reactions string
		err := scan(&p.Conversation, &p.Seq, &p.Change, &p.id, &p.sender, storage.Time(&p.Time), &p.Text, &details,
			&reactions, &p.From.ID, &p.From.Name, &p.From.Guest)
		if err != nil {
			return err
		}
		if reactions != "" {
			if err := json.Unmarshal([]byte(reactions), &p.Reactions); err != nil {
				return fmt.Errorf("decode reactions of post %d in %s: %w", p.Seq, p.Conversation, err)
			}
		}
		if err := p.setDetails(details); err != nil {
			return err
		}
		posts = append(posts, p)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read posts: %w", err)
	}
	return posts, nil
}

func withoutKeys(all []stored) []Post {
	posts := make([]Post, len(all))
	for i, p := range all {
		posts[i] = p.Post
	}
	return posts
}

// Posts returns at most 200 posts of a conversation. It does not check read access.
func (s *Store) Posts(ctx context.Context, query Query) ([]Post, error) {
	limit := min(max(query.Limit, 1), maxPage)
	posts, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) ([]stored, error) {
		return page(ctx, q, query, limit)
	})
	return withoutKeys(posts), err
}

func page(ctx context.Context, q storage.Querier, query Query, limit int) ([]stored, error) {
	shown := fromPosts + `WHERE p.conversation = $1`
	if query.SkipPurged {
		shown += ` AND (p.details <> '` + purgedDetails + `' OR p.seq = (SELECT last_seq FROM conversations WHERE id = $1))`
	}
	newest := shown + ` ORDER BY p.seq DESC LIMIT $2`
	before := shown + ` AND p.seq < $2 ORDER BY p.seq DESC LIMIT $3`
	after := shown + ` AND p.seq > $2 ORDER BY p.seq LIMIT $3`
	const changed = fromPosts + `WHERE p.conversation = $1 AND p.change > $2 ORDER BY p.change LIMIT $3`
	id := int64(query.Conversation)
	switch {
	case query.Changed != nil:
		return load(ctx, q, changed, id, *query.Changed, limit)
	case query.After != nil:
		return load(ctx, q, after, id, *query.After, limit)
	case query.Around != nil:
		later, err := load(ctx, q, after, id, *query.Around-1, limit-limit/2)
		if err != nil {
			return nil, err
		}
		earlier, err := load(ctx, q, before, id, *query.Around, limit-len(later))
		slices.Reverse(earlier)
		return append(earlier, later...), err
	}
	text, args := newest, []any{id, limit}
	if query.Before != nil {
		text, args = before, []any{id, *query.Before, limit}
	}
	posts, err := load(ctx, q, text, args...)
	slices.Reverse(posts)
	return posts, err
}

// post returns one post.
func (s *Store) post(ctx context.Context, id ID, seq int) (Post, error) {
	p, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) (stored, error) {
		return find(ctx, q, id, seq)
	})
	return p.Post, err
}

func find(ctx context.Context, q storage.Querier, id ID, seq int) (stored, error) {
	posts, err := load(ctx, q, fromPosts+`WHERE p.conversation = $1 AND p.seq = $2`, int64(id), seq)
	if err == nil && len(posts) == 0 {
		err = ErrNotFound
	}
	if err != nil {
		return stored{}, err
	}
	return posts[0], nil
}

// findAll returns the posts that exist, in any order.
func findAll(ctx context.Context, q storage.Querier, hits []hit) ([]stored, error) {
	rows := make([][]int64, len(hits))
	for i, h := range hits {
		rows[i] = []int64{int64(h.conversation), int64(h.seq)}
	}
	if len(rows) == 0 {
		return nil, nil
	}
	table, args := storage.Numbers(rows)
	posts, err := load(ctx, q, columns+`FROM `+table+` AS v CROSS JOIN posts p LEFT JOIN people u ON u.key = p.sender
		WHERE p.conversation = v.column1 AND p.seq = v.column2`, args...)
	if err != nil {
		return nil, err
	}
	// The table is padded by repeating its last row.
	seen := make(map[int64]bool, len(posts))
	return slices.DeleteFunc(posts, func(p stored) bool {
		duplicate := seen[p.id]
		seen[p.id] = true
		return duplicate
	}), nil
}
