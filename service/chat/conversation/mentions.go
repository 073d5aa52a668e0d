package conversation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/chat/conversation/mention"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/groups"
)

const maxMentions = 50

// mentionParams say whom a new or edited message mentions.
type mentionParams struct {
	// User IDs, or `group:` and a group's ID. Room hosts can use `*` for everyone, and `@here` for those who are
	// online.
	Mentions []string `json:"mentions,omitempty"`
	// Also mention those whom the text names after an `@`: by display name, username or group name, `everyone` or
	// `here`.
	ParseMentions bool `json:"parseMentions,omitempty"`
	// With `parseMentions`, up to 50 further names, such as those that the user picked from a list. They take
	// precedence over namesakes. An ID that is listed here is mentioned only if the text names it, even if it is in
	// `mentions`.
	MentionNames []mentionName `json:"mentionNames,omitempty"`
}

// Weight implements [caller.Weighted]. The message is counted with its mentions, by resolveMentions.
func (mentionParams) Weight() int { return 0 }

func (in mentionParams) check() error {
	if len(in.Mentions) > maxMentions {
		return wire.Invalid("mentions has %d users, the maximum is %d", len(in.Mentions), maxMentions)
	}
	if len(in.MentionNames) > maxMentions {
		return wire.Invalid("mentionNames has %d entries, the maximum is %d", len(in.MentionNames), maxMentions)
	}
	ids := slices.Clone(in.Mentions)
	for _, name := range in.MentionNames {
		ids = append(ids, name.ID)
	}
	for _, id := range slices.DeleteFunc(ids, isEverybody) {
		if err := identity.CheckIdentifier("mentions", id); err != nil {
			return err
		}
	}
	return nil
}

func isUserGroup(id string) bool { return strings.HasPrefix(id, groups.MentionPrefix) }

// unreachedObject is an UnreachedMention of the protocol: a mention that notifies nobody. A block is never reported.
type unreachedObject struct {
	ID string `json:"id"`
	// As it is written, without the `@`. Empty for an entry of `mentions`.
	Name string `json:"name"`
	// `forbidden`: the sender may not use it. `no_access`: the user cannot read the conversation. `too_many`: the
	// message has 50 mentions already.
	Reason string `json:"reason" enum:"forbidden,no_access,too_many"`
}

// mentioning is a message whose mentions are being resolved.
type mentioning struct {
	mentionParams

	text string
	// repliesTo is the author of the message that it replies to, or "".
	repliesTo string
	// hasHere is set for an edit that has mentioned postdb.Here before, which keeps those it reached then.
	hasHere bool
}

// resolution is the outcome of a message's mentions.
type resolution struct {
	postdb.Mentioned

	// accepted are the mentions that the sender may use. Unlike the stored ones, they do not depend on blocks.
	accepted  []string
	unreached []unreachedObject
}

// resolveMentions finds whom a message mentions, and counts it against a newcomer's posting rate.
func (s *Sending) resolveMentions(
	ctx context.Context, c caller.Caller, sc scope, m mentioning,
) (resolved resolution, err error) {
	var wanted []mention.Match
	var outsiders, ids []string
	if m.ParseMentions {
		if wanted, outsiders, err = s.parseMentions(ctx, c, sc, m.text, m.MentionNames); err != nil {
			return resolved, err
		}
	}
	for _, id := range m.Mentions {
		if !m.ParseMentions || !slices.ContainsFunc(m.MentionNames, func(n mentionName) bool { return n.ID == id }) {
			wanted = append(wanted, mention.Match{IDs: []string{id}})
		}
	}
	if m.repliesTo != "" && m.repliesTo != c.User.ID && s.refusal(ctx, c, sc, m.repliesTo) == "" {
		ids = append(ids, m.repliesTo)
	}
	for _, match := range wanted {
		miss, reached := unreachedObject{ID: match.IDs[0], Name: match.Written}, false
		for _, id := range match.IDs {
			switch miss.Reason = s.refusal(ctx, c, sc, id); {
			case miss.Reason != "":
			case slices.Contains(outsiders, id):
				miss.Reason = "no_access"
			case len(ids) == maxMentions && !slices.Contains(ids, id):
				miss.Reason = "too_many"
			default:
				reached, ids = true, appendNew(ids, id)
				if match.Written != "" && len(resolved.Names) < maxMentions {
					resolved.Names = appendNew(resolved.Names, postdb.MentionName{ID: id, Name: match.Written})
				}
			}
		}
		if !reached {
			resolved.unreached = appendNew(resolved.unreached, miss)
		}
	}
	resolved.accepted = ids
	resolved.Mentions, resolved.Members = s.effectiveMentions(c, sc, ids)
	if slices.Contains(ids, postdb.Here) && !m.hasHere {
		resolved.Members = union(append(resolved.Members, s.whoIsHere(ctx, c, sc)...)...)
	}
	// Unlike resolved.Mentions, these do not reveal who has blocked the sender.
	notified := min(len(s.Groups.ExpandMentions(c.Identity, ids)), maxMentions)
	if slices.ContainsFunc(ids, isEverybody) {
		notified = cmp.Or(min(len(sc.users), maxMentions), maxMentions)
	}
	return resolved, c.Guard.CountPosts(c.Viewer(), 1+notified)
}

