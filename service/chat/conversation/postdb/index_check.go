package postdb

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/internal/task"
)

const (
	checkPage   = 5000 // rows per query of a check
	repairBatch = 100  // posts per transaction of a repair
)

// IndexFaults counts the differences between the posts and the search index.
type IndexFaults struct {
	Posts   int // that were examined
	Missing int // posts without an entry
	Stale   int // entries without a post
}

// CheckIndex compares the search index with the posts, and with repair corrects the differences that it returns. It
// works in short transactions, so servers may be running. progress receives the number of examined rows.
func CheckIndex(
	ctx context.Context, db *storage.DB, repair bool, progress func(done, total int64),
) (faults IndexFaults, err error) {
	s := &Store{cfg: Config{DB: db}, index: index{db.Postgres()}}
	var done, posts int64
	if err := db.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT count(*) FROM posts`).Scan(&posts)
	}); err != nil {
		return faults, fmt.Errorf("count posts: %w", err)
	}
	scan := func(query string, after func(hit) []any, fix indexFix) (all, bad int, err error) {
		for last := (hit{}); ; {
			var page indexPage
			if err := db.Read(
				ctx,
				func(q storage.Querier) error { return page.read(ctx, q, query, after(last)) },
			); err != nil {
				return all, bad, err
			}
			all, bad, last, done = all+page.rows, bad+len(page.bad), page.last, done+int64(page.rows)
			progress(min(done, 2*posts), 2*posts)
			if repair {
				err = s.repairIndex(ctx, page.bad, fix)
			}
			if err != nil || page.rows < checkPage {
				return all, bad, err
			}
		}
	}
	// Stale entries go first, since one may have the ID of a post that it does not refer to.
	if _, faults.Stale, err = scan(entriesQuery, afterEntry, s.removeEntries); err == nil {
		faults.Posts, faults.Missing, err = scan(postsQuery, afterPost, s.addEntries)
	}
	return faults, err
}

// Each query returns a page of rows and whether the other table agrees, from one snapshot. The posts of erased users
// have no entry, and those of removed conversations need none.
const (
	entriesQuery = `SELECT s.rowid, COALESCE(s.conversation, 0), COALESCE(s.seq, 0), EXISTS (SELECT 1 FROM posts p
			WHERE p.conversation = s.conversation AND p.seq = s.seq AND p.id = s.rowid AND p.sender <> 0)
		FROM search s WHERE s.rowid > $1 ORDER BY s.rowid LIMIT $2`
	postsQuery = `SELECT p.id, p.conversation, p.seq, p.sender = 0 OR (SELECT 1 FROM search s WHERE s.rowid = p.id) IS NOT NULL
			OR NOT EXISTS (SELECT 1 FROM conversations c WHERE c.id = p.conversation AND c.kind <> 'removed')
		FROM posts p WHERE (p.conversation, p.seq) > ($1, $2) ORDER BY p.conversation, p.seq LIMIT $3`
)

func afterEntry(h hit) []any { return []any{h.id, checkPage} }
func afterPost(h hit) []any  { return []any{int64(h.conversation), h.seq, checkPage} }

type indexPage struct {
	rows int
	last hit
	bad  []hit
}

func (p *indexPage) read(ctx context.Context, q storage.Querier, query string, args []any) error {
	return storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
		var good bool
		err := scan(&p.last.id, &p.last.conversation, &p.last.seq, &good)
		if p.rows++; !good {
			p.bad = append(p.bad, p.last)
		}
		return err
	})
}

type indexFix func(ctx context.Context, q storage.Querier, hits []hit) error

// repairIndex pauses between its transactions, so that servers can write.
func (s *Store) repairIndex(ctx context.Context, hits []hit, fix indexFix) error {
	for batch := range slices.Chunk(hits, repairBatch) {
		began := time.Now()
		if err := s.cfg.DB.Write(ctx, func(q storage.Querier) error { return fix(ctx, q, batch) }); err != nil {
			return err
		}
		if err := task.Sleep(ctx, 2*time.Since(began)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) removeEntries(ctx context.Context, q storage.Querier, hits []hit) error {
	return s.index.remove(ctx, q, idsOf(hits)...)
}

// addEntries indexes posts as they are now. The lock excludes a concurrent edit or erasure.
func (s *Store) addEntries(ctx context.Context, q storage.Querier, hits []hit) error {
	ids := make([]ID, len(hits))
	for i, h := range hits {
		ids[i] = h.conversation
	}
	locked, err := s.lock(ctx, q, slices.Compact(ids)...)
	if err != nil {
		return err
	}
	posts, err := findAll(ctx, q, hits)
	if err != nil {
		return err
	}
	var entries []entry
	for _, p := range posts {
		if locked[p.Conversation] == nil || p.sender == 0 {
			continue
		}
		e, err := entryOf(ctx, q, &p)
		if err != nil {
			return err
		}
		entries = append(entries, e)
	}
	if err := s.index.remove(ctx, q, idsOf(hits)...); err != nil {
		return err
	}
	return s.index.add(ctx, q, entries)
}

// entryOf computes the index entry of a stored post.
func entryOf(ctx context.Context, q storage.Querier, p *stored) (e entry, err error) {
	var mentioned []int64
	if len(p.Mentions)+len(p.Members) > 0 {
		if mentioned, err = mentionedKeys(ctx, q, p); err != nil {
			return e, err
		}
	}
	if subject := subjectOf(p.Removed, p.Readers); subject != "" { // so that erasing that user finds the post
		key, found, err := person.Find(ctx, q, subject)
		if err != nil {
			return e, err
		}
		if found {
			mentioned = append(mentioned, key)
		}
	}
	text, _, err := p.fullText(ctx, q)
	words := strings.Join(indexTokens(text), " ") + metaTokens(p.Conversation, p.sender, mentioned)
	return entry{id: p.id, conversation: p.Conversation, seq: p.Seq, words: words}, err
}

// RebuildIndex replaces a damaged SQLite search index. It is one transaction, because erasure and the sweeper find
// posts through the index and must never see a part of it. It blocks all other writers.
func RebuildIndex(ctx context.Context, db *storage.DB, progress func(done, total int64)) error {
	s := &Store{cfg: Config{DB: db}}
	return db.Write(ctx, func(q storage.Querier) error {
		var done, total int64
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM posts`).Scan(&total); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, `INSERT INTO search (search) VALUES ('delete-all')`); err != nil {
			return fmt.Errorf("empty the search index: %w", err)
		}
		for page := (indexPage{rows: checkPage}); page.rows == checkPage; {
			after := afterPost(page.last)
			page = indexPage{}
			if err := page.read(ctx, q, postsQuery, after); err != nil {
				return err
			}
			for batch := range slices.Chunk(page.bad, repairBatch) {
				if err := s.addEntries(ctx, q, batch); err != nil {
					return err
				}
			}
			done += int64(page.rows)
			progress(done, total)
		}
		return nil
	})
}
