package conversation

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/chat/whisper"
)

// pendingPost is a message being stored and delivered.
type pendingPost struct {
	posts  *Service
	from   caller.Caller
	device *device
	draft  postdb.Draft
	scope  scope

	participant string         // sender's participant ID in the room, for chat-only clients
	pending     string         // temporary ID during a database outage
	to          string         // recipient's user ID, until the conversation is resolved
	bufferKey   idempotencyKey // key in outageBuffer.results while buffered
	unavailable bool           // the conversation lookup failed with an outage

	whisper   *whisper.Whisper // for direct messages: the form for clients without conversation support
	delivered atomic.Bool      // a device has acknowledged it
}

// newPendingPost validates a message.
func (p *Service) newPendingPost(c caller.Caller, text, nonce string, files ...string) (*pendingPost, error) {
	d, err := p.deviceOf(c)
	if err != nil {
		return nil, err
	}
	if err := checkText(text, len(files)); err != nil {
		return nil, err
	}
	if err := caller.CheckNonce(nonce); err != nil {
		return nil, err
	}
	if nonce == "" {
		// The write may be retried, so it needs a nonce. Client nonces cannot have this prefix.
		nonce = "\x01" + rand.Text()
	}
	s := &pendingPost{posts: p, from: c, device: d}
	s.draft = postdb.Draft{From: caller.PersonOf(c.Identity), Kind: postdb.KindText, Text: text, Nonce: nonce, Time: c.Received, Tag: s, Files: files, Automatic: c.Bot}
	return s, nil
}

// postOutcome is the result of sending a message.
type postOutcome struct {
	post     postdb.Post
	pending  string // empty once persisted
	repeated bool   // duplicate nonce
}

// inOrder runs f once the device's earlier messages are queued in their conversations. f may call next as soon as later
// messages can proceed.
func (s *pendingPost) inOrder(f func(ctx context.Context, next func()) (any, error)) caller.Continuation {
	ready, next := s.device.order.enqueue()
	return func() (any, error) {
		defer next()
		select {
		case <-ready:
			return f(s.posts.ctx, next)
		case <-s.posts.ctx.Done():
			return nil, s.posts.ctx.Err()
		}
	}
}

// persist stores and publishes the message. During a database outage it is delivered to connected users and stored
// later. queued is called once later messages can proceed.
func (s *pendingPost) persist(ctx context.Context, queued func()) (postOutcome, error) {
	p := s.posts
	if p.outage.active() || p.outage.recentlyFailed() {
		return p.outage.buffer(s)
	}
	if s.scope.kind == postdb.Room {
		p.syncWebhooks(ctx, s.scope.room)
		defer s.device.beginStoring()()
	}
	appending := p.store.Append(s.draft)
	queued()
	post, repeated, err := appending.Wait(ctx)
	if errors.Is(err, storage.ErrUnavailable) {
		p.outage.setCause(err)
		return p.outage.buffer(s)
	}
	if err != nil {
		return postOutcome{}, toProtocolError(err)
	}
	if repeated { // new messages are cached on commit
		p.outage.cacheResult(s, post)
	}
	return postOutcome{post: post, repeated: repeated}, nil
}

// writeOutbox queues deliveries for new messages, in the same transaction.
func (p *Service) writeOutbox(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	return errors.Join(p.enqueueWhispers(ctx, q, posts), p.enqueueWebhooks(ctx, q, posts))
}

// enqueueWhispers records direct messages that no device has acknowledged yet.
func (p *Service) enqueueWhispers(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	var whispers []whisper.Whisper
	for _, post := range posts {
		if s, ok := post.Tag.(*pendingPost); ok && s.whisper != nil && !s.delivered.Load() {
			whispers = append(whispers, s.whisperOf(post))
		}
	}
	return p.Inbox.AddInTx(ctx, q, whispers)
}

// committed publishes new messages. The store calls it in each conversation's order.
func (p *Service) committed(posts []postdb.Post) {
	p.wakeWebhooks()
	for _, post := range posts {
		if s, ok := post.Tag.(*pendingPost); ok {
			p.outage.cacheResult(s, post)
			p.Notifier().Posted(post, s.from.QuotaKey.Network)
			p.publish(s.event(post))
			p.previews.schedule(post, s.scope, s.from.QuotaKey)
			if post.Kind == postdb.KindText && !post.Automatic {
				p.OnMessage(post, s.scope.room, s.scope.users)
			}
		}
	}
}

// event returns the event for a stored or buffered message.
func (s *pendingPost) event(post postdb.Post) event {
	o := postOnWire(post)
	o.Pending = s.pending
	e := event{Conversation: post.Conversation, Room: s.scope.room, Except: s.from.Session, Frame: postFrame(o)}
	if s.pending != "" {
		e.Except = "" // the sender needs the final seq too
	}
	if s.scope.room == "" {
		e.Users = union(s.scope.users...)
		return e
	}
	e.Users = union(post.Mentions...)
	e.Chat = objects.ChatNotice(chatOnWire(o, s.participant))
	e.Last, e.LastAt = post.Seq, caller.Millis(post.Time)
	return e
}

