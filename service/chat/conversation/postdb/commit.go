package postdb

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/tokenizer"
	"hubbub/service/chat/files/filedb"
)

// nonceDays is how many days before today nonces are retained.
const nonceDays = 7

// outcome is the result for one draft.
type outcome struct {
	post     Post
	repeated bool // post.Seq is that of the original
	err      error
}

// newPosts returns the posts that were inserted.
func newPosts(outcomes []outcome) []Post {
	posts := make([]Post, 0, len(outcomes))
	for _, o := range outcomes {
		if o.err == nil && !o.repeated {
			posts = append(posts, o.post)
		}
	}
	return posts
}

// transact writes a batch and returns one outcome per draft.
func (s *Store) transact(ctx context.Context, b batch) (outcomes []outcome, err error) {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		t := transaction{store: s, q: q, batch: b, read: make(map[reader]int)}
		outcomes, err = t.run(ctx)
		if err != nil || s.cfg.InTransaction == nil {
			return err
		}
		return s.cfg.InTransaction(ctx, q, newPosts(outcomes))
	})
	return outcomes, err
}

// reader is a user in a conversation.
type reader struct {
	conversation ID
	person       int64
}

// transaction is one attempt to write a batch.
type transaction struct {
	store *Store
	q     storage.Querier
	batch batch

	people    map[string]int64 // keys of senders and mentioned users
	locked    map[ID]*lockedRow
	members   map[reader]bool // membership of senders, except in rooms
	sent      map[int64]int   // seq by nonce
	read      map[reader]int
	cooldowns cooldowns
	files     map[string]filedb.Unattached

	posts, mentions, nonces []any     // rows
	roomMentions            [][]int64 // room mentions: user, conversation and preceding seq
	followers               [][]int64 // user and conversation, for addFollowers
	entries                 []entry
	attached                []attached
}

func (t *transaction) run(ctx context.Context) ([]outcome, error) {
	if err := t.prepare(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]outcome, len(t.batch.drafts))
	for i, a := range t.batch.drafts {
		outcomes[i] = t.assignSeq(a)
	}
	for _, m := range t.batch.readMarks {
		if p := t.locked[m.conversation]; p != nil {
			t.markRead(reader{m.conversation, m.person}, min(m.seq, p.last))
		}
	}
	return outcomes, t.insert(ctx)
}

// prepare locks and loads the rows that the batch needs.
func (t *transaction) prepare(ctx context.Context) (err error) {
	var senders []person.Person
	var mentioned []string
	ids := make(map[ID]bool)
	for _, a := range t.batch.drafts {
		senders = append(senders, a.draft.From)
		ids[a.draft.Conversation] = true
		mentioned = append(append(mentioned, a.draft.Mentions...), a.draft.Members...)
		if subject := subjectOf(a.draft.Removed, a.draft.Readers); subject != "" {
			mentioned = append(mentioned, subject)
		}
	}
	for _, m := range t.batch.readMarks {
		ids[m.conversation] = true
	}
	if t.people, err = person.UpsertAll(ctx, t.q, senders, time.Now()); err != nil {
		return err
	}
	// With the senders' rows locked, an erasure either is known here, or will find these posts.
	if slices.ContainsFunc(t.batch.drafts, t.store.isErased) {
		return ErrForbidden // the other drafts are retried one by one
	}
	if t.locked, err = t.store.lock(ctx, t.q, slices.Collect(maps.Keys(ids))...); err != nil {
		return fmt.Errorf("lock conversations: %w", err)
	}
	if len(mentioned) > 0 {
		others, err := person.FindAll(ctx, t.q, slices.Compact(slices.Sorted(slices.Values(mentioned))))
		if err != nil {
			return err
		}
		maps.Copy(others, t.people)
		t.people = others
	}
	for _, a := range t.batch.drafts {
		if id := a.draft.Conversation; ids[id] && t.locked[id] != nil {
			ids[id] = false
			if err := t.store.syncAudience(ctx, t.q, id, t.locked[id]); err != nil {
				return err
			}
		}
	}
	if err := t.findMembers(ctx); err != nil {
		return fmt.Errorf("read members: %w", err)
	}
	if err := t.findSent(ctx); err != nil {
		return fmt.Errorf("read nonces: %w", err)
	}
	if t.cooldowns, err = loadCooldowns(ctx, t.q, t.batch.drafts); err != nil {
		return err
	}
	var files []string
	for _, a := range t.batch.drafts {
		files = append(files, a.draft.Files...)
	}
	t.files, err = filedb.FindUnattached(ctx, t.q, files)
	return err
}