func appendNew[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(all, one)
}

// refusal returns why the caller cannot mention id in a conversation, or "". In a room only a host can mention
// everybody; the access of mentioned users is checked on delivery.
func (s *Sending) refusal(ctx context.Context, c caller.Caller, sc scope, id string) string {
	switch {
	case isEverybody(id):
		if sc.kind == postdb.Room && !sc.isModeratedBy(c) {
			return "forbidden"
		}
	case isUserGroup(id):
		if !s.Groups.MayMention(c.Identity, id) {
			return "forbidden"
		}
	case sc.kind != postdb.Room && !slices.Contains(sc.users, id):
		return "no_access"
	case sc.kind == postdb.Room && !s.mayMention(ctx, c, sc.room, id):
		return "forbidden"
	}
	return ""
}

// effectiveMentions returns the mentions that a message stores, and the members of the user groups among them. In a
// group only its members count, and postdb.Everyone expands to all of them. Users who have blocked the sender are left
// out.
func (s *Sending) effectiveMentions(c caller.Caller, sc scope, mentions []string) (named, members []string) {
	if sc.kind != postdb.Room && slices.Contains(mentions, postdb.Everyone) {
		mentions = sc.users
	}
	for _, id := range s.Groups.ExpandMentions(c.Identity, mentions) {
		switch {
		case sc.kind != postdb.Room && !isCollective(id) && !slices.Contains(sc.users, id):
		case s.Hub.FilterFor(id).Drops(c.User.ID):
		case slices.Contains(mentions, id):
			named = append(named, id)
		default:
			members = append(members, id)
		}
	}
	return named, members
}

// whoIsHere returns the users whom postdb.Here mentions. If the other nodes cannot be asked, their users are still
// notified, but the message does not stay in their count of mentions.
func (s *Sending) whoIsHere(ctx context.Context, c caller.Caller, sc scope) []string {
	users, err := s.Online(ctx)
	if err != nil {
		for _, client := range s.Hub.All() {
			users = append(users, client.User)
		}
	}
	return slices.DeleteFunc(users, func(user string) bool {
		return user == c.User.ID || sc.kind != postdb.Room && !slices.Contains(sc.users, user) ||
			s.Hub.FilterFor(user).Drops(c.User.ID)
	})
}

// authorOf returns the author of the message that a reply refers to, or "" if that is unknown.
func (s *Sending) authorOf(ctx context.Context, id postdb.ID, seq int) (user string) {
	if seq <= 0 {
		return ""
	}
	_ = s.outage.try(ctx, func(ctx context.Context) error { // the reply is sent in any case
		post, err := s.Message(ctx, id.String(), seq)
		if err == nil {
			user = post.From.ID
		}
		return err
	})
	return user
}

// toMentioned addresses an event in a room also to those whom the message mentions, who may not have opened the room.
func (s *core) toMentioned(e *event, mentions []string) {
	if e.Room == "" {
		return
	}
	for _, id := range mentions {
		if group, is := strings.CutPrefix(id, groups.MentionPrefix); is {
			e.Users = append(e.Users, s.Groups.Members(group)...)
		} else if isEverybody(id) {
			e.Followers = true
		} else {
			e.Users = append(e.Users, id)
		}
	}
	e.Users = union(e.Users...)
}

// withoutMembers shortens the mentions of a message that an earlier release stored, which lists the members of user
// groups after everything that the author named.
func withoutMembers(mentions []string) []string {
	if len(mentions) <= maxMentions {
		return mentions
	}
	end := maxMentions
	for end > 0 && !isUserGroup(mentions[end-1]) {
		end--
	}
	return mentions[:end]
}
