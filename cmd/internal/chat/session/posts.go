package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/cmd/internal/chat/plain"
	"hubbub/internal/task"
	"hubbub/signaling/client"
)

const (
	pageSize = 100 // messages per request
	// maxCatchUpPages limits the catch-up after a reconnect. The rest is available through [Session.History].
	maxCatchUpPages = 50
)

func sanitized[T any](v T) T {
	plain.Clean(&v)
	return v
}

// Explain returns a sanitized, user-facing description of err.
func Explain(err error) string {
	if e, ok := errors.AsType[*client.Error](err); ok {
		return cmp.Or(explainEncryption(e), plain.Line(e.Message))
	}
	if e, ok := errors.AsType[*client.CloseError](err); ok && e.Reason != "" {
		return plain.Line(e.Reason)
	}
	if errors.Is(err, client.ErrKeyLink) {
		return "it holds the key of an end-to-end encrypted room, which the server would see; --allow-key-links permits that"
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "request timed out"
	}
	return plain.Line(err.Error())
}

// do calls f with the current connection. It retries after a reconnect and after a Retry-After response, so f must be
// idempotent.
func (s *Session) do(ctx context.Context, f func(*client.Client) error) error {
	for {
		s.mu.Lock()
		conn, reconnected, ended := s.conn, s.reconnected, s.err
		s.mu.Unlock()
		if ended != nil {
			return ended
		}
		if conn == nil || !isClosed(reconnected) { // a new connection is not in the room yet
			select {
			case <-reconnected:
				continue
			case <-ctx.Done():
				return fmt.Errorf("wait for connection: %w", ctx.Err())
			}
		}
		err := f(conn)
		switch e, isResponse := errors.AsType[*client.Error](err); {
		case err == nil, ctx.Err() != nil:
			return err
		case isResponse && e.RetryAfter > 0:
			if task.Sleep(ctx, e.RetryAfter) != nil {
				return err
			}
		case isResponse:
			return err
		case conn.Err() == nil:
			return err // the request failed, not the connection
		default:
			if task.Sleep(ctx, minBackoff) != nil { // wait for run to notice the loss
				return err
			}
		}
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// History returns up to 100 messages before the given Seq, or the newest if it is 0, oldest first.
func (s *Session) History(ctx context.Context, channel string, before int) ([]Post, error) {
	p, known := s.Channel(channel)
	if !known {
		return nil, errors.New("conversation not found")
	}
	var posts []Post
	err := s.do(ctx, func(conn *client.Client) (err error) {
		switch {
		case p.Persistent():
			params := map[string]any{"conversation": channel, "limit": pageSize}
			if before > 0 {
				params["before"] = before
			}
			posts, err = s.posts(ctx, conn, params)
		case p.Kind == Room:
			posts, err = s.visibleMessages(ctx, conn, before)
		}
		return err
	})
	return posts, err
}

func (s *Session) posts(ctx context.Context, conn *client.Client, params map[string]any) ([]Post, error) {
	var raw []json.RawMessage
	if err := callField(ctx, conn, "posts", params, "posts", &raw); err != nil {
		return nil, err
	}
	posts := make([]Post, 0, len(raw))
	for _, r := range raw {
		post, err := decodePost(r)
		if err != nil {
			return nil, err
		}
		posts = append(posts, post)
	}
	return posts, nil
}

// visibleMessages returns a page of the joined room's history. It reads past hidden messages, because a shorter page
// means the start of the history.
func (s *Session) visibleMessages(ctx context.Context, conn *client.Client, before int) (posts []Post, _ error) {
	for range maxCatchUpPages {
		limit := pageSize - len(posts)
		page, err := s.messages(ctx, conn, client.HistoryParams{Before: before, Limit: limit})
		if err != nil || len(page) == 0 {
			return posts, err
		}
		s.remember(page)
		last := len(page) < limit
		before = page[0].Seq
		posts = append(slices.DeleteFunc(page, func(p Post) bool { return p.hidden }), posts...)
		if last || len(posts) >= pageSize {
			break
		}
	}
	return posts, nil
}

// remember adds messages of the joined room's history to its log.
func (s *Session) remember(posts []Post) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.roomLog == nil {
		return
	}
	for _, p := range posts {
		s.roomLog.put(p)
	}
}

func (s *Session) messages(ctx context.Context, conn *client.Client, params client.HistoryParams) ([]Post, error) {
	messages, err := conn.History(ctx, params)
	s.mu.Lock()
	defer s.mu.Unlock()
	posts := make([]Post, 0, len(messages))
	for _, m := range messages {
		posts = append(posts, s.open(m))
	}
	return posts, err
}

func (s *Session) catchUpAll(ctx context.Context, conn *client.Client) error {
	s.mu.Lock()
	ids := make([]string, 0, len(s.trackers))
	for id := range s.trackers {
		if p := s.channels[id]; p != nil && (p.Kind != Room || s.opened[p.Room] != "") {
			ids = append(ids, id)
		}
	}
	s.mu.Unlock()
	for _, id := range ids {
		if err := s.catchUp(ctx, conn, id); err != nil && !refused(err) {
			return err
		}
	}
	if err := s.syncRoom(ctx, conn); !refused(err) {
		return err
	}
	return nil
}

// catchUp fetches and emits a conversation's changes after the last contiguous one.
func (s *Session) catchUp(ctx context.Context, conn *client.Client, id string) error {
	for range maxCatchUpPages {
		s.mu.Lock()
		t, p := s.trackers[id], s.channels[id]
		if t == nil || p == nil || t.contiguous >= t.newest && len(t.ahead) == 0 {
			s.mu.Unlock()
			return nil
		}
		after := t.contiguous
		s.mu.Unlock()
		missed, err := s.posts(ctx, conn, map[string]any{"conversation": id, "changed": after, "limit": pageSize})
		if err != nil {
			return err
		}
		for _, post := range missed {
			s.mu.Lock()
			event := s.record(id, post)
			s.mu.Unlock()
			if event != nil {
				s.emit(ctx, event)
			}
		}
		s.mu.Lock()
		if len(missed) > 0 {
			t.skip(missed[len(missed)-1].Change)
		}
		if len(missed) < pageSize {
			t.skip(max(t.contiguous, t.newest))
		}
		s.mu.Unlock()
		if len(missed) < pageSize {
			return nil
		}
	}
	return nil
}

// Draft is a message to send.
type Draft struct {
	Text     string
	Reply    int
	Mentions []string
	// Nonce is the idempotency key. If empty, one is generated.
	Nonce string
}

// Send returns once the server has accepted the message. If Pending is set, the database is unavailable and the message
// is not stored yet.
func (s *Session) Send(ctx context.Context, channel string, d Draft) (Post, error) {
	p, known := s.Channel(channel)
	if !known {
		return Post{}, errors.New("conversation not found")
	}
	if d.Nonce == "" {
		d.Nonce = rand.Text()
	}
	post := Post{FromBot: s.cfg.Automatic, Post: client.Post{
		From: s.Hello().User, Kind: "text", Text: plain.Text(d.Text), Reply: d.Reply, Mentions: d.Mentions,
	}}
	err := s.do(ctx, func(conn *client.Client) error {
		if p.Persistent() {
			r, err := conn.Post(ctx, client.PostParams{
				Conversation:  channel,
				Text:          d.Text,
				Reply:         d.Reply,
				Mentions:      d.Mentions,
				ParseMentions: true,
				Automatic:     s.cfg.Automatic,
				Nonce:         d.Nonce,
			})
			post.Conversation, post.Seq, post.Change, post.Time, post.Pending = channel, r.Seq, r.Change, r.Time,
				r.Pending
			return err
		}
		return s.sendEphemeral(ctx, conn, p, d, &post)
	})
	if err != nil {
		return post, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := s.channels[channel]
	if at == nil {
		return post, nil
	}
	if p.Kind != Room && !p.Persistent() {
		post.Seq = at.Last + 1
		post.Change = post.Seq
	}
	if t := s.trackers[channel]; t != nil && post.Seq > 0 {
		t.add(post.Change, time.Now())
	}
	if post.ID != "" && p.Room == s.joinedRoom {
		s.roomLog.deliver(post)
	}
	at.Last, at.LastAt = max(at.Last, post.Seq), max(at.LastAt, post.Time)
	at.Read, at.Unread, at.Mentions = at.Last, 0, 0
	return post, nil
}

// OpenDirect opens the direct conversation with a user. Conversations between guests are ephemeral. In an end-to-end
// encrypted room, it opens the encrypted whispers with one of its participants instead.
func (s *Session) OpenDirect(ctx context.Context, with client.User) (Channel, error) {
	if p, encrypted := s.openEncryptedWhispers(with); encrypted {
		return p, nil
	}
	var raw json.RawMessage
	err := s.do(ctx, func(conn *client.Client) error {
		return callField(ctx, conn, "open_conversation", client.OpenParams{User: with.ID}, "conversation", &raw)
	})
	if err != nil && !refused(err) {
		return Channel{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		return *s.whisperChannel(with), nil // the first whisper shows whether this is allowed
	}
	p, err := s.setConversation(raw)
	if err != nil || p == nil {
		return Channel{}, err
	}
	return *p, nil
}

// Read marks the messages up to seq as read.
func (s *Session) Read(ctx context.Context, channel string, seq int) error {
	s.mu.Lock()
	p := s.channels[channel]
	if p == nil || seq <= p.Read && p.Unread == 0 {
		s.mu.Unlock()
		return nil
	}
	p.Read, p.Unread, p.Mentions = max(p.Read, seq), max(0, p.Last-seq), 0
	persistent := p.Persistent()
	s.mu.Unlock()
	if !persistent {
		return nil
	}
	return s.do(ctx, func(conn *client.Client) error { return conn.MarkRead(ctx, channel, seq) })
}

// Edit replaces the text of the user's own message. An empty text deletes it.
func (s *Session) Edit(ctx context.Context, post Post, text string, mentions []string) (Post, error) {
	return s.alter(ctx, post, func(conn *client.Client) (client.Post, error) {
		if text == "" {
			return conn.Delete(ctx, post.Conversation, post.Seq)
		}
		return conn.Edit(ctx, post.Conversation, post.Seq, text, mentions)
	})
}

// React toggles the user's emoji reaction on a message.
func (s *Session) React(ctx context.Context, post Post, emoji string) (Post, error) {
	mine := false
	for _, r := range post.Reactions {
		for _, user := range r.Users {
			mine = mine || r.Emoji == emoji && user == s.Hello().User.ID
		}
	}
	return s.alter(ctx, post, func(conn *client.Client) (client.Post, error) {
		return conn.React(ctx, post.Conversation, post.Seq, emoji, mine)
	})
}

func (s *Session) alter(ctx context.Context, post Post, f func(*client.Client) (client.Post, error)) (Post, error) {
	if post.Conversation == "" {
		return post, errors.New("not possible in an ephemeral conversation")
	}
	err := s.do(ctx, func(conn *client.Client) (err error) {
		post.Post, err = f(conn)
		return err
	})
	if err != nil {
		return post, err
	}
	post.Post = sanitized(post.Post)
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.trackers[post.Conversation]; t != nil {
		t.add(post.Change, time.Now())
	}
	return post, nil
}

// NotifyTyping sends a typing notification. It does not block.
func (s *Session) NotifyTyping(channel string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.channels[channel]; p != nil && p.Persistent() && s.conn != nil {
		_ = s.conn.NotifyTyping(channel) // not worth retrying
	}
}

// Search runs a full-text search and returns the newest matches first.
func (s *Session) Search(ctx context.Context, text string) ([]Post, error) {
	var found []Post
	err := s.do(ctx, func(conn *client.Client) error {
		posts, _, err := conn.Search(ctx, client.SearchParams{Text: text, Limit: pageSize})
		found = found[:0]
		for _, p := range posts {
			found = append(found, Post{Post: sanitized(p), FromBot: p.Automatic})
		}
		return err
	})
	return found, err
}

// Find returns the users whose name or login starts with name.
func (s *Session) Find(ctx context.Context, name string) ([]client.User, error) {
	var found []client.User
	err := s.do(ctx, func(conn *client.Client) error {
		people, err := conn.FindPeople(ctx, name)
		found = found[:0]
		for _, p := range people {
			found = append(found, client.User{ID: p.ID, Name: plain.Line(p.Name)})
		}
		return err
	})
	if refused(err) {
		return nil, nil // guests may not search
	}
	return found, err
}
