package roomcatalog

import (
	"net/netip"
	"slices"

	"hubbub/api/identity"
	"hubbub/service/chat/conversation/postdb"
)

func (e *entry) conversation() postdb.RoomConversation {
	return postdb.RoomConversation{ID: e.Conversation, Room: e.Name, Retention: e.Keep}
}

// ConversationOf returns a room's conversation, or false unless the room is persistent. It does not block.
func (r *Catalog) ConversationOf(name string) (postdb.RoomConversation, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return postdb.RoomConversation{}, false
	}
	return e.conversation(), true
}

// ReadableConversations returns the conversations of the persistent rooms that Admit would let the user into, sorted by
// room name. It does not block.
func (r *Catalog) ReadableConversations(who identity.Identity, network netip.Prefix) []postdb.RoomConversation {
	var readable []postdb.RoomConversation
	for _, e := range r.current.Load().sorted() {
		if e.admits(Viewer{Identity: who, Network: network}) {
			readable = append(readable, e.conversation())
		}
	}
	return readable
}

// AudienceOf returns the accounts that Admit would let into a room. It does not block.
func (r *Catalog) AudienceOf(name string) postdb.Audience {
	e := r.current.Load().byName[name]
	if e == nil {
		return postdb.Audience{}
	}
	a := postdb.Audience{Private: e.Enter == EnterInvited}
	for user, d := range e.people {
		if d.Role == roleBanned {
			a.Banned = append(a.Banned, user)
		} else if a.Private && e.admits(Viewer{Identity: identity.Member(identity.User{ID: user}, "", false)}) {
			a.Invited = append(a.Invited, user)
		}
	}
	if a.Private {
		for _, g := range e.groups {
			a.Invited = append(a.Invited, g.members...)
		}
	}
	slices.Sort(a.Banned)
	slices.Sort(a.Invited)
	a.Invited = slices.Compact(a.Invited)
	return a
}
