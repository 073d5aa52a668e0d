package conversation

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"hubbub/api/online"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

// GroupChat is what a group chat's call needs to know of it.
type GroupChat struct {
	Name    string
	Members []string // user IDs
	// Unmuted are the members who get its notifications.
	Unmuted []string
}

// group reads a group chat. Any other conversation, and any other spelling of its ID, is not found.
func (s *Calls) group(ctx context.Context, conversation string) (postdb.Conversation, error) {
	id, err := parseID(conversation)
	if err != nil || id.String() != conversation {
		return postdb.Conversation{}, errNoConversation
	}
	found, _, err := s.store.Get(ctx, id, "")
	if errors.Is(err, postdb.ErrNotFound) || err == nil && found.Kind != postdb.Group {
		return found, errNoConversation
	}
	return found, err
}

// GroupChat returns a group chat, or an error with the code 404. It does not check access.
func (s *Calls) GroupChat(ctx context.Context, conversation string) (GroupChat, error) {
	found, err := s.group(ctx, conversation)
	if err != nil {
		return GroupChat{}, err
	}
	unmuted, err := s.store.Unmuted(ctx, found.ID)
	return GroupChat{Name: found.Name, Members: scopeOf(found).users, Unmuted: unmuted}, err
}

// GroupChatsOf returns the IDs of a user's group chats.
func (s *Calls) GroupChatsOf(ctx context.Context, user string) ([]string, error) {
	ids, err := s.store.GroupsOf(ctx, user)
	conversations := make([]string, len(ids))
	for i, id := range ids {
		conversations[i] = id.String()
	}
	return conversations, err
}

// RecordJoin notes that a member takes part in a group chat's call, which is identified by its start in Unix
// milliseconds. The first such note, on any node, posts the call's record in the name of starter, and returns true.
func (s *Calls) RecordJoin(
	ctx context.Context, conversation string, start int64, starter, user string,
) (posted bool, _ error) {
	chat, err := s.group(ctx, conversation)
	if err != nil {
		return false, err
	}
	record, err := s.store.LastGroupCall(ctx, chat.ID, time.Time{})
	if errors.Is(err, postdb.ErrNotFound) || err == nil && record.Call.Start != start {
		record, posted, err = s.postGroupCall(ctx, chat, start, starter)
	}
	if err != nil {
		return false, err
	}
	return posted, s.reviseCall(ctx, chat, record, func(call *postdb.Call) (changed bool) {
		if slices.Contains(call.People, user) {
			return false
		}
		call.People = append(slices.Clone(call.People), user)
		return true
	})
}

func (s *Calls) postGroupCall(
	ctx context.Context, chat postdb.Conversation, start int64, starter string,
) (record postdb.Post, posted bool, _ error) {
	i := slices.IndexFunc(chat.People, func(member person.Person) bool { return member.ID == starter })
	if i < 0 {
		return record, false, errNoConversation
	}
	s.introduce(ctx, starter, chat)
	record, repeated, err := s.store.Append(postdb.Draft{
		Conversation: chat.ID,
		From:         chat.People[i],
		Kind:         postdb.KindCall,
		Call:         &postdb.Call{Media: "audio", State: postdb.CallEnded, Start: start, People: []string{starter}},
		Nonce:        "\x01call " + strconv.FormatInt(start, 10),
		Tag:          &pendingPost{service: s.core, scope: scopeOf(chat)},
	}).Wait(ctx)
	return record, !repeated, err
}

// HasUnendedCall reports whether a group chat's last call has no recorded end, as after a restart of the server.
func (s *Calls) HasUnendedCall(ctx context.Context, conversation string) (bool, error) {
	chat, err := s.group(ctx, conversation)
	if err != nil {
		return false, err
	}
	record, err := s.store.LastGroupCall(ctx, chat.ID, time.Time{})
	if errors.Is(err, postdb.ErrNotFound) {
		return false, nil
	}
	return err == nil && record.Call.Duration == 0, err
}

// ResumeCall continues the record of a group chat's call that has not ended, when its room has opened again at start.
// Without such a record, it does nothing.
func (s *Calls) ResumeCall(ctx context.Context, conversation string, start int64) error {
	chat, err := s.group(ctx, conversation)
	if err != nil {
		return err
	}
	record, err := s.store.LastGroupCall(ctx, chat.ID, time.Time{})
	if errors.Is(err, postdb.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return s.reviseCall(ctx, chat, record, func(call *postdb.Call) (changed bool) {
		if call.Duration != 0 || call.Start == start {
			return false
		}
		call.Start = start
		return true
	})
}

// RecordEnd notes that everybody had left a group chat's call at some time. It is idempotent.
func (s *Calls) RecordEnd(ctx context.Context, conversation string, at time.Time) error {
	chat, err := s.group(ctx, conversation)
	if err != nil {
		return err
	}
	record, err := s.store.LastGroupCall(ctx, chat.ID, at)
	if err != nil {
		return toProtocolError(err)
	}
	return s.reviseCall(ctx, chat, record, func(call *postdb.Call) (changed bool) {
		if call.Duration != 0 {
			return false
		}
		call.Duration = max(at.Sub(record.Time), time.Millisecond)
		return true
	})
}

// reviseCall changes and publishes a call's record, unless its author has deleted it.
func (s *Calls) reviseCall(
	ctx context.Context, chat postdb.Conversation, record postdb.Post, change func(*postdb.Call) (changed bool),
) error {
	now, changed, err := s.store.ReviseCall(ctx, chat.ID, record.Seq, change)
	if errors.Is(err, postdb.ErrNotFound) {
		return nil
	}
	if err == nil && changed {
		s.publish(online.NoSender, revisionEvent(now, chat, scopeOf(chat)))
	}
	return err
}

// reportDeparted passes on that users are no longer members of a group chat.
func (s *core) reportDeparted(from postdb.Conversation, users []string) {
	if from.Kind == postdb.Group && len(users) > 0 && s.OnDeparted != nil {
		s.OnDeparted(from.ID.String(), users)
	}
}
