package conversation

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/chat/whisper"
)

// pendingPost is a message being stored and delivered.
type pendingPost struct {
	service *core
	from    caller.Caller
	device  *device
	draft   postdb.Draft
	scope   scope

	mentions resolution

	participant string         // sender's participant ID in the room, for chat-only clients
	pending     string         // temporary ID during a database outage
	to          string         // recipient's user ID, until the conversation is resolved
	bufferKey   idempotencyKey // key in outageBuffer.results while buffered
	unavailable bool           // the conversation lookup failed with an outage

	erasedMentions []string // mentioned users who were erased while the message was buffered

	whisper   *whisper.Whisper // for direct messages: the form for clients without conversation support
	delivered atomic.Bool      // a device has acknowledged it
}

// newPendingPost validates a message.
func (s *Sending) newPendingPost(c caller.Caller, text, nonce string, files ...string) (*pendingPost, error) {
	d, err := s.deviceOf(c)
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
	p := &pendingPost{service: s.core, from: c, device: d}
	p.draft = postdb.Draft{
		From:      caller.PersonOf(c.Identity),
		Kind:      postdb.KindText,
		Text:      text,
		Nonce:     nonce,
		Time:      c.Received,
		Tag:       p,
		Files:     files,
		Automatic: c.Bot,
	}
	return p, nil
}

// postOutcome is the result of sending a message.
type postOutcome struct {
	post     postdb.Post
	pending  string // empty once persisted
	repeated bool   // duplicate nonce
}

// inOrder runs f once the device's earlier messages are queued in their conversations. f may call next as soon as later
// messages can proceed.
func (p *pendingPost) inOrder(f func(ctx context.Context, next func()) (any, error)) caller.Continuation {
	ready, next := p.device.order.enqueue()
	return func() (any, error) {
		defer next()
		select {
		case <-ready:
			return f(p.service.ctx, next)
		case <-p.service.ctx.Done():
			return nil, p.service.ctx.Err()
		}
	}
}

// persist stores and publishes the message. During a database outage it is delivered to connected users and stored
// later. queued is called once later messages can proceed.
func (p *pendingPost) persist(ctx context.Context, queued func()) (postOutcome, error) {
	s := p.service
	p.draft.Cooldown = p.cooldown()
	if s.outage.active() || s.outage.recentlyFailed() {
		return s.outage.buffer(p)
	}
	if p.scope.kind == postdb.Room {
		s.syncWebhooks(ctx, p.scope.room)
		defer p.device.beginStoring()()
	}
	appending := s.store.Append(p.draft)
	queued()
	post, repeated, err := appending.Wait(ctx)
	if errors.Is(err, storage.ErrUnavailable) {
		s.outage.setCause(err)
		return s.outage.buffer(p)
	}
	if err != nil {
		return postOutcome{}, toProtocolError(err)
	}
	if repeated { // new messages are cached on commit
		s.outage.cacheResult(p, post)
	}
	return postOutcome{post: post, repeated: repeated}, nil
}

// writeOutbox queues deliveries for new messages, in the same transaction.
func (s *core) writeOutbox(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	return errors.Join(s.enqueueWhispers(ctx, q, posts), s.enqueueWebhooks(ctx, q, posts))
}

// enqueueWhispers records direct messages that no device has acknowledged yet.
func (s *core) enqueueWhispers(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	var whispers []whisper.Whisper
	for _, post := range posts {
		if p, ok := post.Tag.(*pendingPost); ok && p.whisper != nil && !p.delivered.Load() {
			whispers = append(whispers, p.whisperOf(post))
		}
	}
	return s.Inbox.AddInTx(ctx, q, whispers)
}

// committed publishes new messages. The store calls it in each conversation's order.
func (s *core) committed(posts []postdb.Post) {
	s.wakeWebhooks()
	for _, post := range posts {
		if p, ok := post.Tag.(*pendingPost); ok {
			s.outage.cacheResult(p, post)
			s.outage.startCooldown(p.draft)
			s.Notifier().Posted(post, p.from.QuotaKey.Network)
			s.publish(online.NoSender, p.event(post))
			s.previews.schedule(post, p.scope, p.from.QuotaKey)
			if post.Kind == postdb.KindText && !post.Automatic {
				s.OnMessage(post, p.scope.room, p.scope.users)
			}
		}
	}
}

