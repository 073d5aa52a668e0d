package conversation

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
)

const maxEmoji = 16 // code points, including joiners

// customEmoji matches a reaction with a custom emoji, which may be longer.
var customEmoji = regexp.MustCompile(`^:[a-z0-9_]{2,32}:$`)

// toProtocolError maps store errors to protocol errors.
func toProtocolError(err error) error {
	if early, is := errors.AsType[postdb.CooldownError](err); is {
		return slowModeError(early)
	}
	switch {
	case errors.Is(err, postdb.ErrNotFound):
		return wire.NotFound("message not found")
	case errors.Is(err, postdb.ErrNoFile):
		return wire.NotFound("%s", err)
	case errors.Is(err, postdb.ErrForbidden), errors.Is(err, postdb.ErrNotOwner), errors.Is(err, postdb.ErrWasRemoved),
		errors.Is(err, postdb.ErrStaysOut):
		return wire.Forbidden("%s", err)
	case errors.Is(err, whisper.ErrFull):
		return wire.Unavailable("%s", whisper.ErrFull)
	case errors.Is(err, postdb.ErrFull), errors.Is(err, postdb.ErrEmpty):
		return wire.Invalid("%s", err)
	}
	return err
}

// updatePost changes a message and publishes the result, as from sender; see [core.publish].
func (s *editor) updatePost(
	ctx context.Context, c caller.Caller, sender string, id postdb.ID, change func(scope) (postdb.Post, error),
) (any, error) {
	found, err := s.find(ctx, c, id)
	if err != nil {
		return nil, err
	}
	sc := scopeOf(found)
	post, err := change(sc)
	if err != nil {
		return nil, toProtocolError(err)
	}
	s.wakeWebhooks()
	e := postEvent(sharedPost(post), id, sc)
	e.Except = c.Session
	s.publish(sender, e)
	return postResult{s.readerIn(sc, c.Identity).post(post)}, nil
}

// publishRevision publishes an edited or deleted message, also to those whom it mentions or has mentioned.
func (s *editor) publishRevision(c caller.Caller, in postdb.Conversation, before, now postdb.Post) postObject {
	s.wakeWebhooks()
	s.Notifier().Changed(now.Conversation, now.Seq)
	e := revisionEvent(now, in, scopeOf(in))
	e.Except = c.Session
	s.toMentioned(&e, slices.Concat(before.Mentions, now.Mentions))
	s.publish(online.NoSender, e)
	return s.readerIn(scopeOf(in), c.Identity).post(now)
}

type editParams struct {
	seqParams

	Text string `json:"text"`

	mentionParams
}

type editResult struct {
	Post postObject `json:"post"`
	// The mentions that notify nobody.
	Unreached []unreachedObject `json:"unreached,omitempty"`
}

// edit changes the text of one of the caller's messages.
func (s *editor) edit(ctx context.Context, c caller.Caller, in editParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	if err := in.check(); err != nil {
		return nil, err
	}
	if err := checkText(in.Text, 1); err != nil { // the store checks whether the message has files
		return nil, err
	}
	if err := s.admit(c, in.Text); err != nil {
		return nil, err
	}
	return func() (any, error) {
		found, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		sc := scopeOf(found)
		if err := s.maySend(ctx, c, sc); err != nil {
			return nil, err
		}
		before, err := s.Message(ctx, in.Conversation, in.Seq)
		if err != nil {
			return nil, err
		}
		m := mentioning{in.mentionParams, in.Text, "", slices.Contains(before.Mentions, postdb.Here)}
		if author := s.authorOf(ctx, id, before.Reply); slices.Contains(before.Mentions, author) {
			m.repliesTo = author
		}
		mentions, err := s.resolveMentions(ctx, c, sc, m)
		if err != nil {
			return nil, err
		}
		post, newMentions, err := s.store.Edit(ctx, id, in.Seq, c.User.ID, in.Text, mentions.Mentioned)
		if err != nil {
			return nil, toProtocolError(err)
		}
		result := editResult{s.publishRevision(c, found, before, post), mentions.unreached}
		s.previews.schedule(post, sc, c.QuotaKey)
		s.notifyMentioned(ctx, post, newMentions)
		return result, nil
	}, nil
}

