package conversation

import (
	"context"
	"errors"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/mention"
	"hubbub/service/chat/conversation/postdb"
)

// mentionName is a MentionName of the protocol: a name that follows an `@` in a message.
type mentionName struct {
	// An entry of `mentions`.
	ID string `json:"id"`
	// Without the `@`.
	Name string `json:"name"`
}

func namesOnWire(names []postdb.MentionName) (all []mentionName) {
	for _, name := range names {
		all = append(all, mentionName(name))
	}
	return all
}

// Account is what resolving a mention needs of an account.
type Account struct {
	identity.User

	Login     string
	Moderator bool // of the server
}

// reservedNames mention a whole conversation.
var reservedNames = []mention.Name{
	{ID: postdb.Everyone, Text: "everyone", Source: mention.Reserved},
	{ID: postdb.Here, Text: "here", Source: mention.Reserved},
}

// parseMentions returns the names in a text, and the accounts among them that a private room does not admit. Only users
// who may search for accounts can mention one that is neither present nor among their own names.
func (s *Sending) parseMentions(
	ctx context.Context, c caller.Caller, sc scope, text string, own []mentionName,
) (matches []mention.Match, outsiders []string, err error) {
	sites := mention.Sites(text)
	if len(sites) == 0 {
		return nil, nil, nil
	}
	var accounts []Account
	if c.May(policy.SearchUsers, caller.Target{}) == nil {
		err := s.outage.try(ctx, func(ctx context.Context) (err error) {
			accounts, err = s.AccountsNamed(ctx, mention.Spellings(sites))
			return err
		})
		if err != nil && !errors.Is(err, storage.ErrUnavailable) { // in an outage, the other names still work
			return nil, nil, err
		}
	}
	if sc.kind == postdb.Room && len(accounts) > 0 {
		audience := s.Rooms.AudienceOf(sc.room)
		audience.Banned = nil // bans are not the sender's to know
		for _, a := range accounts {
			if !audience.Admits(a.ID, a.Moderator) {
				outsiders = append(outsiders, a.ID)
			}
		}
	}
	return mention.Resolve(sites, s.knownNames(c, sc, own, accounts)), outsiders, nil
}

// knownNames returns all that a text may mention.
func (s *Sending) knownNames(c caller.Caller, sc scope, own []mentionName, accounts []Account) []mention.Name {
	known := slices.Clone(reservedNames)
	for id, name := range s.Groups.Names(c.Identity) {
		known = append(known, mention.Name{ID: id, Text: name})
	}
	for _, p := range sc.people {
		known = append(known, mention.Name{ID: p.ID, Text: p.Name})
	}
	if sc.kind == postdb.Room && c.Seat.Room() == sc.room {
		for _, p := range c.Seat.Participants() {
			known = append(known, mention.Name{ID: p.User, Text: p.Name})
		}
	}
	for _, a := range accounts {
		known = append(known, mention.Name{ID: a.ID, Text: a.Name},
			mention.Name{ID: a.ID, Text: a.Login, Source: mention.Username})
	}
	for _, name := range own {
		// A guest who has taken a member's name does not keep mentions from that member.
		source := mention.DisplayName
		if isCollective(name.ID) || slices.ContainsFunc(accounts, func(a Account) bool { return a.ID == name.ID }) {
			source = mention.Preferred
		}
		known = append(known, mention.Name{ID: name.ID, Text: name.Name, Source: source})
	}
	return known
}

// isCollective reports whether a mention stands for several users.
func isCollective(id string) bool { return isEverybody(id) || isUserGroup(id) }

// isEverybody reports whether a mention addresses a whole conversation, or those of it who are online.
func isEverybody(id string) bool { return id == postdb.Everyone || id == postdb.Here }