// event returns the event for a stored or buffered message.
func (p *pendingPost) event(post postdb.Post) event {
	o := sharedPost(post)
	o.Pending = p.pending
	e := postEvent(o, post.Conversation, p.scope)
	e.Except = p.from.Session
	if p.pending != "" {
		e.Except = "" // the sender needs the final seq too
	}
	if p.scope.room == "" {
		return e
	}
	if e.Author = post.From.ID; followsAll(p.from.Identity) {
		e.Users = []string{e.Author} // their other devices must not count it as unread
	}
	p.service.toMentioned(&e, post.Mentions)
	e.Chat = objects.ChatNotice(chatOnWire(o, p.participant))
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
	// The mentions that were accepted, including those found in the text.
	Mentions     []string      `json:"mentions,omitempty"`
	MentionNames []mentionName `json:"mentionNames,omitempty"`
	// The mentions that notify nobody.
	Unreached []unreachedObject `json:"unreached,omitempty"`
}

type postParams struct {
	Conversation string `json:"conversation"`
	// Optional if `files` is set.
	Text *string `json:"text,omitempty"`
	// The IDs of uploaded files.
	Files []string `json:"files,omitempty"`
	// The `seq` of the message being replied to. Its author is mentioned.
	Reply int `json:"reply,omitempty"`

	mentionParams

	// Marks the message as sent by a bot or integration.
	Automatic bool `json:"automatic,omitempty"`
	// An idempotency key. Repeating it returns the same result and sends nothing.
	Nonce string `json:"nonce,omitempty"`
}

// post sends a message to a conversation.
func (s *Sending) post(_ context.Context, c caller.Caller, in postParams) (caller.Continuation, error) {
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
	if err := in.check(); err != nil {
		return nil, err
	}
	if err := checkFiles(in.Files); err != nil {
		return nil, err
	}
	p, err := s.newPendingPost(c, text, in.Nonce, in.Files...)
	if err != nil {
		return nil, err
	}
	if err := s.admit(c, text); err != nil {
		return nil, err
	}
	p.draft.Conversation, p.draft.Reply, p.draft.Automatic = id, in.Reply, in.Automatic || c.Bot
	return p.inOrder(func(ctx context.Context, next func()) (any, error) {
		var err error
		if p.scope, err = s.resolveScope(ctx, c, p.device, id); err != nil {
			return nil, err
		}
		if p.mentions, err = s.resolveMentions(ctx, c, p.scope, mentioning{
			mentionParams: in.mentionParams, text: text, repliesTo: s.authorOf(ctx, id, in.Reply),
		}); err != nil {
			return nil, err
		}
		p.draft.Mentions, p.draft.Members = p.mentions.Mentions, p.mentions.Members
		p.draft.MentionNames = p.mentions.Names
		if p.scope.kind == postdb.Direct {
			return p.postDirect(ctx)
		}
		p.participant = participantIn(c, p.scope.room)
		done, err := p.persist(ctx, next)
		return p.onWire(done), err
	}), nil
}

// postDirect sends a direct message, also to devices that only support whispers.
func (p *pendingPost) postDirect(ctx context.Context) (any, error) {
	p.address(p.scope.other(p.from.User.ID))
	done, err := p.persist(ctx, func() {})
	if err != nil {
		return nil, err
	}
	if sent, err := p.sendWhisper(ctx, done.post, !done.repeated); err == nil {
		sent.Release() // the message is stored, so there is no need to wait for delivery
	}
	return p.onWire(done), nil
}