func (t *transaction) findMembers(ctx context.Context) error {
	t.members = make(map[reader]bool)
	var pairs [][]int64
	for _, a := range t.batch.drafts {
		if p := t.locked[a.draft.Conversation]; p != nil && p.kind != Room {
			pairs = append(pairs, []int64{int64(a.draft.Conversation), t.people[a.draft.From.ID]})
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	table, args := storage.Numbers(pairs)
	return storage.Each(ctx, t.q, `SELECT m.conversation, m.person FROM `+table+` AS v CROSS JOIN members m
		WHERE m.person = v.column2 AND m.conversation = v.column1`, args, func(scan func(...any) error) error {
		var r reader
		err := scan(&r.conversation, &r.person)
		t.members[r] = true
		return err
	})
}

func (t *transaction) findSent(ctx context.Context) (err error) {
	t.sent = make(map[int64]int)
	var nonces []int64
	for _, a := range t.batch.drafts {
		if a.nonce != 0 {
			nonces = append(nonces, a.nonce)
		}
	}
	if len(nonces) == 0 {
		return nil
	}
	placeholders, args := storage.List(nonces)
	t.sent, err = storage.Map[int64, int](ctx, t.q, `SELECT key, seq FROM sent WHERE key IN `+placeholders, args...)
	return err
}

// assignSeq turns a draft into a post with its conversation's next sequence number.
func (t *transaction) assignSeq(a *PendingAppend) outcome {
	d, p, sender := a.draft, t.locked[a.draft.Conversation], t.people[a.draft.From.ID]
	if p == nil {
		return outcome{err: ErrNotFound}
	}
	if p.kind != Room && !t.members[reader{d.Conversation, sender}] {
		return outcome{err: ErrForbidden}
	}
	post := Post{
		Conversation: d.Conversation, From: d.From, Time: d.Time.Truncate(time.Millisecond), Kind: d.Kind, Text: d.Text,
		Reply: d.Reply, Mentions: d.Mentions, Automatic: d.Automatic, Room: d.Room, Call: d.Call, Tag: d.Tag,
		Members: d.Members, MentionNames: d.MentionNames, Removed: d.Removed, Readers: d.Readers, Imported: d.Imported,
	}
	seq, ok := t.sent[a.nonce]
	if ok && a.nonce != 0 {
		post.Seq = seq
		return outcome{post: post, repeated: true}
	}
	if err := t.cooldowns.check(d); err != nil {
		return outcome{err: err}
	}
	if post.Files, ok = t.takeFiles(d); !ok {
		return outcome{err: ErrNoFile}
	}
	t.cooldowns.start(d)
	p.posted = true
	p.last++
	p.changes++
	p.lastAt = max(p.lastAt, d.Time.UnixMilli())
	post.Seq, post.Change = p.last, p.changes
	if post.Reply < 0 || post.Reply >= post.Seq {
		post.Reply = 0
	}
	if a.nonce != 0 {
		t.sent[a.nonce] = post.Seq
		t.nonces = append(t.nonces, a.nonce, int64(d.Conversation), post.Seq, today())
	}
	t.markRead(reader{d.Conversation, sender}, post.Seq)
	if d.Follow {
		t.followers = append(t.followers, []int64{sender, int64(d.Conversation)})
	}
	if len(post.Files) > 0 {
		t.attached = append(t.attached, attached{post, p.retention != 0})
	}
	if p.retention != 0 {
		t.addRows(a, post, sender, p.kind)
	}
	return outcome{post: post}
}

// attached is a post with files.
type attached struct {
	Post

	retained bool
}

// takeFiles claims a draft's files, so that no other draft can attach them.
func (t *transaction) takeFiles(d Draft) (files []filedb.File, ok bool) {
	for _, id := range d.Files {
		f, free := t.files[id]
		if !free || f.Owner != d.From.ID || f.Recording != nil && !d.Recording {
			return nil, false
		}
		files = append(files, f.File)
	}
	for _, id := range d.Files {
		delete(t.files, id)
	}
	return files, true
}

// markRead advances a read position.
func (t *transaction) markRead(r reader, seq int) { t.read[r] = max(t.read[r], seq) }

// addRows adds a post's rows. IDs are assigned in insert.
func (t *transaction) addRows(a *PendingAppend, p Post, sender int64, kind Kind) {
	t.posts = append(t.posts, int64(p.Conversation), p.Seq, p.Change, int64(0), sender, p.Time.UnixMilli(), p.Text,
		detailsOf(p), quietOf(p))
	mentioned := keysOf(slices.Concat(p.Mentions, p.Members), t.people)
	for _, key := range mentioned {
		t.mentions = append(t.mentions, int64(p.Conversation), key, p.Seq)
	}
	if kind == Room {
		t.roomMentions = append(t.roomMentions, newFollowers(p, t.people, p.Seq-1)...)
	}
	if key, named := t.people[subjectOf(p.Removed, p.Readers)]; named { // so that erasing that user finds the post
		mentioned = append(mentioned, key)
	}
	t.entries = append(
		t.entries,
		entry{
			conversation: p.Conversation,
			seq:          p.Seq,
			words:        wordsOf(a, p) + metaTokens(p.Conversation, sender, mentioned),
		},
	)
}

// wordsOf returns a post's search tokens. Those of the text alone were computed before the transaction.
func wordsOf(a *PendingAppend, p Post) string {
	if len(p.Files) == 0 {
		return a.words
	}
	return strings.Join(tokenizer.Tokens(p.searchText()), " ")
}

// today returns the days since the Unix epoch.
func today() int64 { return time.Now().Unix() / int64(24*time.Hour/time.Second) }

// keysOf returns the distinct keys of the mentioned users that exist. The key 0 means everyone.
func keysOf(mentions []string, people map[string]int64) []int64 {
	var keys []int64
	for _, id := range mentions {
		key, ok := people[id]
		if id == Everyone {
			key, ok = 0, true
		}
		if ok {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

const (
	columnsOfPosts    = 9
	idColumn          = 3
	insertPosts       = `INSERT INTO posts (conversation, seq, change, id, sender, at, body, details, quiet, reactions)`
	insertMentions    = `INSERT INTO mentions (conversation, person, seq)`
	insertSent        = `INSERT INTO sent (key, conversation, seq, day)`
	placeholderColumn = "$"
)

// insert writes the rows of all posts.
func (t *transaction) insert(ctx context.Context) error {
	if len(t.entries) > 0 {
		id, err := t.store.index.reserve(ctx, t.q, len(t.entries))
		if err != nil {
			return fmt.Errorf("reserve post IDs: %w", err)
		}
		for i := range t.entries {
			t.entries[i].id = id + int64(i)
			t.posts[i*columnsOfPosts+idColumn] = t.entries[i].id
		}
		columns := append(columnsOf(columnsOfPosts-1), placeholderColumn+", ''")
		if err := storage.Insert(ctx, t.q, insertPosts, columns, t.posts); err != nil {
			return fmt.Errorf("insert posts: %w", err)
		}
		if err := t.store.index.add(ctx, t.q, t.entries); err != nil {
			return err
		}
	}
	if err := storage.Insert(ctx, t.q, insertMentions, columnsOf(3), t.mentions); err != nil {
		return fmt.Errorf("insert mentions: %w", err)
	}
	if err := follow(ctx, t.q, t.roomMentions); err != nil {
		return err
	}
	if err := addFollowers(ctx, t.q, t.followers); err != nil {
		return fmt.Errorf("add senders: %w", err)
	}
	if err := storage.Insert(ctx, t.q, insertSent, columnsOf(4), t.nonces); err != nil {
		return fmt.Errorf("insert nonces: %w", err)
	}
	for _, p := range t.attached {
		if err := filedb.Attach(ctx, t.q, p.Files, int64(p.Conversation), p.Seq, p.retained); err != nil {
			return err
		}
	}
	if err := t.cooldowns.store(ctx, t.q); err != nil {
		return err
	}
	return t.update(ctx)
}

func columnsOf(n int) []string { return slices.Repeat([]string{placeholderColumn}, n) }

// update writes the conversation counters and read positions.
func (t *transaction) update(ctx context.Context) error {
	var rows [][]int64
	for id, p := range t.locked {
		if p.posted {
			var followFrom int64
			if p.private {
				followFrom = int64(p.last)
			}
			rows = append(rows, []int64{int64(id), int64(p.last), p.lastAt, int64(p.changes), followFrom})
		}
	}
	if err := updateAll(
		ctx,
		t.q,
		rows,
		`UPDATE conversations SET last_seq = v.column2, last_at = v.column3, changes = v.column4,
		follow_from = CASE v.column5 WHEN 0 THEN follow_from ELSE v.column5 END
		FROM %s AS v WHERE conversations.id = v.column1`,
	); err != nil {
		return fmt.Errorf("update conversations: %w", err)
	}
	rows = rows[:0]
	for r, seq := range t.read {
		rows = append(rows, []int64{int64(r.conversation), r.person, int64(seq)})
	}
	return advanceReadPositions(ctx, t.q, rows)
}

// updateAll runs a query for each chunk of rows, substituted as a table.
func updateAll(ctx context.Context, q storage.Querier, rows [][]int64, query string) error {
	for from, to := range storage.Chunks(len(rows)) {
		table, args := storage.Numbers(rows[from:to])
		if _, err := q.ExecContext(ctx, fmt.Sprintf(query, table), args...); err != nil {
			return err
		}
	}
	return nil
}

// metaTokens returns the index tokens for a post's conversation, sender and mentions. They cannot collide with words,
// which have no underscores.
func metaTokens(id ID, sender int64, mentioned []int64) string {
	var text strings.Builder
	text.WriteString(" " + markConversation + id.String() + " " + markSender + strconv.FormatInt(sender, 10))
	for _, key := range mentioned {
		text.WriteString(" " + markMentioned + strconv.FormatInt(key, 10))
	}
	return text.String()
}
