package conversation

import (
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/groups"
)

const maxMentions = 50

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

func isUserGroup(mention string) bool { return strings.HasPrefix(mention, groups.MentionPrefix) }

// effectiveMentions returns the mentions that a message stores, and the members of the user groups among them. In a
// group only its members count, and postdb.Everyone expands to all of them. In a room only a host can mention
// postdb.Everyone; the access of mentioned users is checked on delivery. Users who have blocked the sender are left out.
func (s *Service) effectiveMentions(c caller.Caller, sc scope, mentions []string) (named, members []string) {
	if sc.kind != postdb.Room && slices.Contains(mentions, postdb.Everyone) {
		mentions = sc.users
	}
	for _, mention := range s.Groups.ExpandMentions(c.Identity, mentions) {
		switch {
		case mention == postdb.Everyone:
			if sc.isModeratedBy(c) {
				named = append(named, mention)
			}
		case sc.kind != postdb.Room && !isUserGroup(mention) && !slices.Contains(sc.users, mention):
		case s.Hub.FilterFor(mention).Drops(c.User.ID):
		case slices.Contains(mentions, mention):
			named = append(named, mention)
		default:
			members = append(members, mention)
		}
	}
	return named, members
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
