package policy

import "strings"

// String names those who have at least this rank.
func (r Rank) String() string {
	switch r {
	case Owner:
		return "owners"
	case Moderator:
		return "server moderators"
	case RoomHost:
		return "hosts"
	case Member:
	}
	return "members"
}

// String names those whom the level includes.
func (l Level) String() string {
	return [...]string{"everyone", "members", "hosts", "server moderators", "nobody"}[l]
}

// Who names the actors who pass the rule's Kinds and Rank.
func (r Rule) Who() string {
	switch {
	case r.Rank != 0 && r.Kinds == Users:
		return r.Rank.String()
	case r.Rank == Owner && !r.Keys:
		return r.Rank.String()
	case r.Rank != 0 && r.Kinds&APIKey != 0:
		return r.Rank.String() + " with an account, and API keys"
	case r.Rank != 0:
		return r.Rank.String() + " with an account"
	case r.Kinds == Anyone:
		return "anyone"
	case r.Kinds == Users:
		return "everyone"
	case r.Kinds == Members:
		return "members"
	}
	var names []string
	for i, name := range []string{"visitors", "guests", "token users", "users with an account", "bots", "API keys"} {
		if r.Kinds&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, " and ")
}