// postedObject is a PostResult of the protocol: the acknowledgment of a sent message.
type postedObject struct {
	// The message's sequence number.
	Seq    int `json:"seq"`
	Change int `json:"change"`
	// Unix time in milliseconds.
	Time int64 `json:"time"`
	// Set if the message is not stored yet. It arrives again later with a `seq` and this ID.
	Pending string `json:"pending,omitempty"`

	Files []filedb.File `json:"files,omitempty"`
}

type postParams struct {
	Conversation string `json:"conversation"`
	// Optional if `files` is set.
	Text *string `json:"text,omitempty"`
	// The IDs of uploaded files.
	Files []string `json:"files,omitempty"`
	// The `seq` of the message being replied to.
	Reply int `json:"reply,omitempty"`
	// User IDs, or `group:` and a group's ID. Room hosts can use `*` for everyone.
	Mentions []string `json:"mentions,omitempty"`
	// Marks the message as sent by a bot or integration.
	Automatic bool `json:"automatic,omitempty"`
	// An idempotency key. Repeating it returns the same result and sends nothing.
	Nonce string `json:"nonce,omitempty"`
}

// post sends a message to a conversation.
func (p *Service) post(_ context.Context, c caller.Caller, in postParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	text := ""
	switch {
	case in.Text != nil:
		text = *in.Text
	case len(in.Files) == 0:
		return nil, wire.InvalidParams("text is required")
	}
	if err := checkMentions(in.Mentions); err != nil {
		return nil, err
	}
	if err := checkFiles(in.Files); err != nil {
		return nil, err
	}
	s, err := p.newPendingPost(c, text, in.Nonce, in.Files...)
	if err != nil {
		return nil, err
	}
	if err := p.admit(c, text); err != nil {
		return nil, err
	}
	s.draft.Conversation, s.draft.Reply, s.draft.Automatic = id, in.Reply, in.Automatic || c.Bot
	return s.inOrder(func(ctx context.Context, next func()) (any, error) {
		var err error
		if s.scope, err = p.resolveScope(ctx, c, s.device, id); err != nil {
			return nil, err
		}
		if err := p.mayWrite(c, s.scope); err != nil {
			return nil, err
		}
		s.draft.Mentions = p.effectiveMentions(c, s.scope, in.Mentions)
		if s.scope.kind == postdb.Direct {
			return s.postDirect(ctx)
		}
		s.participant = participantIn(c, s.scope.room)
		done, err := s.persist(ctx, next)
		return done.onWire(), err
	}), nil
}

// postDirect sends a direct message, also to devices that only support whispers.
func (s *pendingPost) postDirect(ctx context.Context) (any, error) {
	to := s.scope.other(s.from.User.ID)
	if err := s.from.MayWhisper(to); err != nil {
		return nil, err
	}
	s.address(to)
	done, err := s.persist(ctx, func() {})
	if err != nil {
		return nil, err
	}
	if sent, err := s.sendWhisper(ctx, done.post, !done.repeated); err == nil {
		sent.Release() // the message is stored, so there is no need to wait for delivery
	}
	return done.onWire(), nil
}

// Whisper serves the whisper method: a direct message whose result reports delivery.
func (p *Service) Whisper(c caller.Caller, to, text, nonce string, files []string) (caller.Continuation, error) {
	if err := checkFiles(files); err != nil {
		return nil, err
	}
	s, err := p.newPendingPost(c, text, nonce, files...)
	if err != nil {
		return nil, err
	}
	return s.inOrder(func(ctx context.Context, next func()) (any, error) {
		var found postdb.Conversation
		var done postOutcome
		persisted := false
		s.address(to)
		err := p.outage.try(ctx, func(ctx context.Context) (err error) {
			found, persisted, err = p.direct(ctx, caller.PersonOf(c.Identity), to, c.QuotaKey.Network)
			return err
		})
		switch {
		case errors.Is(err, storage.ErrUnavailable) && len(files) > 0:
			return nil, toProtocolError(err)
		case errors.Is(err, storage.ErrUnavailable):
			s.unavailable = true
			persisted = p.outage.bufferUnresolved(s, to) // delivered to connected devices either way
		case err != nil:
			return nil, err
		case persisted:
			if err := p.admit(c, text); err != nil {
				return nil, err
			}
			s.scope, s.draft.Conversation, s.draft.Room = scopeOf(found), found.ID, c.Seat.RoomWith(to)
			p.introduce(ctx, found)
			if done, err = s.persist(ctx, func() {}); err != nil {
				return nil, err
			}
		case len(files) > 0:
			return nil, wire.Forbidden("messages between guests are not stored and cannot have files")
		}
		sent, err := s.sendWhisper(ctx, done.post, persisted && !done.repeated)
		if err != nil {
			if persisted {
				return s.stored(), nil
			}
			return nil, err
		}
		defer sent.Release()
		next()
		result, err := sent.Wait(ctx)
		s.delivered.Store(err == nil && result.Status == "delivered")
		if err != nil && persisted {
			return s.stored(), nil
		}
		return result, err
	}), nil
}

