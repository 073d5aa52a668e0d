package conversation

import (
	"context"
	"errors"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/chat/conversation/postdb"
)

type changeParams struct {
	Conversation string `json:"conversation"`
	// The group's new name.
	Name *string `json:"name,omitempty"`
	// User IDs to add to a group.
	Add []string `json:"add,omitempty"`
	// User IDs to remove from a group. It is for the group's `owner`, who alone can add them again.
	Remove []string `json:"remove,omitempty"`
	// Which messages trigger notifications.
	Notify postdb.Notify `json:"notify,omitempty" enum:"all,mentions,nothing"`
	// With `add`: each new member gets a system message, which tells the others.
	Announce bool `json:"announce,omitempty"`
	Leave    bool `json:"leave,omitempty"`
	// With `leave`: nobody can add the caller to this group again for a day.
	StayOut bool `json:"stayOut,omitempty"`
}

// Weight implements [caller.Weighted]. Each new member is notified.
func (in changeParams) Weight() int { return max(1, min(len(in.Add), postdb.MaxMembers)) }

// Escalation implements [caller.Escalating].
func (in changeParams) Escalation(caller.Caller) policy.Action {
	if len(in.Remove) > 0 {
		return policy.RemoveFromGroupChat
	}
	if in.Name != nil || len(in.Add) > 0 {
		return policy.Write
	}
	return ""
}

// departing returns the users whom the change takes out of the conversation.
func (in changeParams) departing(by string) []string {
	if in.Leave {
		return []string{by}
	}
	return in.Remove
}

// change renames a group, adds or removes members, leaves a conversation, or sets its notification level.
func (s *membership) change(ctx context.Context, c caller.Caller, in changeParams) (caller.Continuation, error) {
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
	if err := in.checkRemoval(c.User.ID); err != nil {
		return nil, err
	}
	if err := mayAdd(c, add); err != nil {
		return nil, err
	}
	if err := s.admit(c, name); err != nil {
		return nil, err
	}
	return func() (any, error) {
		before, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		regroups := in.Name != nil || len(add)+len(in.Remove) > 0
		if before.Kind != postdb.Group && regroups {
			return nil, wire.Invalid("only groups can be renamed or have members added or removed")
		}
		if in.Name != nil {
			if err := s.mayRename(c, before); err != nil {
				return nil, err
			}
		}
		with, err := s.resolveUsers(ctx, add)
		if err != nil {
			return nil, err
		}
		change := postdb.Change{
			Name: in.Name, Add: with, Remove: in.Remove, Notify: in.Notify, Leave: in.Leave, StayOut: in.StayOut,
		}
		now, err := s.store.Change(ctx, id, c.User.ID, change)
		if err != nil {
			return nil, toProtocolError(err)
		}
		s.reportDeparted(before, in.departing(c.User.ID))
		one := []postdb.Conversation{now}
		if err := s.store.AddLatest(ctx, one); err != nil {
			return nil, err
		}
		now = one[0]
		switch {
		case now.Kind == postdb.Group && (regroups || change.Leave):
			s.notifyMembers(ctx, now, slices.Concat(scopeOf(before).users, scopeOf(now).users))
			s.announceRemovals(ctx, c, before, now, in.Remove)
			if in.Announce {
				s.announceAdditions(ctx, c, before, now)
			}
		case change.Leave:
			s.publish(online.NoSender, event{Conversation: id, Users: []string{c.User.ID}, Frame: leftFrame(id)})
		case change.Notify != "":
			e := event{Conversation: id, Users: []string{c.User.ID}, Except: c.Session}
			e.Frame = noticeConversation.Frame(conversationResult{conversationOnWire(now)})
			if now.Kind == postdb.Room {
				e.Notify = now.Notify
			}
			s.publish(online.NoSender, e)
		}
		return conversationResult{conversationOnWire(now)}, nil
	}, nil
}

// mayRename refuses a user whom a member has blocked, since the name would reach that member.
func (s *membership) mayRename(c caller.Caller, group postdb.Conversation) error {
	for _, member := range group.People {
		if s.Hub.FilterFor(member.ID).Drops(c.User.ID) {
			return c.May(policy.Write, caller.Target{Recipient: member.ID})
		}
	}
	return scopeOf(group).checkOwner(c)
}

// leftFrame notifies a user that they are no longer in a conversation.
func leftFrame(id postdb.ID) []byte {
	return noticeGone.Frame(goneEvent{goneObject{ID: id.String(), Left: true}})
}

// notifyMembers sends each user their own view of a changed group.
func (s *membership) notifyMembers(ctx context.Context, c postdb.Conversation, users []string) {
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
			one := []postdb.Conversation{view}
			_ = s.store.AddLatest(ctx, one) // the members matter more than the summary
			e.Frame = noticeConversation.Frame(conversationResult{conversationOnWire(one[0])})
		}
		s.publish(online.NoSender, e)
	}
}

func (in changeParams) checkRemoval(by string) error {
	if len(in.Remove) > postdb.MaxMembers {
		return wire.Invalid("remove has %d users, the maximum is %d", len(in.Remove), postdb.MaxMembers)
	}
	for _, user := range in.Remove {
		if err := identity.CheckIdentifier("remove", user); err != nil {
			return err
		}
		switch {
		case user == by:
			return wire.Invalid("remove contains the caller: use leave")
		case in.Leave:
			return wire.Invalid("remove and leave cannot be combined")
		case slices.Contains(in.Add, user):
			return wire.Invalid("user %q is in both add and remove", user)
		}
	}
	return nil
}

// announceRemovals dismisses the notifications of those who were removed, and posts a system message about each.
func (s *membership) announceRemovals(
	ctx context.Context,
	c caller.Caller,
	before, now postdb.Conversation,
	users []string,
) {
	for _, removed := range before.People {
		if !slices.Contains(users, removed.ID) {
			continue
		}
		s.Notifier().Read(removed.ID, "", now.ID, now.Last)
		_, _, err := s.store.Append(postdb.Draft{
			Conversation: now.ID,
			From:         caller.PersonOf(c.Identity),
			Text:         "Removed " + removed.Name + " from the group.",
			Removed:      &removed,
			Automatic:    true,
			Tag:          &pendingPost{service: s.core, scope: scopeOf(now)},
		}).Wait(ctx)
		if err != nil {
			s.Log.Warn("failed to post the removal of a group member", "conversation", now.ID, "err", err)
		}
	}
}

// announceAdditions posts a system message about each new member.
func (s *membership) announceAdditions(ctx context.Context, c caller.Caller, before, now postdb.Conversation) {
	earlier, sc := scopeOf(before).users, scopeOf(now)
	for _, user := range sc.users {
		if !slices.Contains(earlier, user) {
			s.postReadersChange(
				ctx,
				now.ID,
				sc,
				module.ReadersChange{By: c.Identity, Kind: module.ReaderAdded, User: user},
			)
		}
	}
}
