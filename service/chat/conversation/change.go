package conversation

import (
	"context"
	"errors"
	"slices"
	"unicode/utf8"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

const (
	maxMentions = 50
	maxEmoji    = 16 // code points, including joiners
)

// toProtocolError maps store errors to protocol errors.
func toProtocolError(err error) error {
	switch {
	case errors.Is(err, postdb.ErrNotFound):
		return wire.NotFound("message not found")
	case errors.Is(err, postdb.ErrNoFile):
		return wire.NotFound("%s", err)
	case errors.Is(err, postdb.ErrForbidden):
		return wire.Forbidden("%s", err)
	case errors.Is(err, postdb.ErrFull), errors.Is(err, postdb.ErrEmpty):
		return wire.Invalid("%s", err)
	}
	return err
}

func checkMentions(mentions []string) error {
	if len(mentions) > maxMentions {
		return wire.Invalid("mentions has %d users, the maximum is %d", len(mentions), maxMentions)
	}
	for _, user := range mentions {
		if user == postdb.Everyone {
			continue
		}
		if err := identity.CheckIdentifier("mentions", user); err != nil {
			return err
		}
	}
	return nil
}

// effectiveMentions filters a message's mentions. In a group only members count, and postdb.Everyone expands to all of
// them. In a room only a host can mention postdb.Everyone; the access of mentioned users is checked on delivery.
// A named group adds its members. Users who have blocked the sender are left out.
func (s *Service) effectiveMentions(c caller.Caller, sc scope, mentions []string) []string {
	mentions = s.scopedMentions(c, sc, s.Groups.ExpandMentions(c.Identity, mentions))
	return slices.DeleteFunc(mentions, func(user string) bool { return s.Privacy.HasBlocked(user, c.User.ID) })
}

func (s *Service) scopedMentions(c caller.Caller, sc scope, mentions []string) []string {
	if sc.kind != postdb.Room {
		if slices.Contains(mentions, postdb.Everyone) {
			return slices.Clone(sc.users)
		}
		return slices.DeleteFunc(slices.Clone(mentions),
			func(user string) bool { return !slices.Contains(sc.users, user) })
	}
	return slices.DeleteFunc(slices.Clone(mentions), func(user string) bool {
		return user == postdb.Everyone && !sc.isModeratedBy(c)
	})
}

type openParams struct {
	// The other user's ID, for a direct conversation.
	User string `json:"user,omitempty"`
	// The other members' IDs, for a new group.
	Users []string `json:"users,omitempty"`
	// The group's name.
	Name string `json:"name,omitempty"`
	// The name of a persistent room.
	Room *string `json:"room,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in openParams) Escalation(caller.Caller) policy.Action {
	if len(in.Users) > 1 || len(in.Users) == 1 && in.Name != "" {
		return policy.CreateGroupChat
	}
	return ""
}

// open returns a direct or room conversation, or creates a group of up to 50 members.
func (s *Service) open(ctx context.Context, c caller.Caller, in openParams) (caller.Continuation, error) {
	user, users, name := in.User, in.Users, in.Name
	d, err := s.deviceOf(c)
	if err != nil {
		return nil, err
	}
	if len(users) == 1 && name == "" {
		user, users = users[0], nil
	}
	switch {
	case in.Room != nil:
		return func() (any, error) { return s.openRoom(ctx, c, d, *in.Room) }, nil
	case user != "":
		if err := identity.CheckIdentifier("user", user); err != nil {
			return nil, err
		}
		if err := c.May(policy.OpenDirect, caller.Target{Recipient: user}); err != nil {
			return nil, err
		}
		return func() (any, error) { return s.openDirect(ctx, c, user) }, nil
	case len(users) == 0:
		return nil, wire.InvalidParams("one of user, users and room is required")
	}
	if err := checkGroup(name, users); err != nil {
		return nil, err
	}
	for _, other := range users {
		if err := c.May(policy.Whisper, caller.Target{Recipient: other}); err != nil {
			return nil, err
		}
	}
	if wait := s.unknownUserLimit.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	return func() (any, error) { return s.openGroup(ctx, c, users, name) }, nil
}

func checkGroup(name string, users []string) error {
	if len(users) >= postdb.MaxMembers {
		return wire.Invalid("a group can have at most %d members", postdb.MaxMembers)
	}
	for _, user := range users {
		if err := identity.CheckIdentifier("users", user); err != nil {
			return err
		}
	}
	if name == "" {
		return nil
	}
	if err := identity.CheckName(name); err != nil {
		return err
	}
	return nil
}

func (s *Service) openRoom(ctx context.Context, c caller.Caller, d *device, name string) (any, error) {
	room, persistent := s.Rooms.ConversationOf(name)
	if !persistent {
		return nil, wire.NotFound("room not found")
	}
	if err := s.mayRead(name, c); err != nil {
		return nil, err
	}
	id := room.ID
	if d.ReadsConversations {
		s.audience.open(id, d)
	}
	if err := s.follow(ctx, c, id); err != nil {
		return nil, err
	}
	return s.describe(ctx, c, id)
}

// follow adds a room to the caller's conversation list. Guests have no persistent list.
func (s *Service) follow(ctx context.Context, c caller.Caller, id postdb.ID) error {
	if c.Guest {
		return nil
	}
	return s.store.Follow(ctx, id, caller.PersonOf(c.Identity))
}

// describe returns a conversation that the caller may read, as a result.
func (s *Service) describe(ctx context.Context, c caller.Caller, id postdb.ID) (any, error) {
	found, err := s.find(ctx, c, id)
	if err != nil {
		return nil, err
	}
	one := []postdb.Conversation{found}
	if err := s.store.AddLatest(ctx, one); err != nil {
		return nil, err
	}
	return conversationResult{conversationOnWire(one[0])}, nil
}

func (s *Service) openDirect(ctx context.Context, c caller.Caller, user string) (any, error) {
	found, persisted, err := s.direct(ctx, caller.PersonOf(c.Identity), user, c.QuotaKey.Network)
	switch {
	case err != nil:
		return nil, err
	case !persisted:
		return nil, wire.Forbidden("messages between guests are not stored: use whisper")
	}
	return s.describe(ctx, c, found.ID)
}

// resolveUsers looks up users by ID. An unknown ID is an error, so that groups cannot be filled with nonexistent users.
func (s *Service) resolveUsers(ctx context.Context, users []string) ([]person.Person, error) {
	var known map[string]person.Seen
	err := s.Storage.Read(ctx, func(q storage.Querier) (err error) {
		known, err = person.GetAll(ctx, q, users)
		return err
	})
	if err != nil {
		return nil, err
	}
	found := make([]person.Person, 0, len(users))
	for _, user := range users {
		who, is := known[user]
		if !is {
			who.Person, is = s.connected(user)
		}
		if !is {
			return nil, wire.NotFound("user %q not found", user)
		}
		found = append(found, who.Person)
	}
	return found, nil
}

func (s *Service) openGroup(ctx context.Context, c caller.Caller, users []string, name string) (any, error) {
	with, err := s.resolveUsers(ctx, users)
	if err != nil {
		return nil, err
	}
	created, err := s.store.OpenGroup(ctx, caller.PersonOf(c.Identity), with, name)
	if err != nil {
		return nil, toProtocolError(err)
	}
	s.introduce(ctx, created)
	return s.describe(ctx, c, created.ID)
}

type changeParams struct {
	Conversation string `json:"conversation"`
	// The group's new name.
	Name *string `json:"name,omitempty"`
	// User IDs to add to a group.
	Add []string `json:"add,omitempty"`
	// Which messages trigger notifications.
	Notify postdb.Notify `json:"notify,omitempty" enum:"all,mentions,nothing"`
	Leave  bool          `json:"leave,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in changeParams) Escalation(caller.Caller) policy.Action {
	if in.Name != nil || len(in.Add) > 0 {
		return policy.Write
	}
	return ""
}

// change renames a group, adds members, leaves a conversation, or sets its notification level.
func (s *Service) change(ctx context.Context, c caller.Caller, in changeParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	name, add := "", in.Add
	if in.Name != nil {
		name = *in.Name
	}
	if err := checkGroup(name, add); err != nil {
		return nil, err
	}
	for _, user := range add {
		if err := c.May(policy.Whisper, caller.Target{Recipient: user}); err != nil {
			return nil, err
		}
	}
	if err := s.admit(c, name); err != nil {
		return nil, err
	}
	return func() (any, error) {
		before, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		if before.Kind != postdb.Group && (in.Name != nil || len(add) > 0) {
			return nil, wire.Invalid("only groups can be renamed or have members added")
		}
		with, err := s.resolveUsers(ctx, add)
		if err != nil {
			return nil, err
		}
		change := postdb.Change{Name: in.Name, Add: with, Notify: in.Notify, Leave: in.Leave}
		now, err := s.store.Change(ctx, id, c.User.ID, change)
		if err != nil {
			return nil, toProtocolError(err)
		}
		one := []postdb.Conversation{now}
		if err := s.store.AddLatest(ctx, one); err != nil {
			return nil, err
		}
		now = one[0]
		switch {
		case now.Kind == postdb.Group && (change.Name != nil || len(add) > 0 || change.Leave):
			s.notifyMembers(ctx, now, append(scopeOf(before).users, add...))
		case change.Leave:
			s.publish(event{Conversation: id, Users: []string{c.User.ID}, Frame: leftFrame(id)})
		}
		return conversationResult{conversationOnWire(now)}, nil
	}, nil
}

// leftFrame notifies a user that they are no longer in a conversation.
func leftFrame(id postdb.ID) []byte {
	return noticeGone.Frame(goneEvent{goneObject{ID: id.String(), Left: true}})
}

// notifyMembers sends each user their own view of a changed group.
func (s *Service) notifyMembers(ctx context.Context, c postdb.Conversation, users []string) {
	for _, user := range union(users...) {
		view, member, err := s.store.Get(ctx, c.ID, user)
		if err != nil && !errors.Is(err, postdb.ErrNotFound) { // a group is deleted when its last member leaves
			continue // the client reloads its conversations on reconnect
		}
		e := event{
			Conversation: c.ID,
			Users:        []string{user},
			People:       append([]string{}, scopeOf(view).users...),
			Frame:        leftFrame(c.ID),
		}
		if member {
			view.Latest = c.Latest
			e.Frame = noticeConversation.Frame(conversationResult{conversationOnWire(view)})
		}
		s.publish(e)
	}
}

// updatePost changes a message and publishes the result.
func (s *Service) updatePost(
	ctx context.Context, c caller.Caller, id postdb.ID, change func(scope) (postdb.Post, error),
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
	o := postOnWire(post)
	s.publish(event{Conversation: id, Room: sc.room, Users: union(sc.users...), Except: c.Session, Frame: postFrame(o)})
	return postResult{o}, nil
}

type editParams struct {
	seqParams

	Text string `json:"text"`
	// User IDs. Room hosts can use `*` for everyone.
	Mentions []string `json:"mentions,omitempty"`
}

// edit changes the text of one of the caller's messages.
func (s *Service) edit(ctx context.Context, c caller.Caller, in editParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	seq, text, mentions := in.Seq, in.Text, in.Mentions
	if err := checkMentions(mentions); err != nil {
		return nil, err
	}
	if err := checkText(text, 1); err != nil { // the store checks whether the message has files
		return nil, err
	}
	if err := s.admit(c, text); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, id, func(sc scope) (postdb.Post, error) {
			if err := sc.mayWrite(c); err != nil {
				return postdb.Post{}, err
			}
			post, newMentions, err := s.store.Edit(ctx, id, seq, c.User.ID, text, s.effectiveMentions(c, sc, mentions))
			if err != nil {
				return post, err
			}
			s.previews.schedule(post, sc, c.QuotaKey)
			s.Notifier().Changed(id, seq)
			s.notifyMentioned(ctx, post, newMentions)
			return post, nil
		})
	}, nil
}