// notifyMentioned notifies users whom an edit mentions for the first time, as a new message would.
func (s *editor) notifyMentioned(ctx context.Context, post postdb.Post, newMentions []string) {
	if len(newMentions) == 0 {
		return
	}
	s.Notifier().Mentioned(post, newMentions)
	if slices.Contains(newMentions, postdb.Here) {
		return // there may be thousands, whose clients request their counts
	}
	for _, user := range newMentions {
		view, member, err := s.store.Get(ctx, post.Conversation, user)
		if err != nil || !member {
			continue // postdb.Everyone, or the client reloads its conversations on reconnect
		}
		one := []postdb.Conversation{view}
		if s.store.AddLatest(ctx, one) != nil {
			continue
		}
		s.publish(post.From.ID, event{
			Conversation: post.Conversation, Room: view.Room, Only: true, Users: []string{user},
			Frame: noticeConversation.Frame(conversationResult{conversationOnWire(one[0])}),
		})
	}
}

// remove deletes one of the caller's messages. Room hosts can delete any message.
func (s *editor) remove(ctx context.Context, c caller.Caller, in seqParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	seq := in.Seq
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if s.OnFilesReleased != nil {
			defer s.OnFilesReleased()
		}
		found, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		sc := scopeOf(found)
		moderator, err := s.moderates(ctx, c, sc, in)
		if err != nil {
			return nil, err
		}
		before, err := s.Message(ctx, in.Conversation, seq)
		if err != nil {
			return nil, err
		}
		post, err := s.store.Delete(ctx, id, seq, c.User.ID, moderator)
		if err != nil {
			return nil, toProtocolError(err)
		}
		return postResult{s.publishRevision(c, found, before, post)}, nil
	}, nil
}

type reactParams struct {
	seqParams

	// A Unicode emoji, or the `:name:` of a custom one.
	Emoji string `json:"emoji"`
	// Remove the reaction instead of adding it.
	Remove bool `json:"remove,omitempty"`
}

// react adds or removes an emoji reaction. A message can have up to 20 distinct emoji.
func (s *editor) react(ctx context.Context, c caller.Caller, in reactParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	emoji := in.Emoji
	if n := utf8.RuneCountInString(emoji); n < 1 || n > maxEmoji && !customEmoji.MatchString(emoji) {
		return nil, wire.Invalid("emoji has %d characters, must have 1 to %d", n, maxEmoji)
	}
	if err := identity.CheckName(emoji); err != nil {
		return nil, wire.Invalid("emoji is not printable")
	}
	if err := s.admit(c, emoji); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, c.User.ID, id, func(sc scope) (postdb.Post, error) {
			if err := sc.checkBlocks(c); err != nil {
				return postdb.Post{}, err
			}
			return s.store.React(ctx, id, in.Seq, caller.PersonOf(c.Identity), emoji, in.Remove)
		})
	}, nil
}

type removeReactionsParams struct {
	seqParams

	// Only those with this emoji.
	Emoji string `json:"emoji,omitempty"`
	// Only those of this user.
	User string `json:"user,omitempty"`
}

// removeReactions removes reactions from a message in a room, by default all. It is for the room's hosts and server
// moderators.
func (s *editor) removeReactions(
	ctx context.Context, c caller.Caller, in removeReactionsParams,
) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	if err := identity.CheckIdentifier("user", in.User); err != nil && in.User != "" {
		return nil, err
	}
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, online.NoSender, id, func(sc scope) (postdb.Post, error) {
			if sc.kind != postdb.Room {
				return postdb.Post{}, wire.Forbidden("others' reactions can be removed only in rooms")
			}
			if err := c.May(policy.ModerateMessages, caller.Target{Room: sc.room}); err != nil {
				return postdb.Post{}, err
			}
			return s.store.RemoveReactions(ctx, id, in.Seq, in.Emoji, in.User)
		})
	}, nil
}

type typingParams struct {
	Conversation string `json:"conversation"`
}

// Weight implements [caller.Weighted].
func (typingParams) Weight() int { return 0 }

// typing shows a typing indicator to others for 5 s. It can be sent as a notification.
func (s *editor) typing(_ context.Context, c caller.Caller, in typingParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	d, err := s.deviceOf(c)
	if err != nil {
		return nil, err
	}
	sc, known := s.cachedScope(c, d, id)
	if !known {
		return nil, errNoConversation
	}
	if err := sc.mayWrite(c); err != nil {
		return nil, err
	}
	if !d.allowTyping(c.Received) || s.typingLimit.Admit(c.Received, c.QuotaKey.Network) > 0 {
		return nil, nil
	}
	s.publish(
		c.User.ID,
		event{
			Conversation: id,
			Room:         sc.room,
			Users:        union(sc.users...),
			Except:       c.Session,
			Frame:        noticeTyping.Frame(typingEvent{id.String(), c.User}),
		},
	)
	return nil, nil
}