// Whisper serves the whisper method: a direct message whose result reports delivery.
func (s *Sending) Whisper(c caller.Caller, to, text, nonce string, files []string) (caller.Continuation, error) {
	if err := checkFiles(files); err != nil {
		return nil, err
	}
	p, err := s.newPendingPost(c, text, nonce, files...)
	if err != nil {
		return nil, err
	}
	return p.inOrder(func(ctx context.Context, next func()) (any, error) {
		if err := s.mayMessage(ctx, c, to); err != nil {
			return nil, err
		}
		var found postdb.Conversation
		var done postOutcome
		persisted := false
		p.address(to)
		p.whisper.Refusable = true
		err := s.outage.try(ctx, func(ctx context.Context) (err error) {
			found, persisted, err = s.direct(ctx, caller.PersonOf(c.Identity), to, c.QuotaKey.Network)
			return err
		})
		switch {
		case errors.Is(err, storage.ErrUnavailable) && len(files) > 0:
			return nil, toProtocolError(err)
		case errors.Is(err, storage.ErrUnavailable):
			p.unavailable = true
			persisted = s.outage.bufferUnresolved(p, to) // delivered to connected devices either way
		case err != nil:
			return nil, err
		case persisted:
			if err := s.admit(c, text); err != nil {
				return nil, err
			}
			p.scope, p.draft.Conversation, p.draft.Room = scopeOf(found), found.ID, c.Seat.RoomWith(to)
			s.introduce(ctx, c.User.ID, found)
			if done, err = p.persist(ctx, func() {}); err != nil {
				return nil, err
			}
		case len(files) > 0:
			return nil, wire.Forbidden("messages between guests are not stored and cannot have files")
		}
		sent, err := p.sendWhisper(ctx, done.post, persisted && !done.repeated)
		if err != nil {
			if persisted {
				return p.stored(), nil
			}
			return nil, err
		}
		defer sent.Release()
		next()
		result, err := sent.Wait(ctx)
		p.delivered.Store(err == nil && result.Status == "delivered")
		if err != nil && persisted {
			return p.stored(), nil
		}
		result.Unsaved = persisted && p.pending != "" && result.Status == "stored"
		return result, err
	}), nil
}

// stored is the result for a whisper that is stored but unacknowledged.
func (p *pendingPost) stored() whisper.Result {
	return whisper.Result{
		ID: p.whisper.ID, Time: p.whisper.Time.UnixMilli(), Status: "stored", Unsaved: p.pending != "",
	}
}

// address prepares the whisper form of the message, for devices without conversation support.
func (p *pendingPost) address(to string) {
	p.whisper = &whisper.Whisper{
		ID:       whisper.ID(p.from.User.ID, to, p.draft.Nonce),
		From:     p.from.User.ID,
		FromName: p.from.User.Name,
		To:       to,
		Text:     p.draft.Text,
		Room:     p.from.Seat.RoomWith(to),
		Origin:   p.service.Hub.Nodes.Self().Name,
		Time:     p.from.Received,
		Network:  p.from.QuotaKey.Network,
	}
}

// whisperOf returns the whisper for a message, which may not be stored yet.
func (p *pendingPost) whisperOf(post postdb.Post) whisper.Whisper {
	m := *p.whisper
	m.Text = withFiles(m.Text, post.Files)
	m.Refusable = m.Refusable && p.pending == "" // the sender of a buffered one has its result
	if post.Seq > 0 {
		m.Conversation, m.Seq, m.Time = post.Conversation.String(), post.Seq, post.Time
	}
	return m
}

// sendWhisper delivers the message to devices that use whispers.
func (p *pendingPost) sendWhisper(ctx context.Context, post postdb.Post, persisted bool) (whisper.Outgoing, error) {
	return p.service.Whispers.Send(ctx, p.whisperOf(post), persisted, p.from.QuotaKey)
}

func (p *pendingPost) onWire(o postOutcome) postedObject {
	return postedObject{
		Seq:     o.post.Seq,
		Change:  o.post.Change,
		Time:    caller.Millis(o.post.Time),
		Pending: o.pending,
		Files:   o.post.Files,

		Mentions:     p.mentions.accepted,
		MentionNames: namesOnWire(p.draft.MentionNames),
		Unreached:    p.mentions.unreached,
	}
}

// other returns the other member of a direct conversation.
func (sc scope) other(than string) string {
	for _, user := range sc.users {
		if user != than {
			return user
		}
	}
	return than
}

// introduce notifies the members of a conversation that has no messages yet, on behalf of a user.
func (s *core) introduce(ctx context.Context, by string, c postdb.Conversation) {
	if c.Last > 0 || c.Kind == postdb.Room {
		return
	}
	for _, who := range c.People {
		view, member, err := s.store.Get(ctx, c.ID, who.ID)
		if err != nil || !member {
			continue
		}
		s.publish(by, event{
			Conversation: c.ID, Users: []string{who.ID},
			Frame: noticeConversation.Frame(conversationResult{conversationOnWire(view)}),
		})
	}
}
