package conversation

import (
	"slices"
	"strings"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/groups"
)

// reader shows messages to one user: it marks those that mention them, and applies their blocks. Every message passes
// through one on its way to a client. It is not safe for concurrent use.
type reader struct {
	user   string
	filter online.Filter
	groups Groups
	// members caches the user groups by mention. The readers of one event share it.
	members map[string][]string
	// listsIn, if not nil, is the conversation whose messages list the members of mentioned groups.
	listsIn  *scope
	filterOf func(user string) online.Filter
}

func (s *core) readerOf(user string) reader {
	return reader{
		user: user, filter: s.Hub.FilterFor(user), groups: s.Groups, members: make(map[string][]string),
		filterOf: s.Hub.FilterFor,
	}
}

// readerIn returns a reader for the messages of one conversation.
func (s *core) readerIn(sc scope, who identity.Identity) reader {
	return s.readerOf(who.User.ID).in(sc, who)
}

// in lists the members of mentioned groups for moderators, who may see them anyway, and for the bots that they create.
func (r reader) in(sc scope, who identity.Identity) reader {
	if who.Grants.Admin || who.Bot {
		r.listsIn = &sc
	}
	return r
}

func (r reader) post(p postdb.Post) postObject { return r.see(sharedPost(p)) }

func (r reader) posts(all []postdb.Post) []postObject {
	seen := make([]postObject, len(all))
	for i, p := range all {
		seen[i] = r.post(p)
	}
	return seen
}

// see adapts a message without changing its slices. That of a blocked user keeps its place and text, so that seq has no
// gaps.
func (r reader) see(o postObject) postObject {
	o.Reactions = r.reactions(o.Reactions)
	stored := o.Mentions
	o.Mentions = withoutMembers(stored)
	if r.filter.Drops(o.From.ID) {
		o.Mentions = slices.DeleteFunc(slices.Clone(o.Mentions), r.isMeantBy)
		return o
	}
	o.Mentioned = slices.ContainsFunc(stored, r.isMeantBy)
	if r.user == o.From.ID { // an author gets back what they can pass to edit
		return o
	}
	if r.listsIn != nil {
		o.Mentions = r.withMembers(o.Mentions, o.From.ID)
	}
	// Older clients look for their own ID or for everyone.
	if o.Mentioned && !slices.Contains(o.Mentions, r.user) && !slices.Contains(o.Mentions, postdb.Everyone) {
		o.Mentions = append(slices.Clip(o.Mentions), r.user)
	}
	return o
}

// withMembers appends the members of the mentioned groups whom an author's message reaches.
func (r reader) withMembers(mentions []string, author string) []string {
	var members []string
	for _, mention := range mentions {
		members = append(members, r.membersOf(mention)...)
	}
	members = slices.DeleteFunc(union(members...), func(user string) bool {
		return slices.Contains(mentions, user) || r.filterOf(user).Drops(author) ||
			r.listsIn.room == "" && !slices.Contains(r.listsIn.users, user)
	})
	return append(slices.Clip(mentions), members[:min(len(members), records.MaxGroupMembers)]...)
}

func (r reader) isMeantBy(mention string) bool {
	_, member := slices.BinarySearch(r.membersOf(mention), r.user)
	return member || mention == r.user && !isUserGroup(mention) || isEverybody(mention)
}

// membersOf returns the sorted members of a mentioned group, or nil for another mention.
func (r reader) membersOf(mention string) []string {
	id, isGroup := strings.CutPrefix(mention, groups.MentionPrefix)
	if _, cached := r.members[mention]; isGroup && !cached {
		r.members[mention] = r.groups.Members(id)
	}
	return r.members[mention]
}

// reactions omits those of blocked users.
func (r reader) reactions(all []reactionObject) (shown []reactionObject) {
	if r.filter.IsEmpty() {
		return all
	}
	for _, one := range all {
		users := slices.DeleteFunc(slices.Clone(one.Users), r.filter.Drops)
		if one.Count -= len(one.Users) - len(users); one.Count > 0 {
			shown = append(shown, reactionObject{one.Emoji, one.Count, users})
		}
	}
	return shown
}