// notifyMentioned notifies users whom an edit mentions for the first time, as a new message would.
func (s *Service) notifyMentioned(ctx context.Context, post postdb.Post, newMentions []string) {
	if len(newMentions) == 0 {
		return
	}
	s.Notifier().Mentioned(post, newMentions)
	for _, user := range newMentions {
		view, member, err := s.store.Get(ctx, post.Conversation, user)
		if err != nil || !member {
			continue // postdb.Everyone, or the client reloads its conversations on reconnect
		}
		one := []postdb.Conversation{view}
		if s.store.AddLatest(ctx, one) != nil {
			continue
		}
		s.publish(event{
			Conversation: post.Conversation, Room: view.Room, Only: true, Users: []string{user},
			Frame: noticeConversation.Frame(conversationResult{conversationOnWire(one[0])}),
		})
	}
}

// remove deletes one of the caller's messages. Room hosts can delete any message.
func (s *Service) remove(ctx context.Context, c caller.Caller, in seqParams) (caller.Continuation, error) {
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
		return s.updatePost(ctx, c, id, func(sc scope) (postdb.Post, error) {
			moderator := sc.isModeratedBy(c)
			post, err := s.store.Delete(ctx, id, seq, c.User.ID, moderator)
			if err == nil {
				s.Notifier().Changed(id, seq)
			}
			return post, err
		})
	}, nil
}

type reactParams struct {
	seqParams

	Emoji string `json:"emoji"`
	// Remove the reaction instead of adding it.
	Remove bool `json:"remove,omitempty"`
}

// react adds or removes an emoji reaction. A message can have up to 20 distinct emoji.
func (s *Service) react(ctx context.Context, c caller.Caller, in reactParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	emoji := in.Emoji
	if n := utf8.RuneCountInString(emoji); n < 1 || n > maxEmoji {
		return nil, wire.Invalid("emoji has %d characters, must have 1 to %d", n, maxEmoji)
	}
	if err := identity.CheckName(emoji); err != nil {
		return nil, wire.Invalid("emoji is not printable")
	}
	if err := s.admit(c, emoji); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, id, func(sc scope) (postdb.Post, error) {
			if err := sc.checkBlocks(c); err != nil {
				return postdb.Post{}, err
			}
			return s.store.React(ctx, id, in.Seq, caller.PersonOf(c.Identity), emoji, in.Remove)
		})
	}, nil
}

type typingParams struct {
	Conversation string `json:"conversation"`
}

// typing shows a typing indicator to others for 5 s. It can be sent as a notification.
func (s *Service) typing(_ context.Context, c caller.Caller, in typingParams) (caller.Continuation, error) {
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
