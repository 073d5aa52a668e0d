package conversation

import (
	"context"
	"strconv"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

// readersObject is a ReadersChange of the protocol: what a system message says about who can read its conversation.
type readersObject struct {
	// What the message's author has done. `joined` is by an invitation, and `promoted` has made the room persistent.
	// Clients show `text` for a value that they do not know.
	Change string `json:"change" enum:"added,removed,joined,left,group_added,group_removed,enter,moderators_excluded,moderators_admitted,promoted"`
	// For `added` and `removed`.
	User *identity.User `json:"user,omitempty"`
	// The name of the user group, for `group_added` and `group_removed`.
	Group string `json:"group,omitempty"`
	// The room's setting, for `enter` and `promoted`.
	Enter string `json:"enter,omitempty" enum:"link,members,invited"`
	// The room's setting, for `promoted`. Absent for 0.
	Keep int `json:"keep,omitempty"`
	// For `promoted`: the messages from before are stored too. Otherwise they were discarded.
	KeptChat bool `json:"keptChat,omitempty"`
}

// readersOnWire returns nil for nil.
func readersOnWire(r *postdb.Readers) *readersObject {
	if r == nil {
		return nil
	}
	o := &readersObject{Change: r.Change, Group: r.Group, Enter: r.Enter, Keep: r.Keep, KeptChat: r.KeptChat}
	if r.User != "" {
		o.User = &identity.User{ID: r.User, Name: r.Name}
	}
	return o
}

// roomReadersChanged posts a system message about a change of a room's readers.
func (s *core) roomReadersChanged(ctx context.Context, change module.ReadersChange) {
	if room, persistent := s.Rooms.ConversationOf(change.Room); persistent {
		s.postReadersChange(ctx, room.ID, scope{kind: postdb.Room, room: change.Room}, change)
	}
}

func (s *core) postReadersChange(ctx context.Context, id postdb.ID, sc scope, change module.ReadersChange) {
	readers := postdb.Readers{
		Change: string(change.Kind), User: change.User, Group: change.Group, Enter: change.Enter, Keep: change.Keep,
		KeptChat: change.KeptChat,
	}
	var err error
	if change.User != "" {
		var named person.Person
		named, _, err = s.lookUp(ctx, change.User)
		readers.Name = named.Name
	}
	if err == nil {
		_, _, err = s.store.Append(postdb.Draft{
			Conversation: id,
			From:         caller.PersonOf(change.By),
			Text:         describeReaders(readers),
			Readers:      &readers,
			Automatic:    true,
			Follow:       sc.kind == postdb.Room && followsAll(change.By),
			Tag:          &pendingPost{service: s, scope: sc},
		}).Wait(ctx)
	}
	if err != nil {
		s.Log.Warn("failed to post a change of readers", "conversation", id, "err", err)
	}
}

// describeReaders returns a system message's text, for clients that do not know its kind.
func describeReaders(r postdb.Readers) string {
	switch module.ReadersChangeKind(r.Change) {
	case module.ReaderAdded:
		return "Added " + r.Name + ", who can read all messages here."
	case module.ReaderRemoved:
		return "Removed " + r.Name + "."
	case module.ReaderJoined:
		return "Joined by an invite, and can read all messages here."
	case module.ReaderLeft:
		return "Left the room."
	case module.GroupAdded:
		return "Added the group " + r.Group + ", whose members can read all messages here."
	case module.GroupRemoved:
		return "Removed the group " + r.Group + "."
	case module.ModeratorsExcluded:
		return "Server moderators can no longer read this room."
	case module.ModeratorsAdmitted:
		return "Server moderators can now read this room."
	case module.RoomPromoted:
		earlier := "without"
		if r.KeptChat {
			earlier = "with"
		}
		return "Made this room permanent, " + earlier + " its earlier messages. " + describeKeep(r.Keep) + " " +
			describeEnter(r.Enter)
	case module.EnterChanged:
	}
	return describeEnter(r.Enter)
}

func describeEnter(enter string) string {
	switch enter {
	case "link":
		return "Everyone on the server, and anyone with the link, can read this room."
	case "members":
		return "All server members can read this room."
	}
	return "Only invited people can read this room."
}

func describeKeep(days int) string {
	switch {
	case days < 0:
		return "Messages are kept forever."
	case days == 0:
		return "Messages are not kept."
	case days == 1:
		return "Messages are kept for a day."
	}
	return "Messages are kept for " + strconv.Itoa(days) + " days."
}