// stored is the result for a whisper that is stored but unacknowledged.
func (s *pendingPost) stored() whisper.Result {
	return whisper.Result{
		ID: s.whisper.ID, Time: s.whisper.Time.UnixMilli(), Status: "stored",
	}
}

// address prepares the whisper form of the message, for devices without conversation support.
func (s *pendingPost) address(to string) {
	s.whisper = &whisper.Whisper{
		ID: whisper.ID(s.from.User.ID, to, s.draft.Nonce), From: s.from.User.ID, FromName: s.from.User.Name, To: to, Text: s.draft.Text,
		Room: s.from.Seat.RoomWith(to), Origin: s.posts.Hub.Nodes.Self().Name, Time: s.from.Received, Network: s.from.QuotaKey.Network,
	}
}

// whisperOf returns the whisper for a message, which may not be stored yet.
func (s *pendingPost) whisperOf(post postdb.Post) whisper.Whisper {
	m := *s.whisper
	m.Text = withFiles(m.Text, post.Files)
	if post.Seq > 0 {
		m.Conversation, m.Seq, m.Time = post.Conversation.String(), post.Seq, post.Time
	}
	return m
}

// sendWhisper delivers the message to devices that use whispers.
func (s *pendingPost) sendWhisper(ctx context.Context, post postdb.Post, persisted bool) (*whisper.Outgoing, error) {
	return s.posts.Whispers.Send(ctx, s.whisperOf(post), persisted, s.from.QuotaKey)
}

func (d postOutcome) onWire() postedObject {
	return postedObject{Seq: d.post.Seq, Change: d.post.Change, Time: caller.Millis(d.post.Time), Pending: d.pending, Files: d.post.Files}
}

// other returns the other member of a direct conversation.
func (at scope) other(than string) string {
	for _, user := range at.users {
		if user != than {
			return user
		}
	}
	return than
}

// introduce notifies the members of a conversation that has no messages yet.
func (p *Service) introduce(ctx context.Context, c postdb.Conversation) {
	if c.Last > 0 || c.Kind == postdb.Room {
		return
	}
	for _, who := range c.People {
		view, member, err := p.store.Get(ctx, c.ID, who.ID)
		if err != nil || !member {
			continue
		}
		p.publish(event{
			Conversation: c.ID, Users: []string{who.ID},
			Frame: noticeConversation.Frame(conversationResult{conversationOnWire(view)}),
		})
	}
}

// Call is a finished one-to-one call.
type Call struct {
	ID       string
	From     identity.User
	To       string // user ID
	Media    string
	State    string
	Duration time.Duration // since it was accepted, if known
}

// RecordCall adds a missed or ended call to the two users' conversation.
func (p *Service) RecordCall(c Call) {
	p.Tasks.Go(func() {
		ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
		defer cancel()
		s := &pendingPost{posts: p, to: c.To}
		s.draft = postdb.Draft{
			From: person.Person{ID: c.From.ID, Name: c.From.Name, Guest: strings.HasPrefix(c.From.ID, guestPrefix)},
			Kind: postdb.KindCall, Nonce: "\x01" + c.ID, Time: time.Now(), Tag: s,
			Call: &postdb.Call{Media: c.Media, State: c.State, Duration: c.Duration},
		}
		if p.outage.active() { // must not overtake buffered messages
			p.outage.bufferUnresolved(s, c.To)
			return
		}
		from, known, err := p.lookUp(ctx, c.From.ID)
		if known {
			s.draft.From.Guest = from.Guest
		}
		persisted := false
		if err == nil {
			persisted, err = s.resolve(ctx)
		}
		if persisted {
			_, _, err = p.store.Append(s.draft).Wait(ctx)
		}
		if errors.Is(err, storage.ErrUnavailable) {
			p.outage.bufferUnresolved(s, c.To)
		} else if err != nil {
			p.Log.Warn("failed to store call record", "call", c.ID, "err", err)
		}
	})
}

// RecordRefusedCall is like RecordCall, within the caller's rate limit for messages.
func (p *Service) RecordRefusedCall(by caller.Caller, c Call) {
	if p.admit(by, "") == nil {
		p.RecordCall(c)
	}
}

// callTimeout limits storing a call record.
const callTimeout = 10 * time.Second
